compare_slopes:
  probe: 'f(lambda x, centres=normal(n): np.sin(x - centres), normal(n), a)'
  wrong:
    - mistake: Multiplies the consensus error by L, and not by its square.
      hint: The bound contains the square of L.
      code: |
        def compare_slopes(slopes, x, L):
            seen = slopes(x).mean()
            true = slopes(np.full(x.size, x.mean())).mean()
            return (seen - true) ** 2, L * x.var()
    - mistake: Divides by n - 1 in the consensus error.
      hint: The consensus error divides by n, not by n - 1.
      code: |
        def compare_slopes(slopes, x, L):
            seen = slopes(x).mean()
            true = slopes(np.full(x.size, x.mean())).mean()
            return (seen - true) ** 2, L**2 * x.var(ddof=1)
    - mistake: Averages the nodes' squared differences instead of squaring the difference of the means.
      hint: Average the nodes' slopes first, and then square the difference.
      code: |
        def compare_slopes(slopes, x, L):
            seen = slopes(x)
            true = slopes(np.full(x.size, x.mean()))
            return np.mean((seen - true) ** 2), L**2 * x.var()
    - mistake: Returns the absolute difference of the slopes without squaring it.
      hint: Square the difference of the two slopes.
      code: |
        def compare_slopes(slopes, x, L):
            seen = slopes(x).mean()
            true = slopes(np.full(x.size, x.mean())).mean()
            return abs(seen - true), L**2 * x.var()
  right:
    - code: |
        def compare_slopes(slopes, x, L):
            centre = np.ones(len(x)) * sum(x) / len(x)
            gap = np.mean(slopes(centre) - slopes(x))
            return gap * gap, np.mean((L * (x - centre)) ** 2)
