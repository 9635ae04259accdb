"""The Python client of the everyday experiment: everyday.py miso|redis PORT FUNCTION.

Reads one turn per line of JSON and prints the number of operations that each caller completed.
Turn.java defines the sequence of operations, and ScriptClient.java the messages.
"""

from __future__ import annotations

import asyncio
import json
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import islice
from typing import TypedDict

import redis

import miso
from miso import aio

MODULUS = 2**31 - 1
MULTIPLIER = 48_271


class Turn(TypedDict):
    """The fields of ScriptClient.Request."""

    callers: str
    action: str
    ttlSeconds: int
    prefix: str
    keys: int
    keysPerObject: int
    seeds: list[int]
    millis: int
    inFlight: int
    payload: str


def operations(turn: Turn, random: int) -> Iterator[tuple[int, bool]]:
    """Yields the key of each operation, and whether it is a read."""
    keys, has_reads = turn["keys"], turn["action"] == "READ_OR_ASSIGN"
    while True:
        random = random * MULTIPLIER % MODULUS
        yield random % keys, has_reads and random <= MODULUS // 2


def object_id(turn: Turn, key: int) -> str:
    return f"{turn['prefix']}/{key // turn['keysPerObject']}"


def run_threads(turn: Turn, call: Callable[[int, int, bool], None]) -> list[int]:
    end = time.monotonic() + turn["millis"] / 1000

    def run_caller(caller: int) -> int:
        sequence, completed = operations(turn, turn["seeds"][caller]), 0
        while not completed or time.monotonic() < end:
            call(caller, *next(sequence))
            completed += 1
        return completed

    with ThreadPoolExecutor(len(turn["seeds"])) as threads:
        return list(threads.map(run_caller, range(len(turn["seeds"]))))


class MisoClient:
    """Uses the blocking API, except for the workload with one asyncio task per call in flight."""

    def __init__(self, port: int, function: str) -> None:
        self.port = port
        self.function = function
        self.node = miso.connect(function, host="127.0.0.1", port=port)

    def run(self, turn: Turn) -> list[int]:
        if turn["callers"] == "PIPELINED":
            return [self.pipelined(turn)]
        if turn["callers"] == "TASKS":
            return [asyncio.run(self.tasks(turn))]
        if turn["keys"] == 1 and turn["action"] == "ADD" and not turn["ttlSeconds"]:
            counter = self.node.stateful_object(object_id(turn, 0)).pn_counter("k0")

            def add(_caller: int, _key: int, _is_read: bool) -> None:
                counter.add(1)

            return run_threads(turn, add)
        return run_threads(turn, lambda _caller, key, is_read: self.call(turn, key, is_read))

    def call(self, turn: Turn, key: int, is_read: bool) -> None:
        target = self.node.stateful_object(object_id(turn, key))
        if is_read:
            target.lww_register(f"k{key}", str).value()
            return
        crdts = target.with_ttl(turn["ttlSeconds"]) if turn["ttlSeconds"] else target
        if turn["action"] == "ADD":
            crdts.pn_counter(f"k{key}").add(1)
        else:
            crdts.lww_register(f"k{key}", str).assign(turn["payload"])

    def pipelined(self, turn: Turn) -> int:
        sequence, completed = operations(turn, turn["seeds"][0]), 0
        end = time.monotonic() + turn["millis"] / 1000
        while not completed or time.monotonic() < end:
            with self.node.pipeline() as pipeline:
                outcomes = [
                    pipeline.stateful_object(object_id(turn, key)).pn_counter(f"k{key}").add(1)
                    for key, _ in islice(sequence, turn["inFlight"])
                ]
            completed += len([outcome.result() for outcome in outcomes])
        return completed

    async def tasks(self, turn: Turn) -> int:
        sequence = operations(turn, turn["seeds"][0])
        end = time.monotonic() + turn["millis"] / 1000

        async def keep_adding(node: aio.Miso) -> int:
            completed = 0
            while not completed or time.monotonic() < end:
                key, _ = next(sequence)
                await node.stateful_object(object_id(turn, key)).pn_counter(f"k{key}").add(1)
                completed += 1
            return completed

        async with aio.connect(self.function, host="127.0.0.1", port=self.port) as node:
            return sum(await asyncio.gather(*(keep_adding(node) for _ in range(turn["inFlight"]))))


class RedisClient:
    """Uses one connection per caller."""

    def __init__(self, port: int) -> None:
        self.connections = [redis.Redis("127.0.0.1", port) for _ in range(16)]

    def run(self, turn: Turn) -> list[int]:
        if turn["callers"] in ("PIPELINED", "TASKS"):
            return [self.pipelined(turn)]
        return run_threads(turn, lambda caller, key, is_read: self.call(turn, caller, key, is_read))

    def call(self, turn: Turn, caller: int, key: int, is_read: bool) -> None:
        connection, name = self.connections[caller], f"{turn['prefix']}:{key}"
        if is_read:
            connection.get(name)
        elif turn["action"] != "ADD":
            connection.set(name, turn["payload"], ex=turn["ttlSeconds"] or None)
        elif turn["ttlSeconds"]:
            pipeline = connection.pipeline(transaction=False)
            pipeline.incr(name)
            pipeline.expire(name, turn["ttlSeconds"])
            pipeline.execute()
        else:
            connection.incr(name)

    def pipelined(self, turn: Turn) -> int:
        sequence, completed = operations(turn, turn["seeds"][0]), 0
        end = time.monotonic() + turn["millis"] / 1000
        while not completed or time.monotonic() < end:
            pipeline = self.connections[0].pipeline(transaction=False)
            for key, _ in islice(sequence, turn["inFlight"]):
                pipeline.incr(f"{turn['prefix']}:{key}")
            completed += len(pipeline.execute())
        return completed


def main(store: str, port: str, function: str) -> None:
    client = MisoClient(int(port), function) if store == "miso" else RedisClient(int(port))
    print("ready", flush=True)
    for line in sys.stdin:
        try:
            response = json.dumps({"operations": client.run(json.loads(line))})
        except miso.LimitExceeded as refusal:
            response = json.dumps({"operations": [], "refused": str(refusal)})
        print(response, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
