"""The requests and results of queries, and the feed of a live query."""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Literal

from ._core.rules import checked
from ._feeds import Feed, Mark
from ._filters import checked_text
from ._places import DOCUMENT
from ._requests import Inquiry
from ._wire import session_pb2 as wire
from .elements import ElementType
from .errors import WrongType

_LOG = logging.getLogger("miso")

#: The revision of the protocol that has queries.
_REVISION = 3


@dataclass(frozen=True)
class Match[T]:
    """A document that a query has found, and the id of its object."""

    object_id: str
    value: T


@dataclass(frozen=True)
class MatchChange[T]:
    """A notification of a live query. A document that has left has its last reported value."""

    kind: Literal["entered", "changed", "left"]
    object_id: str
    value: T


@dataclass(frozen=True)
class QueryPage[T]:
    """One page of a query, and how the node has found it."""

    matches: list[Match[T]]
    #: Continues the query with ``after``, on any node; None if no more documents match.
    cursor: str | None
    #: The fields of the index that the node has used; none if it has scanned the objects.
    index: tuple[str, ...]
    #: The number of index entries or objects that the node has read.
    examined: int


@dataclass(frozen=True)
class IndexInfo:
    """An index. It is not ready while this node builds it, or catches up with changes."""

    fields: tuple[str, ...]
    is_ready: bool


def copy(query: wire.QueryRequest) -> wire.QueryRequest:
    copied = wire.QueryRequest()
    copied.CopyFrom(query)
    return copied


class QueryRun[T]:
    """Keeps the cursor and the totals of one run of a query. Its pages can be short or empty."""

    def __init__(self, query: wire.QueryRequest, of: ElementType[T]) -> None:
        self.query = copy(query)
        self.count = 0
        self._of = of
        self._index: tuple[str, ...] = ()
        self._examined = 0
        self._is_over = False

    def next(self, timeout: float) -> Inquiry[Sequence[Match[T]]] | None:
        """Returns the request for the next page, or None at the end."""
        if self._is_over:
            return None
        request = wire.Request(query=self.query)
        return Inquiry(request, "query_page", self._read, timeout, False, _REVISION)

    def page(self, matches: list[Match[T]]) -> QueryPage[T]:
        return QueryPage(matches, self.query.cursor or None, self._index, self._examined)

    def _read(self, response: wire.Response) -> Sequence[Match[T]]:
        page, query = response.query_page, self.query
        self.count += page.count
        self._examined += page.examined
        self._index = tuple(page.index)
        self._is_over = not page.next or 0 < query.limit <= len(page.matches)
        query.limit = max(0, query.limit - len(page.matches))
        query.cursor = page.next
        return [
            Match(each.object_id, _decoded(each.object_id, _result(each.value), self._of))
            for each in page.matches
        ]


def indexes(
    action: wire.IndexRequest.Action, name: str, fields: Sequence[str], timeout: float
) -> Inquiry[list[IndexInfo]]:
    def read(response: wire.Response) -> list[IndexInfo]:
        return [IndexInfo(tuple(each.fields), each.ready) for each in response.indexes.indexes]

    texts = [checked_text("fields", each) for each in fields]
    request = wire.Request(index=wire.IndexRequest(action=action, name=name, fields=texts))
    return Inquiry(request, "indexes", read, timeout, action != wire.IndexRequest.LIST, _REVISION)


class MatchFeed[T](Feed[MatchChange[T]]):
    """Tracks the result of a live query. The name of each change is the id of an object."""

    def __init__(
        self, of: ElementType[T], ready: Callable[[], object], complete: Callable[[], object] | None
    ) -> None:
        super().__init__(ready, complete)
        self._of = of
        self._told: dict[str, wire.Result] = {}
        #: The reader's value of the document that it is taking, so that a retry has the same kind.
        self._before: tuple[object, wire.Result | None] = (None, None)

    def changed(self, change: wire.Change) -> None:
        with self._lock:
            taken = self._taken
            event = None if taken is None else taken.event
            is_being_read = isinstance(event, wire.Change) and event.name == change.name
            # Otherwise a slow reader's queue would grow with each document that enters and leaves.
            if (
                change.value.HasField("done")
                and not is_being_read
                and change.name not in self._told
            ):
                self._waiting.pop((change.name, change.type), None)
                return
        super().changed(change)

    def _value(self, change: wire.Change) -> MatchChange[T] | Mark:
        object_id = change.name
        if self._before[0] is not self._taken:
            self._before = self._taken, self._told.get(object_id)
        before = self._before[1]
        if change.value.HasField("done"):
            return self._leave(object_id, before)
        if change.value == before:
            return Mark.NOTHING
        try:
            value: T = _decoded(object_id, change.value, self._of)
        except WrongType as error:
            # An exception would end the loop over all documents, and each later one.
            _LOG.warning("a live query omits a document: %s", error)
            return self._leave(object_id, before)
        self._told[object_id] = change.value
        return MatchChange("entered" if before is None else "changed", object_id, value)

    def _leave(self, object_id: str, before: wire.Result | None) -> MatchChange[T] | Mark:
        self._told.pop(object_id, None)
        if before is None:
            return Mark.NOTHING
        return MatchChange("left", object_id, _decoded(object_id, before, self._of))


def _result(value: wire.Value) -> wire.Result:
    return wire.Result(values=wire.ArrayValue(elements=[value]))


def _decoded[T](object_id: str, told: wire.Result, of: ElementType[T]) -> T:
    """Names the object in a failure, because the caller does not know it."""
    try:
        value: T = DOCUMENT.read(checked(told, ("values",)), of)
    except WrongType as error:
        raise WrongType(f"cannot read the document of object '{object_id}': {error}") from error
    return value
