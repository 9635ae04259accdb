"""Runs the receivers in stock/, which keep their frameworks' defaults, behind real triggers."""

import base64
import json
import os
import subprocess
import sys
from pathlib import Path

from network import Network
from nodes import Node, seconds_until

WORK = Path(sys.argv[1])
KEY = 'café "1":sales'
SALES = [{"cents": str(cents), "item": "🍵"} for cents in range(20)]
JAVA = "java -Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8"
SPRING = "spring/target/classes:spring/target/dependency/*"
RECEIVERS: dict[str, tuple[str, dict[str, object]]] = {
    "express": ("node express.mjs", {"format": "binary"}),
    "django": (".venv/bin/python view.py", {"format": "binary"}),
    "spring": (f"{JAVA} -cp {SPRING} stock.Receiver", {"format": "binary"}),
    "knative": ("node knative.mjs", {"format": "binary"}),
    "knative-batch": ("node knative.mjs", {"batch": 100}),
}


def start(name: str, port: int) -> dict[str, object]:
    """Starts a receiver, and returns the definition of its trigger."""
    program, options = RECEIVERS[name]
    with (WORK / f"{name}.out").open("w") as out:
        command = ["ip", "netns", "exec", "hub", *program.split(), str(port)]
        subprocess.Popen(command, cwd=WORK / "stock", stdout=out)
    url = f"http://127.0.0.1:{port}/"
    return {"function": "redis", "keys": "*", "existing": True, "url": url, **options}


def check(name: str) -> None:
    def received() -> list[tuple[str, object]]:
        lines = (WORK / f"{name}.out").read_text().split("\n")[:-1]
        events = [json.loads(line) for line in lines if line.startswith("{")]
        return [(event["key"], event["value"]) for event in events]

    seconds_until(lambda: len(received()) >= len(SALES), f"{name} has all sales", 0.5)
    assert received() == [(KEY, sale) for sale in SALES], received()
    print(f"{name}: got {len(SALES)} sales once and in order")


Network().add_cloud_machine("hub")
triggers = {name: start(name, port) for port, name in enumerate(RECEIVERS, 8080)}
secret = "whsec_" + base64.b64encode(os.urandom(32)).decode()
node = Node("hub", WORK, {"MISO_TRIGGERS": json.dumps(triggers), "MISO_TRIGGER_SECRET": secret})
node.await_ready()
for each in SALES:
    node.redis("XADD", KEY, "*", "cents", each["cents"], "item", each["item"])
for receiver in RECEIVERS:
    check(receiver)
