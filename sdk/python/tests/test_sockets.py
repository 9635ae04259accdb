"""Connecting to an address that drops packets."""

import socket
import sys
from time import monotonic

import pytest

from miso import _sockets

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="a full backlog must drop packets")


@pytest.fixture
def dropping(monkeypatch):
    monkeypatch.setattr(_sockets, "_REDIAL_INTERVAL", 0.01)
    with (
        socket.create_server(("127.0.0.1", 0), backlog=0) as server,
        socket.create_connection(server.getsockname()),
    ):
        yield server.getsockname()


def test_a_fresh_attempt_connects_while_the_first_still_waits(dropping, monkeypatch):
    attempts = []
    connect = socket.socket.connect

    def drop_three(attempt, address):
        attempts.append(attempt)
        assert attempts[0].fileno() >= 0, "a slow link needs the first attempt"
        connect(attempt, dropping if len(attempts) <= 3 else address)

    monkeypatch.setattr(socket.socket, "connect", drop_three)
    with (
        socket.create_server(("127.0.0.1", 0)) as node,
        _sockets._connect(socket.AF_INET, node.getsockname(), monotonic() + 60) as won,
    ):
        assert won.getpeername() == node.getsockname()
        assert [attempt for attempt in attempts if attempt.fileno() >= 0] == [won]


def test_the_attempts_end_at_the_deadline(dropping):
    with pytest.raises(TimeoutError):
        _sockets._connect(socket.AF_INET, dropping, monotonic() + 0.05)
