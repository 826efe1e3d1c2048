# The idea of each proof, for the slides: one or two sentences, with formulas between dollar signs.
# Every theorem, lemma, proposition and corollary of a chapter needs an entry under its label, or the build fails.
# A `setting` stands above the statement. It repeats hypotheses and symbols that the chapter gives in the prose before it.

# The bit bottleneck
lin-bottleneck-counting: >-
  The server has at most $2^{nRT}$ possible end points. By volume, balls around them cover the ball of radius $D$ only
  if their radius is at least $D\,2^{-RT}$; put the minimiser at the farthest point.
lin-bottleneck-bisection: >-
  Each coordinate receives $RT$ bits, and each bit halves its largest possible error. The factor $\sqrt n$ turns the
  largest coordinate of the error into a length.
lin-bottleneck-cheapest:
  setting: >-
    With the factor $c$, a digit costs $B(R)=nR/\log_{10}(1/c)$ bits. The lossless rate is $R^*=\log_2(1/\sigma)$.
  idea: >-
    Substitute $c=2^{-\min\{R,R^*\}}$ into the price of a digit. Bits beyond $R^*$ do not improve the factor.

# Quantizers
lin-quantizers-uniform: >-
  Each coordinate is wrong by at most half a cell, $r/K$. At a corner of a cell all $n$ are wrong by exactly that.
lin-quantizers-volume: >-
  This is the counting bound for one message: balls of radius $r_{\mathrm c}$ around the $M$ points cover a ball of
  radius $r$.
lin-quantizers-own-norm: >-
  In each coordinate the error is at most half a cell. For the converse, repeat the volume argument with cubes in place
  of balls.
lin-quantizers-rogers: >-
  Cited from Rogers, not proved here. He covers the unit ball with $r_{\mathrm c}^{-n}$ balls of radius
  $r_{\mathrm c}$, times a polynomial in $n$ whose $n$-th root tends to 1.

# Gradient descent
lin-gd-lemma-B-2: >-
  With $d=x_t-x^*$, the gradient lies in the ball whose diameter runs from $\mu d$ to $Ld$. The step size
  $\frac2{L+\mu}$ maps the centre of this ball to $d$, so the new error is at most the scaled radius.
lin-gd-cocoercive: >-
  Subtract $\frac\mu2\norm x^2$ to get a convex, $(L-\mu)$-smooth function, and combine its upper and lower bounds at
  both points. This gives $\norm{g-\mu d}^2\le(L-\mu)\inner{g-\mu d}d$, and completing the square gives the ball.
lin-gd-any-step: >-
  The step $\eta g$ lies in the ball with diameter from $\eta\mu d_t$ to $\eta Ld_t$. The point of this ball farthest
  from $d_t$ is an end of that diameter.
lin-gd-lemma-C-1: >-
  Put the whole initial error along the eigenvector, with eigenvalue $\mu$ or $L$, that this step size handles worst.
  Every step then multiplies its length by exactly $c(\eta)$.

# Differential quantization
lin-dq-theorem-naive:
  setting: >-
    The quantizer has rate $R$ and covering efficiency $\rho_n$, and $\rho'=\rho_n2^{-R}$.
  idea: >-
    If the distance is at most $d$, the range $Ld$ contains the gradient. The gradient step leaves
    $\sigma d$ and the quantization error adds at most $\eta L\rho'd$; use induction.
lin-dq-own-norm: >-
  The server is one error away from the unquantized path. Each coordinate errs by at most $1/K$ of its range,
  so the ranges decay with the larger of $\sigma$ and $2^{-R}$; the $\sqrt n$ of changing norms vanishes
  in the $t$-th root.
lin-dq-measured: >-
  The input is a gradient minus the last error, so a measured range is at most $(1+\varepsilon)(\sigma^tLD+r_{t-1}/K)$.
  This is the recursion of the planned ranges, with $K/(1+\varepsilon)$ for $K$.
lin-dq-in-turns: >-
  A coordinate that is not sent keeps its whole input in the gap. Its range is divided by $K$ once in $n/m$ steps, which
  is $2^{-R}$ per step.
lin-dq-lemma-B-1:
  setting: >-
    The quantization error of step $t$ is $e_t=q_t-u_t$, and $e_{-1}=0$.
  idea: >-
    An exact message would take the server to the worker. The real one misses by its own error, whatever happened before.
lin-dq-theorem-III-1: >-
  The server is one error away from the unquantized path. The path contracts by $\sigma$, and the ranges,
  which bound the error, by the larger of $\sigma$ and $\rho_n2^{-R}$.
lin-dq-lemma-B-3:
  setting: >-
    As before, $\rho'=\rho_n2^{-R}$.
  idea: >-
    By induction: the input is a gradient of norm at most $\sigma^tLD$ minus an error of norm at most
    $\rho'r_{t-1}$. Unrolling the recursion for $r_t$ gives a geometric sum.
lin-dq-theorem-B-1: >-
  Apply the triangle inequality to $\hat x_t=x_t-\eta e_{t-1}$. Insert the bound for gradient descent and the bound on
  the quantization error.

# Adaptive ranges and error feedback
lin-dq-theorem-adaptive: >-
  Split the bits of a coordinate into streaks of equal bits. The last move of a streak is eventually at most half that
  of the previous streak plus $2\varepsilon$, so in the limit the server overshoots $c\pm\varepsilon$ by at most
  $4\varepsilon$.
lin-dq-lemma-E-1: >-
  The corrected point $z_t=\hat x_t+\eta e_{t-1}$ follows gradient descent, but with the gradient taken at $\hat x_t$.
  Smoothness bounds the effect of this shift; then change back from $z$ to $\hat x$.

# Momentum
lin-mom-lemma-quadratic: >-
  Along each eigenvector the error obeys a second-order recursion whose roots have the size $\sigma_{\mathrm{HB}}$. The
  worst case is the double root at the eigenvalue $L$, which gives the factor linear in $t$.
lin-mom-lemma-agd-quadratic: >-
  Along each eigenvector the error obeys a second-order recursion whose roots have a size of at most $s$. The worst case
  is the double root at the eigenvalue $\mu$.
lin-mom-lemma-B-7: >-
  An exact message would take the server to the worker, so only the new error remains. Insert this for the last two
  steps into the definition of the input.
lin-mom-lemma-B-5: >-
  Nesterov's theorem, cited and not proved here, bounds $f(x_t)-f(x^*)$, and strong convexity turns this into a
  distance. The point $y_t$ is a fixed combination of $x_t$ and $x_{t-1}$.
lin-mom-free: >-
  Subtract the worker's step from the server's: the gradients cancel, and old errors fade by $\gamma$ per step. Every
  input fits, so new errors shrink with the factor $\max\{\sigma,2^{-R}\}$.
lin-mom-total: >-
  At such a rate the factor is $2^{-R}$: up to a polynomial in $T$, every $n$ bits halve the distance. Counting end
  points shows that no scheme does better.
lin-mom-noisy: >-
  As for DQ-GD, the server's deviation is $-\eta_{t-1}e_{t-1}$. The ranges obey a contracting recursion, so the errors
  are bounded and the deviation is of the order of the step size.
lin-mom-theorem-III-2: >-
  As for DQ-HB: the input is a gradient on the unquantized path minus the correction, and the ranges shrink with
  $\max\{\sigma_{\mathrm{AGD}},\zeta_+\}$.
lin-mom-theorem-III-3: >-
  The input is a gradient minus the correction, so by induction it fits. The ranges shrink with the slower of two
  factors: that of the gradients, and the root $\zeta_+$ of their own recursion. The server is one error away from the
  worker.
lin-mom-lemma-B-4: >-
  By induction. The correction $\ell_t$ in the input is exactly what the old errors contribute to the server's momentum
  step, so they cancel and only the new error remains.

# Heavy ball
lin-heavy-lemma-B-8: >-
  There is no proof: heavy ball can cycle on a function of this class. Each step's matrix has spectral radius $\sigma$,
  but a product of different such matrices can grow.
lin-heavy-quadratics: >-
  Along each eigenvector the recursion has two roots of modulus $\sigma$. The worst case is the double root $-\sigma$ at
  the eigenvalue $L$, which gives the factor linear in $t$.
lin-heavy-alternating: >-
  Multiply the two matrices. The product has determinant $\sigma^4$ and trace $-6\sigma^2$, which determine its
  eigenvalues.
lin-heavy-three: >-
  Prescribe that one of three points lies beyond the flat stretch; the cycle then solves a linear system. The stretch
  fits between the points once $\sigma\ge\frac{\sqrt5-1}2$, that is $\kappa\ge9+4\sqrt5$.
lin-heavy-tmm-bound: >-
  Combine two inequalities for smooth convex functions, with the weights $1-s^2$ and $s^2$, into a Lyapunov function
  with $V_{t+1}\le s^2V_t$. It bounds an extrapolated point, and the iterates are convex combinations of such points and
  the start.
lin-heavy-last-error: >-
  The bound on the look-ahead point shows that $G_t$ bounds the gradient. Old errors fade by $\gamma\le s$ per step, so
  the theorem on one-step correction gives the factor.
lin-heavy-any: >-
  By induction. The errors subtracted in $u_t$ are exactly those that the server's momentum step carries forward, so
  they cancel.
lin-heavy-dq-tmm: >-
  The bound for triple momentum shows that the first term of $r_t$ bounds the gradient, and the other terms bound the
  correction. The rest is the proof for DQ-HB.

# Converses
lin-conv-volume: >-
  This is the volume argument of the first chapter: balls of radius $r_{\mathrm c}$ around $M$ points cover the ball
  only if $Mr_{\mathrm c}^n\ge D^n$. The server has at most $2^{nRT}$ end points; put the minimiser in a deepest hole.
lin-conv-almost: >-
  The balls of radius $\varepsilon_T$ around the $2^{nRT}$ end points fill at most a fraction $T^{-2}$ of the volume.
  These probabilities have a finite sum, so with probability 1 the luck ends.
lin-conv-no-faster: >-
  A server that converges faster than $\sigma^t$ cannot afford moves of length $c\,\sigma^t$. It must therefore stop,
  exactly at $x^*$, and there are only countably many end points.
lin-conv-exact: >-
  The upper bound is the convergence theorem. Counting gives $2^{-R}$, and the ranges, which are at least
  $\sigma^tLD$, give $\sigma$.
lin-conv-dictation: >-
  Large ranges force quantization errors in new directions, until the errors span $\R^n$. The worker may then choose any
  input, and sends $(\hat x_t-x^*)/\eta$, the step to the minimiser.
lin-conv-hidden: >-
  Use a quantizer that overshoots by a factor $1+\theta$, so that its error stores a multiple of the last step. The
  scheme is then triple momentum with a perturbation that vanishes as the rate grows.
lin-conv-lemma-C-2: >-
  On the chain a gradient couples only neighbouring coordinates, so $x_t$ is zero beyond coordinate $t$. The minimiser
  has the coordinates $\sigma_{\mathrm{HB}}^i$, and its tail remains as error.

# Lattices
lin-lat-e8: >-
  If the distances of the coordinates to the integers add up to at most 2, then $D_8$ has a point within distance 1.
  Otherwise their distances to the half-integers add up to less than 2, and the shifted copy has such a point.
lin-lat-lemma-voronoi: >-
  A lattice point nearest to $x$ has a length of at most $r+r_{\mathrm c}=s\,r_{\mathrm p}$, so it is the shortest
  point with its remainders and is decoded correctly. The error is then at most the covering radius.
lin-lat-lemma-ball:
  setting: >-
    $\rho'$ is the worst error divided by the range, and $\rho=2^R\rho'$ is the covering efficiency.
  idea: >-
    Some lattice point nearest to $x$ is shorter than $r+r_{\mathrm c}=\ell$, so it is in the code. Estimate $M$ by the
    volume of the ball of radius $\ell$, divided by the volume of a cell.
lin-lat-own-norm:
  setting: >-
    The objective is $L$-smooth and strongly convex, its minimiser is within $D$ of the start, and gradient descent has
    the worst-case factor $\sigma$.
  idea: >-
    Measure a vector by its longest block: in this norm the error is at most $\rho'_{\rm b}r_t$. Repeat the proof for the
    scalar quantizer; the number of blocks vanishes in the $t$-th root.

# Many workers
lin-many-theorem-V-1: >-
  Moving rate from a smaller term $L_k2^{-R_k}$ to a larger one lowers their sum. So at the minimum all workers who
  send have the same term $w$, and those with $L_k\le w$ are silent.
lin-many-lemma-D-1:
  setting: >-
    Worker $k$'s gradient reaches the server with the error $e_{t,k}$, and an exact step contracts by $\sigma$.
  idea: >-
    The server's step is an exact step on $f$, which contracts by $\sigma$, plus $\eta$ times the mean error. Apply
    the triangle inequality.
lin-many-theorem-D-1: >-
  By induction. Every worker's gradient vanishes at the shared minimiser, so it fits into its range, and the errors add
  at most $\sigma_{\mathrm q}$ times the bound on the distance.
lin-many-one: >-
  The condition number of $f$ is a weighted mean of the workers' condition numbers, so the smallest is at most $\kappa$.
  That worker's minimiser is $x^*$; apply the theorem for one worker.
lin-many-naive-price: >-
  The chapter gives a sketch. One large coordinate forces a large range, and an even quantizer has no output near 0, so
  every other coordinate overshoots and at least doubles.
lin-many-theorem-D-2: >-
  Repeat the induction for a shared minimiser. Each local minimiser is up to $2D$ from $x^*$, which adds a constant to
  every range and $2D\,\sigma_{\mathrm q}$ to the distance in every round.
lin-many-theorem-differences: >-
  A local gradient changes by at most $L_k$ times the step, and the step depends only on the mean gradient and the
  errors. The bounds on distance and range thus obey a linear recursion without a constant term.
lin-many-converse: >-
  The minimisers that produce one transcript form a product set. Averaging its factors does not shrink their volume
  (Brunn–Minkowski), so $x^*$ stays uncertain. For random schemes, one worker's uncertainty enters with the weight $1/N$.

# Oracles
may-psgd-guarantee: >-
  On average, each step reduces the squared distance to a minimiser by $2\eta$ times the optimality gap, and adds at
  most $\eta^2\alpha^2$. Sum over the steps: all distances cancel except the first and the last.
may-lemma-lipschitz: >-
  The mean stochastic gradient is a subgradient, and by convexity of the norm it has $\ell_q$ norm at most $B$. Apply
  Hölder's inequality to the subgradient inequality.
may-thm-2-3:
  setting: >-
    Mirror descent is a variant of PSGD that measures its steps in a norm close to $\ell_p$.
  idea: >-
    For $p\ge2$, apply the guarantee of PSGD with $\alpha=\alpha_0$ and $D'\le d^{1/2-1/p}D$. For $p<2$, repeat its proof
    with another measure of distance.
may-thm-2-2:
  setting: >-
    The minimax error is the expected optimality gap of the best method on its worst problem of the class
    $\mathcal O_{0,p}$.
  idea: >-
    Without quantization $\alpha_0=B$, which gives the upper bounds. The lower bounds, proved in their own chapter, hide
    the signs of a linear function in the oracle's noise.

# SimQ
may-simq-theorem-4-1:
  setting: >-
    The largest second moment of a quantizer is $\alpha_0^2$.
  idea: >-
    The output is 0 or one of $2d$ corners of length $B$. The corner $\operatorname{sign}(g_i)Be_i$ has probability
    $|g_i|/B$, so the mean is $g$.
may-simq-corollary-cube:
  setting: >-
    PSGD is projected subgradient descent, and $f^*$ is the minimum of $f$.
  idea: >-
    The cube has the Euclidean diameter $\sqrt d\,D$, and the messages are unbiased and no longer than $B$. The guarantee
    of PSGD needs nothing else.
may-simq-lemma-signs: >-
  The message carries at most $r$ bits about $d$ independent signs, so at most $r/d$ per sign on average. By Jensen's
  inequality this limits the conditional means of the signs, which are the best decoder's output.

# SimQ⁺
may-simqplus-theorem-4-2: >-
  Averaging $k$ independent draws preserves the mean and divides the variance by $k$. The average depends only on the
  type, one of $\binom{d+k}k$, and on at most $k$ signs.
may-simqplus-theorem-3-1: >-
  Take $k=\lfloor d^{2/p}\rfloor$ draws. Then $\alpha_0\le\sqrt3B$, within the factor 4 that the target allows, and the
  message has at most the stated length.
may-simqplus-lemma-delannoy:
  setting: >-
    $N(d,k)$ is the number of $z\in\mathbb Z^d$ with $\norm z_1\le k$.
  idea: >-
    There are $N(d-1,k)$ points with $z_1=0$. Move every other point one step towards $z_1=0$: this reaches each point
    of the pyramid of radius $k-1$, and those with $z_1=0$ twice.
may-simqplus-theorem-rate: >-
  The sum of $s^{\norm z_1}$ over $\mathbb Z^d$ is $\bigl(\frac{1+s}{1-s}\bigr)^d$, and each point of the pyramid
  contributes at least $s^k$; optimise $s$. For the limit, the distribution with these weights concentrates near
  $\norm z_1=k$.
may-simqplus-systematic:
  setting: >-
    Space $k$ points $B_1/k$ apart on $[0,B_1)$, with one uniform offset, and count those in consecutive intervals of
    lengths $|g_i|$.
  idea: >-
    An interval contains its expected number of points, rounded up or down. So each count is unbiased and has variance
    at most $\frac14$.

# RATQ
may-ratq-cuq-lemma: >-
  The output is the lower level, plus $\Delta$ with probability $\varphi$.
may-ratq-subgaussian: >-
  A rotated coordinate is a sum of the independent terms $\pm y_j/\sqrt d$. Apply Hoeffding's inequality.
may-ratq-theorem: >-
  The rounding variance is proportional to the square of the range that a block uses. After the rotation, the
  probability of needing the next range falls faster than the squared ranges grow, so their mean is
  $O\bigl((1+\ln s)B^2/d\bigr)$.
may-ratq-rcs-lemma:
  setting: >-
    The quantizer is RATQ with $k=7$ and $s=1$ on a uniform random set of $n$ of the $d$ rotated coordinates, scaled by
    $d/n$.
  idea: >-
    Each coordinate is sent with probability $n/d$ and scaled by $d/n$. This preserves the mean and multiplies the
    second moment by $d/n$.

# Below p = 2
may-bt-thm-2-3: >-
  The Bregman divergences to $x^*$ telescope, and strong convexity of the mirror map, with modulus $p'-1$, bounds the
  remainder by the second moment. Changing from the norm $\ell_q$ to $\ell_{q'}$ costs at most a factor $e$.
may-bt-budget: >-
  Each coordinate above $c$ contributes more than $c^q$ to $\norm g_q^q\le B^q$. By convexity, the $q$-th power of the
  mean magnitude is at most the mean of the $q$-th powers.
may-bt-offset:
  setting: >-
    The joint code numbers the integer vectors with $\norm z_1\le d$. The least message length that keeps the
    worst-case optimality gap within four times the classical bound is $r^*(T,p)$.
  idea: >-
    With a common offset each count is unbiased and off by less than 1, and the counts sum to at most $d$. The message
    is thus one of at most $(3+2\sqrt2)^d$ integer vectors.
may-bt-cuq-alone: >-
  Each coordinate errs by at most one step, so a step of order $Bd^{-1/q}$ suffices. With a much larger step, enough
  coordinates of a flat vector are rounded up to make the norm large (Paley–Zygmund).
may-bt-ratq-alone: >-
  For $q\ge2$ the input has Euclidean norm at most $B'$, and the $\ell_q$ error is at most the Euclidean error. The
  levels are chosen so that RATQ's mean squared error is at most $B^2/2$.
may-bt-few: >-
  Each large coordinate contributes more than $c^q=B^q\Delta_1/d$ to $\norm g_q^q$, which is at most $B^q$.
may-bt-lem-5-1: >-
  No small coordinate exceeds the range $c$, so CUQ is unbiased. Each errs by at most one step, and the levels are
  chosen so that the squared $\ell_q$ error is at most $B^2/2$.
may-bt-lem-5-2: >-
  The positions of the large coordinates take $d$ bits. RATQ spends about $\Delta_1$ bits on each of $d/\Delta_1$
  values, and its mean squared error is at most $B^2/2$.
may-bt-thm-3-1: >-
  Add the two parts. Each is unbiased with second moment at most $3B^2$, so the sum has at most $12B^2$, and the message
  lengths add.
may-bt-padding: >-
  If $2^j\le\Delta_1<2^{j+1}$, then $d/2^j$ is a power of two and at least $d/\Delta_1$. So $N\le d/2^j$, while
  $\Delta_1+1\le2^{j+1}$.

# Lower bounds
may-low-theorem-6-1: >-
  As for the Bernoulli oracle, but with the information bound of the Paninski oracle, which grows like $2^r$.
may-low-theorem-6-2: >-
  A small optimality gap needs information, and $T$ messages carry at most $4\delta^2mT$ bits of it. Choose the
  strongest signal $\delta$ for which they do not suffice.
may-low-lemma-assouad:
  setting: >-
    $G$ is the optimality gap of the cube's centre, and $\psi(b)$ the information in a posterior mean $b$ of one sign.
  idea: >-
    The optimality gap is a mean over coordinates, and the guess of each sign is limited by its posterior mean. The
    signs are independent and $\psi$ is convex, so the average size of these means is at most $\psi^{-1}(J/d)$.
may-low-lemma-sdpi: >-
  A posterior mean $b$ of the sign of $Y_i$ gives only $2\delta b$ for $V_i$, which shrinks the information by a factor
  $4\delta^2$. Sum by the chain rule; the message has at most $\min\{r,d\}$ bits of information about $Y$.
may-low-lemma-chi: >-
  Bound the information by a $\chi^2$ divergence, in which pairwise independence removes the cross terms. Each of the
  $2^r$ messages then contributes at most $2\delta^2/d$.
may-low-lemma-fano: >-
  Cited from Cover and Thomas, not proved here. Given the estimate, $V$ is described by one bit that says whether it is
  wrong, and by $\log|\mathcal V|$ more bits only if it is.
may-low-lemma-translate: >-
  A uniformly random translate makes the hidden corner uniform on the cube, where both bounds hold. The mean information
  over translates is no larger, so some translate obeys the bound.
may-low-theorem-3-1: >-
  For the lower bounds, compare each lower bound on the optimality gap with the target accuracy and solve for $r$. The
  upper bounds are the message lengths of SimQ⁺ and of rounding with a common offset.

# Gain and shape
may-gs-psgd: >-
  Repeat the proof for unbiased quantizers. The mean message is within $\beta$ of a subgradient, which adds at most
  $\beta D$ to every term of the average.
may-gs-least-bias: >-
  Let the oracle return length $2M$ with probability $B^2/(4M^2)$, and 0 otherwise. Each rare gradient loses at
  least $M$; clipping attains the bound because a length $\ell$ loses at most $\ell^2/(4M)$.
may-gs-product:
  setting: >-
    $G=\norm Y$ is the gain, and $\hat G$ is the gain that the server reads.
  idea: >-
    Given the input, gain and shape are quantized independently, so their moments multiply. The shape is unbiased, so
    only the gain contributes a bias.
may-gs-aguq-lemma:
  setting: >-
    $G=\norm Y$ is the gain of the stochastic gradient.
  idea: >-
    The range in use is the first one or within a factor $\sqrt a$ of the gain, which bounds the rounding variance. Only
    an overflow causes a bias, and the second moment bounds that tail.
may-gs-guarantee: >-
  The second moments of gain and shape multiply, which gives $\alpha\le1.14B$. The last range reaches $B\sqrt T$, so
  the bias adds at most $DB/\sqrt T$.
may-gs-growth: >-
  A rare gradient forces an output of comparable length, or else the bias or the second moment is too large.
  Geometrically spaced lengths from $B$ to order $B\sqrt T$ therefore need different outputs.
may-gs-growth-key: >-
  A rare gradient forces an output of comparable length with a probability of more than $1/(2C)$. So an average key has
  outputs for this fraction of the geometrically spaced lengths.
may-gs-points: >-
  The proof is an exercise. The bias forces an output of at least $\frac14B\sqrt T$, and the second moment allows a
  ratio of at most $A$ between neighbouring outputs above $B$.

# Gossip and mixing
rei-gossip-theorem-mixing:
  setting: >-
    Node $i$ holds $x_{i,t}$ after $t$ rounds of gossip with a mixing matrix, and $\bar x_t$ is the mean over the nodes.
  idea: >-
    Expand the start in the eigenvectors of $W$. The mean is the mode with eigenvalue 1, and each round multiplies every
    other mode by at most $\beta$ in magnitude.
rei-gossip-theorem-floor:
  setting: >-
    $W$ has the orthonormal eigenvectors $u_k$ and the eigenvalues $\lambda_k$. Those of $W_\varepsilon$ are
    $\rho_k=1-\varepsilon(1-\lambda_k)$.
  idea: >-
    Each mode obeys a scalar linear recursion with noise. In the mode of the mean, with eigenvalue 1, the variances add
    up; in the others they form a convergent geometric series.
rei-gossip-theorem-agreement: >-
  The mean is a bounded martingale, so it converges and the rounding variances are summable. The models therefore
  approach the grid, the noise vanishes, and gossip brings them to the same point.
rei-gossip-theorem-choco: >-
  Cited from Koloskova et al., not proved here. A step contracts the disagreement and increases the lag of the memories
  by a term of order $\varepsilon$; a message contracts the lag by $c$.

# Stragglers and deadlines
rei-strag-slowest: >-
  The least speed is at least $v$ exactly if all $n$ speeds are. For every $v$ above $v_{\min}$, the probability of this
  tends to 0.
rei-strag-waiting:
  setting: >-
    $\tau_n=\E\max_{i\le n}1/V_i$ is the mean time of a gradient at the slowest of $n$ nodes.
  idea: >-
    The least of $n$ independent speeds exceeds $v$ exactly if all of them do. This gives its distribution in each case;
    integrate $1/v$ against it.
rei-strag-lemma-1:
  setting: >-
    $\tilde\nabla f_i(x)$ is the mean of the gradients in the batch $\mathcal S_i$ of node $i$.
  idea: >-
    Given the speed, the mean of $k$ independent gradients has variance at most $\gamma^2/k$. Average over the speed;
    rounding $VT_d$ down to an integer costs at most a factor 2.
rei-strag-best:
  setting: >-
    Time multiplied by error is proportional to $\Phi(T_d)=(T_d+T_{\mathrm{comm}})(\varphi+\E[1/V]/T_d)$, where
    $\varphi$ is the variance that larger batches do not reduce.
  idea: >-
    Multiplied out, $\Phi$ is a constant plus one term proportional to $T_d$ and one to $1/T_d$. The sum is least where
    these two are equal.
rei-strag-target:
  setting: >-
    The nodes agree, messages are exact, and $f$ is a quadratic with equal curvatures. The relative squared error obeys
    $e_{t+1}=(1-r)^2e_t+r^2\nu\,\E[1/V]/T_d$ from $e_0=1$, and $\bar r<1$.
  idea: >-
    At the best deadline the step is at its cap, and the limiting error is below the target only if $T_d>T_0$. For the
    upper bound, compare with the deadline $2T_0$, whose limiting error is half the target.

# QuanTimed-DSGD
rei-qt-sgd: >-
  The gradient of $h_\alpha$ is minus the sum of the two exact pulls. What remains of the step are the neighbours'
  rounding errors and the error of the gradient, which are independent and have mean 0.
rei-qt-curvature: >-
  The first sum of $h_\alpha$ has curvatures between 0 and 2. The objectives add between $\alpha\mu$ and $\alpha L$.
rei-qt-noise: >-
  An exact step multiplies the squared distance by at most $1-\alpha\varepsilon\mu$, and the noise adds its variance.
  The noise of all steps forms a geometric series.
rei-qt-four-parts: >-
  Go from the models to the resting point, and from there to $x^*$. The last two lemmas bound these two distances.
rei-qt-bias-large: >-
  Use strong convexity in the bound on the spread, and maximise over the spread.
rei-qt-one-step:
  setting: >-
    $e_t=\E\norm{\mathbf x_t-\mathbf x^*_\alpha}^2$ and $w=\norm{W-W_D}$. No batch is empty, and a batch gradient has
    variance at most $\gamma_2^2$.
  idea: >-
    Expand the squared distance after a step of SGD. Strong convexity bounds the cross term and smoothness the gradient;
    the variances of rounding and of batches add.
rei-qt-lemma-4: >-
  Unroll the recursion. The initial error decays exponentially, and the noise terms form a geometric series.
rei-qt-lemma-2:
  setting: >-
    The chapter's assumptions hold, and no batch is empty.
  idea: >-
    Under the condition on $\varepsilon$, one step contracts by $1-\alpha\varepsilon\mu=1-\mu T^{-2\delta}$. Unroll this
    recursion with its two noise terms.
rei-qt-lemma-3-sharp: >-
  At rest, gossip balances $\alpha$ times the gradients, so the spread of the models is at most
  $\alpha\gamma_1/(1-\beta)$. Their average is wrong by at most $L/\mu$ times this spread.
rei-qt-lemma-3:
  setting: >-
    With the assumptions of the previous lemma, and its $r$ and $D$:
  idea: >-
    Weaken the lemma on the bias of the penalty, using $n\gamma_1^2\le D^2$.
rei-qt-theorem-1:
  setting: >-
    No batch is empty. The schedule is $\alpha=T^{-\delta/2}$, $\varepsilon=T^{-3\delta/2}$ with $0<\delta<\frac12$.
  idea: >-
    Split the error into the distance to the minimiser of the penalty and the bias of that minimiser. With the schedule,
    the rounding noise and the squared bias are both of order $T^{-\delta}$.

# The non-convex case
rei-nonconvex-sharper: >-
  Solve the descent lemma for $G_t$, insert $M_t\le M$, and average over the steps. The decreases of $f$ add up to at
  most $\Delta_f$.
rei-nonconvex-consensus: >-
  Gossip contracts the deviations, while noise and differing gradients add to them. For small $\alpha$ half of the
  contraction remains, and $M$ is the fixed point of the resulting recursion.
rei-nonconvex-descent: >-
  Gossip leaves the average unchanged, so the average takes a noisy gradient step, with gradients evaluated at the
  nodes' own models. Smoothness gives the descent, and bounds the effect of these displaced gradients by $L^2M_t$.
rei-nonconvex-contraction: >-
  Deviations are orthogonal to equal models, so $W$ multiplies their length by at most $\beta$.
rei-nonconvex-theorem-2: >-
  It follows from the sharper theorem: the hypotheses here are stronger, and $M\le M'$.

# Sparse models
xu-sparse-optimality: >-
  At a minimiser, moving one weight left or right must not lower the objective; this gives the two conditions.
  Conversely, $f$ lies above its tangent, and under the conditions the penalty makes up for the tangent's slope.
xu-sparse-landing: >-
  For each of the three signs of $x$, the subgradient step is a shift, which has one zero. The soft threshold maps all
  of $[-\eta\lambda,\eta\lambda]$ to zero.
xu-sparse-closed:
  setting: >-
    $z_t$ is the sum of a weight's gradients so far, and $\bar q_t=z_t/t$ their mean.
  idea: >-
    The test for optimality has three cases, by the sign of $x$, and together they are the soft threshold. Completing
    the square brings the problems of CMD and RDA into this form.
xu-sparse-certificate: >-
  The logistic loss is the maximum of $h(u)-um$ over $u\in[0,1]$, so any $u_n$ give a linear lower bound. If
  $\norm w_\infty\le\lambda$, the penalty dominates its linear term.
xu-sparse-memory:
  setting: >-
    $\lceil a\rceil$ is $a$ rounded up, and $[a]_+=\max\{a,0\}$.
  idea: >-
    From step $t$ on, $H$ is constant. CMD subtracts $\lambda$ from $|q|$ once for each step from $t$ on, RDA once for
    each step from the start.
xu-sparse-sparser: >-
  With constant $H$ or gradients of one sign, CMD's optimality conditions telescope. CMD shrinks the gradient sum by at
  most $t\lambda$; RDA by exactly that, or to zero.
xu-sparse-eta: >-
  A soft threshold scales with its argument and its threshold. Dividing either update by $\eta$ gives a recursion for
  $x_t/\eta$ that does not contain $\eta$.

# Ternary and threshold quantization
xu-tern-signs-error:
  setting: >-
    $Q$ is TernGrad without clipping, and $\norm v_1=\sum_i|v_i|$.
  idea: >-
    Coordinate $i$ has the mean $v_i$ and the second moment $s|v_i|$; subtract $v_i^2$ and sum. The worst vector is a
    spike on a flat background for the maximum, and flat for the Euclidean norm.
xu-tern-best:
  setting: >-
    $S_j$ is the sum of the $j$ largest magnitudes $|v_i|$.
  idea: >-
    For a fixed $s$, each coordinate takes the nearest of $-s$, $0$ and $s$, which is a threshold. For a fixed
    threshold, the error is a parabola in $s$, with its minimum at $S_j/j$.
xu-tern-facts: >-
  At an optimum, neither dropping the smallest retained coordinate nor adding the next one increases $S_j^2/j$. This
  puts $s/2$ strictly between their magnitudes; orthogonality holds because $s$ is a least-squares fit.
xu-tern-contraction:
  setting: >-
    A contraction has $\norm{v-Q(v)}^2\le c\,\norm v^2$ for all $v$, with $c<1$.
  idea: >-
    Scale $v$ so that $\max_jS_j^2/j=1$; its partial sums are then at most those of $w$. Summation by parts and the
    Cauchy–Schwarz inequality give $\norm v^2\le\norm w^2=G_d$.
xu-tern-rule: >-
  The worst vector has one spike, and all other retained entries at the threshold. By convexity the dropped entries are
  all zero or all at the threshold; an exercise optimises the number retained.

# QCMD and QRDA
xu-qcmd-mirror: >-
  At a zero weight, the tentative step and its threshold carry the same factor $\eta/H$. It cancels, and leaves the
  comparison of $|g|$ with $\lambda$.
xu-qcmd-frozen: >-
  While a coordinate is not selected, its sum $z$ stays constant and the threshold $t\lambda$ grows. Eventually one
  bounded gradient cannot reach the threshold.
xu-qcmd-late: >-
  Without a mask, the sum $(t-a)\gamma$ passes $t\lambda$ at $t=a\rho$. With the local mask this delay occurs twice, at
  the worker and at the server; with the shared mask the sum stays 0 unless one gradient passes the threshold.
xu-qcmd-bias: >-
  Each of the two quantizers is unbiased given its input, and the server's mask removes no nonzero entry. Only the
  workers' masks change the mean.
xu-qcmd-stuck: >-
  No entry of a reply, or of the mean of the replies, exceeds $\lambda$. Both soft thresholds therefore return zero.
xu-qcmd-feedback: >-
  Each residual changes by its input minus its output, so the sum telescopes. A contraction gives
  $\norm{e_t}\le\sqrt c\,(B+\norm{e_{t-1}})$, and a geometric series bounds the residual.

# Regret
xu-regret-jensen: >-
  $F$ is convex, so by Jensen's inequality its value at the average is at most the average of its values.
xu-regret-lemma-4-1: >-
  In each coordinate $q_t^2=h_t^2-h_{t-1}^2$, so the term of step $t$ is at most $h_t-h_{t-1}$. The sum telescopes.
xu-regret-short: >-
  Convexity and unbiasedness linearise the loss. Each product is at most the progress towards $x^*$ plus a stability term
  $\eta q_t^2/(2H_t)$. The progress telescopes up to the growth of $H_t$, and $S_T$ bounds both this growth and the
  stability terms.
xu-regret-conjugate: >-
  The supremum separates over coordinates, and its maximiser is a scaled soft threshold. This maximiser is also the
  gradient, and it is $\eta/H_{t,ii}$-Lipschitz.
xu-regret-3-2: >-
  Bound the comparator's linear loss by the conjugate $\psi_T^*(-z_T)$. Then go back one step at a time: monotonicity
  and smoothness of the conjugate cancel one term of the regret, and leave $\frac\eta2\norm{q_t}_{H_{t-1}^{-1}}^2$.
xu-regret-lemma-4-2: >-
  If $\delta\ge G_\infty$, then $\delta+h_{t-1}\ge h_t$ in every coordinate. So the lemma on the sum with $H_t$ applies,
  with $\delta=0$.
xu-regret-4-4: >-
  Start from the bound in terms of the messages. Bound $2\psi_T(x^*)$ by $\delta\norm{x^*}_2^2+\norm{x^*}_\infty^2S_T$,
  and the sum by $2S_T$.
xu-regret-bias: >-
  Unbiasedness is used only to replace the gradient by the reply. There, $\E_tq_t=f'(x_t)+b_t$ leaves one more inner
  product.
xu-regret-feedback: >-
  Replacing the gradient by the reply adds the terms $\inner{e_t-e_{t-1}}{x_t-x^*}$. Summation by parts moves the
  differences from the residuals to the iterates.
xu-regret-3-1: >-
  Smoothness bounds $f(x_{t+1})$, and Young's inequality separates the noise from the step. The condition on $\eta$ lets
  the Bregman divergence of the step absorb the quadratic terms.
xu-regret-variance: >-
  $H_t$ depends on the noise of step $t$, so replace it by the smaller $H_{t-1}$, which does not. A second moment is
  then the variance plus the squared mean.
xu-regret-4-3: >-
  Start from the bound at the next iterate. Its sum over messages is at most $2S_T$, and the Bregman terms are at most
  $\frac12D_\infty^2\operatorname{tr}H_T$.

# Text classification
xu-text-lists: >-
  Count the bits of each entry. TernGrad sends coordinate $i$ with the probability
  $|g_i|/\norm g_\infty$; add these probabilities.
xu-text-rule: >-
  The zeros lower the mean magnitude until every nonzero entry passes the threshold. The scale is then the mean
  magnitude of the nonzeros; expand the squared error.
xu-text-silence: >-
  At $x=0$ no gradient entry exceeds $\frac12a_{\max}$, and averaging, masking and quantizing do not increase this
  bound. By induction the soft threshold always returns zero.
xu-text-savings: >-
  Replace $32d$ bits by $B$ in one direction or in both. The mask alone takes $d$ bits, so $B>d$, which gives the two
  limits.

# Convolutional networks
xu-nets-theorem-scale: >-
  The ReLU and pooling commute with a positive factor, and the next normalisation cancels it. Differentiate
  $f(\alpha w)=f(w)$ in $w$, and in $\alpha$.
xu-nets-corollary-no-minimum: >-
  Shrinking the layer leaves the loss unchanged and strictly reduces the penalty.
xu-nets-theorem-product: >-
  By induction. Scaling the iterate by $\alpha$ divides the gradients, the messages and $H_t$ by $\alpha$, so with the
  new $\eta$ and $\lambda$ the next iterate is scaled by $\alpha$ too.

# The workbench
workbench-pairs: >-
  The mean of $N$ independent differences has the variance $\operatorname{Var}(X-Y)/N$. Expand the square.

# Error per bit
epb-averaging: >-
  The errors are independent and have mean zero, so the cross terms of the squared sum vanish in expectation.
epb-bound: >-
  Centre a Gaussian of variance $\varepsilon$ at every output; by Jensen's inequality this mixture has no larger mean
  log-likelihood than the true density. For part 2, apply part 1 to $Q/(1+\varepsilon)$, whose error is
  $\varepsilon/(1+\varepsilon)$.
epb-unbiased: >-
  The scale makes the component along $x$ exact, and by symmetry the perpendicular component has mean zero. In high
  dimension the rotated coordinates are nearly Gaussian, and the law of large numbers gives the error.

# Entropy coding and the trellis
trellis-optimal: >-
  By induction. Replace the beginning of any message by the survivor of the same state. The continuations are the
  same, the error does not grow, and the algorithm has examined the result.

# Real gradients
rg-waterfilling: >-
  Coordinate $i$ gets $r_i$ bits of information, with $\sum_ir_i\le bd$, and its mean squared error is at least
  $\sigma_i^24^{-r_i}$. Minimising the sum with a Lagrange multiplier gives the water level.
rg-dither: >-
  The integer sent is $\lfloor z\rfloor$ plus a Bernoulli variable with mean $\varphi$, whose covariance with $U$ is
  $\varphi(1-\varphi)/2$. Expand the variance of $j-\beta U$.
rg-step: >-
  The variances of sampling and quantization add, and averaging divides them by $n$, so
  $\E\norm{\hat g}^2\le M(v)\norm g^2$. Insert this into the smoothness inequality and optimise $\eta$.

# Workers who disagree
disagree-ef21: >-
  The optimality gap falls if the memory is good, and the memory improves if the step is short. In a weighted sum of the
  two inequalities, the terms with the length of the step are negative.
disagree-diana:
  setting: >-
    $M$ is the mean of $\norm{h_j-\nabla f_j(x^*)}^2$, where $x^*$ is the solution.
  idea: >-
    The noise of a step grows with $M$, and a message lowers $M$. The progress of a short step pays for all other terms.
disagree-floor: >-
  Without a memory, $M$ stays at $M_0$. Every step contracts the squared distance and adds the same term; sum the
  geometric series.

# Which one should I use?
which-crossing: >-
  The baseline makes $T$ steps of length $1+r$, and the compressed run $sT$ steps of length $1+c+fr$. Compare, and solve for $r$.
which-once: >-
  The gradient of the mean loss is $A(x-\bar z)$, which vanishes at $\bar z$.

# Add your own
own-uniform: >-
  The error is $(\frac12-F)\Delta$, where $F$ is the fractional part of $w+U$. For every $w$, this fractional part is
  uniform on $[0,1)$.

# Send less often
local-surrogate: >-
  A local step multiplies $y-z_j$ by $I-\eta A_j$, so the update is $B_j(x-z_j)$, the gradient of a quadratic. The
  eigenvalues of every $B_j$, and hence of their mean, lie in $[1-q,1]$.
local-nonconvex: >-
  The mean model takes a step of SGD, with a squared error of at most $L^2D_t$ in its gradient. The consensus error
  $D_t$ has only $H-1$ steps in which to grow before an exchange resets it.

# Adding compressed messages
allreduce-theorem: >-
  Quantizing adds $v$ times the input's expected squared length to the variance. The ring quantizes sums of
  $1,2,\dots,n$ parts. Shards quantize single parts, and the whole sum only once.

# PowerSGD
psgd-theorem: >-
  Both messages are linear, so the output projects the mean onto $p$. For a unit $q$ it keeps at least $\norm{Mq}^2$,
  whose expectation is $\norm M^2/m$.

# Signs, momentum and Adam
signs-descent: >-
  By smoothness, a right sign gains $\eta|g_i|$. A wrong sign gains $2\eta|g_i|$ less, and it needs an error
  $|m_i-g_i|\ge|g_i|$.

# Secure aggregation
secagg-uniform: >-
  The masks cancel in the sum. Those shared with the last worker make the other messages independent and uniform,
  and the sum determines the last message.

# Local steps without drift
drift-theorem: >-
  Average $V$ over the coin, and complete a square. The corrections' errors keep the fraction $1-p^2$, and the rest is
  a gradient step with the perfect correction.
drift-variance: >-
  Any two draws have the same expected inner product. The sum of all $n$ vectors is zero, which determines it.

# ADMM
admm-lemma-contraction: >-
  Mirroring the states preserves their distance. A local problem then turns the error $e+g/\rho$ into $e-g/\rho$, and
  strong convexity and smoothness align the change $g$ of the gradient with $e$.
admm-theorem-rounds: >-
  On average the states move by $\theta m$, where $m=Ts-s$. Stopping between $s$ and $Ts$ gains
  $\theta(1-\theta)\norm m^2$, which cancels the variance $\theta^2\omega\norm m^2$.
admm-corollary-signs: >-
  By symmetry, the rotated signs have the mean $\beta w$, with $\beta\ge2/\pi$. Divided by $\beta$, they are an unbiased
  quantizer, whose relaxed move is $\frac{16}9q$.
admm-proposition-stop: >-
  The mean gradient is at most $\mu B$ long, and strong convexity turns this into a distance. The start is at least
  $\norm{x-x_0}-B$ from the minimiser.
admm-corollary-bits: >-
  The floor's noise uses up a twentieth of each round's gain. The scales then stay near the floor, so their codes are short.
admm-theorem-halving: >-
  Gradient descent comes so close that the Hessians hardly change. They are sent once, and signs follow. A worker with
  fewer bits has too few possible answers.
admm-theorem-quadratics: >-
  The workers' signs halve the errors of the predicted gradients, and the server's signs halve the remaining Newton step.
  Each disturbs the other only by the fraction $1/J$.
admm-theorem-noise: >-
  The minimiser of the stored samples' loss is within $\Delta$ of $x^*$, and the states start within $S$ of their limits.
  ADMM only has to gain the factor $S/\Delta$.
