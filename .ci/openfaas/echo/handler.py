"""The handler that requests.mjs expects."""

from typing import Any

import miso


def handle(event: Any, context: Any) -> Any:
    if event.path == "/throw":
        raise RuntimeError("as requested")
    if event.path == "/invalid-header":
        return {"body": "unsent", "headers": {"X-Name": "two\r\nX-Injected: lines"}}
    if event.path == "/invalid-body":
        return {"body": [object()]}
    if event.path == "/map-value":
        return miso.MapValue([("body", {"PNCounter": 1})], miso.results.ANY)
    if event.path == "/record":
        return miso.Node("id", "name", "address")
    print(f"handled {event.path}")
    return {
        "headers": {"X-Name": event.headers.get("x-name", "none"), "content-type": "text/x-echo"},
        "body": [
            event.path,
            event.query.get("name", ""),
            event.headers.get("x-name", ""),
            event.headers.get("x-forwarded-for", ""),
            event.body.decode(),
        ],
    }
