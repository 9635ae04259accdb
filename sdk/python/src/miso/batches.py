"""The CRDTs of a batch or a pipeline. Each operation returns an outcome with a later result."""

from __future__ import annotations

from datetime import datetime
from typing import Any, Generic, TypeVar

from . import _ends as ends
from . import _places as places
from ._durations import Duration
from ._lasting import Renewal
from ._pipelines import Queue, TtlCollector
from ._places import Kind, Outcome, Place
from ._requests import Collector, Gathering
from ._settings import named
from .elements import ANY, ElementType, element_type

K = TypeVar("K")

_MAX_CACHED_OBJECTS = 128


class _Gathered:
    __slots__ = ("_gathering", "_of", "_place")

    def __init__(self, gathering: Collector, place: Place, of: ElementType[Any]) -> None:
        self._gathering = gathering
        self._place = place
        self._of = of

    def value(self) -> Outcome[Any]:
        """Reads the value as part of the batch or the pipeline."""
        kind, of = self._place.kind, self._of
        return self._gathering.add(self._place.value(lambda told: kind.read(told, of)))

    def expire_after(self, seconds: Duration) -> Outcome[bool]:
        """Sets the TTL. A BoundedCounter rejects this operation."""
        return self._gathering.add(self._place.expire(ends.after(seconds)))

    def expire_at(self, moment: datetime) -> Outcome[bool]:
        return self._gathering.add(self._place.expire(ends.at(moment)))

    def persist(self) -> Outcome[bool]:
        return self._gathering.add(self._place.expire(ends.NEVER))

    def expires_at(self) -> Outcome[datetime | None]:
        return self._gathering.add(self._place.end())


class BatchCounter(_Gathered):
    __slots__ = ()

    def add(self, amount: int = 1) -> Outcome[int]:
        return self._gathering.add(self._place.add(amount))

    def subtract(self, amount: int = 1) -> Outcome[int]:
        """Subtracts a positive amount. A GCounter rejects this operation."""
        return self._gathering.add(self._place.subtract(amount))


class BatchSet(_Gathered):
    __slots__ = ()

    def add(self, element: Any) -> Outcome[None]:
        return self._gathering.add(self._place.add_element(self._of._for_write(element)))

    def remove(self, element: Any) -> Outcome[None]:
        """Removes an element. A GSet rejects this operation."""
        return self._gathering.add(self._place.remove_element(self._of.encode(element)))

    def contains(self, element: Any) -> Outcome[bool]:
        return self._gathering.add(self._place.contains(self._of.encode(element)))

    def size(self) -> Outcome[int]:
        return self._gathering.add(self._place.size())


class BatchRegister(_Gathered):
    __slots__ = ()

    def assign(self, value: Any) -> Outcome[None]:
        return self._gathering.add(self._place.assign(self._of._for_write(value)))


class BatchFlag(_Gathered):
    __slots__ = ()

    def assign(self, enabled: bool) -> Outcome[None]:
        return self._gathering.add(self._place.enable(enabled))


class _Crdts(Generic[K]):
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
        return self._place.field(self._of._for_write(key), kind)

    def with_ttl(self, ttl: Duration) -> _Crdts[Any]:
        """Returns a view in which every write also sets the TTL of the field that it changes."""
        return BatchMap(self._gathering, self._place.lasting(ends.after(ttl)), self._of)

    def remove(self, key: Any) -> Outcome[None]:
        return self._gathering.add(self._place.remove_key(self._of.encode(key)))

    def contains(self, key: Any) -> Outcome[bool]:
        return self._gathering.add(self._place.contains(self._of.encode(key)))

    def size(self) -> Outcome[int]:
        return self._gathering.add(self._place.size())


class _ObjectCrdts(_Crdts[str]):
    __slots__ = ("_gathering", "_object_id")

    def __init__(self, gathering: Collector, object_id: str) -> None:
        self._gathering = gathering
        self._object_id = object_id

    def _at(self, key: str, kind: Kind) -> Place:
        return Place((self._object_id, named("name", key), kind.type), kind)

    def bounded_counter(self, key: str) -> BatchCounter:
        return BatchCounter(self._gathering, self._at(key, places.BOUNDED_COUNTER), ANY)


class BatchCrdts(_ObjectCrdts):
    """The CRDTs of an object, for operations that are applied atomically."""

    _gathering: Gathering

    def __init__(self, object_id: str) -> None:
        super().__init__(Gathering(object_id), object_id)


class PipelineObject(_ObjectCrdts):
    """The CRDTs of an object, for operations that are queued in a pipeline."""

    __slots__ = ()

    def with_ttl(self, ttl: Duration) -> _ObjectCrdts:
        """Returns a view in which every write also sets the TTL of the CRDT that it changes."""
        return _ObjectCrdts(TtlCollector(self._gathering, Renewal(ttl)), self._object_id)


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
