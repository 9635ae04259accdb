"""Three nodes on one network, and the faults that the checks of primaries share."""

import json
from collections.abc import Sequence
from pathlib import Path

from network import Network, run
from nodes import Node, seconds_until

NAMES = ("a", "b", "c")


class Cluster:
    """The variables apply to all nodes, and must give the function "jobs" a primary."""

    def __init__(self, work: Path, variables: dict[str, str], names: Sequence[str] = NAMES) -> None:
        network = Network()
        self.hosts = {name: network.add_cloud_machine(name) for name in names}
        self.nodes = {name: Node(name, work, self._variables(name) | variables) for name in names}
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


def print_logs(work: Path) -> None:
    """Prints the end of each node's log."""
    for log in sorted(work.glob("machines/*/log")):
        print(f"--- {log.parent.name}", *log.read_text().splitlines()[-25:], sep="\n")
