"""The blocking form and the one for asyncio have the same methods with the same parameters."""

from __future__ import annotations

import inspect
import runpy
import shutil
from pathlib import Path
from typing import Any

import pytest

from miso import aio, blocking

MODULES = ("miso.blocking", "miso._blocking")
NAMES = [
    name
    for name, each in vars(blocking).items()
    if inspect.isclass(each) and each.__module__.startswith(MODULES) and name[0] != "_"
]

#: These wait, or do not, in a way of their own.
OWN = {"Watch": {"next"}}


def methods(of: Any) -> dict[str, Any]:
    found = inspect.getmembers(of, inspect.isfunction)
    return {name: each for name, each in found if not name.startswith("_")}


@pytest.mark.parametrize("name", NAMES)
def test_both_have(name: str) -> None:
    here, there = methods(getattr(blocking, name)), methods(getattr(aio, name))
    assert set(here) - OWN.get(name, set()) == set(there)
    for method, awaited in there.items():
        parameters = inspect.signature(awaited).parameters
        assert list(inspect.signature(here[method]).parameters.values()) == list(
            parameters.values()
        )
        waits = "self._way.ask" in inspect.getsource(here[method])
        assert inspect.iscoroutinefunction(awaited) or not waits


def test_generated_modules_are_current(tmp_path: Path) -> None:
    package = Path(blocking.__file__).parent
    shutil.copytree(package / "_aio", tmp_path / "_aio")
    build = runpy.run_path(str(Path(__file__).parents[1] / "hatch_build.py"))
    build["generate_blocking"](tmp_path)
    for expected in (tmp_path / "_blocking").iterdir():
        actual = package / "_blocking" / expected.name
        assert actual.read_text("utf-8") == expected.read_text("utf-8"), "run hatch_build.py"


def test_names() -> None:
    assert len(NAMES) > 15
