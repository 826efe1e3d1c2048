"""What runs a method: `dqlab.run`, the loop, the wire that counts bits, and the classes of results."""
