"""A lab, the library and Stop in Firefox and in WebKit, Safari's engine; in WebKit also a row of choices.

They need ``geckodriver`` with Firefox, and ``WebKitWebDriver`` with ``xvfb-run``.
"""

import contextlib
import json
import os
import shutil
import subprocess
import time
from urllib.request import ProxyHandler, Request, build_opener

import psutil
import pytest

from .book import UNVEIL, served
from .cells import CHAPTER
from .jupyter import free_port

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive, pytest.mark.usefixtures("with_pyodide")]
SECONDS = 180
NOTES = "document.querySelector('.dq-lab-notes').textContent"
LOOP = "import numpy as np\nwhile np.linalg.norm(np.ones(4)):\n    pass"
FIREFOX = {"moz:firefoxOptions": {"args": ["-headless"], "prefs": {"network.proxy.type": 0}}}
ENGINES = {
    "Firefox": (["geckodriver", "--host=127.0.0.1"], FIREFOX),
    "WebKit": (["xvfb-run", "-a", "WebKitWebDriver", "--host=127.0.0.1"], {}),
}


class Driver:
    def __init__(self, process, port, capabilities):
        self.process = process
        self.address = f"http://127.0.0.1:{port}/session"
        self.wait(lambda: self.connect(capabilities))

    def connect(self, capabilities):
        with contextlib.suppress(OSError):
            self.address += "/" + self.post("", {"capabilities": {"alwaysMatch": capabilities}})["sessionId"]
            return True

    def post(self, path, content):
        request = Request(self.address + path, json.dumps(content).encode(), {"Content-Type": "application/json"})
        with build_opener(ProxyHandler({})).open(request, timeout=SECONDS) as response:
            return json.load(response)["value"]

    def evaluate(self, expression):
        return self.post("/execute/sync", {"script": f"return {expression}", "args": []})

    def wait(self, condition):
        end = time.monotonic() + SECONDS
        while not condition():
            assert time.monotonic() < end
            time.sleep(0.2)

    def use_mouse(self, *actions):
        self.post("/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": actions}]})

    def measure_load(self, seconds=3):
        """The cores that the browser uses."""

        def read():
            children = psutil.Process(self.process.pid).children(recursive=True)
            return {child.pid: sum(child.cpu_times()[:2]) for child in children}

        before = read()
        time.sleep(seconds)
        return sum(used - before.get(pid, 0) for pid, used in read().items()) / seconds


@pytest.fixture(params=ENGINES)
def driver(request, tmp_path):
    command, capabilities = ENGINES[request.param]
    if missing := [name for name in command if not name.startswith("-") and not shutil.which(name)]:
        pytest.skip(f"needs {missing[0]}")
    port = free_port()
    private = os.environ | {"HOME": str(tmp_path), "TMPDIR": str(tmp_path)}
    with served() as base, subprocess.Popen([*command, f"--port={port}"], env=private) as process:
        try:
            driver = Driver(process, port, capabilities)
            driver.post("/url", {"url": base + CHAPTER})
            yield driver
        finally:
            for child in reversed(psutil.Process(process.pid).children(recursive=True)):
                with contextlib.suppress(psutil.NoSuchProcess):
                    child.terminate()
            process.terminate()


def test_the_picture_follows_a_drag_the_library_runs_and_stop_ends_a_loop(driver):
    driver.evaluate("MathJax.startup.promise.then(() => true)")
    driver.evaluate(
        "(window.slider = document.querySelector('.dq-lab [type=range]')).scrollIntoView({block: 'center', behavior: 'instant'})"
    )
    x, y = map(
        round,
        driver.evaluate("(box => [box.x + box.width / 2, box.y + box.height / 2])(slider.getBoundingClientRect())"),
    )
    driver.use_mouse({"type": "pointerMove", "x": x, "y": y}, {"type": "pointerDown", "button": 0})
    for offset in (40, 80, 120):
        driver.use_mouse({"type": "pointerMove", "x": x + offset, "y": y, "duration": 100})
        L = float(driver.evaluate("slider.getAttribute('aria-valuetext')"))
        driver.wait(lambda L=L: f"σ = {(L - 1) / (L + 1):.3f}" in driver.evaluate(NOTES))
    driver.use_mouse({"type": "pointerUp", "button": 0})
    assert L > 15 and driver.evaluate("document.querySelectorAll('.dq-lab-stage path').length") > 4

    driver.evaluate("document.querySelector('.dq-lab-task button').click()")
    driver.wait(lambda: "factor per step: 1.000" in driver.evaluate(NOTES))

    driver.evaluate("document.querySelector('.tag_library .dq-run-primary').click()")
    driver.wait(lambda: driver.evaluate("document.querySelector('.tag_library .dq-run-primary').textContent") == "Run")
    stored = driver.evaluate("document.querySelector('.tag_library .cell_output pre').textContent")
    assert driver.evaluate("document.querySelector('.tag_library .dq-run-output').textContent") == stored

    driver.evaluate(f"dqRunnable.session.run([{LOOP!r}], kind => (window.last = kind))")
    driver.wait(lambda: driver.evaluate("window.last === 'started'"))
    running = driver.measure_load()
    driver.evaluate("dqRunnable.session.stop()")
    driver.wait(lambda: driver.measure_load() < running / 5)


@pytest.mark.parametrize("driver", ["WebKit"], indirect=True)
def test_a_row_of_choices_is_level_with_its_label(driver):
    driver.post("/window/rect", {"width": 1300, "height": 900})
    driver.evaluate(f"({UNVEIL})()")
    parts = "[...document.querySelector('fieldset.dq-choice').querySelectorAll('legend, label')]"
    label, button, *_ = driver.evaluate(f"{parts}.map(part => part.getBoundingClientRect().toJSON())")
    assert label["top"] < button["top"] + button["height"] / 2 < label["bottom"]
