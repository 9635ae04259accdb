"""Sorted sets, lists, logs and HyperLogLogs."""

from __future__ import annotations

from collections.abc import AsyncIterator
from functools import partial

from .. import _collections as operations
from .._aio_calls import Watch, _Complete, _Way
from .._collections import SliceScan, end_of, slice_of
from .._items import (
    ItemReader,
    LogEntry,
    Page,
    ScoredMember,
    list_element,
    log_entry,
    scored_member,
)
from .._places import Place, read_count
from .._wire import session_pb2 as wire
from ..elements import ElementType
from .base import _scanned, _Typed


class _Sliced[E, T](_Typed[E, Page[T]]):
    """A sorted set, list or log. ``E`` is the type of an element, and ``T`` that of an item."""

    __slots__ = ()

    async def size(self) -> int:
        """Returns the number of elements, without reading them."""
        return await self._way.ask(self._place.size())

    async def value(self) -> Page[T]:
        """Returns one :class:`Page` of the content. Use ``scan`` for all of a large collection."""
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[Page[T]]:
        """Watches the result of :meth:`value`; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)

    def _items(self, read_item: ItemReader[T], wanted: wire.Slice) -> AsyncIterator[T]:
        return _scanned(self._way, SliceScan(self._place, self._of, read_item, wanted))


class SortedSet[E](_Sliced[E, ScoredMember[E]]):
    """A set of members that are ordered by a score, as for a leaderboard.

    A member is a str or bytes. Members with equal scores are ordered by their bytes.
    """

    __slots__ = ()

    async def put(self, member: E, score: float) -> bool:
        """Adds a member or replaces its score; returns whether it is new on this node."""
        return await self._way.ask(
            self._place.with_element(
                partial(operations.put, score=score), self._of, self._of._for_write(member)
            )
        )

    async def add(self, member: E, amount: float = 1) -> float:
        """Adds to the score of a member, which is 0 if it is absent; returns the new score."""
        return await self._way.ask(
            self._place.with_element(
                partial(operations.add_score, amount=amount), self._of, self._of._for_write(member)
            )
        )

    async def remove(self, member: E) -> bool:
        """Removes a member; returns whether this node had it."""
        return await self._way.ask(
            self._place.with_element(
                operations.remove_member, self._of, self._of.encode(member), every_form=True
            )
        )

    async def score(self, member: E) -> float | None:
        """Returns the score of a member, or None if it is absent."""
        return await self._way.ask(
            self._place.with_element(operations.score, self._of, self._of.encode(member))
        )

    async def rank(self, member: E) -> int | None:
        """Returns the position of a member, where 0 has the lowest score; None if it is absent."""
        return await self._way.ask(
            self._place.with_element(
                partial(operations.rank, reverse=False), self._of, self._of.encode(member)
            )
        )

    async def reverse_rank(self, member: E) -> int | None:
        """Returns the position of a member, where 0 has the highest score; None if it is absent."""
        return await self._way.ask(
            self._place.with_element(
                partial(operations.rank, reverse=True), self._of, self._of.encode(member)
            )
        )

    async def top(self, count: int) -> list[ScoredMember[E]]:
        """Returns up to ``count`` members with the highest scores, highest first."""
        return [item async for item in self._items(scored_member, end_of(count, reverse=True))]

    async def bottom(self, count: int) -> list[ScoredMember[E]]:
        """Returns up to ``count`` members with the lowest scores, lowest first."""
        return [item async for item in self._items(scored_member, end_of(count, reverse=False))]

    def scan(
        self,
        min_score: float | None = None,
        max_score: float | None = None,
        *,
        reverse: bool = False,
        limit: int | None = None,
    ) -> AsyncIterator[ScoredMember[E]]:
        """Iterates over the members from the lowest score, and fetches them page by page.

        A scan is not a snapshot: a member whose score changes may be skipped or returned twice.

        :param min_score: the inclusive lower bound
        :param max_score: the inclusive upper bound
        :param reverse: starts at the highest score
        :param limit: the maximum number of members
        """
        wanted = slice_of(reverse, limit, min_score=min_score, max_score=max_score)
        return self._items(scored_member, wanted)

    async def pop_min(self) -> ScoredMember[E] | None:
        """Removes and returns the member with the lowest score, if any.

        Nodes that pop concurrently can return the same member.
        """
        return await self._way.ask(operations.pop_member(self._place, self._of, last=False))

    async def pop_max(self) -> ScoredMember[E] | None:
        """Like :meth:`pop_min`, for the highest score."""
        return await self._way.ask(operations.pop_member(self._place, self._of, last=True))


class List[E](_Sliced[E, E]):
    """A double-ended queue. Concurrently pushed elements all stay, in one order on every node."""

    __slots__ = ()

    async def push_back(self, element: E) -> int:
        """Adds an element at the end, and returns the new length on this node."""
        plain = self._of._for_write(element)
        return await self._way.ask(self._place.push(plain, front=False))

    async def push_front(self, element: E) -> int:
        """Adds an element at the start, and returns the new length on this node."""
        plain = self._of._for_write(element)
        return await self._way.ask(self._place.push(plain, front=True))

    async def pop_front(self) -> E | None:
        """Removes and returns the first element, if any.

        Nodes that pop concurrently can return the same element.
        """
        return await self._way.ask(self._place.pop(self._of))

    async def pop_back(self) -> E | None:
        """Like :meth:`pop_front`, for the last element."""
        return await self._way.ask(self._place.pop(self._of, last=True))

    async def first(self, count: int) -> list[E]:
        """Returns up to ``count`` elements from the start."""
        return [item async for item in self._items(list_element, end_of(count, reverse=False))]

    async def last(self, count: int) -> list[E]:
        """Returns up to ``count`` elements from the end, in the order of the list."""
        return [item async for item in self._items(list_element, end_of(count, reverse=True))][::-1]

    def scan(self, *, reverse: bool = False, limit: int | None = None) -> AsyncIterator[E]:
        """Iterates over the elements, and fetches them page by page.

        Pages are found by position, so a push or pop at the end where the scan started can make it
        repeat or skip elements.
        """
        return self._items(list_element, slice_of(reverse, limit))


class Log[E](_Sliced[E, LogEntry[E]]):
    """A sequence of entries in the order of appending, which can be capped, as for a feed."""

    __slots__ = ("_max_length",)

    def __init__(self, way: _Way, place: Place, of: ElementType[E], max_length: int) -> None:
        super().__init__(way, place, of)
        self._max_length = operations.checked_max_length(max_length)

    async def append(self, element: E) -> str:
        """Appends an entry, removes the oldest ones beyond the cap, and returns the new id."""
        plain = self._of._for_write(element)
        return await self._way.ask(operations.append(self._place, plain, self._max_length))

    async def latest(self, count: int) -> list[LogEntry[E]]:
        """Returns up to ``count`` entries, newest first."""
        return [item async for item in self._items(log_entry, end_of(count, reverse=True))]

    def scan(
        self, after: str | None = None, *, reverse: bool = False, limit: int | None = None
    ) -> AsyncIterator[LogEntry[E]]:
        """Iterates over the entries from the oldest, and fetches them page by page.

        An entry that arrives late from another node can have an id that the scan has passed.

        :param after: starts behind this id, in the direction of the scan
        :param reverse: starts at the newest entry
        :param limit: the maximum number of entries
        """
        return self._items(log_entry, slice_of(reverse, limit, after=after))


class HyperLogLog[E](_Typed[E, int]):
    """Estimates the number of distinct elements in a fixed amount of memory."""

    __slots__ = ()

    async def add(self, element: E) -> None:
        """Counts an element. One that is added several times, on any nodes, counts once."""
        await self._way.ask(self._place.add_element(self._of.encode(element)))

    async def count(self) -> int:
        """Returns the estimate on this node, or 0 if nothing was added."""
        return await self._way.ask(self._place.value(read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        """Watches the estimate; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)
