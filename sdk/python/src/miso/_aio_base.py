"""The base classes of the CRDTs in the asyncio API."""

from __future__ import annotations

import asyncio
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Callable
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from . import _ends as ends
from ._durations import Duration
from ._places import Ask, Place
from ._scans import Pages
from .elements import ANY, ElementType

if TYPE_CHECKING:
    from .aio import Watch

T = TypeVar("T")
E = TypeVar("E")
V = TypeVar("V")
_Complete = Callable[[], object]


class _Way(ABC):
    """How operations get to the node."""

    async def ask(self, ask: Ask[T]) -> T:
        return ask.answer(await self.send(ask))

    @abstractmethod
    def send(self, ask: Ask[Any]) -> asyncio.Future[Any]:
        """Queues an operation; returns the future of its undecoded result or its error."""

    @abstractmethod
    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]: ...


class _Bound:
    __slots__ = ("_place", "_way")

    def __init__(self, way: _Way, place: Place) -> None:
        self._way = way
        self._place = place

    def __repr__(self) -> str:
        return repr(self._place)


class _Expiring(_Bound, Generic[V]):
    __slots__ = ()

    _of: ElementType[Any] = ANY

    async def expire_after(self, seconds: Duration) -> bool:
        return await self._way.ask(self._place.expire(ends.after(seconds)))

    async def expire_at(self, moment: datetime) -> bool:
        return await self._way.ask(self._place.expire(ends.at(moment)))

    async def persist(self) -> bool:
        return await self._way.ask(self._place.expire(ends.NEVER))

    async def expires_at(self) -> datetime | None:
        return await self._way.ask(self._place.end())

    async def ttl(self) -> timedelta | None:
        return await self._way.ask(self._place.ttl())

    async def get_and_renew(self, ttl: Duration) -> V:
        value: V = await self._way.ask(self._place.renew(ends.after(ttl), self._of))
        return value


class _Typed(_Expiring[V], Generic[E, V]):
    __slots__ = ("_of",)

    def __init__(self, way: _Way, place: Place, of: ElementType[E]) -> None:
        super().__init__(way, place)
        self._of: ElementType[E] = of

    async def _value(self) -> V:
        kind, of = self._place.kind, self._of
        value: V = await self._way.ask(self._place.value(lambda told: kind.read(told, of)))
        return value


async def _scanned(way: _Way, scan: Pages[E]) -> AsyncIterator[E]:
    while (ask := scan.next()) is not None:
        for element in await way.ask(ask):
            yield element
