"""Connecting to a node, always directly: variables that name a proxy mean nothing here."""

from __future__ import annotations

import socket
from time import monotonic

from ._durations import LONGEST_TIMEOUT
from ._settings import Settings


def connected_socket(settings: Settings) -> socket.socket:
    """Tries every address of the host, for ``connect_timeout`` in all; blocks."""
    until = monotonic() + min(settings.connect_timeout, LONGEST_TIMEOUT)
    try:
        addresses = socket.getaddrinfo(settings.host, settings.port, type=socket.SOCK_STREAM)
    except UnicodeError as error:  # a label of the name is empty or too long
        raise socket.gaierror(str(error)) from error
    for index, (family, kind, protocol, _, address) in enumerate(addresses, 1):
        connection = socket.socket(family, kind, protocol)
        try:
            connection.settimeout(max(until - monotonic(), 0.001))
            connection.connect(address)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.setblocking(False)
        except OSError:
            connection.close()
            if index == len(addresses):
                raise
        else:
            return connection
    raise OSError(f"{settings.host} has no address")


def reason_of(error: OSError, settings: Settings) -> str:
    """One sentence for a person."""
    if isinstance(error, ConnectionRefusedError):
        return "connection refused: nothing listens there"
    if isinstance(error, socket.gaierror):
        return f"the host name '{settings.host}' cannot be resolved"
    if isinstance(error, TimeoutError):
        return f"no response within {settings.connect_timeout * 1000:.0f} ms"
    return error.strerror or str(error)
