"""Runs the Python examples of docs/sdk.md, one after the other."""

from __future__ import annotations

import re
import sys
from pathlib import Path
from types import ModuleType

import pytest

import miso
from miso.blocking import Crdts
from pytest_miso import Daemon, Function

PAGE = Path(__file__).parents[3] / "docs" / "sdk.md"


def examples() -> list[tuple[int, str]]:
    """With the lines where they begin."""
    text = PAGE.read_text("utf-8")
    blocks = re.finditer(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    return [(text.count("\n", 0, block.start(1)), block[1]) for block in blocks]


pytestmark = pytest.mark.skipif(not PAGE.exists(), reason="the source archive has no docs")


def test_examples(
    miso_function: Function, miso_daemon: Daemon, monkeypatch: pytest.MonkeyPatch
) -> None:
    module = ModuleType("examples")
    monkeypatch.setitem(sys.modules, "examples", module)
    names = vars(module)
    with miso.connect() as node:
        for line, code in examples():
            names.update(node=node, shop=node.stateful_object("shop"))
            exec(compile("\n" * line + code, PAGE, "exec", dont_inherit=True), names)
    names["test_two_nodes"](miso_function, miso_daemon)


def test_the_page_names_every_data_type() -> None:
    named = set(re.findall(r"`(\w+)`", PAGE.read_text("utf-8")))
    assert {name for name in vars(Crdts) if not name.startswith("_")} <= named
    assert {"bounded_counter", "sorted_set", "list_", "log", "hyper_log_log"} <= named
