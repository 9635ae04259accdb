"""Lets a blocking caller that is alone use the socket on its own thread.

The worker lends the socket of an idle session, and can revoke the lease at any time without the
caller's help. That matters because a signal handler can raise an exception, block, or call the SDK
between any two steps of the caller. So the caller holds no lock and never touches the engine:

- It claims the lease with one ``dict.setdefault``.
- Each ``send`` and ``recv`` needs a permit, which is an iterator with one element. One call into C,
  ``log.extend(map(function, permit))``, takes the permit, makes the system call and logs its
  result. Python runs no signal handler inside that call.
- The worker revokes the lease by taking the unused permits. The logs then show exactly which bytes
  were written and read, and the worker continues from there.
"""

from __future__ import annotations

import select
import socket
from collections.abc import Callable, Iterator, Sized
from enum import Enum, auto
from operator import length_hint
from time import monotonic, sleep
from typing import NamedTuple

from google.protobuf.message import DecodeError

from ._channel import READ_BYTES
from ._core.calls import LATEST_REVISION, Call
from ._core.encoding import group, operations_frame
from ._core.rules import FRAME_BYTES
from ._core.session import Position
from ._direct import LENGTH
from ._wire import session_pb2 as wire

IS_SUPPORTED = hasattr(select, "poll")

#: A lease expires after this many seconds without a result.
IDLE_TIMEOUT = 1.0

#: How long the caller waits for a result before it leaves the call to the worker. This also bounds
#: the delay if the worker revokes the lease and reads the result first.
_POLL_MS = 5

# The worker waits about a second for a system call that the caller has started.
_LOG_POLLS, _LOG_POLL_INTERVAL = 5_000, 0.0002

_HOLDER = 0


class Incomplete(Enum):
    """Why a call under a lease has no result."""

    #: The caller must hand the call to the worker.
    NOT_SENT = auto()
    #: The caller must wake the worker, which completes the call.
    IN_FLIGHT = auto()


NOT_SENT, IN_FLIGHT = Incomplete.NOT_SENT, Incomplete.IN_FLIGHT


class Exchange:
    """One call under a lease."""

    __slots__ = ("call", "frame", "may_read", "may_send", "number", "received", "sent", "started")

    def __init__(self, call: Call, number: int, frame: bytes, started: float) -> None:
        self.call = call
        self.number = number
        self.frame = frame
        self.started = started
        self.may_send = iter((frame,))
        self.may_read = iter((READ_BYTES,))
        self.sent: list[int] = []
        self.received: list[bytes] = []


class Unfinished(NamedTuple):
    """A call that the worker must complete."""

    exchange: Exchange
    unsent: bytes
    received: bytes
    #: False if the result of a system call is unknown, so that the connection must be replaced.
    is_intact: bool


class Lease:
    """The right to send one call at a time, in slot 0, on an idle direct connection."""

    def __init__(self, connection: socket.socket, position: Position, now: float) -> None:
        #: The number of the last call that was answered.
        self.last_number = position.last_number
        self.commit = position.commit
        #: When that call started; None if no call was answered under this lease.
        self.used_at: float | None = None
        self._lent_at = now
        self._max_bytes = position.frame_bytes - FRAME_BYTES
        self._revision = position.revision
        self._socket = connection
        self._poll = select.poll()
        self._poll.register(connection, select.POLLIN)
        self._claim: dict[int, Exchange] = {}
        self._is_revoked = False

    def call(self, call: Call) -> int | wire.Result | Incomplete:
        """Sends a call and returns its result. The caller must wake the worker on an exception."""
        now, last_number = monotonic(), self.last_number
        if self._claim or now - (self.used_at or self._lent_at) > IDLE_TIMEOUT:
            return NOT_SENT
        if self._revision < LATEST_REVISION and not call.is_supported_by(self._revision):
            return NOT_SENT  # the session refuses it
        encoded = group(0, last_number + 1, call.crdt, call.amount, call.operation)
        if len(encoded) > self._max_bytes:
            return NOT_SENT
        message = operations_frame(encoded, last_number if self.commit else 0)
        frame = LENGTH.pack(len(message)) + message
        exchange = Exchange(call, last_number + 1, frame, now)
        if self._claim.setdefault(_HOLDER, exchange) is not exchange:
            return NOT_SENT
        # Pending input can mean that the connection is closed. A write sent now could end as
        # unconfirmed, whereas the worker sends it on the next connection.
        if self._is_revoked or self.last_number != last_number or self._poll.poll(0):
            return NOT_SENT
        _run(self._socket.send, exchange.may_send, exchange.sent, 0)
        if not exchange.sent:
            return NOT_SENT
        if exchange.sent[0] == len(frame) and self._poll.poll(_POLL_MS):
            _run(self._socket.recv, exchange.may_read, exchange.received, b"")
            if exchange.received:
                return self._complete(exchange)
        return IN_FLIGHT

    def _complete(self, exchange: Exchange) -> int | wire.Result | Incomplete:
        """Releases the claim and returns the result, if the input is exactly that result."""
        data = exchange.received[0]
        if len(data) <= LENGTH.size or LENGTH.unpack_from(data)[0] != len(data) - LENGTH.size:
            return IN_FLIGHT
        try:
            frame = wire.ServerFrame.FromString(data[LENGTH.size :])
        except DecodeError:
            return IN_FLIGHT  # the worker parses the frame again, and reports the error
        result = _result(frame, exchange.number)
        if result is None:
            return IN_FLIGHT
        self.commit = frame.commit or self.commit
        self.used_at = exchange.started
        self.last_number = exchange.number
        del self._claim[_HOLDER]
        return result

    def revoke(self) -> Unfinished | None:
        """Ends the lease; returns the call that it has sent but not completed, if any."""
        self._is_revoked = True
        exchange = self._claim.get(_HOLDER)
        if exchange is None or next(exchange.may_send, None) is not None:
            return None
        has_read = next(exchange.may_read, None) is None
        if not _wait_for(exchange.received if has_read else exchange.sent):
            return Unfinished(exchange, b"", b"", is_intact=False)
        unsent = exchange.frame[exchange.sent[0] :]
        return Unfinished(exchange, unsent, b"".join(exchange.received), is_intact=True)


def _run[A, R](
    system_call: Callable[[A], R], permit: Iterator[A], log: list[R], nothing: R
) -> None:
    """Makes a system call and logs its result, unless the worker has taken the permit."""
    try:
        log.extend(map(system_call, permit))
    except OSError as error:
        if log or error.errno is None or length_hint(permit):
            raise  # from a signal handler
        log.append(nothing)  # the worker repeats the system call, and handles the failure


def _wait_for(log: Sized) -> bool:
    for _ in range(_LOG_POLLS):
        if log:
            return True
        sleep(_LOG_POLL_INTERVAL)
    return False


def _result(frame: wire.ServerFrame, number: int) -> int | wire.Result | None:
    """Returns the result of an operation, if the frame has nothing else and it is no refusal."""
    groups = frame.results.groups
    if len(groups) != 1:
        return None
    received = groups[0]
    if received.first != number or received.crdt or received.unfinished:
        return None
    counts = received.counts
    if len(counts) == 1:
        return counts[0]
    results = received.results
    if len(results) != 1:
        return None
    result = results[0]
    return None if result.HasField("refusal") else result
