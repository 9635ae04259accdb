"""AllReduce on OpenFaaS: a call either adds the sum of its chunk or reads the total."""

import json

RETRY_SECONDS = 3600


def handle(event, context):
    request = json.loads(event.body)
    name = request["name"]
    if "values" not in request:
        return {"body": {"total": context.stateful_object.pn_counter(name).value()}}
    part = sum(request["values"])
    batch = context.stateful_object.batch()
    if "chunk" in request:
        # A repeated chunk adds nothing, if it reaches the same node.
        batch.once(f"{name}/{request['chunk']}", RETRY_SECONDS)
    batch.pn_counter(name).add(part)
    batch.try_apply()
    return {"body": {"part": part}}
