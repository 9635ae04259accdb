"""Conditions, versions and the batches of locks; see docs/adr/0060-conditions.md."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol

from . import _ends as ends
from . import _places as places
from ._durations import Duration
from ._places import Ask, Outcome, Place, Plan, Planned, Revision3Ask
from ._settings import named
from ._wire import session_pb2 as wire
from .elements import ElementType, Plain, decode, encode, identity
from .errors import ConditionFailed, ConditionKind, InvalidRequest

if TYPE_CHECKING:
    from ._requests import Collector


# All SDKs and the HTTP API use the same prefixes.
_ONCE, _LOCK, _FENCE = "miso:once:", "miso:lock:", "miso:fence:"
PREFIXES = (_ONCE, _LOCK, _FENCE)

_READ_VERSION = wire.Operation(read_version=wire.ReadVersion()).SerializeToString()
_UNORDERED = (*places.SETS, places.MV_REGISTER)
_SEQUENCES = (*_UNORDERED, places.LIST, places.LOG)
#: A larger set is not read for a comparison, which the node refuses above about 64 KiB anyway.
_MAX_READ_ELEMENTS = 10_000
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


class _Condition(Revision3Ask[None]):
    """A test, which is sent like a write but leaves the tested value as it is."""

    __slots__ = ()

    @property
    def is_write(self) -> bool:
        return False


def _require(place: Place, **kind: Any) -> Ask[None]:
    def ask(resolved: Place) -> Ask[None]:
        operation = wire.Operation(condition=wire.Condition(path=resolved.path, **kind))
        return _Condition(place.crdt, lambda _: None, ("done",), 0, operation.SerializeToString())

    return place.planned(ask, is_write=False) if any(place.key_forms()) else ask(place)


def absent(place: Place) -> Ask[None]:
    return _require(place, absent=True)


def unchanged(place: Place, version: str) -> Ask[None]:
    return _require(place, version=named("version", version))


def equal(place: Place, of: ElementType[Any], value: Any, *, is_written: bool) -> Ask[None]:
    """Returns a comparison with the value, in the form in which it is stored.

    :param is_written: whether an earlier operation of the batch writes the CRDT. A read before
        the batch would then not return what the condition sees.
    """
    if place.kind in _SEQUENCES:
        if not isinstance(value, (list, tuple, set, frozenset)):
            raise InvalidRequest("value", f"value: expected a list of the elements of {place!r}")
        elements = [of.encode(element) for element in value]
        current = encode(elements)
    elif place.kind.result == "values":
        elements = [of.encode(value)]
        current = encode(elements[0])
    else:
        return _require(place, equal=encode(value))
    if is_written or not any(_may_differ(of, element) for element in elements):
        return _require(place, equal=current)
    expected = _comparable(place, elements)

    def plan() -> Plan[list[Ask[None]]]:
        resolved = yield from place.resolve()
        stored = yield from _stored_form(resolved, of, expected)
        return [_require(resolved, equal=current if stored is None else stored)]

    return Planned(place.crdt, plan(), is_write=False)


def _may_differ(of: ElementType[Any], element: Plain) -> bool:
    """Returns whether an equal element may be stored in another form, also an unknown one."""
    return of._is_evolving and (
        isinstance(element, (dict, list, tuple)) or of._forms(element) is not None
    )


def _comparable(place: Place, elements: list[Plain]) -> Hashable:
    """Returns a key that is equal for equal values of the CRDT."""
    return (frozenset if place.kind in _UNORDERED else tuple)(map(identity, elements))


def _stored_form(place: Place, of: ElementType[Any], expected: Hashable) -> Plan[wire.Value | None]:
    """Finds the whole value as it is stored, or None unless it decodes to the expected one."""
    if place.kind in places.SETS:
        size = place.size()
        yield [size]
        if size.result() > _MAX_READ_ELEMENTS:
            return None
    read = place.value(_elements)
    yield [read]
    stored = read.result()
    current = [of._reread(decode(element)) for element in stored]
    if None in current or _comparable(place, current) != expected:
        return None
    if place.kind in _SEQUENCES:
        return wire.Value(array=wire.ArrayValue(elements=stored))
    return stored[0]


def _elements(told: wire.Result) -> list[wire.Value]:
    if told.HasField("items"):
        return [item.element for item in told.items.items]
    return list(told.values.elements)


def once(object_id: str, id: str, ttl: Duration) -> Ask[None]:
    marker = Place.of(object_id, _ONCE + named("id", id), places.EW_FLAG)
    return _require(marker, once_ttl_ms=wire.Expire.FromString(ends.after(ttl)).after_ms)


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
        self._fence = Place.of(object_id, _FENCE + name, places.G_COUNTER)
        self._owner = owner

    def acquire(self, batch: Collector, ttl: Duration) -> Outcome[int]:
        """Queues the acquisition, whose result is the fencing token."""
        assignment = self.holder.assign(self._owner)
        assignment.operation = ends.lasting(assignment.encoded(), ends.after(ttl))
        for ask in (_require(self.holder, primary=True), absent(self.holder), assignment):
            batch.add(ask)
        return batch.add(self._fence.add(1))

    def require(self, batch: Collector) -> None:
        """Queues the conditions that the lease has not ended."""
        batch.add(_require(self.holder, primary=True))
        batch.add(_require(self.holder, equal=encode(self._owner)))


class Held(Protocol):
    """A lease of the blocking or the asyncio API."""

    _claim: Claim
