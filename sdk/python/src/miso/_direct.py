"""The framing of a direct connection, without a socket: each frame is preceded by its length."""

from __future__ import annotations

from struct import Struct

from ._stream import MAX_MESSAGE_BYTES

LENGTH = Struct(">I")

#: No more frames are accepted while this many bytes wait for the socket.
_MAX_BUFFERED = 1 << 18


class DirectStream:
    """Converts between frames and the bytes of the connection, like :class:`Stream` for gRPC."""

    def __init__(self, ticket: bytes) -> None:
        #: Why the stream has ended; None while it is open.
        self.end: str | None = None
        #: Always False: on a direct connection, a rejection arrives as a Closed frame.
        self.is_refused = False
        #: True if the socket's output must be shut down once :meth:`output` has been written.
        self.is_half_closed = False
        self._output = bytearray(ticket)
        self._input = bytearray()

    @property
    def is_writable(self) -> bool:
        return len(self._output) < _MAX_BUFFERED

    @property
    def is_drained(self) -> bool:
        """Whether no bytes are buffered in either direction."""
        return not self._output and not self._input

    def send(self, message: bytes) -> None:
        self._output += LENGTH.pack(len(message))
        self._output += message

    def half_close(self) -> None:
        self.is_half_closed = True

    def ping(self) -> None:
        if not self.is_half_closed:
            self.send(b"")

    def output(self) -> bytes:
        """Removes and returns the bytes to write."""
        output = bytes(self._output)
        self._output.clear()
        return output

    def received(self, data: bytes) -> list[bytes]:
        """Consumes bytes of the connection; returns the completed frames, except for pings."""
        buffer = self._input
        buffer += data
        messages = []
        start, size = 0, len(buffer)
        while size - start >= LENGTH.size:
            (length,) = LENGTH.unpack_from(buffer, start)
            if length > MAX_MESSAGE_BYTES:
                self.end = f"the node sent an oversized message ({length} bytes)"
                break
            end = start + LENGTH.size + length
            if end > size:
                break
            if length:
                messages.append(bytes(buffer[end - length : end]))
            start = end
        del buffer[:start]
        return messages
