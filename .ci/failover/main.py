"""Has primaries and standbys fail while clients use them, and has the history checked."""

import random
import sys
import time
from collections import Counter
from pathlib import Path

from clients import Clients
from cluster import NAMES, print_logs
from history import check
from nodes import seconds_until
from voters import FAULTS, Voters

WORK = Path(sys.argv[1])

# In the other cases, the standby fails.
SHARE_OF_PRIMARIES = 0.9


def survive(voters: Voters, clients: Clients, fault: str, hits_primary: bool) -> bool:
    """Requires replies during a fault, with no operator. Returns true after a failover."""
    voters.await_voters()
    primary, standby = voters.await_copies(list(NAMES))
    victim, partner = (primary, standby) if hits_primary else (standby, primary)
    (third,) = set(NAMES) - {primary, standby}
    start = time.monotonic()
    with voters.fault(fault, victim, partner):
        # If only the link between the two has failed, the voters may keep either of them.
        seconds_until(lambda: voters.roles(third)["standby"] == third, "new roles", pause=0.25)
        successor = str(voters.roles(third)["primary"])
        print(f"primary {primary}, {fault} of {victim}: {successor} serves", end=" ")
        print(f"after {time.monotonic() - start:.1f} s")
        enough = len(clients.history) + 100
        seconds_until(lambda: len(clients.history) > enough, "clients get replies")
    return successor != primary


def main(seed: int, count: int, verdict: str) -> None:
    """Goes through all kinds of fault until there have been enough failovers."""
    chance = random.Random(seed)
    voters = Voters(WORK)
    clients = Clients(list(voters.hosts.values()), "jobs")
    start = time.monotonic()
    failovers: Counter[str] = Counter()
    while failovers.total() < count:
        for fault in chance.sample(FAULTS, len(FAULTS)):
            hits_primary = chance.random() < SHARE_OF_PRIMARIES
            failovers[fault] += survive(voters, clients, fault, hits_primary)
    voters.await_copies(list(NAMES))
    print(f"{failovers.total()} failovers: {dict(failovers)}")
    check(WORK, clients, time.monotonic() - start, verdict)


try:
    main(int(sys.argv[2]), int(sys.argv[3]), sys.argv[4])
except AssertionError:
    print_logs(WORK)
    raise
