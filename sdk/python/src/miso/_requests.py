"""What can be asked about more than one CRDT, and how to read the answers."""

from __future__ import annotations

import functools
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Protocol

from . import _conditions as conditions
from ._core.calls import Question
from ._core.rules import refused, unexpected
from ._durations import Duration, seconds_of
from ._places import TYPES, Ask, Outcome, Planned, expanded, kind_of
from ._preview import previewed
from ._wire import node_pb2
from ._wire import session_pb2 as wire
from .errors import InvalidRequest, MisoError, Unavailable, Unconfirmed
from .results import CrdtEntry, DeliveryReport, Node, SyncResult, SyncScope

_LONGEST_WAIT = 600.0
_SCOPES = {
    "site": node_pb2.SYNC_SCOPE_SITE,
    "parent": node_pb2.SYNC_SCOPE_PARENT,
    "all": node_pb2.SYNC_SCOPE_ALL,
}


class Inquiry[T](Question):
    """A question, and how to read the response."""

    __slots__ = ("expected", "read")

    def __init__(
        self,
        request: wire.Request,
        expected: str,
        read: Callable[[wire.Response], T],
        timeout: float,
        changes: bool = True,
        revision: int = 0,
    ) -> None:
        super().__init__(request, changes, timeout, revision)
        self.expected = expected
        self.read = read

    def answer(self, told: wire.Response | MisoError) -> T:
        """The answer, or the error raised."""
        if isinstance(told, MisoError):
            raise told
        kind = told.WhichOneof("kind")
        if kind != self.expected:
            raise unexpected(kind, self.changes)
        return self.read(told)


def delete_name(object_id: str, name: str, timeout: float) -> Inquiry[bool]:
    request = wire.Request(delete_name=wire.DeleteName(object_id=object_id, name=name))
    return Inquiry(request, "deleted", lambda told: told.deleted, timeout)


def delete_object(object_id: str, timeout: float) -> Inquiry[int]:
    request = wire.Request(delete_object=wire.DeleteObject(object_id=object_id))
    return Inquiry(request, "deleted_count", lambda told: told.deleted_count, timeout)


def list_object(object_id: str, timeout: float) -> Inquiry[Sequence[CrdtEntry]]:
    def read(told: wire.Response) -> Sequence[CrdtEntry]:
        return [CrdtEntry(each.name, kind_of(each.type).name) for each in told.list.crdts]

    request = wire.Request(list=wire.ListObject(object_id=object_id))
    return Inquiry(request, "list", read, timeout, changes=False)


def sync(object_id: str, wait: Duration, scope: SyncScope, timeout: float) -> Inquiry[SyncResult]:
    def read(told: wire.Response) -> SyncResult:
        nodes = told.sync
        return SyncResult(
            _nodes(nodes.acknowledged), _nodes(nodes.missing), _nodes(nodes.unreachable)
        )

    wait_ms = millis(wait)
    request = wire.Request(
        sync=wire.Sync(object_id=object_id, timeout_ms=wait_ms, scope=_scope(scope))
    )
    timeout += wait_ms / 1000
    return Inquiry(request, "sync", read, timeout, changes=False, revision=_revision(scope))


def register(timeout: float) -> Inquiry[bool]:
    request = wire.Request(register=wire.Register())
    return Inquiry(request, "registered", lambda told: told.registered, timeout)


def unregister(timeout: float) -> Inquiry[bool]:
    request = wire.Request(unregister=wire.Unregister())
    return Inquiry(request, "unregistered", lambda told: told.unregistered, timeout)


def millis(timeout: Duration) -> int:
    wait = seconds_of("timeout_ms", timeout)
    if not 0.001 <= wait <= _LONGEST_WAIT:
        raise InvalidRequest(
            "timeout_ms", f"timeout_ms: the timeout must be from 0.001 to 600 s, not {wait} s"
        )
    return round(wait * 1000)


def _scope(scope: SyncScope) -> node_pb2.SyncScope:
    if not isinstance(scope, str) or scope not in _SCOPES:
        raise InvalidRequest("scope", f"scope must be 'site', 'parent' or 'all', not {scope!r}")
    return _SCOPES[scope]


def _revision(scope: SyncScope) -> int:
    """Returns the revision of the protocol that introduced a scope."""
    return 0 if scope == "site" else 2


def _nodes(labels: Iterable[node_pb2.NodeLabel]) -> Sequence[Node]:
    return [Node(each.node_id, each.name, each.address) for each in labels]


class Reporting:
    """What a delivery asks for, and how to read who has it."""

    def __init__(self, nodes: int | None, wait: Duration, scope: SyncScope) -> None:
        if nodes is not None and not 0 < nodes < 2**32:
            raise InvalidRequest(
                "nodes", f"nodes must be greater than 0 (or None for all), not {nodes}"
            )
        self._nodes = nodes or 0
        self.delivery = wire.Delivery(
            nodes=self._nodes, timeout_ms=millis(wait), scope=_scope(scope)
        )
        self.revision = _revision(scope)
        #: The report or the error of each batch that has ended.
        self.batches: list[wire.Delivered | MisoError] = []

    def ask(self, change: Ask[Any]) -> None:
        """Makes a write request a delivery report."""
        delivery = self.delivery
        # Concatenated messages are merged.
        change.operation = change.encoded() + wire.Operation(delivery=delivery).SerializeToString()
        change.report_timeout = delivery.timeout_ms / 1000
        change.report_revision = self.revision

    def combined(self, writes: Sequence[wire.Delivered | MisoError]) -> DeliveryReport:
        """Returns one report on the given single writes and on all batches."""
        if not writes and not self.batches:
            raise RuntimeError(
                "no report: make a change through this delivery before calling report()"
            )
        return functools.reduce(DeliveryReport.both, map(self.read, [*writes, *self.batches]))

    def read(self, told: wire.Delivered | MisoError) -> DeliveryReport:
        if isinstance(told, MisoError):
            raise told
        if told.HasField("refusal"):
            reason = wire.Refusal()
            reason.CopyFrom(told.refusal)
            reason.message = (
                f"the change was applied, but there is no delivery report: {reason.message}"
            )
            raise refused(reason)
        acknowledged, missing = _nodes(told.acknowledged), _nodes(told.missing)
        unreachable = _nodes(told.unreachable)
        is_enough = not missing and not unreachable
        if self._nodes:
            is_enough = len(acknowledged) >= self._nodes
        return DeliveryReport(is_enough, acknowledged, missing, unreachable)


def report_lost() -> MisoError:
    return Unavailable(
        "no delivery report: the change was sent by another session, such as that of the parent"
        " process; call sync() to find out which nodes have it"
    )


class Collector(Protocol):
    """Collects the operations of a batch or a pipeline."""

    def add[T](self, ask: Ask[T]) -> Outcome[T]: ...


#: A batch, and the collector through which its writes get the TTL of a view.
NewBatch = tuple["Gathering", Collector]


class Gathering:
    """Operations on CRDTs of one object, to be applied all or none."""

    def __init__(self, object_id: str, reporting: Reporting | None = None) -> None:
        """:param reporting: the delivery that the batch belongs to"""
        self._object_id = object_id
        self._reporting = reporting
        #: The delivery report or the error, once a batch with a delivery and writes has ended.
        self._delivered: wire.Delivered | MisoError | None = None
        self._asks: list[Ask[Any]] = []
        self._is_applied = False
        self._has_preview = False
        self._has_writes = False

    def add[T](self, ask: Ask[T]) -> Outcome[T]:
        self._require_open()
        self._asks.append(ask)
        return ask

    def prepend(self, ask: Ask[Any]) -> None:
        """Queues an operation before all others."""
        self._require_open()
        self._asks.insert(0, ask)

    def deliver(self, reporting: Reporting) -> None:
        """Makes the batch request a delivery report."""
        self._require_open()
        if self._reporting is not None:
            raise RuntimeError("this batch already has a delivery")
        self._reporting = reporting

    def report(self) -> DeliveryReport:
        if self._reporting is None or self._delivered is None:
            raise RuntimeError(
                "no report: the batch needs a delivery and a write, and must be applied"
            )
        return self._reporting.read(self._delivered)

    def planned(self) -> list[Planned[Any]]:
        """Returns the calls whose steps must be known before :meth:`inquiry`."""
        self._require_open()
        return [ask for ask in self._asks if isinstance(ask, Planned)]

    def preview(self, timeout: float) -> Inquiry[None] | None:
        """Returns the request that translates the expected values, if a comparison needs one."""
        asks = previewed(expanded(self._asks))
        if not asks:
            return None
        self._has_preview = True
        self._has_writes = True  # a condition counts as a write, so a delivery reports a failure
        return _Preview(self._object_id, asks).inquiry(timeout)

    def inquiry(self, timeout: float) -> Inquiry[None] | None:
        """What applies them; None where there are none."""
        self._require_open()
        self._is_applied = True
        self._asks = expanded(self._asks)
        if not self._asks:
            return None
        request = wire.Request()
        request.batch.object_id = self._object_id
        add = request.batch.operations.add
        changes = False
        revision = 0
        for ask in self._asks:
            _, name, kind = ask.crdt
            if ask.operation is None:
                add(name=name, type=kind).operation.add = ask.amount
            else:
                add(name=name, type=kind).operation.MergeFromString(ask.operation)
                revision = max(revision, ask.revision)
            changes = changes or ask.changes
        self._has_writes = changes
        if changes and self._reporting is not None:
            request.batch.delivery.CopyFrom(self._reporting.delivery)
            timeout += request.batch.delivery.timeout_ms / 1000
            revision = max(1, revision, self._reporting.revision)
        return Inquiry(request, "batch", self._settle, timeout, changes, revision)

    def fail(self, error: BaseException) -> None:
        """Records why applying the batch failed, or was interrupted or cancelled."""
        if not isinstance(error, MisoError):
            reason = f"applying the batch was interrupted by {type(error).__name__}"
            error = (
                Unavailable(f"{reason}; the batch was not sent")
                if self._has_preview and not self._is_applied
                else Unconfirmed(f"{reason}; the batch may or may not have been applied")
            )
        self._is_applied = True
        for ask in (*self._asks, *expanded(self._asks)):
            ask.told = error
        self._report(error)

    def _report(self, outcome: wire.Delivered | MisoError) -> None:
        if self._reporting is not None and self._has_writes and self._delivered is None:
            self._delivered = outcome
            self._reporting.batches.append(outcome)

    def _settle(self, response: wire.Response) -> None:
        results = response.batch.results
        if len(results) != len(self._asks):
            raise Unconfirmed(
                f"the node returned {len(results)} results for {len(self._asks)} operations;"
                " the batch may or may not have been applied"
            )
        if self._is_refused(results):
            error = self._refusal(results)
            self.fail(error)
            raise error
        for ask, result in zip(self._asks, results, strict=True):
            kind = result.WhichOneof("kind")
            if kind != "refusal" and kind not in ask.expected:
                raise unexpected(kind, any(each.changes for each in self._asks))
            ask.told = refused(result.refusal) if kind == "refusal" else result
        if response.batch.HasField("delivered"):
            self._report(response.batch.delivered)
        elif self._reporting is not None:
            self._report(
                Unavailable(
                    "the batch was applied, but the node sent no delivery report;"
                    " call sync() to find out which nodes have it"
                )
            )

    def _is_refused(self, results: Sequence[wire.Result]) -> bool:
        """Returns whether the node rejected the batch, and not just the results of some reads."""
        if not all(result.HasField("refusal") for result in results):
            return any(result.refusal.reason == wire.Refusal.BATCH for result in results)
        is_refused = False
        for ask, result in zip(self._asks, results, strict=True):
            refusal = result.refusal
            is_about_value = refusal.reason in (wire.Refusal.OUT_OF_RANGE, wire.Refusal.TOO_LARGE)
            if refusal.reason == wire.Refusal.BATCH:
                return True
            if refusal.applied:
                return False
            if ask.changes or not is_about_value:
                is_refused = True
        return is_refused

    def _refusal(self, results: Sequence[wire.Result]) -> MisoError:
        for ask, result in zip(self._asks, results, strict=True):
            if result.refusal.reason == wire.Refusal.CONDITION:
                return conditions.failure(ask, result.refusal.message)
            if result.HasField("refusal") and result.refusal.reason != wire.Refusal.BATCH:
                _, name, kind = ask.crdt
                refusal = wire.Refusal()
                refusal.CopyFrom(result.refusal)
                refusal.message = f"{TYPES[kind].name} '{name}': {refusal.message}"
                return refused(refusal, True, "; no operation of the batch was applied")
        return Unconfirmed(
            "the node rejected the batch without naming an operation;"
            " the batch may or may not have been applied"
        )

    def _require_open(self) -> None:
        if self._is_applied:
            raise RuntimeError("this batch has already been applied; create a new one with batch()")


class _Preview(Gathering):
    """A batch that applies nothing, and passes the compared values to their conditions."""

    def __init__(self, object_id: str, asks: list[Ask[Any]]) -> None:
        super().__init__(object_id)
        self._asks = asks

    def _settle(self, response: wire.Response) -> None:
        try:
            super()._settle(response)
        except Unconfirmed as error:  # a node relays a preview like a write
            raise Unavailable(
                "the batch was not sent, because the values for its conditions could not be read;"
                " retry later"
            ) from error
        for ask in self._asks:
            ask.result()
