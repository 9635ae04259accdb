"""Injects faults into three nodes while clients use them, and has the histories checked."""

import random
import sys
import time
from pathlib import Path

from clients import Clients
from cluster import NAMES, Cluster, print_logs
from history import check

WORK = Path(sys.argv[1])

# The longest exceeds the time after which nodes give up a silent stream.
PARTITION_SECONDS = (1, 4, 13)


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


def main(seed: int, seconds: int) -> None:
    """Checks a function with a primary under faults, and one without on healthy nodes."""
    chance = random.Random(seed)
    cluster = Cluster(WORK, {"MISO_STORAGE_MODE": "sync", "MISO_PRIMARY": "jobs=a"})
    hosts = list(cluster.hosts.values())
    clients = Clients(hosts, "jobs")
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for fault in chance.sample(["move", "move", "partition", "kill", "stop"], 5):
            inject_fault(cluster, chance, fault)
    assert cluster.await_primary()[1] > 2, "the primary has hardly moved"
    check(WORK, clients, seconds, "Ok")

    clients = Clients(hosts, "without-primary")
    time.sleep(15)
    check(WORK, clients, 15, "Illegal")


try:
    main(int(sys.argv[2]), int(sys.argv[3]))
except AssertionError:
    print_logs(WORK)
    raise
