"""Solve a worker's local problem, for all forms of ADMM.

`local_problems` takes gradient steps or those of `lbfgs`, and `evaluations` calls the user's functions.
"""
