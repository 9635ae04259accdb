"""Asks a Prometheus until each expression has an answer.

    ask.py URL DASHBOARD.json            all but its tables, which list what is wrong
    ask.py URL DASHBOARD.json tables     these alone
    ask.py URL --within SECONDS EXPRESSION...
"""

import json
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

USUAL_PATIENCE_S = 60


def expressions_of(dashboard: Path, *, tables: bool) -> list[str]:
    panels = json.loads(dashboard.read_text(encoding="utf-8"))["panels"]
    panels += [inner for row in panels for inner in row.get("panels", [])]  # of collapsed rows
    return [
        target["expr"].replace("$__rate_interval", "20s")
        for panel in panels
        if (panel["type"] == "table") == tables
        for target in panel.get("targets", [])
    ]


def has_answer(url: str, expression: str) -> bool:
    query = urllib.parse.urlencode({"query": expression})
    with urllib.request.urlopen(f"{url}/api/v1/query?{query}", timeout=5) as answer:
        result = json.load(answer)["data"]["result"]
    return any(sample["value"][1] != "NaN" for sample in result)


def unanswered(url: str, expressions: list[str], patience_s: float) -> list[str]:
    deadline = time.monotonic() + patience_s
    open_ones = expressions
    while open_ones and time.monotonic() < deadline:
        time.sleep(0.5)
        try:
            open_ones = [each for each in open_ones if not has_answer(url, each)]
        except ConnectionRefusedError:
            continue
        except urllib.error.URLError as failure:
            if not isinstance(failure.reason, ConnectionRefusedError):
                raise
    return open_ones


def main(url: str, *arguments: str) -> int:
    if arguments[0] == "--within":
        expressions, patience_s = list(arguments[2:]), float(arguments[1])
    else:
        expressions, patience_s = expressions_of(Path(arguments[0]), tables="tables" in arguments), USUAL_PATIENCE_S
    missing = unanswered(url, expressions, patience_s)
    for expression in missing:
        print(f"no answer within {patience_s:g} s: {expression}", file=sys.stderr)
    print(f"{len(expressions) - len(missing)} of {len(expressions)} expressions have an answer")
    return 1 if missing else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
