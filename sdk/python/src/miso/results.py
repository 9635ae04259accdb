"""The values that calls return. All of them are read-only lists or dicts."""

from __future__ import annotations

import dataclasses
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from ._items import Page, typed_page
from ._readonly import ReadOnlyDict
from .elements import ANY, DECODE_ERRORS, Elements, ElementType, Plain, element_type, identity
from .errors import WrongType

#: The sites whose nodes ``sync`` or a delivery waits for: the node's own site, its parent site
#: too, or every site that replicates the object. Without uplinks, all three mean the same.
SyncScope = Literal["site", "parent", "all"]


@dataclass(frozen=True)
class _Record(ReadOnlyDict[str, Any]):
    """A dataclass that is also a dict of its fields, so that ``json`` accepts it."""

    def __post_init__(self) -> None:
        dict.update(
            self, {each.name: getattr(self, each.name) for each in dataclasses.fields(self)}
        )

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), tuple(self.values())


@dataclass(frozen=True)
class Node(_Record):
    """A node of the cluster."""

    #: 32 hex digits; empty if this entry stands for a whole site.
    node_id: str
    name: str
    address: str


@dataclass(frozen=True)
class CrdtEntry(_Record):
    """The name and type of a CRDT in an object."""

    name: str
    #: The class name, such as ``PNCounter``.
    type: str


@dataclass(frozen=True)
class SyncResult(_Record):
    """The result of ``sync``: which other nodes have this node's changes."""

    #: The nodes that have all changes.
    acknowledged: Sequence[Node]
    #: The nodes that did not respond in time, or that have no capacity for the changes.
    missing: Sequence[Node]
    #: The nodes that could not be reached. ``sync`` does not wait for them.
    unreachable: Sequence[Node]

    @property
    def complete(self) -> bool:
        """Whether every node that runs the function has all changes."""
        return not self.missing and not self.unreachable


@dataclass(frozen=True)
class DeliveryReport(_Record):
    """Reports which other nodes have the changes of a delivery."""

    #: Whether the requested number of nodes has the changes.
    enough: bool
    #: The nodes that have the changes.
    acknowledged: Sequence[Node]
    #: The nodes that did not acknowledge the changes in time.
    missing: Sequence[Node]
    #: The nodes that could not be reached.
    unreachable: Sequence[Node]

    def both(self, other: DeliveryReport) -> DeliveryReport:
        """Returns one report that covers the changes of both reports."""
        acknowledged = set(other.acknowledged)
        missing = dict.fromkeys([*self.missing, *other.missing])
        unreachable = dict.fromkeys([*self.unreachable, *other.unreachable])
        return DeliveryReport(
            self.enough and other.enough,
            tuple(node for node in self.acknowledged if node in acknowledged),
            tuple(missing),
            tuple(node for node in unreachable if node not in missing),
        )


def _only_value(by_type: Mapping[str, Any]) -> Any:
    return next(iter(by_type.values())) if len(by_type) == 1 else by_type


class MapValue[K](Mapping[K, Any], ReadOnlyDict[K, Any]):  # type: ignore[misc, metaclass]
    """A snapshot of a map, as a read-only ``dict`` in key order.

    A counter is an int, a flag is a bool, a set or an MVRegister is :class:`Elements`, any other
    register is its value, and a nested map is a MapValue. If a key holds CRDTs of several types,
    reading it raises :class:`WrongType`; use :meth:`under` for such keys.
    """

    def __new__(cls, entries: Iterable[Any], of: ElementType[K] | None = None) -> Any:
        # dataclasses.asdict() copies a dict by calling its class with key-value pairs.
        return dict(entries) if of is None else super().__new__(cls)

    def __init__(
        self, entries: Iterable[tuple[Plain, Mapping[str, Any]]], of: ElementType[K] = ANY
    ) -> None:
        self._of = of
        self._entries: dict[Hashable, tuple[Plain, Mapping[str, Any]]] = {
            identity(key): (key, values) for key, values in entries
        }
        # Serializers that are written in C read the underlying dict, not the methods below.
        stored: dict[Any, Any] = {}
        self._held: list[object] = []
        for unique, (plain, values) in self._entries.items():
            try:
                key = of._decode_held(plain, self._held)
                fits = key not in stored  # 1 and True are different keys of a map
            except DECODE_ERRORS:  # unhashable, or not of the requested type
                fits = False
            stored[key if fits else (unique,)] = _only_value(values)
        dict.update(self, stored)  # type: ignore[arg-type]

    def under(self, key: K) -> Mapping[str, Any]:
        """Returns the values under a key by type name, such as ``{"PNCounter": 3}``."""
        for form in self._of._identities(self._of.encode(key)):
            if entry := self._entries.get(form):
                return entry[1]
        return {}

    def elements(self) -> Elements[K]:
        """Returns the keys."""
        return Elements([key for key, _ in self._entries.values()], self._of)

    def __getitem__(self, key: K) -> Any:
        values = self.under(key)
        if len(values) > 1:
            raise WrongType(
                f"key {key!r} holds CRDTs of several types ({', '.join(values)}); use under(key)"
            )
        for value in values.values():
            return value
        raise KeyError(key)

    def __contains__(self, key: object) -> bool:
        return bool(self.under(key))  # type: ignore[arg-type]

    def __iter__(self) -> Iterator[K]:
        return (self._of.decode(key) for key, _ in self._entries.values())

    def __reversed__(self) -> Iterator[K]:
        return reversed(list(self))

    def __len__(self) -> int:
        return len(self._entries)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __reduce__(self) -> tuple[Any, ...]:
        return MapValue, (list(self._entries.values()), self._of)

    def __repr__(self) -> str:
        pairs = ((key, _only_value(self.under(key))) for key in self)
        return f"{{{', '.join(f'{key!r}: {value!r}' for key, value in pairs)}}}"


@dataclass(frozen=True)
class SetChange[E](_Record):
    """The changes to a set since the previous value of the watch. No element is in both fields."""

    added: Elements[E]
    removed: Elements[E]


@dataclass(frozen=True)
class MapChange[K](_Record):
    """The changes to a map since the previous value of the watch. No key is in both fields."""

    #: The complete current values of the keys that were added or changed.
    changed: MapValue[K]
    #: The keys that were removed.
    removed: Elements[K]


@dataclass(frozen=True)
class Change(_Record):
    """The new value of a CRDT, or its deletion, as reported by the watch of an object."""

    name: str
    #: The class name, such as ``PNCounter``.
    type: str
    #: What ``value()`` of the CRDT returns; None if the CRDT was deleted or has expired.
    value: Any
    deleted: bool = False

    def value_as(self, of: Any) -> Any:
        """Returns the value of a collection or register, converted to the given element type."""
        if isinstance(self.value, Page):
            return typed_page(self.value, element_type(of))
        if isinstance(self.value, Elements):
            return self.value.typed(element_type(of))
        return None if self.value is None else element_type(of).decode(self.value)
