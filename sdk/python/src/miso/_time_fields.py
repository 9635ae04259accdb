"""The points in time within a stored element, which may be numbers or strings. See ADR 0054."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from ._comparison import order
from ._scalars import EPOCH, MAX_SECONDS, TimeText, read_datetime

#: These enclose all times in the current form, and sort after all numbers.
MIN_TEXT, MAX_TEXT = "", ":"

_MILLISECOND = timedelta(milliseconds=1)
_DISPLACED = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d(?!:\d\d\.\d{3,9}Z)", re.ASCII)

#: Member names and list indexes, outermost first.
Path = tuple[Any, ...]


class TimeField(NamedTuple):
    path: Path
    stored: str | float
    #: The current form.
    text: str

    @property
    def ms(self) -> int:
        return (read_datetime(self.text) - EPOCH) // _MILLISECOND

    @property
    def is_displaced(self) -> bool:
        """True if its text does not sort by time: it has an offset, or no fraction."""
        return isinstance(self.stored, str) and _DISPLACED.match(self.stored) is not None

    def in_form_of(self, other: TimeField) -> str | float:
        """Returns this time as a number in the other's unit, or as a string with its offset."""
        if self.text == other.text:
            return other.stored
        time = read_datetime(self.text)
        if not isinstance(other.stored, str):
            counts_ms = min(abs(other.stored), abs(self.ms)) >= MAX_SECONDS
            return self.ms if counts_ms else time.timestamp()
        try:
            return _text(time.astimezone(read_datetime(other.stored).tzinfo))
        except ValueError, OverflowError:  # only a model reads the other, or the year overflows
            return self.text


def time_fields(stored: Any, encoded: Any, path: Path = ()) -> Iterator[TimeField]:
    """Yields the parts of an element that are times in its encoded value, in the node's order."""
    if isinstance(encoded, TimeText) and isinstance(stored, (str, int, float)):
        yield TimeField(path, stored, encoded)
    elif isinstance(stored, list) and isinstance(encoded, list):
        for index, (item, other) in enumerate(zip(stored, encoded, strict=False)):
            yield from time_fields(item, other, (*path, index))
    elif isinstance(stored, dict) and isinstance(encoded, dict):
        for name in sorted(stored, key=order):
            yield from time_fields(stored[name], encoded.get(name), (*path, name))


def sortable(ms: int) -> str:
    """Returns the current form of a time, or a bound if ``datetime`` cannot hold it."""
    try:
        return _text(EPOCH + ms * _MILLISECOND)
    except OverflowError:
        return MIN_TEXT if ms < 0 else MAX_TEXT


def _text(time: datetime) -> str:
    text = time.isoformat(timespec="microseconds")
    return text[:26] + "000" + (text[26:] if time.utcoffset() else "Z")


def sort_key(element: Any, times: Iterable[TimeField]) -> tuple[Any, ...]:
    for time in times:
        element = replaced(element, time.path, time.text)
    return order(element)


def replaced(element: Any, path: Path, part: Any, *, truncate: bool = False) -> Any:
    """Replaces a part. Truncating drops all later parts, which gives the least such element."""
    if not path:
        return part
    step = path[0]
    inner = replaced(element[step], path[1:], part, truncate=truncate)
    if isinstance(element, list):
        return [*element[:step], inner, *([] if truncate else element[step + 1 :])]
    kept = (name for name in element if not truncate or order(name) < order(step))
    return {name: element[name] for name in kept} | {step: inner}
