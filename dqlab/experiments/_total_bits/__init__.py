"""The comparisons *How many bits in all?* of the chapter *Many workers* and of the last two chapters.

`tuning` has the problems. It searches each method's step size and settings on three data sets, and stores the best run
of each in `totals.csv`. To search again, run ``python -m dqlab.experiments._total_bits.tuning``. `measured_range` has
the methods that the library lacks, in NumPy. `local_solves` adds ADMM, and gives the others momentum. Both count until
an observer sees six digits.

`proved` counts until a run has proved them, for ADMM and its strongest rivals: `quasi_newton`, `sent_hessians` and
`learned_hessians`. These compute and prove with `workers`, and send through `links`. Run `proved` and `local_solves` like
`tuning`; arguments such as ``Newton`` limit the search to the methods whose names begin so.

`bounds` has the totals that the theorems guarantee.
"""
