"""Sorted sets, lists, logs and HyperLogLogs in a batch or a pipeline.

A read of several items raises :class:`LimitExceeded` from ``result()`` if they exceed one page.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from . import _collections as operations
from ._batch_base import _Gathered
from ._collections import at_once, end_of
from ._items import ItemReader, LogEntry, ScoredMember, list_element, log_entry, scored_member
from ._places import Outcome, Place, read_count
from ._requests import Collector
from .elements import ElementType


class _Sliced(_Gathered):
    __slots__ = ()

    def size(self) -> Outcome[int]:
        return self._gathering.add(self._place.size())

    def _take[T](self, read_item: ItemReader[T], count: int, *, reverse: bool) -> Outcome[list[T]]:
        wanted = end_of(count, reverse=reverse)
        return self._gathering.add(at_once(self._place, self._of, read_item, wanted))


class BatchSortedSet(_Sliced):
    __slots__ = ()

    def put(self, member: Any, score: float) -> Outcome[bool]:
        return self._gathering.add(
            self._place.with_element(
                partial(operations.put, score=score), self._of, self._of._for_write(member)
            )
        )

    def add(self, member: Any, amount: float = 1) -> Outcome[float]:
        plain = self._of._for_write(member)
        return self._gathering.add(
            self._place.with_element(partial(operations.add_score, amount=amount), self._of, plain)
        )

    def remove(self, member: Any) -> Outcome[bool]:
        return self._gathering.add(
            self._place.with_element(
                operations.remove_member, self._of, self._of.encode(member), every_form=True
            )
        )

    def score(self, member: Any) -> Outcome[float | None]:
        return self._gathering.add(
            self._place.with_element(operations.score, self._of, self._of.encode(member))
        )

    def rank(self, member: Any) -> Outcome[int | None]:
        plain = self._of.encode(member)
        return self._gathering.add(
            self._place.with_element(partial(operations.rank, reverse=False), self._of, plain)
        )

    def reverse_rank(self, member: Any) -> Outcome[int | None]:
        plain = self._of.encode(member)
        return self._gathering.add(
            self._place.with_element(partial(operations.rank, reverse=True), self._of, plain)
        )

    def top(self, count: int) -> Outcome[list[ScoredMember[Any]]]:
        return self._take(scored_member, count, reverse=True)

    def bottom(self, count: int) -> Outcome[list[ScoredMember[Any]]]:
        return self._take(scored_member, count, reverse=False)

    def pop_min(self) -> Outcome[ScoredMember[Any] | None]:
        return self._gathering.add(operations.pop_member(self._place, self._of, last=False))

    def pop_max(self) -> Outcome[ScoredMember[Any] | None]:
        return self._gathering.add(operations.pop_member(self._place, self._of, last=True))


class BatchList(_Sliced):
    __slots__ = ()

    def push_back(self, element: Any) -> Outcome[int]:
        plain = self._of._for_write(element)
        return self._gathering.add(self._place.push(plain, front=False))

    def push_front(self, element: Any) -> Outcome[int]:
        plain = self._of._for_write(element)
        return self._gathering.add(self._place.push(plain, front=True))

    def pop_front(self) -> Outcome[Any]:
        return self._gathering.add(self._place.pop(self._of))

    def pop_back(self) -> Outcome[Any]:
        return self._gathering.add(self._place.pop(self._of, last=True))

    def first(self, count: int) -> Outcome[list[Any]]:
        return self._take(list_element, count, reverse=False)

    def last(self, count: int) -> Outcome[list[Any]]:
        wanted = end_of(count, reverse=True)
        ask = at_once(self._place, self._of, list_element, wanted, backwards=True)
        return self._gathering.add(ask)


class BatchLog(_Sliced):
    __slots__ = ("_max_length",)

    def __init__(
        self, gathering: Collector, place: Place, of: ElementType[Any], max_length: int
    ) -> None:
        super().__init__(gathering, place, of)
        self._max_length = operations.checked_max_length(max_length)

    def append(self, element: Any) -> Outcome[str]:
        plain = self._of._for_write(element)
        return self._gathering.add(operations.append(self._place, plain, self._max_length))

    def latest(self, count: int) -> Outcome[list[LogEntry[Any]]]:
        return self._take(log_entry, count, reverse=True)


class BatchHyperLogLog(_Gathered):
    __slots__ = ()

    def add(self, element: Any) -> Outcome[None]:
        return self._gathering.add(self._place.add_element(self._of.encode(element)))

    def count(self) -> Outcome[int]:
        return self._gathering.add(self._place.value(read_count))
