"""Injects faults into the primary, while applications use all three nodes."""

import sys
import time
from pathlib import Path

from applications import Applications, redis
from cluster import NAMES, print_logs
from nodes import seconds_until
from voters import Voters

WORK = Path(sys.argv[1])
ALL = list(NAMES)
FAULTS = ("kill", "freeze", "stop", "outage")


def inject(fault: str, voters: Voters, applications: Applications) -> list[str]:
    """Injects a fault and repairs it. Returns the machines whose nodes have failed."""
    primary, standby = voters.await_copies(ALL)
    others = [name for name in NAMES if name != primary]
    print(f"{fault} of {primary}, with the standby {standby}")
    if fault == "stop":
        voters.restart(primary, is_killed=False)
    elif fault == "outage":
        last = next(name for name in others if name != standby)
        with voters.fault("kill", primary, standby), voters.fault("kill", standby, primary):
            host = voters.hosts[last]
            seconds_until(lambda: "LOADING" in redis(last, host, "PING"), "commands fail")
            time.sleep(3)  # The libraries reconnect to the loading function.
    else:
        with voters.fault(fault, primary, standby):
            print(f"  all subscribers receive after {applications.await_messages(others):.1f} s")
            applications.await_jobs(others)
    return {"stop": [], "outage": [primary, standby]}.get(fault, [primary])


def main(rounds: int, requeues: bool) -> None:
    """Requires that every program works again after each fault, without a restart."""
    voters = Voters(WORK, MISO_REQUEUE="jobs") if requeues else Voters(WORK)
    voters.await_copies(ALL)
    with Applications(WORK, voters.hosts, requeues) as applications:
        applications.start()
        applications.await_messages(ALL)
        applications.await_jobs(ALL)
        for fault in FAULTS * rounds:
            exposed = inject(fault, voters, applications)
            applications.await_messages(ALL)
            applications.await_jobs(ALL)
            if fault == "outage" and not requeues:
                # The last node reaches no primary that could give it the reply to a pop.
                exposed = ALL
            applications.check_fetches(exposed)
        applications.check_jobs()


try:
    main(int(sys.argv[2]), sys.argv[3] == "requeue")
except AssertionError:
    print_logs(WORK)
    raise
