"""Moves bytes between an engine and its socket."""

from __future__ import annotations

import socket
from time import monotonic

from ._engine import Engine
from ._settings import Settings
from ._sockets import reason_of

READ_BYTES = 1 << 16


class Channel:
    """One connection of an engine. Socket errors are reported to the engine.

    An OSError without an errno is raised instead: it is a socket timeout, or it comes from a signal
    handler, as TimeoutError often does.
    """

    def __init__(self, connection: socket.socket, engine: Engine, settings: Settings) -> None:
        self.socket = connection
        #: Output of the engine that the socket has not accepted yet.
        self.unsent: bytes | memoryview = b""
        self._engine = engine
        self._settings = settings
        self._is_shut_down = False

    def read(self) -> None:
        try:
            data = self.socket.recv(READ_BYTES)
        except BlockingIOError:
            return
        except OSError as error:
            self._failed(error)
            return
        if data:
            self._engine.received(data, monotonic())
        else:
            self._engine.received_eof(monotonic())

    def write(self, now: float) -> None:
        """Writes until the engine has no more output or the socket is full."""
        engine = self._engine
        try:
            while engine.has_stream and (data := self.unsent or engine.output(now)):
                self.unsent = data
                sent = self.socket.send(data)
                self.unsent = b"" if sent == len(data) else memoryview(data)[sent:]
            if engine.is_half_closed and not self._is_shut_down:
                self._is_shut_down = True
                self.socket.shutdown(socket.SHUT_WR)
        except BlockingIOError:
            return
        except OSError as error:
            self._failed(error)

    def _failed(self, error: OSError) -> None:
        if error.errno is None:
            raise error
        self._engine.broke(reason_of(error, self._settings), monotonic())
