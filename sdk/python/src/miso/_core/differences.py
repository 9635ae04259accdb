"""Large sets and maps that are watched: the node tells what changed in them."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping

from .._wire import session_pb2 as wire
from ..elements import Plain, decode, identity, order
from .parts import joined

#: By what tells elements apart.
Items = dict[Hashable, Plain]

#: Fields of a map with what is in them, by what tells them apart.
Fields = dict[Hashable, wire.Entry]

#: The items that were added or changed, and the items that were removed.
type Delta[I] = tuple[dict[Hashable, I], dict[Hashable, I]]


def field_key(field: wire.Field) -> Hashable:
    """What tells a field from the others of its map."""
    return field.type, identity(decode(field.key))


class Differences:
    """What changed in a set or map since its reader took something.

    There is one entry for each element or field, however often that changed.
    """

    def __init__(self) -> None:
        #: Whether there is nothing else in the set or map, whatever was told before.
        self.is_beginning = False
        #: None where one is gone: no element is that.
        self.items: Items = {}
        #: None where nothing is in one.
        self.fields: dict[Hashable, wire.Entry | None] = {}
        #: Of a field that goes on in the next difference.
        self._parts: list[wire.Result] = []

    @classmethod
    def all(cls, told: wire.Result) -> Differences:
        """All that is in a set or map, as a read answers it."""
        whole = cls()
        entries = told.map.entries
        whole.add(
            wire.Difference(beginning=True, added=told.values.elements, changed_fields=entries)
        )
        return whole

    def add(self, told: wire.Difference) -> None:
        self._begin(told.beginning)
        for element in told.removed:
            self.items[identity(decode(element))] = None
        for element in told.added:
            plain = decode(element)
            self.items[identity(plain)] = plain
        for field in told.removed_fields:
            self.fields[field_key(field)] = None
        unfinished = len(told.changed_fields) - 1 if told.field_unfinished else None
        for place, entry in enumerate(told.changed_fields):
            self._parts.append(entry.value)
            if place != unfinished:
                if len(self._parts) > 1:
                    entry = wire.Entry(field=entry.field, value=joined(self._parts))
                self._parts.clear()
                self.fields[field_key(entry.field)] = entry

    def join(self, later: Differences) -> None:
        self._begin(later.is_beginning)
        self.items.update(later.items)
        self.fields.update(later.fields)

    def _begin(self, anew: bool) -> None:
        if anew:
            self.items.clear()
            self.fields.clear()
            self.is_beginning = True


class Told[I]:
    """What is in a watched set or map, as it was told."""

    def __init__(self) -> None:
        self.items: dict[Hashable, I] = {}

    def compare(self, told: Differences) -> Delta[I]:
        """Returns the items that the differences add or change, and those that they remove."""
        before, changes = self.items, self._changes(told)
        changed = {
            key: item
            for key, item in changes.items()
            if item is not None and not (key in before and self._is_same(before[key], item))
        }
        if told.is_beginning:
            return changed, {key: item for key, item in before.items() if changes.get(key) is None}
        gone = [key for key, item in changes.items() if item is None and key in before]
        return changed, {key: before[key] for key in gone}

    def apply(self, told: Differences) -> None:
        """Updates the items. Applying the same differences again changes nothing."""
        changes = self._changes(told)
        if told.is_beginning:
            self.items = {key: item for key, item in changes.items() if item is not None}
            return
        for key, item in changes.items():
            if item is None:
                self.items.pop(key, None)
            else:
                self.items[key] = item

    def _changes(self, told: Differences) -> Mapping[Hashable, I | None]:
        raise NotImplementedError

    def _is_same(self, one: I, other: I) -> bool:
        raise NotImplementedError


class ToldSet(Told[Plain]):
    def _changes(self, told: Differences) -> Items:
        return told.items

    def _is_same(self, _one: Plain, _other: Plain) -> bool:
        return True


class ToldMap(Told[wire.Entry]):
    def __init__(self) -> None:
        super().__init__()
        self._is_in_order = True
        #: All types so far: mostly there is one, and so one place to look under a key.
        self._types: set[wire.CrdtType] = set()

    def _changes(self, told: Differences) -> Mapping[Hashable, wire.Entry | None]:
        self._types.update(entry.field.type for entry in told.fields.values() if entry is not None)
        if told.is_beginning or not told.fields.keys() <= self.items.keys():
            self._is_in_order = False
        return told.fields

    def _is_same(self, one: wire.Entry, other: wire.Entry) -> bool:
        return one == other

    def in_order(self) -> Iterable[wire.Entry]:
        """All fields, in the order of their keys."""
        if not self._is_in_order:
            self.items = dict(sorted(self.items.items(), key=lambda item: _order(item[1].field)))
            self._is_in_order = True
        return self.items.values()

    def under(self, fields: Iterable[wire.Entry]) -> tuple[list[wire.Entry], list[Plain]]:
        """All that is under the keys of some fields, and the keys under which there is nothing."""
        keys = {identity(key): key for key in (decode(entry.field.key) for entry in fields)}
        types = sorted(self._types)
        here: list[wire.Entry] = []
        gone: list[Plain] = []
        for key in sorted(keys.values(), key=order):
            known = [self.items.get((kind, identity(key))) for kind in types]
            found = [entry for entry in known if entry is not None]
            here += found
            if not found:
                gone.append(key)
        return here, gone


def _order(field: wire.Field) -> tuple[object, ...]:
    return order(decode(field.key)), field.type
