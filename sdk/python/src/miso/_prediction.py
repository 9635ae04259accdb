"""Predicts the stored content that a condition will see after the earlier writes of its batch.

The node still compares the real content, so a wrong prediction can only fail the condition.
"""

from __future__ import annotations

import time
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import Any

from . import _places as places
from ._comparison import identity, order
from ._core.differences import field_key
from ._patches import patched
from ._places import Ask, Kind, Place, Plan, Planned
from ._wire import session_pb2 as wire
from .elements import Plain, decode

UNORDERED = (*places.SETS, places.MV_REGISTER)
SEQUENCES = (*UNORDERED, places.LIST, places.LOG)

#: A larger set or map is not read, because the node refuses to compare more than about 64 KiB.
_MAX_READ_SIZE = 10_000


class Content:
    """The content of a CRDT or map field, in its stored forms."""

    def __init__(self, kind: Kind) -> None:
        self.kind = kind
        #: Also the members of a sorted set, and the one value of a counter or flag.
        self.elements: list[Plain] = []
        self._fields: dict[Hashable, tuple[Plain, Content]] = {}

    def fields(self) -> Iterator[tuple[str, Content]]:
        """Yields the fields that have content and a string as their key."""
        for key, content in self._fields.values():
            if isinstance(key, str) and (content.elements or any(content.fields())):
                yield key, content

    def value(self) -> Plain:
        """Returns the whole value as a condition has it; None for an absent register."""
        if self.kind is places.OR_MAP:
            return {key: content.value() for key, content in self.fields()}
        return self.elements if self.kind in SEQUENCES else next(iter(self.elements), None)

    def at(self, path: Iterable[wire.Field]) -> Content:
        """Returns a nested field, which it creates if necessary."""
        content = self
        for field in path:
            empty = decode(field.key), Content(places.kind_of(field.type))
            _, content = content._fields.setdefault(field_key(field), empty)
        return content

    def load(self, told: wire.Result) -> None:
        match told.WhichOneof("kind"):
            case "count" | "flag" as kind:
                self.elements = [getattr(told, kind)]
            case "values":
                self.elements = [decode(element) for element in told.values.elements]
            case "items":
                self.elements = [decode(item.element) for item in told.items.items]
            case "map":
                for entry in told.map.entries:
                    self.at([entry.field]).load(entry.value)

    def apply(self, write: wire.Operation, variants: Iterable[Plain]) -> None:
        """Applies a write. An addition keeps one of the element's stored variants instead."""
        elements = self.elements
        match write.WhichOneof("kind"):
            case "add_element" | "add_new_element" as kind:
                if not any(identity(form) in map(identity, elements) for form in variants):
                    elements.append(decode(getattr(write, kind)))
            case "set_score" | "add_score" as kind:
                elements.append(decode(getattr(write, kind).member))
            case "remove_element":
                self._remove(decode(write.remove_element))
            case "pop" if elements and self.kind is places.LIST:
                elements.pop(-1 if write.pop.last else 0)
            case "pop" if elements and self.kind in places.SETS:
                self._remove(min(elements, key=order))
            case "push":
                index = 0 if write.push.front else len(elements)
                elements.insert(index, decode(write.push.element))
            case "append":
                elements.append(decode(write.append.element))
                del elements[: -write.append.max_length]  # 0 keeps all
            case "assign" if self.kind in (places.MAX_REGISTER, places.MIN_REGISTER):
                extremum = max if self.kind is places.MAX_REGISTER else min
                self.elements = [extremum([*elements, decode(write.assign)], key=order)]
            case "assign":
                self.elements = [decode(write.assign)]
            case "assign_if_absent":
                self.elements = elements or [decode(write.assign_if_absent)]
            case "patch":
                self.elements = [patched(self.value(), decode(write.patch))]
            case "add":
                self.elements = [sum(elements) + write.add]
            case "enable":
                self.elements = [write.enable]
            case "remove_key":
                key = identity(decode(write.remove_key))
                self._fields = {k: f for k, f in self._fields.items() if identity(f[0]) != key}
            case "delete":
                self.elements, self._fields = [], {}
            case "expire" if 0 < write.expire.at_ms <= time.time() * 1000:
                self.elements, self._fields = [], {}

    def _remove(self, element: Plain) -> None:
        removed = identity(element)
        self.elements = [each for each in self.elements if identity(each) != removed]


def predict(place: Place, earlier: Sequence[Ask[Any]]) -> Plan[Content]:
    """Reads a resolved place, and applies the earlier writes of the batch to its CRDT."""
    read = place.value(lambda told: told)
    size = place.size() if place.kind in (*places.SETS, places.OR_MAP) else None
    yield [size or read]
    is_read = size is None or size.result() <= _MAX_READ_SIZE
    while any(isinstance(call, Planned) and call.is_looking_up for call in earlier):
        yield []  # the lookups of that call keep the batch planning
    writes = [_unwrapped(place, step) for step in places.expanded(earlier)]
    searches = {i: search for i, each in enumerate(writes) if (search := _search(place, *each))}
    lookups: list[Ask[Any]] = [read] if size and is_read else []
    if lookups or searches:
        yield [*lookups, *searches.values()]
    root = Content(places.kind_of(place.crdt[2]))
    if is_read:
        root.at(place.path).load(read.result())
    for i, (target, write) in enumerate(writes):
        root.at(target.path).apply(write, searches[i].result() if i in searches else ())
    return root.at(place.path)


def _unwrapped(place: Place, step: Ask[Any]) -> tuple[Place, wire.Operation]:
    """Returns the place that a step writes, and its operation there."""
    target = Place(place.crdt, places.kind_of(place.crdt[2]))
    write = wire.Operation.FromString(step.encoded())
    while (kind := write.WhichOneof("kind")) in ("lasting", "update_field"):
        if kind == "update_field":
            field = write.update_field.field
            target = target.field(decode(field.key), places.kind_of(field.type))
        write = getattr(write, kind).operation
    return target, write


def _search(place: Place, target: Place, write: wire.Operation) -> Ask[list[Plain]] | None:
    """Returns the search that the node makes for an addition within the place, if it makes one."""
    outer = target.path[: len(place.path)]
    if not write.variants or [*map(field_key, outer)] != [*map(field_key, place.path)]:
        return None
    element = write.add_element if write.HasField("add_element") else write.add_new_element
    read = wire.Read(
        contains=element, variants=write.variants, more_variants=write.more_variants or None
    )
    expected = ("values", "flag")  # a primary of release 0.5 returns a flag
    return target.query(read, lambda told: list(map(decode, told.values.elements)), expected)
