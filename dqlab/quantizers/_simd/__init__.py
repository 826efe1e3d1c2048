"""The quantizers' loops over vector registers."""
