"""AllReduce on MISO. POST /JOB/CHUNK stores the sum of a chunk, and GET /JOB returns the total."""

import json

TTL_SECONDS = 3600


def handle(event, context):
    job, _, chunk = event.path.strip("/").partition("/")
    state = context.stateful_object.with_ttl(TTL_SECONDS)
    if event.method == "POST":
        # A set ignores a repeated request.
        state.g_set(job).add(f"{chunk}:{sum(json.loads(event.body))}")
        return {"body": {"instance": context.hostname}}
    sums = [int(part.rpartition(":")[2]) for part in state.g_set(job).value()]
    return {"body": {"instance": context.hostname, "chunks": len(sums), "total": sum(sums)}}
