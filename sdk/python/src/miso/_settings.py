"""What a session is told: arguments first, then the environment."""

from __future__ import annotations

import os
import re
import socket
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Literal, TypedDict

from ._durations import Duration, seconds_of
from .errors import InvalidRequest

_HOST_NAME = re.compile(r"[^\s:/?#@,%\[\]]+")
_MOST_TOKEN = 64 << 10


@dataclass(frozen=True)
class WhileAway:
    """The policy for operations that are called while there is no connection to the node."""

    #: The maximum number of operations in the offline queue.
    operations: int
    #: How long each operation may wait, in seconds.
    time: float
    #: Whether queued operations fail as soon as a connection attempt fails.
    until_refused: bool = False

    def __post_init__(self) -> None:
        object.__setattr__(self, "time", seconds_of("time", self.time))
        for field, number in (("operations", self.operations), ("time", self.time)):
            if not number >= 0:
                raise InvalidRequest(field, f"{field} must not be negative, but is {number}")

    @classmethod
    def fail_fast(cls) -> WhileAway:
        """Operations raise ``Unavailable`` immediately."""
        return cls(0, 0.0, until_refused=True)

    @classmethod
    def buffer(cls, operations: int, time: Duration) -> WhileAway:
        """Operations are queued across failed connection attempts, and then sent in order.

        :param operations: the maximum size of the queue; further operations raise ``Unavailable``
        :param time: how long each operation may wait, in seconds or as a ``timedelta``
        """
        return cls(operations, seconds_of("time", time))


@dataclass(frozen=True)
class Settings:
    """Times are in seconds."""

    function: str
    host: str
    port: int
    node_name: str
    replica_id: str
    connect_timeout: float
    call_timeout: float
    while_away: WhileAway
    resume: bool
    unanswered: int
    waiting: int
    token_file: str = ""
    #: Empty for the node's setting.
    restore_mode: str = ""

    @property
    def address(self) -> str:
        return _address(self.host, self.port)

    @property
    def authority(self) -> str:
        """What HTTP has for the address, where neither a zone nor every name may stand."""
        host = self.host.partition("%")[0]
        return _address(host if re.fullmatch(r"[\w.:-]+", host, re.ASCII) else "node", self.port)


class Options(TypedDict, total=False):
    """The keyword arguments of ``connect()`` and ``Miso()``.

    An argument overrides its environment variable. Timeouts are seconds or a ``timedelta``.
    """

    #: The address of the daemon. Default: ``MISO_HOST_IP``, or 127.0.0.1.
    host: str
    #: The port of the daemon. Default: ``MISO_HOST_PORT``, or 5001.
    port: int
    #: A label for the registration of this instance. Default: ``MISO_NODE_NAME``.
    node_name: str
    #: Names this instance in registrations, and has no other effect. Default:
    #: ``MISO_REPLICA_ID``, or the host name.
    replica_id: str
    #: The file with the function's token, if the node requires one. It is read on every connection
    #: attempt, so a new token needs no restart. Default: ``MISO_TOKEN_FILE``.
    token_file: str | os.PathLike[str]
    #: Which peers the node asks before this client's first operation on a name. Default:
    #: ``MISO_RESTORE_MODE``, or the node's setting.
    restore_mode: Literal["near", "reads", "never", "always"]
    #: How long ``connect()`` tries, and how long a call waits for a connection. Default: 5 s.
    connect_timeout: Duration
    #: How long a call may take. Default: 10 s.
    call_timeout: Duration
    #: The policy for operations that are called while there is no connection.
    while_away: WhileAway
    #: Whether the session is resumed after a lost connection. Default: True.
    resume: bool
    #: How many operations may be in flight (sent, without a response yet). The node may allow
    #: fewer. Default: 4,096.
    max_in_flight: int
    #: How many operations may wait to be sent. Further ones raise ``Unavailable`` immediately.
    #: Default: 100,000.
    max_queued: int
    #: Alias of ``max_in_flight``.
    unanswered: int
    #: Alias of ``max_queued``.
    waiting: int


def settings(function: str | None, options: Options) -> Settings:
    unknown = set(options) - set(Options.__annotations__)
    if unknown:
        raise TypeError(f"unknown option {sorted(unknown)[0]!r}; see miso.Options")
    port = options.get("port")
    connect_timeout = _timeout("connect_timeout", options.get("connect_timeout", 5.0))
    waiting = _limit(options, "max_queued", "waiting", 100_000)
    while_away = _while_away(options.get("while_away"))
    restore_mode = options.get("restore_mode")
    token_file = os.fspath(options.get("token_file") or "")

    def chosen(given: str | None, variable: str, otherwise: str = "") -> str:
        return well_formed(variable, given or os.environ.get(variable, "").strip() or otherwise)

    return Settings(
        function=named("MISO_FUNCTION_NAME", chosen(function, "MISO_FUNCTION_NAME")),
        host=_host(chosen(options.get("host"), "MISO_HOST_IP", "127.0.0.1")),
        port=_port(chosen(None if port is None else str(port), "MISO_HOST_PORT", "5001")),
        node_name=chosen(options.get("node_name"), "MISO_NODE_NAME"),
        replica_id=chosen(options.get("replica_id"), "MISO_REPLICA_ID", socket.gethostname()),
        connect_timeout=connect_timeout,
        call_timeout=_timeout("call_timeout", options.get("call_timeout", 10.0)),
        while_away=while_away or WhileAway(waiting, connect_timeout, until_refused=True),
        resume=options.get("resume", True),
        unanswered=_limit(options, "max_in_flight", "unanswered", 4_096),
        waiting=waiting,
        token_file=_token_file(chosen(token_file, "MISO_TOKEN_FILE")),
        restore_mode=_restore_mode(
            chosen(restore_mode, "MISO_RESTORE_MODE"),
            "restore_mode" if restore_mode else "MISO_RESTORE_MODE",
        ),
    )


def _while_away(given: object) -> WhileAway | None:
    if given is not None and not isinstance(given, WhileAway):
        raise InvalidRequest(
            "while_away",
            f"while_away: must be WhileAway.fail_fast() or WhileAway.buffer(), not {given!r}",
        )
    return given


def _restore_mode(text: str, source: str) -> str:
    if text not in ("", "near", "reads", "never", "always"):
        raise InvalidRequest(
            "MISO_RESTORE_MODE", f"{source}: must be near, reads, never or always, not {text!r}"
        )
    return text


def _timeout(field: str, duration: Duration) -> float:
    return positive(field, seconds_of(field, duration))


def _limit(options: Mapping[str, Any], name: str, alias: str, default: int) -> int:
    if name in options and alias in options and options[name] != options[alias]:
        raise InvalidRequest(
            name, f"{name} and its alias {alias} have different values; pass only {name}"
        )
    used = name if name in options else alias
    limit: int = positive(used, options.get(used, default))
    return limit


def read_token(file: str) -> str:
    """Returns the token in a file; raises InvalidRequest if there is none, or it is exposed."""
    if file.startswith("eyJ"):
        raise _no_token("the value is a token; save it in a file, and pass the path of that file")
    try:
        with open(file, "rb") as opened:
            data = opened.read(_MOST_TOKEN + 1)
        mode = os.stat(file).st_mode
    except (OSError, ValueError) as error:
        raise _no_token(f"cannot read {file}: {error}") from error
    # A token is printable ASCII. Dropping all other bytes removes byte order marks, line breaks and
    # the zero bytes of UTF-16 and UTF-32.
    token = re.sub(rb"[^!-~]", b"", data).decode("ascii")
    if not token or len(data) > _MOST_TOKEN:
        raise _no_token(f"{file} contains no token; create one with 'miso ca function'")
    # The permissions of a file that this process cannot write, such as a mounted secret, are
    # the platform's choice.
    if os.name == "posix" and mode & 0o004 and os.access(file, os.W_OK):
        raise _no_token(f"{file} is readable by all users; run 'chmod 600 {file}'")
    return token


def _token_file(file: str) -> str:
    if file:
        read_token(file)
    return file


def _no_token(message: str) -> InvalidRequest:
    return InvalidRequest("MISO_TOKEN_FILE", f"MISO_TOKEN_FILE: {message}")


def named(field: str, name: str) -> str:
    """Passes on a name, which must not be empty."""
    if name.__class__ is str and name and name.isascii():
        return name
    if not isinstance(name, str):
        raise InvalidRequest(field, f"{field}: expected a str, not {type(name).__name__}")
    if not name:
        raise InvalidRequest(field, f"{field}: must not be empty")
    return well_formed(field, name)


def well_formed(field: str, text: str) -> str:
    """Passes on text that has an encoding."""
    try:
        text.encode()
    except UnicodeEncodeError:
        raise InvalidRequest(
            field, f"{field}: the text contains a lone surrogate, which is not valid Unicode"
        ) from None
    return text


def positive[N: (int, float)](field: str, number: N) -> N:
    """Passes on a number above 0."""
    if not number > 0:
        raise InvalidRequest(field, f"{field} must be greater than 0, not {number}")
    return number


def _address(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def _host(text: str) -> str:
    plain = text[1:-1] if text.startswith("[") and text.endswith("]") else text
    if ":" in plain:
        try:
            socket.inet_pton(socket.AF_INET6, plain.partition("%")[0])
        except OSError:
            plain = ""
    elif plain != text or not _HOST_NAME.fullmatch(plain):
        plain = ""
    if not plain:
        raise InvalidRequest(
            "MISO_HOST_IP",
            f"MISO_HOST_IP: '{text}' is not a host name or an IP address;"
            " set the port separately, in MISO_HOST_PORT",
        )
    return plain


def _port(text: str) -> int:
    if not re.fullmatch(r"[0-9]{1,5}", text) or not 1 <= int(text) <= 65_535:
        raise InvalidRequest(
            "MISO_HOST_PORT", f"MISO_HOST_PORT must be from 1 to 65535, not '{text}'"
        )
    return int(text)
