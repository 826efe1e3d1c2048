always:
  - "n * ceil(1 / spacing) >= 2 ** (b - 1) or numbers[0] == 0"  # every possible sum is in the window
  - "1 <= numbers[3] * 2**b / 200 and numbers[3] <= 200 / 2**b + 5 * sqrt(200 / 2**b) + 3"  # uniform masks
as printed:
  - {set: {n: 25, b: 5}, prints: "wrapped sums: 68 of 200 relative squared error: 1.6121 most common total mask: 10 of 200"}
  - {set: {n: 25, b: 6}, prints: "wrapped sums: 0 of 200 relative squared error: 0.0211 most common total mask: 8 of 200"}
  - {set: {n: 100, b: 7}, prints: "wrapped sums: 69 of 200 relative squared error: 1.6827 most common total mask: 5 of 200"}
  - {set: {n: 100, b: 8}, prints: "wrapped sums: 0 of 200 relative squared error: 0.0042 most common total mask: 4 of 200"}
  - {set: {n: 25, b: 4, agreement: 0}, prints: "wrapped sums: 6 of 200 relative squared error: 1.0612 most common total mask: 23 of 200"}
  - {set: {n: 25, b: 5, agreement: 0}, prints: "wrapped sums: 0 of 200 relative squared error: 0.5403 most common total mask: 10 of 200"}
  - {set: {n: 100, b: 5, agreement: 0}, prints: "wrapped sums: 7 of 200 relative squared error: 1.2336 most common total mask: 13 of 200"}
  - {set: {n: 100, b: 6, agreement: 0}, prints: "wrapped sums: 0 of 200 relative squared error: 0.4383 most common total mask: 8 of 200"}
  - {set: {b: 5, spacing: 2}, prints: "wrapped sums: 1 of 200 relative squared error: 0.1608 most common total mask: 10 of 200"}
  - {set: {b: 5, spacing: 2.2}, prints: "wrapped sums: 0 of 200 relative squared error: 0.0933 most common total mask: 10 of 200"}
  - {set: {n: 100, b: 5, spacing: 11}, prints: "wrapped sums: 1 of 200 relative squared error: 0.2366 most common total mask: 13 of 200"}
  - {set: {n: 100, b: 5, spacing: 12}, prints: "wrapped sums: 0 of 200 relative squared error: 0.1647 most common total mask: 13 of 200"}
  - {set: {n: 2}, prints: "wrapped sums: 0 of 200 relative squared error: 0.2527 most common total mask: 8 of 200"}
edit: ["masks = rng.integers(modulus,", "masks = rng.integers(2,"]
after the edit:
  - {set: {n: 2}, prints: "wrapped sums: 0 of 200 relative squared error: 0.2527 most common total mask: 103 of 200"}
