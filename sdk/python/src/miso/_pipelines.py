"""The parts of a pipeline that the blocking API and the asyncio API share."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from itertools import chain, repeat
from typing import Any

from ._core.calls import MAX_CALLS_PER_WRITE, Call
from ._lasting import Renewal
from ._places import Ask, Outcome
from ._requests import Collector
from ._settings import Settings
from .errors import MisoError, Unavailable, Unconfirmed


class Queue:
    """The operations of a pipeline that has not been executed yet."""

    __slots__ = ("_asks",)

    def __init__(self) -> None:
        self._asks: list[Ask[Any]] = []

    def add[T](self, ask: Ask[T]) -> Outcome[T]:
        self._asks.append(ask)
        return ask

    def take(self) -> list[Ask[Any]]:
        """Removes and returns all operations."""
        asks, self._asks = self._asks, []
        return asks


class TtlCollector:
    """Adds a TTL to every write, and passes the operation on."""

    __slots__ = ("_collector", "_renewal")

    def __init__(self, collector: Collector, renewal: Renewal) -> None:
        self._collector = collector
        self._renewal = renewal

    def add[T](self, ask: Ask[T]) -> Outcome[T]:
        self._renewal.ask(ask)
        return self._collector.add(ask)


class Execution:
    """Splits the operations of a pipeline into windows, and records their results.

    The caller sends one window at a time, and waits for all its results. A window fits into the
    session's queue, and the timeout of its operations starts when it is sent.
    """

    def __init__(self, asks: list[Ask[Any]], settings: Settings) -> None:
        self._asks = asks
        self._window_size = min(settings.unanswered, settings.waiting)
        #: The operations before this index may have been sent.
        self._sent = 0
        #: The error of the first operation that failed.
        self.error: MisoError | None = None

    def windows(self) -> Iterator[list[Ask[Any]]]:
        """Yields each window. The caller must wait for its results before taking the next one."""
        for start in range(0, len(self._asks), self._window_size):
            window = self._asks[start : start + self._window_size]
            yield window
            outage = self._check(window)
            if outage is not None:
                # Otherwise every further window could wait for its own timeout.
                self.abort(f"an earlier operation failed ({outage})")
                return

    def start(self, window: list[Ask[Any]], done: Callable[[None], object]) -> list[list[Call]]:
        """Returns the calls of a window, in one list per write to the socket.

        :param done: called when all of them have a result or an error
        """
        # All calls share one callback, which is next(countdown, result). It runs no Python code
        # before the last result, so it is cheap, and safe if several threads fail the calls.
        countdown = chain(repeat(None, len(window) - 1), map(done, (None,)))
        reply = partial(next, countdown)
        for ask in window:
            ask.reply = reply
        self._sent += len(window)
        step = MAX_CALLS_PER_WRITE
        return [list(window[start : start + step]) for start in range(0, len(window), step)]

    def abort(self, reason: str) -> None:
        """Fails every operation that has no result yet."""
        stopped = f"the pipeline stopped because {reason}"
        unconfirmed = Unconfirmed(f"{stopped}; the change may or may not have been applied")
        unanswered = Unavailable(f"{stopped}; the read has no result")
        unsent = Unavailable(f"the operation was not sent: {stopped}")
        for index, ask in enumerate(self._asks):
            if index >= self._sent:
                ask.told = unsent
            elif ask.told is None:
                ask.told = unconfirmed if ask.changes else unanswered

    def _check(self, window: list[Ask[Any]]) -> MisoError | None:
        """Records the first error; returns an error that shows that the node is not responding."""
        for ask in window:
            assert ask.told is not None
            error = ask.error(ask.told)
            if error is not None:
                self.error = self.error or error
                if isinstance(error, (Unavailable, Unconfirmed)):
                    return error
        return None
