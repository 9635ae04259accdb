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
from time import monotonic
from typing import Any

from . import _process
from ._core.calls import Call, Question
from ._engine import CLOSED, Engine, Input
from ._settings import Settings
from ._sockets import connected_socket, reason_of
from .errors import Unconfirmed

_READ = 1 << 16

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
    if not future.done() and not future.get_loop().is_closed():
        future.set_result(result)


class LoopedSession:
    """Opens a connection on the first call, and another one on the first call in a forked child."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._connection: Connection | None = None
        self._is_closed = False

    def connection(self) -> Connection:
        """Returns the connection of this process, attached to the running event loop."""
        if self._is_closed:
            raise RuntimeError(CLOSED)
        connection = self._connection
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
        self._socket: socket.socket | None = None
        self._unsent = memoryview(b"")
        self._is_writing = False
        self._is_turn_planned = False
        self._is_closing = False
        self._timer_at = math.inf
        self._timer: asyncio.TimerHandle | None = None
        self._dialled: deque[socket.socket | OSError] = deque()
        self._unwatched: deque[int] = deque()
        #: Everything that tasks wait for, so that none hangs if the engine has to be discarded.
        self._pending: set[asyncio.Future[Any]] = set()
        self._handshake = Wakeup()
        self._has_answered = False
        self._ended = Wakeup()
        _finish_stranded()
        _process.opened(self)

    def is_inherited(self) -> bool:
        """Returns whether the connection belongs to the process from which this one was forked."""
        return self.pid != os.getpid()

    def is_over(self) -> bool:
        return self._engine.is_over or self.is_inherited()

    def is_usable(self) -> bool:
        return not self._is_closing and self.pid == os.getpid()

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
        self._timer = None
        self._is_writing = self._is_turn_planned = False
        if self._socket is not None:
            loop.add_reader(self._socket, self._guarded, self._readable)
        self._plan_turn()

    def hand(self, given: Input) -> None:
        self._guarded(self._take, given)

    def _take(self, given: Input) -> None:
        self._engine.take(given, monotonic())
        self._plan_turn()

    async def ask(self, given: Call | Question) -> Any:
        """Sends an operation, and returns its result or its error."""
        future = asyncio.get_running_loop().create_future()
        given.reply = lambda told: _complete(future, told)
        self._pending.add(future)
        try:
            self.hand(given)
            return await future
        finally:
            self._pending.discard(future)

    async def wait(self, wakeup: Wakeup) -> None:
        """Waits until the wakeup is called, or the connection is discarded."""
        future = self.attach().create_future()
        wakeup.waiters.add(future)
        self._pending.add(future)
        try:
            await future
        finally:
            wakeup.waiters.discard(future)
            self._pending.discard(future)

    def unwatch(self, number: int) -> None:
        """Ends a watch. Safe in any thread or finalizer."""
        if self.is_usable():
            self._unwatched.append(number)
            self._call_soon(self._turn)

    async def handshake(self) -> None:
        """Waits until the node has accepted the session for the first time."""
        if not self._has_answered:
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self.wait(self._handshake), self._settings.connect_timeout)
        if not self._has_answered or self._engine.is_refused or self._engine.is_over:
            raise self._engine.unreached()

    async def close(self) -> None:
        """Closes the session. If the task is cancelled, closing continues in the background."""
        self._is_closing = True
        _CLOSING.add(self)
        self._guarded(self._leave)
        while not self._engine.is_over:
            await self.wait(self._ended)

    def close_soon(self) -> None:
        """Closes the session without waiting for the event loop. Safe in a finalizer."""
        if not self.is_over():
            self._is_closing = True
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
        self._is_closing = True
        if self._socket is not None:
            self._socket.close()
            self._socket = None
        self._loop = None

    def has_no_loop(self) -> bool:
        return self._loop is None or self._loop.is_closed()

    def finish(self) -> None:
        """Closes the session with blocking calls, because no event loop runs it any more."""
        engine, connection = self._engine, self._socket
        self._is_closing = True
        engine.leave(monotonic())
        try:
            if connection is not None:
                connection.settimeout(_POLL_INTERVAL)
                with suppress(OSError):  # the node expires the session instead
                    connection.sendall(self._unsent)
                    while engine.has_stream:
                        connection.sendall(engine.output(monotonic()))
                        self._receive(connection)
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
            for future in self._pending.copy():
                _complete(future, error)
            raise

    def _end(self, reason: str) -> None:
        self._is_closing = True
        self._hang_up()
        if self._timer is not None:
            self._timer.cancel()
        while self._dialled:
            late = self._dialled.popleft()
            if isinstance(late, socket.socket):
                late.close()
        if not self._engine.is_over:
            self._engine.end(reason, monotonic())
        _CLOSING.discard(self)
        _process.closed(self)
        self._handshake()
        self._ended()

    def _leave(self) -> None:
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
        loop, engine, now = self._loop, self._engine, monotonic()
        if loop is None:
            return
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
            self._engine.broke(reason_of(result, self._settings), now)
            return
        self._socket = result
        self._engine.connected(now)
        loop.add_reader(result, self._guarded, self._readable)

    def _readable(self) -> None:
        if self._socket is None:
            return
        self._receive(self._socket)
        if not self._has_answered and (self._engine.is_up or self._engine.is_refused):
            self._has_answered = True
            self._handshake()
        self._turn()

    def _receive(self, connection: socket.socket) -> None:
        try:
            data = connection.recv(_READ)
        except BlockingIOError:
            return
        except OSError as error:
            if error.errno is not None:
                self._engine.broke(reason_of(error, self._settings), monotonic())
            elif not connection.gettimeout():
                raise  # from a signal handler, as TimeoutError often is
            return
        if data:
            self._engine.received(data, monotonic())
        else:
            self._engine.broke("the node closed the connection", monotonic())

    def _write(self, loop: asyncio.AbstractEventLoop, now: float) -> None:
        connection = self._socket
        if connection is None:
            return
        while self._engine.has_stream:
            if not self._unsent:
                self._unsent = memoryview(self._engine.output(now))
                if not self._unsent:
                    break
            try:
                self._unsent = self._unsent[connection.send(self._unsent) :]
            except BlockingIOError:
                break
            except OSError as error:
                if error.errno is None:
                    raise  # from a signal handler
                self._engine.broke(reason_of(error, self._settings), now)
        if not self._engine.has_stream:
            self._hang_up()
        elif bool(self._unsent) != self._is_writing:
            self._is_writing = not self._is_writing
            if self._is_writing:
                loop.add_writer(connection, self._guarded, self._turn)
            else:
                loop.remove_writer(connection)

    def _hang_up(self) -> None:
        connection, loop = self._socket, self._loop
        if connection is None:
            return
        if loop is not None and not loop.is_closed():
            loop.remove_reader(connection)
            loop.remove_writer(connection)
        self._socket = None
        connection.close()
        self._unsent = memoryview(b"")
        self._is_writing = False

    def _dial(self) -> None:
        """Runs on its own thread, so that the end of an event loop never waits for a DNS lookup."""
        try:
            connection = connected_socket(self._settings)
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
