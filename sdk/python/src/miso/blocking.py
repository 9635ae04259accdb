"""The blocking API: every method that calls the node waits for the response."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import AbstractContextManager
from types import TracebackType
from typing import Any, Unpack, overload

from . import _listings as listings
from ._blocking import plans
from ._blocking.collections import HyperLogLog as HyperLogLog
from ._blocking.collections import List as List
from ._blocking.collections import Log as Log
from ._blocking.collections import SortedSet as SortedSet
from ._blocking.crdts import BoundedCounter as BoundedCounter
from ._blocking.crdts import Crdts as Crdts
from ._blocking.crdts import DWFlag as DWFlag
from ._blocking.crdts import EWFlag as EWFlag
from ._blocking.crdts import GCounter as GCounter
from ._blocking.crdts import GSet as GSet
from ._blocking.crdts import LWWRegister as LWWRegister
from ._blocking.crdts import MaxRegister as MaxRegister
from ._blocking.crdts import MinRegister as MinRegister
from ._blocking.crdts import MVRegister as MVRegister
from ._blocking.crdts import ORMap as ORMap
from ._blocking.crdts import ORSet as ORSet
from ._blocking.crdts import PNCounter as PNCounter
from ._blocking.crdts import RWSet as RWSet
from ._blocking.documents import Document as Document
from ._blocking.locks import Lease as Lease
from ._blocking.locks import Lock as Lock
from ._blocking.objects import Batch as Batch
from ._blocking.objects import Delivery as Delivery
from ._blocking.objects import Lasting as Lasting
from ._blocking.objects import StatefulObject as StatefulObject
from ._blocking.objects import WithTtl as WithTtl
from ._blocking.queries import Documents as Documents
from ._blocking.queries import Query as Query
from ._blocking_calls import Watch as Watch
from ._blocking_calls import _Direct
from ._conditions import Versioned as Versioned
from ._settings import Options, named, settings
from ._worker import ThreadedSession
from .batches import BatchCrdts as BatchCrdts
from .batches import PipelineObjects
from .elements import ANY as ANY
from .elements import Elements as Elements
from .elements import ElementType as ElementType
from .elements import element_type as element_type
from .errors import ConditionFailed as ConditionFailed
from .errors import InsufficientRights as InsufficientRights
from .results import Change as Change
from .results import CrdtEntry as CrdtEntry
from .results import DeliveryReport as DeliveryReport
from .results import MapChange as MapChange
from .results import MapValue as MapValue
from .results import SetChange as SetChange
from .results import SyncResult as SyncResult
from .results import SyncScope as SyncScope


class Pipeline(PipelineObjects, AbstractContextManager["Pipeline"]):
    """Queues operations on any objects, and sends them together at the end of ``with``.

    A pipeline is not atomic: each operation succeeds or fails on its own. Operations on the same
    CRDT are applied in order. A pipeline must be used by one thread at a time.
    """

    def __init__(self, session: ThreadedSession, raise_on_error: bool) -> None:
        super().__init__()
        self._session = session
        self._raise_on_error = raise_on_error

    def execute(self) -> None:
        """Sends the queued operations, and waits for all results. The pipeline is then empty.

        :raises MisoError: the error of the first failed operation, if ``raise_on_error`` is set
        """
        error = plans.pipeline(_Direct(self._session), self._queue.take())
        if self._raise_on_error and error is not None:
            raise error

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if kind is None:
            self.execute()
        else:
            self._queue.take()


class Miso:
    """A session with the local daemon. It is thread-safe: create one per process and share it.

    It connects on the first call. A forked child process opens its own session.
    """

    def __init__(self, function: str | None = None, **options: Unpack[Options]) -> None:
        """Creates a session without connecting.

        :param function: the function's name; by default ``MISO_FUNCTION_NAME``
        :param options: see :class:`Options`
        """
        self._session = ThreadedSession(settings(function, options))
        self._way = _Direct(self._session)

    def stateful_object(self, id: str = "") -> StatefulObject:
        """Returns the function's object with the given id, or its default object."""
        return StatefulObject(self._way, "" if id in ("", None) else named("object_id", id))

    def scan_objects(self, prefix: str = "") -> Iterator[str]:
        """Iterates over the ids of the function's objects that have content on this node.

        :param prefix: selects the ids that start with it
        """
        return self._way.pages(listings.objects(prefix))

    @overload
    def documents(self, name: str) -> Documents[Any]: ...
    @overload
    def documents[T](self, name: str, of: type[T] | ElementType[T]) -> Documents[T]: ...
    def documents(self, name: str, of: Any = None) -> Documents[Any]:
        """Returns the documents of one name in all objects, for queries and indexes.

        :param of: the type of each document, as in ``StatefulObject.document``
        """
        return Documents(self._way, name, element_type(of))

    def pipeline(self, *, raise_on_error: bool = True) -> Pipeline:
        """Starts a pipeline, which sends many operations together and is not atomic.

        :param raise_on_error: if False, a failed operation raises its error only from ``result()``
        """
        return Pipeline(self._session, raise_on_error)

    def connect(self) -> None:
        """Waits for the daemon; raises :class:`Unavailable` after ``connect_timeout``."""
        self._session.connect()

    def close(self) -> None:
        """Closes the session, after waiting at most a second for operations in flight."""
        self._session.close()

    def __enter__(self) -> Miso:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


def connect(function: str | None = None, **options: Unpack[Options]) -> Miso:
    """Connects to the local daemon.

    :param function: the function's name; by default ``MISO_FUNCTION_NAME``
    :param options: see :class:`miso.Options`
    :raises Unavailable: if the daemon does not respond within ``connect_timeout``
    """
    miso = Miso(function, **options)
    try:
        miso.connect()
    except BaseException:
        miso.close()
        raise
    return miso
