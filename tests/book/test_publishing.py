"""The commands of the workflow that publishes the site, run against a local remote."""

import os
import subprocess

import pytest
import yaml

from tests.conftest import ROOT

JOB = yaml.safe_load((ROOT / ".github/workflows/book.yml").read_text(encoding="utf8"))["jobs"]["publish"]
ENVIRONMENT = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1", "GITHUB_SHA": "abc123", **JOB["env"]}
GIT = "git -c user.name=Reader -c user.email=reader@example.org"


def run(script, folder, **variables):
    """Run a script as GitHub Actions does, and return its output."""
    return subprocess.check_output(["bash", "-e", "-c", script], cwd=folder, env=ENVIRONMENT | variables, text=True)


def publish(site, remote, files):
    site.mkdir()
    for name, text in files.items():
        (site / name).write_text(text)
    run(JOB["steps"][-1]["run"], site, REMOTE=remote)


@pytest.fixture
def remote(tmp_path):
    run("git init -q --bare remote.git", tmp_path)
    return (tmp_path / "remote.git").as_uri()


def test_a_reader_can_pull_after_every_publication(tmp_path, remote):
    publish(tmp_path / "first", remote, {"one": "1", "two": "1", "removed": "1", ".nojekyll": ""})
    run(f"git clone -q --depth 1 --branch gh-pages {remote} reader", tmp_path)
    reader = tmp_path / "reader"
    (reader / "one").write_text("mine")
    run(f"{GIT} commit -qam Work", reader)
    for site in ("second", "unchanged"):
        publish(tmp_path / site, remote, {"one": "2", "two": "2", ".nojekyll": ""})
        run(f"git fetch -q && {GIT} merge -q -Xours origin/gh-pages", reader)  # as nbgitpuller does
        files = {path.name: path.read_text() for path in reader.iterdir() if path.is_file()}
        assert files == {"one": "mine", "two": "2", ".nojekyll": ""}
    assert run("git rev-list --count gh-pages", tmp_path / "remote.git") == "3\n"
