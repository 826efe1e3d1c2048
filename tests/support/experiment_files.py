"""An experiment file for the tests of the command and of clusters."""

RACE = """\
# four bits a coordinate, or the two largest
budget = 1_200
trials = 2

[problem]
kind = "random_spectrum"
kappa = 10
n = 6

[methods."4 bits"]
method = "dq_gd"
quantizer = { kind = "UniformScalar", levels = 16 }

[methods.EF21]
stepsize = 0.05
quantizer = { kind = "TopK", kept = 2 }
"""
