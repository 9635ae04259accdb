"""A scenario of .ci/neighbours/records: a node gets documents and indexes after its upgrade."""

import sys
from dataclasses import dataclass
from pathlib import Path

from daemons import Node, commands, wait_for

import miso

COUNT = 2_000
SITES = 10


@dataclass
class Device:
    """A document."""

    site: int
    restarts: int = 0


def connect(node: Node) -> miso.Miso:
    return miso.connect("fleet", host="127.0.0.1", port=node.port)


def write(node: Node) -> None:
    with connect(node) as client:
        client.documents("state", Device).create_index("/site")
        with client.pipeline() as pipeline:
            for i in range(COUNT):
                device = pipeline.stateful_object(f"device/{i}")
                device.document("state", Device).set(Device(i % SITES))
        batch = client.stateful_object().batch().once("first", 600)
        batch.pn_counter("registered").add(COUNT)
        batch.apply()


def counter_faults(node: Node) -> list[str]:
    with connect(node) as client:
        value = client.stateful_object().pn_counter("registered").value()
    return [] if value == COUNT + 1 else [f"{node.name} has counted {value}"]


def query_faults(node: Node) -> list[str]:
    with connect(node) as client:
        devices = client.documents("state", Device)
        page = devices.where(miso.field("/site").is_(3)).limit(COUNT).page()
        found = (devices.count(), len(page.matches), page.index)
    return [] if found == (COUNT, COUNT // SITES, ("/site",)) else [f"{node.name} has {found}"]


def main() -> None:
    released, checkout, work = map(Path, sys.argv[1:])
    command = commands(released, checkout)
    first, last = Node("shop-first", work), Node("shop-last", work)
    try:
        first.start("new", command["new"], {})
        last.start("old", command["old"], {"MISO_SEEDS": first.address})
        with connect(last) as client:
            client.stateful_object().pn_counter("registered").add(1)
        write(first)
        wait_for("the counter", lambda: counter_faults(first) + counter_faults(last))
        assert "malformed" not in last.log.read_text()

        last.stop()
        last.start("new", command["new"], {"MISO_SEEDS": first.address})
        wait_for("the documents", lambda: query_faults(first) + query_faults(last))
        with connect(last) as client:
            assert not client.stateful_object().batch().once("first", 600).try_apply()
        sys.stdout.write(f"the upgraded node has {COUNT} documents, their index, and the id\n")
    finally:
        first.kill()
        last.kill()


main()
