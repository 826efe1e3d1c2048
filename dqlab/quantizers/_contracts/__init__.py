"""What `dqlab.testing.check` asks of a quantizer's messages and of its declared bounds, and the inputs that it tries."""
