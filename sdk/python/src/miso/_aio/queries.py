"""Queries over the documents of a function."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Sequence

from .. import _queries as queries
from .._aio_calls import Watch, _Direct
from .._filters import Filter, all_of, checked_text
from .._queries import IndexInfo, Match, MatchChange, QueryPage, QueryRun
from .._settings import named
from .._wire import session_pb2 as wire
from ..elements import ElementType
from ..errors import InvalidRequest

_DEFAULT_PAGE = 100
_MAX_LIMIT = 2**31 - 1


class Query[T]:
    """An immutable selection of a function's documents of one name.

    A query sees every write that the node has acknowledged. It is not a snapshot: a document that
    changes meanwhile may be missed, or be on two pages.
    """

    __slots__ = ("_direct", "_of", "_query")

    def __init__(self, direct: _Direct, query: wire.QueryRequest, of: ElementType[T]) -> None:
        self._direct = direct
        self._query = query
        self._of: ElementType[T] = of

    def where(self, condition: Filter) -> Query[T]:
        """Returns the query for the documents that also pass a filter."""
        other = self._copy()
        other._query.filter.CopyFrom((Filter(self._query.filter) & condition)._wire)
        return other

    def id_prefix(self, prefix: str) -> Query[T]:
        """Returns the query for only the objects whose ids start with a prefix."""
        other = self._copy()
        other._query.id_prefix = checked_text("id_prefix", prefix)
        return other

    def order_by(self, path: str, *, descending: bool = False) -> Query[T]:
        """Adds the field at a JSON pointer to the order. The object id breaks ties."""
        other = self._copy()
        other._query.order.append(("-" if descending else "") + checked_text("path", path))
        return other

    def limit(self, count: int) -> Query[T]:
        """Returns the query for only the first documents."""
        if count.__class__ is not int or count < 1:
            raise InvalidRequest("limit", f"limit: must be a positive int, not {count!r}")
        other = self._copy()
        other._query.limit = min(count, _MAX_LIMIT)
        return other

    def after(self, cursor: str) -> Query[T]:
        """Returns the query for the documents after a cursor of the same filter and order."""
        other = self._copy()
        other._query.cursor = checked_text("cursor", cursor)
        return other

    def scan(self) -> AsyncIterator[Match[T]]:
        """Iterates over the matching documents, and fetches a page at a time."""
        return self._matches(QueryRun(self._query, self._of))

    async def list(self) -> Sequence[Match[T]]:
        """Returns all matching documents, up to the limit."""
        return [match async for match in self.scan()]

    async def page(self) -> QueryPage[T]:
        """Returns the first documents, up to the limit or else 100, with the next cursor."""
        run = QueryRun(self._query, self._of)
        run.query.limit = self._query.limit or _DEFAULT_PAGE
        return run.page([match async for match in self._matches(run)])

    async def count(self) -> int:
        """Returns the number of matching documents. It ignores the order, limit and cursor."""
        own = self._query
        query = wire.QueryRequest(
            name=own.name, id_prefix=own.id_prefix, filter=own.filter, count=True
        )
        run = QueryRun(query, self._of)
        while (inquiry := run.next(self._timeout)) is not None:
            await self._direct.inquire(inquiry)
        return run.count

    def watch(self, complete: Callable[[], object] | None = None) -> Watch[MatchChange[T]]:
        """Yields the matching documents, and then each one that enters, changes or leaves.

        After a reconnect it yields only the differences. It ends if more than 10,000 documents
        match, unless the limit is lower.

        :param complete: called during iteration, after the initial documents have been yielded
        """
        if self._query.cursor:
            raise InvalidRequest("query", "query: a live query cannot have a cursor")
        return self._direct.watch_query(self._query, self._of, complete)

    @property
    def _timeout(self) -> float:
        return self._direct.session.settings.call_timeout

    def _copy(self) -> Query[T]:
        return Query(self._direct, queries.copy(self._query), self._of)

    async def _matches(self, run: QueryRun[T]) -> AsyncIterator[Match[T]]:
        while (inquiry := run.next(self._timeout)) is not None:
            for match in await self._direct.inquire(inquiry):
                yield match


class Documents[T](Query[T]):
    """The documents of one name in all objects: the query for all of them, and their indexes."""

    __slots__ = ()

    def __init__(self, direct: _Direct, name: str, of: ElementType[T]) -> None:
        query = wire.QueryRequest(name=named("name", name), filter=all_of()._wire)
        super().__init__(direct, query, of)

    async def create_index(self, *fields: str) -> bool:
        """Creates an index, unless it exists. Each node builds it in the background.

        :param fields: up to four JSON pointers: first those that queries test for equality, and
            then those of their order or range. A minus sign makes a field descending.
        :return: whether the index is ready on this node, after a wait of up to a second
        """
        return IndexInfo(fields, True) in await self._index(wire.IndexRequest.CREATE, fields)

    async def drop_index(self, *fields: str) -> None:
        """Drops an index on all nodes, if it exists."""
        await self._index(wire.IndexRequest.DROP, fields)

    async def indexes(self) -> Sequence[IndexInfo]:
        """Returns the indexes. Waits up to a second for those that are not ready."""
        return await self._index(wire.IndexRequest.LIST, ())

    async def _index(
        self, action: wire.IndexRequest.Action, fields: Sequence[str]
    ) -> Sequence[IndexInfo]:
        inquiry = queries.indexes(action, self._query.name, fields, self._timeout)
        return await self._direct.inquire(inquiry)
