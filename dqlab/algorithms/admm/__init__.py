"""ADMM: in a round, each worker minimises its loss plus a force and a spring, its *local problem* (`_local`).

`quantized` has the class `ADMM`, with a fixed rho and any quantizer. `one_bit` has `admm_adaptive`, whose springs are
learned from the messages unless an option selects its fixed form (`_fixed`). `server` and `peers` run the learned form
between processes. The rest of this text describes that form.

The workers minimise mean_k f_k(x) + l1 . |x|. The link of worker k has a *force*, which estimates that worker's gradient
at the model x, and a *spring* W'W, which estimates its Hessian. The worker minimises f_k(z) - force . z + |W (z - x)|^2 / 2,
and sends the signs of its *correction* W (z - x). The server adds the springs and the forces, and broadcasts the signs of
Newton's step. What the signs miss stays in the forces, so the next round makes up for it.

`_links` has what both ends of a link know, `_parties` writes the messages of a worker and of the server, and `_verdict`
judges the model. A broadcast may carry `commands`, which choose among five kinds of round:

- an *opening* sends rough curvatures (`curvature`, `openings`, `pivots`), from which the springs start;
- a *correction* is the ordinary round (`signs`, `forces`, `learning`, `lasso`);
- a *check* sends the change of the loss, and on request the true gradient (`reports`, `descent`). A rise is undone;
- a *survey* sends true curvatures along the rows of a common basis (`survey`);
- a *proof* sends how far each force is from the true gradient (`proof`). Only `accuracy` and `tol` call for it.

**The springs decide only when to look, never the verdict.** Small corrections cannot tell a solution from a spring that
is too stiff. The verdict (`endings`) comes from the true losses alone.

**All parties hold the same state, bit for bit,** and peers without a server each run the server's code. So all code but
`worker` and `curvature` uses only +, -, *, / and square roots in a fixed order, which IEEE 754 defines exactly (`exact`):
no BLAS, no pairwise sums of NumPy, no exponentials, no ``fastmath``, and none of NumPy's generators.

`tests/support/zoo.py` and `tests/support/regressions.py` have the problems that chose the constants.
"""

from .quantized import ADMM as ADMM
