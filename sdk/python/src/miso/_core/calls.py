"""What callers hand to a session."""

from __future__ import annotations

from collections.abc import Callable

from .._wire import session_pb2 as wire
from ..errors import MisoError
from .parts import joined

#: Object id, name and type.
Crdt = tuple[str, str, wire.CrdtType]

#: The value of a counter after an addition, another result that is no refusal, or an error.
Told = int | wire.Result | MisoError

#: Receives the delivery report of a write.
Report = Callable[["wire.Delivered | MisoError"], object]

#: A long run of calls is written in parts of this size, so that the node works on the first calls
#: while the client produces and encodes more.
MAX_CALLS_PER_WRITE = 128

#: The highest revision of the protocol that this SDK uses. An older node would ignore some fields
#: of a later revision and return a wrong result, so the session does not send them.
LATEST_REVISION = 3


def revision_of_type(crdt_type: wire.CrdtType) -> int:
    """Returns the revision of the protocol that introduced a data type."""
    return 3 if crdt_type >= wire.DOCUMENT else int(crdt_type >= wire.SORTED_SET)


class Call:
    """An operation on one CRDT."""

    __slots__ = (
        "amount",
        "arrival",
        "changes",
        "crdt",
        "deadline",
        "operation",
        "parts",
        "position",
        "reply",
        "report",
        "report_revision",
        "report_timeout",
        "slot",
        "told",
    )

    #: Set when the call is submitted.
    deadline: float
    #: Orders the call and the requests of its session; set when the call is submitted.
    position: int
    #: Set when a sequence sends the call.
    slot: int
    #: Orders the calls of different lanes; set when the call is added to its lane.
    arrival: int
    #: How long the node waits for its peers, in seconds; set together with ``report``.
    report_timeout: float
    #: The revision of the protocol that the delivery needs; set together with ``report``.
    report_revision: int

    def __init__(
        self, crdt: Crdt, amount: int = 0, operation: bytes | None = None, changes: bool = True
    ) -> None:
        self.crdt = crdt
        #: The amount to add to a counter, if there is no operation.
        self.amount = amount
        #: An encoded Operation.
        self.operation = operation
        #: False for a read, which can be repeated in a new session.
        self.changes = changes
        #: Receives the result; None once it has been called.
        self.reply: Callable[[Told], object] | None = None
        #: The result or the error; set before ``reply`` is called.
        self.told: Told | None = None
        self.report: Report | None = None
        #: The parts of a large result that have arrived so far.
        self.parts: list[wire.Result] | None = None

    @property
    def revision(self) -> int:
        """The revision of the protocol that the node must support."""
        return revision_of_type(self.crdt[2])

    def is_supported_by(self, revision: int) -> bool:
        """Returns whether a node of this revision knows the operation and its delivery."""
        return self.revision <= revision and (
            self.report is None or self.report_revision <= revision
        )

    def size(self) -> int:
        """Returns the maximum encoded size within a group."""
        return 13 if self.operation is None else len(self.operation) + 8

    def end(self, told: Told) -> None:
        reply, self.reply = self.reply, None
        if reply is not None:
            self.told = told
            reply(told)

    def fail(self, error: MisoError) -> None:
        """As :meth:`end`; nobody will have a change that failed."""
        report, self.report = self.report, None
        self.end(error)
        if report is not None:
            report(error)

    def whole(self, last: wire.Result) -> wire.Result:
        """The answer, of which this is the last part."""
        parts, self.parts = self.parts, None
        return joined([*parts, last]) if parts else last


class Question:
    """Something that concerns more than one CRDT."""

    __slots__ = (
        "changes",
        "deadline",
        "is_under_way",
        "number",
        "position",
        "reply",
        "request",
        "revision",
        "timeout",
        "weight",
    )

    def __init__(
        self, request: wire.Request, changes: bool, timeout: float, revision: int = 0
    ) -> None:
        self.request = request
        #: The revision of the protocol that the node must support.
        self.revision = revision
        self.changes = changes
        self.timeout = timeout
        #: As how many operations it counts.
        self.weight = max(1, len(request.batch.operations))
        #: 0 until it is sent.
        self.number = 0
        #: The request is sent after the calls with a lower position.
        self.position = 0
        self.is_under_way = False
        self.deadline = 0.0
        self.reply: Callable[[wire.Response | MisoError], object] | None = None

    def end(self, told: wire.Response | MisoError) -> None:
        reply, self.reply = self.reply, None
        if reply is not None:
            reply(told)
