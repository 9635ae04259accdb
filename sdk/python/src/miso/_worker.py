"""Runs a session on a background thread, for the blocking API.

A signal handler can raise an exception between any two steps of a caller. Callers therefore share
only primitives that are implemented in C with the thread (a deque, plain locks, a SimpleQueue), and
never hold state that the thread depends on. ``threading.Event`` is not such a primitive.

A caller that is alone bypasses the thread; see ``_lease.py``.
"""

from __future__ import annotations

import errno
import math
import os
import selectors
import socket
import threading
import weakref
from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import suppress
from queue import Empty, SimpleQueue
from time import monotonic

from . import _lease, _process
from ._channel import READ_BYTES, Channel
from ._core.calls import Call, Told
from ._durations import LONGEST_TIMEOUT
from ._engine import CLOSED, Engine, Input
from ._lease import IN_FLIGHT, NOT_SENT, Lease
from ._settings import Settings
from ._sockets import Dialler, reason_of

_LONGEST_SLEEP = 3600.0

#: The engine closes within a second; this bounds the wait if its thread gets no CPU.
_CLOSE_TIMEOUT = 3.0

#: The socket is lent after this many consecutive calls that did not overlap with another one.
_SOLO_CALLS = 2

#: While the socket is lent but unused, the thread checks it for input at this interval.
_LEASE_CHECK_INTERVAL = 0.05

_NO_PERMIT: Iterator[bytes] = iter(())


class _Recall:
    """Asks the thread to take the socket back from a caller."""


#: Input for the thread. A socket or an OSError is the result of dialling; None closes the session.
_Given = Input | _Recall | socket.socket | OSError | None


class Answer[T]:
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
        self._given: deque[_Given] = deque()
        #: While the thread sleeps, yields the one byte that wakes it.
        self._wake_permit = _NO_PERMIT
        self._is_closing = False
        self._has_ended = False
        self._bell, self._ringer = socket.socketpair()
        self._bell.setblocking(False)
        self._ringer.setblocking(False)
        self._selector = selectors.DefaultSelector()
        self._selector.register(self._bell, selectors.EVENT_READ)
        self._dialler = Dialler(settings)
        self._channel: Channel | None = None
        self._selected_events = 0
        self._lease: Lease | None = None
        self._solo_calls = 0
        self._last_call_at = 0.0
        self._thread = threading.Thread(target=self._run, name="miso", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def is_inherited(self) -> bool:
        """Returns whether the worker belongs to the process from which this one was forked."""
        return self.pid != os.getpid()

    def is_usable(self) -> bool:
        return not self._is_closing and self.pid == os.getpid()

    def call(self, call: Call) -> Told:
        """Sends a call, and waits for its result or its error."""
        answer: Answer[Told] = Answer()
        call.reply = answer
        lease = self._lease
        if lease is None or self._given:
            self.hand(call)
            return answer.wait()
        try:
            outcome = lease.call(call)
            if outcome is NOT_SENT:
                self.hand(call)
            elif outcome is IN_FLIGHT:
                self.hand(_Recall())
            else:
                return outcome  # type: ignore[return-value]
        except BaseException:
            self.hand(_Recall())
            raise
        return answer.wait()

    def hand(self, given: _Given) -> None:
        """Passes input to the thread. Safe in any thread or finalizer."""
        self.hand_all((given,))

    def hand_all(self, inputs: Iterable[_Given]) -> None:
        """Passes several inputs to the thread in one step that cannot be interrupted."""
        try:
            self._given.extend(inputs)
            self._wake()
        except BaseException:
            self._wake()  # or the input would wait for the next call
            raise
        if self._has_ended:
            self._refuse_all()

    def _wake(self) -> None:
        try:
            # One call into C takes the permit and uses it, so no signal handler can run in between.
            list(map(self._ringer.send, self._wake_permit))
        except OSError as error:
            # The thread has been woken already, or has ended. Other errors are not ours to hide: a
            # signal handler may raise TimeoutError, which is an OSError.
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
        self._wake_permit = _NO_PERMIT
        self._selector.close()
        self._bell.close()
        self._ringer.close()
        if self._channel is not None:
            self._channel.socket.close()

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
        due = min(engine.due(now), now + _LONGEST_SLEEP)
        lease = self._lend(now)
        if lease is not None:
            self._sleep_while_lent(lease, due)
            self._take_back(lease)
            if self._channel is not None and engine.has_stream:
                self._channel.read()
            return
        if self._channel is not None:
            writing = selectors.EVENT_WRITE if self._channel.unsent else 0
            self._select(self._channel, selectors.EVENT_READ | writing)
        if self._sleep(due - now) and self._channel is not None:
            self._channel.read()
            if not self.handshake.is_done and (engine.is_up or engine.is_refused):
                self.handshake(None)

    def _sleep(self, seconds: float) -> bool:
        """Waits for input from a caller or for the socket; returns whether the socket is ready."""
        self._wake_permit = iter((b"\0",))
        ready = self._selector.select(0 if self._given else max(seconds, 0))
        self._wake_permit = _NO_PERMIT
        is_socket_ready = False
        for key, _ in ready:
            if key.fileobj is self._bell:
                self._bell.recv(READ_BYTES)
            else:
                is_socket_ready = True
        return is_socket_ready

    def _select(self, channel: Channel, events: int) -> None:
        """Sets the events of the socket that wake the thread."""
        if events != self._selected_events:
            if self._selected_events:
                self._selector.unregister(channel.socket)
            if events:
                self._selector.register(channel.socket, events)
            self._selected_events = events

    def _lend(self, now: float) -> Lease | None:
        """Lends the socket if the session is idle, and the recent calls came one at a time."""
        channel = self._channel
        if self._solo_calls < _SOLO_CALLS or self._given or channel is None or channel.unsent:
            return None
        if now - self._last_call_at > _lease.IDLE_TIMEOUT or not _lease.IS_SUPPORTED:
            return None
        position = self.engine.idle_position()
        if position is None:
            return None
        lease = self._lease = Lease(channel.socket, position, now)
        self._select(channel, 0)
        return lease

    def _sleep_while_lent(self, lease: Lease, due: float) -> None:
        """Sleeps while a caller keeps using the lease, and nothing else needs the thread."""
        while True:
            last_number = lease.last_number
            self._sleep(min(due - monotonic(), _LEASE_CHECK_INTERVAL))
            if self._given or lease.last_number == last_number:
                return
            due = math.inf  # the caller's frames replace confirmations and pings

    def _take_back(self, lease: Lease) -> None:
        """Revokes the lease, and brings the engine up to date with the calls made under it."""
        engine, channel = self.engine, self._channel
        assert channel is not None
        self._lease = None
        unfinished = lease.revoke()
        self._last_call_at = lease.used_at or self._last_call_at
        if unfinished is None:
            engine.advance(lease.last_number, lease.commit, None, lease.used_at)
            return
        exchange = unfinished.exchange
        exchange.call.deadline = exchange.started + self._settings.call_timeout
        engine.advance(exchange.number, lease.commit, exchange.call, lease.used_at)
        channel.unsent = unfinished.unsent
        if not unfinished.is_intact:
            engine.broke("a call was interrupted while it used the connection", monotonic())
        elif unfinished.received:
            engine.received(unfinished.received, monotonic())

    def _take_all(self, now: float) -> None:
        engine, inputs = self.engine, self._given
        calls: list[Call] = []
        while inputs:
            given = inputs.popleft()
            if isinstance(given, Call):
                calls.append(given)
                continue
            self._submit(calls, now)
            if given is None:
                engine.leave(now)
            elif isinstance(given, socket.socket):
                engine.connected(now)
                self._channel = Channel(given, engine, self._settings)
            elif isinstance(given, OSError):
                engine.dial_failed(reason_of(given, self._settings), now)
            elif not isinstance(given, _Recall):
                self._solo_calls = 0
                engine.take(given, now)
                if isinstance(given, list):
                    self._write(now)  # the node can start before the next calls are encoded
        self._submit(calls, now)

    def _submit(self, calls: list[Call], now: float) -> None:
        """Moves the calls from the list to the engine."""
        if calls:
            is_solo = len(calls) == 1 and not self.engine.is_waiting
            self._solo_calls = self._solo_calls + 1 if is_solo else 0
            self._last_call_at = now
            self.engine.submit(calls, now)
            calls.clear()

    def _write(self, now: float) -> None:
        if self._channel is not None:
            self._channel.write(now)
            if not self.engine.has_stream:
                self._hang_up()

    def _hang_up(self) -> None:
        if self._channel is not None:
            self._select(self._channel, 0)
            self._channel.socket.close()
            self._channel = None

    def _dial(self) -> None:
        """Runs on its own thread, because a DNS lookup cannot be interrupted."""
        try:
            result: socket.socket | OSError = self._dialler.dial(self.engine.redirect)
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
                elif given is not None and not isinstance(given, (OSError, _Recall)):
                    self.engine.take(given, monotonic())
