"""Runs a session on the event loop of its callers, for the asyncio API."""

from __future__ import annotations

import asyncio
import concurrent.futures
import math
import os
import socket
import threading
import weakref
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from time import monotonic
from types import MethodType
from typing import Any

from . import _process
from ._channel import Channel
from ._core.calls import MAX_CALLS_PER_WRITE, Call, Question
from ._engine import CLOSED, Engine, Input
from ._settings import Settings
from ._sockets import Dialler, reason_of
from .errors import Unconfirmed

#: The engine closes within a second; this bounds the wait if its event loop is blocked.
_CLOSE_TIMEOUT = 3.0

#: The socket timeout while a session is closed without an event loop.
_POLL_INTERVAL = 0.05

_INTERRUPTED = "an exception, such as KeyboardInterrupt, interrupted the SDK on the event loop"


class Wakeup:
    """Wakes the tasks that wait. Unlike ``asyncio.Event``, it is not bound to one event loop."""

    def __init__(self) -> None:
        self.waiters: set[asyncio.Future[Any]] = set()

    def __call__(self) -> None:
        for waiter in self.waiters.copy():
            _complete(waiter, None)


def _complete(future: asyncio.Future[Any], result: object) -> None:
    try:
        future.set_result(result)
    except asyncio.InvalidStateError:
        return  # its task was cancelled
    except RuntimeError:
        if not future.get_loop().is_closed():
            raise


def _complete_and_remove(
    pending: set[asyncio.Future[Any]], future: asyncio.Future[Any], result: object
) -> None:
    _complete(future, result)
    pending.discard(future)


class LoopedSession:
    """Opens a connection on the first call, and another one on the first call in a forked child."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._connection: Connection | None = None
        self._is_closed = False

    def connection(self) -> Connection:
        """Returns the connection of this process, attached to the running event loop."""
        connection = self._connection
        if connection is not None and connection.batching_loop is asyncio.get_running_loop():
            return connection  # checked earlier in this iteration of the event loop
        if self._is_closed:
            raise RuntimeError(CLOSED)
        if connection is None or not connection.is_usable():
            connection = self._connection = Connection(self.settings)
            weakref.finalize(self, connection.close_soon).atexit = False
        connection.attach()
        return connection

    async def connect(self) -> None:
        await self.connection().handshake()

    async def close(self) -> None:
        connection = self._connection
        if connection is None or connection.is_over():
            self._is_closed = True
            return
        connection.attach()
        self._is_closed = True
        await connection.close()


class Connection:
    """Owns the engine and the socket of one session.

    If its event loop is closed, as at the end of ``asyncio.run``, it continues on the next one.
    """

    def __init__(self, settings: Settings) -> None:
        self.pid = os.getpid()
        self._settings = settings
        self._engine = Engine(settings, monotonic())
        self._loop: asyncio.AbstractEventLoop | None = None
        self._dialler = Dialler(settings)
        self._channel: Channel | None = None
        #: The calls for the next turn.
        self._calls: list[Call] = []
        #: The event loop, while a turn is planned for those calls and the connection is usable.
        self.batching_loop: asyncio.AbstractEventLoop | None = None
        self._is_writing = False
        self._is_turn_planned = False
        self._is_closing = False
        self._timer_at = math.inf
        self._timer: asyncio.TimerHandle | None = None
        self._dialled: deque[socket.socket | OSError] = deque()
        self._unwatched: deque[int] = deque()
        #: Everything that tasks wait for, so that none hangs if the engine has to be discarded.
        self.pending: set[asyncio.Future[Any]] = set()
        self._complete_pending = partial(_complete_and_remove, self.pending)
        self._handshake = Wakeup()
        self._has_answered = False
        self._ended = Wakeup()
        _finish_stranded()
        _process.opened(self)

    @property
    def finds_variants(self) -> bool:
        return self._engine.finds_variants

    def is_inherited(self) -> bool:
        """Returns whether the connection belongs to the process from which this one was forked."""
        return self.pid != os.getpid()

    def is_over(self) -> bool:
        return self._engine.is_over or self.is_inherited()

    def is_usable(self) -> bool:
        return not self._is_closing and self.pid == os.getpid()

    def _stop_accepting_calls(self) -> None:
        self._is_closing = True
        self.batching_loop = None

    def attach(self) -> asyncio.AbstractEventLoop:
        """Moves the connection to the running event loop, and returns that loop."""
        loop = asyncio.get_running_loop()
        if loop is not self._loop:
            if self._loop is not None and not self._loop.is_closed():
                raise RuntimeError(
                    "this Miso is used by another event loop that is still open;"
                    " create one Miso for each event loop"
                )
            self._guarded(self._move_to, loop)
        return loop

    def _move_to(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self.batching_loop = None
        self._timer = None
        self._is_writing = self._is_turn_planned = False
        if self._channel is not None:
            loop.add_reader(self._channel.socket, self._guarded, self._readable)
        self._plan_turn()

    def hand(self, given: Input) -> None:
        self._guarded(self._take, given)

    def _take(self, given: Input) -> None:
        now = monotonic()
        self._submit(now)
        self._engine.take(given, now)
        self._plan_turn()

    def send(self, call: Call) -> asyncio.Future[Any]:
        """Queues a call; returns the future of its result or its error."""
        if self.batching_loop is None:
            self._guarded(self._start_batch)
        future: asyncio.Future[Any] = asyncio.Future(loop=self._loop)
        call.reply = MethodType(self._complete_pending, future)
        self.pending.add(future)
        calls = self._calls
        calls.append(call)
        if len(calls) >= MAX_CALLS_PER_WRITE:
            self._guarded(self._turn)
        return future

    def _start_batch(self) -> None:
        self._plan_turn()
        self.batching_loop = self._loop

    def _submit(self, now: float) -> None:
        if self._calls:
            calls, self._calls = self._calls, []
            self._engine.submit(calls, now)

    async def send_all(self, start: Callable[[Callable[[None], object]], list[list[Call]]]) -> None:
        """Sends calls, and waits until all of them have a result or an error.

        :param start: takes the callback that ends the wait, and returns the calls for each write
        :raises Unconfirmed: if the connection was discarded first
        """
        future = asyncio.get_running_loop().create_future()
        self.pending.add(future)
        try:
            for calls in start(MethodType(_complete, future)):
                self.hand(calls)
                self._guarded(self._turn)
            error = await future
            if error is not None:
                raise error
        finally:
            self.pending.discard(future)

    async def ask(self, given: Question) -> Any:
        """Sends a request, and returns its response or its error."""
        future = asyncio.get_running_loop().create_future()
        given.reply = lambda told: _complete(future, told)
        self.pending.add(future)
        try:
            self.hand(given)
            return await future
        finally:
            self.pending.discard(future)

    async def wait(self, wakeup: Wakeup) -> None:
        """Waits until the wakeup is called, or the connection is discarded."""
        future = self.attach().create_future()
        wakeup.waiters.add(future)
        self.pending.add(future)
        try:
            await future
        finally:
            wakeup.waiters.discard(future)
            self.pending.discard(future)

    def unwatch(self, number: int) -> None:
        """Ends a watch. Safe in any thread or finalizer."""
        if self.is_usable():
            self._unwatched.append(number)
            self._call_soon(self._turn)

    async def handshake(self) -> None:
        """Waits until the node has accepted the session for the first time."""
        if not self._has_answered:
            with suppress(TimeoutError):
                await asyncio.wait_for(self.wait(self._handshake), self._settings.connect_timeout)
        if not self._has_answered or self._engine.is_refused or self._engine.is_over:
            raise self._engine.unreached()

    async def close(self) -> None:
        """Closes the session. If the task is cancelled, closing continues in the background."""
        self._stop_accepting_calls()
        _CLOSING.add(self)
        self._guarded(self._leave)
        while not self._engine.is_over:
            await self.wait(self._ended)

    def close_soon(self) -> None:
        """Closes the session without waiting for the event loop. Safe in a finalizer."""
        if not self.is_over():
            self._stop_accepting_calls()
            _CLOSING.add(self)
            if not self._call_soon(self._leave):
                _finish_stranded()

    def close_at_exit(self) -> None:
        loop = self._loop
        if loop is not None and loop.is_running():  # on a daemon thread
            closing = asyncio.run_coroutine_threadsafe(self.close(), loop)
            concurrent.futures.wait([closing], _CLOSE_TIMEOUT)
        else:
            self.finish()

    def abandon(self) -> None:
        # The event loop is not touched: parent and child share its epoll instance.
        self._stop_accepting_calls()
        if self._channel is not None:
            self._channel.socket.close()
            self._channel = None
        self._loop = None

    def has_no_loop(self) -> bool:
        return self._loop is None or self._loop.is_closed()

    def finish(self) -> None:
        """Closes the session with blocking calls, because no event loop runs it any more."""
        engine, channel = self._engine, self._channel
        self._stop_accepting_calls()
        self._submit(monotonic())
        engine.leave(monotonic())
        try:
            if channel is not None:
                channel.socket.settimeout(_POLL_INTERVAL)
                while engine.has_stream:
                    with suppress(TimeoutError):  # the engine limits the total time
                        channel.write(monotonic())
                        channel.read()
                    engine.tick(monotonic())
        finally:
            self._end(CLOSED)

    def _guarded(self, step: Callable[..., None], *arguments: object) -> None:
        """Runs a step that changes the engine.

        A signal handler can raise an exception in the middle of the step, which leaves the engine
        in an unknown state. The connection is then discarded, and the next call opens a new one.
        """
        try:
            step(*arguments)
        except BaseException:
            self._end(_INTERRUPTED)
            error = Unconfirmed(f"{_INTERRUPTED}; the change may or may not have been applied")
            for future in self.pending.copy():
                _complete(future, error)
            raise

    def _end(self, reason: str) -> None:
        self._stop_accepting_calls()
        self._hang_up()
        if self._timer is not None:
            self._timer.cancel()
        while self._dialled:
            late = self._dialled.popleft()
            if isinstance(late, socket.socket):
                late.close()
        if not self._engine.is_over:
            self._engine.end(reason, monotonic())
        self._submit(monotonic())  # fails the calls
        _CLOSING.discard(self)
        _process.closed(self)
        self._handshake()
        self._ended()

    def _leave(self) -> None:
        self._submit(monotonic())
        self._engine.leave(monotonic())
        self._turn()

    def _call_soon(self, step: Callable[[], None]) -> bool:
        """Schedules a step from any thread; returns False if there is no open event loop."""
        loop = self._loop
        if loop is None:
            return False
        try:
            loop.call_soon_threadsafe(self._guarded, step)
        except RuntimeError:
            return False
        return True

    def _plan_turn(self) -> None:
        """Schedules one write for all operations of this iteration of the event loop."""
        if not self._is_turn_planned and self._loop is not None:
            self._is_turn_planned = True
            # Twice: an exception from a signal handler can keep one callback from starting.
            self._loop.call_soon(self._guarded, self._planned_turn)
            self._loop.call_soon(self._guarded, self._planned_turn)

    def _planned_turn(self) -> None:
        if self._is_turn_planned:
            self._turn()

    def _turn(self) -> None:
        self._is_turn_planned = False
        self.batching_loop = None
        loop, engine, now = self._loop, self._engine, monotonic()
        if loop is None:
            return
        self._submit(now)
        while self._unwatched:
            engine.take(self._unwatched.popleft(), now)
        while self._dialled and not engine.is_over:
            self._connected(self._dialled.popleft(), loop, now)
        self._write(loop, now)
        if engine.dials(now):
            threading.Thread(target=self._dial, name="miso-connect", daemon=True).start()
        if engine.is_over:
            self._end(CLOSED)
            return
        due = engine.due(now)
        is_timer_lost = self._timer_at < now - 1  # to an exception, as in _plan_turn
        if due < math.inf and (self._timer is None or due < self._timer_at or is_timer_lost):
            if self._timer is not None:
                self._timer.cancel()
            self._timer_at = max(due, now)
            self._timer = loop.call_later(max(due - now, 0), self._guarded, self._time)

    def _time(self) -> None:
        self._timer = None
        self._engine.tick(monotonic())
        self._turn()

    def _connected(
        self, result: socket.socket | OSError, loop: asyncio.AbstractEventLoop, now: float
    ) -> None:
        if isinstance(result, OSError):
            self._engine.dial_failed(reason_of(result, self._settings), now)
            return
        self._channel = Channel(result, self._engine, self._settings)
        self._engine.connected(now)
        loop.add_reader(result, self._guarded, self._readable)

    def _readable(self) -> None:
        if self._channel is None:
            return
        self._channel.read()
        if not self._has_answered and (self._engine.is_up or self._engine.is_refused):
            self._has_answered = True
            self._handshake()
        self._turn()

    def _write(self, loop: asyncio.AbstractEventLoop, now: float) -> None:
        channel = self._channel
        if channel is None:
            return
        channel.write(now)
        if not self._engine.has_stream:
            self._hang_up()
        elif bool(channel.unsent) != self._is_writing:
            self._is_writing = not self._is_writing
            if self._is_writing:
                loop.add_writer(channel.socket, self._guarded, self._turn)
            else:
                loop.remove_writer(channel.socket)

    def _hang_up(self) -> None:
        channel, loop = self._channel, self._loop
        if channel is None:
            return
        if loop is not None and not loop.is_closed():
            loop.remove_reader(channel.socket)
            loop.remove_writer(channel.socket)
        self._channel = None
        channel.socket.close()
        self._is_writing = False

    def _dial(self) -> None:
        """Runs on its own thread, so that the end of an event loop never waits for a DNS lookup."""
        try:
            connection = self._dialler.dial(self._engine.redirect)
        except OSError as error:
            self._dialled.append(error)
        else:
            if self._engine.is_over:
                connection.close()
                return
            self._dialled.append(connection)
        self._call_soon(self._turn)  # if this loop is closed, the next one takes the result


#: Connections that have begun to close.
_CLOSING: set[Connection] = set()


def _finish_stranded() -> None:
    """Finishes closing the connections whose event loop ended before they were closed."""
    for connection in _CLOSING.copy():
        if connection.has_no_loop():
            try:
                _CLOSING.remove(connection)
            except KeyError:
                continue  # another thread finishes it
            if not connection.is_inherited():
                connection.finish()
