"""Helpers for the files named test_commands.py, which run the shell commands that the documents print."""

import pytest


def runs(*commands, exhaustive=()):
    """Parametrize a test with each of these commands.

    `exhaustive` lists further commands that only `make test-all` runs.
    """
    further = [pytest.param(command, marks=pytest.mark.exhaustive) for command in exhaustive]
    return pytest.mark.parametrize("command", [*commands, *further])


def run_activated(checkout, command):
    """Run a command in the activated environment, with the checkout's own dqlab."""
    return checkout.run(f'PATH="$PWD/.venv/bin:$PATH" PYTHONPATH="$PWD" {command}')
