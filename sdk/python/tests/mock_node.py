"""Serves the node model on local sockets: gRPC, and a direct connection over TCP or Unix."""

from __future__ import annotations

import socket
import struct
import threading
from collections.abc import Callable
from contextlib import suppress

from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import DataReceived, StreamEnded
from model import NodeModel

from miso._wire import session_pb2 as wire

GREETING = b"MISO greeting of the node"
TICKET = b"ticket"


def framed(frame: wire.ServerFrame) -> bytes:
    return struct.pack(">I", frame.ByteSize()) + frame.SerializeToString()


class MockNode:
    """Redirects every client that accepts a redirect."""

    def __init__(self) -> None:
        self.model = NodeModel()
        #: The transport and the Hello of each stream, in order.
        self.hellos: list[tuple[str, wire.Hello]] = []
        #: Can replace the responses to a frame of a direct connection; None closes the connection.
        self.intercept: Callable[[wire.ClientFrame, bytes], bytes | None] = lambda _, data: data
        #: Set when a client has shut down the output of a direct connection.
        self.half_closed = threading.Event()
        self._sockets: list[socket.socket] = []
        self.port = self.listen(self._serve_grpc)
        direct_port = self.listen(lambda connection: self.serve_direct(connection, "tcp"))
        self.redirect = wire.Redirect(port=direct_port, greeting=GREETING, ticket=TICKET)

    @property
    def transports(self) -> list[str]:
        return [transport for transport, _ in self.hellos]

    def listen(self, serve: Callable[[socket.socket], object], path: str = "") -> int:
        """Serves a Unix socket, or else a free TCP port, which it returns."""
        family, address = (socket.AF_UNIX, path) if path else (socket.AF_INET, ("127.0.0.1", 0))
        server = socket.create_server(address, family=family)
        self._sockets.append(server)

        def run(connection: socket.socket) -> None:
            with connection, suppress(OSError):  # the client or the test closed the connection
                serve(connection)

        def accept() -> None:
            with suppress(OSError):  # the test closed the listener
                while True:
                    connection, _ = server.accept()
                    threading.Thread(target=run, args=(connection,), daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        return 0 if path else server.getsockname()[1]

    def close(self) -> None:
        for server in self._sockets:
            with server, suppress(OSError):  # only Linux can shut down a listener
                server.shutdown(socket.SHUT_RDWR)

    def serve_direct(self, connection: socket.socket, transport: str) -> None:
        self.direct_connection = connection
        connection.sendall(GREETING)
        stream = self.model.stream()
        with connection.makefile("rb") as reader:
            assert reader.read(len(TICKET)) == TICKET
            while prefix := reader.read(4):
                frame = wire.ClientFrame.FromString(reader.read(int.from_bytes(prefix, "big")))
                if frame.HasField("hello"):
                    self.hellos.append((transport, frame.hello))
                response = self.intercept(frame, b"".join(map(framed, stream.take(frame))))
                if response is None:
                    return
                connection.sendall(response)
        self.half_closed.set()

    def _serve_grpc(self, connection: socket.socket) -> None:
        http = H2Connection(H2Configuration(client_side=False))
        http.initiate_connection()
        stream, pending = self.model.stream(), b""
        while data := connection.recv(1 << 16):
            events = http.receive_data(data)
            pending += b"".join(each.data for each in events if isinstance(each, DataReceived))
            while pending and len(pending) >= (end := 5 + int.from_bytes(pending[1:5], "big")):
                frame, pending = wire.ClientFrame.FromString(pending[5:end]), pending[end:]
                if frame.HasField("hello"):
                    self.hellos.append(("grpc", frame.hello))
                    http.send_headers(1, [(":status", "200")])
                if frame.hello.dialled_port:
                    http.send_data(1, b"\0" + framed(wire.ServerFrame(redirect=self.redirect)))
                    http.send_headers(1, [("grpc-status", "0")], end_stream=True)
                else:
                    for response in stream.take(frame):
                        http.send_data(1, b"\0" + framed(response))
            connection.sendall(http.data_to_send())
            if any(isinstance(each, StreamEnded) for each in events):
                return
