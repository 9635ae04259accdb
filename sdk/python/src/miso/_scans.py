"""Reading a set, or the keys of a map, part by part."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Generic, Protocol, TypeVar

from ._numpy import native
from ._places import Ask, Place
from ._settings import well_formed
from ._wire import session_pb2 as wire
from .elements import ANY, ElementType, Plain, decode, encode, order
from .errors import InvalidRequest

E = TypeVar("E")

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


class Pages(Protocol[E]):
    def next(self) -> Ask[Iterator[E]] | None:
        """Returns the read of the next page, or None at the end."""


class Scan(Generic[E]):
    """What to ask for next, and how to read it. Bounds that cannot be are refused at once."""

    def __init__(
        self,
        place: Place,
        of: ElementType[E],
        from_: E | None,
        until: E | None,
        starting_with: str,
        reverse: bool = False,
        limit: int | None = None,
    ) -> None:
        self._place = place
        self._of = of
        self._range = wire.Range(
            prefix=well_formed("starting_with", starting_with),
            until=None if until is None else encode(of.encode(until)),
            reverse=checked_reverse(reverse),
            limit=0 if limit is None else checked_count("limit", limit),
        )
        self._is_over = False
        if from_ is not None:
            self._go_on(encode(of.encode(from_)))

    def next(self) -> Ask[Iterator[E]] | None:
        """Asks for the next elements; None at the end."""
        return None if self._is_over else self._place.range(self._range, self._part)

    def _go_on(self, first: wire.Value) -> None:
        getattr(self._range, "from").CopyFrom(first)  # a word of the language

    def _part(self, told: wire.Result) -> Iterator[E]:
        self._is_over = not told.range.HasField("next")
        if told.HasField("range"):
            self._advance(told.range)
            return map(self._of.decode, map(decode, told.range.elements))
        # A node of an earlier release tells all there is.
        return map(self._of.decode, filter(self._contains, self._place.kind.read(told, ANY)))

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
