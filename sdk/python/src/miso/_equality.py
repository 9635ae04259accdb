"""The condition of ``require_equal``.

The node compares stored forms, so the SDK sends the predicted ones if they have the expected value.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import partial
from typing import Any

from . import _places as places
from ._conditions import require
from ._places import Ask, Place, Plan, Planned
from ._prediction import SEQUENCES, UNORDERED, Content, predict
from .elements import ANY, ElementType, Plain, decode, encode, identity
from .errors import InvalidRequest


def equal(
    place: Place,
    of: ElementType[Any],
    value: Any,
    writes: Callable[[], Sequence[Ask[Any]]],
    field_type: ElementType[Any] = ANY,
) -> Ask[None]:
    """Returns a comparison with the value, in the form in which it is stored.

    :param writes: returns the writes of the batch so far to the CRDT
    :param field_type: the type of the values of a map
    """
    if field_type is not ANY and place.kind is not places.OR_MAP:
        raise InvalidRequest("of", f"of: only for the values of a map, not for {place!r}")
    encoded: Plain
    if place.kind in (places.OR_MAP, places.SORTED_SET) and isinstance(value, dict):
        # A str is taken as the stored form of a key.
        encoded = {
            key if key.__class__ is str else _name(of.encode(key)): field_type.encode(each)
            for key, each in value.items()
        }
        if len(encoded) < len(value):
            raise InvalidRequest("value", "value: two keys have the same stored form")
        keys = (of._reread(key) for key in encoded)
        may_differ = _may_differ(of, keys) or _may_differ(field_type, encoded.values())
        translate = partial(_stored_entries, of, field_type)
    elif place.kind in SEQUENCES:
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
    earlier = writes()

    def plan() -> Plan[list[Ask[None]]]:
        resolved = yield from place.resolve()
        content = yield from predict(resolved, earlier)
        # Decoded again, because the caller may have changed its value by now.
        return [require(resolved, equal=encode(translate(content, decode(current))))]

    return Planned(place.crdt, plan(), is_write=False)


def _name(key: Plain) -> str:
    if not isinstance(key, str):
        raise InvalidRequest("value", f"value: a key must be stored as a str, not as {key!r:.40}")
    return key


def _may_differ(of: ElementType[Any], elements: Iterable[Plain]) -> bool:
    """Returns whether an equal element may be stored in another form, also an unknown one."""
    return of._is_evolving and any(
        isinstance(each, (dict, list, tuple)) or (each is not None and of._forms(each))
        for each in elements
    )


def _key(content: Content, value: Plain) -> Hashable:
    """Returns a key that is equal for equal values of the CRDT."""
    is_unordered = content.kind in UNORDERED and isinstance(value, list)
    return frozenset(map(identity, value)) if is_unordered else identity(value)


def _stored_elements(of: ElementType[Any], content: Content, expected: list[Plain]) -> Plain:
    current = [of._reread(element) for element in content.elements]
    is_equal = None not in current and _key(content, current) == _key(content, expected)
    return content.elements if is_equal else expected


def _stored_value(of: ElementType[Any], content: Content, expected: Plain) -> Plain:
    """Translates a value that the type reads as a whole."""
    stored = content.value()
    current = None if stored is None else of._reread(stored)
    is_equal = current is not None and _key(content, current) == _key(content, expected)
    return stored if is_equal else expected


def _stored_entries(
    of: ElementType[Any], field_type: ElementType[Any], content: Content, expected: dict[str, Plain]
) -> Plain:
    fields = dict(content.fields())
    names = {*fields, *(member for member in content.elements if isinstance(member, str))}
    by_current = {identity(form): name for name in names if (form := of._reread(name)) is not None}
    entries = {}
    for key, value in expected.items():
        name = key if key in names else by_current.get(identity(of._reread(key)), key)
        entries[name] = _stored_value(field_type, fields[name], value) if name in fields else value
    # Two forms of one key must not become one entry.
    return expected if len(entries) < len(expected) else entries
