"""A session and its connections, one after the other: all of it but the sockets."""

from __future__ import annotations

import math
import random

from google.protobuf.message import DecodeError

from ._core.calls import Call, Question
from ._core.rules import ProtocolFault
from ._core.session import Session
from ._core.watches import Watching
from ._settings import Settings, read_token
from ._stream import Stream
from ._version import VERSION
from ._wire import session_pb2 as wire
from .errors import InvalidRequest, MisoError

CLOSED = "this Miso is closed"

_PATH = "/miso.session.v1.SessionService/Open"
_SHORTEST_PAUSE = 0.05
_LONGEST_PAUSE = 3.0

#: While a node is away that said it comes back: the functions of one machine are few.
_LONGEST_WHILE_EXPECTED = 0.25

_LONGEST_TICK = 0.05

#: How long to wait for the last answers.
_CLOSING_TIME = 1.0

#: The last part of the closing time. The close frame is sent then even if responses are missing,
#: because the node would otherwise keep the session for minutes.
_FAREWELL_TIME = 0.1

#: A connection on which nothing came for so long is asked whether it lives.
_QUIET = 20.0

#: ... and taken for dead where nothing comes for so long after that.
_PATIENCE = 10.0

#: Neither of both is shorter, however short the time for a call is: the node may be busy.
_SHORTEST_PATIENCE = 2.0

#: Nothing came for longer than it ever should: this process was frozen. Nothing is sent until the
#: connection has shown that it lives.
_ASLEEP = _QUIET + _PATIENCE + 5.0
_PATIENCE_AFTER_SLEEP = 2.0

#: What callers hand over; a number ends the watch that has it.
Input = Call | Question | Watching | int


class Engine:
    """Tells its owner when to connect, what to send and when to come back.

    Times are in seconds of the monotonic clock. Its owner reads what there is to read before it
    calls :meth:`tick`, so that an answer that has arrived is never late.
    """

    def __init__(self, settings: Settings, now: float) -> None:
        self._settings = settings
        self._session = Session(settings)
        self._stream: Stream | None = None
        self._is_dialling = False
        self._dial_at = now
        self._pause = _SHORTEST_PAUSE
        self._heard_at = now
        self._pinged_at: float | None = None
        self._welcome_until = math.inf
        self._tick = min(_LONGEST_TICK, settings.call_timeout / 10)
        self._tick_at = now
        self._end_at = math.inf
        self._farewell_at = math.inf
        #: Whether everything is over, for good.
        self.is_over = False
        #: Why the last connection broke, or none came about.
        self.failure = "no response"

    @property
    def has_stream(self) -> bool:
        """Whether the connection is wanted."""
        return self._stream is not None

    @property
    def is_up(self) -> bool:
        """Whether the node has welcomed the session."""
        return self._session.is_up

    @property
    def is_refused(self) -> bool:
        """Whether the node does not serve this program."""
        return self._session.endings.is_refused

    def unreached(self) -> MisoError:
        """Why there is no first welcome."""
        tried = f"tried for {self._settings.connect_timeout * 1000:.0f} ms"
        return self._session.endings.not_connected(f"{self.failure}; {tried}")

    # What callers want.

    def take(self, given: Input, now: float) -> None:
        if isinstance(given, Call):
            self._session.submit(given, now)
        elif isinstance(given, Question):
            self._session.ask(given, now)
        elif isinstance(given, Watching):
            self._session.watch(given)
        else:
            self._session.unwatch(given)

    def leave(self, now: float) -> None:
        """Says farewell once what is under way is answered, for a moment, then cuts it off."""
        if self.is_over or self._end_at < math.inf:
            return
        self._session.leave()
        if self.has_stream:  # during the handshake, the node may already have the session
            self._end_at = now + _CLOSING_TIME
            self._farewell_at = self._end_at - _FAREWELL_TIME
        else:
            self.end(CLOSED, now)

    def end(self, reason: str, now: float) -> None:
        """Ends everything that has no answer yet."""
        self._stream = None
        self.is_over = True
        self.failure = reason
        self._session.end(reason, now)

    # Of the connection.

    def dials(self, now: float) -> bool:
        """Whether to connect now; then :meth:`connected` or :meth:`broke` has to follow."""
        if self._stream or self._is_dialling or self.is_over or now < self._dial_at:
            return False
        self._is_dialling = True
        return True

    def connected(self, now: float) -> None:
        self._is_dialling = False
        if self.is_over:
            return
        self._heard_at = now
        self._pinged_at = None
        self._welcome_until = now + self._settings.connect_timeout
        self._session.connected()
        agent = f"miso-sdk-python/{VERSION}"
        try:
            file = self._settings.token_file
            token = read_token(file) if file else ""
        except InvalidRequest as fault:
            self._refused(fault.message, now)
            return
        self._stream = Stream(self._settings.authority, _PATH, agent, token)
        self._stream.send(self._session.hello().SerializeToString())

    def received(self, data: bytes, now: float) -> None:
        stream = self._stream
        if stream is None:
            return
        self._heard_at = now
        self._pinged_at = None
        try:
            for message in stream.received(data):
                was_up = self.is_up
                self._session.received(wire.ServerFrame.FromString(message), now)
                if not was_up:
                    self._welcome_until = math.inf
                    self._pause = _SHORTEST_PAUSE
        except (ProtocolFault, DecodeError) as fault:
            self._fault(f"the node violated the session protocol: {fault}", now)
            return
        if stream.end is not None and stream.is_refused:
            self._refused(stream.end, now)
        elif stream.end is not None:
            self.broke(stream.end, now)

    def _refused(self, reason: str, now: float) -> None:
        """The node does not serve this program, or would not."""
        self.broke(reason, now, is_refused=True)

    def broke(self, reason: str, now: float, is_refused: bool = False) -> None:
        """The connection is gone, or none came about."""
        self._is_dialling = False
        self._session.endings.is_refused = is_refused
        self._session.lost(reason, now)
        self._plan(reason, now)

    def _fault(self, reason: str, now: float) -> None:
        self._session.faulted(reason, now)
        self._plan(reason, now)

    def _plan(self, reason: str, now: float) -> None:
        self.failure = reason
        self._stream = None
        self._welcome_until = math.inf
        if self._end_at < math.inf and not self.is_over:
            self.end(CLOSED, now)
        longest = _LONGEST_WHILE_EXPECTED if self._session.is_expected else _LONGEST_PAUSE
        self._dial_at = now + min(self._pause, longest) * random.uniform(0.5, 1)
        self._pause = min(2 * self._pause, _LONGEST_PAUSE)

    def output(self, now: float) -> bytes:
        """What to send next; to be asked again once that has left."""
        stream = self._stream
        if stream is None:
            return b""
        if self.is_up and now - self._heard_at > _ASLEEP:
            self._ping(stream, now)
            return stream.output()
        try:
            while stream.is_writable:
                frame = self._session.next_frame()
                if frame is None:
                    break
                stream.send(frame.SerializeToString())
        except ProtocolFault as fault:
            self._fault(str(fault), now)
            return b""
        if self._session.is_stream_done:
            stream.half_close()
        return stream.output()

    # The time.

    def tick(self, now: float) -> None:
        if now >= self._farewell_at:
            self._farewell_at = math.inf
            self._session.leave(at_once=True)
        if now >= self._end_at and not self.is_over:
            self.end(CLOSED, now)
        if now >= self._welcome_until and self._stream and not self.is_up:
            self.broke(f"no response within {self._settings.connect_timeout * 1000:.0f} ms", now)
        if self._stream and self.is_up:
            quiet, patience = self._patience(now)
            if self._pinged_at is None:
                if now - self._heard_at >= quiet:
                    self._ping(self._stream, now)
            elif now - self._pinged_at >= patience:
                self.broke(f"no response to a ping; silent for {now - self._heard_at:.0f} s", now)
        if now >= self._tick_at:
            self._tick_at = now + self._tick
            self._session.tick(now)

    def due(self, now: float) -> float:
        """When to call :meth:`tick`, at the latest, or :meth:`dials`."""
        due = min(self._farewell_at, self._end_at, self._welcome_until)
        if self._session.is_busy:
            due = min(due, self._tick_at)
        if self._stream is None:
            return due if self._is_dialling else min(due, self._dial_at)
        if self.is_up:
            quiet, patience = self._patience(now)
            alive = self._heard_at + quiet
            if self._pinged_at is not None:
                alive = self._pinged_at + patience
            due = min(due, alive)
        return due

    def _patience(self, now: float) -> tuple[float, float]:
        """How long it may be quiet before it is asked, and after that."""
        if now - self._heard_at > _ASLEEP:
            return _QUIET, _PATIENCE_AFTER_SLEEP
        if self._session.is_waiting:  # time is left to go on with another connection
            third = max(self._settings.call_timeout / 3, _SHORTEST_PATIENCE)
            return min(_QUIET, third), min(_PATIENCE, third)
        return _QUIET, _PATIENCE

    def _ping(self, stream: Stream, now: float) -> None:
        if self._pinged_at is None:
            self._pinged_at = now
            stream.ping()
