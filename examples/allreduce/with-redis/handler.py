"""AllReduce on Redis. POST /JOB/CHUNK stores the sum of a chunk, and GET /JOB returns the total."""

import json
import os

import redis

TTL_SECONDS = 3600

server = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)


def handle(event, context):
    job, _, chunk = event.path.strip("/").partition("/")
    if event.method == "POST":
        # A set ignores a repeated request. A pipeline needs one round trip for both commands.
        part = f"{chunk}:{sum(json.loads(event.body))}"
        server.pipeline(transaction=False).sadd(job, part).expire(job, TTL_SECONDS).execute()
        return {"body": {"instance": context.hostname}}
    sums = [int(part.rpartition(":")[2]) for part in server.smembers(job)]
    return {"body": {"instance": context.hostname, "chunks": len(sums), "total": sum(sums)}}
