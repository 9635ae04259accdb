"""The CRDTs of a batch or a pipeline. Each operation returns an outcome with a later result."""

from __future__ import annotations

import copy
from typing import Any, Self

from . import _conditions as conditions
from . import _ends as ends
from . import _patches as patches
from . import _places as places
from ._batch_base import _Gathered
from ._batch_collections import BatchHyperLogLog, BatchList, BatchLog, BatchSortedSet
from ._conditions import Conditional, Held
from ._durations import Duration
from ._equality import equal
from ._lasting import Renewal
from ._pipelines import Queue, TtlCollector
from ._places import Kind, Outcome, Place
from ._requests import Collector, Gathering, Reporting
from ._settings import named
from .elements import ANY, element_type
from .errors import InvalidRequest
from .results import SyncScope

_MAX_CACHED_OBJECTS = 128


class BatchCounter(_Gathered):
    __slots__ = ()

    def add(self, amount: int = 1) -> Outcome[int]:
        return self._gathering.add(self._place.add(amount))

    def subtract(self, amount: int = 1) -> Outcome[int]:
        """Subtracts an amount. A GCounter rejects this operation."""
        return self._gathering.add(self._place.subtract(amount))


class BatchBoundedCounter(BatchCounter):
    __slots__ = ()

    def rights(self) -> Outcome[int]:
        return self._gathering.add(self._place.rights())

    def transfer(self, node_id: str, amount: int) -> Outcome[None]:
        return self._gathering.add(self._place.transfer(node_id, amount))

    def spread(self) -> Outcome[int]:
        return self._gathering.add(self._place.spread(continuously=False))

    def spread_continuously(self) -> Outcome[int]:
        return self._gathering.add(self._place.spread(continuously=True))

    def stop_spreading(self) -> Outcome[None]:
        return self._gathering.add(self._place.stop_spreading())


class BatchSet(_Gathered):
    __slots__ = ()

    def add(self, element: Any) -> Outcome[None]:
        return self._gathering.add(self._place.adding(Place.add_element, self._of, element))

    def add_if_absent(self, element: Any) -> Outcome[bool]:
        return self._gathering.add(self._place.adding(Place.add_if_absent, self._of, element))

    def pop(self) -> Outcome[Any]:
        """Removes an element. A GSet rejects this operation."""
        return self._gathering.add(self._place.pop(self._of))

    def remove(self, element: Any) -> Outcome[None]:
        """Removes an element. A GSet rejects this operation."""
        return self._gathering.add(
            self._place.with_element(
                Place.remove_element, self._of, self._of.encode(element), every_form=True
            )
        )

    def contains(self, element: Any) -> Outcome[bool]:
        return self._gathering.add(
            self._place.with_element(Place.contains, self._of, self._of.encode(element))
        )

    def size(self) -> Outcome[int]:
        return self._gathering.add(self._place.size())


class BatchRegister(_Gathered):
    __slots__ = ()

    def assign(self, value: Any) -> Outcome[None]:
        return self._gathering.add(self._place.assign(self._of._for_write(value), self._of))

    def assign_if_absent(self, value: Any) -> Outcome[bool]:
        return self._gathering.add(self._place.assign_if_absent(self._of._for_write(value)))


class BatchFlag(_Gathered):
    __slots__ = ()

    def assign(self, enabled: bool) -> Outcome[None]:
        return self._gathering.add(self._place.enable(enabled))


class BatchDocument(_Gathered):
    __slots__ = ()

    def get_at(self, path: str, of: Any = None) -> Outcome[Any]:
        return self._gathering.add(patches.read_at(self._place, path, element_type(of)))

    def set(self, value: Any) -> Outcome[None]:
        return self._gathering.add(patches.assign(self._place, "set", self._of, value))

    def set_default(self, value: Any) -> Outcome[None]:
        return self._gathering.add(patches.assign(self._place, "default", self._of, value))

    def set_at(self, path: str, part: Any) -> Outcome[None]:
        return self._gathering.add(patches.edit(self._place, "set", path, part))

    def set_default_at(self, path: str, part: Any) -> Outcome[None]:
        return self._gathering.add(patches.edit(self._place, "default", path, part))

    def remove(self, path: str) -> Outcome[None]:
        return self._gathering.add(patches.edit(self._place, "unset", path, None))

    def increment(self, path: str, amount: float = 1) -> Outcome[float]:
        return self._gathering.add(patches.increment(self._place, path, amount))

    def append(self, path: str, part: Any) -> Outcome[None]:
        return self._gathering.add(patches.edit(self._place, "append", path, part))

    def insert(self, path: str, index: int, part: Any) -> Outcome[None]:
        return self._gathering.add(patches.insert(self._place, path, index, part))


class _Crdts[K]:
    """See :class:`miso.blocking.Crdts`."""

    __slots__ = ()

    _gathering: Collector

    def _at(self, key: K, kind: Kind) -> Place:
        raise NotImplementedError

    def g_counter(self, key: K) -> BatchCounter:
        return BatchCounter(self._gathering, self._at(key, places.G_COUNTER), ANY)

    def pn_counter(self, key: K) -> BatchCounter:
        return BatchCounter(self._gathering, self._at(key, places.PN_COUNTER), ANY)

    def g_set(self, key: K, of: Any = None) -> BatchSet:
        return BatchSet(self._gathering, self._at(key, places.G_SET), element_type(of))

    def or_set(self, key: K, of: Any = None) -> BatchSet:
        return BatchSet(self._gathering, self._at(key, places.OR_SET), element_type(of))

    def rw_set(self, key: K, of: Any = None) -> BatchSet:
        return BatchSet(self._gathering, self._at(key, places.RW_SET), element_type(of))

    def mv_register(self, key: K, of: Any = None) -> BatchRegister:
        return BatchRegister(self._gathering, self._at(key, places.MV_REGISTER), element_type(of))

    def lww_register(self, key: K, of: Any = None) -> BatchRegister:
        return BatchRegister(self._gathering, self._at(key, places.LWW_REGISTER), element_type(of))

    def max_register(self, key: K, of: Any = None) -> BatchRegister:
        return BatchRegister(self._gathering, self._at(key, places.MAX_REGISTER), element_type(of))

    def min_register(self, key: K, of: Any = None) -> BatchRegister:
        return BatchRegister(self._gathering, self._at(key, places.MIN_REGISTER), element_type(of))

    def ew_flag(self, key: K) -> BatchFlag:
        return BatchFlag(self._gathering, self._at(key, places.EW_FLAG), ANY)

    def dw_flag(self, key: K) -> BatchFlag:
        return BatchFlag(self._gathering, self._at(key, places.DW_FLAG), ANY)

    def or_map(self, key: K, of: Any = None) -> BatchMap:
        return BatchMap(self._gathering, self._at(key, places.OR_MAP), element_type(of))


class BatchMap(_Gathered, _Crdts[Any]):
    def _at(self, key: Any, kind: Kind) -> Place:
        return self._place.field(self._of._for_write(key), kind, self._of)

    def with_ttl(self, ttl: Duration) -> _Crdts[Any]:
        """Returns a view in which every write also sets the TTL of the field that it changes."""
        return BatchMap(self._gathering, self._place.lasting(ends.after(ttl)), self._of)

    def remove(self, key: Any) -> Outcome[None]:
        return self._gathering.add(
            self._place.with_element(
                Place.remove_key, self._of, self._of.encode(key), every_form=True
            )
        )

    def contains(self, key: Any) -> Outcome[bool]:
        return self._gathering.add(
            self._place.with_element(Place.contains, self._of, self._of.encode(key))
        )

    def size(self) -> Outcome[int]:
        return self._gathering.add(self._place.size())


class _ObjectCrdts(_Crdts[str]):
    __slots__ = ("_gathering", "_object_id")

    def __init__(self, gathering: Collector, object_id: str) -> None:
        self._gathering = gathering
        self._object_id = object_id

    def _at(self, key: str, kind: Kind) -> Place:
        return Place((self._object_id, named("name", key), kind.type), kind)

    def bounded_counter(self, key: str) -> BatchBoundedCounter:
        return BatchBoundedCounter(self._gathering, self._at(key, places.BOUNDED_COUNTER), ANY)

    def sorted_set(self, key: str, of: Any = None) -> BatchSortedSet:
        return BatchSortedSet(self._gathering, self._at(key, places.SORTED_SET), element_type(of))

    def list_(self, key: str, of: Any = None) -> BatchList:
        return BatchList(self._gathering, self._at(key, places.LIST), element_type(of))

    def log(self, key: str, max_length: int = 0, of: Any = None) -> BatchLog:
        return BatchLog(self._gathering, self._at(key, places.LOG), element_type(of), max_length)

    def hyper_log_log(self, key: str, of: Any = None) -> BatchHyperLogLog:
        place = self._at(key, places.HYPER_LOG_LOG)
        return BatchHyperLogLog(self._gathering, place, element_type(of))

    def document(self, key: str, of: Any = None) -> BatchDocument:
        return BatchDocument(self._gathering, self._at(key, places.DOCUMENT), element_type(of))

    def with_ttl(self, ttl: Duration) -> _ObjectCrdts:
        """Returns a view in which every write also sets the TTL of the CRDT that it changes."""
        return _ObjectCrdts(TtlCollector(self._gathering, Renewal(ttl)), self._object_id)


class BatchCrdts(_ObjectCrdts):
    """The CRDTs of an object, for operations that are applied atomically.

    The methods ``require_...`` and :meth:`once` add a condition, which sees the writes that were
    queued before it. If it fails, the batch applies nothing, and raises :class:`ConditionFailed`.
    Its CRDT can be any handle of the batch's object.
    """

    def __init__(
        self, object_id: str, renewal: Renewal | None = None, reporting: Reporting | None = None
    ) -> None:
        batch = self._batch = Gathering(object_id, reporting)
        super().__init__(batch if renewal is None else TtlCollector(batch, renewal), object_id)

    def with_ttl(self, ttl: Duration) -> Self:
        """Returns a view of the same batch in which every write also sets a TTL."""
        view = copy.copy(self)
        view._gathering = TtlCollector(self._batch, Renewal(ttl))
        return view

    def once(self, id: str, ttl: Duration) -> Self:
        """Requires that no batch with this id was applied to the object within the TTL.

        A retried invocation then applies nothing. The node tests this before all other conditions.
        Without a primary, two nodes can both pass this condition.
        """
        self._batch.prepend(conditions.once(self._object_id, id, ttl))
        return self

    def require_absent(self, crdt: Conditional) -> Self:
        """Requires that a CRDT or map field has no content.

        Without a primary, two nodes can both pass this condition.
        """
        self._batch.add(conditions.absent(self._own("crdt", crdt._place)))
        return self

    def require_equal(self, crdt: Conditional, value: Any, of: Any = None) -> Self:
        """Requires that a CRDT or map field has a value.

        The value of a set, MVRegister, list or log is a list of its elements, and that of a map or
        sorted set is a dict. Without a primary, two nodes can both pass this condition.

        With an element type, a record or a time also matches if it is stored in another form, for
        example by another version of its class. To find that form, the batch first asks the node
        for the values that its conditions will see, which takes one more round trip.

        The keys of a dict are encoded with the CRDT's element type. A ``str`` that this type
        rejects, such as the text of a time, is taken as a stored form.

        :param of: for a map, the type of its values, such as ``Order`` for registers, or
            ``set[Order]`` for sets. Without it, they are compared as they are stored.
        """
        place = self._own("crdt", crdt._place)
        self._batch.add(equal(place, crdt._of, value, element_type(of)))
        return self

    def require_unchanged(self, crdt: Conditional, version: str) -> Self:
        """Requires that a CRDT has not changed since ``versioned`` returned the version.

        Without a primary, two nodes can both pass this condition.
        """
        self._batch.add(conditions.unchanged(self._own("crdt", crdt._place), version))
        return self

    def require_held(self, lease: Held) -> Self:
        """Requires that a lease on a lock of this object has neither expired nor been released."""
        self._own("lease", lease._claim.holder)
        lease._claim.require(self._batch)
        return self

    def _own(self, field: str, place: Place) -> Place:
        if place.crdt[0] != self._object_id:
            raise InvalidRequest(
                field,
                f"{field}: must belong to the batch's object, because a batch is atomic only within"
                " one object",
            )
        return place

    def delivery(
        self, nodes: int | None = None, timeout: Duration = 5.0, *, scope: SyncScope = "site"
    ) -> Self:
        """Makes the whole batch wait for other nodes, and returns it. ``report`` has the result.

        See :meth:`StatefulObject.delivery` for the parameters.
        """
        self._batch.deliver(Reporting(nodes, timeout, scope))
        return self


class PipelineObject(_ObjectCrdts):
    """The CRDTs of an object, for operations that are queued in a pipeline."""

    __slots__ = ()


class PipelineObjects:
    """The objects of a function, for operations that are queued in a pipeline."""

    def __init__(self) -> None:
        self._queue = Queue()
        self._objects: dict[str, PipelineObject] = {}

    def stateful_object(self, id: str = "") -> PipelineObject:
        """Returns the function's object with the given id, or its default object."""
        found = self._objects.get(id) if id.__class__ is str else None
        if found is None:
            id = "" if id in ("", None) else named("object_id", id)
            found = PipelineObject(self._queue, id)
            if len(self._objects) < _MAX_CACHED_OBJECTS:
                self._objects[id] = found
        return found
