"""Conditions on the fields of a document, for queries."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ._patches import plain_part
from ._settings import well_formed
from ._wire import session_pb2 as wire
from .elements import encode
from .errors import InvalidRequest

_MAX_DEPTH = 16
_Wire = wire.QueryFilter


class Filter:
    """An immutable condition. Create one with :func:`field`; combine them with ``&``, ``|``, ``~``.

    It is true or false for every document. Each test of a missing field is false, so its negation
    is true.
    """

    __slots__ = ("_wire",)

    def __init__(self, encoded: wire.QueryFilter) -> None:
        if _depth(encoded) > _MAX_DEPTH:
            raise InvalidRequest(
                "query", f"query: invalid filter: a filter can be nested {_MAX_DEPTH} levels deep"
            )
        self._wire = encoded

    def __and__(self, other: Filter) -> Filter:
        return all_of(self, other)

    def __or__(self, other: Filter) -> Filter:
        return any_of(self, other)

    def __invert__(self) -> Filter:
        return Filter(_Wire(kind=_Wire.NOT, parts=[self._wire]))

    def __bool__(self) -> bool:
        # Otherwise "a and b" would silently mean b.
        raise TypeError("a filter has no truth value; combine filters with &, | and ~")


class Field:
    """The tests of one field. A comparison is false unless the field has the type of its value.

    A value is converted as in a document, so it can also be an enum member or a ``datetime``.
    """

    __slots__ = ("_path",)

    def __init__(self, path: str) -> None:
        self._path = checked_text("path", path)

    def is_(self, value: Any) -> Filter:
        """Tests for equality. None matches only a field that is null, and not a missing one."""
        return self._test(_Wire.IN, value)

    def is_not(self, value: Any) -> Filter:
        """Negates :meth:`is_`, so it is true if the field is missing."""
        return ~self.is_(value)

    def in_(self, values: Iterable[Any]) -> Filter:
        """Tests whether the field equals one of the values."""
        if isinstance(values, (str, bytes)):
            raise InvalidRequest("values", "values: expected a list of values, not one string")
        return self._test(_Wire.IN, *values)

    def less_than(self, value: Any) -> Filter:
        """Tests whether the field is less than the value."""
        return self._test(_Wire.LESS, value)

    def at_most(self, value: Any) -> Filter:
        """Tests whether the field is less than the value, or equal."""
        return self._test(_Wire.AT_MOST, value)

    def greater_than(self, value: Any) -> Filter:
        """Tests whether the field is greater than the value."""
        return self._test(_Wire.GREATER, value)

    def at_least(self, value: Any) -> Filter:
        """Tests whether the field is greater than the value, or equal."""
        return self._test(_Wire.AT_LEAST, value)

    def starts_with(self, prefix: str) -> Filter:
        """Tests whether the field is a string with a prefix."""
        return self._test(_Wire.PREFIX, prefix)

    def contains(self, value: Any) -> Filter:
        """Tests whether the field is a list with an element that equals the value."""
        return self._test(_Wire.CONTAINS, value)

    def exists(self) -> Filter:
        """Tests whether the document has the field, even if it is null."""
        return self._test(_Wire.EXISTS)

    def _test(self, kind: wire.QueryFilter.Kind, *values: Any) -> Filter:
        operands = [
            wire.Value(null=wire.NullValue()) if value is None else encode(plain_part(value))
            for value in values
        ]
        return Filter(_Wire(kind=kind, path=self._path, operands=operands))


def field(path: str) -> Field:
    """Starts a test of the field at a JSON pointer, such as ``/owner/name``."""
    return Field(path)


def all_of(*filters: Filter) -> Filter:
    """Returns a filter that is true if all of these are, and so also if there are none."""
    return _combined(_Wire.AND, filters)


def any_of(*filters: Filter) -> Filter:
    """Returns a filter that is true if at least one of these is."""
    return _combined(_Wire.OR, filters)


def checked_text(name: str, text: str) -> str:
    """Returns an argument of a query, if it is a well-formed string."""
    if not isinstance(text, str):
        raise InvalidRequest(name, f"{name}: expected a str, not {type(text).__name__}")
    return well_formed(name, text)


def _combined(kind: wire.QueryFilter.Kind, filters: Iterable[Filter]) -> Filter:
    parts: list[wire.QueryFilter] = []
    for each in filters:
        if not isinstance(each, Filter):
            raise InvalidRequest(
                "filter", f"filter: expected a Filter, such as field('/n').is_(1), not {each!r}"
            )
        parts.extend(each._wire.parts if each._wire.kind == kind else [each._wire])
    return Filter(parts[0] if len(parts) == 1 else _Wire(kind=kind, parts=parts))


def _depth(encoded: wire.QueryFilter) -> int:
    return 1 + max(map(_depth, encoded.parts), default=0)
