"""The direct connection: its framing, the redirect to it, and the fallback to gRPC."""

from __future__ import annotations

import asyncio
import random
import socket
import struct
import tempfile
from collections.abc import Callable

import pytest
from mock_node import GREETING, MockNode, framed
from scale import seeds
from test_engine import Line

import miso
from miso import _sockets, aio
from miso._direct import DirectStream
from miso._stream import MAX_MESSAGE_BYTES
from miso._wire import session_pb2 as wire

Add = Callable[[MockNode], int]


def add_blocking(node: MockNode) -> int:
    with miso.connect("f", host="127.0.0.1", port=node.port) as client:
        return client.stateful_object().pn_counter("n").add(5)


def add_awaited(node: MockNode) -> int:
    async def add() -> int:
        async with aio.connect("f", host="127.0.0.1", port=node.port) as client:
            return await client.stateful_object().pn_counter("n").add(5)

    return asyncio.run(add())


both_apis = pytest.mark.parametrize("add", [add_blocking, add_awaited])


@pytest.mark.parametrize("seed", seeds(10))
def test_frames_are_read_wherever_the_input_is_split(seed: int) -> None:
    rng = random.Random(seed)
    frames = [rng.randbytes(rng.choice([0, 1, 3, 4, 200, 70_000])) for _ in range(20)]
    data = b"".join(struct.pack(">I", len(frame)) + frame for frame in frames)
    stream, received, start = DirectStream(b""), [], 0
    while start < len(data):
        end = start + rng.choice([1, 2, 3, 5, 100, 1 << 16])
        received += stream.received(data[start:end])
        start = end
    assert received == [frame for frame in frames if frame]
    assert stream.is_drained
    assert stream.end is None


def test_an_oversized_frame_ends_the_stream() -> None:
    stream = DirectStream(b"")
    assert stream.received(b"\0\0\0\1a" + struct.pack(">I", MAX_MESSAGE_BYTES + 1)) == [b"a"]
    assert "oversized" in str(stream.end)


@both_apis
def test_a_redirect_leads_to_the_tcp_port(mock_node: MockNode, add: Add) -> None:
    assert add(mock_node) == 5
    ports = [(transport, hello.dialled_port) for transport, hello in mock_node.hellos]
    assert ports == [("grpc", mock_node.port), ("tcp", 0)]
    assert mock_node.model.has_left
    assert mock_node.half_closed.wait(10)


@pytest.mark.parametrize(
    ("listener", "used"), [("node", "unix"), ("other", "tcp"), ("missing", "tcp")]
)
def test_the_unix_socket_is_tried_first(mock_node: MockNode, listener: str, used: str) -> None:
    with tempfile.TemporaryDirectory() as folder:  # pytest's paths can be too long for a socket
        path = mock_node.redirect.socket = f"{folder}/s"
        if listener == "node":
            mock_node.listen(lambda connection: mock_node.serve_direct(connection, "unix"), path)
        elif listener == "other":
            mock_node.listen(lambda connection: connection.sendall(GREETING[::-1]), path)
        assert add_blocking(mock_node) == 5
    assert mock_node.transports == ["grpc", used]


@both_apis
@pytest.mark.parametrize(
    "greeting", [None, GREETING[:-1] + b"?", b""], ids=["refused", "wrong", "silent"]
)
def test_the_fallback_to_grpc(
    mock_node: MockNode, add: Add, greeting: bytes | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_sockets, "_GREETING_TIMEOUT", 0.05)
    leaked = bytearray()

    def impostor(connection: socket.socket) -> None:
        connection.sendall(greeting)
        leaked.extend(connection.recv(100))

    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        refusing = unused.getsockname()[1]
        mock_node.redirect.port = refusing if greeting is None else mock_node.listen(impostor)
        assert add(mock_node) == 5
    ports = [(transport, hello.dialled_port) for transport, hello in mock_node.hellos]
    assert ports == [("grpc", mock_node.port), ("grpc", 0)]
    assert not leaked


@both_apis
def test_a_broken_direct_connection_is_resumed_through_grpc(mock_node: MockNode, add: Add) -> None:
    def drop_first_result(frame: wire.ClientFrame, response: bytes) -> bytes | None:
        return None if frame.HasField("operations") and len(mock_node.hellos) == 2 else response

    mock_node.intercept = drop_first_result
    assert add(mock_node) == 5
    assert mock_node.transports == ["grpc", "tcp", "grpc", "tcp"]
    assert mock_node.model.applied == [5]


def redirected() -> Line:
    """Returns an engine that has been redirected, and has started to dial."""
    line = Line()
    line.connect()
    line.http.receive_data(line.engine.output(line.now))
    line.http.send_headers(1, [(":status", "200")])
    line.http.send_data(1, b"\0" + framed(wire.ServerFrame(redirect=wire.Redirect(ticket=b"t"))))
    line.engine.received(line.http.data_to_send(), line.now)
    assert line.engine.dials(line.now)
    assert line.engine.redirect is not None
    return line


def connected_directly() -> Line:
    line = redirected()
    line.engine.connected(line.now)
    hello = wire.ClientFrame.FromString(line.engine.output(line.now)[len(b"t") + 4 :])
    line.engine.received(framed(line.stream.take(hello)[0]), line.now)
    assert line.engine.is_up
    return line


def test_the_fallback_is_no_failure_and_has_no_backoff() -> None:
    line = redirected()
    line.add()
    line.engine.dial_failed("refused", line.now)
    assert line.engine.redirect is None
    line.connect()
    line.exchange()
    assert line.told == [1]


def test_a_silent_direct_connection_is_pinged_and_then_given_up() -> None:
    line = connected_directly()
    line.now = line.engine.due(line.now)
    line.engine.tick(line.now)
    assert (line.now, line.engine.output(line.now)) == (1_020, bytes(4))
    line.engine.received(bytes(4), line.now)
    line.now += 20
    line.engine.tick(line.now)
    line.now += 19
    line.engine.tick(line.now)
    assert line.engine.has_stream
    line.wait(60)
    assert (line.now, line.engine.has_stream) == (1_060, False)


@pytest.mark.parametrize(
    ("code", "message", "error", "reason"),
    [
        (16, "the token has expired", miso.NotAllowed, "the token has expired"),
        (7, "", miso.NotAllowed, "PERMISSION_DENIED"),
        (8, "session limit", miso.Unavailable, "session limit"),
        (99, "", miso.Unavailable, "the node ended the stream"),
    ],
)
def test_closed_has_the_status_of_a_grpc_stream(
    code: int, message: str, error: type, reason: str
) -> None:
    line = redirected()
    line.add()
    line.engine.connected(line.now)
    closed = wire.Closed(code=code, message=message)
    line.engine.received(framed(wire.ServerFrame(closed=closed)), line.now)
    assert not line.engine.has_stream
    assert [type(each) for each in line.told] == [error]
    assert reason in str(line.told[0])


def test_the_end_of_input_is_reported() -> None:
    line = connected_directly()
    line.engine.received_eof(line.now)
    assert line.engine.failure == "the node closed the stream"


def test_a_second_redirect_is_a_protocol_error() -> None:
    line = redirected()
    line.engine.connected(line.now)
    line.engine.received(framed(wire.ServerFrame(redirect=wire.Redirect())), line.now)
    assert "violated the session protocol" in line.engine.failure
