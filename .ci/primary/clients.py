"""Redis and HTTP clients that record a history of their operations."""

import itertools
import random
import socket
import threading
import time
from collections import Counter
from collections.abc import Callable
from typing import Any

import conditions
from conditions import HttpConnection, RefusedError, UnexpectedError

KINDS = ("lock", "counter", "register", "queue")

# Short histories are quick to check. A key lasts through an outage, because only replies count.
REPLIES_PER_KEY = 400
PAUSE_SECONDS = 0.01
TIMEOUT_SECONDS = 30


class Connection:
    """A connection of one function."""

    def __init__(self, host: str, function: str) -> None:
        self._socket = socket.create_connection((host, 6379), TIMEOUT_SECONDS)
        self._replies = self._socket.makefile("r", newline="\r\n")
        self.call(f"AUTH {function} any")

    def call(self, command: str) -> str:
        """Returns the reply, or its last element. A null reply is the empty string."""
        self._socket.sendall(f"{command}\r\n".encode())
        return self._read()

    def _read(self) -> str:
        kind, text = (line := self._read_line())[0], line[1:]
        if kind == "-":
            raise RefusedError(text) if "LOADING" in text else UnexpectedError(text)
        if kind in "$*" and text == "-1":
            return ""
        if kind == "*":
            return [self._read() for _ in range(int(text))][-1]
        return self._read_line() if kind == "$" else text

    def _read_line(self) -> str:
        line = self._replies.readline()
        if not line.endswith("\r\n"):
            raise ConnectionError("the node has closed the connection")
        return line[:-2]

    def close(self) -> None:
        """Closes the connection."""
        self._replies.close()
        self._socket.close()


class Clients:
    """Two Redis clients and an HTTP client on each node, which all use the same keys."""

    def __init__(self, hosts: list[str], function: str, *, has_conditions: bool = True) -> None:
        self.kinds = KINDS + conditions.KINDS if has_conditions else KINDS
        self.history: list[dict[str, Any]] = []
        self.refusals = 0
        self.unexpected_errors: list[str] = []
        self._function = function
        self._replies: Counter[str] = Counter()
        self._values = itertools.count()
        self._stop = threading.Event()
        clients = [(host, False) for host in hosts * 2]
        clients += [(host, True) for host in hosts if has_conditions]
        self._threads = [
            threading.Thread(target=self._run, args=(*client, random.Random(seed)), daemon=True)
            for seed, client in enumerate(clients)
        ]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        """Waits for the running operations."""
        assert all(thread.is_alive() for thread in self._threads), "a client has failed"
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def _run(self, host: str, is_http: bool, chance: random.Random) -> None:
        while not self._stop.wait(10 * PAUSE_SECONDS):
            try:
                connection = (
                    HttpConnection(host, self._function, TIMEOUT_SECONDS)
                    if is_http
                    else Connection(host, self._function)
                )
            except OSError:
                continue
            try:
                while not self._stop.wait(chance.uniform(0, 2 * PAUSE_SECONDS)):
                    self._operate(connection, chance)
            except RefusedError:
                self.refusals += 1
            except UnexpectedError as error:
                print(f"unexpected error: {error}")
                self.unexpected_errors.append(str(error))
            except TimeoutError:
                raise
            except OSError:
                # The history has the operation as unknown.
                continue
            finally:
                connection.close()

    def _operate(self, connection: Connection | HttpConnection, chance: random.Random) -> None:
        kind = chance.choice(KINDS if isinstance(connection, Connection) else conditions.KINDS)
        key = f"{kind}:{self._replies[kind] // REPLIES_PER_KEY}"
        value = f"v{next(self._values)}"

        def record_call(command: str, call: Callable[[], str], expected: str) -> str:
            operation = {"Key": key, "Command": command, "Value": value, "Expected": expected}
            start = time.monotonic_ns()
            try:
                result = call()
            except OSError, UnexpectedError:
                self.history.append({**operation, "Start": start, "Unknown": True})
                raise
            end = time.monotonic_ns()
            self.history.append({**operation, "Start": start, "End": end, "Result": result})
            self._replies[kind] += 1
            return result

        if isinstance(connection, HttpConnection):
            connection.operate(key, value, self._replies[kind], record_call)
            return

        def record(command: str, line: str, expected: str = "") -> str:
            return record_call(command, lambda: connection.call(line), expected)

        if kind == "lock":
            record(*chance.choice([("setnx", f"SET {key} {value} NX"), ("del", f"DEL {key}")]))
        elif kind == "counter":
            record("incr", f"INCR {key}")
        elif kind == "queue":
            pop = chance.choice([f"LPOP {key}", f"BLPOP {key} 0.05"])
            record(*chance.choice([("push", f"RPUSH {key} {value}"), ("pop", pop)]))
        else:
            connection.call(f"WATCH {key}")
            seen = record("get", f"GET {key}")
            connection.call("MULTI")
            connection.call(f"SET {key} {value}")
            record("exec", "EXEC", seen)
