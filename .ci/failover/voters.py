"""Three data nodes with a disk each, whose function "jobs" has automatic failover."""

import http.client
import json
import shutil
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from cluster import NAMES, Cluster
from network import inside, run
from nodes import seconds_until

FAULTS = ("kill", "lost disk", "freeze", "full disk", "mute", "deaf", "cut from partner")
DISK_SIZE = "2g"


class Voters(Cluster):
    """All other settings have their defaults."""

    def __init__(self, work: Path, witnesses: Sequence[str] = (), **settings: str) -> None:
        self._disks = {name: work / "machines" / name / ".local/state" for name in NAMES}
        for disk in self._disks.values():
            disk.mkdir(parents=True)
            run(f"mount -t tmpfs -o size={DISK_SIZE} none {disk}")
        self.voting: Sequence[str] = NAMES
        failover = {"MISO_VOTERS": ",".join(NAMES), "MISO_FAILOVER": "jobs"}
        super().__init__(work, failover | settings, [*NAMES, *witnesses])

    def _variables(self, name: str) -> dict[str, str]:
        return super()._variables(name) | ({} if name in NAMES else {"MISO_WITNESS": "true"})

    def _status(self, name: str) -> Any:
        """Unlike `miso status`, this starts no JVM."""
        with closing(http.client.HTTPConnection("127.0.0.1", 8558, timeout=30)) as console:
            inside(name, console.connect)
            console.request("GET", "/console/data/node")
            return json.load(console.getresponse())

    def await_voters(self) -> None:
        """Waits until all nodes see exactly the configured voters voting."""

        def all_vote(name: str) -> bool:
            try:
                voters = self._status(name)["voters"]
            except ConnectionResetError:
                # A cold JVM on an overloaded machine can miss a timeout of its HTTP server.
                print(f"{name} has reset a connection to its management port")
                return False
            states = {node["name"]: node["state"] for node in voters["nodes"]}
            return not voters["fault"] and states == dict.fromkeys(self.voting, "voting")

        seconds_until(lambda: all(map(all_vote, self.nodes)), f"{self.voting} vote", pause=0.25)

    def roll_out(self, voting: Sequence[str]) -> None:
        """Changes MISO_VOTERS, and restarts all nodes but the primary.

        A primary among the new voters blocks the change, which therefore begins when it is killed.
        """
        self.voting = voting
        for node in self.nodes.values():
            node.configure(MISO_VOTERS=",".join(voting))
        outdated = set(self.nodes)
        while due := outdated - {self.await_copies(list(NAMES))[0]}:
            self.restart(min(due), is_killed=False)
            outdated.remove(min(due))

    def roles(self, name: str) -> dict[str, Any]:
        """Returns a node's view of the function."""
        views = self._status(name)["primaries"]
        return views[0] if views else {"fault": "no roles yet"}

    def await_copies(self, names: list[str]) -> tuple[str, str]:
        """Waits until these nodes serve, and have the copies. Returns primary and standby."""
        views: list[dict[str, Any]] = []

        def have_copies() -> bool:
            views[:] = map(self.roles, names)
            return all(
                not view["fault"]
                and view["epoch"] == views[0]["epoch"]
                and {view["primary"], view.get("standby")} <= set(names)
                and {view["primary"], view["standby"], *view["candidates"]} >= set(names)
                for view in views
            )

        try:
            seconds_until(have_copies, f"{names} have the copies", pause=0.25)
        except AssertionError:
            print(*views, sep="\n")
            raise
        return views[0]["primary"], views[0]["standby"]

    @contextmanager
    def fault(self, kind: str, victim: str, partner: str) -> Iterator[None]:
        """Injects one of the FAULTS, and has the node return afterwards."""
        node = self.nodes[victim]
        if kind in ("kill", "lost disk"):
            node.kill()
            if kind == "lost disk":
                node.lose_disk()
            yield
            node.start()
            node.await_ready()
        elif kind == "freeze":
            node.freeze()
            yield
            node.thaw()
        elif kind == "full disk":
            self._fill_disk(victim)
            yield
            run(f"mount -o remount,size={DISK_SIZE} {self._disks[victim]}")
        else:
            others = [name for name in self.nodes if name != victim]
            senders_by_receiver = {
                "mute": {other: [victim] for other in others},
                "deaf": {victim: others},
                "cut from partner": {partner: [victim]},
            }[kind]
            for receiver, senders in senders_by_receiver.items():
                self.partition(receiver, senders)
            yield
            for receiver in senders_by_receiver:
                self.heal(receiver)

    def _fill_disk(self, name: str) -> None:
        """The node pauses, because a file system cannot shrink below its use."""
        disk = self._disks[name]
        self.nodes[name].freeze()
        for reserve in disk.rglob("miso.reserve"):
            reserve.unlink()
        run(f"mount -o remount,size={shutil.disk_usage(disk).used + 16384} {disk}")
        self.nodes[name].thaw()
