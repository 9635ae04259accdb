"""Opens the sockets to a node. Proxy variables in the environment are ignored."""

from __future__ import annotations

import os
import selectors
import socket
from contextlib import suppress
from time import monotonic
from typing import Any

from ._durations import LONGEST_TIMEOUT
from ._settings import Settings
from ._wire import session_pb2 as wire

_DIRECT_CONNECT_TIMEOUT = 0.2
_GREETING_TIMEOUT = 1.0
_REDIAL_INTERVAL = 0.25


class Dialler:
    """Opens one connection at a time. Its methods block."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        #: The family and address of the last gRPC connection; a host name can have several.
        self._dialled: tuple[int, tuple[Any, ...]] = socket.AF_INET, (settings.host, settings.port)

    def dial(self, redirect: wire.Redirect | None) -> socket.socket:
        """Returns a non-blocking socket for the direct connection if offered, or else for gRPC."""
        connection = self._grpc() if redirect is None else self._direct(redirect)
        connection.setblocking(False)
        return connection

    def _grpc(self) -> socket.socket:
        """Tries every address of the host, for ``connect_timeout`` in total."""
        settings = self._settings
        deadline = monotonic() + min(settings.connect_timeout, LONGEST_TIMEOUT)
        try:
            addresses = socket.getaddrinfo(settings.host, settings.port, type=socket.SOCK_STREAM)
        except UnicodeError as error:  # a label of the name is empty or too long
            raise socket.gaierror(str(error)) from error
        failure = OSError(f"{settings.host} has no address")
        for family, _, _, _, address in addresses:
            try:
                connection = _connect(family, address, deadline)
            except OSError as error:
                failure = error
            else:
                self._dialled = family, address
                return connection
        raise failure

    def _direct(self, redirect: wire.Redirect) -> socket.socket:
        """Tries the Unix socket, which may be on another machine, and then the TCP port."""
        if not redirect.greeting.startswith(b"MISO"):
            # Otherwise a redirect could make this client write to a program that is not a node.
            raise OSError("the redirect has an invalid greeting")
        targets: list[tuple[int, Any]] = []
        if redirect.socket and hasattr(socket, "AF_UNIX"):
            targets.append((socket.AF_UNIX, redirect.socket))
        if 0 < redirect.port <= 65_535:
            family, (host, _, *scope) = self._dialled
            targets.append((family, (host, redirect.port, *scope)))
        failure = OSError("the node offered no usable address for a direct connection")
        for family, address in targets:
            try:
                connection = _connect(family, address, monotonic() + _DIRECT_CONNECT_TIMEOUT)
                _expect_greeting(connection, redirect.greeting)
            except OSError as error:
                failure = error
            else:
                return connection
        raise failure


def _connect(family: int, address: Any, deadline: float) -> socket.socket:
    """Connects, with a fresh attempt beside the first one at short intervals.

    A Kubernetes Service drops packets while its daemon restarts, and TCP backs off for seconds.
    The first attempt stays, because a slow link may need longer than the interval.
    """
    attempts: list[socket.socket] = []
    try:
        while True:
            if len(attempts) > 1:
                attempts.pop().close()
            attempts.append(socket.socket(family, socket.SOCK_STREAM))
            if family in (socket.AF_INET, socket.AF_INET6):
                attempts[-1].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            attempts[-1].setblocking(False)
            with suppress(BlockingIOError):
                attempts[-1].connect(address)
            timeout = min(max(deadline - monotonic(), 0.001), _REDIAL_INTERVAL)
            if connection := _first_connected(attempts, timeout):
                attempts.remove(connection)
                return connection
            if monotonic() >= deadline:
                raise TimeoutError
    finally:
        for attempt in attempts:
            attempt.close()


def _first_connected(attempts: list[socket.socket], timeout: float) -> socket.socket | None:
    """Returns None after the timeout. Raises OSError if the first attempt to end has failed."""
    with selectors.DefaultSelector() as selector:
        for attempt in attempts:
            selector.register(attempt, selectors.EVENT_WRITE, attempt)
        ended: list[socket.socket] = [key.data for key, _ in selector.select(timeout)]
    if not ended:
        return None
    if code := ended[0].getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
        raise OSError(code, os.strerror(code))
    return ended[0]


def _expect_greeting(connection: socket.socket, greeting: bytes) -> None:
    """Reads the greeting. Closes the connection and raises OSError if it is late or differs."""
    deadline = monotonic() + _GREETING_TIMEOUT
    try:
        while greeting:
            connection.settimeout(max(deadline - monotonic(), 0.001))
            data = connection.recv(len(greeting))
            if not data or not greeting.startswith(data):
                raise OSError("the listener did not send the node's greeting")
            greeting = greeting[len(data) :]
    except OSError:
        connection.close()
        raise


def reason_of(error: OSError, settings: Settings) -> str:
    """Describes a socket error for an error message."""
    if isinstance(error, ConnectionRefusedError):
        return "connection refused: nothing listens there"
    if isinstance(error, socket.gaierror):
        return f"the host name '{settings.host}' cannot be resolved"
    if isinstance(error, TimeoutError):
        return f"no response within {settings.connect_timeout * 1000:.0f} ms"
    return error.strerror or str(error)
