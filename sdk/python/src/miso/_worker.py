"""Runs a session on a background thread, for the blocking API.

A signal handler can raise an exception between any two steps of a caller. Callers therefore share
only primitives that are implemented in C with the thread (a deque, plain locks, a SimpleQueue), and
never hold state that the thread depends on. ``threading.Event`` is not such a primitive.
"""

from __future__ import annotations

import errno
import os
import selectors
import socket
import threading
import weakref
from collections import deque
from contextlib import suppress
from queue import Empty, SimpleQueue
from time import monotonic
from typing import Generic, TypeVar

from . import _process
from ._durations import LONGEST_TIMEOUT
from ._engine import CLOSED, Engine, Input
from ._settings import Settings
from ._sockets import connected_socket, reason_of

T = TypeVar("T")
_READ = 1 << 16
_LONGEST_SLEEP = 3600.0

#: The engine closes within a second; this bounds the wait if its thread gets no CPU.
_CLOSE_TIMEOUT = 3.0


class Answer(Generic[T]):
    """A value that one thread provides, and that other threads wait for."""

    __slots__ = ("_lock", "_told", "is_done")

    def __init__(self) -> None:
        self.is_done = False
        self._lock = threading.Lock()
        self._lock.acquire()

    def __call__(self, told: T) -> None:
        if not self.is_done:
            self._told = told
            self.is_done = True
            self._lock.release()

    def wait(self) -> T:
        if self.is_done:
            return self._told
        with self._lock:
            return self._told

    def arrives_within(self, seconds: float) -> bool:
        if not self.is_done and self._lock.acquire(timeout=min(seconds, LONGEST_TIMEOUT)):
            self._lock.release()
        return self.is_done


class Wakeup:
    """Wakes a thread that waits, or else the next one that is about to."""

    def __init__(self) -> None:
        self._queue: SimpleQueue[None] = SimpleQueue()

    def __call__(self) -> None:
        if self._queue.empty():
            self._queue.put(None)

    def wait(self, seconds: float | None) -> bool:
        """Returns False if the time passed without a wakeup."""
        try:
            self._queue.get(timeout=None if seconds is None else min(seconds, LONGEST_TIMEOUT))
        except Empty:
            return False
        return True


class ThreadedSession:
    """Starts a worker on the first call, and another one on the first call in a forked child."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self._worker: Worker | None = None
        self._is_closed = False

    def worker(self) -> Worker:
        """Returns the worker of this process."""
        worker = self._worker
        if worker is None or self._is_closed or not worker.is_usable():
            return self._start()
        return worker

    def connect(self) -> None:
        """Waits for the first handshake."""
        worker = self.worker()
        is_done = worker.handshake.arrives_within(self.settings.connect_timeout)
        if not is_done or worker.engine.is_refused or worker.engine.is_over:
            raise worker.engine.unreached()

    def _start(self) -> Worker:
        with _process.lock():
            if self._is_closed:
                raise RuntimeError(CLOSED)
            if self._worker is not None and self._worker.is_usable():
                return self._worker
            worker = Worker(self.settings)
            try:
                worker.start()
                weakref.finalize(self, worker.begin_closing).atexit = False
                self._worker = worker
            finally:
                if self._worker is not worker or self._is_closed:  # by a signal handler
                    worker.begin_closing()
            return worker

    def close(self) -> None:
        with _process.lock():
            self._is_closed = True
            worker = self._worker
        if worker is not None:
            worker.close()


class Worker:
    """Owns the thread, the engine and the socket of one session."""

    def __init__(self, settings: Settings) -> None:
        self.pid = os.getpid()
        self.engine = Engine(settings, monotonic())
        #: Done once the node has accepted or rejected the session, or the worker has ended.
        self.handshake: Answer[None] = Answer()
        self._ended: Answer[None] = Answer()
        self._settings = settings
        self._given: deque[Input | socket.socket | OSError | None] = deque()
        self._is_asleep = False
        self._is_closing = False
        self._has_ended = False
        self._bell, self._ringer = socket.socketpair()
        self._bell.setblocking(False)
        self._ringer.setblocking(False)
        self._selector = selectors.DefaultSelector()
        self._selector.register(self._bell, selectors.EVENT_READ)
        self._socket: socket.socket | None = None
        self._unsent = memoryview(b"")
        self._thread = threading.Thread(target=self._run, name="miso", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def is_inherited(self) -> bool:
        """Returns whether the worker belongs to the process from which this one was forked."""
        return self.pid != os.getpid()

    def is_usable(self) -> bool:
        return not self._is_closing and self.pid == os.getpid()

    def hand(self, given: Input | socket.socket | OSError | None) -> None:
        """Passes input to the thread; None closes the session. Safe in any thread or finalizer."""
        try:
            self._given.append(given)
            self._wake()
        except BaseException:
            self._wake()  # or the input would wait for the next call
            raise
        if self._has_ended:
            self._refuse_all()

    def _wake(self) -> None:
        # Only the thread clears the flag: a caller could be interrupted before it rings.
        if self._is_asleep:
            try:
                self._ringer.send(b"\0")
            except OSError as error:
                # The thread has been woken already, or has ended. Other errors are not ours to
                # hide: a signal handler may raise TimeoutError, which is an OSError.
                if error.errno not in (errno.EAGAIN, errno.EBADF, errno.EPIPE):
                    raise

    def unwatch(self, number: int) -> None:
        if self.is_usable():
            self.hand(number)

    def begin_closing(self) -> None:
        if not self.is_inherited():
            self._is_closing = True
            self.hand(None)

    def close(self) -> None:
        self.begin_closing()
        if not self.is_inherited() and threading.current_thread() is not self._thread:
            self._ended.arrives_within(_CLOSE_TIMEOUT)

    def close_at_exit(self) -> None:
        self.close()

    def abandon(self) -> None:
        self._is_closing = True
        self._is_asleep = False
        self._selector.close()
        for each in (self._bell, self._ringer, self._socket):
            if each is not None:
                each.close()

    # The methods below run on the worker's thread.

    def _run(self) -> None:
        engine = self.engine
        try:
            _process.opened(self)
            while not engine.is_over:
                self._turn(monotonic())
        except BaseException as fault:
            engine.end(f"internal error in the SDK: {fault!r}", monotonic())
            raise
        finally:
            self._end()

    def _turn(self, now: float) -> None:
        engine = self.engine
        self._take_all(now)
        engine.tick(now)
        self._write(now)
        if engine.is_over:
            return
        if engine.dials(now):
            threading.Thread(target=self._dial, name="miso-connect", daemon=True).start()
        sleep = min(engine.due(now) - now, _LONGEST_SLEEP)
        self._is_asleep = True
        if self._given:
            sleep = 0
        ready = self._selector.select(max(sleep, 0))
        self._is_asleep = False
        for key, _ in ready:
            if key.fileobj is self._bell:
                self._bell.recv(_READ)
            elif self._socket is not None:
                self._read(self._socket)

    def _take_all(self, now: float) -> None:
        engine = self.engine
        while self._given:
            given = self._given.popleft()
            if given is None:
                engine.leave(now)
            elif isinstance(given, socket.socket):
                engine.connected(now)
                self._socket = given
                self._selector.register(given, selectors.EVENT_READ)
            elif isinstance(given, OSError):
                engine.broke(reason_of(given, self._settings), now)
            else:
                engine.take(given, now)

    def _read(self, connection: socket.socket) -> None:
        try:
            data = connection.recv(_READ)
        except BlockingIOError:
            return
        except OSError as error:
            self.engine.broke(reason_of(error, self._settings), monotonic())
            return
        if data:
            self.engine.received(data, monotonic())
            if self.engine.is_up or self.engine.is_refused:
                self.handshake(None)
        else:
            self.engine.broke("the node closed the connection", monotonic())

    def _write(self, now: float) -> None:
        while self._socket is not None:
            if not self.engine.has_stream:
                self._hang_up()
                return
            if not self._unsent:
                self._unsent = memoryview(self.engine.output(now))
                if not self._unsent:
                    break
            try:
                self._unsent = self._unsent[self._socket.send(self._unsent) :]
            except BlockingIOError:
                break
            except OSError as error:
                self.engine.broke(reason_of(error, self._settings), now)
        if self._socket is not None:
            wanted = selectors.EVENT_READ | (selectors.EVENT_WRITE if self._unsent else 0)
            if self._selector.get_key(self._socket).events != wanted:
                self._selector.modify(self._socket, wanted)

    def _hang_up(self) -> None:
        if self._socket is not None:
            self._selector.unregister(self._socket)
            self._socket.close()
            self._socket = None
            self._unsent = memoryview(b"")

    def _dial(self) -> None:
        """Runs on its own thread, because a DNS lookup cannot be interrupted."""
        try:
            result: socket.socket | OSError = connected_socket(self._settings)
        except OSError as error:
            result = error
        self.hand(result)

    def _end(self) -> None:
        self._hang_up()
        self.abandon()
        self._has_ended = True
        self._refuse_all()
        _process.closed(self)
        self.handshake(None)
        self._ended(None)

    def _refuse_all(self) -> None:
        """Fails input that arrived after the thread ended. Runs on any thread."""
        with suppress(IndexError):
            while True:
                given = self._given.popleft()
                if isinstance(given, socket.socket):
                    given.close()
                elif given is not None and not isinstance(given, OSError):
                    self.engine.take(given, monotonic())
