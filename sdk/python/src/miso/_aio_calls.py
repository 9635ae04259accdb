"""How the asyncio API sends its calls, and waits for results and watched values."""

from __future__ import annotations

import asyncio
import itertools
import weakref
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AbstractAsyncContextManager
from functools import partial
from types import TracebackType
from typing import Any

from . import _lasting as lasting
from . import _listings as listings
from . import _requests as requests
from ._aio import plans
from ._core.watches import Watching
from ._feeds import INHERITED, Feed, Mark, ObjectFeed, value_feed, watching_object, watching_value
from ._looped import Connection, LoopedSession, Wakeup
from ._pipelines import Execution, TtlCollector
from ._places import Ask, Place
from ._queries import MatchChange, MatchFeed
from ._wire import session_pb2 as wire
from .elements import ElementType
from .errors import MisoError
from .results import (
    Change,
    DeliveryReport,
)

_Complete = Callable[[], object]


class Watch[T](AsyncIterator[T], AbstractAsyncContextManager["Watch[T]"]):
    """An async iterator over the values of a watch. Close it, or use it with ``async with``."""

    def __init__(
        self, session: LoopedSession, ready: Wakeup, feed: Feed[T], watching: Watching
    ) -> None:
        self._session = session  # keeps it open
        self._connection = session.connection()
        self._ready = ready
        self._feed = feed
        self._number = watching.watch.watch
        weakref.finalize(self, self._connection.unwatch, self._number).atexit = False
        self._connection.hand(watching)

    async def __anext__(self) -> T:
        if self._connection.is_inherited():
            raise RuntimeError(INHERITED)
        while True:
            value = self._feed.take()
            if value.__class__ is not Mark:  # not a call, after which a signal could drop the value
                return value  # type: ignore[return-value]
            if value is Mark.OVER:
                raise StopAsyncIteration
            await self._connection.wait(self._ready)

    def close(self) -> None:
        """Ends the watch, and the iteration in any task that is waiting for a value."""
        if not self._connection.is_inherited():
            self._feed.close()
            self._connection.unwatch(self._number)

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


class _Way(ABC):
    """How operations get to the node."""

    @property
    @abstractmethod
    def direct(self) -> _Direct:
        """The way to the same node without a TTL or a delivery."""

    @abstractmethod
    def new_batch(self, object_id: str) -> requests.NewBatch:
        """Starts a batch with this way's TTL and delivery."""

    async def ask[T](self, ask: Ask[T]) -> T:
        if ask.is_planned:
            return await plans.perform(self, ask)
        return ask.answer(await self.send(ask))

    @abstractmethod
    def send(self, ask: Ask[Any]) -> asyncio.Future[Any]:
        """Queues an operation; returns the future of its undecoded result or its error."""

    @abstractmethod
    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]: ...


class _Direct(_Way):
    """Sends operations to the node unchanged."""

    _numbers = itertools.count(1)

    def __init__(self, session: LoopedSession) -> None:
        self.session = session

    @property
    def direct(self) -> _Direct:
        return self

    @property
    def finds_variants(self) -> bool:
        return self.session.connection().finds_variants

    def new_batch(self, object_id: str) -> requests.NewBatch:
        batch = requests.Gathering(object_id)
        return batch, batch

    def send(self, ask: Ask[Any]) -> asyncio.Future[Any]:
        return self.session.connection().send(ask)

    async def ask_all[T](self, asks: Sequence[Ask[T]]) -> Sequence[T]:
        return await asyncio.gather(*map(self.ask, asks))

    async def execute(self, asks: list[Ask[Any]]) -> MisoError | None:
        """Sends operations as a pipeline, and returns the first error."""
        execution = Execution(asks, self.session.settings)
        try:
            for window in execution.windows():
                await self.session.connection().send_all(partial(execution.start, window))
        except BaseException as error:
            execution.abort(f"it was interrupted by {error!r}")
            raise
        return execution.error

    async def inquire[T](self, inquiry: requests.Inquiry[T]) -> T:
        return inquiry.answer(await self.session.connection().ask(inquiry))

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        ready = Wakeup()
        feed = value_feed(place, of, ready, complete, changes)
        return Watch(self.session, ready, feed, watching_value(next(self._numbers), place, feed))

    async def pages[T](self, listing: listings.Listing[T]) -> AsyncIterator[T]:
        while (inquiry := listing.next(self.session.settings.call_timeout)) is not None:
            for item in await self.inquire(inquiry):
                yield item

    def watch_query[T](
        self, query: wire.QueryRequest, of: ElementType[T], complete: _Complete | None
    ) -> Watch[MatchChange[T]]:
        ready = Wakeup()
        feed = MatchFeed(of, ready, complete)
        watching = Watching(wire.Watch(watch=next(self._numbers), query=query), feed)
        return Watch(self.session, ready, feed, watching)

    def watch_object(
        self, object_id: str, prefix: str, complete: _Complete | None
    ) -> Watch[Change]:
        ready = Wakeup()
        feed = ObjectFeed(ready, complete)
        watching = watching_object(next(self._numbers), object_id, prefix, feed)
        return Watch(self.session, ready, feed, watching)


class _Renewing(_Way):
    """Adds a TTL to each write."""

    def __init__(self, way: _Way, renewal: lasting.Renewal) -> None:
        self._way = way
        self._renewal = renewal

    @property
    def direct(self) -> _Direct:
        return self._way.direct

    def new_batch(self, object_id: str) -> requests.NewBatch:
        batch, collector = self._way.new_batch(object_id)
        return batch, TtlCollector(collector, self._renewal)

    def send(self, ask: Ask[Any]) -> asyncio.Future[Any]:
        self._renewal.ask(ask)
        return self._way.send(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._way.watch(place, of, complete, changes)


class _Report:
    """The delivery report of one change. It survives cancelled waits and closed event loops."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._arrived = Wakeup()
        self._told: wire.Delivered | MisoError | None = None

    def __call__(self, told: wire.Delivered | MisoError) -> None:
        self._told = told
        self._arrived()

    async def wait(self) -> wire.Delivered | MisoError:
        while self._told is None:
            if self._connection.is_over():
                return requests.report_lost()
            await self._connection.wait(self._arrived)
        return self._told


class _Delivering(_Way):
    """Requests a delivery report for each write."""

    def __init__(self, direct: _Direct, reporting: requests.Reporting) -> None:
        self._direct = direct
        self.reporting = reporting
        self._reports: list[_Report] = []

    @property
    def direct(self) -> _Direct:
        return self._direct

    def send(self, ask: Ask[Any]) -> asyncio.Future[Any]:
        if ask.changes:
            self.reporting.ask(ask)
            report = ask.report = _Report(self.direct.session.connection())
            self._reports.append(report)
        return self.direct.send(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self.direct.watch(place, of, complete, changes)

    def new_batch(self, object_id: str) -> requests.NewBatch:
        batch = requests.Gathering(object_id, self.reporting)
        return batch, batch

    async def report(self) -> DeliveryReport:
        return self.reporting.combined([await each.wait() for each in self._reports])
