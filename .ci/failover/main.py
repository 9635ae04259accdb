"""Has primaries and standbys fail while voters are replaced, and has the history checked."""

import random
import sys
import time
from collections import Counter
from itertools import combinations
from pathlib import Path

from clients import Clients
from cluster import NAMES, print_logs
from history import check
from nodes import seconds_until
from voters import FAULTS, Voters

WORK = Path(sys.argv[1])

# In the other cases, the standby fails.
SHARE_OF_PRIMARIES = 0.9

WITNESS = "d"
GROUPS = [group for size in (3, 4) for group in combinations((*NAMES, WITNESS), size)]


def survive(voters: Voters, clients: Clients, fault: str, hits_primary: bool) -> bool:
    """Requires replies during a fault, with no operator. Returns true after a failover."""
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
    voters.await_voters()
    return successor != primary


def replace_voter(voters: Voters, clients: Clients, chance: random.Random) -> bool:
    """Has the voters change their group and decide a failover at the same time."""
    primary, _ = voters.await_copies(list(NAMES))
    group = chance.choice([each for each in GROUPS if primary in each and each != voters.voting])
    print(f"the voters {','.join(voters.voting)} become {','.join(group)}")
    voters.roll_out(group)
    return survive(voters, clients, "kill", hits_primary=True)


def main(seed: int, count: int, verdict: str) -> None:
    """Goes through all kinds of fault until there have been enough failovers."""
    chance = random.Random(seed)
    voters = Voters(WORK, [WITNESS])
    voters.await_voters()
    clients = Clients([voters.hosts[name] for name in NAMES], "jobs")
    start = time.monotonic()
    failovers: Counter[str] = Counter()
    while failovers.total() < count:
        failovers["kill during a change of voters"] += replace_voter(voters, clients, chance)
        for fault in chance.sample(FAULTS, len(FAULTS)):
            hits_primary = chance.random() < SHARE_OF_PRIMARIES
            failovers[fault] += survive(voters, clients, fault, hits_primary)
    voters.await_copies(list(NAMES))
    print(f"{failovers.total()} failovers: {dict(failovers)}")
    check(WORK, clients, time.monotonic() - start, verdict)


try:
    main(int(sys.argv[2]), int(sys.argv[3]), sys.argv[4])
except AssertionError, OSError:
    print_logs(WORK)
    raise
