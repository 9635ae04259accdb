"""A blocking caller that is alone uses the socket itself, and can be disturbed at any point."""

from __future__ import annotations

import itertools
import sys
import threading
from collections.abc import Iterator
from types import FrameType

import pytest
from mock_node import MockNode, framed
from test_interrupts import SDK, interrupted_at

import miso
from miso import _lease
from miso._wire import session_pb2 as wire


@pytest.fixture
def client(mock_node: MockNode, monkeypatch: pytest.MonkeyPatch) -> Iterator[miso.Miso]:
    monkeypatch.setattr(_lease, "_POLL_MS", 20)
    with miso.connect("f", host="127.0.0.1", port=mock_node.port) as connected:
        yield connected


def lend(client: miso.Miso) -> None:
    """Calls until a call has completed on this thread."""
    counter, worker = client.stateful_object().pn_counter("other"), client._session.worker()
    for _ in range(1_000):
        counter.value()
        if (lease := worker._lease) is not None and lease.used_at is not None:
            return
    raise AssertionError("the socket was never lent")


def test_an_interrupted_call_is_applied_at_most_once_on_the_same_connection(
    mock_node: MockNode, client: miso.Miso
) -> None:
    counter = client.stateful_object().pn_counter("n")
    for point in itertools.count(1):
        lend(client)
        was_interrupted = interrupted_at(point, lambda: counter.add(point))  # noqa: B023
        assert counter.value() == sum(mock_node.model.applied)
        if not was_interrupted:
            break
    assert point > 12
    assert mock_node.model.applied == sorted(set(mock_node.model.applied))
    assert mock_node.transports == ["grpc", "tcp"]


def test_a_signal_handler_can_call_the_sdk_at_any_point(
    mock_node: MockNode, client: miso.Miso
) -> None:
    outer, inner = (client.stateful_object().pn_counter(name) for name in ("outer", "inner"))
    left, inner_results = 0, []

    def handler(frame: FrameType, event: str, _: object) -> None:
        nonlocal left
        if frame.f_code.co_filename.startswith(SDK) and event in ("call", "c_return"):
            left -= 1
            if left == 0:
                inner_results.append(inner.add())

    for point in itertools.count(1):
        lend(client)
        left = point
        sys.setprofile(handler)
        try:
            total = outer.add()
        finally:
            sys.setprofile(None)
        assert total == point
        if left > 0:
            break
    assert point > 12
    assert inner_results == list(range(1, point))
    assert mock_node.transports == ["grpc", "tcp"]


def test_a_slow_call_does_not_delay_another_caller(mock_node: MockNode, client: miso.Miso) -> None:
    held: list[bytes] = []
    is_held = threading.Event()

    def hold_slow(frame: wire.ClientFrame, response: bytes) -> bytes:
        names = [group.name for group in frame.operations.groups]
        if "slow" in names:
            held.append(response)
            is_held.set()
            return b""
        return response + held.pop() if "release" in names else response

    mock_node.intercept = hold_slow
    target, results = client.stateful_object(), []
    lend(client)
    slow = threading.Thread(target=lambda: results.append(target.pn_counter("slow").add(7)))
    slow.start()
    assert is_held.wait(10)
    assert target.pn_counter("fast").add() == 1
    assert results == []
    target.pn_counter("release").add()
    slow.join()
    assert results == [7]


def test_the_session_is_resumed_after_calls_under_a_lease(
    mock_node: MockNode, client: miso.Miso
) -> None:
    mock_node.model.commit = 7
    lend(client)
    mock_node.intercept = lambda _, response: None if len(mock_node.hellos) == 2 else response
    assert client.stateful_object().pn_counter("n").add(5) == 5
    assert mock_node.model.applied == [5]
    assert mock_node.hellos[-1][1].commit == 7


def test_a_refusal_under_a_lease_is_raised(mock_node: MockNode, client: miso.Miso) -> None:
    def refuse(frame: wire.ClientFrame, _: bytes) -> bytes:
        response = wire.ServerFrame()
        for group in frame.operations.groups:
            results = response.results.groups.add(crdt=group.crdt, first=group.first).results
            results.add().refusal.reason = wire.Refusal.WRONG_TYPE
        return framed(response) if frame.operations.groups else b""

    lend(client)
    mock_node.intercept = refuse
    with pytest.raises(miso.WrongType):
        client.stateful_object().pn_counter("n").add()


def test_an_unused_lease_does_not_hide_frames_from_the_node(
    mock_node: MockNode, client: miso.Miso
) -> None:
    lend(client)
    mock_node.direct_connection.sendall(framed(wire.ServerFrame(moving=wire.Moving())))
    assert mock_node.half_closed.wait(10)
