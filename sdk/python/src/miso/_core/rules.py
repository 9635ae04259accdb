"""The tables of a session: what may wait, and how what has no answer ends."""

from __future__ import annotations

from collections.abc import Container
from enum import Enum, auto

from .._settings import WhileAway
from .._wire import session_pb2 as wire
from ..errors import (
    InsufficientRights,
    InvalidRequest,
    LimitExceeded,
    MisoError,
    NotAllowed,
    OutOfRange,
    Unavailable,
    Unconfirmed,
    WrongType,
)

#: The maximum size of a frame without its operations or its request.
FRAME_BYTES = 64


class Window:
    """How many more operations may be in flight."""

    def __init__(self) -> None:
        self.free = 0


class ProtocolFault(Exception):
    """The node, or this SDK, does what the protocol has no place for: the stream is ended."""


class Event(Enum):
    """What happens to operations besides being answered."""

    #: The stream ended, and the next one may go on with the session.
    BROKEN = auto()
    #: The next stream begins another session: the node has no record of what it applied.
    NEW_SESSION = auto()
    #: Its time is over.
    LATE = auto()
    #: There is no connection, and nothing may wait for one.
    AWAY = auto()


class Fate(Enum):
    #: It waits on, to be sent for the first time or to be answered.
    WAITS = auto()
    #: It is sent again with its number, and applied once.
    SENT_AGAIN = auto()
    #: It is sent with a new number.
    ASKED_ANEW = auto()
    UNCONFIRMED = auto()
    UNAVAILABLE = auto()


#: By what happened, whether it was sent, and whether it may change something.
FATES = {
    (Event.BROKEN, False, False): Fate.WAITS,
    (Event.BROKEN, False, True): Fate.WAITS,
    (Event.BROKEN, True, False): Fate.SENT_AGAIN,
    (Event.BROKEN, True, True): Fate.SENT_AGAIN,
    (Event.NEW_SESSION, False, False): Fate.WAITS,
    (Event.NEW_SESSION, False, True): Fate.WAITS,
    (Event.NEW_SESSION, True, False): Fate.ASKED_ANEW,
    (Event.NEW_SESSION, True, True): Fate.UNCONFIRMED,
    (Event.LATE, False, False): Fate.UNAVAILABLE,
    (Event.LATE, False, True): Fate.UNAVAILABLE,
    (Event.LATE, True, False): Fate.UNAVAILABLE,
    (Event.LATE, True, True): Fate.UNCONFIRMED,
    (Event.AWAY, False, False): Fate.UNAVAILABLE,
    (Event.AWAY, False, True): Fate.UNAVAILABLE,
    (Event.AWAY, True, False): Fate.WAITS,
    (Event.AWAY, True, True): Fate.WAITS,
}


class State(Enum):
    """Of the connection."""

    #: An attempt is under way, and may succeed.
    CONNECTING = auto()
    UP = auto()
    #: The last attempt has failed, and there is no connection for another one.
    DOWN = auto()
    #: There will be none.
    OVER = auto()


#: What the connection comes to by what was heard of it; otherwise it stays as it is.
_STATES = {
    ("connected", State.DOWN): State.CONNECTING,
    ("welcomed", State.CONNECTING): State.UP,
    ("lost", State.UP): State.CONNECTING,
    ("lost", State.CONNECTING): State.DOWN,
    ("ended", State.CONNECTING): State.OVER,
    ("ended", State.DOWN): State.OVER,
}


class Link:
    """Whether there is a connection, and what may wait for one."""

    def __init__(self, while_away: WhileAway, most: int, endings: Endings) -> None:
        self._while_away = while_away
        self._most = most
        self._endings = endings
        self._state = State.CONNECTING
        self.is_up = False
        self.reason = "no response yet"
        #: Until when the node is expected, which said that it goes on in another process.
        self._expected_until: float | None = None

    @property
    def is_expected(self) -> bool:
        return self._expected_until is not None

    def expect(self, until: float) -> None:
        """The node goes on in another process: no attempt that fails before then ends the hope."""
        self._expected_until = until

    def lost(self, reason: str, now: float) -> None:
        """The stream is over, or none came about."""
        if self._expected_until is not None and now >= self._expected_until:
            self._expected_until = None
        if self.is_expected and not self.is_up:
            self.reason = reason
        else:
            self.hears("lost", reason)

    def hears(self, event: str, reason: str = "") -> None:
        """Of the stream: ``connected``, ``welcomed`` or ``lost``; of the session: ``ended``."""
        if event in ("welcomed", "ended"):
            self._expected_until = None
        self._state = _STATES.get((event, self._state), self._state)
        self.is_up = self._state is State.UP
        self.reason = reason or self.reason

    @property
    def is_over(self) -> bool:
        return self._state is State.OVER

    @property
    def is_hopeless(self) -> bool:
        """Whether nothing may wait for a connection."""
        return self.is_over or (
            not self.is_up
            and self._while_away.until_refused
            and (self._state is State.DOWN or self._while_away.operations == 0)
        )

    def refusal(self, waiting: int) -> MisoError | None:
        """Why one more may not wait; None where it may."""
        if self.is_up:
            if waiting < self._most:
                return None
            return self._endings.not_sent(
                f"the queue is full ({waiting} operations); retry later or raise max_queued"
            )
        if self.is_hopeless:
            return self.unsent()
        if waiting < self._while_away.operations:
            return None
        return self._endings.not_connected(
            f"{self.reason}; the offline queue is full with {waiting} operations"
        )

    def unsent(self) -> MisoError:
        """Why something that was never sent ends."""
        if self.is_up:
            return self._endings.not_sent(
                "the call timed out in the queue, because too many operations are in flight;"
                " retry later"
            )
        return self._endings.not_connected(self.reason)


class Endings:
    """The errors of a session, by what becomes of an operation."""

    def __init__(self, address: str) -> None:
        self._address = address
        #: Whether there is no connection because the node does not serve this program.
        self.is_refused = False

    def not_connected(self, reason: str) -> MisoError:
        if self.is_refused:
            return NotAllowed(f"the node at {self._address} rejected this client: {reason}")
        return Unavailable(
            f"no MISO node reached at {self._address} ({reason}); check that the daemon is"
            " running, and that MISO_HOST_IP and MISO_HOST_PORT point to it"
        )

    def not_sent(self, reason: str) -> MisoError:
        return Unavailable(f"the operation was not sent to the node at {self._address}: {reason}")

    def no_answer(self, changes: bool, reason: str) -> MisoError:
        if self.is_refused and not changes:
            return self.not_connected(reason)
        message = f"no response from the node at {self._address}: {reason}"
        if changes:
            return Unconfirmed(f"{message}; the change may or may not have been applied")
        return Unavailable(message)

    def too_large(self, size: int, most: int) -> MisoError:
        return LimitExceeded(
            f"the request is too large: it has {size} bytes, and the node at {self._address}"
            f" accepts at most {most}; send smaller values or split the batch"
        )

    def unsupported(self) -> MisoError:
        return InvalidRequest(
            "",
            f"the node at {self._address} is of an earlier release and does not support this"
            " operation; upgrade the node",
        )

    def too_many_watches(self, most: int) -> MisoError:
        return LimitExceeded(
            f"too many watches: the node at {self._address} allows {most} per session;"
            " close unused watches or raise miso.sessions.watches"
        )

    def not_reported(self) -> MisoError:
        return Unavailable(
            f"the change was applied, but the node at {self._address} sent no delivery report;"
            " call sync() to find out which nodes have the change"
        )


_REFUSALS: dict[int, type[MisoError]] = {
    wire.Refusal.WRONG_TYPE: WrongType,
    wire.Refusal.OUT_OF_RANGE: OutOfRange,
    wire.Refusal.NOT_ALLOWED: NotAllowed,
    wire.Refusal.LIMIT: LimitExceeded,
    wire.Refusal.TOO_LARGE: LimitExceeded,
    wire.Refusal.RIGHTS: InsufficientRights,
    wire.Refusal.UNAVAILABLE: Unavailable,
}


def unexpected(kind: str | None, changes: bool) -> MisoError:
    """Returns the error for a result of an unknown or wrong type, which is never a success.

    :param changes: whether the operation may have changed something
    """
    found = f"an unexpected result of type '{kind}'" if kind else "a result of an unknown type"
    message = f"the node returned {found}; upgrade the SDK to the version of the node"
    if changes:
        return Unconfirmed(f"{message}; the change may or may not have been applied")
    return Unavailable(message)


def checked(result: wire.Result, expected: Container[str | None]) -> wire.Result:
    """Returns the result of a read; raises its error if it is a rejection or of another type."""
    kind = result.WhichOneof("kind")
    if kind == "refusal":
        raise refused(result.refusal)
    if kind not in expected:
        raise unexpected(kind, changes=False)
    return result


def refused(refusal: wire.Refusal, changes: bool = False, note: str = "") -> MisoError:
    """What the node said, as an error.

    :param changes: whether the operation may have changed something
    :param note: what else there is to say
    """
    message = f"{refusal.field}: {refusal.message}" if refusal.field else refusal.message
    if refusal.reason == wire.Refusal.TOO_LARGE and refusal.applied:
        note += "; the change was applied"
    if refusal.reason in (wire.Refusal.INVALID, wire.Refusal.BATCH):
        return InvalidRequest(refusal.field, message + note)
    kind = _REFUSALS.get(refusal.reason)
    if kind is None:  # a fault of the node
        if changes and not refusal.applied:
            note += "; the change may or may not have been applied"
        kind = Unconfirmed if changes or refusal.applied else Unavailable
    return kind(message + note)
