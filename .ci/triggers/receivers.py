"""Runs each receiver of examples/triggers behind real triggers, in each format."""

import base64
import json
import os
import subprocess
import sys
from pathlib import Path

from network import Network
from nodes import Node, seconds_until

WORK = Path(sys.argv[1])
SALES = 20
DAY, DAY_MS = "2023-11-14", 1_700_000_000_000
PROGRAMS = {
    "java": "java -cp target/classes:target/dependency/* accounts.Receiver",
    "typescript": "node dist/receiver.js",
    "python": ".venv/bin/python receiver.py",
}


def new_secret() -> str:
    return "whsec_" + base64.b64encode(os.urandom(32)).decode()


def check(language: str, network: Network) -> None:
    """Three triggers deliver each sale, and a fourth signs with another secret."""
    secret = new_secret()
    common = {"function": "redis", "keys": "*", "url": "http://127.0.0.1:8080/", "attempts": 1}
    triggers = {
        "batches": common | {"existing": True, "secret": secret, "batch": 8},
        "binary": common | {"existing": True, "secret": secret, "format": "binary"},
        "single": common | {"existing": True, "secret": secret},
        "wrong": common | {"existing": True, "secret": new_secret()},
    }
    network.add_cloud_machine(language)
    node = Node(language, WORK, {"MISO_TRIGGERS": json.dumps(triggers)})
    node.await_ready()
    receiver = subprocess.Popen(
        ["ip", "netns", "exec", language, *PROGRAMS[language].split()],
        cwd=WORK / language,
        env=os.environ | {"MISO_FUNCTION_NAME": "shop", "WEBHOOK_SECRET": secret},
    )
    for n, cents in enumerate(["unknown", *range(SALES)]):
        node.redis("XADD", 'café "1":sales', f"{DAY_MS}-{n}", "item", "🍵", "cents", str(cents))

    def is_done() -> bool:
        assert receiver.poll() is None, f"the receiver in {language} has exited"
        found = node.triggers()
        figures = [(each["delivered"], each["deadLetters"]) for each in found]
        return figures == [(SALES, 1)] * 3 + [(0, 0)] and "401" in found[3]["lastError"]

    seconds_until(is_done, f"{language} has accepted the valid sales, and no others", 3)
    booked = node.do("ledger", f"SortedSet/{DAY}/get")["value"]
    assert [each["score"] for each in booked] == list(range(SALES)), booked
    print(f"{language}: booked {SALES} sales once, and rejected a bad sale and a wrong signature")
    receiver.kill()
    node.kill()


cloud = Network()
for name in PROGRAMS:
    check(name, cloud)
