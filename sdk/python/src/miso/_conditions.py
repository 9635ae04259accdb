"""Conditions, versions and the batches of locks; see docs/adr/0060-conditions.md."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Any, Protocol

from . import _ends as ends
from . import _places as places
from ._durations import Duration
from ._places import Ask, Outcome, Place, Revision3Ask
from ._settings import named
from ._wire import session_pb2 as wire
from .elements import ElementType, encode
from .errors import ConditionFailed, ConditionKind

if TYPE_CHECKING:
    from ._requests import Collector


# All SDKs and the HTTP API use the same prefixes.
_ONCE, _LOCK, _FENCE = "miso:once:", "miso:lock:", "miso:fence:"
PREFIXES = (_ONCE, _LOCK, _FENCE)

_READ_VERSION = wire.Operation(read_version=wire.ReadVersion()).SerializeToString()
_KINDS: dict[str | None, ConditionKind] = {"absent": "absent", "equal": "equal"}


@dataclass(frozen=True)
class Versioned[V]:
    """A value, and the version that its CRDT had at the same moment."""

    value: V
    #: An opaque text for ``require_unchanged``. It is valid on every node, and after restarts and
    #: failovers. All absent CRDTs have the same one.
    version: str


class Conditional(Protocol):
    """Any CRDT or map field, of an object or of a batch."""

    _place: Place
    _of: ElementType[Any]


class _VersionedOutcome[V](Outcome[Versioned[V]]):
    __slots__ = ("_value", "_version")

    def __init__(self, value: Outcome[V], version: Outcome[str]) -> None:
        self._value = value
        self._version = version

    def result(self) -> Versioned[V]:
        return Versioned(self._value.result(), self._version.result())


def read_versioned[V](
    batch: Collector, place: Place, read: Callable[[wire.Result], V]
) -> Outcome[Versioned[V]]:
    """Queues the reads of the whole value and of its version."""
    version: Ask[str] = Revision3Ask(
        place.crdt, lambda told: told.values.elements[0].text, ("values",), 0, _READ_VERSION, False
    )
    return _VersionedOutcome(batch.add(place.value(read)), batch.add(version))


class Condition(Revision3Ask[None]):
    """A test of a resolved place. It is sent like a write, but leaves the tested value as it is."""

    __slots__ = ()

    def __init__(self, place: Place, **kind: Any) -> None:
        super().__init__(place.crdt, lambda _: None, ("done",), 0, _encoded(place, **kind))


class Comparison(Condition):
    """A test for a value that may be stored in another form, which a preview has to find."""

    __slots__ = ("_place", "_translation")

    def __init__(
        self, place: Place, expected: wire.Value, translation: Callable[[wire.Result], wire.Value]
    ) -> None:
        """:param translation: returns the value to expect, given the stored one"""
        super().__init__(place, equal=expected)
        self._place = place
        self._translation = translation

    def preview(self) -> Ask[None]:
        """Returns the request for the stored value. Its ``result()`` updates the expected one."""
        place = self._place
        operation = _encoded(place, preview=True)
        expected = (place.kind.result, "done")
        return Revision3Ask(place.crdt, self._translate, expected, 0, operation, changes=False)

    def _translate(self, stored: wire.Result) -> None:
        if not stored.HasField("done"):  # otherwise the batch gets the node's refusal
            self.operation = _encoded(self._place, equal=self._translation(stored))


def _encoded(place: Place, **kind: Any) -> bytes:
    return wire.Operation(condition=wire.Condition(path=place.path, **kind)).SerializeToString()


def once_resolved(place: Place, make: Callable[[Place], Condition]) -> Ask[None]:
    """Returns a condition on the place with each key in its stored form."""
    return place.planned(make) if any(place.key_forms()) else make(place)


def require(place: Place, **kind: Any) -> Ask[None]:
    return once_resolved(place, partial(Condition, **kind))


def absent(place: Place) -> Ask[None]:
    return require(place, absent=True)


def unchanged(place: Place, version: str) -> Ask[None]:
    return require(place, version=named("version", version))


def once(object_id: str, id: str, ttl: Duration) -> Ask[None]:
    marker = Place.of(object_id, _ONCE + named("id", id), places.EW_FLAG)
    return require(marker, once_ttl_ms=wire.Expire.FromString(ends.after(ttl)).after_ms)


def failure(ask: Ask[Any], reason: str) -> ConditionFailed:
    """Returns the error for the node's refusal of a condition."""
    _, name, type_ = ask.crdt
    kind = wire.Operation.FromString(ask.encoded()).condition.WhichOneof("kind")
    end = "; no operation of the batch was applied"
    if kind == "once_ttl_ms":
        id = name.removeprefix(_ONCE)
        return ConditionFailed("once", id, f"once {id!r}: {reason}{end}")
    if kind == "equal" and name.startswith(_LOCK):
        lock = name.removeprefix(_LOCK)
        message = f"lock {lock!r}: condition failed: the lease has ended{end}"
        return ConditionFailed("held", lock, message)
    message = f"{places.TYPES[type_].name} {name!r}: {reason}{end}"
    return ConditionFailed(_KINDS.get(kind, "unchanged"), name, message)


class Claim:
    """The operations of one owner on one lock."""

    def __init__(self, object_id: str, name: str, owner: str) -> None:
        self.holder = Place.of(object_id, _LOCK + name, places.LWW_REGISTER)
        self._fence = Place.of(object_id, _FENCE + name, places.MAX_REGISTER)
        self._owner = owner

    def acquire(self, batch: Collector, ttl: Duration) -> Outcome[int]:
        """Queues the acquisition, whose result is the fencing token."""
        assignment = self.holder.assign(self._owner)
        assignment.operation = ends.lasting(assignment.encoded(), ends.after(ttl))
        for ask in (require(self.holder, primary=True), absent(self.holder), assignment):
            batch.add(ask)
        return batch.add(self._fence.add(1))

    def require(self, batch: Collector) -> None:
        """Queues the conditions that the lease has not ended."""
        batch.add(require(self.holder, primary=True))
        batch.add(require(self.holder, equal=encode(self._owner)))


class Held(Protocol):
    """A lease of the blocking or the asyncio API."""

    _claim: Claim
