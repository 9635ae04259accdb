"""The daemon that all tests share."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from limits import SESSIONS, WATCHES

import miso
from pytest_miso import Daemon, Function


@pytest.fixture(scope="session")
def miso_daemon() -> Iterator[Daemon]:
    """Has low limits, so that a test notices a session or a watch that was left open."""
    options = f"-Dmiso.sessions.per-function={SESSIONS} -Dmiso.sessions.watches={WATCHES}"
    with Daemon(MISO_JAVA_OPTS=options) as daemon:
        yield daemon


@pytest.fixture
def node(miso_function: Function) -> Iterator[miso.Miso]:  # noqa: ARG001
    with miso.connect() as connected:
        yield connected
