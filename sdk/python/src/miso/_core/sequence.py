"""Numbers the operations of a session in one sequence, with one slot per operation in flight."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Iterable

from .._wire import session_pb2 as wire
from ..errors import MisoError
from .calls import Call, Report
from .encoding import group, operations_frame
from .rules import FATES, FRAME_BYTES, Endings, Event, Fate, ProtocolFault, Window, refused

#: For fewer results, parsing the frame a second time costs more than it saves.
_MIN_GROUPS_FOR_COLUMNS = 16


class Sequence:
    """The operations of a session whose node set ``Welcome.sequence``.

    Invariant: the slots of the numbered calls and the free slots together are 0 to n - 1.
    """

    def __init__(self, window: Window, endings: Endings, call_timeout: float) -> None:
        self._window = window
        self._endings = endings
        self._call_timeout = call_timeout
        #: Calls that have no number yet.
        self._queue: deque[Call] = deque()
        #: Unanswered calls that were sent on this stream, in the order of their numbers.
        self._in_flight: dict[int, Call] = {}
        #: Unanswered calls of an earlier stream, in order; all are later than those in flight.
        self._to_resend: deque[tuple[int, Call]] = deque()
        self._free_slots: list[int] = []
        #: The callback and the deadline of each awaited delivery report.
        self._reports: dict[int, tuple[Report, float]] = {}
        self._last_confirmed = 0
        self._is_confirmation_due = False
        #: The highest number that was assigned.
        self.last_number = 0
        #: True if the node stores results on disk, and so needs confirmations to discard them.
        self.needs_confirmations = False

    @property
    def unsent(self) -> int:
        return len(self._queue)

    @property
    def is_busy(self) -> bool:
        """Whether a result or a delivery report is outstanding."""
        return bool(self._in_flight or self._queue or self._to_resend or self._reports)

    @property
    def is_resending(self) -> bool:
        return bool(self._to_resend)

    @property
    def next_position(self) -> float:
        """The position of the next call to send on this stream. Later requests wait for it."""
        if self._to_resend:
            return self._to_resend[0][1].position
        return self._queue[0].position if self._queue else math.inf

    @property
    def has_to_confirm(self) -> bool:
        return self.needs_confirmations and self._last_confirmed < self._confirmed()

    def add(self, calls: Iterable[Call]) -> None:
        self._queue.extend(calls)

    def take_unsent(self) -> list[Call]:
        """Removes the calls that have no number, and returns them in order."""
        calls = list(self._queue)
        self._queue.clear()
        return calls

    def skip_to(self, last_number: int, in_flight: Call | None) -> None:
        """Accounts for calls that were sent in slot 0 while the sequence was idle.

        :param in_flight: the call with the last number, unless it has been answered
        """
        self.last_number = last_number
        self._free_slots.clear()
        if in_flight is not None:
            in_flight.slot = 0
            self._in_flight[last_number] = in_flight
            self._window.free -= 1

    def begin(self, limits: wire.Limits) -> None:
        """Starts a stream."""
        used = {call.slot for _, call in self._to_resend}
        highest = max(used, default=-1)
        if highest >= limits.unanswered:
            raise ProtocolFault("the node lowered the in-flight limit of a resumed session")
        self._free_slots = [slot for slot in range(highest, -1, -1) if slot not in used]

    def lost(self) -> None:
        """Ends a stream."""
        for call in self._in_flight.values():
            call.parts = None
        self._to_resend.extendleft(reversed(self._in_flight.items()))
        self._in_flight.clear()
        self._last_confirmed = 0
        reports, self._reports = self._reports, {}
        for report, _ in reports.values():  # the node tracks a delivery only for one stream
            report(self._endings.not_reported())

    def restart(self, reason: str) -> None:
        """Starts a new session between two streams: repeats reads, and fails sent writes."""
        reads = []
        for _, call in self._to_resend:
            if call.reply is None:
                continue
            if FATES[Event.NEW_SESSION, True, call.changes] is Fate.ASKED_ANEW:
                reads.append(call)
            else:
                call.fail(self._endings.no_answer(True, reason))
        self._to_resend.clear()
        self._queue.extendleft(reversed(reads))
        self.last_number = 0
        self.needs_confirmations = False

    def new_deadline(self, deadline: float) -> None:
        """Sets the deadline of the unsent calls."""
        for call in self._queue:
            call.deadline = deadline

    def time_to_confirm(self) -> None:
        """Confirms results in the next frame, even if that has no operations."""
        self._is_confirmation_due = self.has_to_confirm

    def next_frame(self, frame_bytes: int) -> bytes | None:
        if self._to_resend:
            groups = self._resent_groups(frame_bytes - FRAME_BYTES)
        elif self._queue:
            groups = self._new_groups(frame_bytes - FRAME_BYTES)
        else:
            groups = []
        if not groups and not (self._is_confirmation_due and self.has_to_confirm):
            return None
        self._window.free -= len(groups)
        self._is_confirmation_due = False
        if self.needs_confirmations:
            self._last_confirmed = self._confirmed()
        return operations_frame(b"".join(groups), self._last_confirmed)

    def _confirmed(self) -> int:
        """Returns the number up to which all results have arrived."""
        if self._in_flight:
            return next(iter(self._in_flight)) - 1
        return self._to_resend[0][0] - 1 if self._to_resend else self.last_number

    def _resent_groups(self, room: int) -> list[bytes]:
        groups: list[bytes] = []
        while self._to_resend:
            number, call = self._to_resend[0]
            encoded = group(call.slot, number, call.crdt, call.amount, call.operation)
            room -= len(encoded)
            if room < 0:
                if groups:
                    break
                raise ProtocolFault("the node lowered the frame size limit of a resumed session")
            self._to_resend.popleft()
            self._in_flight[number] = call
            groups.append(encoded)
        return groups

    def _new_groups(self, max_bytes: int) -> list[bytes]:
        queue, in_flight, free_slots = self._queue, self._in_flight, self._free_slots
        number, room = self.last_number, max_bytes
        max_number = number + self._window.free
        groups = []
        while queue and number < max_number:
            call = queue.popleft()
            slot = free_slots.pop() if free_slots else len(in_flight)
            encoded = group(slot, number + 1, call.crdt, call.amount, call.operation)
            size = len(encoded)
            if size > room:
                free_slots.append(slot)
                if size <= max_bytes:
                    queue.appendleft(call)
                    break
                call.fail(self._endings.too_large(size, max_bytes))
                continue
            room -= size
            number += 1
            call.slot = slot
            in_flight[number] = call
            groups.append(encoded)
        self.last_number = number
        return groups

    def results(self, results: wire.Results, now: float) -> None:
        groups = results.groups
        if (
            len(groups) >= _MIN_GROUPS_FOR_COLUMNS
            and groups[0].counts
            and self._take_counts(results)
        ):
            return
        in_flight, free_slots, window = self._in_flight, self._free_slots, self._window
        for received in groups:
            number = received.first
            call = in_flight.get(number)
            if call is None or call.slot != received.crdt:
                raise ProtocolFault(
                    f"received a result for operation {number} in slot {received.crdt},"
                    " which was not sent"
                )
            result: int | wire.Result | MisoError
            counts = received.counts
            if len(counts) == 1:
                result = counts[0]
            else:
                result = _only_result(received)
                if received.unfinished:
                    call.parts = [*(call.parts or ()), result]
                    call.deadline = now + self._call_timeout
                    continue
                if result.HasField("refusal"):
                    refusal = result.refusal
                    result = refused(refusal, call.changes)
                    if not refusal.applied:
                        call.fail(result)
                elif call.parts:
                    result = call.whole(result)
            del in_flight[number]
            free_slots.append(call.slot)
            window.free += 1
            if call.report is not None:
                deadline = now + self._call_timeout + call.report_timeout
                self._reports[number] = call.report, deadline
            reply = call.reply
            if reply is not None:
                call.reply = None
                call.told = result
                reply(result)

    def _take_counts(self, results: wire.Results) -> bool:
        """Completes the calls of a frame of counts, without creating an object for each group.

        Returns False and changes nothing if the frame has another result, is invalid, or belongs to
        a write with a delivery report. ``hatch_build.py`` defines ``ResultColumns``.
        """
        columns = wire.ResultColumns.FromString(results.SerializeToString()).groups
        numbers, in_flight = columns.first[:], self._in_flight
        if columns.results or not len(results.groups) == len({*numbers}) == len(columns.counts):
            return False
        calls = list(filter(None, map(in_flight.get, numbers)))
        slots = [call.slot for call in calls if call.report is None]
        # Slot 0 is the default value, so it is not encoded.
        if len(slots) != len(numbers) or list(filter(None, slots)) != columns.crdt[:]:
            return False
        self._free_slots += slots
        self._window.free += len(slots)
        for number, call, count in zip(numbers, calls, columns.counts[:], strict=True):
            del in_flight[number]
            reply = call.reply
            if reply is not None:
                call.reply = None
                call.told = count
                reply(count)
        return True

    def delivered(self, report: wire.Delivered) -> None:
        awaited = self._reports.pop(report.number, None)
        if awaited is not None:  # otherwise it has timed out
            awaited[0](report)

    def expire(self, now: float, unsent: Callable[[], MisoError]) -> None:
        """Fails the calls whose deadline has passed. A sent call keeps its slot until its result.

        :param unsent: creates the error for a call that was never sent
        """
        for call in (*self._in_flight.values(), *(call for _, call in self._to_resend)):
            if call.deadline <= now and call.reply is not None:
                call.fail(self._endings.no_answer(call.changes, "the call timed out"))
        while self._queue and self._queue[0].deadline <= now:
            self._queue.popleft().fail(unsent())
        for number, (report, deadline) in list(self._reports.items()):
            if deadline <= now:
                del self._reports[number]
                report(self._endings.not_reported())


def _only_result(received: wire.GroupResults) -> wire.Result:
    results = received.results
    if len(results) != 1:
        raise ProtocolFault(
            f"received {len(received.counts)} counts and {len(results)} results for the single"
            f" operation {received.first}"
        )
    return results[0]
