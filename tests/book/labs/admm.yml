always:
  - "theta > p or 'diverged' not in printed and ('not arrived' not in printed or numbers[0] <= 2)"  # the relaxation prevents divergence
as printed:
  - {set: {theta: 0.5}, prints: "78 rounds, 780 gradients"}
  - {set: {theta: 0.6}, prints: "66 rounds, 660 gradients"}
  - {set: {theta: 0.75}, prints: "104 rounds, 1040 gradients"}
  - {set: {theta: 1}, prints: "diverged: the distance is 4e+12"}
  - {set: {p: 1, theta: 1}, prints: "34 rounds, 340 gradients"}
  - {set: {local_steps: 20}, prints: "78 rounds, 1560 gradients"}
  - {set: {local_steps: 6}, prints: "78 rounds, 468 gradients"}
  - {set: {local_steps: 5}, prints: "82 rounds, 410 gradients"}
  - {set: {local_steps: 2}, prints: "120 rounds, 240 gradients"}
  - {set: {local_steps: 1}, prints: "not arrived: still above the target, at about 1e-05"}
  - {set: {rho: 12.5}, prints: "not arrived: still above the target, at about 1e-06"}
edit: ["anchor = 2 * x - s", "anchor = x"]
after the edit:
  - {set: {p: 1}, prints: "not arrived: still above the target, at about 0.2"}
  - {set: {p: 1, rho: 50}, prints: "not arrived: still above the target, at about 0.05"}
