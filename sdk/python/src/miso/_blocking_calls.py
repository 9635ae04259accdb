"""How the blocking API sends its calls, and waits for results and watched values."""

from __future__ import annotations

import itertools
import weakref
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from time import monotonic
from types import TracebackType
from typing import Any, Protocol

from . import _lasting as lasting
from . import _listings as listings
from . import _requests as requests
from ._blocking import plans
from ._core.watches import Watching
from ._durations import Duration, seconds_of
from ._feeds import INHERITED, Feed, Mark, ObjectFeed, value_feed, watching_object, watching_value
from ._pipelines import Execution, TtlCollector
from ._places import Ask, Place
from ._queries import MatchChange, MatchFeed
from ._wire import session_pb2 as wire
from ._worker import Answer, ThreadedSession, Wakeup, Worker
from .elements import ElementType
from .errors import MisoError
from .results import (
    Change,
    DeliveryReport,
)

_Complete = Callable[[], object]


class Watch[T](Iterator[T], AbstractContextManager["Watch[T]"]):
    """An iterator over the values of a watch. Close it, or use it as a context manager.

    A slow reader gets the latest value and skips those in between. A watch cannot be used in a
    forked child process.
    """

    def __init__(
        self, session: ThreadedSession, ready: Wakeup, feed: Feed[T], watching: Watching
    ) -> None:
        self._session = session  # keeps it open
        self._worker = session.worker()
        self._ready = ready
        self._feed = feed
        self._number = watching.watch.watch
        weakref.finalize(self, self._worker.unwatch, self._number).atexit = False
        self._worker.hand(watching)

    def __next__(self) -> T:
        return self.next()

    def next(self, timeout: Duration | None = None) -> T:
        """Waits for the next value and returns it.

        :param timeout: how long to wait; by default without a limit
        :raises TimeoutError: if no value arrived in time
        :raises StopIteration: if the watch is closed
        :raises MisoError: if a value cannot be read (later values may still arrive), or if the node
            ended the watch
        """
        if self._worker.is_inherited():
            raise RuntimeError(INHERITED)
        seconds = None if timeout is None else seconds_of("timeout", timeout)
        until = None if seconds is None else monotonic() + seconds
        while True:
            value = self._feed.take()
            if value.__class__ is not Mark:  # not a call, after which a signal could drop the value
                return value  # type: ignore[return-value]
            if value is Mark.OVER:
                self._ready()  # other threads may wait as well
                raise StopIteration
            if not self._ready.wait(None if until is None else max(until - monotonic(), 0)):
                raise TimeoutError(f"the watch reported no change within {seconds} s")

    def close(self) -> None:
        """Ends the watch, and the iteration in any thread that is waiting for a value."""
        if not self._worker.is_inherited():
            self._feed.close()
            self._worker.unwatch(self._number)

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()


class _Way(Protocol):
    """How operations get to the node."""

    @property
    def direct(self) -> _Direct:
        """The way to the same node without a TTL or a delivery."""

    def new_batch(self, object_id: str) -> requests.NewBatch:
        """Starts a batch with this way's TTL and delivery."""

    def ask[T](self, ask: Ask[T]) -> T: ...

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]: ...


class _Direct:
    """Sends operations to the node unchanged."""

    _numbers = itertools.count(1)

    def __init__(self, session: ThreadedSession) -> None:
        self.session = session

    @property
    def direct(self) -> _Direct:
        return self

    @property
    def finds_variants(self) -> bool:
        return self.session.worker().engine.finds_variants

    def new_batch(self, object_id: str) -> requests.NewBatch:
        batch = requests.Gathering(object_id)
        return batch, batch

    def ask[T](self, ask: Ask[T]) -> T:
        if ask.is_planned:
            return plans.perform(self, ask)
        return ask.answer(self.session.worker().call(ask))

    def ask_all[T](self, asks: Sequence[Ask[T]]) -> Sequence[T]:
        """Sends all operations before it waits for their results."""
        answers = []
        for ask in asks:
            answer: Answer[Any] = Answer()
            ask.reply = answer
            self.session.worker().hand(ask)
            answers.append(answer)
        return [ask.answer(answer.wait()) for ask, answer in zip(asks, answers, strict=True)]

    def execute(self, asks: list[Ask[Any]]) -> MisoError | None:
        """Sends operations as a pipeline, and returns the first error."""
        execution = Execution(asks, self.session.settings)
        try:
            for window in execution.windows():
                worker = self.session.worker()
                done: Answer[None] = Answer()
                worker.hand_all(execution.start(window, done))
                done.wait()
        except BaseException as error:
            execution.abort(f"it was interrupted by {error!r}")
            raise
        return execution.error

    def inquire[T](self, inquiry: requests.Inquiry[T]) -> T:
        answer: Answer[Any] = Answer()
        inquiry.reply = answer
        self.session.worker().hand(inquiry)
        return inquiry.answer(answer.wait())

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        ready = Wakeup()
        feed = value_feed(place, of, ready, complete, changes)
        return Watch(self.session, ready, feed, watching_value(next(self._numbers), place, feed))

    def pages[T](self, listing: listings.Listing[T]) -> Iterator[T]:
        while (inquiry := listing.next(self.session.settings.call_timeout)) is not None:
            yield from self.inquire(inquiry)

    def watch_query[T](
        self, query: wire.QueryRequest, of: ElementType[T], complete: _Complete | None
    ) -> Watch[MatchChange[T]]:
        ready = Wakeup()
        feed = MatchFeed(of, ready, complete)
        watching = Watching(wire.Watch(watch=next(self._numbers), query=query), feed)
        return Watch(self.session, ready, feed, watching)

    def watch_object(
        self, object_id: str, prefix: str, complete: _Complete | None
    ) -> Watch[Change]:
        ready = Wakeup()
        feed = ObjectFeed(ready, complete)
        watching = watching_object(next(self._numbers), object_id, prefix, feed)
        return Watch(self.session, ready, feed, watching)


class _Renewing:
    """Adds a TTL to each write."""

    def __init__(self, way: _Way, renewal: lasting.Renewal) -> None:
        self._way = way
        self._renewal = renewal

    @property
    def direct(self) -> _Direct:
        return self._way.direct

    def new_batch(self, object_id: str) -> requests.NewBatch:
        batch, collector = self._way.new_batch(object_id)
        return batch, TtlCollector(collector, self._renewal)

    def ask[T](self, ask: Ask[T]) -> T:
        self._renewal.ask(ask)
        return self._way.ask(ask)

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self._way.watch(place, of, complete, changes)


class _Delivering:
    """Requests a delivery report for each write."""

    def __init__(self, direct: _Direct, reporting: requests.Reporting) -> None:
        self.direct = direct
        self.reporting = reporting
        self._reports: list[tuple[Worker, Answer[Any]]] = []

    def ask[T](self, ask: Ask[T]) -> T:
        if ask.is_planned:
            return plans.perform(self, ask)
        if not ask.changes:
            return self.direct.ask(ask)
        self.reporting.ask(ask)
        answer: Answer[Any] = Answer()
        report: Answer[Any] = Answer()
        ask.reply, ask.report = answer, report
        worker = self.direct.session.worker()
        worker.hand(ask)
        # Only now: report() would wait for ever for a change that was never handed over.
        self._reports.append((worker, report))
        return ask.answer(answer.wait())

    def watch(
        self, place: Place, of: ElementType[Any], complete: _Complete | None, changes: bool = False
    ) -> Watch[Any]:
        return self.direct.watch(place, of, complete, changes)

    def new_batch(self, object_id: str) -> requests.NewBatch:
        batch = requests.Gathering(object_id, self.reporting)
        return batch, batch

    def report(self) -> DeliveryReport:
        if any(worker.is_inherited() and not each.is_done for worker, each in self._reports):
            raise requests.report_lost()
        return self.reporting.combined([each.wait() for _, each in self._reports])
