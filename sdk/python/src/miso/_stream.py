"""One gRPC call that streams both ways, over an HTTP/2 connection of its own; without a socket.

A connection that carries one call needs little of HTTP/2 (RFC 9113), which is here. The tests hold
it against the library h2, which takes three times the processor for a short message.
"""

from __future__ import annotations

from collections.abc import Callable
from struct import Struct
from urllib.parse import unquote

# Kinds of frames.
_DATA, _HEADERS, _RESET, _SETTINGS = 0, 1, 3, 4
_PING, _GOAWAY, _WINDOW_UPDATE, _CONTINUATION = 6, 7, 8, 9

# Their flags.
_ACK = _END_STREAM = 0x1
_END_HEADERS, _PADDED, _PRIORITY = 0x4, 0x8, 0x20

# Names of settings.
_ENABLE_PUSH, _INITIAL_WINDOW_SIZE, _MAX_FRAME_SIZE = 2, 4, 5

_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_STREAM = 1
_LARGEST_FRAME = 16_384
_LARGEST_WINDOW = 2**31 - 1
_FIRST_WINDOW = 65_535

#: What the other side may send before it hears that this one has read it.
_WINDOW = 4 << 20

#: The limit for a received message; it is above the largest value that a node accepts.
MAX_MESSAGE_BYTES = 128 << 20

#: How headers begin that say ``:status: 200``.
_STATUS_200 = b"\x88"

_FRAME = Struct(">BHBBI")
_SETTING = Struct(">HI")
_NUMBER = Struct(">I")
_PREFIX = Struct(">BI")

_STATUS = (
    *("OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND"),
    *("ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION"),
    *("ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS"),
    "UNAUTHENTICATED",
)


class _Fault(Exception):
    """The other side does not speak HTTP/2 as it should."""


class Stream:
    """Bytes of the connection come in and go out; so do messages."""

    def __init__(self, authority: str, path: str, agent: str, token: str = "") -> None:
        #: Why the call is over; None while it goes on.
        self.end: str | None = None
        #: Whether it is because the node does not serve this program.
        self.is_refused = False
        self._output: list[bytes] = [_PREFACE]
        #: Of messages, what the windows of the other side have no room for.
        self._unsent = bytearray()
        self._connection_room = self._stream_room = self._peer_window = _FIRST_WINDOW
        self._peer_frame = _LARGEST_FRAME
        self._is_closing = False
        self._is_closed = False
        self._input = bytearray()
        self._is_greeted = False
        self._received = bytearray()
        self._unacknowledged = 0
        #: Blocks of headers, which are read together once they are wanted.
        self._headers: list[bytes] = []
        self._block: bytearray | None = None
        self._ends_stream = False
        self._handlers: dict[int, Callable[[int, int, bytes], None]] = {
            _DATA: self._data,
            _HEADERS: self._header_block,
            _RESET: self._reset,
            _SETTINGS: self._settings,
            _PING: self._pinged,
            _GOAWAY: self._goaway,
            _WINDOW_UPDATE: self._window_update,
            _CONTINUATION: self._continuation,
        }
        settings = _SETTING.pack(_ENABLE_PUSH, 0) + _SETTING.pack(_INITIAL_WINDOW_SIZE, _WINDOW)
        self._frame(_SETTINGS, 0, 0, settings)
        self._frame(_WINDOW_UPDATE, 0, 0, _NUMBER.pack(_WINDOW - _FIRST_WINDOW))
        headers = {
            ":method": "POST",
            ":scheme": "http",
            ":path": path,
            ":authority": authority,
            "te": "trailers",
            "content-type": "application/grpc",
            "user-agent": agent,
        }
        if token:
            headers["authorization"] = f"Bearer {token}"
        block = b"".join(
            b"\0" + _text(name) + _text(value) for name, value in headers.items()
        )  # literals that no table has
        self._frame(_HEADERS, _END_HEADERS, _STREAM, block)

    @property
    def is_writable(self) -> bool:
        """Whether a message would leave at once."""
        return not self._unsent

    def send(self, message: bytes) -> None:
        size = len(message) + _PREFIX.size
        room = min(self._connection_room, self._stream_room, self._peer_frame)
        if not self._unsent and size <= room:
            self._take_room(size)
            self._frame(_DATA, 0, _STREAM, _PREFIX.pack(0, len(message)) + message)
            return
        self._unsent += _PREFIX.pack(0, len(message))
        self._unsent += message
        self._flush()

    def half_close(self) -> None:
        """This side sends no more."""
        self._is_closing = True
        self._flush()

    def ping(self) -> None:
        self._frame(_PING, 0, 0, b"miso-sdk")

    def output(self) -> bytes:
        """What the connection has to carry away."""
        output = b"".join(self._output)
        self._output.clear()
        return output

    def received(self, data: bytes) -> list[bytes]:
        """Takes bytes of the connection; returns the messages that are whole by them."""
        self._input += data
        try:
            self._read_frames()
        except _Fault as fault:
            self.end = f"the server is not a MISO node: {fault}"
        if self._unacknowledged > _WINDOW // 4:
            self._frame(_WINDOW_UPDATE, 0, 0, _NUMBER.pack(self._unacknowledged))
            self._frame(_WINDOW_UPDATE, 0, _STREAM, _NUMBER.pack(self._unacknowledged))
            self._unacknowledged = 0
        return self._messages()

    def _read_frames(self) -> None:
        received = self._input
        start = 0
        while len(received) - start >= _FRAME.size:
            high, low, kind, flags, stream = _FRAME.unpack_from(received, start)
            length = high << 16 | low
            if not self._is_greeted and kind != _SETTINGS:
                raise _Fault("it does not speak HTTP/2")
            if length > _LARGEST_FRAME:
                raise _Fault(f"it sent an oversized HTTP/2 frame of {length} bytes")
            end = start + _FRAME.size + length
            if len(received) < end:
                break
            self._is_greeted = True
            if self._block is not None and kind != _CONTINUATION:
                raise _Fault("it sent an incomplete header block")
            handler = self._handlers.get(kind)
            if handler is not None:  # there may be others, to be passed over
                handler(flags, stream, bytes(received[start + _FRAME.size : end]))
            start = end
        del received[:start]

    def _data(self, flags: int, _stream: int, payload: bytes) -> None:
        self._unacknowledged += len(payload)
        self._received += _unpadded(flags, payload) if flags & _PADDED else payload
        if flags & _END_STREAM:
            self._ends_stream = True
            self._ended()

    def _header_block(self, flags: int, _stream: int, payload: bytes) -> None:
        block = _unpadded(flags, payload)
        if flags & _PRIORITY:
            block = block[5:]
        self._block = bytearray()
        self._ends_stream = bool(flags & _END_STREAM)
        self._continuation(flags, _stream, block)

    def _continuation(self, flags: int, _stream: int, payload: bytes) -> None:
        if self._block is None or len(self._block) > _LARGEST_FRAME * 4:
            raise _Fault("it sent a malformed or oversized header block")
        self._block += payload
        if not flags & _END_HEADERS:
            return
        block, self._block = bytes(self._block), None
        self._headers.append(block)
        if self._ends_stream or (len(self._headers) == 1 and block[:1] != _STATUS_200):
            self._ended()

    def _ended(self) -> None:
        """Reads from the headers why, unless they only are written in an unusual way."""
        from hpack import Decoder, HPACKError  # seldom wanted, and slow to import

        decoder = Decoder()
        headers: dict[str, str] = {}
        try:
            for block in self._headers:
                headers.update((str(name), str(value)) for name, value in decoder.decode(block))
        except HPACKError as error:
            raise _Fault(f"it sent headers that cannot be decoded: {error}") from error
        status = headers.get(":status")
        if status != "200":
            self.end = f"the server is not a MISO node: it responded with HTTP {status}"
        elif self._ends_stream or "grpc-status" in headers:
            code = headers.get("grpc-status", "")
            self.end, self.is_refused = closing_status(
                int(code) if code.isdecimal() else -1, unquote(headers.get("grpc-message", ""))
            )

    def _reset(self, _flags: int, _stream: int, payload: bytes) -> None:
        self.end = self.end or f"the node ended the stream (error {_number(payload)})"

    def _settings(self, flags: int, _stream: int, payload: bytes) -> None:
        if flags & _ACK:
            return
        for name, value in _SETTING.iter_unpack(payload[: len(payload) // 6 * 6]):
            if name == _INITIAL_WINDOW_SIZE:
                self._stream_room += value - self._peer_window
                self._peer_window = value
            elif name == _MAX_FRAME_SIZE:
                self._peer_frame = max(value, _LARGEST_FRAME)
        self._frame(_SETTINGS, _ACK, 0, b"")
        self._flush()

    def _pinged(self, flags: int, _stream: int, payload: bytes) -> None:
        if not flags & _ACK:
            self._frame(_PING, _ACK, 0, payload)

    def _goaway(self, _flags: int, _stream: int, payload: bytes) -> None:
        """Where it is no error, this stream goes on to its end."""
        error = _number(payload[4:])
        if error or _number(payload) < _STREAM:
            self.end = self.end or f"the node ended the connection (error {error})"

    def _window_update(self, _flags: int, stream: int, payload: bytes) -> None:
        more = _number(payload) & _LARGEST_WINDOW
        if stream:
            self._stream_room += more
        else:
            self._connection_room += more
        self._flush()

    def _messages(self) -> list[bytes]:
        messages = []
        received = self._received
        start = 0
        while len(received) - start >= _PREFIX.size:
            compressed, length = _PREFIX.unpack_from(received, start)
            if compressed or length > MAX_MESSAGE_BYTES:
                self.end = f"the node sent a compressed or oversized message ({length} bytes)"
                break
            end = start + _PREFIX.size + length
            if len(received) < end:
                break
            messages.append(bytes(received[start + _PREFIX.size : end]))
            start = end
        del received[:start]
        return messages

    def _flush(self) -> None:
        """Sends as much as the other side has room for."""
        sent = 0
        while sent < len(self._unsent):
            room = min(self._connection_room, self._stream_room, self._peer_frame)
            if room <= 0:
                break
            piece = bytes(self._unsent[sent : sent + room])
            self._take_room(len(piece))
            self._frame(_DATA, 0, _STREAM, piece)
            sent += len(piece)
        del self._unsent[:sent]
        if self._is_closing and not self._is_closed and not self._unsent:
            self._is_closed = True
            self._frame(_DATA, _END_STREAM, _STREAM, b"")

    def _take_room(self, size: int) -> None:
        self._connection_room -= size
        self._stream_room -= size

    def _frame(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        length = len(payload)
        self._output.append(
            _FRAME.pack(length >> 16, length & 0xFFFF, kind, flags, stream) + payload
        )


def _text(text: str) -> bytes:
    """A string of HPACK (RFC 7541, 5.2), not compressed."""
    data = text.encode()
    length = len(data)
    if length < 127:
        return bytes([length]) + data
    length -= 127
    digits = [127]
    while length >= 128:
        digits.append(length % 128 + 128)
        length //= 128
    return bytes([*digits, length]) + data


def _unpadded(flags: int, payload: bytes) -> bytes:
    if not flags & _PADDED:
        return payload
    if not payload or payload[0] >= len(payload):
        raise _Fault("it sent an HTTP/2 frame with invalid padding")
    return payload[1 : len(payload) - payload[0]]


def _number(payload: bytes) -> int:
    if len(payload) < _NUMBER.size:
        raise _Fault("it sent a truncated HTTP/2 frame")
    number: int = _NUMBER.unpack_from(payload)[0]
    return number


def closing_status(code: int, message: str) -> tuple[str, bool]:
    """Returns why a stream ended with a gRPC status, and whether the node rejects this client."""
    name = _STATUS[code] if 0 <= code < len(_STATUS) else "without a status"
    if name == "UNIMPLEMENTED":
        message = "the server does not offer sessions; check that it is a MISO node, and upgrade it"
    elif not message:
        message = "the node ended the stream" + ("" if name == "OK" else f" ({name})")
    return message, name in ("PERMISSION_DENIED", "UNAUTHENTICATED")
