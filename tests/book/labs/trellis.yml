always:
  - "numbers[0] > 4**-2"  # the rate-distortion bound
  - "numbers[1] == 0.116"  # Lloyd-Max does not depend on the sliders
  - "block > 1 or numbers[2] < 0"  # no gain without looking ahead
  - "0.6 < factor < 1.2 or numbers[2] < 0"  # badly scaled levels lose
as printed:
  - {set: {block: 512}, prints: "D: 0.087; Lloyd-Max: 0.116 gain: +1.2 dB error from the tails: 23 %"}
  - {set: {block: 60}, prints: "D: 0.088; Lloyd-Max: 0.116 gain: +1.2 dB error from the tails: 22 %"}
  - {set: {block: 16}, prints: "D: 0.090; Lloyd-Max: 0.116 gain: +1.1 dB error from the tails: 21 %"}
  - {set: {block: 4}, prints: "D: 0.112; Lloyd-Max: 0.116 gain: +0.1 dB error from the tails: 29 %"}
  - {set: {block: 1}, prints: "D: 0.130; Lloyd-Max: 0.116 gain: -0.5 dB error from the tails: 39 %"}
  - {set: {factor: 0.6}, prints: "D: 0.121; Lloyd-Max: 0.116 gain: -0.2 dB error from the tails: 67 %"}
  - {set: {factor: 0.65}, prints: "D: 0.107; Lloyd-Max: 0.116 gain: +0.3 dB error from the tails: 56 %"}
  - {set: {factor: 1.15}, prints: "D: 0.114; Lloyd-Max: 0.116 gain: +0.1 dB error from the tails: 2 %"}
  - {set: {factor: 1.2}, prints: "D: 0.120; Lloyd-Max: 0.116 gain: -0.1 dB error from the tails: 1 %"}
edit: ["[(0, 2), (1, 3), (2, 0), (3, 1)]", "[(0, 2), (1, 3), (0, 2), (1, 3)]"]
after the edit:
  - {set: {}, prints: "D: 0.106; Lloyd-Max: 0.116 gain: +0.4 dB error from the tails: 20 %"}
