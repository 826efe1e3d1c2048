"""Say in one line why `make serve` cannot listen on HOST and PORT. It runs before anything is installed or built.

No other port is chosen silently, because browsers store a reader's work under the address, including its port.
"""

import errno
import socket
import sys

LAST_PORT = 65535


def check_address(host: str, port: str) -> None:
    if not port.isdecimal() or not 1 <= int(port) <= LAST_PORT:
        sys.exit(f"PORT: expected a number from 1 to {LAST_PORT}, got {port!r}")
    try:
        family, *_, address = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)[0]
        socket.create_server(address, family=family).close()
    except OSError as error:
        if error.errno == errno.EADDRINUSE:
            sys.exit(f"Port {port} is taken. Stop the server that uses it, or run: make serve PORT={int(port) + 1}")
        sys.exit(f"Cannot listen on HOST={host} PORT={port}: {error.strerror}")


if __name__ == "__main__":
    check_address(*sys.argv[1:])
