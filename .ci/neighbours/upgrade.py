"""The scenario of .ci/neighbours/sites."""

import json
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from daemons import ENVIRONMENT, Node, commands, wait_for
from load import Load

COMMANDS = commands(Path(sys.argv[1]), Path(sys.argv[2]))
# After the first step a new child has an old parent, and after the third an old child a new one.
ORDER = ["shop-1", "hub-1", "hub-2", "shop-2"]
STEP_SECONDS = 35  # longer than a peer waits before it forwards a change or drops a tombstone


def start(node: Node, release: str, nodes: list[Node]) -> None:
    peers = [each for each in nodes if each.site == node.site and each is not node and each.port]
    variables = {"MISO_SEEDS": ",".join(each.address for each in peers)}
    if node.site == "shop":
        variables["MISO_UPLINKS"] = ",".join(each.address for each in nodes if each.site == "hub")
        variables["MISO_SITE_PREFIXES"] = "db0"
    node.start(release, COMMANDS[release], variables)


def check_crossing(step: str, nodes: list[Node]) -> None:
    """A fresh write of each node reaches all others."""
    keys = [f"{step}:{node.name}" for node in nodes]
    for node, key in zip(nodes, keys, strict=True):
        node.redis(f"SET {key} fresh")
    seconds = wait_for(
        "writes that do not cross",
        lambda: [
            f"{key} to {to.name}" for to in nodes for key in keys if not to.redis(f"GET {key}")
        ],
    )
    print(f"{step}: fresh writes crossed in {seconds:.1f} s")
    for node in nodes:
        if node.site == "shop":
            print(f"  {node.name}:", node.await_log(r"uplink to .* is open"))


def verify(node: Node, accepted: set[str]) -> None:
    def faults() -> list[str]:
        command = [*COMMANDS["new"], "verify", "--json", "--node", node.address]
        done = subprocess.run(command, env=ENVIRONMENT, capture_output=True, text=True, timeout=120)
        print(f"verify on {node.name}:\n{done.stdout}{done.stderr}", end="")
        results = {json.loads(line)["result"] for line in done.stdout.splitlines()}
        assert results, "verify has no result"
        assert results <= accepted | {"busy", "scanning"}, f"verify says {results}"
        return sorted(results - accepted)

    wait_for(f"verify on {node.name}", faults)


def upgrade(nodes: list[Node]) -> None:
    load = Load()
    for node in nodes:
        start(node, "old", nodes)
    load.fill(nodes[0])
    wait_for("nodes without the large set", lambda: [f for n in nodes for f in load.faults(n)])
    for node in nodes:
        load.start(node)
    time.sleep(STEP_SECONDS / 2)
    check_crossing("released", nodes)

    for node in sorted(nodes, key=lambda each: ORDER.index(each.name)):
        node.stop()
        start(node, "new", nodes)
        load.start(node)
        check_crossing(f"{node.name}-upgraded", nodes)
        time.sleep(STEP_SECONDS)
        check_crossing(f"{node.name}-settled", nodes)
    load.finish()
    assert not load.failures, f"clients of running nodes have failed: {load.failures}"

    # Before verify, which would repair what replication has lost.
    wait_for("lost writes", lambda: [f for n in nodes for f in load.faults(n)])
    print("all nodes have all acknowledged writes")
    for accepted in {"equal", "repaired"}, {"equal"}:
        for node in nodes:
            verify(node, accepted)
    faults = [fault for node in nodes for fault in load.faults(node)]
    assert not faults, f"after verify: {faults[:20]}"
    for node in nodes:
        node.stop()


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="miso-neighbours.") as work:
        nodes = [Node(name, Path(work)) for name in ("hub-1", "hub-2", "shop-1", "shop-2")]
        try:
            upgrade(nodes)
        finally:
            for node in nodes:
                node.kill()
            errors = "(?i:malformed)|AssertionError"
            lines = [
                f"{log.name}: {line}"
                for log in sorted(Path(work).glob("*.log"))
                for line in log.read_text().splitlines()
                if re.search(f"WARN|ERROR|an audit found|{errors}", line)
            ]
            print(*lines, sep="\n")
    assert not any(re.search(errors, line) for line in lines), "a log has errors"
    print("neighbours: both sites are upgraded, and have lost nothing")


if __name__ == "__main__":
    main()
