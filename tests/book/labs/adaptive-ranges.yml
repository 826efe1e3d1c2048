always:
  - "eta < 0.2 or 'misses' in printed"  # exact gradient descent fails too
  - "K < 4 or not 0.06 <= eta <= 0.14 or numbers[0] <= ceil(log(0.001) / log(1 - eta))"  # keeps up with GD
as printed:
  - {set: {eta: 0.06, K: 2}, prints: "steps to the target: 75 bits per coordinate: 84"}
  - {set: {eta: 0.06, K: 4}, prints: "steps to the target: 76 bits per coordinate: 162"}
  - {set: {eta: 0.06, K: 16}, prints: "steps to the target: 76 bits per coordinate: 314"}
  - {set: {eta: 0.07, K: 2}, prints: "steps to the target: 64 bits per coordinate: 72"}
  - {set: {eta: 0.075, K: 2}, prints: "steps to the target: 60 bits per coordinate: 68"}
  - {set: {eta: 0.08, K: 2}, prints: "steps to the target: 63 bits per coordinate: 71"}
  - {set: {eta: 0.13, K: 4}, prints: "steps to the target: 34 bits per coordinate: 72"}
  - {set: {eta: 0.14, K: 4}, prints: "steps to the target: 32 bits per coordinate: 68"}
  - {set: {eta: 0.15, K: 4}, prints: "steps to the target: 38 bits per coordinate: 81"}
  - {set: {eta: 0.17, K: 16}, prints: "steps to the target: 25 bits per coordinate: 103"}
  - {set: {eta: 0.18, K: 16}, prints: "steps to the target: 24 bits per coordinate: 99"}
  - {set: {eta: 0.19, K: 16}, prints: "steps to the target: 36 bits per coordinate: 148"}
  - {set: {eta: 0.12, K: 2}, prints: "The run misses the target."}
edit: ["e = q - u", "e = (q - u) / 2"]
after the edit:
  - {set: {eta: 0.11, K: 2}, prints: "steps to the target: 42 bits per coordinate: 47"}
  - {set: {eta: 0.12, K: 2}, prints: "steps to the target: 39 bits per coordinate: 44"}
