format: jb-book
root: book/intro
parts:
  - caption: I. Differential quantization (Lin et al.)
    numbered: true
    chapters:
      - file: book/differential/bit-bottleneck
      - file: book/differential/quantizers
      - file: book/differential/gradient-descent
      - file: book/differential/differential-quantization
      - file: book/differential/adaptive-ranges
      - file: book/differential/momentum
      - file: book/differential/heavy-ball
      - file: book/differential/converses
      - file: book/differential/lattices
      - file: book/differential/many-workers
  - caption: II. The precision of an oracle (Mayekar and Tyagi)
    numbered: true
    chapters:
      - file: book/precision/oracles
      - file: book/precision/simq
      - file: book/precision/simq-plus
      - file: book/precision/ratq
      - file: book/precision/below-two
      - file: book/precision/lower-bounds
      - file: book/precision/gain-and-shape
  - caption: III. Quantized gossip and deadlines (Reisizadeh et al.)
    numbered: true
    chapters:
      - file: book/collaborative/gossip-and-mixing
      - file: book/collaborative/stragglers-and-deadlines
      - file: book/collaborative/quantimed-dsgd
      - file: book/collaborative/non-convex
      - file: book/collaborative/speedup-in-seconds
  - caption: IV. Sparse models by quantized AdaGrad (Xu et al.)
    numbered: true
    chapters:
      - file: book/adaptive/sparse-models
      - file: book/adaptive/ternary-and-threshold
      - file: book/adaptive/qcmd-and-qrda
      - file: book/adaptive/regret
      - file: book/adaptive/text-classification
      - file: book/adaptive/convolutional-networks
  - caption: V. Today's methods
    numbered: true
    chapters:
      - file: book/workbench/error-per-bit
      - file: book/workbench/trellis
      - file: book/workbench/real-gradients
      - file: book/workbench/differences
      - file: book/today/local-steps
      - file: book/today/all-reduce
      - file: book/today/power-sgd
      - file: book/today/signs
      - file: book/today/secure-aggregation
      - file: book/today/drift
  - caption: VI. The workbench
    numbered: true
    chapters:
      - file: book/workbench/workbench
      - file: book/workbench/which-one
      - file: book/workbench/your-own
  - caption: VII. The answer
    numbered: true
    chapters:
      - file: book/answer/admm
      - file: book/answer/how-many-bits
  - caption: Coursework
    chapters:
      - file: book/coursework/index
      - file: book/coursework/student-guide
      - file: book/coursework/warm-up
      - file: book/coursework/differential-quantization
      - file: book/coursework/minimum-precision
      - file: book/coursework/gossip-under-deadlines
      - file: book/coursework/sparse-models
      - file: book/coursework/error-per-bit
      - file: book/coursework/slow-link
      - file: book/coursework/challenge
      - file: book/coursework/capstone
  - caption: Manual
    chapters:
      - file: book/manual/first-steps
      - file: book/manual/estimators
      - file: book/manual/own-table
      - file: book/manual/how-to
      - file: book/manual/own-method
      - file: book/manual/paper
      - file: book/manual/peers
      - file: book/manual/own-model
      - file: book/manual/pytorch
      - file: book/manual/rounds
      - file: book/manual/recipes
      - file: book/manual/kernels
  - caption: Teaching
    chapters:
      - file: book/teaching/module
      - file: book/teaching/instructors
      - file: book/teaching/instructors-handing-out
      - file: book/teaching/instructors-publishing
      - file: book/teaching/instructors-grading
  - caption: Appendix
    chapters:
      - file: book/appendix/cheat-sheet
      - file: book/appendix/glossary
      - file: book/appendix/notation
      - file: book/appendix/figures
      - file: book/appendix/claims
      - file: book/appendix/errata
      - file: book/appendix/bibliography
      - file: book/appendix/design
      - file: book/appendix/authors
      - file: book/appendix/speed
      - file: book/appendix/real-models
      - file: book/appendix/standings
      - file: book/appendix/hook-times
      - file: book/appendix/rounds-race
  - caption: Library reference
    chapters:
      - file: book/reference/api
        sections:
          - file: book/reference/api-topics/dqlab-estimators
          - file: book/reference/api-topics/dqlab-running
          - file: book/reference/api-topics/dqlab-extending
      - file: book/reference/api-quantizers
        sections:
          - file: book/reference/api-topics/quantizers-encoding
          - file: book/reference/api-topics/quantizers-errors
          - file: book/reference/api-topics/quantizers-floats
          - file: book/reference/api-topics/quantizers-grids
          - file: book/reference/api-topics/quantizers-rotated
          - file: book/reference/api-topics/quantizers-sparse
          - file: book/reference/api-topics/quantizers-ternary
      - file: book/reference/api-compress
      - file: book/reference/api-torch
      - file: book/reference/api-bits
        sections:
          - file: book/reference/api-topics/bits-packing
      - file: book/reference/api-algorithms
        sections:
          - file: book/reference/baselines
          - file: book/reference/api-topics/algorithms-baselines
          - file: book/reference/api-topics/algorithms-control-variates
          - file: book/reference/api-topics/algorithms-decentralised
          - file: book/reference/api-topics/algorithms-gradient-descent
          - file: book/reference/api-topics/algorithms-momentum
          - file: book/reference/api-topics/algorithms-proximal
          - file: book/reference/api-topics/algorithms-runs
      - file: book/reference/api-problems
        sections:
          - file: book/reference/api-topics/problems-functions
          - file: book/reference/api-topics/problems-oracles
          - file: book/reference/api-topics/problems-smooth
          - file: book/reference/api-topics/problems-decentralised
          - file: book/reference/api-topics/problems-workers
      - file: book/reference/api-data
      - file: book/reference/api-networks
        sections:
          - file: book/reference/api-topics/networks-graphs
          - file: book/reference/api-topics/clock-links
      - file: book/reference/api-workbench
        sections:
          - file: book/reference/api-topics/comparison-results
          - file: book/reference/api-topics/lab-sweeps
          - file: book/reference/api-topics/workbench-live
      - file: book/reference/api-questions
      - file: book/reference/api-stores
      - file: book/reference/api-distortion
      - file: book/reference/api-figures
        sections:
          - file: book/reference/api-topics/figures-plots
          - file: book/reference/api-topics/explore-controls
          - file: book/reference/api-topics/planes-drawings
      - file: book/reference/api-lattices
      - file: book/reference/api-theory
        sections:
          - file: book/reference/api-topics/lin-converses
          - file: book/reference/api-topics/lin-gradient-descent
          - file: book/reference/api-topics/lin-momentum
          - file: book/reference/api-topics/lin-momentum-distances
          - file: book/reference/api-topics/theory-compressed
          - file: book/reference/api-topics/theory-control-variates
      - file: book/reference/api-theory-mayekar
        sections:
          - file: book/reference/api-topics/mayekar-precision
          - file: book/reference/api-topics/mayekar-ratq
          - file: book/reference/api-topics/mayekar-simq
      - file: book/reference/api-theory-reisizadeh
        sections:
          - file: book/reference/api-topics/reisizadeh-convex
          - file: book/reference/api-topics/reisizadeh-deadlines
          - file: book/reference/api-topics/reisizadeh-nonconvex
      - file: book/reference/api-theory-xu
        sections:
          - file: book/reference/api-topics/xu-proximal
          - file: book/reference/api-topics/xu-regret
          - file: book/reference/api-topics/xu-ternary
      - file: book/reference/api-coursework
        sections:
          - file: book/reference/api-topics/coursework-assignments
          - file: book/reference/api-topics/coursework-challenge
