"""Sources of data files: a folder of real ones, and a server on the loopback interface."""

import functools
import http.server
import os
import threading

FOLDER = os.environ.get("DQLAB_DATA")  # real files, where a machine has them


def serve(folder):
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(folder))
    handler.func.log_message = lambda *_: None
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server, f"http://127.0.0.1:{server.server_port}"
