"""Lists the names in an object, or the objects of a function, page by page."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ._places import kind_of
from ._requests import Inquiry
from ._settings import well_formed
from ._wire import session_pb2 as wire
from .errors import InvalidRequest
from .results import CrdtEntry

#: The most names that the protocol allows in a page.
PAGE_LIMIT = 1_000


class Listing[T]:
    """Keeps the cursor of a paged list."""

    def __init__(
        self,
        prefix: str,
        request: Callable[[wire.Page], wire.Request],
        expected: str,
        read: Callable[[wire.Response], tuple[Sequence[T], str]],
    ) -> None:
        """:param read: returns the items of a page, and the cursor of the next one"""
        if not isinstance(prefix, str):
            raise InvalidRequest("prefix", f"prefix: expected a str, not {type(prefix).__name__}")
        self._page = wire.Page(prefix=well_formed("prefix", prefix), limit=PAGE_LIMIT)
        self._request = request
        self._expected = expected
        self._read = read
        self._is_over = False

    def next(self, timeout: float) -> Inquiry[Sequence[T]] | None:
        """Returns the request for the next page, or None at the end."""
        if self._is_over:
            return None
        request = self._request(self._page)
        return Inquiry(request, self._expected, self._items, timeout, changes=False, revision=1)

    def _items(self, response: wire.Response) -> Sequence[T]:
        items, self._page.cursor = self._read(response)
        self._is_over = not self._page.cursor
        return items


def names(object_id: str, prefix: str) -> Listing[CrdtEntry]:
    def request(page: wire.Page) -> wire.Request:
        return wire.Request(list=wire.ListObject(object_id=object_id, page=page))

    def read(response: wire.Response) -> tuple[Sequence[CrdtEntry], str]:
        listed = response.list
        return [CrdtEntry(each.name, kind_of(each.type).name) for each in listed.crdts], listed.next

    return Listing(prefix, request, "list", read)


def objects(prefix: str) -> Listing[str]:
    return Listing(
        prefix,
        lambda page: wire.Request(list_objects=wire.ListObjects(page=page)),
        "object_ids",
        lambda response: (response.object_ids.object_ids, response.object_ids.next),
    )
