"""The blocking API: every method that calls the node waits for the response."""

from __future__ import annotations

import itertools
import weakref
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager
from datetime import datetime
from hashlib import sha256
from time import monotonic
from types import TracebackType
from typing import TYPE_CHECKING, Any, Generic, TypeVar, overload

from . import _ends as ends
from . import _lasting as lasting
from . import _listings as listings
from . import _places as places
from . import _requests as requests
from ._blocking_base import _Complete, _Expiring, _scanned, _Typed, _Way
from ._blocking_collections import HyperLogLog as HyperLogLog
from ._blocking_collections import List as List
from ._blocking_collections import Log as Log
from ._blocking_collections import SortedSet as SortedSet
from ._core.watches import Watching
from ._durations import Duration, seconds_of
from ._feeds import INHERITED, Feed, Mark, ObjectFeed, value_feed, watching_object, watching_value
from ._pipelines import Execution
from ._places import Ask, Kind, Place
from ._scans import Scan
from ._settings import Options, named, settings
from ._worker import Answer, ThreadedSession, Wakeup, Worker
from .batches import BatchCrdts, PipelineObjects
from .elements import ANY, Elements, ElementType, element_type
from .errors import InsufficientRights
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


class Watch(Iterator[T], AbstractContextManager["Watch[T]"]):
    """An iterator over the values of a watch. Close it, or use it as a context manager.

    A slow reader gets the latest value and skips those in between. A watch cannot be used in a
    forked child process.
    """

    def __init__(
        self, session: ThreadedSession, ready: Wakeup, feed: Feed[T], watching: Watching
    ) -> None:
        self._session = session  # keeps it open
        self._worker = session.worker()
        self._ready = ready
        self._feed = feed
        self._number = watching.watch.watch
        weakref.finalize(self, self._worker.unwatch, self._number).atexit = False
        self._worker.hand(watching)

    def __next__(self) -> T:
        return self.next()

    def next(self, timeout: Duration | None = None) -> T:
        """Waits for the next value and returns it.

        :param timeout: how long to wait; by default without a limit
        :raises TimeoutError: if no value arrived in time
        :raises StopIteration: if the watch is closed
        :raises MisoError: if a value cannot be read (later values may still arrive), or if the node
            ended the watch
        """
        if self._worker.is_inherited():
            raise RuntimeError(INHERITED)
        seconds = None if timeout is None else seconds_of("timeout", timeout)
        until = None if seconds is None else monotonic() + seconds
        while True:
            value = self._feed.take()
            if value.__class__ is not Mark:  # not a call, after which a signal could drop the value
                return value  # type: ignore[return-value]
            if value is Mark.OVER:
                self._ready()  # other threads may wait as well
                raise StopIteration
            if not self._ready.wait(None if until is None else max(until - monotonic(), 0)):
                raise TimeoutError(f"the watch reported no change within {seconds} s")

    def close(self) -> None:
        """Ends the watch, and the iteration in any thread that is waiting for a value."""
        if not self._worker.is_inherited():
            self._feed.close()
            self._worker.unwatch(self._number)

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


class _Counter(_Expiring[int]):
    __slots__ = ()

    def add(self, amount: int = 1) -> int:
        """Adds a positive amount, and returns the new value on this node."""
        return self._way.ask(self._place.add(amount))

    def value(self) -> int:
        """Returns the value on this node, or 0 if the counter was never written."""
        return self._way.ask(self._place.value(places.read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        """Watches the value: yields the current value, and then each new one.

        :param complete: called during iteration, after the initial value has been yielded
        """
        return self._way.watch(self._place, ANY, complete)


class GCounter(_Counter):
    """A grow-only counter."""

    __slots__ = ()


class PNCounter(_Counter):
    """A counter that can be incremented and decremented."""

    __slots__ = ()

    def subtract(self, amount: int = 1) -> int:
        """Subtracts a positive amount, and returns the new value on this node."""
        return self._way.ask(self._place.subtract(amount))


class BoundedCounter(PNCounter):
    """A counter that refuses to go below 0, even during a network partition.

    Each node may subtract as much as it holds rights for, and asks other nodes for more rights if
    necessary. ``subtract`` raises :class:`InsufficientRights` if they have too few or are
    unreachable. A BoundedCounter cannot expire: setting a TTL raises :class:`InvalidRequest`.
    The bound can fail if a node runs on a rolled-back or cloned data directory.
    """

    __slots__ = ()

    def try_subtract(self, amount: int = 1) -> bool:
        """Like :meth:`subtract`, but returns False if the rights do not suffice."""
        try:
            self.subtract(amount)
        except InsufficientRights:
            return False
        return True

    def rights(self) -> int:
        """Returns how much this node may subtract without asking other nodes."""
        return self._way.ask(self._place.rights())

    def transfer(self, node_id: str, amount: int) -> None:
        """Transfers rights from this node to another node.

        :param node_id: the name of the node, or its id of 32 hex digits; ``sync`` returns both
        """
        self._way.ask(self._place.transfer(node_id, amount))

    def spread(self) -> int:
        """Divides the rights evenly among the nodes that run the function.

        Each node can then subtract during a network partition.

        :return: this node's rights afterwards
        """
        return self._way.ask(self._place.spread(continuously=False))

    def spread_continuously(self) -> int:
        """Like :meth:`spread`; the nodes then restore the balance as rights are added and spent."""
        return self._way.ask(self._place.spread(continuously=True))

    def stop_spreading(self) -> None:
        """Ends :meth:`spread_continuously` on all nodes. Each node keeps its rights."""
        self._way.ask(self._place.stop_spreading())


class GSet(_Typed[E, Elements[E]]):
    """A grow-only set."""

    __slots__ = ()

    def add(self, element: E) -> None:
        """Adds an element."""
        self._way.ask(self._place.add_element(self._of._for_write(element)))

    def add_if_absent(self, element: E) -> bool:
        """Adds an element; returns whether it was new on this node.

        Concurrent calls on different nodes can both return True.
        """
        return self._way.ask(self._place.add_if_absent(self._of._for_write(element)))

    def contains(self, element: E) -> bool:
        """Returns whether the set contains the element, without reading the whole set."""
        return self._way.ask(self._place.contains(self._of.encode(element)))

    def size(self) -> int:
        """Returns the number of elements, without reading them."""
        return self._way.ask(self._place.size())

    def value(self) -> Elements[E]:
        """Returns all elements on this node."""
        return self._value()

    def scan(
        self,
        from_: E | None = None,
        until: E | None = None,
        *,
        starting_with: str = "",
        reverse: bool = False,
        limit: int | None = None,
    ) -> Iterator[E]:
        """Iterates over the elements on this node in order, and fetches them page by page.

        A scan is not a snapshot. An element that is in the set during the whole scan is returned
        once; one that is added or removed meanwhile may or may not be returned. The order is:
        bools, numbers, text (by UTF-16 code units), bytes, lists, dicts.

        :param from_: the inclusive lower bound, which need not be in the set
        :param until: the exclusive upper bound
        :param starting_with: returns only strings with this prefix
        :param reverse: iterates over the same range in descending order
        :param limit: the maximum number of elements
        """
        scan = Scan(self._place, self._of, from_, until, starting_with, reverse, limit)
        return _scanned(self._way, scan)

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        """Watches the set: yields all elements now and after each change.

        :param complete: called during iteration, after the initial value has been yielded
        """
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[SetChange[E]]:
        """Watches the set: yields only the elements that were added and removed.

        The first change adds all current elements, and is empty if there are none.

        :param complete: called during iteration, after the initial content has been yielded
        """
        return self._way.watch(self._place, self._of, complete, changes=True)


class ORSet(GSet[E]):
    """A set in which an addition wins over a concurrent removal."""

    __slots__ = ()

    def remove(self, element: E) -> None:
        """Removes an element. Does nothing if the set does not contain it."""
        self._way.ask(self._place.remove_element(self._of.encode(element)))

    def pop(self) -> E | None:
        """Removes and returns the first element in scan order, if any.

        Nodes that pop concurrently can return the same element.
        """
        return self._way.ask(self._place.pop(self._of))


class RWSet(ORSet[E]):
    """A set in which a removal wins over a concurrent addition."""

    __slots__ = ()


class _Register(_Typed[E, V]):
    __slots__ = ()

    def assign_if_absent(self, value: E) -> bool:
        """Assigns a value if the register has none on this node; returns whether it did.

        This is not a distributed lock: concurrent calls on different nodes can both return True.
        """
        return self._way.ask(self._place.assign_if_absent(self._of._for_write(value)))


class MVRegister(_Register[E, Elements[E]]):
    """A multi-value register, which keeps all values that were assigned concurrently."""

    __slots__ = ()

    def assign(self, value: E) -> None:
        """Replaces all values that this node has seen."""
        self._way.ask(self._place.assign(self._of._for_write(value)))

    def value(self) -> Elements[E]:
        """Returns the values: none if never written, several after concurrent assignments."""
        return self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        """Watches the values; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)


class LWWRegister(_Register[E, E | None]):
    """A last-writer-wins register: the latest assignment wins, by the clocks of the nodes."""

    __slots__ = ()

    def assign(self, value: E) -> None:
        """Assigns a value. A MaxRegister ignores a smaller one, a MinRegister a greater one."""
        self._way.ask(self._place.assign(self._of._for_write(value)))

    def value(self) -> E | None:
        """Returns the value, or None if the register was never written."""
        return self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[E | None]:
        """Watches the value; see :meth:`GCounter.watch`."""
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

    def assign(self, enabled: bool) -> None:
        """Enables or disables the flag."""
        self._way.ask(self._place.enable(enabled))

    def value(self) -> bool:
        """Returns the value, or False if the flag was never written."""
        return self._way.ask(self._place.value(lambda told: told.flag))

    def watch(self, complete: _Complete | None = None) -> Watch[bool]:
        """Watches the value; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, ANY, complete)


class DWFlag(EWFlag):
    """A disable-wins flag: False wins over a concurrent True."""

    __slots__ = ()


class Crdts(ABC, Generic[K]):
    """Gives access to CRDTs by name in an object, or by key in a map.

    Getting a CRDT sends nothing to the node; the first write creates it. The parameter ``of`` is
    the type of the elements (or of a map's keys): str, int, float, bool, bytes, list, dict, an
    enum, a dataclass, or an :class:`ElementType`. Without it, elements of any stored type are
    accepted and returned unconverted.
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


class ORMap(_Typed[K, MapValue[K]], Crdts[K]):
    """A map from keys to counters (except bounded ones), sets, registers, flags and maps.

    Use its CRDTs like those of an object. A key is in the map while a CRDT under it has content.
    Removing a key removes the content that this node has seen; concurrent writes on other nodes
    survive.
    """

    def _at(self, key: K, kind: Kind) -> Place:
        return self._place.field(self._of._for_write(key), kind)

    def with_ttl(self, ttl: Duration) -> Crdts[K]:
        """Returns a view in which every write also sets the TTL of the field that it changes.

        Each field expires on its own, and the map remains.

        :param ttl: in seconds or as a ``timedelta``
        """
        return ORMap(self._way, self._place.lasting(ends.after(ttl)), self._of)

    def lasting(self, seconds: Duration) -> Crdts[K]:
        """Alias of :meth:`with_ttl`."""
        return self.with_ttl(seconds)

    def remove(self, key: K) -> None:
        """Removes a key with all CRDTs under it."""
        self._way.ask(self._place.remove_key(self._of.encode(key)))

    def contains(self, key: K) -> bool:
        """Returns whether the map contains the key, without reading the whole map."""
        return self._way.ask(self._place.contains(self._of.encode(key)))

    def size(self) -> int:
        """Returns the number of keys, without reading them."""
        return self._way.ask(self._place.size())

    def keys(self) -> Elements[K]:
        """Returns the keys. This reads the whole map; use :meth:`scan_keys` for a large one."""
        return self.value().elements()

    def scan_keys(
        self,
        from_: K | None = None,
        until: K | None = None,
        *,
        starting_with: str = "",
        reverse: bool = False,
        limit: int | None = None,
    ) -> Iterator[K]:
        """Iterates over the keys in order, without reading the values; see :meth:`GSet.scan`."""
        scan = Scan(self._place, self._of, from_, until, starting_with, reverse, limit)
        return _scanned(self._way, scan)

    def value(self) -> MapValue[K]:
        """Returns a snapshot of the whole map."""
        return self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[MapValue[K]]:
        """Watches the map: yields a snapshot now and after each change.

        :param complete: called during iteration, after the initial value has been yielded
        """
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[MapChange[K]]:
        """Watches the map: yields only the keys that were changed or removed.

        The first change contains the whole map, even if it is empty. Prefer this method to
        :meth:`watch` for a large map.

        :param complete: called during iteration, after the initial content has been yielded
        """
        return self._way.watch(self._place, self._of, complete, changes=True)


class _Named(Crdts[str]):
    """CRDTs of an object."""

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
        """Returns a list. The method ``list`` of an object returns the names of its CRDTs."""
        return List(self._way, self._at(key, places.LIST), element_type(of))

    @overload
    def log(self, key: str, max_length: int = 0) -> Log[Any]: ...
    @overload
    def log(self, key: str, max_length: int, of: type[E] | ElementType[E]) -> Log[E]: ...
    @overload
    def log(self, key: str, *, of: type[E] | ElementType[E]) -> Log[E]: ...
    def log(self, key: str, max_length: int = 0, of: Any = None) -> Log[Any]:
        """Returns a log. Each append keeps the newest ``max_length`` entries; 0 keeps all."""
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
        """Returns a view with another TTL."""
        return WithTtl(self._direct, self._object_id, lasting.Renewal(ttl))

    def batch(self) -> Batch:
        """Starts a batch in which every write sets this TTL."""
        return Batch(self._direct, self._object_id, self._renewal)

    def delivery(
        self, nodes: int | None = None, timeout: Duration = 5.0, *, scope: SyncScope = "site"
    ) -> Delivery:
        """Returns a delivery with this TTL; see :meth:`StatefulObject.delivery`."""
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
        """Returns a view in which every write also sets a TTL. Both views share one report."""
        return Delivery(self._delivering, self._object_id, lasting.Renewal(ttl))

    def batch(self) -> Batch:
        """Starts a batch that the report covers. Applying it waits for the other nodes."""
        way = self._delivering
        return Batch(way.direct, self._object_id, self._renewal, way.reporting)

    def report(self) -> DeliveryReport:
        """Waits until enough nodes have all changes of this delivery, or until its timeout.

        The changes stay applied regardless of the report.

        :raises Unavailable: if there is no report, for example after a lost connection
        """
        return self._delivering.report()


class Batch(BatchCrdts, AbstractContextManager["Batch"]):
    """Collects operations on one object, and applies them atomically at the end of ``with``."""

    def __init__(
        self,
        direct: _Direct,
        object_id: str,
        renewal: lasting.Renewal | None = None,
        reporting: requests.Reporting | None = None,
    ) -> None:
        super().__init__(object_id, renewal, reporting)
        self._direct = direct

    def apply(self) -> None:
        """Applies all operations. If the node rejects one, applies none and raises its error."""
        inquiry = self._batch.inquiry(self._direct.session.settings.call_timeout)
        if inquiry is None:
            return
        try:
            self._direct.inquire(inquiry)
        except BaseException as error:
            self._batch.fail(error)
            raise

    def report(self) -> DeliveryReport:
        """Returns which nodes have the writes, after a batch with a delivery was applied."""
        return self._batch.report()

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            self.apply()


class Pipeline(PipelineObjects, AbstractContextManager["Pipeline"]):
    """Queues operations on any objects, and sends them together at the end of ``with``.

    A pipeline is not atomic: each operation succeeds or fails on its own. Operations on the same
    CRDT are applied in order. A pipeline must be used by one thread at a time.
    """

    def __init__(self, session: ThreadedSession, raise_on_error: bool) -> None:
        super().__init__()
        self._session = session
        self._raise_on_error = raise_on_error

    def execute(self) -> None:
        """Sends the queued operations, and waits for all results. The pipeline is then empty.

        :raises MisoError: the error of the first failed operation, if ``raise_on_error`` is set
        """
        execution = Execution(self._queue.take(), self._session.settings)
        try:
            for window in execution.windows():
                worker = self._session.worker()
                done: Answer[None] = Answer()
                worker.hand_all(execution.start(window, done))
                done.wait()
        except BaseException as error:
            execution.abort(f"it was interrupted by {error!r}")
            raise
        if self._raise_on_error and execution.error is not None:
            raise execution.error

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            self.execute()
        else:
            self._queue.take()


class StatefulObject(_Named):
    """A named group of CRDTs that belongs to one function."""

    _way: _Direct

    @property
    def id(self) -> str:
        """The object's id. For the default object, the hex SHA-256 of the function's name."""
        return self._object_id or sha256(self.function.encode()).hexdigest()

    @property
    def function(self) -> str:
        """The name of the function that owns the object."""
        return self._way.session.settings.function

    @property
    def _timeout(self) -> float:
        return self._way.session.settings.call_timeout

    def delete_crdt(self, name: str) -> bool:
        """Deletes a CRDT on all nodes; returns whether it existed.

        Concurrent writes that this node has not seen survive the deletion.
        """
        named("name", name)
        return self._way.inquire(requests.delete_name(self._object_id, name, self._timeout))

    def delete(self) -> int:
        """Deletes every CRDT of the object; returns how many there were."""
        return self._way.inquire(requests.delete_object(self._object_id, self._timeout))

    def list(self) -> Sequence[CrdtEntry]:
        """Returns the CRDTs that have content on this node, sorted by name."""
        return self._way.inquire(requests.list_object(self._object_id, self._timeout))

    def scan_names(self, prefix: str = "") -> Iterator[CrdtEntry]:
        """Like :meth:`list`, but only the names with a prefix, fetched page by page."""
        return self._way.pages(listings.names(self._object_id, prefix))

    def with_ttl(self, ttl: Duration) -> WithTtl:
        """Returns a view in which every write also sets the TTL of the CRDT that it changes.

        The write and the TTL are applied and replicated atomically. A BoundedCounter rejects such a
        write.

        :param ttl: in seconds or as a ``timedelta``
        """
        return WithTtl(self._way, self._object_id, lasting.Renewal(ttl))

    def lasting(self, seconds: Duration) -> WithTtl:
        """Alias of :meth:`with_ttl`."""
        return self.with_ttl(seconds)

    def expire_after(self, seconds: Duration) -> int:
        """Sets the TTL of every existing CRDT in the object, except BoundedCounters.

        :param seconds: the TTL, in seconds or as a ``timedelta``
        :return: the number of CRDTs that got the TTL
        """
        return self._expire(ends.after(seconds))

    def expire_at(self, moment: datetime) -> int:
        """Like :meth:`expire_after`, but sets an expiry time.

        :param moment: a timezone-aware time; if it is in the past, the CRDTs expire immediately
        """
        return self._expire(ends.at(moment))

    def persist(self) -> int:
        """Removes the TTL of every CRDT in the object. Map fields keep their own TTLs.

        :return: the number of CRDTs, not counting BoundedCounters
        """
        return self._expire(ends.NEVER)

    def expires_at(self) -> datetime | None:
        """Returns the latest expiry time of the object's CRDTs.

        Returns None if the object is empty or one of its CRDTs has no TTL. A BoundedCounter never
        has one.
        """
        return lasting.latest(self._way.ask_all(lasting.all_ends(self._object_id, self.list())))

    def _expire(self, end: bytes) -> int:
        return sum(self._way.ask_all(lasting.all_over(self._object_id, self.list(), end)))

    def sync(self, timeout: Duration = 5.0, *, scope: SyncScope = "site") -> SyncResult:
        """Waits until every reachable node that runs the function has this node's changes.

        :param timeout: at most 600 s; nodes that have not responded by then are ``missing``
        :param scope: ``"site"`` waits for the nodes of this site, ``"parent"`` for those of its
            parent site too, and ``"all"`` for every site that replicates the object
        """
        return self._way.inquire(requests.sync(self._object_id, timeout, scope, self._timeout))

    def register(self) -> bool:
        """Registers this instance, as every operation does; returns whether it was new."""
        return self._way.inquire(requests.register(self._timeout))

    def unregister(self) -> bool:
        """Unregisters this instance from the node; returns whether it was registered."""
        return self._way.inquire(requests.unregister(self._timeout))

    def batch(self) -> Batch:
        """Starts a batch, whose operations are applied atomically: all of them or none."""
        return Batch(self._way, self._object_id)

    def delivery(
        self, nodes: int | None = None, timeout: Duration = 5.0, *, scope: SyncScope = "site"
    ) -> Delivery:
        """Returns a view whose writes are replicated immediately, with a delivery report.

        :param nodes: how many other nodes must have the changes; by default all that run the
            function
        :param timeout: how long to wait for them after each change; at most 600 s
        :param scope: as for :meth:`sync`. If it includes other sites, ``nodes`` counts only theirs
        """
        way = _Delivering(self._way, requests.Reporting(nodes, timeout, scope))
        return Delivery(way, self._object_id)

    def watch(self, prefix: str = "", complete: _Complete | None = None) -> Watch[Change]:
        """Watches the CRDTs whose names start with a prefix: yields each, and then each change.

        :param complete: called during iteration, after the initial content has been yielded
        """
        return self._way.watch_object(self._object_id, prefix, complete)


class Miso:
    """A session with the local daemon. It is thread-safe: create one per process and share it.

    It connects on the first call. A forked child process opens its own session.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        """Creates a session without connecting.

        :param function: the function's name; by default ``MISO_FUNCTION_NAME``
        :param options: see :class:`Options`
        """
        self._session = ThreadedSession(settings(function, options))
        self._way = _Direct(self._session)

    def stateful_object(self, id: str = "") -> StatefulObject:
        """Returns the function's object with the given id, or its default object."""
        return StatefulObject(self._way, "" if id in ("", None) else named("object_id", id))

    def scan_objects(self, prefix: str = "") -> Iterator[str]:
        """Iterates over the ids of the function's objects that have content on this node.

        :param prefix: selects the ids that start with it
        """
        return self._way.pages(listings.objects(prefix))

    def pipeline(self, *, raise_on_error: bool = True) -> Pipeline:
        """Starts a pipeline, which sends many operations together and is not atomic.

        :param raise_on_error: if False, a failed operation raises its error only from ``result()``
        """
        return Pipeline(self._session, raise_on_error)

    def connect(self) -> None:
        """Waits for the daemon; raises :class:`Unavailable` after ``connect_timeout``."""
        self._session.connect()

    def close(self) -> None:
        """Closes the session, after waiting at most a second for operations in flight."""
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
    """Connects to the local daemon.

    :param function: the function's name; by default ``MISO_FUNCTION_NAME``
    :param options: see :class:`miso.Options`
    :raises Unavailable: if the daemon does not respond within ``connect_timeout``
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
        return ask.answer(self.session.worker().call(ask))

    def ask_all(self, asks: Sequence[Ask[T]]) -> Sequence[T]:
        """Without waiting for one answer before the next is asked for."""
        answers = []
        for ask in asks:
            answer: Answer[Any] = Answer()
            ask.reply = answer
            self.session.worker().hand(ask)
            answers.append(answer)
        return [ask.answer(answer.wait()) for ask, answer in zip(asks, answers, strict=True)]

    def inquire(self, inquiry: requests.Inquiry[T]) -> T:
        answer: Answer[Any] = Answer()
        inquiry.reply = answer
        self.session.worker().hand(inquiry)
        return inquiry.answer(answer.wait())

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        ready = Wakeup()
        feed = value_feed(place, of, ready, complete, changes)
        return Watch(self.session, ready, feed, watching_value(next(self._numbers), place, feed))

    def pages(self, listing: listings.Listing[T]) -> Iterator[T]:
        while (inquiry := listing.next(self.session.settings.call_timeout)) is not None:
            yield from self.inquire(inquiry)

    def watch_object(
        self, object_id: str, prefix: str, complete: _Complete | None
    ) -> Watch[Change]:
        ready = Wakeup()
        feed = ObjectFeed(ready, complete)
        watching = watching_object(next(self._numbers), object_id, prefix, feed)
        return Watch(self.session, ready, feed, watching)


class _Renewing:
    """As directly; changes also let the CRDT last."""

    def __init__(self, way: _Way, renewal: lasting.Renewal) -> None:
        self._way = way
        self._renewal = renewal

    def ask(self, ask: Ask[T]) -> T:
        self._renewal.ask(ask)
        return self._way.ask(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._way.watch(place, of, complete, changes)


class _Delivering:
    """As directly; changes also tell who has them."""

    def __init__(self, direct: _Direct, reporting: requests.Reporting) -> None:
        self.direct = direct
        self.reporting = reporting
        self._reports: list[tuple[Worker, Answer[Any]]] = []

    def ask(self, ask: Ask[T]) -> T:
        if not ask.changes:
            return self.direct.ask(ask)
        self.reporting.ask(ask)
        answer: Answer[Any] = Answer()
        report: Answer[Any] = Answer()
        ask.reply, ask.report = answer, report
        worker = self.direct.session.worker()
        worker.hand(ask)
        # Only now: report() would wait for ever for a change that was never handed over.
        self._reports.append((worker, report))
        return ask.answer(answer.wait())

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self.direct.watch(place, of, complete, changes)

    def report(self) -> DeliveryReport:
        if any(worker.is_inherited() and not each.is_done for worker, each in self._reports):
            raise requests.report_lost()
        return self.reporting.combined([each.wait() for _, each in self._reports])
