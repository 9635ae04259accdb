"""Two shops sell through two hubs, online and offline, while each process is killed."""

import os
import subprocess
import sys
import time
from pathlib import Path

from network import Network
from nodes import Node, seconds_until

WORK = Path(sys.argv[1])
SALES = 200_000
SALE_BYTES = 200
SHOPS = ("shop-1", "shop-2")
#: The sales of a shop between two faults. Five steps are online, and five offline.
STEP = SALES // len(SHOPS) // 10
WARM_UP = 1_000
#: A fifth of the sales' size. It allows for the buffers and caches that the load fills.
MAX_GROWTH = SALES * SALE_BYTES // 5
SETTLING_SECONDS = 300


class Receiver:
    """Runs recorder.py, and checks the order and the ids of the sales in its file."""

    def __init__(self) -> None:
        self._path = WORK / "received"
        self._path.write_text("")
        self._offset = 0
        self.ids: dict[str, list[str]] = {f"{shop}:sales": [] for shop in SHOPS}
        self.repeats = 0
        self.start()

    def start(self) -> None:
        program = [sys.executable, Path(__file__).with_name("recorder.py"), self._path]
        with (WORK / "receiver.log").open("a") as log:
            command = ["ip", "netns", "exec", "function", *program]
            self._process = subprocess.Popen(command, stderr=log)

    def kill(self) -> None:
        self._process.kill()
        self._process.wait()

    def count(self) -> int:
        with self._path.open() as file:
            file.seek(self._offset)
            text = file.read().rpartition("\n")[0]
        self._offset += len(text)
        for line in text.splitlines():
            if line.endswith(" end"):  # a kill can cut a line short
                key, number, event_id, _ = line.split()
                self._add(self.ids[key], int(number), event_id)
        return sum(map(len, self.ids.values()))

    def _add(self, ids: list[str], number: int, event_id: str) -> None:
        assert number <= len(ids), f"sale {number} has overtaken sale {len(ids)}"
        if number == len(ids):
            ids.append(event_id)
        else:
            assert ids[number] == event_id, f"sale {number} has two ids"
            self.repeats += 1

    def await_count(self, count: int) -> None:
        seconds_until(lambda: self.count() >= count, f"{count} sales have arrived", 0.05)


def issue(command: str, *arguments: str) -> None:
    miso = [WORK / "node/bin/miso", "ca", command, WORK / "ca", *arguments]
    subprocess.run(miso, check=True, stdout=subprocess.DEVNULL)


def start(name: str, **variables: str) -> Node:
    common = {
        "MISO_SECURITY_DIR": str(WORK / "ca" / name),
        "MISO_OPEN_TO": "functions",
        "MISO_REDIS_FUNCTION": "pos",
        "MISO_JAVA_OPTS": "-Xmx256m",
    }
    return Node(name, WORK, common | variables)


class Fleet:
    def __init__(self) -> None:
        network = Network()
        issue("new")
        names = ("hub-1", "hub-2")
        hubs = ",".join(f"{network.add_cloud_machine(name)}:5002" for name in names)
        self.hubs, self.shops, self.links = [], [], []
        for name in names:
            issue("node", name)
            self.hubs.append(start(name, MISO_SITE="cloud", MISO_SEEDS=hubs))
        for name in SHOPS:
            issue("site", name, "--function", "pos", "--write-keys", f"{name}:")
            self.links.append(network.add_remote_machine(name, name)[1])
            # In the default mode, a killed shop could lose sales that it has acknowledged.
            shop = start(name, MISO_SITE=name, MISO_UPLINKS=hubs, MISO_STORAGE_MODE="sync")
            self.shops.append(shop)
        self.nodes = self.hubs + self.shops
        url = f"http://{network.add_cloud_machine('function')}:8080/"
        self.receiver = Receiver()
        for node in self.nodes:
            node.await_ready()
        self.hubs[0].trigger(
            f"add sales --function pos --keys shop-*:sales --url {url} --batch 100 --consume"
        )
        self.sold = 0

    def sell(self, count: int) -> None:
        """Sells so many items in each shop."""
        first = self.sold // len(SHOPS)
        for shop in self.shops:
            commands = "".join(
                f"XADD {shop.name}:sales * n {n} receipt {os.urandom(SALE_BYTES // 2).hex()}\r\n"
                for n in range(first, first + count)
            )
            assert f"errors: 0, replies: {count}" in shop.redis("--pipe", commands=commands)
            self.sold += count

    def kill(self, victim: Node | Receiver) -> None:
        victim.kill()
        name = victim.name if isinstance(victim, Node) else "the receiver"
        print(f"killed {name} when {self.receiver.count()} of {self.sold} sales had arrived")

    def restart(self, victim: Node | Receiver) -> None:
        victim.start()
        if isinstance(victim, Node):
            victim.await_ready()

    def deliverer(self) -> Node:
        hubs = {hub.name: hub for hub in self.hubs}
        seconds_until(lambda: self.hubs[0].triggers()[0]["node"] in hubs, "a hub delivers", 1)
        return hubs[self.hubs[0].triggers()[0]["node"]]

    def drain(self) -> None:
        self.receiver.await_count(self.sold)
        for shop in self.shops:
            assert int(shop.redis("WAITPARENT", "1", "60000")) >= 1
            for node in (shop, *self.hubs):
                node.seconds_until_reply(f"XLEN {shop.name}:sales", "0")
            await_info(shop, "miso_uplink:online", "miso_unsent_keys:0")

    def usage(self) -> dict[str, int]:
        heaps = {f"heap of {node.name}": node.heap_bytes() for node in self.nodes}
        return heaps | {f"disk of {node.name}": node.disk_bytes() for node in self.nodes}


def await_info(shop: Node, *lines: str) -> None:
    seconds_until(
        lambda: set(lines) <= set(shop.redis("INFO", "miso").split()),
        f"{shop.name} reports {lines}",
        0.5,
    )


def sell_online(fleet: Fleet) -> None:
    for victim in (*fleet.nodes, fleet.receiver):
        fleet.sell(STEP)
        fleet.kill(victim)
        if victim in fleet.hubs:
            fleet.receiver.await_count(fleet.sold)
        fleet.restart(victim)
    fleet.drain()


def sell_offline(fleet: Fleet) -> None:
    online = fleet.sold
    deliverer = fleet.deliverer()
    for link in fleet.links:
        link.is_cut = True
    for shop in fleet.shops:
        fleet.sell(2 * STEP)
        fleet.kill(shop)
        fleet.restart(shop)
    fleet.sell(STEP)
    for shop in fleet.shops:
        assert shop.redis("WAITPARENT", "1", "200") == "0"
        await_info(shop, "miso_uplink:offline", "miso_unsent_keys:1")
    assert fleet.receiver.count() == online

    for link in fleet.links:
        link.is_cut = False
    for arrived, victim in ((STEP, fleet.receiver), (3 * STEP, deliverer)):
        fleet.receiver.await_count(online + arrived)
        fleet.kill(victim)
        fleet.restart(victim)
    fleet.drain()


def await_level(fleet: Fleet, before: dict[str, int]) -> None:
    began = time.monotonic()
    while True:
        after = fleet.usage()
        grown = [what for what in before if after[what] > before[what] + MAX_GROWTH]
        if not grown or time.monotonic() - began > SETTLING_SECONDS:
            break
        time.sleep(20)
    print(f"{time.monotonic() - began:.0f} s after the last sale was removed:")
    for what, level in before.items():
        print(f"  {what}: {after[what] / 1e6:.1f} MB, and {level / 1e6:.1f} MB before the sales")
    assert not grown, f"more than {MAX_GROWTH} bytes above their level: {grown}"


def main() -> None:
    fleet = Fleet()
    try:
        fleet.sell(WARM_UP)
        fleet.drain()
        assert fleet.receiver.count() == fleet.sold
        assert fleet.receiver.repeats == 0, "a healthy site has repeated events"
        before = fleet.usage()
        sell_online(fleet)
        sell_offline(fleet)

        distinct = {each for ids in fleet.receiver.ids.values() for each in ids}
        assert len(distinct) == fleet.receiver.count() == SALES + WARM_UP * len(SHOPS)
        print(f"all {len(distinct)} sales arrived in order, with {fleet.receiver.repeats} repeats")
        [trigger] = fleet.hubs[0].triggers()
        assert trigger["deadLetters"] == trigger["trimmed"] == 0, trigger
        await_level(fleet, before)
    except Exception:
        for node in fleet.nodes:
            print(f"--- {node.name}\n{node.log.read_text()[-2000:]}")
            print(node.run("status").stdout.decode())
        print(fleet.hubs[0].run("trigger", "list").stdout.decode())
        raise


main()
