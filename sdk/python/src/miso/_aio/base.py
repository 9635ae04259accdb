"""The base classes of the CRDTs."""

from __future__ import annotations

from collections.abc import AsyncIterator
from datetime import datetime, timedelta
from typing import Any

from .. import _ends as ends
from .._aio_calls import _Way
from .._conditions import Versioned, read_versioned
from .._durations import Duration
from .._places import Place
from .._scans import Pages
from ..elements import ANY, ElementType
from . import plans


class _Bound:
    __slots__ = ("_place", "_way")

    def __init__(self, way: _Way, place: Place) -> None:
        self._way = way
        self._place = place

    def __repr__(self) -> str:
        return repr(self._place)


class _Expiring[V](_Bound):
    """A CRDT that can expire.

    After its expiry time the CRDT reads on every node as if it had never been written, and all
    earlier writes are discarded. The next write creates a new CRDT without a TTL. If several nodes
    set an expiry time concurrently, the latest time wins. A field of a map expires with the map, or
    earlier if it has its own TTL. A field of a nested map cannot have its own TTL.
    """

    __slots__ = ()

    _of: ElementType[Any] = ANY

    async def expire_after(self, seconds: Duration) -> bool:
        """Sets the TTL, counted from when the node applies the operation.

        :param seconds: the TTL, in seconds or as a ``timedelta``
        :return: whether the CRDT existed; an expired CRDT is not revived
        """
        return await self._way.ask(self._place.expire(ends.after(seconds)))

    async def expire_at(self, moment: datetime) -> bool:
        """Sets the expiry time; returns whether the CRDT existed.

        :param moment: a timezone-aware time; if it is in the past, the CRDT expires immediately
        """
        return await self._way.ask(self._place.expire(ends.at(moment)))

    async def persist(self) -> bool:
        """Removes the TTL; returns whether the CRDT existed."""
        return await self._way.ask(self._place.expire(ends.NEVER))

    async def expires_at(self) -> datetime | None:
        """Returns the expiry time in UTC, or None if the CRDT has no TTL or does not exist."""
        return await self._way.ask(self._place.end())

    async def ttl(self) -> timedelta | None:
        """Returns the remaining time by this machine's clock, or None if there is no TTL."""
        return await self._way.ask(self._place.ttl())

    async def get_and_renew(self, ttl: Duration) -> V:
        """Returns the value, and sets the TTL in the same operation.

        An absent CRDT returns its empty value, and is not created.

        :param ttl: in seconds or as a ``timedelta``
        """
        value: V = await self._way.ask(self._place.renew(ends.after(ttl), self._of))
        return value

    async def versioned(self) -> Versioned[V]:
        """Returns the value together with its version, for ``require_unchanged`` of a batch.

        A map field has the version of its outermost map.
        """
        return await self._versioned(self._of)

    async def _versioned(self, of: ElementType[Any]) -> Versioned[Any]:
        place = self._place
        batch, collector = self._way.new_batch(place.crdt[0])
        read = read_versioned(collector, place, lambda told: place.kind.read(told, of))
        await plans.apply_batch(self._way.direct, batch)
        return read.result()


class _Typed[E, V](_Expiring[V]):
    __slots__ = ("_of",)

    def __init__(self, way: _Way, place: Place, of: ElementType[E]) -> None:
        super().__init__(way, place)
        self._of: ElementType[E] = of

    async def _value(self) -> V:
        kind, of = self._place.kind, self._of
        value: V = await self._way.ask(self._place.value(lambda told: kind.read(told, of)))
        return value


async def _scanned[E](way: _Way, scan: Pages[E]) -> AsyncIterator[E]:
    while (ask := scan.next()) is not None:
        for element in await way.ask(ask):
            yield element
