always:
  - "(L + mu > 100) == (numbers[1] < 1) or abs(L + mu - 100) < 0.5"  # the limit of stability
  - "L < 100 or mu > 1 or numbers[1] <= numbers[0] + 0.02"  # the lemma, up to its factor t
  - "L < 100 or mu > 1 or numbers[2] <= (numbers[0] + 0.0005) ** 120 * 241"  # the lemma at the last step
  - "mu < 3 or numbers[3] > 0.001"  # the ranges shrink too fast
as printed:
  - set: {L: 100}
    prints: "factor: assumed 0.818, worker 0.827 worker's final distance: 9.61e-10 server's final distance: 2.63e-07"
  - set: {L: 200}
    prints: "factor: assumed 0.868, worker 0.875 worker's final distance: 9.32e-08 server's final distance: 5.15e-06"
  - set: {L: 99}
    prints: "factor: assumed 0.817, worker 1.000 worker's final distance: 0.628 server's final distance: 0.208"
  - set: {L: 98}
    prints: "factor: assumed 0.817, worker 1.087 worker's final distance: 1.04e+04 server's final distance: 0.211"
  - set: {mu: 0.5}
    prints: "factor: assumed 0.868, worker 0.878 worker's final distance: 1.17e-06 server's final distance: 3.71e-05"
  - set: {mu: 2}
    prints: "factor: assumed 0.752, worker 0.920 worker's final distance: 6.8e-06 server's final distance: 0.000697"
  - set: {mu: 2, K: 16}
    prints: "factor: assumed 0.752, worker 0.920 worker's final distance: 6.8e-06 server's final distance: 0.00087"
edit: ["u = g - error", "u = g - 0 * error"]
after the edit:
  - set: {K: 2}
    prints: "factor: assumed 0.818, worker 0.827 worker's final distance: 9.61e-10 server's final distance: 624"
  - set: {K: 16}
    prints: "factor: assumed 0.818, worker 0.827 worker's final distance: 9.61e-10 server's final distance: 42.2"
