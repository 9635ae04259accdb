"""Has Porcupine check what the clients have recorded."""

import json
import subprocess
from collections import Counter
from pathlib import Path

from clients import Clients

MIN_REPLIES_PER_SECOND = 20
MIN_PER_KIND = 20


def check(work: Path, clients: Clients, seconds: float, expected: str) -> None:
    """Stops the clients, and requires a verdict for each kind of key."""
    clients.stop()
    replies = sum("End" in operation for operation in clients.history)
    unknown = len(clients.history) - replies
    print(f"{replies} replies, {unknown} unknown results, {clients.refusals} refusals")
    assert replies >= MIN_REPLIES_PER_SECOND * seconds, "too few operations to prove anything"
    applied = Counter(each["Key"].split(":")[0] for each in clients.history if each.get("Result"))
    print(f"replies that are not null: {dict(applied)}")
    assert min(applied[kind] for kind in clients.kinds) >= MIN_PER_KIND, "a kind hardly succeeds"
    history = json.dumps(clients.history).encode()
    verdicts = json.loads(subprocess.check_output([work / "checker"], input=history))
    print(verdicts)
    assert verdicts == dict.fromkeys(clients.kinds, expected), f"expected {expected} for all kinds"
    assert not clients.unexpected_errors, clients.unexpected_errors
