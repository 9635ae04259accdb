"""The blocking form: every method that asks the node waits for its answer."""

from __future__ import annotations

import itertools
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from datetime import datetime
from hashlib import sha256
from threading import Event
from time import monotonic
from types import TracebackType
from typing import TYPE_CHECKING, Any, Generic, Protocol, TypeVar, overload

from . import _ends as ends
from . import _lasting as lasting
from . import _places as places
from . import _requests as requests
from ._feeds import Feed, Mark, ObjectFeed, value_feed, watching_object, watching_value
from ._places import Ask, Kind, Place
from ._scans import Scan
from ._settings import Options, named, settings
from ._wire import session_pb2 as wire
from ._worker import Answer, ThreadedSession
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

    def ask(self, ask: Ask[T]) -> T: ...

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]: ...


class Watch(Iterator[T], AbstractContextManager["Watch[T]"]):
    """Tells values for as long as it is iterated over, or until it is closed.

    What is read slowly is told with its latest value, and not with those between.
    """

    def __init__(self, close: Callable[[], None]) -> None:
        self._ready = Event()
        self._close = close
        self._feed: Feed[T]

    def __next__(self) -> T:
        return self.next()

    def next(self, timeout: float | None = None) -> T:
        """The next value.

        :param timeout: how many seconds to wait for one; without it, for ever
        :raises TimeoutError: if none came
        :raises StopIteration: if the watch is closed
        :raises MisoError: if a value cannot be told, after which others may come, or the node ended
            the watch
        """
        until = None if timeout is None else monotonic() + timeout
        while True:
            self._ready.clear()
            value = self._feed.take()
            if value is Mark.OVER:
                raise StopIteration
            if not isinstance(value, Mark):
                return value
            if not self._ready.wait(None if until is None else max(until - monotonic(), 0)):
                raise TimeoutError(f"nothing changed within {timeout} s")

    def close(self) -> None:
        """Ends it, also for a thread that waits for the next value."""
        self._feed.close()
        self._close()

    def __exit__(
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
    """What can be over at some time.

    From then on it is on every node as though nobody had written it. Whoever writes afterwards
    begins anew, without an end. Changes made until then, on whatever node, are over with it. Of
    ends set at the same time on several nodes the latest counts. What is under a key of a map is
    over with the map, or earlier where it has an end of its own; what is in a map in a map has
    none.
    """

    __slots__ = ()

    def expire_after(self, seconds: float) -> bool:
        """Has it be over so long after the node is asked.

        :return: whether there was anything: what is over already stays so
        """
        return self._way.ask(self._place.expire(ends.after(seconds)))

    def expire_at(self, moment: datetime) -> bool:
        """Has it be over at a time, at once where that has passed; see :meth:`expire_after`.

        :param moment: with a time zone
        """
        return self._way.ask(self._place.expire(ends.at(moment)))

    def persist(self) -> bool:
        """Takes the end away: it stays. Answers as :meth:`expire_after`."""
        return self._way.ask(self._place.expire(ends.NEVER))

    def expires_at(self) -> datetime | None:
        """When it is over, by the clocks of the nodes; None where it stays, or is not there."""
        return self._way.ask(self._place.end())


class _Typed(_Expiring, Generic[E]):
    __slots__ = ("_of",)

    def __init__(self, way: _Way, place: Place, of: ElementType[E]) -> None:
        super().__init__(way, place)
        self._of = of

    def _value(self) -> Any:
        kind, of = self._place.kind, self._of
        return self._way.ask(self._place.value(lambda told: kind.read(told, of)))


def _scanned(way: _Way, scan: Scan[E]) -> Iterator[E]:
    while (ask := scan.next()) is not None:
        yield from way.ask(ask)


class _Counter(_Expiring):
    __slots__ = ()

    def add(self, amount: int = 1) -> int:
        """Adds an amount above 0; answers the value on this node after it."""
        return self._way.ask(self._place.add(amount))

    def value(self) -> int:
        """The value on this node; 0 if it was never written."""
        return self._way.ask(self._place.value(places.read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        """Tells the value as it is, then whenever it differs.

        :param complete: called, where the watch is iterated over, once the first value was told
        """
        return self._way.watch(self._place, ANY, complete)


class GCounter(_Counter):
    """A counter that only grows."""

    __slots__ = ()


class PNCounter(_Counter):
    """A counter that goes up and down."""

    __slots__ = ()

    def subtract(self, amount: int = 1) -> int:
        """Subtracts an amount above 0; answers the value on this node after it."""
        return self._way.ask(self._place.subtract(amount))


class BoundedCounter(PNCounter):
    """A counter that is never below 0, on any node, whatever the connections do.

    A node can subtract what it has the rights to, and asks other nodes for more:
    :class:`InsufficientRights` where they have not enough, or cannot be reached. It does not
    expire: an end is :class:`InvalidRequest`.
    """

    __slots__ = ()

    def rights(self) -> int:
        """How much this node may subtract without asking others."""
        return self._way.ask(self._place.rights())

    def transfer(self, node_id: str, amount: int) -> None:
        """Gives rights of this node to another one, which must have added to the counter before.

        :param node_id: 32 hex digits, as ``sync`` tells it
        """
        self._way.ask(self._place.transfer(node_id, amount))


class GSet(_Typed[E]):
    """A set that only grows."""

    __slots__ = ()

    def add(self, element: E) -> None:
        self._way.ask(self._place.add_element(self._of.encode(element)))

    def contains(self, element: E) -> bool:
        return self._way.ask(self._place.contains(self._of.encode(element)))

    def size(self) -> int:
        """How many elements it has; they are not sent."""
        return self._way.ask(self._place.size())

    def value(self) -> Elements[E]:
        """All elements on this node."""
        value: Elements[E] = self._value()
        return value

    def scan(
        self, from_: E | None = None, until: E | None = None, *, starting_with: str = ""
    ) -> Iterator[E]:
        """The elements on this node in order, read in parts while they are iterated over.

        Neither side holds them all. It is no picture of one moment: what is there all the time
        comes once; what is added or removed meanwhile may come or not. The order is: booleans,
        numbers, text by UTF-16 code units, bytes, lists, dicts.

        :param from_: only from this one on, whether it is there or not
        :param until: only what comes before this one
        :param starting_with: only text that begins so
        """
        return _scanned(self._way, Scan(self._place, self._of, from_, until, starting_with))

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        """See :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[SetChange[E]]:
        """Tells only what is new and what is gone, beginning with all that is there.

        :param complete: called, where the watch is iterated over, once that was told
        """
        return self._way.watch(self._place, self._of, complete, changes=True)


class ORSet(GSet[E]):
    """A set in which an addition wins over a removal made at the same time."""

    __slots__ = ()

    def remove(self, element: E) -> None:
        """Changes nothing if it is not in."""
        self._way.ask(self._place.remove_element(self._of.encode(element)))


class RWSet(ORSet[E]):
    """A set in which a removal wins over an addition made at the same time."""

    __slots__ = ()


class MVRegister(_Typed[E]):
    """A register that keeps every value that was assigned at the same time."""

    __slots__ = ()

    def assign(self, value: E) -> None:
        self._way.ask(self._place.assign(self._of.encode(value)))

    def value(self) -> Elements[E]:
        """No value, one, or several where assignments were concurrent."""
        value: Elements[E] = self._value()
        return value

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        """See :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)


class LWWRegister(_Typed[E]):
    """A register with the value that was assigned last, by the clocks of the nodes."""

    __slots__ = ()

    def assign(self, value: E) -> None:
        self._way.ask(self._place.assign(self._of.encode(value)))

    def value(self) -> E | None:
        """None if it was never written."""
        value: E | None = self._value()
        return value

    def watch(self, complete: _Complete | None = None) -> Watch[E | None]:
        """See :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)


class MaxRegister(LWWRegister[E]):
    """A register with the greatest value that was ever assigned."""

    __slots__ = ()


class MinRegister(LWWRegister[E]):
    """A register with the least value that was ever assigned."""

    __slots__ = ()


class EWFlag(_Expiring):
    """A flag for which true wins over a false assigned at the same time."""

    __slots__ = ()

    def assign(self, enabled: bool) -> None:
        self._way.ask(self._place.enable(enabled))

    def value(self) -> bool:
        """False if it was never written."""
        return self._way.ask(self._place.value(lambda told: told.flag))

    def watch(self, complete: _Complete | None = None) -> Watch[bool]:
        """See :meth:`GCounter.watch`."""
        return self._way.watch(self._place, ANY, complete)


class DWFlag(EWFlag):
    """A flag for which false wins over a true assigned at the same time."""

    __slots__ = ()


class Crdts(ABC, Generic[K]):
    """CRDTs by their names in an object, or by their keys in a map.

    To get one sends nothing; the first write creates it. Where there is a parameter ``of``, it is
    the type of the elements: str, int, float, bool, bytes, list, dict, an enum, a dataclass, or an
    :class:`ElementType` of your own. Without it elements are taken as they are.
    """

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
    """A map from keys to CRDTs of any type but BoundedCounter, maps among them.

    What is under a key is got and used as in an object. A key is in the map while something under
    it has content. Removing it takes away what this node has seen under it; what others write there
    at the same time survives.
    """

    def _at(self, key: K, kind: Kind) -> Place:
        return self._place.field(self._of.encode(key), kind)

    def lasting(self, seconds: float) -> Crdts[K]:
        """What is in this map, to last so long after each change that is made through it.

        Each value has an end of its own, and is over before the map is.
        """
        return ORMap(self._way, self._place.lasting(ends.after(seconds)), self._of)

    def remove(self, key: K) -> None:
        """Removes what is under a key, of whatever type."""
        self._way.ask(self._place.remove_key(self._of.encode(key)))

    def contains(self, key: K) -> bool:
        return self._way.ask(self._place.contains(self._of.encode(key)))

    def size(self) -> int:
        """How many keys it has; they are not sent."""
        return self._way.ask(self._place.size())

    def keys(self) -> Elements[K]:
        """The keys; costs as much as :meth:`value`."""
        return self.value().elements()

    def scan_keys(
        self, from_: K | None = None, until: K | None = None, *, starting_with: str = ""
    ) -> Iterator[K]:
        """The keys in order, read in parts and without the values; see :meth:`GSet.scan`."""
        return _scanned(self._way, Scan(self._place, self._of, from_, until, starting_with))

    def value(self) -> MapValue[K]:
        """All that is in the map, of one moment."""
        value: MapValue[K] = self._value()
        return value

    def watch(self, complete: _Complete | None = None) -> Watch[MapValue[K]]:
        """See :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[MapChange[K]]:
        """Tells the keys under which something changes, and those that are gone.

        It begins with the whole map. For large maps, of which :meth:`watch` tells all each time.

        :param complete: called, where the watch is iterated over, once that was told
        """
        return self._way.watch(self._place, self._of, complete, changes=True)


class _Named(Crdts[str]):
    """CRDTs of an object."""

    def __init__(self, way: _Way, object_id: str) -> None:
        self._way = way
        self._object_id = object_id

    def _at(self, key: str, kind: Kind) -> Place:
        return Place.of(self._object_id, key, kind)

    def bounded_counter(self, key: str) -> BoundedCounter:
        return BoundedCounter(self._way, self._at(key, places.BOUNDED_COUNTER))


class Lasting(_Named):
    """The CRDTs of an object, each of which lasts for a time after each change made here."""

    _way: _Renewing


class Delivery(_Named):
    """The CRDTs of an object, for changes that others should have; see :meth:`report`."""

    _way: _Delivering

    def report(self) -> DeliveryReport:
        """Waits until enough nodes have all changes that were made through this delivery.

        The changes stand, whatever it says. :class:`Unavailable` where nobody can tell, as after a
        broken connection.
        """
        return self._way.report()


class Batch(BatchCrdts, AbstractContextManager["Batch"]):
    """CRDTs of an object, for operations that are applied all or none at the end of ``with``."""

    def __init__(self, direct: _Direct, object_id: str) -> None:
        super().__init__(object_id)
        self._direct = direct

    def apply(self) -> None:
        """Applies them at once; raises what one of them was refused for, and then applies none."""
        inquiry = self._gathering.inquiry(self._direct.session.settings.call_timeout)
        if inquiry is None:
            return
        try:
            self._direct.inquire(inquiry)
        except MisoError as error:
            self._gathering.fail(error)
            raise

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            self.apply()


class StatefulObject(_Named):
    """A named group of CRDTs of one function."""

    _way: _Direct

    @property
    def id(self) -> str:
        """That of the default object is the hex SHA-256 of the function's name."""
        return self._object_id or sha256(self.function.encode()).hexdigest()

    @property
    def function(self) -> str:
        return self._way.session.settings.function

    @property
    def _timeout(self) -> float:
        return self._way.session.settings.call_timeout

    def delete_crdt(self, name: str) -> bool:
        """Deletes what this node has seen under a name, everywhere; whether there was anything."""
        named("name", name)
        return self._way.inquire(requests.delete_name(self._object_id, name, self._timeout))

    def delete(self) -> int:
        """Deletes every CRDT of the object; answers how many there were."""
        return self._way.inquire(requests.delete_object(self._object_id, self._timeout))

    def list(self) -> Sequence[CrdtEntry]:
        """The CRDTs with content on this node, by name."""
        return self._way.inquire(requests.list_object(self._object_id, self._timeout))

    def lasting(self, seconds: float) -> Lasting:
        """The CRDTs of this object, to last so long after each change that is made through it.

        No node ever has such a change without its end. A BoundedCounter refuses it.
        """
        return Lasting(_Renewing(self._way, lasting.Renewal(seconds)), self._object_id)

    def expire_after(self, seconds: float) -> int:
        """Has every CRDT that there is in this object be over after a time, but BoundedCounters.

        :return: how many there were
        """
        return self._expire(ends.after(seconds))

    def expire_at(self, moment: datetime) -> int:
        """As :meth:`expire_after`, at a time; at once where that has passed.

        :param moment: with a time zone
        """
        return self._expire(ends.at(moment))

    def persist(self) -> int:
        """Takes the end of every CRDT of this object away; fields of maps keep their own.

        :return: as :meth:`expire_after`
        """
        return self._expire(ends.NEVER)

    def expires_at(self) -> datetime | None:
        """When the last CRDT of this object is over.

        None where there is none, or one of them stays, as a BoundedCounter always does.
        """
        return lasting.latest(self._way.ask_all(lasting.all_ends(self._object_id, self.list())))

    def _expire(self, end: wire.Expire) -> int:
        return sum(self._way.ask_all(lasting.all_over(self._object_id, self.list(), end)))

    def sync(self, timeout: float = 5.0) -> SyncResult:
        """Waits until every node that runs the function, and can be reached, has what this one has.

        :param timeout: in seconds, 600 at most; who did not answer by then is named
        """
        return self._way.inquire(requests.sync(self._object_id, timeout, self._timeout))

    def register(self) -> bool:
        """Registers this instance again, as any operation does; whether it was new."""
        return self._way.inquire(requests.register(self._timeout))

    def unregister(self) -> bool:
        """Takes this instance from the node; whether it was registered."""
        return self._way.inquire(requests.unregister(self._timeout))

    def batch(self) -> Batch:
        """For operations that are applied all or none."""
        return Batch(self._way, self._object_id)

    def delivery(self, nodes: int | None = None, timeout: float = 5.0) -> Delivery:
        """For changes that others should have: so many other nodes, or all that run the function.

        :param timeout: how many seconds to wait for them after each change, 600 at most
        """
        way = _Delivering(self._way, requests.Reporting(nodes, timeout))
        return Delivery(way, self._object_id)

    def watch(self, prefix: str = "", complete: _Complete | None = None) -> Watch[Change]:
        """Tells every CRDT whose name begins so, then each change.

        :param complete: called, where the watch is iterated over, once all that there was was told
        """
        return self._way.watch_object(self._object_id, prefix, complete)


class Miso:
    """A session with the daemon of this machine; thread-safe: have one for each process.

    It connects with the first call. A process that is forked off opens a session of its own.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        """Names the function, unless ``MISO_FUNCTION_NAME`` does; see :class:`Options`."""
        self._session = ThreadedSession(settings(function, options))
        self._way = _Direct(self._session)

    def stateful_object(self, id: str = "") -> StatefulObject:
        """One of the function's objects; without an id, its default object."""
        return StatefulObject(self._way, named("object_id", id) if id else "")

    def connect(self) -> None:
        """Waits for the daemon; :class:`Unavailable` if it does not answer in time."""
        self._session.connect()

    def close(self) -> None:
        """Waits for what is under way, a second at most, and says farewell."""
        self._session.close()

    def __enter__(self) -> Miso:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


def connect(function: str | None = None, **options: Unpack[Options]) -> Miso:
    """Connects to the daemon of this machine.

    :param function: its name, unless ``MISO_FUNCTION_NAME`` has it
    :param options: see :class:`miso.Options`
    :raises Unavailable: if the daemon does not answer within ``connect_timeout``
    """
    miso = Miso(function, **options)
    try:
        miso.connect()
    except BaseException:
        miso.close()
        raise
    return miso


class _Direct:
    """To the node, one operation at a time."""

    _numbers = itertools.count(1)

    def __init__(self, session: ThreadedSession) -> None:
        self.session = session

    def ask(self, ask: Ask[T]) -> T:
        answer: Answer[Any] = Answer()
        ask.reply = answer
        self.session.hand(ask)
        return ask.answer(answer.wait())

    def ask_all(self, asks: Sequence[Ask[T]]) -> Sequence[T]:
        """Without waiting for one answer before the next is asked for."""
        answers = []
        for ask in asks:
            answer: Answer[Any] = Answer()
            ask.reply = answer
            self.session.hand(ask)
            answers.append(answer)
        return [ask.answer(answer.wait()) for ask, answer in zip(asks, answers, strict=True)]

    def inquire(self, inquiry: requests.Inquiry[T]) -> T:
        answer: Answer[Any] = Answer()
        inquiry.reply = answer
        self.session.hand(inquiry)
        return inquiry.answer(answer.wait())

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

    def ask(self, ask: Ask[T]) -> T:
        self._renewal.ask(ask)
        return self._direct.ask(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._direct.watch(place, of, complete, changes)


class _Delivering:
    """As directly; changes also tell who has them."""

    def __init__(self, direct: _Direct, reporting: requests.Reporting) -> None:
        self._direct = direct
        self._reporting = reporting
        self._reports: list[Answer[Any]] = []

    def ask(self, ask: Ask[T]) -> T:
        if ask.changes:
            self._reporting.ask(ask)
            report: Answer[Any] = Answer()
            ask.report = report
            self._reports.append(report)
        return self._direct.ask(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._direct.watch(place, of, complete, changes)

    def report(self) -> DeliveryReport:
        return requests.combined([self._reporting.read(each.wait()) for each in self._reports])
