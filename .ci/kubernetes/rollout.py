"""Compares a rollout with a failover, and the outage after a kill with the daemon's start."""

import http.client
import itertools
import json
import os
import signal
import socket
import subprocess
import sys
import time
from contextlib import ExitStack, closing
from pathlib import Path

from applications import redis
from network import inside, run
from nodes import seconds_until

MISO, CLUSTER, WORK, KEYS, *MACHINES = sys.argv[1:]
FUNCTIONS = ("jobs", "sessions")  # only the first has failover
KEYS_PER_COMMAND = 1_000
# A killed primary may have an unconfirmed commit. It then erases its copy, and gets a new one.
FULL_COPY_SECONDS = 600
MAX_OUTAGE_PER_START = 1.5


def kubectl(*words: str) -> str:
    return subprocess.check_output([CLUSTER, "kubectl", "-n", "miso", *words], text=True)


# The Service leads to the node on the client's machine.
SERVICE = kubectl("get", "service", "miso-node", "-o", "jsonpath={.spec.clusterIP}")


def pod_address(machine: str) -> str:
    selector = f"--field-selector=spec.nodeName={machine}"
    return kubectl("get", "pods", selector, "-o", "jsonpath={.items[0].status.podIP}")


def await_three_copies() -> str:
    """Returns the primary."""
    command = [CLUSTER, "on", MACHINES[0], MISO, "primary", "--node", f"{SERVICE}:5001", "--json"]
    seconds_until(
        lambda: subprocess.call([*command, "--check"], stdout=subprocess.DEVNULL) == 0,
        "the next node may stop",
        pause=3,
        limit=FULL_COPY_SECONDS,
    )
    return json.loads(subprocess.check_output(command))["primary"]


def fill(machine: str) -> None:
    for first in range(0, int(KEYS), KEYS_PER_COMMAND):
        keys = range(first, min(int(KEYS), first + KEYS_PER_COMMAND))
        command = ["MSET", *(word for key in keys for word in (f"job:{key}", "x" * 50))]
        seconds_until(lambda c=command: redis(machine, SERVICE, *c) == "OK", "a write", pause=1)


def start_caller(machine: str, stack: ExitStack) -> None:
    class_path = f"{WORK}/function:{WORK}/function/lib/*"
    java = ["java", "-Xmx64m", "-XX:TieredStopAtLevel=1", "-cp", class_path]
    command = ["ip", "netns", "exec", machine, *java, "Caller", SERVICE, machine, *FUNCTIONS]
    with Path(WORK, machine).open("w") as output:
        stack.callback(subprocess.Popen(command, stdout=output).kill)


def calls(machine: str, function: str, since: float) -> list[tuple[float, str]]:
    """Returns the time and the result of each call that has ended since a time."""
    lines = (line.split(" ", 2) for line in Path(WORK, machine).read_text().split("\n")[:-1])
    ended = ((int(ms) / 1000, result) for name, ms, result in lines if name == function)
    return [call for call in ended if call[0] > since]


def successes(machine: str, function: str, since: float) -> list[float]:
    return [at for at, result in calls(machine, function, since) if result.isdigit()]


def await_calls(machines: list[str]) -> None:
    now = time.time()
    callers = list(itertools.product(machines, FUNCTIONS))
    seconds_until(
        lambda: all(len(successes(*caller, now)) > 50 for caller in callers),
        "all callers are served",
        pause=2,
    )


def longest_pause(machine: str, since: float) -> float:
    times = [since, *successes(machine, "jobs", since)]
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def roll_out() -> float:
    """Returns the longest pause of a caller."""
    since = time.time()
    kubectl("rollout", "restart", "daemonset/miso-node")
    kubectl("rollout", "status", "daemonset/miso-node", "--timeout=20m")
    seconds_until(
        lambda: len(kubectl("get", "pods", "-o", "name").split()) == len(MACHINES),
        "the old pods have stopped",
        pause=2,
    )
    await_calls(MACHINES)
    for machine in MACHINES:
        results = [result for _, result in calls(machine, "jobs", since)]
        pause = longest_pause(machine, since)
        print(f"rollout: {len(results)} calls on {machine}, longest pause {pause:.2f} s")
        failures = [result for result in results if not result.isdigit()]
        assert not failures, f"calls have failed: {failures[:5]}"
        steps = {int(later) - int(earlier) for earlier, later in itertools.pairwise(results)}
        assert steps == {1}, f"increments were lost or repeated: {steps}"
    return max(longest_pause(machine, since) for machine in MACHINES)


def has_open_port(machine: str, address: str) -> bool:
    with inside(machine, socket.socket) as probe:
        probe.settimeout(1)
        return probe.connect_ex((address, 5001)) == 0


def is_ready(machine: str, address: str) -> bool:
    with closing(http.client.HTTPConnection(address, 8558, timeout=30)) as management:
        inside(machine, management.connect)
        management.request("GET", "/ready")
        return management.getresponse().status == http.HTTPStatus.OK


def kill_daemon(machine: str) -> float:
    """Returns the outage of the machine's functions, as a multiple of that of the daemon's port."""
    address = pod_address(machine)
    parents = subprocess.check_output(["ip", "netns", "pids", machine], text=True).split()
    daemon = int(subprocess.check_output(["pgrep", "-x", "-P", ",".join(parents), "java"]))
    since = time.time()
    os.kill(daemon, signal.SIGKILL)
    seconds_until(lambda: not has_open_port(machine, address), "the port closes")
    seconds_until(lambda: has_open_port(machine, address), "the port opens", pause=0.05)
    opened = time.time()
    seconds_until(lambda: is_ready(machine, address), "the daemon is ready", pause=0.1)
    print(f"kill: the daemon is ready after {time.time() - since:.2f} s")
    await_calls(MACHINES)
    served = {name: successes(machine, name, opened)[0] - since for name in FUNCTIONS}
    print(f"kill: the port is open after {opened - since:.2f} s")
    for name, seconds in served.items():
        print(f"kill: {name} is served after {seconds:.2f} s")
    return max(served.values()) / (opened - since)


def fail_over(primary: str) -> float:
    """Cuts a machine off, as a power cut does. Returns the longest pause on the others."""
    others = [machine for machine in MACHINES if machine != primary]
    since = time.time()
    run(f"ip link set v{primary} down")
    await_calls(others)
    pause = max(longest_pause(machine, since) for machine in others)
    print(f"failover: longest pause {pause:.2f} s")
    assert redis(others[0], SERVICE, "DBSIZE") == KEYS, "keys were lost"
    return pause


def main() -> None:
    fill(await_three_copies())
    await_three_copies()
    with ExitStack() as stack:
        for machine in MACHINES:
            start_caller(machine, stack)
        await_calls(MACHINES)
        rollout_pause = roll_out()
        outage = kill_daemon(await_three_copies())
        failover_pause = fail_over(await_three_copies())
    assert rollout_pause <= failover_pause, "the rollout pauses longer than a failover"
    assert outage <= MAX_OUTAGE_PER_START, f"the outage lasts {outage:.2f} times the start"


main()
