"""Objects, their views with a TTL or a delivery, and batches."""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from contextlib import AbstractAsyncContextManager
from datetime import datetime
from hashlib import sha256
from types import TracebackType
from typing import Any, overload

from .. import _ends as ends
from .. import _lasting as lasting
from .. import _listings as listings
from .. import _places as places
from .. import _requests as requests
from .._aio_calls import Watch, _Complete, _Delivering, _Direct, _Renewing, _Way
from .._durations import Duration
from .._places import Kind, Place
from .._settings import named
from ..batches import BatchCrdts
from ..elements import ElementType, element_type
from ..results import (
    Change,
    CrdtEntry,
    DeliveryReport,
    SyncResult,
    SyncScope,
)
from . import plans
from .collections import HyperLogLog, List, Log, SortedSet
from .crdts import BoundedCounter, Crdts
from .documents import Document
from .locks import Lock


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
    def sorted_set[E](self, key: str, of: type[E] | ElementType[E]) -> SortedSet[E]: ...
    def sorted_set(self, key: str, of: Any = None) -> SortedSet[Any]:
        return SortedSet(self._way, self._at(key, places.SORTED_SET), element_type(of))

    @overload
    def list_(self, key: str) -> List[Any]: ...
    @overload
    def list_[E](self, key: str, of: type[E] | ElementType[E]) -> List[E]: ...
    def list_(self, key: str, of: Any = None) -> List[Any]:
        """Returns a list. The method ``list`` of an object returns the names of its CRDTs."""
        return List(self._way, self._at(key, places.LIST), element_type(of))

    @overload
    def log(self, key: str, max_length: int = 0) -> Log[Any]: ...
    @overload
    def log[E](self, key: str, max_length: int, of: type[E] | ElementType[E]) -> Log[E]: ...
    @overload
    def log[E](self, key: str, *, of: type[E] | ElementType[E]) -> Log[E]: ...
    def log(self, key: str, max_length: int = 0, of: Any = None) -> Log[Any]:
        """Returns a log. Each append keeps the newest ``max_length`` entries; 0 keeps all."""
        return Log(self._way, self._at(key, places.LOG), element_type(of), max_length)

    @overload
    def hyper_log_log(self, key: str) -> HyperLogLog[Any]: ...
    @overload
    def hyper_log_log[E](self, key: str, of: type[E] | ElementType[E]) -> HyperLogLog[E]: ...
    def hyper_log_log(self, key: str, of: Any = None) -> HyperLogLog[Any]:
        return HyperLogLog(self._way, self._at(key, places.HYPER_LOG_LOG), element_type(of))

    @overload
    def document(self, key: str) -> Document[Any]: ...
    @overload
    def document[E](self, key: str, of: type[E] | ElementType[E]) -> Document[E]: ...
    def document(self, key: str, of: Any = None) -> Document[Any]:
        """Returns a JSON document whose fields merge."""
        return Document(self._way, self._at(key, places.DOCUMENT), element_type(of))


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

    async def report(self) -> DeliveryReport:
        """Waits until enough nodes have all changes of this delivery, or until its timeout.

        The changes stay applied regardless of the report.

        :raises Unavailable: if there is no report, for example after a lost connection
        """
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
        """Applies all operations. If the node rejects one, applies none and raises its error."""
        await plans.apply_batch(self._direct, self._batch)

    async def try_apply(self) -> bool:
        """Like :meth:`apply`, but returns False instead of raising :class:`ConditionFailed`."""
        return await plans.try_batch(self._direct, self._batch)

    async def report(self) -> DeliveryReport:
        """Returns which nodes have the writes, after a batch with a delivery was applied."""
        return self._batch.report()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            await self.apply()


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

    async def delete_crdt(self, name: str) -> bool:
        """Deletes a CRDT on all nodes; returns whether it existed.

        Concurrent writes that this node has not seen survive the deletion.
        """
        named("name", name)
        return await self._way.inquire(requests.delete_name(self._object_id, name, self._timeout))

    async def delete(self) -> int:
        """Deletes every CRDT of the object; returns how many there were."""
        return await self._way.inquire(requests.delete_object(self._object_id, self._timeout))

    async def list(self) -> Sequence[CrdtEntry]:
        """Returns the CRDTs that have content on this node, sorted by name."""
        return await self._way.inquire(requests.list_object(self._object_id, self._timeout))

    def scan_names(self, prefix: str = "") -> AsyncIterator[CrdtEntry]:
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

    async def expire_after(self, seconds: Duration) -> int:
        """Sets the TTL of every existing CRDT in the object, except BoundedCounters.

        All methods for the object's TTL ignore locks and the ids of ``once``.

        :param seconds: the TTL, in seconds or as a ``timedelta``
        :return: the number of CRDTs that got the TTL
        """
        return await self._expire(ends.after(seconds))

    async def expire_at(self, moment: datetime) -> int:
        """Like :meth:`expire_after`, but sets an expiry time.

        :param moment: a timezone-aware time; if it is in the past, the CRDTs expire immediately
        """
        return await self._expire(ends.at(moment))

    async def persist(self) -> int:
        """Removes the TTL of every CRDT in the object. Map fields keep their own TTLs.

        :return: the number of CRDTs, not counting BoundedCounters
        """
        return await self._expire(ends.NEVER)

    async def expires_at(self) -> datetime | None:
        """Returns the latest expiry time of the object's CRDTs.

        Returns None if the object is empty or one of its CRDTs has no TTL. A BoundedCounter never
        has one.
        """
        asks = lasting.all_ends(self._object_id, await self.list())
        return lasting.latest(await self._way.ask_all(asks))

    async def _expire(self, end: bytes) -> int:
        asks = lasting.all_over(self._object_id, await self.list(), end)
        return sum(await self._way.ask_all(asks))

    async def sync(self, timeout: Duration = 5.0, *, scope: SyncScope = "site") -> SyncResult:
        """Waits until every reachable node that runs the function has this node's changes.

        :param timeout: at most 600 s; nodes that have not responded by then are ``missing``
        :param scope: ``"site"`` waits for the nodes of this site, ``"parent"`` for those of its
            parent site too, and ``"all"`` for every site that replicates the object
        """
        return await self._way.inquire(
            requests.sync(self._object_id, timeout, scope, self._timeout)
        )

    async def register(self) -> bool:
        """Registers this instance, as every operation does; returns whether it was new."""
        return await self._way.inquire(requests.register(self._timeout))

    async def unregister(self) -> bool:
        """Unregisters this instance from the node; returns whether it was registered."""
        return await self._way.inquire(requests.unregister(self._timeout))

    def lock(self, name: str) -> Lock:
        """Returns a lock, which uses the CRDTs ``miso:lock:NAME`` and ``miso:fence:NAME``."""
        return Lock(self._way, self._object_id, named("name", name))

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
