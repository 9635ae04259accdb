"""The asyncio API: every method that calls the node is a coroutine.

::

    async with miso.aio.connect("visits") as node:
        total = node.stateful_object().pn_counter("total")
        await total.add(5)

The methods behave like those of the same name in :mod:`miso`, which documents them. An operation is
sent when it is awaited. If its task is cancelled, the operation may still be applied.
"""

from __future__ import annotations

import asyncio
import itertools
import weakref
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Generator, Sequence
from contextlib import AbstractAsyncContextManager
from datetime import datetime
from functools import partial
from hashlib import sha256
from types import TracebackType
from typing import TYPE_CHECKING, Any, Generic, TypeVar, overload

from . import _ends as ends
from . import _lasting as lasting
from . import _listings as listings
from . import _places as places
from . import _requests as requests
from ._aio_base import _Complete, _Expiring, _scanned, _Typed, _Way
from ._aio_collections import HyperLogLog as HyperLogLog
from ._aio_collections import List as List
from ._aio_collections import Log as Log
from ._aio_collections import SortedSet as SortedSet
from ._core.watches import Watching
from ._durations import Duration
from ._feeds import INHERITED, Feed, Mark, ObjectFeed, value_feed, watching_object, watching_value
from ._looped import Connection, LoopedSession, Wakeup
from ._pipelines import Execution
from ._places import Ask, Kind, Place
from ._scans import Scan
from ._settings import Options, named, settings
from ._wire import session_pb2 as wire
from .batches import BatchCrdts, PipelineObjects
from .elements import ANY, Elements, ElementType, element_type
from .errors import InsufficientRights, MisoError
from .results import (
    Change,
    CrdtEntry,
    DeliveryReport,
    MapChange,
    MapValue,
    SetChange,
    SyncResult,
    SyncScope,
)

if TYPE_CHECKING:
    from typing_extensions import Unpack

T = TypeVar("T")
E = TypeVar("E")
K = TypeVar("K")
V = TypeVar("V")


class Watch(AsyncIterator[T], AbstractAsyncContextManager["Watch[T]"]):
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


class _Counter(_Expiring[int]):
    __slots__ = ()

    async def add(self, amount: int = 1) -> int:
        way, ask = self._way, self._place.add(amount)
        # With many calls in flight, each object that outlives the wait costs cache misses and
        # collections. So this releases the counter, and does not create the coroutine of way.ask.
        del self
        return ask.answer(await way.send(ask))

    async def value(self) -> int:
        return await self._way.ask(self._place.value(places.read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        return self._way.watch(self._place, ANY, complete)


class GCounter(_Counter):
    """A grow-only counter."""

    __slots__ = ()


class PNCounter(_Counter):
    """A counter that can be incremented and decremented."""

    __slots__ = ()

    async def subtract(self, amount: int = 1) -> int:
        return await self._way.ask(self._place.subtract(amount))


class BoundedCounter(PNCounter):
    """A counter that refuses to go below 0, even during a network partition."""

    __slots__ = ()

    async def try_subtract(self, amount: int = 1) -> bool:
        try:
            await self.subtract(amount)
        except InsufficientRights:
            return False
        return True

    async def rights(self) -> int:
        return await self._way.ask(self._place.rights())

    async def transfer(self, node_id: str, amount: int) -> None:
        await self._way.ask(self._place.transfer(node_id, amount))

    async def spread(self) -> int:
        return await self._way.ask(self._place.spread(continuously=False))

    async def spread_continuously(self) -> int:
        return await self._way.ask(self._place.spread(continuously=True))

    async def stop_spreading(self) -> None:
        await self._way.ask(self._place.stop_spreading())


class GSet(_Typed[E, Elements[E]]):
    """A grow-only set."""

    __slots__ = ()

    async def add(self, element: E) -> None:
        await self._way.ask(self._place.add_element(self._of._for_write(element)))

    async def add_if_absent(self, element: E) -> bool:
        return await self._way.ask(self._place.add_if_absent(self._of._for_write(element)))

    async def contains(self, element: E) -> bool:
        return await self._way.ask(self._place.contains(self._of.encode(element)))

    async def size(self) -> int:
        return await self._way.ask(self._place.size())

    async def value(self) -> Elements[E]:
        return await self._value()

    def scan(
        self,
        from_: E | None = None,
        until: E | None = None,
        *,
        starting_with: str = "",
        reverse: bool = False,
        limit: int | None = None,
    ) -> AsyncIterator[E]:
        scan = Scan(self._place, self._of, from_, until, starting_with, reverse, limit)
        return _scanned(self._way, scan)

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[SetChange[E]]:
        return self._way.watch(self._place, self._of, complete, changes=True)


class ORSet(GSet[E]):
    """A set in which an addition wins over a concurrent removal."""

    __slots__ = ()

    async def remove(self, element: E) -> None:
        await self._way.ask(self._place.remove_element(self._of.encode(element)))

    async def pop(self) -> E | None:
        return await self._way.ask(self._place.pop(self._of))


class RWSet(ORSet[E]):
    """A set in which a removal wins over a concurrent addition."""

    __slots__ = ()


class _Register(_Typed[E, V]):
    __slots__ = ()

    async def assign_if_absent(self, value: E) -> bool:
        return await self._way.ask(self._place.assign_if_absent(self._of._for_write(value)))


class MVRegister(_Register[E, Elements[E]]):
    """A multi-value register, which keeps all values that were assigned concurrently."""

    __slots__ = ()

    async def assign(self, value: E) -> None:
        await self._way.ask(self._place.assign(self._of._for_write(value)))

    async def value(self) -> Elements[E]:
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        return self._way.watch(self._place, self._of, complete)


class LWWRegister(_Register[E, E | None]):
    """A last-writer-wins register: the latest assignment wins, by the clocks of the nodes."""

    __slots__ = ()

    async def assign(self, value: E) -> None:
        await self._way.ask(self._place.assign(self._of._for_write(value)))

    async def value(self) -> E | None:
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[E | None]:
        return self._way.watch(self._place, self._of, complete)


class MaxRegister(LWWRegister[E]):
    """A register that keeps the greatest value ever assigned."""

    __slots__ = ()


class MinRegister(LWWRegister[E]):
    """A register that keeps the smallest value ever assigned."""

    __slots__ = ()


class EWFlag(_Expiring[bool]):
    """An enable-wins flag: True wins over a concurrent False."""

    __slots__ = ()

    async def assign(self, enabled: bool) -> None:
        await self._way.ask(self._place.enable(enabled))

    async def value(self) -> bool:
        return await self._way.ask(self._place.value(lambda told: told.flag))

    def watch(self, complete: _Complete | None = None) -> Watch[bool]:
        return self._way.watch(self._place, ANY, complete)


class DWFlag(EWFlag):
    """A disable-wins flag: False wins over a concurrent True."""

    __slots__ = ()


class Crdts(ABC, Generic[K]):
    """Gives access to CRDTs by name in an object, or by key in a map."""

    _way: _Way

    @abstractmethod
    def _at(self, key: K, kind: Kind) -> Place: ...

    def g_counter(self, key: K) -> GCounter:
        return GCounter(self._way, self._at(key, places.G_COUNTER))

    def pn_counter(self, key: K) -> PNCounter:
        return PNCounter(self._way, self._at(key, places.PN_COUNTER))

    @overload
    def g_set(self, key: K) -> GSet[Any]: ...
    @overload
    def g_set(self, key: K, of: type[E] | ElementType[E]) -> GSet[E]: ...
    def g_set(self, key: K, of: Any = None) -> GSet[Any]:
        return GSet(self._way, self._at(key, places.G_SET), element_type(of))

    @overload
    def or_set(self, key: K) -> ORSet[Any]: ...
    @overload
    def or_set(self, key: K, of: type[E] | ElementType[E]) -> ORSet[E]: ...
    def or_set(self, key: K, of: Any = None) -> ORSet[Any]:
        return ORSet(self._way, self._at(key, places.OR_SET), element_type(of))

    @overload
    def rw_set(self, key: K) -> RWSet[Any]: ...
    @overload
    def rw_set(self, key: K, of: type[E] | ElementType[E]) -> RWSet[E]: ...
    def rw_set(self, key: K, of: Any = None) -> RWSet[Any]:
        return RWSet(self._way, self._at(key, places.RW_SET), element_type(of))

    @overload
    def mv_register(self, key: K) -> MVRegister[Any]: ...
    @overload
    def mv_register(self, key: K, of: type[E] | ElementType[E]) -> MVRegister[E]: ...
    def mv_register(self, key: K, of: Any = None) -> MVRegister[Any]:
        return MVRegister(self._way, self._at(key, places.MV_REGISTER), element_type(of))

    @overload
    def lww_register(self, key: K) -> LWWRegister[Any]: ...
    @overload
    def lww_register(self, key: K, of: type[E] | ElementType[E]) -> LWWRegister[E]: ...
    def lww_register(self, key: K, of: Any = None) -> LWWRegister[Any]:
        return LWWRegister(self._way, self._at(key, places.LWW_REGISTER), element_type(of))

    @overload
    def max_register(self, key: K) -> MaxRegister[Any]: ...
    @overload
    def max_register(self, key: K, of: type[E] | ElementType[E]) -> MaxRegister[E]: ...
    def max_register(self, key: K, of: Any = None) -> MaxRegister[Any]:
        return MaxRegister(self._way, self._at(key, places.MAX_REGISTER), element_type(of))

    @overload
    def min_register(self, key: K) -> MinRegister[Any]: ...
    @overload
    def min_register(self, key: K, of: type[E] | ElementType[E]) -> MinRegister[E]: ...
    def min_register(self, key: K, of: Any = None) -> MinRegister[Any]:
        return MinRegister(self._way, self._at(key, places.MIN_REGISTER), element_type(of))

    def ew_flag(self, key: K) -> EWFlag:
        return EWFlag(self._way, self._at(key, places.EW_FLAG))

    def dw_flag(self, key: K) -> DWFlag:
        return DWFlag(self._way, self._at(key, places.DW_FLAG))

    @overload
    def or_map(self, key: K) -> ORMap[Any]: ...
    @overload
    def or_map(self, key: K, of: type[E] | ElementType[E]) -> ORMap[E]: ...
    def or_map(self, key: K, of: Any = None) -> ORMap[Any]:
        return ORMap(self._way, self._at(key, places.OR_MAP), element_type(of))


class ORMap(_Typed[K, MapValue[K]], Crdts[K]):
    """A map from keys to counters (except bounded ones), sets, registers, flags and maps."""

    def _at(self, key: K, kind: Kind) -> Place:
        return self._place.field(self._of._for_write(key), kind)

    def with_ttl(self, ttl: Duration) -> Crdts[K]:
        return ORMap(self._way, self._place.lasting(ends.after(ttl)), self._of)

    def lasting(self, seconds: Duration) -> Crdts[K]:
        """Alias of :meth:`with_ttl`."""
        return self.with_ttl(seconds)

    async def remove(self, key: K) -> None:
        await self._way.ask(self._place.remove_key(self._of.encode(key)))

    async def contains(self, key: K) -> bool:
        return await self._way.ask(self._place.contains(self._of.encode(key)))

    async def size(self) -> int:
        return await self._way.ask(self._place.size())

    async def keys(self) -> Elements[K]:
        return (await self.value()).elements()

    def scan_keys(
        self,
        from_: K | None = None,
        until: K | None = None,
        *,
        starting_with: str = "",
        reverse: bool = False,
        limit: int | None = None,
    ) -> AsyncIterator[K]:
        scan = Scan(self._place, self._of, from_, until, starting_with, reverse, limit)
        return _scanned(self._way, scan)

    async def value(self) -> MapValue[K]:
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[MapValue[K]]:
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[MapChange[K]]:
        return self._way.watch(self._place, self._of, complete, changes=True)


class _Named(Crdts[str]):
    def __init__(self, way: _Way, object_id: str) -> None:
        self._way = way
        self._object_id = object_id

    def _at(self, key: str, kind: Kind) -> Place:
        return Place((self._object_id, named("name", key), kind.type), kind)

    def bounded_counter(self, key: str) -> BoundedCounter:
        return BoundedCounter(self._way, self._at(key, places.BOUNDED_COUNTER))

    @overload
    def sorted_set(self, key: str) -> SortedSet[Any]: ...
    @overload
    def sorted_set(self, key: str, of: type[E] | ElementType[E]) -> SortedSet[E]: ...
    def sorted_set(self, key: str, of: Any = None) -> SortedSet[Any]:
        return SortedSet(self._way, self._at(key, places.SORTED_SET), element_type(of))

    @overload
    def list_(self, key: str) -> List[Any]: ...
    @overload
    def list_(self, key: str, of: type[E] | ElementType[E]) -> List[E]: ...
    def list_(self, key: str, of: Any = None) -> List[Any]:
        return List(self._way, self._at(key, places.LIST), element_type(of))

    @overload
    def log(self, key: str, max_length: int = 0) -> Log[Any]: ...
    @overload
    def log(self, key: str, max_length: int, of: type[E] | ElementType[E]) -> Log[E]: ...
    @overload
    def log(self, key: str, *, of: type[E] | ElementType[E]) -> Log[E]: ...
    def log(self, key: str, max_length: int = 0, of: Any = None) -> Log[Any]:
        return Log(self._way, self._at(key, places.LOG), element_type(of), max_length)

    @overload
    def hyper_log_log(self, key: str) -> HyperLogLog[Any]: ...
    @overload
    def hyper_log_log(self, key: str, of: type[E] | ElementType[E]) -> HyperLogLog[E]: ...
    def hyper_log_log(self, key: str, of: Any = None) -> HyperLogLog[Any]:
        return HyperLogLog(self._way, self._at(key, places.HYPER_LOG_LOG), element_type(of))


class WithTtl(_Named):
    """A view of an object in which every write also sets the TTL of the CRDT that it changes."""

    def __init__(self, direct: _Direct, object_id: str, renewal: lasting.Renewal) -> None:
        super().__init__(_Renewing(direct, renewal), object_id)
        self._direct = direct
        self._renewal = renewal

    def with_ttl(self, ttl: Duration) -> WithTtl:
        return WithTtl(self._direct, self._object_id, lasting.Renewal(ttl))

    def batch(self) -> Batch:
        return Batch(self._direct, self._object_id, self._renewal)

    def delivery(
        self, nodes: int | None = None, timeout: Duration = 5.0, *, scope: SyncScope = "site"
    ) -> Delivery:
        way = _Delivering(self._direct, requests.Reporting(nodes, timeout, scope))
        return Delivery(way, self._object_id, self._renewal)


#: Alias of :class:`WithTtl`.
Lasting = WithTtl


class Delivery(_Named):
    """A view of an object whose writes are replicated immediately; see :meth:`report`."""

    def __init__(
        self, way: _Delivering, object_id: str, renewal: lasting.Renewal | None = None
    ) -> None:
        super().__init__(way if renewal is None else _Renewing(way, renewal), object_id)
        self._delivering = way
        self._renewal = renewal

    def with_ttl(self, ttl: Duration) -> Delivery:
        return Delivery(self._delivering, self._object_id, lasting.Renewal(ttl))

    def batch(self) -> Batch:
        way = self._delivering
        return Batch(way.direct, self._object_id, self._renewal, way.reporting)

    async def report(self) -> DeliveryReport:
        return await self._delivering.report()


class Batch(BatchCrdts, AbstractAsyncContextManager["Batch"]):
    """Collects operations on one object, and applies them atomically after ``async with``."""

    def __init__(
        self,
        direct: _Direct,
        object_id: str,
        renewal: lasting.Renewal | None = None,
        reporting: requests.Reporting | None = None,
    ) -> None:
        super().__init__(object_id, renewal, reporting)
        self._direct = direct

    async def apply(self) -> None:
        inquiry = self._batch.inquiry(self._direct.session.settings.call_timeout)
        if inquiry is None:
            return
        try:
            await self._direct.inquire(inquiry)
        except BaseException as error:
            self._batch.fail(error)
            raise

    async def report(self) -> DeliveryReport:
        return self._batch.report()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            await self.apply()


class Pipeline(PipelineObjects, AbstractAsyncContextManager["Pipeline"]):
    """Queues operations on any objects, and sends them together after ``async with``."""

    def __init__(self, session: LoopedSession, raise_on_error: bool) -> None:
        super().__init__()
        self._session = session
        self._raise_on_error = raise_on_error

    async def execute(self) -> None:
        execution = Execution(self._queue.take(), self._session.settings)
        try:
            for window in execution.windows():
                await self._session.connection().send_all(partial(execution.start, window))
        except BaseException as error:
            execution.abort(f"it was interrupted by {error!r}")
            raise
        if self._raise_on_error and execution.error is not None:
            raise execution.error

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            await self.execute()
        else:
            self._queue.take()


class StatefulObject(_Named):
    """A named group of CRDTs that belongs to one function."""

    _way: _Direct

    @property
    def id(self) -> str:
        return self._object_id or sha256(self.function.encode()).hexdigest()

    @property
    def function(self) -> str:
        return self._way.session.settings.function

    @property
    def _timeout(self) -> float:
        return self._way.session.settings.call_timeout

    async def delete_crdt(self, name: str) -> bool:
        named("name", name)
        return await self._way.inquire(requests.delete_name(self._object_id, name, self._timeout))

    async def delete(self) -> int:
        return await self._way.inquire(requests.delete_object(self._object_id, self._timeout))

    async def list(self) -> Sequence[CrdtEntry]:
        return await self._way.inquire(requests.list_object(self._object_id, self._timeout))

    def scan_names(self, prefix: str = "") -> AsyncIterator[CrdtEntry]:
        return self._way.pages(listings.names(self._object_id, prefix))

    def with_ttl(self, ttl: Duration) -> WithTtl:
        return WithTtl(self._way, self._object_id, lasting.Renewal(ttl))

    def lasting(self, seconds: Duration) -> WithTtl:
        """Alias of :meth:`with_ttl`."""
        return self.with_ttl(seconds)

    async def expire_after(self, seconds: Duration) -> int:
        return await self._expire(ends.after(seconds))

    async def expire_at(self, moment: datetime) -> int:
        return await self._expire(ends.at(moment))

    async def persist(self) -> int:
        return await self._expire(ends.NEVER)

    async def expires_at(self) -> datetime | None:
        asks = lasting.all_ends(self._object_id, await self.list())
        return lasting.latest(await self._way.ask_all(asks))

    async def _expire(self, end: bytes) -> int:
        asks = lasting.all_over(self._object_id, await self.list(), end)
        return sum(await self._way.ask_all(asks))

    async def sync(self, timeout: Duration = 5.0, *, scope: SyncScope = "site") -> SyncResult:
        return await self._way.inquire(
            requests.sync(self._object_id, timeout, scope, self._timeout)
        )

    async def register(self) -> bool:
        return await self._way.inquire(requests.register(self._timeout))

    async def unregister(self) -> bool:
        return await self._way.inquire(requests.unregister(self._timeout))

    def batch(self) -> Batch:
        return Batch(self._way, self._object_id)

    def delivery(
        self, nodes: int | None = None, timeout: Duration = 5.0, *, scope: SyncScope = "site"
    ) -> Delivery:
        way = _Delivering(self._way, requests.Reporting(nodes, timeout, scope))
        return Delivery(way, self._object_id)

    def watch(self, prefix: str = "", complete: _Complete | None = None) -> Watch[Change]:
        return self._way.watch_object(self._object_id, prefix, complete)


class Miso:
    """A session with the local daemon that runs on the event loop of its callers.

    It connects on the first call. If that event loop is closed, as at the end of ``asyncio.run``,
    the session continues on the next one. A forked child process opens its own session.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        self._session = LoopedSession(settings(function, options))
        self._way = _Direct(self._session)

    def stateful_object(self, id: str = "") -> StatefulObject:
        return StatefulObject(self._way, "" if id in ("", None) else named("object_id", id))

    def scan_objects(self, prefix: str = "") -> AsyncIterator[str]:
        return self._way.pages(listings.objects(prefix))

    def pipeline(self, *, raise_on_error: bool = True) -> Pipeline:
        return Pipeline(self._session, raise_on_error)

    async def connect(self) -> None:
        await self._session.connect()

    async def close(self) -> None:
        await self._session.close()

    async def __aenter__(self) -> Miso:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()


class connect(AbstractAsyncContextManager[Miso]):  # noqa: N801 - used as a function
    """Connects to the local daemon. Await it, or use it with ``async with``.

    See :func:`miso.connect`.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        self._miso = Miso(function, **options)

    async def _connect(self) -> Miso:
        try:
            await self._miso.connect()
        except BaseException:
            await self._miso.close()
            raise
        return self._miso

    def __await__(self) -> Generator[Any, None, Miso]:
        return self._connect().__await__()

    async def __aenter__(self) -> Miso:
        return await self._connect()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self._miso.close()


class _Direct(_Way):
    """To the node, one operation at a time."""

    _numbers = itertools.count(1)

    def __init__(self, session: LoopedSession) -> None:
        self.session = session

    def send(self, ask: Ask[Any]) -> asyncio.Future[Any]:
        return self.session.connection().send(ask)

    async def ask_all(self, asks: Sequence[Ask[T]]) -> Sequence[T]:
        return await asyncio.gather(*map(self.ask, asks))

    async def inquire(self, inquiry: requests.Inquiry[T]) -> T:
        return inquiry.answer(await self.session.connection().ask(inquiry))

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        ready = Wakeup()
        feed = value_feed(place, of, ready, complete, changes)
        return Watch(self.session, ready, feed, watching_value(next(self._numbers), place, feed))

    async def pages(self, listing: listings.Listing[T]) -> AsyncIterator[T]:
        while (inquiry := listing.next(self.session.settings.call_timeout)) is not None:
            for item in await self.inquire(inquiry):
                yield item

    def watch_object(
        self, object_id: str, prefix: str, complete: _Complete | None
    ) -> Watch[Change]:
        ready = Wakeup()
        feed = ObjectFeed(ready, complete)
        watching = watching_object(next(self._numbers), object_id, prefix, feed)
        return Watch(self.session, ready, feed, watching)


class _Renewing(_Way):
    """As directly; changes also let the CRDT last."""

    def __init__(self, way: _Way, renewal: lasting.Renewal) -> None:
        self._way = way
        self._renewal = renewal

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
    """As directly; changes also tell who has them."""

    def __init__(self, direct: _Direct, reporting: requests.Reporting) -> None:
        self.direct = direct
        self.reporting = reporting
        self._reports: list[_Report] = []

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

    async def report(self) -> DeliveryReport:
        return self.reporting.combined([await each.wait() for each in self._reports])
