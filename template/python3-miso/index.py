"""The process that the watchdog starts: an HTTP server that passes requests to the handler."""

from __future__ import annotations

import json
import os
import re
import signal
import socket
import sys
import threading
import time
import traceback
import uuid
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, is_dataclass
from http.client import HTTPConnection, responses
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit
from wsgiref.headers import Headers

from waitress.server import create_server

import miso

THREADS = 100
WAITING_CONNECTIONS = 1_000
DEFAULT_MAX_BODY_BYTES = 32 << 20

# Seconds that a request waits for the daemon. Shorter than exec_timeout, so that the caller gets
# a 503 with the reason.
DAEMON_TIMEOUT = 15.0

STEP = 0.1
UNREGISTERING_TIME = 3.0

StartResponse = Callable[[str, list[tuple[str, str]]], Any]


@dataclass(frozen=True)
class Event:
    """The handler's first argument: the request."""

    body: bytes
    #: Header names are case-insensitive.
    headers: Headers
    method: str
    query: Mapping[str, str]
    #: Percent-decoded as UTF-8.
    path: str


@dataclass(frozen=True)
class Context:
    """The handler's second argument."""

    #: The function's default object.
    stateful_object: miso.StatefulObject
    #: The client, which opens other objects.
    miso: miso.Miso
    hostname: str


class Application:
    """The WSGI application that calls the function's handler."""

    def __init__(self, handle: Callable[[Event, Context], Any], context: Context) -> None:
        self._handle = handle
        self._context = context
        #: The path of the function's own request, which stays open until the shutdown completes.
        self.shutdown_path = f"/{uuid.uuid4()}"
        self.has_shut_down = threading.Event()

    def __call__(self, environ: dict[str, Any], start_response: StartResponse) -> Iterable[bytes]:
        if environ["PATH_INFO"] == self.shutdown_path:
            self.has_shut_down.wait()
            status, headers, body = response(None)
        else:
            status, headers, body = self._answer(environ)
        reason = responses.get(status, "Unknown")
        headers["Content-Length"] = str(len(body))
        start_response(f"{status} {reason}", headers.items())
        return [body]

    def _answer(self, environ: dict[str, Any]) -> tuple[int, Headers, bytes]:
        try:
            return response(self._handle(event(environ), self._context))
        except miso.Unavailable as error:
            print(error, file=sys.stderr)
            return 503, Headers(), b"the function's state cannot be reached\n"
        except Exception:
            traceback.print_exc()
            return 500, Headers(), b"the function failed\n"


def event(environ: dict[str, Any]) -> Event:
    names = {name: name.removeprefix("HTTP_").replace("_", "-").title() for name in environ}
    headers = Headers(
        [
            (names[name], decode(text))
            for name, text in environ.items()
            if name.startswith("HTTP_") or name in ("CONTENT_TYPE", "CONTENT_LENGTH")
        ]
    )
    return Event(
        body=environ["wsgi.input"].read(),
        headers=headers,
        method=environ["REQUEST_METHOD"],
        query=dict(parse_qsl(environ.get("QUERY_STRING", ""), keep_blank_values=True)),
        path=decode(environ["PATH_INFO"]),
    )


def decode(text: str) -> str:
    """Decodes a WSGI string (one character per byte) as UTF-8, or as Latin-1 if that fails."""
    try:
        return text.encode("latin-1").decode()
    except UnicodeDecodeError:
        return text


def encode(text: str) -> str:
    """Returns the WSGI string for the UTF-8 bytes of the text."""
    return text.encode().decode("latin-1")


def response(result: Any) -> tuple[int, Headers, bytes]:
    """Converts a handler's result to a status, headers and a body.

    The result is ``None``, a body, a tuple of body, status and headers, or a dict with ``body``,
    ``statusCode`` and ``headers``.
    """
    if isinstance(result, tuple):
        result = dict(zip(("body", "statusCode", "headers"), result, strict=False))
    # The SDK's map values and results are dicts too, but they are meant as the body.
    if not isinstance(result, dict) or isinstance(result, miso.MapValue) or is_dataclass(result):
        result = {"body": result}
    body = result.get("body")
    given = dict(result.get("headers", {}))
    headers = Headers([(name, encode(str(text))) for name, text in given.items()])
    if isinstance(body, (dict, list)):
        body = json.dumps(body)
        headers.setdefault("Content-Type", "application/json")
    if not isinstance(body, bytes):
        body = ("" if body is None else str(body)).encode()
    return int(result.get("statusCode", 200)), headers, body


def function_name(environment: Mapping[str, str], host: str) -> str:
    """Returns the function's name from a variable, or else from the host name.

    On Kubernetes, the host name is the pod's name, which ends with a template hash and five random
    characters. On faasd, it is the function's name. Instances with the same name share their state.
    """
    for variable in ("MISO_FUNCTION_NAME", "OPENFAAS_NAME", "K_SERVICE"):
        if environment.get(variable, "").strip():
            return environment[variable]
    if "KUBERNETES_SERVICE_HOST" not in environment:
        if not re.fullmatch("[0-9a-f]{12}", host):  # the ID of an unnamed container
            return host
    elif len(host) < 63:  # Kubernetes truncates pod names to this length
        pod = re.fullmatch("(.+)-[a-z0-9]+-[a-z0-9]{5}", host)
        if pod:
            return pod[1]
    raise SystemExit(
        f"cannot derive the function's name from the host name '{host}'; set MISO_FUNCTION_NAME"
    )


def max_body_bytes(environment: Mapping[str, str]) -> int:
    text = environment.get("MAX_BODY_BYTES", "").strip() or str(DEFAULT_MAX_BODY_BYTES)
    if not re.fullmatch("[0-9]{1,9}", text):
        raise SystemExit(f"MAX_BODY_BYTES must be a number from 0 to 999999999, not '{text}'")
    return int(text)


def shut_down(server: Any, application: Application, node: miso.Miso, watchdog: int) -> None:
    """Shuts the function down in step with the watchdog.

    The watchdog forwards SIGTERM immediately, accepts requests for another
    ``healthcheck_interval``, and exits after the last response, which stops the container. The
    function therefore keeps serving until the watchdog closes its port. It also holds one request
    to itself open, which keeps the container alive until it has unregistered from the daemon.
    """

    def hold_watchdog() -> None:
        try:
            connection = HTTPConnection("127.0.0.1", watchdog)
            connection.request("GET", application.shutdown_path)
            connection.getresponse().read()
        except OSError as error:
            print(
                "cannot reach the watchdog, so the container may stop before the shutdown"
                f" completes: {error}",
                file=sys.stderr,
            )

    def is_watchdog_open() -> bool:
        try:
            socket.create_connection(("127.0.0.1", watchdog), timeout=1).close()
        except OSError:
            return False
        return True

    def in_flight() -> int:
        channels = list(server.active_channels.values())
        return sum(bool(channel.request or channel.requests) for channel in channels)

    own = threading.Thread(target=hold_watchdog)
    own.start()
    while is_watchdog_open():
        time.sleep(STEP)
    time.sleep(STEP)  # give the last accepted request time to arrive
    while in_flight() > own.is_alive():
        time.sleep(STEP)
    unregistering = threading.Thread(target=unregister, args=(node,), daemon=True)
    unregistering.start()
    unregistering.join(UNREGISTERING_TIME)
    node.close()
    application.has_shut_down.set()
    own.join()
    os._exit(0)


def unregister(node: miso.Miso) -> None:
    try:
        node.stateful_object().unregister()
    except miso.MisoError as error:
        print(
            "cannot unregister from the MISO daemon; the registration will expire instead:"
            f" {error}",
            file=sys.stderr,
        )


def main() -> None:
    environment = os.environ
    upstream = urlsplit(environment.get("upstream_url", "http://127.0.0.1:8082"))
    node = miso.Miso(
        function_name(environment, socket.gethostname()),
        while_away=miso.WhileAway.buffer(10_000, DAEMON_TIMEOUT),
    )
    from function.handler import handle

    context = Context(node.stateful_object(), node, socket.gethostname())
    application = Application(handle, context)
    server = create_server(
        application,
        host=upstream.hostname,
        port=upstream.port,
        threads=THREADS,
        backlog=WAITING_CONNECTIONS,
        connection_limit=WAITING_CONNECTIONS,
        # Waitress already rejects a body of exactly this size.
        max_request_body_size=max_body_bytes(environment) + 1,
        # Pass the gateway's X-Forwarded-* headers to the handler.
        clear_untrusted_proxy_headers=False,
    )
    # The socket now queues connections, so report the function as healthy. With suppress_lock, the
    # watchdog leaves the lock file to the function.
    Path(environment.get("TMPDIR", "/tmp"), ".lock").touch()

    def end(*_: object) -> None:
        watchdog = int(environment.get("port", "8080"))
        threading.Thread(target=shut_down, args=(server, application, node, watchdog)).start()

    signal.signal(signal.SIGTERM, end)
    server.run()


if __name__ == "__main__":
    main()
