"""What the forms of ADMM with a fixed rho need.

`parameters` has the defaults that need constants, and `findings` tells from a finished run whether it diverged or stalled.
`fixed_signs` sends each coordinate's sign, after the first exchange of `first_scales`.
"""
