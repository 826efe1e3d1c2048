always:
  - "numbers[0] <= 8 and numbers[2] >= 16 / numbers[0]"  # the counting bound
  - "numbers[4] <= 50"  # eight intervals of length 2
as printed:
  - {set: {first: 9, second: 3, third: 1}, prints: "different end points: 8 the adversary picks x* = 0, and you miss by 5 minimisers within 1: 50 %"}
  - {set: {first: 8, second: 4, third: 2}, prints: "different end points: 8 the adversary picks x* = -12, and you miss by 2 minimisers within 1: 50 %"}
  - {set: {first: 10, second: 5, third: 2.5}, prints: "different end points: 8 the adversary picks x* = -15, and you miss by 2.5 minimisers within 1: 38 %"}
  - {set: {first: 10, second: 2.5, third: 5}, prints: "different end points: 8 the adversary picks x* = -15, and you miss by 2.5 minimisers within 1: 38 %"}
  - {set: {first: 10, second: 4.9, third: 2.5}, prints: "different end points: 8 the adversary picks x* = 0, and you miss by 2.6 minimisers within 1: 38 %"}
  - {set: {first: 10, second: 5.1, third: 2.5}, prints: "different end points: 8 the adversary picks x* = -10, and you miss by 2.6 minimisers within 1: 38 %"}
  - {set: {first: 10, second: 5, third: 2.4}, prints: "different end points: 8 the adversary picks x* = 0, and you miss by 2.6 minimisers within 1: 38 %"}
  - {set: {first: 10, second: 5, third: 2.6}, prints: "different end points: 8 the adversary picks x* = -15, and you miss by 2.6 minimisers within 1: 38 %"}
edit: ["points - move, points + move", "points - move, points, points + move"]
after the edit:
  - {set: {first: 8, second: 4, third: 2}, prints: "different end points: 15 the adversary picks x* = -16, and you miss by 2 minimisers within 1: 94 %"}
  - {set: {first: 10.8, second: 3.6, third: 1.2}, prints: "different end points: 27 the adversary picks x* = -3, and you miss by 0.6 minimisers within 1: 100 %"}
derived: {"20": "2 * 10", "0.59": "16 / 27", "4.75": "log2(27)"}
