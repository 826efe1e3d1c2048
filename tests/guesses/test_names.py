"""A missing name gets near ones, and the help says where to begin."""

import pydoc
import re

import pytest
from click.testing import CliRunner

import dqlab as dq
from dqlab import algorithms, problems, quantizers
from dqlab.command import main

PACKAGES = [quantizers, algorithms, problems]


def read_error(package, name):
    with pytest.raises(AttributeError) as raised:
        getattr(package, name)
    return str(raised.value)


@pytest.mark.parametrize("package", [dq, *PACKAGES])
def test_every_name_is_found_in_another_case_and_with_a_typo(package):
    for name in package.__all__:
        path = f"{package.__name__.replace('dqlab', 'dq')}.{name}"
        typos = [name[:2] + name[1:]] if len(name) > 3 else []
        for guess in [name.lower(), name.upper(), name.title().replace("_", ""), *typos]:
            if not hasattr(package, guess):
                assert re.search(rf"{path}\b", read_error(package, guess)), guess


@pytest.mark.parametrize(
    ("package", "guess", "meant"),
    [
        (dq, "load", "Run.open"),
        (dq, "plot", "use run.plot()"),
        (dq, "topk", "dq.quantizers.TopK"),
        (dq, "ef21", "dq.algorithms.EF21"),
        (quantizers, "Sign", "ScaledSign"),
        (quantizers, "EF21", "dq.algorithms.EF21"),
        (algorithms, "GradientDescent", "dq.algorithms.gd"),
        (problems, "Lasso", "LeastSquares(X, y, l1="),
        (problems, "LogisticRegression", "dq.problems.Logistic"),
    ],
)
def test_a_natural_guess_leads_to_the_right_name(package, guess, meant):
    assert meant in read_error(package, guess)


@pytest.mark.parametrize("package", PACKAGES)
def test_the_help_of_a_package_has_an_example_before_its_files(package):
    assert package.__doc__.splitlines()[2].startswith(">>>")
    files = package.__doc__.partition("Files\n")[2]
    assert files
    for name in re.findall(r"``(\w+)``", files):
        assert name == "quantizer" or pydoc.locate(f"{package.__name__}.{name}"), name


def test_the_map_by_task_has_only_names_that_exist():
    for path in re.findall(r"dq\.([\w.]*\w)", dq.__doc__):
        assert path == "torch" or pydoc.locate(f"dqlab.{path}"), path


def test_the_help_of_a_generic_function_shows_its_signature():
    assert "quantize(quantizer, u, scale=1.0" in pydoc.plain(pydoc.render_doc(quantizers.quantize))


@pytest.mark.parametrize("width", [50, 78])
def test_the_command_cuts_no_summary(width):
    shown = " ".join(CliRunner().invoke(main, ["--help"], terminal_width=width).output.split())
    for command in main.commands.values():
        assert command.get_short_help_str(1000) in shown
