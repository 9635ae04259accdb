"""The driver of the conformance kit for this SDK; conformance/README.md tells what it is told.

Without arguments it uses the form for asyncio, with ``--blocking`` the blocking one.
"""

from __future__ import annotations

import asyncio
import base64
import inspect
import json
import math
import queue
import re
import sys
import threading
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from typing import Any, Protocol

import miso
from miso import aio

# A node that is started again takes its time on a busy machine. The runner waits for a minute.
PATIENCE = 50.0
OPTIONS: miso.Options = {
    "connect_timeout": PATIENCE,
    "call_timeout": PATIENCE,
    "while_away": miso.WhileAway.buffer(100_000, PATIENCE),
}
GETTERS = {
    "GCounter": "g_counter",
    "PNCounter": "pn_counter",
    "BoundedCounter": "bounded_counter",
    "GSet": "g_set",
    "ORSet": "or_set",
    "RWSet": "rw_set",
    "MVRegister": "mv_register",
    "LWWRegister": "lww_register",
    "MaxRegister": "max_register",
    "MinRegister": "min_register",
    "EWFlag": "ew_flag",
    "DWFlag": "dw_flag",
    "ORMap": "or_map",
    "SortedSet": "sorted_set",
    "List": "list_",
    "Log": "log",
    "HyperLogLog": "hyper_log_log",
    "Document": "document",
}
WORDS = [
    *("elements", "errors", "large", "daemon", "session"),
    *("watches", "deliveries", "batches", "scans", "expiry", "revision1", "conditions"),
]
DOCUMENT_VERBS: dict[str, Callable[[Any, Any], Any]] = {
    "get": lambda document, path: document.get_at(path),
    "assign": lambda document, value: document.set(value),
    "set": lambda document, given: document.set_at(*given),
    "setDefaultAt": lambda document, given: document.set_default_at(*given),
    "append": lambda document, given: document.append(*given),
    "insert": lambda document, given: document.insert(*given),
    "increment": lambda document, given: document.increment(*given),
    "update": lambda document, members: document.update(lambda old: old | members),
    "updateOrCreate": lambda document, given: document.update(lambda old: old | given[1], given[0]),
}
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
THREADS = 200

Command = dict[str, Any]


class Form(Protocol):
    """One of the two forms of the SDK. Both have the same methods."""

    def connect(self) -> Any: ...

    def run(self, call: Callable[[], Any]) -> Any:
        """Makes a call, and waits for the answer; for all of a scan."""

    def repeat(self, call: Callable[[], Any], times: int) -> list[Any]:
        """Makes a call so often, as many at a time as can be; answers or errors."""

    def follow(self, watch: Any, tell: Callable[[Any], None]) -> None:
        """Tells what a watch tells, in the background."""


class Blocking:
    def connect(self) -> Any:
        return miso.connect(**OPTIONS)

    def run(self, call: Callable[[], Any]) -> Any:
        answer = call()
        return list(answer) if inspect.isgenerator(answer) else answer

    def repeat(self, call: Callable[[], Any], times: int) -> list[Any]:
        def once(_: int) -> Any:
            try:
                return call()
            except miso.MisoError as error:
                return error

        with ThreadPoolExecutor(THREADS) as pool:
            return list(pool.map(once, range(times)))

    def follow(self, watch: Any, tell: Callable[[Any], None]) -> None:
        def told() -> None:
            for value in watch:
                tell(value)

        threading.Thread(target=told, daemon=True).start()


class Looped:
    def __init__(self) -> None:
        self._loop = asyncio.new_event_loop()
        self._tasks: set[Any] = set()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def connect(self) -> Any:
        return self.run(lambda: aio.connect(**OPTIONS))

    def run(self, call: Callable[[], Any]) -> Any:
        async def made() -> Any:
            answer = call()
            if inspect.isasyncgen(answer):
                return [element async for element in answer]
            return await answer if hasattr(answer, "__await__") else answer

        return asyncio.run_coroutine_threadsafe(made(), self._loop).result()

    def repeat(self, call: Callable[[], Any], times: int) -> list[Any]:
        async def made() -> list[Any]:
            return await asyncio.gather(*(call() for _ in range(times)), return_exceptions=True)

        return asyncio.run_coroutine_threadsafe(made(), self._loop).result()

    def follow(self, watch: Any, tell: Callable[[Any], None]) -> None:
        async def told() -> None:
            async for value in watch:
                tell(value)

        self._tasks.add(asyncio.run_coroutine_threadsafe(told(), self._loop))


class Driver:
    def __init__(self, form: Form) -> None:
        self._form = form
        self._miso = form.connect()
        self._watches: dict[int, Any] = {}
        self._leases: dict[tuple[str, str], list[Any]] = {}
        self._printing = threading.Lock()
        self._later: list[Callable[[], None]] = []

    def serve(self, lines: Iterable[str]) -> None:
        supports = [*GETTERS, *WORDS]
        self._print({"driver": f"Python SDK {miso.__version__}", "supports": supports})
        for line in lines:
            command = json.loads(line)
            answer: dict[str, Any] = {"id": command["id"]}
            try:
                answer["answer"] = self._perform(command)
            except miso.MisoError as error:
                answer["error"] = {"kind": type(error).__name__, "message": str(error)}
                if isinstance(error, miso.InvalidRequest):
                    answer["error"]["field"] = error.field
                if isinstance(error, miso.ConditionFailed):
                    answer["error"] |= {"condition": error.condition, "name": error.name}
            self._print(answer)
            while self._later:
                self._later.pop()()

    def _print(self, line: Command) -> None:
        with self._printing:
            print(json.dumps(line), flush=True)

    def _perform(self, command: Command) -> Any:
        target = self._miso.stateful_object(command.get("object") or "")
        if "lasting" in command:
            target = target.with_ttl(command["lasting"] / 1000)
        if "deliver" not in command:
            return self._perform_on(target, command)
        wanted = command["deliver"]
        delivery = target.delivery(wanted.get("nodes"), wanted["timeoutMs"] / 1000)
        self._perform_on(delivery, command)
        report = self._form.run(delivery.report)
        return {"enough": report.enough, **nodes(report)}

    def _perform_on(self, target: Any, command: Command) -> Any:
        special = getattr(self, f"_{command['do']}", None)
        if special is not None:
            return special(target, command)
        if "times" in command:
            told = self._form.repeat(lambda: self._call(target, command), command["times"])
            return Counter(outcome(each) for each in told)
        return to_json(self._form.run(lambda: self._call(target, command)))

    def _call(self, target: Any, command: Command) -> Any:
        """Of an object, a delivery or a batch."""
        verb: str = command["do"]
        if verb == "scan":
            return scanned(located(target, command), from_json(command["value"]))
        if verb.startswith("require"):
            expected = [from_json(command["value"])] if "value" in command else []
            getattr(target, snake_case(verb))(located(target, command), *expected)
            return None
        if command["type"] == "Document" and verb in DOCUMENT_VERBS:
            return DOCUMENT_VERBS[verb](located(target, command), from_json(command["value"]))
        if verb == "version":
            verb = "versioned"
        if verb == "read":
            verb = "count" if command["type"] == "HyperLogLog" else "value"
        method = getattr(located(target, command), snake_case(verb))
        if command["type"] == "SortedSet" and verb in ("put", "add"):
            return method(*from_json(command["value"]))
        if verb in ("expireAfter", "getAndRenew"):
            return method(command["value"] / 1000)
        if verb == "expireAt":
            return method(EPOCH + timedelta(milliseconds=command["value"]))
        if verb == "transfer":
            return method(command["to"], from_json(command["value"]))
        return method(from_json(command["value"])) if "value" in command else method()

    def _delete(self, target: Any, command: Command) -> Any:
        return self._form.run(lambda: target.delete_crdt(command["name"]))

    def _deleteObject(self, target: Any, _: Command) -> Any:  # noqa: N802
        return self._form.run(target.delete)

    def _expireObject(self, target: Any, command: Command) -> Any:  # noqa: N802
        return self._form.run(lambda: target.expire_after(command["value"] / 1000))

    def _list(self, target: Any, _: Command) -> Any:
        entries = self._form.run(target.list)
        return [{"name": entry.name, "type": entry.type} for entry in entries]

    def _sync(self, target: Any, command: Command) -> Any:
        return nodes(self._form.run(lambda: target.sync(command["timeoutMs"] / 1000)))

    def _scanNames(self, target: Any, command: Command) -> Any:  # noqa: N802
        return self._form.run(lambda: target.scan_names(command["value"]))

    def _scanObjects(self, _target: Any, command: Command) -> Any:  # noqa: N802
        return self._form.run(lambda: self._miso.scan_objects(command["value"]))

    def _batch(self, target: Any, command: Command) -> Any:
        batch = target.batch()
        outcomes = [self._call(batch, operation) for operation in command["operations"]]
        if "once" in command:
            batch.once(command["once"]["id"], command["once"]["ttlMs"] / 1000)
        if "lock" in command:
            batch.require_held(self._lease_of(command))
        self._form.run(batch.apply)
        return [None if each is None else to_json(each.result()) for each in outcomes]

    def _acquire(self, target: Any, command: Command) -> Any:
        lock = target.lock(command["lock"])
        lease = self._form.run(lambda: lock.try_acquire(command["value"] / 1000))
        if lease is None:
            return None
        leases = self._leases.setdefault((command["object"], command["lock"]), [])
        leases.append(lease)
        return 1 + sum(each.token < lease.token for each in leases)

    def _renew(self, _target: Any, command: Command) -> Any:
        return self._form.run(lambda: self._lease_of(command).renew(command["value"] / 1000))

    def _release(self, _target: Any, command: Command) -> Any:
        return self._form.run(self._lease_of(command).release)

    def _lease_of(self, command: Command) -> Any:
        return self._leases[command["object"], command["lock"]][command["lease"] - 1]

    def _watch(self, target: Any, command: Command) -> None:
        number = command["watch"]

        def complete() -> None:
            self._print({"watch": number, "complete": True})

        def tell(value: Any) -> None:
            told = {"watch": number}
            if isinstance(value, miso.Change):
                told |= {"name": value.name, "type": value.type}
                told |= {"deleted": True} if value.deleted else {"value": to_json(value.value)}
            else:
                told |= {"name": command["name"], "type": command["type"], "value": to_json(value)}
            self._print(told)

        def begin() -> Any:
            if "type" in command:
                return located(target, command).watch(complete)
            return target.watch(command.get("prefix", ""), complete)

        watch = self._watches[number] = self._form.run(begin)
        self._later.append(lambda: self._form.follow(watch, tell))

    def _unwatch(self, _target: Any, command: Command) -> None:
        self._form.run(self._watches.pop(command["watch"]).close)


def located(target: Any, command: Command) -> Any:
    """The CRDT that a command names, also one under keys of maps."""
    if "maxLength" in command:
        return target.log(command["name"], command["maxLength"])
    found = getattr(target, GETTERS[command["type"]])(command["name"])
    for field in command.get("at", ()):
        found = getattr(found, GETTERS[field["type"]])(from_json(field["key"]))
    return found


def scanned(crdt: Any, options: dict[str, Any]) -> Any:
    """Starts a scan of a collection, or of the keys of a map."""
    scan = crdt.scan_keys if hasattr(crdt, "scan_keys") else crdt.scan
    return scan(
        **{"from_" if name == "from" else snake_case(name): options[name] for name in options}
    )


def snake_case(name: str) -> str:
    return re.sub("([A-Z])", r"_\1", name).lower()


def outcome(told: Any) -> str:
    if isinstance(told, BaseException) and not isinstance(told, miso.MisoError):
        raise told
    return type(told).__name__ if isinstance(told, miso.MisoError) else "done"


def nodes(result: miso.SyncResult | miso.DeliveryReport) -> dict[str, Any]:
    return {
        part: [{"name": node.name, "nodeId": node.node_id} for node in getattr(result, part)]
        for part in ("acknowledged", "missing", "unreachable")
    }


def from_json(value: Any) -> Any:
    if isinstance(value, list):
        return [from_json(item) for item in value]
    if not isinstance(value, dict):
        return value
    if "$bytes" in value:
        return base64.b64decode(value["$bytes"])
    if "$int64" in value:
        return int(value["$int64"])
    if "$double" in value:
        return float(value["$double"])
    return {name: from_json(member) for name, member in value.items()}


def to_json(value: Any) -> Any:
    if isinstance(value, bytes):
        return {"$bytes": base64.b64encode(value).decode()}
    if isinstance(value, int) and abs(value) > 2**53:
        return {"$int64": str(value)}
    if isinstance(value, float) and not math.isfinite(value):
        return {"$double": str(value).replace("nan", "NaN").replace("inf", "Infinity")}
    if isinstance(value, datetime):
        return (value - EPOCH) // timedelta(milliseconds=1)
    if isinstance(value, timedelta):
        return value // timedelta(milliseconds=1)
    if isinstance(value, miso.Versioned):
        return value.version
    if isinstance(value, miso.LogEntry):
        return to_json(value.value)
    if isinstance(value, (list, tuple, miso.MapValue)):  # the kit expects the keys of a map
        return [to_json(item) for item in value]
    if isinstance(value, dict):
        return {name: to_json(member) for name, member in value.items()}
    return value


def main() -> None:
    """Ends with the standard input, even where a command is under way."""
    driver = Driver(Blocking() if "--blocking" in sys.argv else Looped())
    lines: queue.SimpleQueue[str] = queue.SimpleQueue()
    threading.Thread(target=driver.serve, args=(iter(lines.get, None),), daemon=True).start()
    for line in sys.stdin:
        lines.put(line)


if __name__ == "__main__":
    main()
