"""The condition of ``require_equal``.

The node compares stored forms, so the SDK sends those of a preview if they have the expected value.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from functools import partial
from typing import Any, NamedTuple

from . import _places as places
from ._conditions import Comparison, once_resolved, require
from ._places import Ask, Kind, Place
from ._wire import session_pb2 as wire
from .elements import ANY, DECODE_ERRORS, ElementType, Plain, decode, encode, identity
from .errors import InvalidRequest

_UNORDERED = (*places.SETS, places.MV_REGISTER)
_SEQUENCES = (*_UNORDERED, places.LIST, places.LOG)


class _Content(NamedTuple):
    """The whole value of a CRDT or map field in its stored forms, as a preview returns it."""

    kind: Kind
    whole: wire.Result

    def elements(self) -> list[Plain]:
        """Also returns the members of a sorted set, and the one value of a counter or flag."""
        match self.whole.WhichOneof("kind"):
            case "count" | "flag" as kind:
                return [getattr(self.whole, kind)]
            case "items":
                return [decode(item.element) for item in self.whole.items.items]
        return [decode(element) for element in self.whole.values.elements]

    def fields(self) -> dict[str, _Content]:
        """Returns the fields that have a string as their key."""
        return {
            entry.field.key.text: _Content(places.kind_of(entry.field.type), entry.value)
            for entry in self.whole.map.entries
            if entry.field.key.HasField("text")
        }

    def value(self) -> Plain:
        """Returns the value as a condition has it; None for an absent register."""
        if self.kind is places.OR_MAP:
            values = ((key, field.value()) for key, field in self.fields().items())
            return {key: value for key, value in values if value is not None}
        elements = self.elements()
        return elements if self.kind in _SEQUENCES else next(iter(elements), None)


def equal(
    place: Place, of: ElementType[Any], value: Any, field_type: ElementType[Any] = ANY
) -> Ask[None]:
    """Returns a comparison with the value, in the form in which it is stored.

    :param field_type: the type of the values of a map
    """
    if field_type is not ANY and place.kind is not places.OR_MAP:
        raise InvalidRequest("of", f"of: only for the values of a map, not for {place!r}")
    encoded: Plain
    if place.kind in (places.OR_MAP, places.SORTED_SET) and isinstance(value, dict):
        encoded = {_name(of, key): field_type.encode(each) for key, each in value.items()}
        if len(encoded) < len(value):
            raise InvalidRequest("value", "value: two keys have the same stored form")
        keys = (of._reread(key) for key in encoded)
        may_differ = _may_differ(of, keys) or _may_differ(field_type, encoded.values())
        translate = partial(_stored_entries, of, field_type)
    elif place.kind in _SEQUENCES:
        if not isinstance(value, (list, tuple, set, frozenset)):
            raise InvalidRequest("value", f"value: expected a list of the elements of {place!r}")
        encoded = [of.encode(element) for element in value]
        may_differ, translate = _may_differ(of, encoded), partial(_stored_elements, of)
    elif place.kind.result == "values":
        encoded = of.encode(value)
        may_differ, translate = _may_differ(of, [encoded]), partial(_stored_value, of)
    else:
        return require(place, equal=encode(value))
    current = encode(encoded)
    if not may_differ:
        return require(place, equal=current)

    def translation(stored: wire.Result) -> wire.Value:
        # Decoded again, because the caller may have changed its value by now.
        return encode(translate(_Content(place.kind, stored), decode(current)))

    return once_resolved(place, lambda resolved: Comparison(resolved, current, translation))


def _name(of: ElementType[Any], key: Any) -> str:
    """Encodes a key or member. A str that the type rejects is taken as a stored form."""
    try:
        name = of.encode(key)
    except DECODE_ERRORS:  # a user's encoder rejects a value with the same exceptions
        if key.__class__ is not str:
            raise
        name = key
    if not isinstance(name, str):
        raise InvalidRequest("value", f"value: a key must be stored as a str, not as {name!r:.40}")
    return name


def _may_differ(of: ElementType[Any], elements: Iterable[Plain]) -> bool:
    """Returns whether an equal element may be stored in another form, also an unknown one."""
    return of._is_evolving and any(
        isinstance(each, (dict, list, tuple)) or (each is not None and of._forms(each))
        for each in elements
    )


def _key(content: _Content, value: Plain) -> Hashable:
    """Returns a key that is equal for equal values of the CRDT."""
    is_unordered = content.kind in _UNORDERED and isinstance(value, list)
    return frozenset(map(identity, value)) if is_unordered else identity(value)


def _stored_elements(of: ElementType[Any], content: _Content, expected: list[Plain]) -> Plain:
    stored = content.elements()
    current = [of._reread(element) for element in stored]
    is_equal = None not in current and _key(content, current) == _key(content, expected)
    return stored if is_equal else expected


def _stored_value(of: ElementType[Any], content: _Content, expected: Plain) -> Plain:
    """Translates a value that the type reads as a whole."""
    stored = content.value()
    current = None if stored is None else of._reread(stored)
    is_equal = current is not None and _key(content, current) == _key(content, expected)
    return stored if is_equal else expected


def _stored_entries(
    of: ElementType[Any],
    field_type: ElementType[Any],
    content: _Content,
    expected: dict[str, Plain],
) -> Plain:
    fields = content.fields()
    names = {*fields, *(member for member in content.elements() if isinstance(member, str))}
    by_current = {identity(form): name for name in names if (form := of._reread(name)) is not None}
    entries = {}
    for key, value in expected.items():
        name = key if key in names else by_current.get(identity(of._reread(key)), key)
        entries[name] = _stored_value(field_type, fields[name], value) if name in fields else value
    # Two forms of one key must not become one entry.
    return expected if len(entries) < len(expected) else entries
