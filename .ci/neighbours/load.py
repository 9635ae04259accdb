"""Redis clients that write, and remember what every node must have in the end."""

import itertools
import random
import threading
import time
from collections import Counter, defaultdict
from dataclasses import dataclass

from daemons import Node, Redis

COMMANDS_PER_SECOND = 25  # on each node
LARGE_SET_MEMBERS = 50_000
TTL_SECONDS = 3600


@dataclass
class Key:
    """A string whose value is its name."""

    name: str
    expires: int | None = None  # at the earliest, in Unix time


class Load:
    """What a client changes is in no list meanwhile, and stays so if the reply is lost."""

    def __init__(self) -> None:
        self.failures: list[str] = []
        self._clients: list[threading.Thread] = []
        self._finished = threading.Event()
        self._lock = threading.Lock()
        self._numbers = itertools.count()
        self._commands: Counter[str] = Counter()
        self._keys: list[Key] = []
        self._deleted: list[str] = []
        self._members: defaultdict[str, list[str]] = defaultdict(list)
        self._removed: list[str] = []  # from the large set
        self._fields: list[str] = []
        self._sent: Counter[str] = Counter()  # increments, by the command that reads them
        self._acknowledged: Counter[str] = Counter()

    def fill(self, node: Node) -> None:
        members = [f"member-{each}" for each in range(LARGE_SET_MEMBERS)]
        for start in range(0, len(members), 1000):
            node.redis("SADD large " + " ".join(members[start : start + 1000]))
        self._members["large"] += members

    def start(self, node: Node) -> None:
        """Adds a client, which writes until the node stops."""
        self._clients.append(threading.Thread(target=self._run, args=[node], daemon=True))
        self._clients[-1].start()

    def finish(self) -> None:
        self._finished.set()
        for client in self._clients:
            client.join()
        print("replies:", dict(self._commands))

    def _run(self, node: Node) -> None:
        try:
            connection = Redis(node.redis_port)
            while not self._finished.wait(1 / COMMANDS_PER_SECOND):
                self._write(connection, f"{node.name}:{next(self._numbers)}")
        except Exception as error:
            print(f"the client of {node.name} ends: {error!r}")
            if not (node.stopping and isinstance(error, OSError)):
                self.failures.append(f"{node.name}: {error!r}")

    def _write(self, redis: Redis, unique: str) -> None:
        shared = random.randrange(4)
        kind = random.choice(
            ["INCR", "HINCRBY", "HSET", "SADD", "SREM", "DEL", "EXPIRE"] + ["SET"] * 3
        )
        expires = int(time.time()) + TTL_SECONDS
        if kind == "INCR":
            self._increment(redis, f"INCR counter-{shared}", f"GET counter-{shared}")
        elif kind == "HINCRBY":
            self._increment(redis, f"HINCRBY hash sum-{shared} 1", f"HGET hash sum-{shared}")
        elif kind == "HSET":
            redis(f"HSET hash {unique} {unique}")
            self._fields.append(unique)
        elif kind == "SADD":
            name = "small" if shared else "large"
            redis(f"SADD {name} {unique}")
            self._members[name].append(unique)
        elif kind == "SREM":
            with self._lock:
                large = self._members["large"]
                member = large.pop(random.randrange(len(large)))
            (self._removed if redis(f"SREM large {member}") else large).append(member)
        elif kind == "SET":
            key = Key(unique, expires if shared < 2 else None)
            redis(f"SET {unique} {unique}" + (f" EXAT {expires}" if key.expires else ""))
            self._keys.append(key)
        elif not self._change_key(redis, kind, expires):
            return
        with self._lock:
            self._commands[kind] += 1

    def _increment(self, redis: Redis, command: str, read: str) -> None:
        with self._lock:
            self._sent[read] += 1
        redis(command)
        with self._lock:
            self._acknowledged[read] += 1

    def _change_key(self, redis: Redis, kind: str, expires: int) -> bool:
        """Deletes or renews a key of any node, if this node has it. Often it is a recent one."""
        with self._lock:
            if not self._keys:
                return False
            among = min(random.choice([20, len(self._keys)]), len(self._keys))
            key = self._keys.pop(-1 - random.randrange(among))
        if kind == "DEL" and redis(f"GET {key.name}") == key.name:
            assert redis(f"DEL {key.name}") == 1, f"{key.name} has vanished"
            self._deleted.append(key.name)
            return True
        renewed = kind == "EXPIRE" and key.expires and redis(f"EXPIREAT {key.name} {expires}")
        self._keys.append(Key(key.name, expires) if renewed else key)
        return bool(renewed)

    def faults(self, node: Node) -> list[str]:
        """Compares a node with the acknowledged writes. The load must have finished."""
        redis, found = node.redis, []
        for read, sent in self._sent.items():
            value, least = int(redis(read) or 0), self._acknowledged[read]
            if not least <= value <= sent:
                found.append(f"{read} is {value}, not {least} to {sent}")
        for key in self._keys:
            text, expires = redis(f"GET {key.name}"), redis(f"EXPIRETIME {key.name}")
            if text != key.name or (expires < key.expires if key.expires else expires != -1):
                found.append(f"{key} is {text} and expires at {expires}")
        found += [f"{name} is not deleted" for name in self._deleted if redis(f"EXISTS {name}")]
        found += [
            f"hash lacks {each}" for each in self._fields if redis(f"HGET hash {each}") != each
        ]
        for name, members in self._members.items():
            present = set(redis(f"SMEMBERS {name}"))
            found += [f"{name} lacks {each}" for each in set(members) - present]
            found += [f"{name} still has {each}" for each in present.intersection(self._removed)]
        return [f"{node.name}: {fault}" for fault in found]
