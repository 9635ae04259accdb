"""A small model of a node that keeps to docs/adr/0016-session-protocol.md, for counters."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field

from miso._core.calls import Crdt
from miso._wire import session_pb2 as wire

UNANSWERED = 5
REFERENCES = 2
FRAME_BYTES = 400


@dataclass
class Record:
    """Of one session and CRDT."""

    last: int = 0
    results: dict[int, int] = field(default_factory=dict)


@dataclass
class Kept:
    """A session."""

    records: dict[Crdt, Record] = field(default_factory=lambda: defaultdict(Record))
    responses: dict[int, wire.Response] = field(default_factory=dict)
    last_request: int = 0
    has_sequence: bool = False
    last_number: int = 0
    confirmed: int = 0
    #: With a sequence: the last group in each slot, and its result.
    slots: dict[int, tuple[wire.Group, int]] = field(default_factory=dict)


class NodeModel:
    def __init__(self, offers_sequence: bool = True) -> None:
        self.offers_sequence = offers_sequence
        #: Sent with every frame; not 0 if the node stores results on disk.
        self.commit = 0
        self.values: dict[Crdt, int] = defaultdict(int)
        #: Every amount that was ever applied, to see whether one was twice.
        self.applied: list[int] = []
        self.sessions: dict[bytes, Kept] = {}
        self.has_left = False
        self._tokens = 0

    def restart(self) -> None:
        """What was applied is on disk; sessions are not."""
        self.sessions.clear()

    def stream(self) -> StreamModel:
        return StreamModel(self)

    def greet(self, hello: wire.Hello) -> tuple[bytes, bool]:
        if hello.resume in self.sessions:
            return hello.resume, True
        self._tokens += 1
        token = b"%d" % self._tokens
        self.sessions[token] = Kept(has_sequence=hello.sequence and self.offers_sequence)
        return token, False


class StreamModel:
    """One stream of a session; frames go in, and what they are answered with comes out."""

    def __init__(self, node: NodeModel) -> None:
        self._node = node
        self._session: Kept | None = None
        self._references: dict[int, Crdt] = {}
        self._last_on_stream = 0

    def take(self, frame: wire.ClientFrame) -> list[wire.ServerFrame]:
        responses = self._respond(frame)
        for response in responses:
            response.commit = self._node.commit
        return responses

    def is_independent(self, first: wire.ServerFrame, second: wire.ServerFrame) -> bool:
        """Returns whether two frames have results for different CRDTs, and so can be reordered."""
        if self._session is None or not (first.HasField("results") and second.HasField("results")):
            return False
        one, other = (frame.results.groups[0].crdt for frame in (first, second))
        if self._session.has_sequence:
            return self._session.slots[one][0].name != self._session.slots[other][0].name
        return one != other

    def _respond(self, frame: wire.ClientFrame) -> list[wire.ServerFrame]:
        assert frame.ByteSize() <= FRAME_BYTES
        kind = frame.WhichOneof("frame")
        if kind == "hello":
            assert self._session is None
            token, resumed = self._node.greet(frame.hello)
            self._session = self._node.sessions[token]
            limits = wire.Limits(
                unanswered=UNANSWERED, references=REFERENCES, frame_bytes=FRAME_BYTES, watches=1
            )
            welcome = wire.Welcome(
                token=token, resumed=resumed, limits=limits, sequence=self._session.has_sequence
            )
            return [wire.ServerFrame(welcome=welcome)]
        assert self._session is not None
        if kind == "operations" and self._session.has_sequence:
            return self._sequenced(frame.operations, self._session)
        if kind == "operations":
            return self._operations(frame.operations, self._session)
        if kind == "request":
            return self._request(frame.request, self._session)
        assert kind == "farewell"
        self._node.has_left = True
        return []

    def _sequenced(self, operations: wire.Operations, session: Kept) -> list[wire.ServerFrame]:
        assert not operations.references
        assert not operations.confirmations
        assert operations.confirmed <= session.last_number
        assert bool(self._node.commit) or not operations.confirmed
        session.confirmed = max(session.confirmed, operations.confirmed)
        return [self._slot(group, session) for group in operations.groups]

    def _slot(self, group: wire.Group, session: Kept) -> wire.ServerFrame:
        assert group.crdt < UNANSWERED
        assert len(group.additions) + len(group.operations) == 1
        assert self._last_on_stream < group.first <= session.last_number + 1, "out of order"
        assert group.first > session.confirmed, "resent after its confirmation"
        self._last_on_stream = group.first
        if group.first > session.last_number:
            session.last_number = group.first
            crdt = (group.object_id, group.name, group.type)
            amount = group.additions[0] if group.additions else group.operations[0].add
            if amount:
                self._node.values[crdt] += amount
                self._node.applied.append(amount)
            session.slots[group.crdt] = group, self._node.values[crdt]
        recorded, count = session.slots[group.crdt]
        assert recorded == group, "the slot was reused too early, or the group has changed"
        frame = wire.ServerFrame()
        results = frame.results.groups.add(crdt=group.crdt, first=group.first)
        if group.additions:
            results.counts.append(count)
        else:
            results.results.add(count=count)
        return frame

    def _operations(self, told: wire.Operations, session: Kept) -> list[wire.ServerFrame]:
        for reference in told.references:
            assert reference.crdt < REFERENCES
            name = reference.name
            self._references[reference.crdt] = (name.object_id, name.name, name.type)
        for confirmation in told.confirmations:
            self._confirm(session.records[self._references[confirmation.crdt]], confirmation)
        assert len({group.crdt for group in told.groups}) == len(told.groups)
        return [self._group(group, session) for group in told.groups]

    def _group(self, group: wire.Group, session: Kept) -> wire.ServerFrame:
        crdt = self._references[group.crdt]
        record = session.records[crdt]
        record.last = max(record.last, group.confirmed)  # of a client that had forgotten the CRDT
        self._confirm(record, group)
        operations = [wire.Operation(add=amount) for amount in group.additions]
        operations += group.operations
        results = []
        for number, operation in enumerate(operations, group.first):
            assert number <= record.last + 1, "a gap"
            if number > record.last:
                record.last = number
                if operation.HasField("add"):
                    self._node.values[crdt] += operation.add
                    self._node.applied.append(operation.add)
                record.results[number] = self._node.values[crdt]
            elif not operation.HasField("add"):
                record.results[number] = self._node.values[crdt]  # it is read again
            results.append(wire.Result(count=record.results[number]))
        frame = wire.ServerFrame()
        frame.results.groups.add(crdt=group.crdt, first=group.first, results=results)
        return frame

    @staticmethod
    def _confirm(record: Record, told: wire.Group | wire.Confirmation) -> None:
        assert told.confirmed <= record.last
        for number in [each for each in record.results if each <= told.confirmed]:
            del record.results[number]
        assert len(record.results) <= 2 * UNANSWERED

    def _request(self, request: wire.Request, session: Kept) -> list[wire.ServerFrame]:
        for number in [each for each in session.responses if each <= request.confirmed]:
            del session.responses[number]
        assert request.number <= session.last_request + 1, "a gap"
        if request.number > session.last_request or request.HasField("list"):
            session.last_request = max(request.number, session.last_request)
            response = wire.Response(number=request.number)
            if request.HasField("list"):
                response.list.SetInParent()
            else:
                for part in request.batch.operations:
                    crdt = (request.batch.object_id, part.name, part.type)
                    self._node.values[crdt] += part.operation.add
                    self._node.applied.append(part.operation.add)
                    response.batch.results.add(count=self._node.values[crdt])
            session.responses[request.number] = response
        return [wire.ServerFrame(response=session.responses[request.number])]
