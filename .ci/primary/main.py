"""Injects faults into three nodes while clients use them, and has the histories checked."""

import json
import random
import subprocess
import sys
import time
from pathlib import Path

from clients import KINDS, Clients
from network import Network, run
from nodes import Node, seconds_until

WORK = Path(sys.argv[1])
NAMES = ("a", "b", "c")

# The longest exceeds the time after which nodes give up a silent stream.
PARTITION_SECONDS = (1, 4, 13)
MIN_REPLIES_PER_SECOND = 20


class Cluster:
    """Three nodes in storage mode sync. The function "jobs" has a primary."""

    def __init__(self) -> None:
        network = Network()
        self.hosts = {name: network.add_cloud_machine(name) for name in NAMES}
        self.nodes = {name: Node(name, WORK, self._variables(name)) for name in NAMES}
        for node in self.nodes.values():
            node.await_ready()

    def _variables(self, name: str) -> dict[str, str]:
        return {
            "MISO_GRPC_HOST": "0.0.0.0",
            "MISO_NODE_IP": self.hosts[name],
            "MISO_SEEDS": ",".join(f"{host}:5001" for host in self.hosts.values()),
            "MISO_REDIS_HOST": "0.0.0.0",
            "MISO_REDIS_PORT": "6379",
            "MISO_OPEN_TO": "peers,functions",
            "MISO_STORAGE_MODE": "sync",
            "MISO_PRIMARY": "jobs=a",
        }

    def await_primary(self) -> tuple[str, int]:
        """Waits until the first node can serve or relay, and returns the primary and its epoch."""
        views = []

        def is_available() -> bool:
            views.append(json.loads(self.nodes["a"].run("primary", "jobs", "--json").stdout))
            return not views[-1]["fault"]

        seconds_until(is_available, "a primary serves")
        return views[-1]["primary"], views[-1]["epoch"]

    def move(self, asked: str, to: str) -> bool:
        """Returns false if a fault has prevented the move."""
        return self.nodes[asked].run("primary", "jobs", to, "--timeout", "10").returncode == 0

    def restart(self, name: str, is_killed: bool) -> None:
        """Stops or kills a node, and waits until it is back."""
        node = self.nodes[name]
        node.kill() if is_killed else node.stop()
        node.start()
        node.await_ready()

    def partition(self, name: str, others: list[str]) -> None:
        """Drops the packets from some nodes to one node."""
        run("nft add table ip cut", name)
        run("nft add chain ip cut input { type filter hook input priority 0 ; }", name)
        for other in others:
            run(f"nft add rule ip cut input ip saddr {self.hosts[other]} drop", name)

    def heal(self, name: str) -> None:
        """Undoes `partition`."""
        run("nft delete table ip cut", name)


def inject_fault(cluster: Cluster, chance: random.Random, fault: str) -> None:
    """Injects a fault into the primary or another node, and repairs it."""
    primary, epoch = cluster.await_primary()
    victim = chance.choice([primary, chance.choice(NAMES)])
    successor = chance.choice([name for name in NAMES if name != primary])
    print(f"epoch {epoch}, primary {primary}: {fault}, victim {victim}, successor {successor}")
    if fault == "move":
        cluster.move(victim, successor)
    elif fault == "partition":
        others = [name for name in NAMES if name != victim]
        cluster.partition(victim, chance.sample(others, chance.randint(1, 2)))
        cluster.move(primary, successor)
        time.sleep(chance.choice(PARTITION_SECONDS))
        cluster.heal(victim)
    else:
        cluster.restart(victim, fault == "kill")
    time.sleep(1)


def check(clients: Clients, seconds: int, expected: str) -> None:
    """Stops the clients, and requires a verdict for each kind of key."""
    clients.stop()
    replies = sum("End" in operation for operation in clients.history)
    unknown = len(clients.history) - replies
    print(f"{replies} replies, {unknown} unknown results, {clients.refusals} refusals")
    assert replies >= MIN_REPLIES_PER_SECOND * seconds, "too few operations to prove anything"
    history = json.dumps(clients.history).encode()
    verdicts = json.loads(subprocess.check_output([WORK / "checker"], input=history))
    print(verdicts)
    assert verdicts == dict.fromkeys(KINDS, expected), f"expected {expected} for all kinds"


def main(seed: int, seconds: int) -> None:
    """Checks a function with a primary under faults, and one without on healthy nodes."""
    chance = random.Random(seed)
    cluster = Cluster()
    hosts = list(cluster.hosts.values())
    clients = Clients(hosts, "jobs")
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for fault in chance.sample(["move", "move", "partition", "kill", "stop"], 5):
            inject_fault(cluster, chance, fault)
    assert cluster.await_primary()[1] > 2, "the primary has hardly moved"
    check(clients, seconds, "Ok")

    clients = Clients(hosts, "without-primary")
    time.sleep(15)
    check(clients, 15, "Illegal")


try:
    main(int(sys.argv[2]), int(sys.argv[3]))
except AssertionError:
    for log in sorted(WORK.glob("machines/*/log")):
        print(f"--- {log.parent.name}", *log.read_text().splitlines()[-25:], sep="\n")
    raise
