"""Numbers the operations of a session per CRDT, for nodes that do not set ``Welcome.sequence``."""

from __future__ import annotations

import math
from collections import OrderedDict, deque
from collections.abc import Callable, Iterable, Iterator
from itertools import islice

from .._wire import session_pb2 as wire
from ..errors import MisoError
from .calls import Call, Crdt, Report
from .rules import FATES, FRAME_BYTES, Endings, Event, Fate, ProtocolFault, Window, refused

_GROUP_BYTES = 48
_REFERENCE_BYTES = 24
_CONFIRMATION_BYTES = 24
_PACKED_BYTES = 10


class Lane:
    """What a session knows of one CRDT: the operations without an answer, and their numbers."""

    def __init__(self, crdt: Crdt, earlier: int) -> None:
        """:param earlier: no operation on the CRDT had a higher number before"""
        object_id, name, kind = crdt
        self.crdt = crdt
        self.name = wire.CrdtName(object_id=object_id, name=name, type=kind)
        #: Those that have a number, from ``head`` on; this stream took the first of them.
        self.sent: deque[Call] = deque()
        self.under_way = 0
        self.head = earlier + 1
        self.fresh: deque[Call] = deque()
        self.confirmed = earlier
        #: Who waits for the report of a delivery, and until when.
        self.reports: dict[int, tuple[Report, float]] = {}
        #: On this stream; -1 where it has none.
        self.reference = -1
        self.is_introduced = False
        self.is_ready = False

    @property
    def is_busy(self) -> bool:
        """Whether somebody waits for something."""
        return bool(self.sent or self.fresh or self.reports)

    @property
    def has_to_send(self) -> bool:
        return bool(self.fresh) or self.under_way < len(self.sent)

    @property
    def is_confirmed(self) -> bool:
        return self.confirmed == self.head - 1

    def confirm(self) -> int:
        """The node is told up to which number its results have arrived."""
        self.confirmed = self.head - 1
        return self.confirmed

    def upcoming(self) -> Iterator[Call]:
        if self.under_way < len(self.sent):
            yield from islice(self.sent, self.under_way, None)
        yield from self.fresh

    def fitting(self, most: int, room: int) -> tuple[int, bool]:
        """How many of the next operations fit, and whether all of them are additions."""
        count = packed = unpacked = 0
        are_additions = True
        for call in islice(self.upcoming(), most):
            still = are_additions and call.operation is None
            packed += _PACKED_BYTES
            unpacked += call.size()
            if (packed if still else unpacked) > room:
                break
            are_additions = still
            count += 1
        return count, are_additions

    def send(self, group: wire.Group, count: int, packed: bool) -> int:
        """Puts the next operations into a group; returns how many get their number by it."""
        group.first = self.head + self.under_way
        group.confirmed = self.confirm()
        calls = list(islice(self.upcoming(), count))
        if packed:
            group.additions.extend([call.amount for call in calls])
        else:
            for call in calls:
                if call.operation is None:
                    group.operations.add(add=call.amount)
                else:
                    group.operations.add().MergeFromString(call.operation)
        fresh = max(0, self.under_way + count - len(self.sent))
        for _ in range(fresh):
            self.sent.append(self.fresh.popleft())
        self.under_way += count
        return fresh

    def answered(self, is_applied: bool, patience: float) -> Call:
        """The first operation, whose result has come.

        :param patience: until when the report of its delivery may come, beside its own timeout
        """
        call = self.awaited()
        self.sent.popleft()
        self.under_way -= 1
        self.head += 1
        report = call.report
        if report is not None and is_applied:
            until = patience + call.report_timeout
            self.reports[self.head - 1] = report, until
            call.report = None
        return call

    def awaited(self) -> Call:
        if not self.under_way:
            raise ProtocolFault(f"received a result for operation {self.head}, which was not sent")
        return self.sent[0]

    def rewind(self) -> None:
        """The stream is gone: nothing is under way."""
        if self.sent:
            self.sent[0].parts = None
        self.under_way = 0
        self.unbind()

    def unbind(self) -> None:
        self.reference = -1
        self.is_introduced = False

    def restart(self, unconfirmed: Callable[[], MisoError]) -> int:
        """The session is gone; returns how many have yet to be sent again."""
        again = []
        for call in self.sent:
            call.parts = None
            if call.reply is None:
                continue
            if FATES[Event.NEW_SESSION, True, call.changes] is Fate.ASKED_ANEW:
                again.append(call)
            else:
                call.fail(unconfirmed())
        self.sent.clear()
        self.fresh.extendleft(reversed(again))
        self.head = 1
        self.confirmed = 0
        self.rewind()
        return len(again)


class References:
    """The numbers by which a stream knows CRDTs; the least recently used one gives way."""

    def __init__(self, unbound: Callable[[Lane], None]) -> None:
        """:param unbound: told of each lane that loses its number"""
        self._unbound = unbound
        self._limit = 0
        self._lanes: list[Lane] = []
        self._by_use: OrderedDict[int, None] = OrderedDict()

    def clear(self, limit: int) -> None:
        for lane in self._lanes:
            lane.unbind()
            self._unbound(lane)
        self._lanes.clear()
        self._by_use.clear()
        self._limit = limit

    def lane(self, reference: int) -> Lane:
        if reference >= len(self._lanes):
            raise ProtocolFault(f"unknown CRDT reference {reference}")
        return self._lanes[reference]

    def use(self, lane: Lane) -> None:
        self._by_use.move_to_end(lane.reference)

    def bind(self, lane: Lane) -> bool:
        """False where all are used, and none can be taken away."""
        if len(self._lanes) < self._limit:
            lane.reference = len(self._lanes)
            self._lanes.append(lane)
            self._by_use[lane.reference] = None
            return True
        for reference in self._by_use:
            bound = self._lanes[reference]
            if not bound.under_way and not bound.reports and bound.is_confirmed:
                bound.unbind()
                self._unbound(bound)
                lane.reference = reference
                self._lanes[reference] = lane
                self._by_use.move_to_end(reference)
                return True
        return False


class Lanes:
    #: The lanes take turns, so their calls have no common order for a request to wait for.
    next_position = math.inf

    def __init__(self, window: Window, endings: Endings, call_timeout: float) -> None:
        self._window = window
        self._endings = endings
        self._call_timeout = call_timeout
        self._lanes: dict[Crdt, Lane] = {}
        self._busy: dict[Lane, None] = {}
        self._ready: deque[Lane] = deque()
        self._to_confirm: dict[Lane, None] = {}
        self._references = References(self._forget)
        #: The highest number in a CRDT that was forgotten: where it comes again, it goes on above.
        self._forgotten = 0
        self._is_time_to_confirm = False
        #: How many operations were never sent, or have to be asked anew.
        self.unsent = 0
        self._arrivals = 0

    @property
    def is_busy(self) -> bool:
        """Whether somebody waits for something."""
        return bool(self._busy)

    @property
    def has_to_confirm(self) -> bool:
        return bool(self._to_confirm)

    def add(self, calls: Iterable[Call]) -> None:
        for call in calls:
            lane = self._lanes.get(call.crdt)
            if lane is None:
                lane = self._lanes[call.crdt] = Lane(call.crdt, self._forgotten)
            call.arrival = self._arrivals = self._arrivals + 1
            lane.fresh.append(call)
            self.unsent += 1
            self._busy[lane] = None
            self._mark_ready(lane)

    def take_unsent(self) -> list[Call]:
        """Removes the calls that have no number, and returns them in order."""
        calls: list[Call] = []
        for lane in list(self._busy):
            calls += lane.fresh
            lane.fresh.clear()
            self._settle(lane)
        self.unsent = 0
        return sorted(calls, key=lambda call: call.arrival)

    def _forget(self, lane: Lane) -> None:
        """A function may use any number of CRDTs, one after the other."""
        if not lane.is_busy:
            self._lanes.pop(lane.crdt, None)
            self._forgotten = max(self._forgotten, lane.head - 1)

    def begin(self, limits: wire.Limits) -> None:
        """A new stream, on which everything without an answer is sent."""
        self._references.clear(limits.references)
        for lane in self._busy:
            self._mark_ready(lane)

    def lost(self) -> None:
        for lane in self._ready:
            lane.is_ready = False
        self._ready.clear()
        self._to_confirm.clear()
        self._references.clear(0)
        for lane in list(self._busy):
            lane.rewind()
            reports, lane.reports = lane.reports, {}
            for report, _ in reports.values():  # the node waits no longer than its stream
                report(self._endings.not_reported())
            self._settle(lane)

    def restart(self, reason: str) -> None:
        """Another session; between two streams."""
        for lane in list(self._busy):
            self.unsent += lane.restart(lambda: self._endings.no_answer(True, reason))
            self._settle(lane)
        self._lanes = {lane.crdt: lane for lane in self._busy}

    def new_deadline(self, deadline: float) -> None:
        """Of what was never sent."""
        for lane in self._busy:
            for call in lane.fresh:
                call.deadline = deadline

    def next_frame(self, frame_bytes: int) -> bytes | None:
        if not self._ready and not self._is_time_to_confirm:
            return None
        frame = wire.ClientFrame()
        operations = frame.operations
        room = frame_bytes - FRAME_BYTES
        for _ in range(len(self._ready)):
            if self._window.free <= 0:
                break
            lane = self._ready[0]
            if lane.is_busy:  # what waited may have been given up meanwhile
                if lane.reference < 0 and not self._references.bind(lane):
                    self._is_time_to_confirm = True
                    self._ready.rotate(-1)
                    continue
                taken = self._place(lane, operations, room)
                if taken < 0:
                    break
                room -= taken
            self._ready.popleft()
            lane.is_ready = False
            if lane.has_to_send:
                self._mark_ready(lane)
        if self._is_time_to_confirm:
            self._confirm(operations, room)
        if operations.groups or operations.references or operations.confirmations:
            return frame.SerializeToString()
        return None

    def _place(self, lane: Lane, operations: wire.Operations, room: int) -> int:
        """Returns how many bytes it took, or -1 where the frame has no room for it."""
        taken = _GROUP_BYTES
        if not lane.is_introduced:
            taken += lane.name.ByteSize() + _REFERENCE_BYTES
        count, packed = lane.fitting(self._window.free, room - taken)
        if not count and lane.has_to_send:
            if operations.references or operations.groups:
                return -1
            self._refuse_too_large(lane, taken, room)
            return 0
        if not lane.is_introduced:
            lane.is_introduced = True
            operations.references.add(crdt=lane.reference, name=lane.name)
        if count:
            group = operations.groups.add(crdt=lane.reference)
            self.unsent -= lane.send(group, count, packed)
            self._references.use(lane)
            self._window.free -= count
            taken += count * _PACKED_BYTES if packed else group.ByteSize()
        else:  # another stream took its confirmation, and may have lost it
            self._to_confirm[lane] = None
        return taken

    def _refuse_too_large(self, lane: Lane, overhead: int, most: int) -> None:
        if lane.under_way < len(lane.sent):
            raise ProtocolFault("the node lowered the frame size limit of a resumed session")
        call = lane.fresh.popleft()
        self.unsent -= 1
        self._settle(lane)
        call.fail(self._endings.too_large(overhead + call.size(), most))

    def time_to_confirm(self) -> None:
        """What was answered is confirmed by the next frame, unless operations go along."""
        self._is_time_to_confirm = bool(self._to_confirm)

    def _confirm(self, operations: wire.Operations, room: int) -> None:
        while room > _CONFIRMATION_BYTES and self._to_confirm:
            lane, _ = self._to_confirm.popitem()
            if not lane.is_confirmed and lane.reference >= 0:
                operations.confirmations.add(crdt=lane.reference, confirmed=lane.confirm())
                room -= _CONFIRMATION_BYTES
        self._is_time_to_confirm = bool(self._to_confirm)

    def results(self, results: wire.Results, now: float) -> None:
        for group in results.groups:
            self._group_results(group, now)

    def _group_results(self, told: wire.GroupResults, now: float) -> None:
        lane = self._references.lane(told.crdt)
        counts, results = told.counts, told.results
        if told.first != lane.head or bool(counts) == bool(results):
            raise ProtocolFault(
                f"received {len(counts)} counts and {len(results)} results starting at operation"
                f" {told.first}, but expected operation {lane.head}"
            )
        patience = now + self._call_timeout
        for count in counts:
            lane.answered(True, patience).end(count)
            self._window.free += 1
        for index, result in enumerate(results, 1):
            if told.unfinished and index == len(results):
                call = lane.awaited()
                call.parts = [*(call.parts or ()), result]
                call.deadline = patience
                break
            self._answer(lane, result, patience)
            self._window.free += 1
        self._to_confirm[lane] = None
        self._settle(lane)

    def _answer(self, lane: Lane, result: wire.Result, patience: float) -> None:
        if not result.HasField("refusal"):
            call = lane.answered(True, patience)
            call.end(call.whole(result))
            return
        refusal = result.refusal
        call = lane.answered(refusal.applied, patience)
        call.parts = None
        call.fail(refused(refusal, call.changes))

    def delivered(self, report: wire.Delivered) -> None:
        lane = self._references.lane(report.crdt)
        awaited = lane.reports.pop(report.number, None)
        self._settle(lane)
        if awaited is not None:  # a report whose time is over is nobody's
            awaited[0](report)

    def expire(self, now: float, unsent: Callable[[], MisoError]) -> None:
        """Tells those whose time is over.

        :param unsent: why what was never sent ends
        """
        for lane in list(self._busy):
            for call in lane.sent:
                if call.deadline > now:
                    break
                if call.reply is not None:  # it stays, so that the numbers do
                    call.fail(self._endings.no_answer(call.changes, "the call timed out"))
            while lane.fresh and lane.fresh[0].deadline <= now:
                self.unsent -= 1
                lane.fresh.popleft().fail(unsent())
            for number, (report, until) in list(lane.reports.items()):
                if until <= now:
                    del lane.reports[number]
                    report(self._endings.not_reported())
            self._settle(lane)

    def _mark_ready(self, lane: Lane) -> None:
        if not lane.is_ready:
            lane.is_ready = True
            self._ready.append(lane)

    def _settle(self, lane: Lane) -> None:
        """Takes it from those with something to wait for, unless there still is something."""
        if not lane.is_busy:
            self._busy.pop(lane, None)
