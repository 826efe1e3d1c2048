"""The five questions: their controls, how to read them, what they assume, and where the book teaches them."""

from __future__ import annotations

import math

from . import experiments, grids, several_workers, totals, tradeoffs, verdicts
from .experiments import FINE_BITS, GRADIENT_SECONDS, LOCAL_STEPS, MEAN_SPEED, RIDGE
from .question import Control, Curve, Question, Value

__all__ = ["QUESTIONS", "Question", "Value"]

LINK = Control(
    "Link", "The time that a round of 32-bit messages takes.", [0.01, 0.1, 1.0, 10.0], 1.0, "{:g} s if uncompressed"
)
BITS = "How many bits a quantized message may use per weight of the model."
WORKERS = "How many machines share the training rows. Each needs at least one."
COUNTS = range(1, 65)  # of workers
BATCH = "The rows that a worker uses for one gradient. Fewer rows give noisier gradients."
GAP = "The gap is the training loss minus its minimum, so lower is better."
SIMULATED = "Time is simulated."
TUNED = "Every method's step size is tuned on the training loss, in separate trials."

LONE_WORKER = Question(
    "How few bits does gradient descent need?",
    experiments.build_bits,
    verdicts.judge_bits,
    {
        "workers": Control("Workers", f"{WORKERS} Several workers hold different classes.", COUNTS, 1),
        "bits": Control("Bits", BITS, [1, 2, 3, 4, 6, 8, 12, 16], 4, "{} per coordinate"),
        "ridge": Control(
            "Ridge",
            "A penalty on large weights. A smaller one makes the problem harder, and all methods slower.",
            [0.001, 0.003, 0.01, 0.03, 0.1],
            RIDGE,
        ),
        "momentum": Control(
            "Momentum",
            "Whether the methods are accelerated: as Nesterov's is for one worker, and as heavy ball is for several.",
            [False, True],
            False,
        ),
    },
    metrics=("distance",),
    varied="bits",
    stored=[2, 4],
    reading="Each curve shows how far a method's weights are from the best ones, so lower is better.",
    suggestion="Go down to 2 bits, and see which methods still converge.",
    curve=Curve(
        grids.vary_bits,
        tradeoffs.trace_bits,
        "In every step, one worker sends a message with one coordinate per weight of the model. The adaptive worker "
        "does not send its gradient: it runs the exact method itself, and sends corrections to the server's weights. "
        "Below 1 bit, the coordinates take turns. A point at height 1 needs as many steps as with exact gradients. "
        "A ring marks each line's answer, its leftmost point in the grey area. An arrow marks a run above the plot, "
        "or one that misses the target.",
        "Raise the ridge and press Vary: the steps fall and the least rate rises. Then choose four workers.",
    ),
    chapter="differential/differential-quantization.ipynb",
    chapter_title="Differential quantization",
    assumptions="GD is gradient descent. One worker computes full gradients; exact ones take 64 bits per coordinate. "
    "The server's replies are not counted, and the test rows are not used. "
    "A single worker could also compute the minimiser and send only that, in fewer bits; the chapter Converses "
    "says what the limits are. "
    "Naive quantization rounds the gradient, QSGD rounds it at random and also sends its norm, and EF21 sends the "
    "largest changes of the gradient. DQ is differential quantization, which corrects the last rounding error, and "
    "serves only one worker. "
    "Its quantizer's range shrinks as in the paper of Lin et al., as in this book, or adaptively. Ranges that do "
    "not adapt use the true distance to the minimiser, and with few bits some of them grow, so that the run "
    "diverges. Step sizes come from the theorems, and QSGD takes that of exact GD. EF21's is tuned up to that of "
    "the exact method, and with momentum its momentum is tuned too. A longer step could help any of them. "
    "The theorems' thresholds concern the worst case in the long run, and do not predict these measured rates. "
    "The dotted line of a single run is the worst-case slope max(σ, 2⁻ᴿ) of the book's ranges with R bits, where σ "
    "is the factor per step of exact GD or, with momentum, of triple momentum.",
    links={"Converses": "differential/converses.ipynb"},
)
SEVERAL_WORKERS = LONE_WORKER._replace(
    stored=[1, 4],  # each value adds 25 kB to the chapter's stored outputs, which must stay below 1 MB
    build=several_workers.build_bits,
    judge=totals.judge_totals,
    reading="Each curve shows how far a method's weights are from the best ones. The further left it crosses the "
    "target, the fewer bits it needs. Each method runs at its rate nearest to Bits, which the table gives. The table "
    "also has the methods that miss the target.",
    suggestion="Compare 1 bit with 4. At 1 bit the adaptive methods take more steps: do they send fewer bits in all?",
    curve=Curve(
        several_workers.vary_bits,
        totals.trace_totals,
        "Lower is better, and a ring marks the best point of each line. The grey area is below a lower bound: no "
        "deterministic method can guarantee so few bits on every problem. This table may be easier. An arrow marks a "
        "run that misses the target, or leaves it again. A line that never arrives is not drawn.",
        "Press Vary with the momentum off and on, and compare how much is saved.",
    ),
    chapter="workbench/differences.ipynb",
    chapter_title="Workers who disagree",
    assumptions="GD is gradient descent. The training rows are sorted by class and then divided among the workers, "
    "who compute full gradients. A message has one coordinate per weight of the model. "
    "The curve shows the uplink. For the total in both directions, ADMM's server broadcasts signs. The others "
    "broadcast float32 or forward the other workers' messages, whichever is shorter. The test rows are not used. "
    "EF21 and DIANA send the changes of each worker's gradient. Adaptive EF21 sends only signs, and both ends adapt "
    "the size of the correction. Top-k sends the largest changes, and DIANA rounds them at random with QSGD. "
    "Adaptive ADMM sends signs after a random rotation; before each message its workers solve a local problem by L-BFGS "
    "(see the chapter ADMM: work more, send less). It runs with its defaults, and is not tuned. "
    "Plain QSGD rounds the gradient itself, with 16 bits per coordinate and a norm, at the step size of the "
    "theorem for GD. It usually misses the target, since a worker's own gradient does not vanish at the minimiser. "
    "All other step sizes, including that of float32, are tuned in separate trials to reach the target soonest. "
    "With Momentum, so is heavy ball's momentum, except in ADMM. The bits of these trials are not counted. "
    "L-BFGS with float32 gradients, which is not run here, can need as few bits as a line, or fewer. "
    "DQ-GD is absent because its worker would need all rows. The chapter Many workers explains this, and proves the "
    "lower bound: log₂(1/ε) bits per weight and worker, for the relative distance ε.",
    links={"Many workers": "differential/many-workers.ipynb", "ADMM: work more, send less": "answer/admm.ipynb"},
)

QUESTIONS = {
    "bits": LONE_WORKER._replace(distributed=SEVERAL_WORKERS),
    "sgd": Question(
        "How few bits does SGD need?",
        experiments.build_sgd,
        verdicts.judge_sgd,
        {
            "norm": Control(
                "Norm",
                "The weights stay in a ball of this p-norm, which SimQ+ exploits.",
                [2, 4, math.inf],
                2,
                "p = {}",
            ),
            "radius": Control("Radius", "The greatest Euclidean length of the weights.", [1, 3, 10, 30], 10),
            "levels": Control("QSGD's levels", "More levels take more bits, and add less noise.", [1, 3, 7, 15], 1),
        },
        metrics=("gap",),
        varied="levels",
        stored=[1, 7],
        reading=f"{GAP} On the left all methods take the same steps, and on the right they send the same bits.",
        suggestion="Give QSGD 7 levels, and compare it with exact SGD in both plots.",
        curve=Curve(
            grids.vary_sgd,
            tradeoffs.trace_sgd,
            f"{GAP} A point at height 1 ends with the gap of exact SGD. A ring marks each line's answer, its leftmost "
            "point in the grey area. A coordinate is one weight of the model.",
            "Choose p = ∞, press Vary, and compare the bits of SimQ+.",
        ),
        has_ridge=False,
        chapter="precision/simq-plus.ipynb",
        chapter_title="SimQ⁺ and counting types",
        assumptions="One worker sends the gradient of one row per step, and the downlink is free. There is no ridge: "
        "the weights stay in the largest p-norm ball within the Euclidean radius. SimQ+ samples coordinates, and RATQ "
        "rotates the gradient and rounds it. Both take their bound "
        "from the longest row in the dual norm, which is loose for RATQ unless p = 2. "
        "QSGD rounds at random, sends each norm, and uses a fixed-length code, not its authors' shorter one. "
        f"{TUNED} Tuning is for equal steps, not for equal bits.",
    ),
    "stragglers": Question(
        "Should nodes wait?",
        experiments.build_stragglers,
        verdicts.judge_stragglers,
        {
            "graph": Control(
                "Graph", "Which nodes exchange their models.", ["ring", "star", "exponential", "complete"], "ring"
            ),
            "nodes": Control("Nodes", WORKERS, COUNTS[1:], 10),
            "speeds": Control(
                "Speeds", "How much faster than the slowest a node can be.", [1, 3, 9, 19], 9, "differ up to {}-fold"
            ),
            "link": LINK,
            "bits": Control("Bits", BITS, [2, 4, 6, 8, 12, 16], 8, "{} per coordinate"),
            "deadline": Control(
                "Deadline",
                "How long nodes compute in a round. It also sets the batch of the nodes that wait.",
                [0.2, 0.32, 0.64, 1.28, 2.56],
                0.32,
                "{} s",
            ),
        },
        metrics=("gap",),
        varied="link",
        stored=[0.01, 1.0, 10.0],
        reading=f"{GAP} DSGD and Q-DSGD wait for the slowest node, and the two others stop at a deadline.",
        suggestion="Choose the fastest link, where computing takes most of the time.",
        chapter="collaborative/quantimed-dsgd.ipynb",
        chapter_title="QuanTimed-DSGD",
        assumptions=f"{SIMULATED} Speeds are drawn anew in every round, with a mean of {MEAN_SPEED} rows per "
        "second. Without a deadline, all nodes wait until each has done as many rows as a node of mean speed does by "
        "the deadline. One broadcast reaches all neighbours. Q-DSGD and QuanTimed-DSGD quantize their models, with a "
        f"bound taken from the minimiser. Below {FINE_BITS} bits, the weight ε of the neighbours' models is tuned; "
        f"otherwise it is 1, as in DSGD. The gap is that of the nodes' mean. {TUNED}",
    ),
    "sparsity": Question(
        "How sparse can model and messages be?",
        experiments.build_sparsity,
        verdicts.judge_sparsity,
        {
            "penalty": Control(
                "Penalty",
                "The ℓ₁ penalty, which sets weights to zero. At about 100 %, all features' weights are zero.",
                [0.01, 0.02, 0.05, 0.1, 0.2, 0.5],
                0.05,
                "{:.0%}",
            ),
            "workers": Control("Workers", WORKERS, COUNTS, 2),
            "batch": Control("Batch", BATCH, [1, 4, 16, 64], 16),
        },
        metrics=("loss", "test_accuracy", "zeros"),
        varied="penalty",
        stored=[0.01, 0.05, 0.2],
        reading="A good method has long bars for test accuracy and zero weights, and a short one for bits.",
        suggestion="Choose another split, and see which differences in accuracy remain.",
        curve=Curve(
            grids.vary_sparsity,
            tradeoffs.trace_sparsity,
            "Each point is one penalty, with a bar of one standard error. A ring marks each line's rightmost point in "
            "the grey band: its sparsest model that is nearly as accurate as the best.",
            "Choose another split and press Vary, to see how much the answer depends on the test rows.",
        ),
        has_ridge=False,
        chapter="adaptive/qcmd-and-qrda.ipynb",
        chapter_title="QCMD and QRDA",
        assumptions="CMD is composite mirror descent and RDA regularised dual averaging; feedback sends rounding "
        "errors later. There is no ridge, but an ℓ₁ penalty, also on the intercept, which counts as a weight. "
        "Exact methods send every coordinate in 32 bits. The others select coordinates, and use the "
        f"threshold quantizer in both directions. Bits count both directions. {TUNED} Each penalty is tuned by itself. "
        "The best of many test accuracies is partly luck.",
    ),
    "workers": Question(
        "Which of today's methods?",
        experiments.build_workers,
        verdicts.judge_workers,
        {
            "workers": Control("Workers", WORKERS, COUNTS, 8),
            "heterogeneity": Control(
                "Heterogeneity",
                "How much the workers' rows differ in their classes.",
                list(experiments.DEALS),
                "skewed",
            ),
            "link": LINK,
            "batch": Control("Batch", BATCH, [4, 16, 64, "full"], "full"),
            "momentum": Control(
                "Momentum",
                "The fraction of its last step that the server repeats.",
                [0.0, 0.3, 0.5, 0.7, 0.9],
                0.0,
                "{:g}",
            ),
        },
        metrics=("gap",),
        varied="batch",
        stored=[4, 16, "full"],
        reading=f"{GAP} Below 10⁻¹² of the initial gap a run has reached machine precision, and the first wins.",
        suggestion="Replace full gradients by batches of 4 rows, and follow EF21.",
        chapter="workbench/differences.ipynb",
        chapter_title="Workers who disagree",
        assumptions=f"{SIMULATED} Skewed workers hold the classes in random proportions and amounts. "
        f"A gradient of any batch takes {GRADIENT_SECONDS} s, the workers share the "
        "uplink, and the downlink is free. QSGD and DIANA send 4 bits per coordinate and a norm, and EF21 the largest "
        f"tenth of the coordinates. FedAvg and SCAFFOLD take {LOCAL_STEPS} local steps. The momentum is the server's; "
        f"dqlab's DIANA and SCAFFOLD have none. {TUNED}",
    ),
}
