"""Handles the open connections of a process when it forks or exits."""

from __future__ import annotations

import atexit
import os
import sys
import threading
from typing import Protocol

#: multiprocessing runs finalizers in descending order of priority; its own lowest is -100.
_LAST = -1_000


class Connection(Protocol):
    #: The process that opened the connection.
    pid: int

    def abandon(self) -> None:
        """Closes the file descriptors that a forked child inherited, without sending anything."""

    def close_at_exit(self) -> None:
        """Closes the session, and waits about a second at most for the node to confirm."""


_OPEN: set[Connection] = set()
_LOCKS: dict[int, threading.RLock] = {}
_HOOKED: set[int] = set()


def lock() -> threading.RLock:
    """Returns the lock that guards opening and closing sessions.

    Each process has its own, because another thread may hold the parent's during a fork. It is
    reentrant, because a signal handler may call the SDK.
    """
    return _LOCKS.setdefault(os.getpid(), threading.RLock())


def opened(connection: Connection) -> None:
    _OPEN.add(connection)
    if connection.pid not in _HOOKED and "multiprocessing.util" in sys.modules:
        _hook_multiprocessing()
        _HOOKED.add(connection.pid)


def closed(connection: Connection) -> None:
    _OPEN.discard(connection)


def _hook_multiprocessing() -> None:
    """Its children end with ``os._exit``, which skips ``atexit`` but not its own finalizers."""
    from multiprocessing import util

    def register(_: object) -> None:
        util.Finalize(None, _close_after_other_threads, exitpriority=_LAST)

    register(None)
    # A child of a fork server imports the main module, and drops all finalizers afterwards.
    util.register_after_fork(_hook_multiprocessing, register)


def _close_after_other_threads() -> None:
    """Waits for non-daemon threads: they outlive the target of a child, and may use the SDK."""
    from multiprocessing import parent_process

    def join_and_close() -> None:
        while threads := _other_threads():
            threads[0].join()
        _close_all()

    if parent_process() is None or not _OPEN:
        return  # the main process runs atexit
    if not _other_threads():
        _close_all()
    elif not any(thread.name == "miso-exit" for thread in threading.enumerate()):
        threading.Thread(target=join_and_close, name="miso-exit").start()


def _other_threads() -> list[threading.Thread]:
    own = threading.current_thread(), threading.main_thread()
    running = (each for each in threading.enumerate() if each.is_alive())
    return [each for each in running if not each.daemon and each not in own]


def _close_all() -> None:
    for connection in _OPEN.copy():
        # A server written in C, such as uWSGI, may fork without running Python's fork hooks.
        if connection.pid == os.getpid():
            connection.close_at_exit()


def _after_fork() -> None:
    _LOCKS.clear()
    _HOOKED.clear()
    while _OPEN:
        _OPEN.pop().abandon()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
atexit.register(_close_all)
