"""Applies the patches in the given files of json-patch-test-suite to documents, and checks the results."""

import json
import os
import sys
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

connection = HTTPConnection(os.environ["MISO_HOST_IP"], int(os.environ["MISO_HOST_PORT"]), timeout=60)


def call(method: str, url: str, body: Any = None, media_type: str = "application/json") -> tuple[int, Any]:
    text = None if method == "GET" else json.dumps(body)
    connection.request(method, url, text, {} if text is None else {"Content-Type": media_type})
    response = connection.getresponse()
    return response.status, json.load(response)


def canonical(value: Any) -> str:
    """Python's equality would take true for 1."""
    return json.dumps(value, sort_keys=True)


def failure(url: str, case: dict[str, Any]) -> str | None:
    status, answer = call("PUT", url, case["doc"])
    if status != 200:
        return f"PUT returned {status}: {answer}"
    status, answer = call("PATCH", url, case["patch"], "application/json-patch+json")
    if status not in ((400, 409) if "error" in case else (200,)):
        return f"PATCH returned {status}: {answer}"
    # A refused patch must change nothing. A case without an expected value has only tests.
    expected = case["doc"] if "error" in case else case.get("expected", case["doc"])
    value = call("GET", url)[1]["value"]
    return None if canonical(value) == canonical(expected) else f"the document is {value}, not {expected}"


def main() -> int:
    cases = [case for file in sys.argv[1:] for case in json.loads(Path(file).read_text(encoding="utf-8"))]
    enabled = [case for case in cases if "patch" in case and not case.get("disabled")]
    failed = 0
    for number, case in enumerate(enabled):
        reason = failure(f"/v1/json-patch/case-{number}/Document/doc", case)
        if reason:
            failed += 1
            print(f"FAILED {case.get('comment', case['patch'])}: {reason}")
    print(f"JSON Patch: {len(enabled) - failed} passed, {failed} failed, {len(cases) - len(enabled)} disabled by the suite")
    return 1 if failed or not enabled else 0


sys.exit(main())
