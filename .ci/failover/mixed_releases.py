"""Upgrades one node after the other, and kills a primary of each release in between."""

import sys
import time
from pathlib import Path

from clients import Clients
from cluster import NAMES, print_logs
from history import check
from nodes import seconds_until
from voters import Voters

WORK = Path(sys.argv[1])


def kill_as_primary(voters: Voters, clients: Clients, victim: str) -> None:
    if voters.await_copies(list(NAMES))[0] != victim:
        assert voters.move(victim, victim), f"the primary has not moved to {victim}"
    _, standby = voters.await_copies(list(NAMES))
    with voters.fault("kill", victim, standby):
        successor, _ = voters.await_copies([name for name in NAMES if name != victim])
        enough = len(clients.history) + 100
        seconds_until(lambda: len(clients.history) > enough, "clients get replies")
        print(f"kill of {victim}: {successor} serves")
    voters.await_voters()


def main(released: str, current: str) -> None:
    voters = Voters(WORK, CHECKOUT=released)
    voters.await_voters()
    voters.await_copies(list(NAMES))
    # The earlier release may lack conditions.
    clients = Clients([voters.hosts[name] for name in NAMES], "jobs", has_conditions=False)
    start = time.monotonic()
    for name in NAMES:
        voters.nodes[name].configure(CHECKOUT=current)
        voters.restart(name, is_killed=False)
        voters.await_voters()
        print(f"{name} is upgraded")
        for victim in sorted({name, NAMES[-1]}):
            kill_as_primary(voters, clients, victim)
        voters.await_copies(list(NAMES))
    check(WORK, clients, time.monotonic() - start, "Ok")


try:
    main(sys.argv[2], sys.argv[3])
except AssertionError, OSError:
    print_logs(WORK)
    raise
