"""Who writes the messages of the learned form: `worker` with `curvature`, and the server's `coordinator`.

`simulation` runs them in one process. `party` and `handshake` are what `Peer` and `Server` add between processes.
"""
