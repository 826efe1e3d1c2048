always:
  - "0.06 <= numbers[1] <= sqrt(width / 256) + 0.0051"  # between a flat result and no cancellation
  - "random_signs > 0 or abs(numbers[1] - sqrt(width / 256)) < 0.0051"  # the sum of all entries
as printed:
  - {set: {width: 256, random_signs: 256, key: 1}, prints: "largest before the rotation: 0.06 largest after the rotation: 0.22"}
  - {set: {width: 15, random_signs: 0}, prints: "largest before the rotation: 0.26 largest after the rotation: 0.24"}
  - {set: {width: 16, random_signs: 0}, prints: "largest before the rotation: 0.25 largest after the rotation: 0.25"}
  - {set: {width: 17, random_signs: 0}, prints: "largest before the rotation: 0.24 largest after the rotation: 0.26"}
  - {set: {width: 256, random_signs: 128}, prints: "largest before the rotation: 0.06 largest after the rotation: 0.52"}
  - {set: {width: 256, random_signs: 208}, prints: "largest before the rotation: 0.06 largest after the rotation: 0.26"}
  - {set: {width: 256, random_signs: 210}, prints: "largest before the rotation: 0.06 largest after the rotation: 0.25"}
  - {set: {width: 256, random_signs: 192, key: 6}, prints: "largest before the rotation: 0.06 largest after the rotation: 0.27"}
edit: ["H @ (signs * y)", "signs * (H @ y)"]
after the edit:
  - {set: {width: 256, random_signs: 256, key: 1}, prints: "largest before the rotation: 0.06 largest after the rotation: 1.00"}
  - {set: {width: 256, random_signs: 128, key: 2}, prints: "largest before the rotation: 0.06 largest after the rotation: 1.00"}
derived: {"4": "256 ** 0.25", "32": "1e6 ** 0.25"}
