"""How the server judges the model, from the workers' true losses.

`descent` follows the loss. `proof` bounds the gradient for `accuracy` and `tol`. Otherwise `audit` finishes a run with
`survey`, `newton` and `rays`, or `wide_audit` if the Hessian is too large to send.
"""
