always:
  - "0 <= numbers[0] <= 0.68 and 0 <= numbers[1] < 0.34"  # the worst corner; exact answers always make progress
  - "B < 1 or numbers[0] <= 2 * sqrt(d) * B / sqrt(400)"  # the corollary, which this run obeys too
  - "B > 0.1 or numbers[0] > 0.34"  # clipping reverses the mean answer
  - "2 ** (numbers[3] - 1) < 2 * d + 1 <= 2 ** numbers[3]"
as printed:
  - {set: {B: 1}, prints: "SimQ: gap 0.066 exact, same step: gap 0.044 exact, longer step: gap 0.017 bits per SimQ message: 5"}
  - {set: {B: 0.15}, prints: "SimQ: gap 0.340 exact, same step: gap 0.017 exact, longer step: gap 0.037 bits per SimQ message: 5"}
  - {set: {B: 0.1}, prints: "SimQ: gap 0.510 exact, same step: gap 0.022 exact, longer step: gap 0.054 bits per SimQ message: 5"}
  - {set: {d: 60}, prints: "SimQ: gap 0.170 exact, same step: gap 0.108 exact, longer step: gap 0.017 bits per SimQ message: 7"}
  - {set: {d: 240}, prints: "SimQ: gap 0.264 exact, same step: gap 0.195 exact, longer step: gap 0.017 bits per SimQ message: 9"}
edit: ["rng.choice(d + 1, p=probabilities)", "rng.integers(d)"]
after the edit:
  - {set: {B: 1}, prints: "SimQ: gap 0.524 exact, same step: gap 0.049 exact, longer step: gap 0.028 bits per SimQ message: 5"}
