"""A handler for AWS Lambda, which freezes the process between calls."""

import miso

# Connects on the first call. Later calls reuse the connection.
visits = miso.Miso("visits").stateful_object().pn_counter("visits")


def handler(event, context):
    return {"statusCode": 200, "body": f"visit {visits.add()}"}
