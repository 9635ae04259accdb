"""The same for ``asyncio``: what waits for the node is awaited.

::

    async with miso.aio.connect("visits") as node:
        total = node.stateful_object().pn_counter("total")
        await total.add(5)

What the classes of :mod:`miso` say of their methods holds here as well. An operation leaves when it
is awaited; where that is cancelled, it may be applied all the same.
"""

from __future__ import annotations

import asyncio
import itertools
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Callable, Generator, Sequence
from contextlib import AbstractAsyncContextManager
from datetime import datetime
from hashlib import sha256
from types import TracebackType
from typing import TYPE_CHECKING, Any, Generic, Protocol, TypeVar, overload

from . import _ends as ends
from . import _lasting as lasting
from . import _places as places
from . import _requests as requests
from ._feeds import Feed, Mark, ObjectFeed, value_feed, watching_object, watching_value
from ._looped import LoopedSession
from ._places import Ask, Kind, Place
from ._scans import Scan
from ._settings import Options, named, settings
from ._wire import session_pb2 as wire
from .batches import BatchCrdts
from .elements import ANY, Elements, ElementType, element_type
from .errors import MisoError
from .results import Change, CrdtEntry, DeliveryReport, MapChange, MapValue, SetChange, SyncResult

if TYPE_CHECKING:
    from typing_extensions import Unpack

T = TypeVar("T")
E = TypeVar("E")
K = TypeVar("K")
_Complete = Callable[[], object]


class _Way(Protocol):
    """How operations get to the node."""

    async def ask(self, ask: Ask[T]) -> T: ...

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]: ...


class Watch(AsyncIterator[T], AbstractAsyncContextManager["Watch[T]"]):
    """Tells values for as long as it is iterated over, or until it is closed."""

    def __init__(self, close: Callable[[], None]) -> None:
        self._ready = asyncio.Event()
        self._close = close
        self._feed: Feed[T]

    async def __anext__(self) -> T:
        while True:
            self._ready.clear()
            value = self._feed.take()
            if value is Mark.OVER:
                raise StopAsyncIteration
            if not isinstance(value, Mark):
                return value
            await self._ready.wait()

    def close(self) -> None:
        """Ends it, also for a task that waits for the next value."""
        self._feed.close()
        self._close()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


class _Bound:
    __slots__ = ("_place", "_way")

    def __init__(self, way: _Way, place: Place) -> None:
        self._way = way
        self._place = place

    def __repr__(self) -> str:
        return repr(self._place)


class _Expiring(_Bound):
    __slots__ = ()

    async def expire_after(self, seconds: float) -> bool:
        return await self._way.ask(self._place.expire(ends.after(seconds)))

    async def expire_at(self, moment: datetime) -> bool:
        return await self._way.ask(self._place.expire(ends.at(moment)))

    async def persist(self) -> bool:
        return await self._way.ask(self._place.expire(ends.NEVER))

    async def expires_at(self) -> datetime | None:
        return await self._way.ask(self._place.end())


class _Typed(_Expiring, Generic[E]):
    __slots__ = ("_of",)

    def __init__(self, way: _Way, place: Place, of: ElementType[E]) -> None:
        super().__init__(way, place)
        self._of = of

    async def _value(self) -> Any:
        kind, of = self._place.kind, self._of
        return await self._way.ask(self._place.value(lambda told: kind.read(told, of)))


async def _scanned(way: _Way, scan: Scan[E]) -> AsyncIterator[E]:
    while (ask := scan.next()) is not None:
        for element in await way.ask(ask):
            yield element


class _Counter(_Expiring):
    __slots__ = ()

    async def add(self, amount: int = 1) -> int:
        return await self._way.ask(self._place.add(amount))

    async def value(self) -> int:
        return await self._way.ask(self._place.value(places.read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        return self._way.watch(self._place, ANY, complete)


class GCounter(_Counter):
    __slots__ = ()


class PNCounter(_Counter):
    __slots__ = ()

    async def subtract(self, amount: int = 1) -> int:
        return await self._way.ask(self._place.subtract(amount))


class BoundedCounter(PNCounter):
    __slots__ = ()

    async def rights(self) -> int:
        return await self._way.ask(self._place.rights())

    async def transfer(self, node_id: str, amount: int) -> None:
        await self._way.ask(self._place.transfer(node_id, amount))


class GSet(_Typed[E]):
    __slots__ = ()

    async def add(self, element: E) -> None:
        await self._way.ask(self._place.add_element(self._of.encode(element)))

    async def contains(self, element: E) -> bool:
        return await self._way.ask(self._place.contains(self._of.encode(element)))

    async def size(self) -> int:
        return await self._way.ask(self._place.size())

    async def value(self) -> Elements[E]:
        value: Elements[E] = await self._value()
        return value

    def scan(
        self, from_: E | None = None, until: E | None = None, *, starting_with: str = ""
    ) -> AsyncIterator[E]:
        return _scanned(self._way, Scan(self._place, self._of, from_, until, starting_with))

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[SetChange[E]]:
        return self._way.watch(self._place, self._of, complete, changes=True)


class ORSet(GSet[E]):
    __slots__ = ()

    async def remove(self, element: E) -> None:
        await self._way.ask(self._place.remove_element(self._of.encode(element)))


class RWSet(ORSet[E]):
    __slots__ = ()


class MVRegister(_Typed[E]):
    __slots__ = ()

    async def assign(self, value: E) -> None:
        await self._way.ask(self._place.assign(self._of.encode(value)))

    async def value(self) -> Elements[E]:
        value: Elements[E] = await self._value()
        return value

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        return self._way.watch(self._place, self._of, complete)


class LWWRegister(_Typed[E]):
    __slots__ = ()

    async def assign(self, value: E) -> None:
        await self._way.ask(self._place.assign(self._of.encode(value)))

    async def value(self) -> E | None:
        value: E | None = await self._value()
        return value

    def watch(self, complete: _Complete | None = None) -> Watch[E | None]:
        return self._way.watch(self._place, self._of, complete)


class MaxRegister(LWWRegister[E]):
    __slots__ = ()


class MinRegister(LWWRegister[E]):
    __slots__ = ()


class EWFlag(_Expiring):
    __slots__ = ()

    async def assign(self, enabled: bool) -> None:
        await self._way.ask(self._place.enable(enabled))

    async def value(self) -> bool:
        return await self._way.ask(self._place.value(lambda told: told.flag))

    def watch(self, complete: _Complete | None = None) -> Watch[bool]:
        return self._way.watch(self._place, ANY, complete)


class DWFlag(EWFlag):
    __slots__ = ()


class Crdts(ABC, Generic[K]):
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


class ORMap(_Typed[K], Crdts[K]):
    def _at(self, key: K, kind: Kind) -> Place:
        return self._place.field(self._of.encode(key), kind)

    def lasting(self, seconds: float) -> Crdts[K]:
        return ORMap(self._way, self._place.lasting(ends.after(seconds)), self._of)

    async def remove(self, key: K) -> None:
        await self._way.ask(self._place.remove_key(self._of.encode(key)))

    async def contains(self, key: K) -> bool:
        return await self._way.ask(self._place.contains(self._of.encode(key)))

    async def size(self) -> int:
        return await self._way.ask(self._place.size())

    async def keys(self) -> Elements[K]:
        return (await self.value()).elements()

    def scan_keys(
        self, from_: K | None = None, until: K | None = None, *, starting_with: str = ""
    ) -> AsyncIterator[K]:
        return _scanned(self._way, Scan(self._place, self._of, from_, until, starting_with))

    async def value(self) -> MapValue[K]:
        value: MapValue[K] = await self._value()
        return value

    def watch(self, complete: _Complete | None = None) -> Watch[MapValue[K]]:
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[MapChange[K]]:
        return self._way.watch(self._place, self._of, complete, changes=True)


class _Named(Crdts[str]):
    def __init__(self, way: _Way, object_id: str) -> None:
        self._way = way
        self._object_id = object_id

    def _at(self, key: str, kind: Kind) -> Place:
        return Place.of(self._object_id, key, kind)

    def bounded_counter(self, key: str) -> BoundedCounter:
        return BoundedCounter(self._way, self._at(key, places.BOUNDED_COUNTER))


class Lasting(_Named):
    _way: _Renewing


class Delivery(_Named):
    _way: _Delivering

    async def report(self) -> DeliveryReport:
        return await self._way.report()


class Batch(BatchCrdts, AbstractAsyncContextManager["Batch"]):
    """Operations that are applied all or none at the end of ``async with``."""

    def __init__(self, direct: _Direct, object_id: str) -> None:
        super().__init__(object_id)
        self._direct = direct

    async def apply(self) -> None:
        inquiry = self._gathering.inquiry(self._direct.session.settings.call_timeout)
        if inquiry is None:
            return
        try:
            await self._direct.inquire(inquiry)
        except MisoError as error:
            self._gathering.fail(error)
            raise

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            await self.apply()


class StatefulObject(_Named):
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

    def lasting(self, seconds: float) -> Lasting:
        return Lasting(_Renewing(self._way, lasting.Renewal(seconds)), self._object_id)

    async def expire_after(self, seconds: float) -> int:
        return await self._expire(ends.after(seconds))

    async def expire_at(self, moment: datetime) -> int:
        return await self._expire(ends.at(moment))

    async def persist(self) -> int:
        return await self._expire(ends.NEVER)

    async def expires_at(self) -> datetime | None:
        asks = lasting.all_ends(self._object_id, await self.list())
        return lasting.latest(await self._way.ask_all(asks))

    async def _expire(self, end: wire.Expire) -> int:
        asks = lasting.all_over(self._object_id, await self.list(), end)
        return sum(await self._way.ask_all(asks))

    async def sync(self, timeout: float = 5.0) -> SyncResult:
        return await self._way.inquire(requests.sync(self._object_id, timeout, self._timeout))

    async def register(self) -> bool:
        return await self._way.inquire(requests.register(self._timeout))

    async def unregister(self) -> bool:
        return await self._way.inquire(requests.unregister(self._timeout))

    def batch(self) -> Batch:
        return Batch(self._way, self._object_id)

    def delivery(self, nodes: int | None = None, timeout: float = 5.0) -> Delivery:
        way = _Delivering(self._way, requests.Reporting(nodes, timeout))
        return Delivery(way, self._object_id)

    def watch(self, prefix: str = "", complete: _Complete | None = None) -> Watch[Change]:
        return self._way.watch_object(self._object_id, prefix, complete)


class Miso:
    """A session with the daemon of this machine, on the event loop of its callers.

    It connects with the first call. Where that loop was closed, as by the end of ``asyncio.run``,
    it goes on with the next one. A process that is forked off opens a session of its own.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        self._session = LoopedSession(settings(function, options))
        self._way = _Direct(self._session)

    def stateful_object(self, id: str = "") -> StatefulObject:
        return StatefulObject(self._way, named("object_id", id) if id else "")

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
    """Connects to the daemon of this machine: to be awaited, or to be used with ``async with``.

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


class _Direct:
    """To the node, one operation at a time."""

    _numbers = itertools.count(1)

    def __init__(self, session: LoopedSession) -> None:
        self.session = session

    async def ask(self, ask: Ask[T]) -> T:
        future, ask.reply = self.session.answer()
        self.session.hand(ask)
        return ask.answer(await future)

    async def ask_all(self, asks: Sequence[Ask[T]]) -> Sequence[T]:
        return await asyncio.gather(*map(self.ask, asks))

    async def inquire(self, inquiry: requests.Inquiry[T]) -> T:
        future, inquiry.reply = self.session.answer()
        self.session.hand(inquiry)
        return inquiry.answer(await future)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        number = next(self._numbers)
        watch: Watch[Any] = Watch(lambda: self.session.unwatch(number))
        watch._feed = value_feed(place, of, watch._ready.set, complete, changes)
        self.session.hand(watching_value(number, place, watch._feed))
        return watch

    def watch_object(
        self, object_id: str, prefix: str, complete: _Complete | None
    ) -> Watch[Change]:
        number = next(self._numbers)
        watch: Watch[Change] = Watch(lambda: self.session.unwatch(number))
        watch._feed = ObjectFeed(watch._ready.set, complete)
        self.session.hand(watching_object(number, object_id, prefix, watch._feed))
        return watch


class _Renewing:
    """As directly; changes also let the CRDT last."""

    def __init__(self, direct: _Direct, renewal: lasting.Renewal) -> None:
        self._direct = direct
        self._renewal = renewal

    async def ask(self, ask: Ask[T]) -> T:
        self._renewal.ask(ask)
        return await self._direct.ask(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._direct.watch(place, of, complete, changes)


class _Delivering:
    """As directly; changes also tell who has them."""

    def __init__(self, direct: _Direct, reporting: requests.Reporting) -> None:
        self._direct = direct
        self._reporting = reporting
        self._reports: list[asyncio.Future[Any]] = []

    async def ask(self, ask: Ask[T]) -> T:
        if ask.changes:
            self._reporting.ask(ask)
            report, ask.report = self._direct.session.answer()
            self._reports.append(report)
        return await self._direct.ask(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._direct.watch(place, of, complete, changes)

    async def report(self) -> DeliveryReport:
        return requests.combined([self._reporting.read(await each) for each in self._reports])
