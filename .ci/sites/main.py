"""The scenarios of .ci/sites/run. Each prints what it measured, and fails above its limit."""

import statistics
import subprocess
import sys
import time
from pathlib import Path

from network import DELAY_SECONDS, Link, Network
from nodes import Node

WORK = Path(sys.argv[1])
SHARED = "shared/visits"
CATALOG_CRDTS = 100_000
OWN_CRDTS = 10_000
CATALOG_KEYS = 20_000
REPLICATION_INTERVAL = 0.2
MAX_LAG = 3 * REPLICATION_INTERVAL + 2 * 2 * DELAY_SECONDS
LAG_SAMPLES = 120  # long enough to include the first position reports after loading
MAX_INTERRUPTION = 10
MAX_IDLE_BYTES_PER_DAY = 1_000_000


def check(what: str, measured: float, limit: float, unit: str = "s") -> None:
    print(f"{what}: {measured:.2f} {unit} (limit {limit:.2f})")
    assert measured <= limit, what


def check_lag(what: str, pairs: list[tuple[Node, Node]], limit: float) -> None:
    """Measures each pair, after one change each that lets the JVMs load their classes."""
    for writer, reader in pairs:
        reader.seconds_until_count(SHARED, writer.add(SHARED))
    lags = []
    for writer, reader in pairs * (LAG_SAMPLES // len(pairs)):
        time.sleep(0.5)
        lags.append(reader.seconds_until_count(SHARED, writer.add(SHARED)))
    print(f"{what}, median of {len(lags)}: {statistics.median(lags):.2f} s")
    check(f"{what}, maximum", max(lags), limit)


class Fleet:
    """Hubs and sites with certificates. Only the hubs accept connections from other networks."""

    def __init__(self, network: Network, name: str, hubs: int) -> None:
        self._network = network
        self._name = name
        self._authority = WORK / f"{name}-ca"
        self._issue("new")
        names = [f"{name}-hub{number}" for number in range(hubs)]
        self._addresses = ",".join(f"{network.add_cloud_machine(hub)}:5002" for hub in names)
        self.hubs = []
        for hub in names:
            self._issue("node", hub)
            variables = {"MISO_SITE": "cloud", "MISO_SEEDS": self._addresses}
            self.hubs.append(Node(hub, WORK, self._secured(hub) | variables))
        self.links: dict[str, Link] = {}

    def _issue(self, command: str, *arguments: str) -> None:
        miso = [str(WORK / "node/bin/miso"), "ca", command, str(self._authority), *arguments]
        subprocess.run(miso, check=True, stdout=subprocess.DEVNULL)

    def _secured(self, holder: str) -> dict[str, str]:
        return {"MISO_SECURITY_DIR": str(self._authority / holder), "MISO_OPEN_TO": "functions"}

    def add_site(self, site: str, size: int = 1) -> list[Node]:
        """Starts a site that asks for every object, so that only its certificate limits it."""
        objects = ["--read", "catalog/", "--write", f"{site}/", "--write", "shared/"]
        self._issue("site", site, *objects, "--read-keys", "catalog:", "--write-keys", f"{site}:")
        nodes = []
        variables = {"MISO_SITE": site, "MISO_UPLINKS": self._addresses}
        for number in range(size):
            name = f"{self._name}-{site}-{number}"
            address, self.links[name] = self._network.add_remote_machine(name, site)
            nodes.append(Node(name, WORK, self._secured(site) | variables))
            variables = variables | {"MISO_SEEDS": f"{address}:5002"}
        return nodes

    def hub_of(self, node: Node) -> Node:
        name = node.parent()["links"][0]["node"]
        return next(hub for hub in self.hubs if hub.name == name)


def start_using(nodes: list[Node]) -> None:
    for node in nodes:
        node.await_ready()
    for node in nodes:
        node.add(SHARED)
    for node in nodes:
        node.seconds_until_count(SHARED, len(nodes))


def fleet(network: Network) -> None:
    sites = Fleet(network, "fleet", hubs=2)
    carrier, second = sites.add_site("shop1", size=2)
    shops = [second, *(sites.add_site(f"shop{number}")[0] for number in range(2, 7))]
    everyone = [*sites.hubs, carrier, *shops]
    start_using(everyone)
    sites.hubs[0].fill("catalog/", CATALOG_CRDTS)
    for number, shop in enumerate(shops, start=1):
        shop.fill(f"shop{number}/", OWN_CRDTS)
    all_crdts = CATALOG_CRDTS + len(shops) * OWN_CRDTS
    for node in everyone:
        node.await_crdts(all_crdts if node in sites.hubs else CATALOG_CRDTS + OWN_CRDTS)
    time.sleep(20)  # until the JVMs have compiled their start-up code
    check_lag("site to site", list(zip(shops, shops[1:] + shops[:1], strict=True)), MAX_LAG)

    report = shops[1].do(SHARED, "PNCounter/count/add", delivery={"scope": "all"})["delivery"]
    assert (report["complete"], len(report["acknowledged"])) == (True, len(everyone) - 1), report

    isolation(sites, shops[1], shops[2])
    offline_site(sites, shops[1], shops[2])

    hub = sites.hub_of(shops[1])
    interruption("killed hub", hub, shops, shops[1])
    hub.start()
    hub.await_ready()
    interruption("killed uplink carrier", carrier, shops, carrier)
    hub = sites.hub_of(shops[1])
    interruption("frozen hub", hub, shops, shops[1], is_silent=True)
    hub.kill()
    hub.lose_disk()
    hub.start()
    hub.await_ready()
    hub.await_crdts(all_crdts)
    other = next(each for each in sites.hubs if each != hub)
    interruption("killed hub, after the other lost its disk", other, shops, shops[1])
    for node in everyone:
        node.kill()


def isolation(sites: Fleet, owner: Node, other: Node) -> None:
    secret = "only-for-shop2"
    owner.do("shop2/orders", "LWWRegister/last/assign", value=secret, delivery={"scope": "all"})
    assert other.do("shop2/orders", "LWWRegister/last/get")["value"] is None
    other.do("shop2/orders", "LWWRegister/last/assign", value="forged", delivery={"scope": "all"})
    assert other.call("catalog/prices", "PNCounter/count/add")[0] == 403
    time.sleep(2)
    for node in (owner, *sites.hubs):
        assert node.do("shop2/orders", "LWWRegister/last/get")["value"] == secret
    assert (owner.has_on_disk(secret), other.has_on_disk(secret)) == (True, False)
    print("a site neither receives nor changes another site's object")


def offline_site(sites: Fleet, offline: Node, other: Node) -> None:
    offline.seconds_until_count("shared/deleted", other.add("shared/deleted"))
    sites.links[offline.name].is_cut = True
    other.do("shared/deleted", "PNCounter/count/delete")
    sold = offline.add("shop2/sales")
    time.sleep(70)  # longer than tombstones are kept if every site is online
    sites.links[offline.name].is_cut = False
    seconds = sites.hubs[0].seconds_until_count("shop2/sales", sold)
    offline.seconds_until_count("shared/deleted", 0)
    assert other.count("shared/deleted") == 0
    print(f"a site that was offline for 70 s caught up in {seconds:.2f} s")


def interruption(
    what: str, victim: Node, shops: list[Node], writer: Node, *, is_silent: bool = False
) -> None:
    """Stops a node while a change passes through it. Each shop then writes, and must have all."""
    total = writer.do(SHARED, "PNCounter/count/add", delivery={"nodes": 1})["value"]
    if is_silent:
        victim.freeze()
    else:
        victim.kill()
    start = time.monotonic()
    for shop in shops:
        shop.add(SHARED)
    for shop in shops:
        shop.seconds_until_count(SHARED, total + len(shops))
    check(what, time.monotonic() - start, MAX_INTERRUPTION)


def seed(network: Network) -> None:
    """Two peers with default settings that reach only their seed."""
    address = network.add_cloud_machine("hub")
    nodes = [Node("hub", WORK, {"MISO_GRPC_HOST": "0.0.0.0"})]
    for name in ("edge1", "edge2"):
        network.add_remote_machine(name, f"lan-{name}")
        nodes.append(Node(name, WORK, {"MISO_SEEDS": f"{address}:5001"}))
    one, other = nodes[1:]
    start_using([one, other])
    one.fill("catalog/", CATALOG_CRDTS)
    for node in nodes:
        node.await_crdts(CATALOG_CRDTS)
    check_lag("peer to peer through their seed", [(one, other), (other, one)], 1)
    report = one.do(SHARED, "PNCounter/count/add", delivery={})["delivery"]
    assert sorted(node["name"] for node in report["acknowledged"]) == ["edge2", "hub"], report
    for node in nodes:
        node.kill()


def fill_keys(node: Node, prefix: str, count: int) -> None:
    commands = "".join(f"SET {prefix}{number} of-{prefix}\r\n" for number in range(count))
    assert "errors: 0" in node.redis("--pipe", commands=commands)


def keys(network: Network) -> None:
    """Two shops that split Redis database 0 by key prefix."""
    sites = Fleet(network, "keys", hubs=1)
    (hub,) = sites.hubs
    (one,), (other,) = sites.add_site("shop7"), sites.add_site("shop8")
    start_using([hub, one, other])
    fill_keys(hub, "catalog:", CATALOG_KEYS)
    fill_keys(hub, "shop8:", CATALOG_CRDTS)
    fill_keys(one, "shop7:", OWN_CRDTS)
    transaction = "MULTI\nSET shop7:paid 1\nSET drawer 5\nSET shop8:0 forged\nEXEC\n"
    assert "ERR" not in one.redis(commands=transaction)
    hub.seconds_until_reply("DBSIZE", str(CATALOG_KEYS + CATALOG_CRDTS + OWN_CRDTS + 1))
    one.seconds_until_reply("DBSIZE", str(CATALOG_KEYS + OWN_CRDTS + 3))
    other.seconds_until_reply("DBSIZE", str(CATALOG_KEYS + CATALOG_CRDTS))
    assert hub.redis("GET", "shop8:0") == "of-shop8:"
    assert (other.has_on_disk("of-shop8:"), one.has_on_disk("of-shop8:")) == (True, False)

    assert "NOPERM" in one.redis(commands="MULTI\nSET shop7:paid 2\nSET catalog:0 free\nEXEC\n")
    assert "NOPERM" in one.redis("FLUSHDB")
    assert one.redis("GET", "shop7:paid") == "1"

    sites.links[one.name].is_cut = True
    one.redis("HSETEX", "shop7:sessions", "EX", "600", "FIELDS", "1", "ada", "in")
    hub.redis("DEL", "catalog:0")
    hub.stop()
    hub.start()
    hub.await_ready()
    sites.links[one.name].is_cut = False
    one.seconds_until_reply("EXISTS catalog:0", "0")
    hub.seconds_until_reply("HGET shop7:sessions ada", "in")
    assert int(hub.redis("HTTL", "shop7:sessions", "FIELDS", "1", "ada")) > 0
    for shop in (one, other):
        shop.await_equal_peers()

    hub.redis("FLUSHDB")
    other.seconds_until_reply("DBSIZE", "0")
    one.seconds_until_reply("DBSIZE", "2")
    print("each shop has only its own Redis keys and the shared ones")
    for node in (hub, one, other):
        node.kill()


def idle(network: Network) -> None:
    """Counts the IP packets of ten heartbeat intervals, in both directions."""
    sites = Fleet(network, "idle", hubs=1)
    (shop,) = sites.add_site("kiosk")
    start_using([*sites.hubs, shop])
    sites.hubs[0].fill("catalog/", CATALOG_CRDTS)
    shop.fill("kiosk/", OWN_CRDTS)
    for node in (*sites.hubs, shop):
        node.await_crdts(CATALOG_CRDTS + OWN_CRDTS)
    time.sleep(150)  # until both ends have reported their positions
    link = sites.links[shop.name]
    before, seconds = link.bytes, 500
    time.sleep(seconds)
    per_day = (link.bytes - before) * 86_400 / seconds
    check("idle uplink", per_day / 1e6, MAX_IDLE_BYTES_PER_DAY / 1e6, "MB a day")
    shop.seconds_until_count(SHARED, sites.hubs[0].add(SHARED))
    for node in (*sites.hubs, shop):
        node.kill()


def main() -> None:
    network = Network()
    scenarios = {"fleet": fleet, "keys": keys, "seed": seed, "idle": idle}
    try:
        for name in sys.argv[2:] or scenarios:
            scenarios[name](network)
    except AssertionError:
        for log in sorted(WORK.glob("machines/*/log")):
            print(f"--- {log.parent.name}", *log.read_text().splitlines()[-25:], sep="\n")
        raise


main()
