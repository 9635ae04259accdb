"""A session and its connections, one after the other: all of it but the sockets."""

from __future__ import annotations

import math
import random
from enum import Enum, auto

from google.protobuf.message import DecodeError

from ._core.calls import Call, Question
from ._core.rules import ProtocolFault
from ._core.session import Position, Session
from ._core.watches import Watching
from ._direct import DirectStream
from ._settings import Settings, read_token
from ._stream import Stream, closing_status
from ._version import VERSION
from ._wire import session_pb2 as wire
from .errors import InvalidRequest, MisoError

CLOSED = "this Miso is closed"

_PATH = "/miso.session.v1.SessionService/Open"
_SHORTEST_PAUSE = 0.05
_LONGEST_PAUSE = 3.0

# A pause stays near a tenth of the outage so far, and so adds little to it.
_PAUSE_GROWTH = 1.1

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

#: The same timeout on a direct connection.
_DIRECT_PATIENCE = 20.0

#: Neither of both is shorter, however short the time for a call is: the node may be busy.
_SHORTEST_PATIENCE = 2.0

#: Nothing came for longer than it ever should: this process was frozen. Nothing is sent until the
#: connection has shown that it lives.
_ASLEEP = _QUIET + _PATIENCE + 5.0
_PATIENCE_AFTER_SLEEP = 2.0

#: What callers hand over; a number ends the watch that has it.
Input = Call | list[Call] | Question | Watching | int


class _Route(Enum):
    """The steps of one connection attempt."""

    #: A gRPC stream that accepts a redirect.
    FIRST = auto()
    DIRECT = auto()
    #: A gRPC stream that accepts no redirect, because the direct connection could not be opened.
    FALLBACK = auto()


class Engine:
    """Tells its owner when to connect, what to send and when to come back.

    Times are in seconds of the monotonic clock. Its owner reads what there is to read before it
    calls :meth:`tick`, so that an answer that has arrived is never late.
    """

    def __init__(self, settings: Settings, now: float) -> None:
        self._settings = settings
        self._session = Session(settings)
        self._stream: Stream | DirectStream | None = None
        self._route = _Route.FIRST
        self._redirect = wire.Redirect()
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
    def finds_variants(self) -> bool:
        return self._session.finds_variants

    @property
    def has_stream(self) -> bool:
        """Whether the connection is wanted."""
        return self._stream is not None

    @property
    def redirect(self) -> wire.Redirect | None:
        """The direct connection to dial, or None to dial the gRPC port."""
        return self._redirect if self._route is _Route.DIRECT else None

    @property
    def is_half_closed(self) -> bool:
        """Whether to shut down the socket's output once all output has been written."""
        return isinstance(self._stream, DirectStream) and self._stream.is_half_closed

    @property
    def is_waiting(self) -> bool:
        """Whether a result is outstanding."""
        return self._session.is_waiting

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
        if self.is_refused:
            return self._session.endings.not_connected(self.failure)
        tried = f"tried for {self._settings.connect_timeout * 1000:.0f} ms"
        return self._session.endings.not_connected(f"{self.failure}; {tried}")

    # What callers want.

    def submit(self, calls: list[Call], now: float) -> None:
        self._session.submit(calls, now)

    def take(self, given: Input, now: float) -> None:
        if isinstance(given, Call):
            self._session.submit([given], now)
        elif isinstance(given, list):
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
        # During the handshake, the node may already have the session.
        if self.has_stream or self._route is not _Route.FIRST:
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

    # Lending the connection; see _lease.py.

    def idle_position(self) -> Position | None:
        """Returns the session's position if its direct connection is idle and can be lent."""
        stream = self._stream
        if isinstance(stream, DirectStream) and stream.is_drained and self._pinged_at is None:
            return self._session.idle_position()
        return None

    def advance(
        self, last_number: int, commit: int, in_flight: Call | None, received_at: float | None
    ) -> None:
        """Accounts for the calls that were sent while the connection was lent."""
        self._session.advance(last_number, commit, in_flight)
        if received_at is not None:
            self._heard_at = received_at

    # Of the connection.

    def dials(self, now: float) -> bool:
        """Whether to connect now; then :meth:`connected` or :meth:`dial_failed` must follow."""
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
        if self._route is _Route.DIRECT:
            self._stream = DirectStream(self._redirect.ticket)
            self._stream.send(self._session.hello().SerializeToString())
            return
        agent = f"miso-sdk-python/{VERSION}"
        try:
            file = self._settings.token_file
            token = read_token(file) if file else ""
        except InvalidRequest as fault:
            self._refused(fault.message, now)
            return
        self._stream = Stream(self._settings.authority, _PATH, agent, token)
        dialled_port = self._settings.port if self._route is _Route.FIRST else 0
        self._stream.send(self._session.hello(dialled_port).SerializeToString())

    def dial_failed(self, reason: str, now: float) -> None:
        if self._route is _Route.DIRECT:
            self._is_dialling = False
            self._continue_on(_Route.FALLBACK, now)
        else:
            self.broke(reason, now)

    def _continue_on(self, route: _Route, now: float) -> None:
        """Starts the next step of a connection attempt immediately. This is not a failure."""
        self._route = route
        self._stream = None
        self._welcome_until = math.inf
        self._dial_at = now

    def received(self, data: bytes, now: float) -> None:
        stream = self._stream
        if stream is None:
            return
        self._heard_at = now
        self._pinged_at = None
        try:
            for message in stream.received(data):
                self._dispatch(wire.ServerFrame.FromString(message), now)
                if self._stream is None:
                    return
        except (ProtocolFault, DecodeError) as fault:
            self._fault(f"the node violated the session protocol: {fault}", now)
            return
        if stream.end is not None and stream.is_refused:
            self._refused(stream.end, now)
        elif stream.end is not None:
            self.broke(stream.end, now)

    def _dispatch(self, frame: wire.ServerFrame, now: float) -> None:
        if self._route is _Route.DIRECT and frame.HasField("closed"):
            reason, is_refused = closing_status(frame.closed.code, frame.closed.message)
            self.broke(reason, now, is_refused)
        elif self._session.is_up:
            self._session.received(frame, now)
        elif self._route is _Route.FIRST and frame.HasField("redirect"):
            self._redirect = frame.redirect
            self._continue_on(_Route.DIRECT, now)
        else:
            self._session.received(frame, now)
            self._welcome_until = math.inf
            self._pause = _SHORTEST_PAUSE

    def received_eof(self, now: float) -> None:
        closed = "stream" if self._route is _Route.DIRECT else "connection"
        self.broke(f"the node closed the {closed}", now)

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
        self._route = _Route.FIRST
        self._stream = None
        self._welcome_until = math.inf
        if self._end_at < math.inf and not self.is_over:
            self.end(CLOSED, now)
        longest = _LONGEST_WHILE_EXPECTED if self._session.is_expected else _LONGEST_PAUSE
        self._dial_at = now + min(self._pause, longest) * random.uniform(0.5, 1)
        self._pause = min(_PAUSE_GROWTH * self._pause, _LONGEST_PAUSE)

    def output(self, now: float) -> bytes:
        """What to send next; to be asked again once that has left."""
        stream = self._stream
        if stream is None:
            return b""
        if now - self._heard_at > _ASLEEP and self.is_up:
            self._ping(stream, now)
            return stream.output()
        try:
            while stream.is_writable:
                frame = self._session.next_frame()
                if frame is None:
                    break
                stream.send(frame)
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
        if (now if self._pinged_at is None else self._pinged_at) - self._heard_at > _ASLEEP:
            return _QUIET, _PATIENCE_AFTER_SLEEP
        if self._session.is_waiting:  # time is left to go on with another connection
            third = max(self._settings.call_timeout / 3, _SHORTEST_PATIENCE)
            return min(_QUIET, third), min(_PATIENCE, third)
        return _QUIET, _DIRECT_PATIENCE if self._route is _Route.DIRECT else _PATIENCE

    def _ping(self, stream: Stream | DirectStream, now: float) -> None:
        if self._pinged_at is None:
            self._pinged_at = now
            stream.ping()
