"""Runs the examples of docs/sdk-python.md, one after the other."""

from __future__ import annotations

import re
import sys
from pathlib import Path
from types import ModuleType

import pytest

from miso.blocking import Crdts
from pytest_miso import Daemon, Function

PAGE = Path(__file__).parents[3] / "docs" / "sdk-python.md"


def examples() -> list[tuple[int, str]]:
    """With the lines where they begin."""
    text = PAGE.read_text("utf-8")
    blocks = re.finditer(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    return [(text.count("\n", 0, block.start(1)), block[1]) for block in blocks]


@pytest.mark.skipif(not PAGE.exists(), reason="the source archive has no docs")
def test_examples(
    miso_function: Function, miso_daemon: Daemon, monkeypatch: pytest.MonkeyPatch
) -> None:
    module = ModuleType("examples")
    monkeypatch.setitem(sys.modules, "examples", module)
    found = examples()
    for line, code in found:
        exec(compile("\n" * line + code, PAGE, "exec", dont_inherit=True), module.__dict__)
    names = vars(module)
    names["test_total"](miso_function)
    names["test_two_machines"](miso_daemon)
    called = {name for _, code in found for name in re.findall(r"\.(\w+)\(", code)}
    assert {name for name in vars(Crdts) if not name.startswith("_")} <= called
    assert {"bounded_counter", "sorted_set", "list_", "log", "hyper_log_log"} <= called
