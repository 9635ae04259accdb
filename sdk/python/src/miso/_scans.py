"""Reading a set, or the keys of a map, part by part."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Protocol

from ._numpy import native
from ._places import Ask, Place
from ._settings import well_formed
from ._time_order import Interval, TimeOrder
from ._wire import session_pb2 as wire
from .elements import ANY, ElementType, Plain, decode, encode, order
from .errors import InvalidRequest

_MAX_COUNT = 2**31 - 1


def checked_count(field: str, count: int) -> int:
    """Returns a positive int. One beyond the protocol's range is reduced: nothing is that long."""
    count = native(count)
    if not isinstance(count, int) or isinstance(count, bool) or count < 1:
        raise InvalidRequest(field, f"{field}: expected a positive int, not {count!r:.40}")
    return min(count, _MAX_COUNT)


def checked_reverse(reverse: bool) -> bool:
    if not isinstance(reverse, bool):
        raise InvalidRequest("reverse", f"reverse: expected a bool, not {reverse!r:.40}")
    return reverse


class Pages[E](Protocol):
    def next(self) -> Ask[Iterator[E]] | None:
        """Returns the read of the next page, or None at the end."""


def scan_of[E](
    place: Place,
    of: ElementType[E],
    from_: E | None,
    until: E | None,
    starting_with: str,
    reverse: bool = False,
    limit: int | None = None,
) -> Pages[E]:
    """Validates the arguments of a scan, and returns its pages."""
    range_ = wire.Range(
        prefix=well_formed("starting_with", starting_with),
        reverse=checked_reverse(reverse),
        limit=0 if limit is None else checked_count("limit", limit),
    )
    first, end = (
        None if each is None else decode(encode(of.encode(each))) for each in (from_, until)
    )
    bounds = Interval(first, end)
    _restrict(range_, bounds)
    return _TimeScan(place, of, range_, bounds) if of._is_evolving else _Scan(place, of, range_)


def _restrict(range_: wire.Range, bounds: Interval) -> None:
    range_.ClearField("from")
    range_.ClearField("until")
    range_.ClearField("displaced_times")
    if bounds.of_displaced:
        range_.displaced_times = True
    for name, bound in zip(("from", "until"), (bounds.first, bounds.end), strict=True):
        if bound is not None:
            getattr(range_, name).CopyFrom(encode(bound))


class _Scan[E]:
    """Reads a range in the node's order."""

    def __init__(self, place: Place, of: ElementType[E], range_: wire.Range) -> None:
        self._place = place
        self._of = of
        self._range = range_
        self._is_over = False

    def next(self) -> Ask[Iterator[E]] | None:
        """Asks for the next elements; None at the end."""
        return None if self._is_over else self._place.range(self._range, self._part)

    def _go_on(self, first: wire.Value) -> None:
        getattr(self._range, "from").CopyFrom(first)  # a word of the language

    def _part(self, told: wire.Result) -> Iterator[E]:
        self._is_over = not told.range.HasField("next")
        if told.HasField("range"):
            self._advance(told.range)
        return map(self._of.decode, self._elements(told))

    def _elements(self, told: wire.Result) -> Iterator[Plain]:
        if told.HasField("range"):
            return map(decode, told.range.elements)
        # A node of an earlier release returns the whole value.
        return filter(self._contains, self._place.kind.read(told, ANY))

    def _advance(self, page: wire.RangeContent) -> None:
        rest = self._range
        if rest.limit:
            rest.limit = max(0, rest.limit - len(page.elements))
            self._is_over = self._is_over or not rest.limit
        if rest.reverse:
            rest.until.CopyFrom(page.next)
        else:
            self._go_on(page.next)

    def _contains(self, element: Plain) -> bool:
        asked = self._range
        at = order(element)
        return (
            (not asked.HasField("from") or at >= order(decode(getattr(asked, "from"))))
            and (not asked.HasField("until") or at < order(decode(asked.until)))
            and (
                not asked.prefix or (isinstance(element, str) and element.startswith(asked.prefix))
            )
        )


class _TimeScan[E](_Scan[E]):
    """Reads the intervals that a :class:`TimeOrder` wants."""

    def __init__(
        self, place: Place, of: ElementType[E], range_: wire.Range, bounds: Interval
    ) -> None:
        super().__init__(place, of, range_)
        self._order = TimeOrder(of, bounds, range_.reverse, range_.limit)
        self._page_limit = range_.limit
        self._grow(1)  # one further element usually settles the order

    def next(self) -> Ask[Iterator[E]] | None:
        if not self._order.wanted:
            return None
        _restrict(self._range, self._order.wanted[-1])
        self._range.limit = self._page_limit
        return super().next()

    def _part(self, told: wire.Result) -> Iterator[E]:
        elements = list(self._elements(told))
        self._grow(len(elements))
        next_ = decode(told.range.next) if told.range.HasField("next") else None
        settled = self._order.add_page(elements, next_, not told.range.no_displaced_times)
        return map(self._of.decode, settled)

    def _grow(self, count: int) -> None:
        if self._page_limit:
            self._page_limit = min(self._page_limit + count, _MAX_COUNT)
