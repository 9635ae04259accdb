"""The driver of the conformance kit, told what the kit would tell it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from pytest_miso import Function

DRIVER = Path(__file__).parents[1] / "conformance" / "driver.py"
SUM = {"object": "o", "type": "PNCounter", "name": "sum"}


class Driver:
    def __init__(self, *arguments: str) -> None:
        self.process = subprocess.Popen(
            [sys.executable, DRIVER, *arguments],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
        )

    def line(self) -> dict[str, Any]:
        assert self.process.stdout
        line: dict[str, Any] = json.loads(self.process.stdout.readline())
        return line

    def tell(self, **command: Any) -> Any:
        """Returns the answer; what comes unasked stands before and after it."""
        assert self.process.stdin
        self.process.stdin.write(json.dumps({"id": 1, **command}) + "\n")
        self.process.stdin.flush()

    def ask(self, **command: Any) -> Any:
        self.tell(**command)
        while (line := self.line()).get("id") != 1:
            pass
        return line.get("answer", line.get("error"))


@pytest.fixture(params=[(), ("--blocking",)], ids=["asyncio", "blocking"])
def driver(request: pytest.FixtureRequest, miso_function: Function) -> Iterator[Driver]:  # noqa: ARG001
    driver = Driver(*request.param)
    with driver.process:
        assert {"watches", "deliveries", "batches"} <= set(driver.line()["supports"])
        yield driver
    assert driver.process.returncode == 0


def test_watches(driver: Driver) -> None:
    assert driver.ask(do="watch", watch=7, **SUM) is None
    told = {"watch": 7, "type": "PNCounter", "name": "sum"}
    assert [driver.line(), driver.line()] == [{**told, "value": 0}, {"watch": 7, "complete": True}]
    driver.tell(do="add", value=5, **SUM)
    assert {"id": 1, "answer": 5} in (lines := [driver.line(), driver.line()])
    assert {**told, "value": 5} in lines
    assert driver.ask(do="unwatch", watch=7) is None

    assert driver.ask(do="watch", watch=8, object="o", prefix="s") is None
    assert driver.line() == {**told, "watch": 8, "value": 5}
    assert driver.line() == {"watch": 8, "complete": True}
    driver.tell(do="delete", object="o", name="sum")
    lines = [driver.line(), driver.line()]
    assert {**told, "watch": 8, "deleted": True} in lines


def test_deliveries(driver: Driver) -> None:
    nobody = {"acknowledged": [], "missing": [], "unreachable": []}
    report = driver.ask(do="add", value=1, deliver={"timeoutMs": 100}, **SUM)
    assert report == {"enough": True, **nobody}
    report = driver.ask(do="add", value=1, deliver={"nodes": 1, "timeoutMs": 100}, **SUM)
    assert report == {"enough": False, **nobody}


def test_defaults_at_paths(driver: Driver) -> None:
    state = {"object": "o", "type": "Document", "name": "state"}
    driver.ask(do="assign", value={"n": 1}, **state)
    for path in ("/n", "/m"):
        assert driver.ask(do="setDefaultAt", value=[path, 0], **state) is None
    assert driver.ask(do="read", **state) == {"n": 1, "m": 0}


def test_batches(driver: Driver) -> None:
    add = {"type": "PNCounter", "name": "sum", "do": "add", "value": 2}
    read = {"type": "ORSet", "name": "tags", "do": "read"}
    assert driver.ask(do="batch", object="o", operations=[add, add, read]) == [2, 4, []]
    wrong = {"type": "GSet", "name": "sum", "do": "add", "value": "x"}
    assert driver.ask(do="batch", object="o", operations=[add, wrong])["kind"] == "WrongType"
    assert driver.ask(do="read", **SUM) == 4
    assert driver.ask(do="add", value=1, times=100, **SUM) == {"done": 100}
