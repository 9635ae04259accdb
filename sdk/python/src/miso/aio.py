"""The asyncio API: every method that calls the node is a coroutine.

::

    async with miso.aio.connect("visits") as node:
        total = node.stateful_object().pn_counter("total")
        await total.add(5)

The methods behave like those of the same name in :mod:`miso`. An operation is sent when it is
awaited. If its task is cancelled, the operation may still be applied.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Generator
from contextlib import AbstractAsyncContextManager
from types import TracebackType
from typing import Any, Unpack, overload

from . import _listings as listings
from ._aio import plans
from ._aio.collections import HyperLogLog as HyperLogLog
from ._aio.collections import List as List
from ._aio.collections import Log as Log
from ._aio.collections import SortedSet as SortedSet
from ._aio.crdts import BoundedCounter as BoundedCounter
from ._aio.crdts import Crdts as Crdts
from ._aio.crdts import DWFlag as DWFlag
from ._aio.crdts import EWFlag as EWFlag
from ._aio.crdts import GCounter as GCounter
from ._aio.crdts import GSet as GSet
from ._aio.crdts import LWWRegister as LWWRegister
from ._aio.crdts import MaxRegister as MaxRegister
from ._aio.crdts import MinRegister as MinRegister
from ._aio.crdts import MVRegister as MVRegister
from ._aio.crdts import ORMap as ORMap
from ._aio.crdts import ORSet as ORSet
from ._aio.crdts import PNCounter as PNCounter
from ._aio.crdts import RWSet as RWSet
from ._aio.documents import Document as Document
from ._aio.locks import Lease as Lease
from ._aio.locks import Lock as Lock
from ._aio.objects import Batch as Batch
from ._aio.objects import Delivery as Delivery
from ._aio.objects import Lasting as Lasting
from ._aio.objects import StatefulObject as StatefulObject
from ._aio.objects import WithTtl as WithTtl
from ._aio.queries import Documents as Documents
from ._aio.queries import Query as Query
from ._aio_calls import Watch as Watch
from ._aio_calls import _Direct
from ._conditions import Versioned as Versioned
from ._filters import Field as Field
from ._filters import Filter as Filter
from ._filters import all_of as all_of
from ._filters import any_of as any_of
from ._filters import field as field
from ._looped import LoopedSession
from ._queries import IndexInfo as IndexInfo
from ._queries import Match as Match
from ._queries import MatchChange as MatchChange
from ._queries import QueryPage as QueryPage
from ._settings import Options, named, settings
from .batches import BatchCrdts as BatchCrdts
from .batches import PipelineObjects
from .elements import ANY as ANY
from .elements import Elements as Elements
from .elements import ElementType as ElementType
from .elements import element_type as element_type
from .errors import ConditionFailed as ConditionFailed
from .errors import InsufficientRights as InsufficientRights
from .errors import MisoError as MisoError
from .results import Change as Change
from .results import CrdtEntry as CrdtEntry
from .results import DeliveryReport as DeliveryReport
from .results import MapChange as MapChange
from .results import MapValue as MapValue
from .results import SetChange as SetChange
from .results import SyncResult as SyncResult
from .results import SyncScope as SyncScope


class Pipeline(PipelineObjects, AbstractAsyncContextManager["Pipeline"]):
    """Queues operations on any objects, and sends them together after ``async with``."""

    def __init__(self, session: LoopedSession, raise_on_error: bool) -> None:
        super().__init__()
        self._session = session
        self._raise_on_error = raise_on_error

    async def execute(self) -> None:
        error = await plans.pipeline(_Direct(self._session), self._queue.take())
        if self._raise_on_error and error is not None:
            raise error

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            await self.execute()
        else:
            self._queue.take()


class Miso:
    """A session with the local daemon that runs on the event loop of its callers.

    It connects on the first call. If that event loop is closed, as at the end of ``asyncio.run``,
    the session continues on the next one. A forked child process opens its own session.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        self._session = LoopedSession(settings(function, options))
        self._way = _Direct(self._session)

    def stateful_object(self, id: str = "") -> StatefulObject:
        return StatefulObject(self._way, "" if id in ("", None) else named("object_id", id))

    def scan_objects(self, prefix: str = "") -> AsyncIterator[str]:
        return self._way.pages(listings.objects(prefix))

    @overload
    def documents(self, name: str) -> Documents[Any]: ...
    @overload
    def documents[T](self, name: str, of: type[T] | ElementType[T]) -> Documents[T]: ...
    def documents(self, name: str, of: Any = None) -> Documents[Any]:
        return Documents(self._way, name, element_type(of))

    def pipeline(self, *, raise_on_error: bool = True) -> Pipeline:
        return Pipeline(self._session, raise_on_error)

    async def connect(self) -> None:
        await self._session.connect()

    async def close(self) -> None:
        await self._session.close()

    async def __aenter__(self) -> Miso:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()


class connect(AbstractAsyncContextManager[Miso]):  # noqa: N801 - used as a function
    """Connects to the local daemon. Await it, or use it with ``async with``.

    See :func:`miso.connect`.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        self._miso = Miso(function, **options)

    async def _connect(self) -> Miso:
        try:
            await self._miso.connect()
        except BaseException:
            await self._miso.close()
            raise
        return self._miso

    def __await__(self) -> Generator[Any, None, Miso]:
        return self._connect().__await__()

    async def __aenter__(self) -> Miso:
        return await self._connect()

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self._miso.close()
