"""Conditional writes over HTTP, which a node relays to the primary like those of the SDKs."""

import http.client
import json
import random
from collections.abc import Callable
from typing import Any

KINDS = ("equal", "version", "once")

# The ids of `once` that are in use at one time. Few enough that most of them are repeated.
CONCURRENT_IDS = 3
ONCE_TTL_MS = 86_400_000

# Takes the checker's command, the call and the expected value, and returns the call's result.
Record = Callable[[str, Callable[[], str], str], str]


class RefusedError(Exception):
    """The node has replied that the command had no effect."""


class UnexpectedError(Exception):
    """The node has replied with an error that no fault should cause."""


class HttpConnection:
    """A connection of one function. Each key is an object."""

    def __init__(self, host: str, function: str, timeout_seconds: float) -> None:
        self._http = http.client.HTTPConnection(host, 5001, timeout_seconds)
        self._function = function
        # Like AUTH, this waits for a node that accepts connections while it is still starting.
        try:
            self._http.request("GET", "/v1/no-such-route")
            self._http.getresponse().read()
        except http.client.HTTPException as error:
            raise ConnectionError("the node has closed the connection") from error

    def operate(self, key: str, value: str, replies: int, record: Record) -> None:
        """Makes one conditional write of the key's kind."""
        if key.startswith("once"):
            invocation = str(replies // CONCURRENT_IDS + random.randrange(CONCURRENT_IDS))
            once = {"once": {"id": invocation, "ttlMs": ONCE_TTL_MS}}
            record("once", lambda: self._write(f"{key}/PNCounter/n/add", once), invocation)
            return
        # The read is not recorded: with a manual primary, it comes from the node's own copy.
        body, tag = self._call("GET", f"{key}/LWWRegister/r", None, {})
        seen = body["value"] or ""
        if key.startswith("version"):
            path, headers = f"{key}/LWWRegister/r/assign", {"If-Match": tag}
            record("exec", lambda: self._write(path, {"value": value}, headers), seen)
        else:
            condition = {"op": "requireEqual", "value": seen} if seen else {"op": "requireAbsent"}
            steps = [condition, {"op": "assign", "value": value}]
            batch = {"operations": [{"type": "LWWRegister", "name": "r", **each} for each in steps]}
            record("cas", lambda: self._write(f"{key}/batch", batch), seen)

    def _write(self, path: str, body: object, headers: dict[str, str] | None = None) -> str:
        """Returns the write's value or "OK", and the empty string if its condition has failed."""
        reply, _ = self._call("POST", path, json.dumps(body), headers or {})
        return "" if reply.get("status") == 412 else str(reply.get("value", "OK"))

    def _call(
        self, method: str, path: str, body: str | None, headers: dict[str, str]
    ) -> tuple[Any, str]:
        try:
            self._http.request(method, f"/v1/{self._function}/{path}", body, headers)
            response = self._http.getresponse()
            reply = json.load(response)
        except http.client.HTTPException as error:
            raise ConnectionError("the node has closed the connection") from error
        if response.status in (200, 412):
            return reply, response.getheader("ETag", "")
        if response.status not in (500, 503):
            raise UnexpectedError(reply)
        if reply.get("applied") is False:
            raise RefusedError(reply)
        raise ConnectionError(f"the outcome is unknown: {reply}")

    def close(self) -> None:
        """Closes the connection."""
        self._http.close()
