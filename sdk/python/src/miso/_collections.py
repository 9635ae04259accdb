"""The operations of sorted sets, lists and logs, which all forms of the API share."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Any

from ._core.encoding import VARINTS, delimited
from ._core.rules import unexpected
from ._items import ItemReader, ScoredMember
from ._numpy import native
from ._places import Ask, Place, Restoring, popped, read_flag
from ._scans import checked_count, checked_reverse
from ._settings import named
from ._wire import session_pb2 as wire
from .elements import ElementType, Plain, decode, encode, serialize
from .errors import InvalidRequest, LimitExceeded

_COUNT, _FLAG, _ITEMS, _VALUES = ("count",), ("flag",), ("items",), ("values",)

# The tags of Operation's fields.
_REMOVE_ELEMENT, _APPEND = b"\x22", b"\xba\x01"


def put(place: Place, member: Plain, score: float) -> Ask[bool]:
    operation = wire.Operation(set_score=_scored(member, score))
    return place.write(operation.SerializeToString(), read_flag, _FLAG)


def add_score(place: Place, member: Plain, amount: float) -> Ask[float]:
    operation = wire.Operation(add_score=_scored(member, amount))
    return place.write(operation.SerializeToString(), lambda told: float(_only(told)), _VALUES)


def remove_member(place: Place, member: Plain) -> Ask[bool]:
    return place.write(delimited(_REMOVE_ELEMENT, serialize(_member(member))), read_flag, _FLAG)


def score(place: Place, member: Plain) -> Ask[float | None]:
    def read(told: wire.Result) -> float | None:
        return told.items.items[0].score if told.items.items else None

    return place.query(_finding(member, reverse=False), read, _ITEMS)


def rank(place: Place, member: Plain, *, reverse: bool) -> Ask[int | None]:
    def read(told: wire.Result) -> int | None:
        return told.items.items[0].rank if told.items.items else None

    return place.query(_finding(member, reverse=reverse), read, _ITEMS)


def pop_member[E](place: Place, of: ElementType[E], *, last: bool) -> Ask[ScoredMember[E] | None]:
    def read(_place: Place, told: wire.Result, restoring: Restoring) -> ScoredMember[E] | None:
        for item in told.items.items:
            return ScoredMember(
                popped(item.element, of, partial(put, place, score=item.score), restoring),
                item.score,
            )
        return None

    return place.pop_with(of, read, _ITEMS, last=last)


def append(place: Place, element: Plain, max_length: int) -> Ask[str]:
    body = delimited(b"\x0a", serialize(element)) + b"\x10" + VARINTS[max_length]
    return place.write(delimited(_APPEND, body), lambda told: str(_only(told)), _VALUES)


def checked_max_length(max_length: int) -> int:
    is_uncapped = max_length.__class__ is int and max_length == 0
    return 0 if is_uncapped else checked_count("max_length", max_length)


def slice_of(
    reverse: bool,
    limit: int | None,
    *,
    min_score: float | None = None,
    max_score: float | None = None,
    after: str | None = None,
) -> wire.Slice:
    """Validates the options of a scan."""
    return wire.Slice(
        reverse=checked_reverse(reverse),
        limit=0 if limit is None else checked_count("limit", limit),
        min_score=None if min_score is None else _score("min_score", min_score),
        max_score=None if max_score is None else _score("max_score", max_score),
        after=None if after is None else wire.Item(id=named("after", after)),
    )


def end_of(count: int, *, reverse: bool) -> wire.Slice:
    """Returns the slice of up to ``count`` items at one end."""
    return wire.Slice(reverse=reverse, limit=checked_count("limit", count))


def at_once[T](
    place: Place,
    of: ElementType[Any],
    read_item: ItemReader[T],
    wanted: wire.Slice,
    *,
    backwards: bool = False,
) -> Ask[list[T]]:
    """Reads a slice with one operation, for a batch or a pipeline. It must fit in one page.

    :param backwards: reverses the items of the slice
    """

    def read(told: wire.Result) -> list[T]:
        items = told.items.items
        if told.items.more and len(items) < wanted.limit:
            raise LimitExceeded(
                f"{place!r}: only {len(items)} of {wanted.limit} elements fit in one result;"
                " read them outside the batch or pipeline"
            )
        return [read_item(item, of) for item in (reversed(items) if backwards else items)]

    return place.query(wire.Read(slice=wanted), read, _ITEMS)


class SliceScan[T]:
    """Reads a slice page by page."""

    def __init__(
        self, place: Place, of: ElementType[Any], read_item: ItemReader[T], wanted: wire.Slice
    ) -> None:
        self._place = place
        self._of = of
        self._read_item = read_item
        self._rest = wanted
        self._is_over = False

    def next(self) -> Ask[Iterator[T]] | None:
        """Returns the read of the next page, or None at the end."""
        if self._is_over:
            return None
        return self._place.query(wire.Read(slice=self._rest), self._page, _ITEMS)

    def _page(self, told: wire.Result) -> Iterator[T]:
        rest, items = self._rest, told.items.items
        self._is_over = not told.items.more or len(items) == rest.limit
        if not self._is_over:
            rest.limit = rest.limit and rest.limit - len(items)
            if self._place.kind.type == wire.LIST:
                rest.offset += len(items)
            else:
                rest.after.CopyFrom(items[-1])
        return (self._read_item(item, self._of) for item in items)


def _only(told: wire.Result) -> Plain:
    """Returns the single value that a write returns."""
    if len(told.values.elements) != 1:
        raise unexpected("values", changes=True)
    return decode(told.values.elements[0])


def _finding(member: Plain, *, reverse: bool) -> wire.Read:
    return wire.Read(member=wire.Member(member=encode(_member(member)), reverse=reverse))


def _scored(member: Plain, number: float) -> wire.Scored:
    return wire.Scored(member=encode(_member(member)), score=_score("score", number))


def _member(member: Plain) -> Plain:
    if not isinstance(member, (str, bytes, bytearray, memoryview)):
        raise InvalidRequest(
            "member", f"member: expected a str or bytes, not {type(member).__name__}"
        )
    return member


def _score(field: str, number: float) -> float:
    number = native(number)
    if not isinstance(number, (int, float)) or isinstance(number, bool) or number != number:
        raise InvalidRequest(field, f"{field}: expected an int or a float, not {number!r:.40}")
    try:
        return float(number)
    except OverflowError:
        raise InvalidRequest(field, f"{field}: the int is too large for a float") from None
