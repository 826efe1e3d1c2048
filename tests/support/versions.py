"""The versions of requirements.lock, and how the installed ones differ from them."""

import functools
import tomllib
from importlib.metadata import version
from pathlib import Path

from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet

LOCK = Path(__file__).resolve().parents[2] / "requirements.lock"
AFFECT_OUTPUTS = ("numpy", "scipy", "numba", "pandas", "scikit-learn", "matplotlib")


def list_supported_pythons() -> list[str]:
    """Return the versions that pyproject.toml allows, the oldest first."""
    project = tomllib.loads(LOCK.with_name("pyproject.toml").read_text(encoding="utf8"))["project"]
    return list(SpecifierSet(project["requires-python"]).filter(f"3.{minor}" for minor in range(100)))


def read_lock() -> dict[str, str]:
    """Return the version of each package on this system."""
    lines = [line.partition("#")[0].strip() for line in LOCK.read_text(encoding="utf8").splitlines()]
    pins = [Requirement(line) for line in lines if line]
    applicable = [pin for pin in pins if not pin.marker or pin.marker.evaluate()]
    return {pin.name: str(pin.specifier).removeprefix("==") for pin in applicable}


@functools.cache
def list_unlocked_versions() -> list[str]:
    """Describe the packages that affect the chapters' outputs, and are installed in another version than the lock's."""
    locked = read_lock()
    differing = [name for name in AFFECT_OUTPUTS if version(name) != locked[name]]
    return [f"{name} {version(name)} (locked: {locked[name]})" for name in differing]


def build_logistic_regression(alpha: float, **options):
    """Return scikit-learn's model with this penalty, which versions before 1.10 take as its inverse C."""
    from sklearn.linear_model import LogisticRegression

    inverse = 1 / alpha if alpha else float("inf")
    penalty = {"alpha": alpha} if "alpha" in LogisticRegression().get_params() else {"C": inverse}
    if "l1_ratio" in options and LogisticRegression().get_params().get("penalty") == "l2":  # before 1.8
        penalty["penalty"] = "elasticnet"
    return LogisticRegression(**penalty, **options)
