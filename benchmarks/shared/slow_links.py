"""Several hosts on one Linux machine, joined by links of a limited rate. Needs root, and `ip` and `tc` of iproute2."""

import contextlib
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

INTERFACE = "eth0"


def run(command: str) -> None:
    subprocess.run(command.split(), check=True)


@contextlib.contextmanager
def open_hosts(count: int) -> Iterator[list[str]]:
    """Network namespaces on one bridge; start a process in one with ``ip netns exec NAME``."""
    switch, *hosts = names = [f"dqlab{os.getpid()}-{k}" for k in range(count + 1)]
    with contextlib.ExitStack() as stack:
        for name in names:
            run(f"ip netns add {name}")
            stack.callback(run, f"ip netns delete {name}")
        run(f"ip -n {switch} link add name bridge0 up type bridge")
        for k, host in enumerate(hosts, 1):
            run(f"ip -n {host} link add {INTERFACE} type veth peer name port{k} netns {switch}")
            run(f"ip -n {switch} link set port{k} master bridge0 up")
            run(f"ip -n {host} address add 10.0.0.{k}/24 dev {INTERFACE}")
            for interface in (INTERFACE, "lo"):
                run(f"ip -n {host} link set {interface} up")
        yield hosts


def limit_rate(megabits: int) -> None:
    """Limit what this host sends. The burst is about a millisecond of traffic; a smaller one misses the rate."""
    burst = max(megabits // 8, min(megabits // 6, 16), 2)  # kB; at least one packet
    run(f"tc qdisc replace dev {INTERFACE} root tbf rate {megabits}mbit burst {burst}kb latency 1s")


def count_sent() -> int:
    """The bytes that have left this host."""
    lines = Path("/proc/self/net/dev").read_text().splitlines()
    return next(int(line.partition(":")[2].split()[8]) for line in lines if line.strip().startswith(f"{INTERFACE}:"))
