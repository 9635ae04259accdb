"""A scenario of .ci/neighbours/records."""

import sys
import time
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from daemons import Node, commands, wait_for

import miso

COUNT = 2_000
START = 1_798_876_800


@dataclass
class Job:
    """Its older version has no ``tries``, and its time is a number."""

    at: datetime
    tries: int = 0


def check(node: Node) -> None:
    jobs = [Job(datetime.fromtimestamp(START + i, UTC)) for i in range(COUNT)]
    with miso.connect("jobs", host="127.0.0.1", port=node.port) as client:
        shop = client.stateful_object(node.name)
        with client.pipeline() as pipeline:
            for i in range(0, COUNT, 2):
                pipeline.stateful_object(node.name).or_set("set").add({"at": START + i})
        began = time.monotonic()
        with client.pipeline() as pipeline:
            queued = pipeline.stateful_object(node.name).or_set("set", Job)
            added = [queued.add_if_absent(job) for job in jobs]
        seconds = time.monotonic() - began
        assert [each.result() for each in added] == [False, True] * (COUNT // 2)

        shop.or_map("map").g_set("key").add({"at": START})
        with shop.batch() as batch:
            batch.or_set("set", Job).add(jobs[2])
            batch.or_map("map").g_set("key", Job).add(jobs[0])
        shop.with_ttl(600).or_set("set", Job).add(jobs[4])
        shop.or_set("set", Job).remove(jobs[0])
        assert shop.or_map("map").g_set("key").size() == 1
        assert shop.or_set("set").size() == COUNT - 1

        shop.sorted_set("due").add("2027-01-02T08:00:00.000Z", 5)
        assert shop.sorted_set("due", datetime).add(jobs[0].at, 1) == 6
    sys.stdout.write(f"{node.name}: {COUNT} additions in {seconds:.1f} s, and no duplicate\n")


def write_faults(node: Node) -> list[str]:
    with miso.connect("jobs", host="127.0.0.1", port=node.port) as client:
        try:
            client.stateful_object().g_counter("probe").add()
        except miso.Unavailable as error:
            return [str(error)]
    return []


def main() -> None:
    released, checkout, work = map(Path, sys.argv[1:])
    nodes = {release: Node(f"hub-{release}", work) for release in ("old", "new")}
    variables = {"MISO_PRIMARY": "jobs=hub-old"}
    try:
        for release, node in nodes.items():
            node.start(release, commands(released, checkout)[release], variables)
            variables["MISO_SEEDS"] = node.address
        wait_for("the primary", lambda: write_faults(nodes["new"]))
        for node in nodes.values():
            check(node)
    finally:
        for node in nodes.values():
            node.kill()


main()
