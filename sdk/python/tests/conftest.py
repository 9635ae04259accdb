from __future__ import annotations

from collections.abc import Iterator

import pytest

import miso
from pytest_miso import Function


@pytest.fixture
def node(miso_function: Function) -> Iterator[miso.Miso]:  # noqa: ARG001
    with miso.connect() as connected:
        yield connected
