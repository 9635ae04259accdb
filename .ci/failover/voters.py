"""Three voters with a disk each, whose function "jobs" has automatic failover."""

import http.client
import json
import shutil
from collections.abc import Iterator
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

    def __init__(self, work: Path, **settings: str) -> None:
        self._disks = {name: work / "machines" / name / ".local/state" for name in NAMES}
        for disk in self._disks.values():
            disk.mkdir(parents=True)
            run(f"mount -t tmpfs -o size={DISK_SIZE} none {disk}")
        failover = {"MISO_VOTERS": ",".join(NAMES), "MISO_FAILOVER": "jobs"}
        super().__init__(work, failover | settings)

    def _status(self, name: str) -> Any:
        """Unlike `miso status`, this starts no JVM."""
        with closing(http.client.HTTPConnection("127.0.0.1", 8558, timeout=30)) as console:
            inside(name, console.connect)
            console.request("GET", "/console/data/node")
            return json.load(console.getresponse())

    def await_voters(self) -> None:
        """Waits until all nodes vote. One that has lost its disk must first be admitted."""

        def all_vote(name: str) -> bool:
            voters = self._status(name)["voters"]
            return not voters["fault"] and all(n["state"] == "voting" for n in voters["nodes"])

        seconds_until(lambda: all(map(all_vote, NAMES)), "all nodes vote", pause=0.25)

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
            others = [name for name in NAMES if name != victim]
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
        run(f"mount -o remount,size={shutil.disk_usage(disk).used + 16384} {disk}")
        self.nodes[name].thaw()
