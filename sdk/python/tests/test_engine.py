"""When a session connects, asks whether its connection lives, and gives it up; without waiting."""

from __future__ import annotations

import struct

import pytest
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import DataReceived
from model import NodeModel, StreamModel

import miso
from miso._core.calls import Call
from miso._engine import Engine
from miso._settings import Options, settings
from miso._wire import session_pb2 as wire


class Line:
    """An engine, and connections to the model of a node."""

    def __init__(self, **options: object) -> None:
        self.now = 1_000.0
        self.engine = Engine(settings("f", Options(**options)), self.now)  # type: ignore[typeddict-item]
        self.node = NodeModel()
        self.told: list[object] = []
        self.connections = 0

    def connect(self) -> None:
        assert self.engine.dials(self.now)
        self.connections += 1
        self.http = H2Connection(H2Configuration(client_side=False))
        self.http.initiate_connection()
        self.stream: StreamModel = self.node.stream()
        self.data = b""
        self.engine.connected(self.now)

    def exchange(self) -> int:
        """Returns how many frames reached the node."""
        frames = 0
        while data := self.engine.output(self.now):
            for event in self.http.receive_data(data):
                if isinstance(event, DataReceived):
                    self.data += event.data or b""
            while self.data:
                (length,) = struct.unpack_from(">I", self.data, 1)
                frame = wire.ClientFrame.FromString(self.data[5 : 5 + length])
                self.data = self.data[5 + length :]
                frames += 1
                if frame.HasField("hello"):
                    self.http.send_headers(1, [(":status", "200")])
                for answer in self.stream.take(frame):
                    text = answer.SerializeToString()
                    self.http.send_data(1, struct.pack(">BI", 0, len(text)) + text)
            self.engine.received(self.http.data_to_send(), self.now)
        return frames

    def add(self) -> None:
        call = Call(("", "n", wire.PNCOUNTER), 1)
        call.reply = self.told.append
        self.engine.take(call, self.now)

    def wait(self, seconds: float) -> None:
        """Comes back as often as the engine wants."""
        until = self.now + seconds
        while (due := self.engine.due(self.now)) <= until:
            self.now = max(due, self.now)
            self.engine.tick(self.now)
            if not self.engine.has_stream:
                return
            self.engine.output(self.now)
        self.now = until


def counts(told: list[object]) -> list[int]:
    return [each.count if isinstance(each, wire.Result) else each for each in told]  # type: ignore[misc]


def test_a_silent_connection_is_given_up_in_time_for_the_call() -> None:
    line = Line()
    line.connect()
    assert line.exchange() == 1
    line.add()
    line.engine.output(line.now)  # and nothing comes
    began = line.now
    line.wait(60)
    assert not line.engine.has_stream
    assert line.now - began < 8
    line.now += 3
    line.connect()
    line.exchange()
    assert counts(line.told) == [1]
    assert line.node.applied == [1]


def test_an_idle_connection_is_asked_now_and_then() -> None:
    line = Line()
    line.connect()
    line.exchange()
    for _ in range(5):
        line.now = line.engine.due(line.now)
        line.engine.tick(line.now)
        line.exchange()
    assert line.engine.has_stream
    assert 80 <= line.now - 1_000 <= 110
    line.wait(40)
    assert not line.engine.has_stream


@pytest.mark.parametrize("alive", [True, False])
def test_nothing_is_sent_after_a_long_sleep_until_the_connection_has_answered(alive: bool) -> None:
    line = Line()
    line.connect()
    line.exchange()
    line.now += 10_000
    line.add()
    if alive:
        assert line.exchange() == 1
    else:
        line.node.restart()  # the session was forgotten
        assert line.engine.output(line.now)
        line.wait(3)
        assert not line.engine.has_stream
        line.now += 0.05
        line.connect()
        assert line.exchange() == 2
    assert counts(line.told) == [1]


def test_pauses_grow_to_three_seconds() -> None:
    line = Line()
    pauses = []
    for _ in range(50):
        assert line.engine.dials(line.now)
        line.engine.broke("refused", line.now)
        due = line.engine.due(line.now)
        pauses.append(due - line.now)
        assert not line.engine.dials(line.now)
        line.now = due
    assert 0.02 < pauses[0] < 0.06
    assert all(pause < 0.06 + sum(pauses[:index]) / 5 for index, pause in enumerate(pauses))
    assert 1.5 <= pauses[-1] <= 3


def test_who_does_not_welcome_is_given_up() -> None:
    line = Line(connect_timeout=2.0)
    line.connect()
    line.wait(60)
    assert line.now == 1_002
    assert 1_002 < line.engine.due(line.now) < 1_003
    assert "no response within 2000 ms" in str(line.engine.unreached())


def test_a_node_that_breaks_the_rules_does_not_keep_the_session() -> None:
    line = Line()
    line.connect()
    line.exchange()
    line.add()
    line.engine.output(line.now)
    frame = wire.ServerFrame(response=wire.Response(number=9)).SerializeToString()
    line.http.send_data(1, struct.pack(">BI", 0, len(frame)) + frame)
    line.engine.received(line.http.data_to_send(), line.now)
    assert not line.engine.has_stream
    assert [type(each) for each in line.told] == [miso.Unconfirmed]


def test_the_end_does_not_wait_for_ever() -> None:
    line = Line()
    line.connect()
    line.exchange()
    line.add()
    line.engine.output(line.now)
    line.engine.leave(line.now)
    line.wait(60)
    assert line.engine.is_over
    assert line.now == 1_001
    assert [type(each) for each in line.told] == [miso.Unconfirmed]
    line.add()
    assert isinstance(line.told[1], miso.Unavailable)


def test_the_session_is_closed_even_if_a_response_is_missing() -> None:
    line = Line()
    line.connect()
    line.exchange()
    line.add()
    line.http.receive_data(line.engine.output(line.now))  # and the node does not respond
    line.engine.leave(line.now)
    assert line.exchange() == 0
    line.now += 0.95
    line.engine.tick(line.now)
    line.exchange()
    assert line.node.has_left


def test_a_session_that_is_closed_during_its_handshake_is_not_left_on_the_node() -> None:
    line = Line()
    line.connect()
    line.engine.leave(line.now)
    line.exchange()
    assert line.node.has_left
