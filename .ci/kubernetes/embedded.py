"""The client of the check `embedded`, which runs on one of the machines: embedded.py CLUSTER"""

import json
import random
import subprocess
import sys
import threading
import time
import urllib.request
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

OBJECTS = 100_000
# The pages that share the first two digits fill one listing.
LISTING = 1_000
PAGES = [f"{number:05}" for number in range(OBJECTS)]
WRITERS = 2
WRITE_PAUSE_S = 0.02
CONVERGENCE_S = 60
ROLLOUT_S = 900

opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def kubectl(*arguments: str) -> str:
    return subprocess.check_output(
        [sys.argv[1], "kubectl", "-n", "functions", *arguments], text=True
    )


def call(url: str, pages: list[str] | None = None) -> Any:
    body = None if pages is None else json.dumps(pages).encode()
    request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
    with opener.open(request, timeout=120) as response:
        return json.load(response)


def pods() -> list[Any]:
    return json.loads(kubectl("get", "pods", "-l", "app=visits", "-o", "json"))["items"]


def await_rollout() -> None:
    """Also waits for the old pods to exit, so that they cannot supply missing data later."""
    kubectl("rollout", "status", "deployment/visits", f"--timeout={ROLLOUT_S}s")
    deadline = time.monotonic() + ROLLOUT_S
    while any("deletionTimestamp" in pod["metadata"] for pod in pods()):
        assert time.monotonic() < deadline, "an old pod does not exit"
        time.sleep(2)


def rolling_update() -> None:
    kubectl("rollout", "restart", "deployment/visits")
    await_rollout()


def scale(replicas: int) -> None:
    kubectl("scale", "deployment/visits", f"--replicas={replicas}")
    await_rollout()
    assert len(pods()) == replicas


def write(url: str, stop: threading.Event, seed: int) -> Counter[str]:
    """Returns the acknowledged visits. A failed request fails the check: shutdowns are graceful."""
    choices = random.Random(seed)
    acknowledged: Counter[str] = Counter()
    while not stop.wait(WRITE_PAUSE_S):
        pages = [PAGES[0], *choices.sample(PAGES, 4)]
        call(url, pages)
        acknowledged.update(pages)
    assert acknowledged, "no write was acknowledged"
    return acknowledged


def under_load(url: str, change: Callable[[], None]) -> Counter[str]:
    stop = threading.Event()
    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write, url, stop, seed) for seed in range(WRITERS)]
        try:
            change()
        finally:
            stop.set()
        return sum((writer.result() for writer in writers), Counter())


def verify(step: str, expected: Counter[str]) -> None:
    """Compares every object on every instance."""
    instances = pods()
    assert instances, "no instance is running"
    for pod in instances:
        name, status = pod["metadata"]["name"], pod["status"]
        assert not pod["spec"].get("volumes"), f"{name} has a volume"
        assert status["containerStatuses"][0]["restartCount"] == 0, f"{name} has crashed"
        for start in range(0, OBJECTS, LISTING):
            url = f"http://{status['podIP']}:8080/visits?prefix={PAGES[start][:2]}"
            wanted = {page: expected[page] for page in PAGES[start : start + LISTING]}
            deadline = time.monotonic() + CONVERGENCE_S
            while (found := call(url)) != wanted:
                wrong = [
                    (page, found.get(page), count)
                    for page, count in wanted.items()
                    if found.get(page) != count
                ]
                assert time.monotonic() < deadline, (
                    f"{step}: {name} has (page, found, expected) {wrong[:10]}"
                )
                time.sleep(1)
    print(
        f"{time.strftime('%T')} {step}: all {expected.total()} visits are on {len(instances)} instance(s)"
    )


def main() -> None:
    await_rollout()
    url = f"http://{kubectl('get', 'service', 'visits', '-o', 'jsonpath={.spec.clusterIP}')}/visits"
    for start in range(0, OBJECTS, LISTING):
        call(url, PAGES[start : start + LISTING])
    expected = Counter(PAGES)
    verify("first writes", expected)

    expected += under_load(url, rolling_update)
    verify("rolling update under load", expected)

    # The instances between these two updates never receive a request.
    rolling_update()
    rolling_update()
    verify("two idle rolling updates", expected)

    expected += under_load(url, lambda: scale(1))
    verify("scaling to one", expected)
    expected += under_load(url, lambda: scale(3))
    verify("scaling to three", expected)


if __name__ == "__main__":
    main()
