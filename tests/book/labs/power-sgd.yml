always:
  - "k > rank or numbers[0] == numbers[1]"  # the message holds the whole gradient
  - "eta * k > rank or 'final' not in printed and numbers[0] < 1.3 * numbers[1] + 2"  # no overshoot
  - "eta * k < 5 * rank or 'final' in printed"
as printed:
  - {set: {}, prints: "PowerSGD: 132 steps uncompressed: 135 steps"}
  - {set: {rank: 1, eta: 0.07, k: 16}, prints: "PowerSGD: 94 steps uncompressed: 96 steps"}
  - {set: {rank: 2, eta: 0.14}, prints: "PowerSGD: 51 steps uncompressed: 46 steps"}
  - {set: {rank: 4, eta: 0.28}, prints: "PowerSGD: 28 steps uncompressed: 22 steps"}
  - {set: {rank: 1, eta: 0.12}, prints: "PowerSGD: 142 steps uncompressed: 55 steps"}
  - {set: {rank: 1, eta: 0.3, k: 3}, prints: "PowerSGD: 20 steps uncompressed: 20 steps"}
  - {set: {rank: 1, eta: 0.3, k: 4}, prints: "PowerSGD: 27 steps uncompressed: 20 steps"}
  - {set: {rank: 1, eta: 0.3, k: 6}, prints: "PowerSGD: 64 steps uncompressed: 20 steps"}
  - {set: {rank: 1}, prints: "PowerSGD: 116 steps uncompressed: 135 steps"}
edit: ["parts, q = power_step(wanted, q)", "parts, _ = power_step(wanted, q)"]
after the edit:
  - {set: {}, prints: "PowerSGD: final distance 0.555 uncompressed: 135 steps"}
  - {set: {k: 4}, prints: "PowerSGD: 135 steps uncompressed: 135 steps"}
