"""AllReduce on OpenFaaS: a call either adds its partial sum or reads the total."""

import json


def handle(event, context):
    request = json.loads(event.body)
    total = context.stateful_object.pn_counter(request["name"])
    if "values" not in request:
        return {"body": {"total": total.value()}}
    part = sum(request["values"])
    total.add(part)
    return {"body": {"part": part}}
