"""Scans elements that may contain times. See ADR 0054."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ._scalars import MAX_SECONDS
from ._time_fields import MAX_TEXT, MIN_TEXT, TimeField, replaced, sort_key, sortable, time_fields
from .elements import ElementType, Plain, order

#: How far a local time can sort from its time: the largest offset, and omitted seconds.
_MAX_DISPLACEMENT_MS = (18 * 60 + 1) * 60_000

_MILLISECOND_LENGTH = len("2027-01-02T08:00:00.000")


class Interval(NamedTuple):
    """A half-open range of elements; None is unbounded."""

    first: Plain = None
    end: Plain = None
    #: True in the second pass.
    of_displaced: bool = False

    def above(self, bound: Plain) -> Interval:
        return self._replace(first=max(self.first, bound, key=order))  # None is the least

    def below(self, bound: Plain) -> Interval:
        return self._replace(end=bound if self.end is None else min(self.end, bound, key=order))

    def is_empty(self) -> bool:
        return self.end is not None and order(self.first) >= order(self.end)


class _Loaded(NamedTuple):
    key: tuple[Any, ...]
    stored: Plain
    times: list[TimeField]

    def bound(self, first_time: Plain) -> Plain:
        return replaced(self.stored, self.times[0].path, first_time, truncate=True)

    def widened(self, ms: int) -> Plain:
        return self.bound(sortable(self.times[0].ms + ms)) if self.times else self.stored

    def is_displaced(self) -> bool:
        return bool(self.times) and self.times[0].is_displaced


class _Unread(NamedTuple):
    """Invariant: the intervals of a pass are disjoint, and no element of one precedes its key."""

    key: tuple[Any, ...]
    interval: Interval


class TimeOrder:
    """Splits a range between numeric times and the strings that follow them, and merges pages.

    A second pass reads the elements whose first time is displaced.
    """

    def __init__(self, of: ElementType[Any], bounds: Interval, reverse: bool, limit: int) -> None:
        self._of = of
        self._reverse = reverse
        self._remaining = limit or math.inf
        self._first, self._end = (None if each is None else self._load(each) for each in bounds[:2])
        self._queue: list[_Loaded | _Unread] = []  # the next one is last
        parts = (part for each in _starting_at(self._first) for part in _ending_at(each, self._end))
        #: The intervals to read before the next element is known, last first. Empty at the end.
        self.wanted = [part for part in parts if not part.is_empty()]
        self._needs_second_pass = True

    def _start_second_pass_for(self, elements: Iterable[_Loaded | None]) -> None:
        """Starts it at the first time, because a scan without times does not need it."""
        if self._needs_second_pass and any(each and each.times for each in elements):
            self._needs_second_pass = False
            first = self._first.widened(-_MAX_DISPLACEMENT_MS) if self._first else None
            end = self._end.widened(_MAX_DISPLACEMENT_MS) if self._end else None
            self.wanted.append(Interval(first, end, of_displaced=True))

    def add_page(self, elements: list[Plain], next_: Plain, has_displaced: bool) -> list[Plain]:
        """Takes a page of the last wanted interval; returns the elements whose order is settled."""
        interval, loaded = self.wanted.pop(), [self._load(each) for each in elements]
        self._needs_second_pass &= has_displaced
        self._start_second_pass_for((self._first, self._end, *loaded))
        if next_ is not None:
            rest = interval.below(next_) if self._reverse else interval.above(next_)
            self._queue += self._split(rest, loaded[-1])
        own = (each for each in reversed(loaded) if each.is_displaced() == interval.of_displaced)
        self._queue += (each for each in own if self._is_selected(each))
        self._queue.sort(key=lambda each: each.key, reverse=not self._reverse)
        settled = []
        while self._queue and self._remaining and not self.wanted:
            head = self._queue.pop()
            if isinstance(head, _Loaded):
                settled.append(head.stored)
                self._remaining -= 1
            elif not head.interval.is_empty():
                self.wanted.append(head.interval)
        return settled

    def _load(self, stored: Plain) -> _Loaded:
        times = list(time_fields(stored, self._of._reread(stored)))
        return _Loaded(sort_key(stored, times), stored, times)

    def _is_selected(self, element: _Loaded) -> bool:
        first, end = self._first, self._end
        return (not first or first.key <= element.key) and (not end or element.key < end.key)

    def _split(self, rest: Interval, last: _Loaded) -> Iterator[_Unread]:
        """Splits the rest of an interval where the first time of the last element changes form."""
        if not last.times:
            yield _Unread(last.key, rest)
            return
        is_text = isinstance(last.times[0].stored, str)
        reached = order(last.bound(self._reached(last.times[0], rest)))
        start = order(last.bound(MAX_TEXT if self._reverse else MIN_TEXT))
        yield _Unread(start if is_text else reached, rest.below(last.bound(MIN_TEXT)))
        yield _Unread(reached if is_text else start, rest.above(last.bound(MIN_TEXT)))

    def _reached(self, last: TimeField, rest: Interval) -> str:
        """Returns a time that no unread time of a pass precedes, among those in the same form."""
        if last.is_displaced and not rest.of_displaced:
            return str(last.stored)[:_MILLISECOND_LENGTH] + ("~" if self._reverse else "")
        # The last element and an unread one can be displaced in opposite directions.
        margin_ms = (1 + last.is_displaced) * _MAX_DISPLACEMENT_MS if rest.of_displaced else 0
        return sortable(last.ms + (1 + margin_ms if self._reverse else -margin_ms))


def _starting_at(first: _Loaded | None) -> list[Interval]:
    """Returns the intervals for the elements from a bound on: seconds, milliseconds and strings."""
    if first is None or not first.times:
        return [Interval(first.stored if first else None)]
    ms = first.times[0].ms
    return [
        Interval(first.bound(min(ms / 1000, ms)), first.bound(MAX_SECONDS)),
        Interval(first.bound(max(ms, MAX_SECONDS)), first.bound(MIN_TEXT)),
        Interval(first.bound(sortable(ms))),
    ]


def _ending_at(whole: Interval, end: _Loaded | None) -> list[Interval]:
    """Returns the parts of an interval that can hold the elements before a bound."""
    if end is None or not end.times:
        return [whole.below(end.stored) if end else whole]
    ms = end.times[0].ms + 1
    return [
        whole.below(end.bound(min(ms / 1000, MAX_SECONDS))),
        whole.above(end.bound(MAX_SECONDS)).below(end.bound(ms)),
        whole.above(end.bound(MIN_TEXT)).below(end.bound(sortable(ms))),
    ]
