"""The values of sorted sets, lists and logs, and their decoders."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from ._readonly import ReadOnlyList
from ._wire import session_pb2 as wire
from .elements import ElementType, decode


class ScoredMember[E](NamedTuple):
    """A member of a sorted set with its score, as a named tuple."""

    member: E
    score: float


class LogEntry[E](NamedTuple):
    """An entry of a log with its id, as a named tuple."""

    #: Has the form of a Redis stream id.
    id: str
    value: E


class Page[T](ReadOnlyList[T]):
    """The value of a sorted set, list or log in a read or a watch, as a read-only ``list``.

    It has as many items as fit in 64 KiB, in ascending order: the first ones of a sorted set or
    list, and the newest ones of a log. It is incomplete if it is shorter than :attr:`size`.
    """

    __slots__ = ("size",)

    def __init__(self, items: Iterable[T], size: int | None = None) -> None:
        list.__init__(self, items)
        #: The number of items in the whole collection.
        self.size = len(self) if size is None else size

    def __reduce__(self) -> tuple[Any, ...]:
        return Page, (list(self), self.size)


#: Decodes an item of a result.
type ItemReader[T] = Callable[[wire.Item, ElementType[Any]], T]


def scored_member[E](item: wire.Item, of: ElementType[E]) -> ScoredMember[E]:
    return ScoredMember(of.decode(decode(item.element)), item.score)


def list_element[E](item: wire.Item, of: ElementType[E]) -> E:
    return of.decode(decode(item.element))


def log_entry[E](item: wire.Item, of: ElementType[E]) -> LogEntry[E]:
    return LogEntry(item.id, of.decode(decode(item.element)))


def page_reader[T](read: ItemReader[T]) -> Callable[[wire.Result, ElementType[Any]], Page[T]]:
    """Returns the decoder of a whole value."""
    return lambda told, of: Page((read(item, of) for item in told.items.items), told.items.size)


def typed_page(page: Page[Any], of: ElementType[Any]) -> Page[Any]:
    """Converts the elements of a page that was read without an element type."""

    def typed(item: Any) -> Any:
        if isinstance(item, ScoredMember):
            return ScoredMember(of.decode(item.member), item.score)
        if isinstance(item, LogEntry):
            return LogEntry(item.id, of.decode(item.value))
        return of.decode(item)

    return Page(map(typed, page), page.size)
