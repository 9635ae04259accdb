"""The gRPC call over HTTP/2, against the server side of the h2 library."""

from __future__ import annotations

import random
import struct

import pytest
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import DataReceived, RequestReceived, StreamEnded
from h2.settings import SettingCodes
from scale import seeds

from miso._stream import Stream


class Server:
    """Reads messages and says some, through connections that carry a few bytes at a time."""

    def __init__(self, seed: int, window: int = 65_535) -> None:
        self.random = random.Random(seed)
        self.http = H2Connection(H2Configuration(client_side=False, header_encoding="utf-8"))
        self.http.initiate_connection()
        self.http.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: window})
        self.client = Stream("node:5001", "/some/Method", "test")
        self.headers: dict[str, str] = {}
        self.data = b""
        self.has_ended = False
        self.told: list[bytes] = []

    def exchange(self) -> None:
        """Until neither side has anything more to say."""
        while True:
            up, down = self.client.output(), self.http.data_to_send()
            if not up and not down:
                return
            for piece in self.pieces(up):
                for event in self.http.receive_data(piece):
                    if isinstance(event, RequestReceived):
                        self.headers = dict(event.headers)  # type: ignore[arg-type]
                    elif isinstance(event, DataReceived):
                        self.data += event.data or b""
                        self.http.acknowledge_received_data(event.flow_controlled_length or 0, 1)
                    elif isinstance(event, StreamEnded):
                        self.has_ended = True
            for piece in self.pieces(down):
                self.told += self.client.received(piece)

    def pieces(self, data: bytes) -> list[bytes]:
        cuts = sorted(self.random.randrange(len(data) + 1) for _ in range(5)) if data else []
        return [data[a:b] for a, b in zip([0, *cuts], [*cuts, len(data)], strict=True) if a < b]

    def say(self, message: bytes) -> None:
        data = struct.pack(">BI", 0, len(message)) + message
        while data:
            size = self.random.randint(1, 16_384)
            pad = self.random.choice([None, 7])
            self.http.send_data(1, data[: size - 8 if size > 8 else 1], pad_length=pad)
            data = data[size - 8 if size > 8 else 1 :]

    def greet(self, status: str = "200", **trailers: str) -> None:
        headers = [(":status", status), ("content-type", "application/grpc")]
        headers += [(name.replace("_", "-"), value) for name, value in trailers.items()]
        self.http.send_headers(1, headers, end_stream=bool(trailers))


@pytest.mark.parametrize("seed", seeds(4))
def test_messages_both_ways(seed: int) -> None:
    server = Server(seed, window=server_window(seed))
    messages = [server.random.randbytes(server.random.choice([0, 3, 70_000])) for _ in range(6)]
    server.exchange()
    server.greet()
    for message in messages:
        server.client.send(message)
        server.say(message)
        server.exchange()
    assert server.client.is_writable
    server.client.half_close()
    server.client.half_close()
    server.exchange()
    assert server.data == b"".join(struct.pack(">BI", 0, len(each)) + each for each in messages)
    assert server.told == messages
    assert server.has_ended
    assert server.headers[":path"] == "/some/Method"
    assert server.client.end is None


def server_window(seed: int) -> int:
    return random.Random(seed).choice([1_000, 65_535, 1 << 20])


def test_a_full_window_makes_it_wait() -> None:
    server = Server(0, window=10)
    server.exchange()
    client = server.client
    client.send(b"x" * 100)
    assert not client.is_writable
    client.half_close()
    server.exchange()  # the server reads on
    assert client.is_writable
    assert server.has_ended


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        ({"status": "404"}, "it responded with HTTP 404"),
        ({"grpc_status": "12"}, "does not offer sessions"),
        ({"grpc_status": "9", "grpc_message": "speak%20version%201"}, "speak version 1"),
        ({"grpc_status": "14"}, "UNAVAILABLE"),
        ({"grpc_status": "0"}, "the node ended the stream"),
    ],
)
def test_why_a_stream_ended(answer: dict[str, str], reason: str) -> None:
    server = Server(0)
    server.exchange()
    server.greet(**answer)
    server.exchange()
    assert server.client.end is not None
    assert reason in server.client.end


def test_the_last_messages_come_with_the_end() -> None:
    server = Server(0)
    server.exchange()
    server.greet()
    server.say(b"last")
    server.http.send_headers(1, [("grpc-status", "0")], end_stream=True)
    assert server.client.received(server.http.data_to_send()) == [b"last"]
    assert server.client.end == "the node ended the stream"


def test_what_is_no_http() -> None:
    client = Stream("node:5001", "/some/Method", "test")
    client.received(b"SSH-2.0-OpenSSH_9.2\r\n" * 3)
    assert client.end is not None
    assert "HTTP/2" in client.end


def test_headers_in_pieces_and_frames_of_other_kinds() -> None:
    block = b"\x88" + b"\0\x0bgrpc-status\x019"
    client = Stream("node:5001", "/some/Method", "test")
    for kind, flags, payload in (
        (4, 0, b""),
        (99, 0, b"from the future"),
        (7, 0, struct.pack(">II", 1, 0)),  # goes away once this stream has ended
        (1, 1, block[:5]),
        (9, 0, block[5:9]),
        (9, 4, block[9:]),
    ):
        assert client.end is None
        client.received(struct.pack(">BHBBI", 0, len(payload), kind, flags, 1) + payload)
    assert client.end == "the node ended the stream (FAILED_PRECONDITION)"


@pytest.mark.parametrize(
    "frame",
    [
        (0, 8, b""),  # padding without a length
        (0, 8, b"\x05abc"),
        (8, 0, b"\0"),
        (9, 4, b""),  # goes on with nothing
        (1, 5, b"\xff\xff\xff\xff\xff\xff"),
    ],
)
def test_frames_that_are_none(frame: tuple[int, int, bytes]) -> None:
    client = Stream("node:5001", "/some/Method", "test")
    client.received(struct.pack(">BHBBI", 0, 0, 4, 0, 0))
    kind, flags, payload = frame
    client.received(struct.pack(">BHBBI", 0, len(payload), kind, flags, 1) + payload)
    assert client.end is not None
    assert "not a MISO node" in client.end


def test_long_names_of_hosts() -> None:
    server = Server(0)
    host = "a" * 250 + ":5001"
    server.client = Stream(host, "/some/Method", "test")
    server.exchange()
    assert server.headers[":authority"] == host
