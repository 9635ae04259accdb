from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing

import pytest
from mock_node import MockNode

import miso
from miso import _sockets
from pytest_miso import Function


@pytest.fixture
def node(miso_function: Function) -> Iterator[miso.Miso]:  # noqa: ARG001
    with miso.connect() as connected:
        yield connected


@pytest.fixture
def mock_node(monkeypatch: pytest.MonkeyPatch) -> Iterator[MockNode]:
    # On a busy machine, a late greeting would move the client to gRPC.
    monkeypatch.setattr(_sockets, "_GREETING_TIMEOUT", 30)
    with closing(MockNode()) as node:
        yield node
