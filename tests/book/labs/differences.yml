always:
  - "eta > 1 / 16 or numbers[-1] ** 2 <= (1 - eta) ** 100 * 1.5 * (1 + 12 * eta * (1 + disagreement**2))"  # EF21's theorem, for squared lengths of x0 and direction up to 1.5
  - "alpha < 0.6 or numbers[0] > 1"  # a memory that overshoots
  - "alpha > 0 or numbers[0] > 0.01 * disagreement"  # the floor without a memory
as printed:
  - {set: {eta: 0.4}, prints: "DIANA: final distance 0.79 EF21: final distance below 1e-10"}
  - {set: {eta: 0.5}, prints: "DIANA: final distance above 10 EF21: final distance below 1e-10"}
  - {set: {eta: 0.8}, prints: "DIANA: final distance above 10 EF21: final distance 0.13"}
  - {set: {alpha: 0.4}, prints: "DIANA: final distance 0.75 EF21: final distance 2.9e-08"}
  - {set: {alpha: 0.4, eta: 0.05}, prints: "DIANA: final distance 0.0073 EF21: final distance 0.0047"}
  - {set: {alpha: 0.6, eta: 0.01}, prints: "DIANA: final distance above 10 EF21: final distance 0.35"}
  - {set: {eta: 0.9}, prints: "DIANA: final distance above 10 EF21: final distance 0.88"}
  - {set: {eta: 1}, prints: "DIANA: final distance above 10 EF21: final distance 4.2e-05"}
  - {set: {eta: 1.1}, prints: "DIANA: final distance above 10 EF21: final distance 0.00017"}
  - {set: {eta: 1.3}, prints: "DIANA: final distance above 10 EF21: final distance 1.7"}
edit: ["memory = memory + alpha", "memory = 0.99 * memory + alpha"]
after the edit:
  - {set: {disagreement: 1}, prints: "DIANA: final distance 0.018 EF21: final distance 0.0018"}
  - {set: {disagreement: 10}, prints: "DIANA: final distance 0.18 EF21: final distance 0.016"}
derived:
  "8": "0.5 / (1 / 16)"
