"""Kills the machine of the primary, while applications use the other machines."""

import os
import signal
import subprocess
import sys
from pathlib import Path

from applications import Applications, redis
from network import run
from nodes import seconds_until

WORK, SERVICE, *MACHINES = sys.argv[1:]


def await_primary(machine: str) -> str:
    """Returns the node that answers a machine's clients."""
    seconds_until(lambda: redis(machine, SERVICE, "PING") == "PONG", "a primary serves", pause=1)
    return redis(machine, SERVICE, "INFO", "miso").split("miso_node:")[1].split()[0]


def kill(machine: str) -> None:
    """Cuts the link first, so that no peer sees a connection close, as after a power cut."""
    run(f"ip link set v{machine} down")
    daemons = subprocess.check_output(["ip", "netns", "pids", machine], text=True).split()
    for node in subprocess.check_output(["pgrep", "-x", "-P", ",".join(daemons), "java"]).split():
        os.kill(int(node), signal.SIGKILL)


primary = await_primary(MACHINES[0])
others = [machine for machine in MACHINES if machine != primary]
with Applications(Path(WORK), dict.fromkeys(others, SERVICE)) as applications:
    applications.start()
    applications.await_messages(others)
    applications.await_jobs(others)
    assert await_primary(others[0]) == primary, "the primary has changed without a fault"
    kill(primary)
    print(f"all subscribers receive {applications.await_messages(others):.1f} s after the kill")
    print(f"the primary was {primary}, and is {await_primary(others[0])}")
    applications.await_jobs(others)
    applications.check_fetches(exposed=[])
    applications.check_jobs()
