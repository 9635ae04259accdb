"""Sorted sets, lists, logs and HyperLogLogs of the asyncio API."""

from __future__ import annotations

from collections.abc import AsyncIterator
from typing import TYPE_CHECKING, TypeVar

from . import _collections as operations
from ._aio_base import _Complete, _scanned, _Typed, _Way
from ._collections import SliceScan, end_of, slice_of
from ._items import ItemReader, LogEntry, Page, ScoredMember, list_element, log_entry, scored_member
from ._places import Place, read_count
from ._wire import session_pb2 as wire
from .elements import ElementType

if TYPE_CHECKING:
    from .aio import Watch

E = TypeVar("E")
T = TypeVar("T")


class _Sliced(_Typed[E, Page[T]]):
    """A sorted set, list or log. ``E`` is the type of an element, and ``T`` that of an item."""

    __slots__ = ()

    async def size(self) -> int:
        return await self._way.ask(self._place.size())

    async def value(self) -> Page[T]:
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[Page[T]]:
        return self._way.watch(self._place, self._of, complete)

    def _items(self, read_item: ItemReader[T], wanted: wire.Slice) -> AsyncIterator[T]:
        return _scanned(self._way, SliceScan(self._place, self._of, read_item, wanted))


class SortedSet(_Sliced[E, ScoredMember[E]]):
    """A set of members that are ordered by a score, as for a leaderboard.

    A member is a str or bytes. Members with equal scores are ordered by their bytes.
    """

    __slots__ = ()

    async def put(self, member: E, score: float) -> bool:
        return await self._way.ask(operations.put(self._place, self._of._for_write(member), score))

    async def add(self, member: E, amount: float = 1) -> float:
        return await self._way.ask(
            operations.add_score(self._place, self._of._for_write(member), amount)
        )

    async def remove(self, member: E) -> bool:
        return await self._way.ask(operations.remove_member(self._place, self._of.encode(member)))

    async def score(self, member: E) -> float | None:
        return await self._way.ask(operations.score(self._place, self._of.encode(member)))

    async def rank(self, member: E) -> int | None:
        return await self._way.ask(
            operations.rank(self._place, self._of.encode(member), reverse=False)
        )

    async def reverse_rank(self, member: E) -> int | None:
        return await self._way.ask(
            operations.rank(self._place, self._of.encode(member), reverse=True)
        )

    async def top(self, count: int) -> list[ScoredMember[E]]:
        return [item async for item in self._items(scored_member, end_of(count, reverse=True))]

    async def bottom(self, count: int) -> list[ScoredMember[E]]:
        return [item async for item in self._items(scored_member, end_of(count, reverse=False))]

    def scan(
        self,
        min_score: float | None = None,
        max_score: float | None = None,
        *,
        reverse: bool = False,
        limit: int | None = None,
    ) -> AsyncIterator[ScoredMember[E]]:
        wanted = slice_of(reverse, limit, min_score=min_score, max_score=max_score)
        return self._items(scored_member, wanted)

    async def pop_min(self) -> ScoredMember[E] | None:
        return await self._way.ask(operations.pop_member(self._place, self._of, last=False))

    async def pop_max(self) -> ScoredMember[E] | None:
        return await self._way.ask(operations.pop_member(self._place, self._of, last=True))


class List(_Sliced[E, E]):
    """A double-ended queue. Concurrently pushed elements all stay, in one order on every node."""

    __slots__ = ()

    async def push_back(self, element: E) -> int:
        plain = self._of._for_write(element)
        return await self._way.ask(operations.push(self._place, plain, front=False))

    async def push_front(self, element: E) -> int:
        plain = self._of._for_write(element)
        return await self._way.ask(operations.push(self._place, plain, front=True))

    async def pop_front(self) -> E | None:
        return await self._way.ask(self._place.pop(self._of))

    async def pop_back(self) -> E | None:
        return await self._way.ask(self._place.pop(self._of, last=True))

    async def first(self, count: int) -> list[E]:
        return [item async for item in self._items(list_element, end_of(count, reverse=False))]

    async def last(self, count: int) -> list[E]:
        return [item async for item in self._items(list_element, end_of(count, reverse=True))][::-1]

    def scan(self, *, reverse: bool = False, limit: int | None = None) -> AsyncIterator[E]:
        return self._items(list_element, slice_of(reverse, limit))


class Log(_Sliced[E, LogEntry[E]]):
    """A sequence of entries in the order of appending, which can be capped, as for a feed."""

    __slots__ = ("_max_length",)

    def __init__(self, way: _Way, place: Place, of: ElementType[E], max_length: int) -> None:
        super().__init__(way, place, of)
        self._max_length = operations.checked_max_length(max_length)

    async def append(self, element: E) -> str:
        plain = self._of._for_write(element)
        return await self._way.ask(operations.append(self._place, plain, self._max_length))

    async def latest(self, count: int) -> list[LogEntry[E]]:
        return [item async for item in self._items(log_entry, end_of(count, reverse=True))]

    def scan(
        self, after: str | None = None, *, reverse: bool = False, limit: int | None = None
    ) -> AsyncIterator[LogEntry[E]]:
        return self._items(log_entry, slice_of(reverse, limit, after=after))


class HyperLogLog(_Typed[E, int]):
    """Estimates the number of distinct elements in a fixed amount of memory."""

    __slots__ = ()

    async def add(self, element: E) -> None:
        await self._way.ask(self._place.add_element(self._of.encode(element)))

    async def count(self) -> int:
        return await self._way.ask(self._place.value(read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        return self._way.watch(self._place, self._of, complete)
