"""Verifies the requests of a trigger, and books their sales."""

import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from cloudevents.core.bindings.http import HTTPMessage, from_http_event
from cloudevents.core.formats.json import JSONFormat
from cloudevents.core.v1.event import CloudEvent
from ledger import book
from standardwebhooks import Webhook, WebhookVerificationError

import miso

MAX_BODY_BYTES = 4 << 20
# In binary mode, attributes have the signature, so that it also passes through a broker.
SIGNATURE = {
    "webhook-id": "ce-id",
    "webhook-timestamp": "ce-webhooktimestamp",
    "webhook-signature": "ce-webhooksignature",
}

webhook = Webhook(os.environ["WEBHOOK_SECRET"])
node = miso.connect(connect_timeout=60)
days = node.stateful_object("ledger")


def verified_events(headers: dict[str, str], body: bytes) -> list[CloudEvent]:
    attributes = {name: headers[each] for name, each in SIGNATURE.items() if each in headers}
    content = webhook.verify(body, headers | attributes)
    if isinstance(content, list):
        # The CloudEvents SDK for Python reads one event at a time.
        return [JSONFormat().read(CloudEvent, json.dumps(each)) for each in content]
    return [from_http_event(HTTPMessage(headers, body))]


class Receiver(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        """Responds to a platform's probe."""
        self.send_response(200)
        self.end_headers()

    def do_POST(self) -> None:
        self.send_response(self.receive())
        self.end_headers()

    def receive(self) -> int:
        length = int(self.headers.get("Content-Length", -1))
        if not 0 <= length <= MAX_BODY_BYTES:
            return 413
        try:
            headers = {name.lower(): value for name, value in self.headers.items()}
            for event in verified_events(headers, self.rfile.read(length)):
                if event.get_type() == "io.miso.entry.added":
                    book(days, event)
        except WebhookVerificationError:
            return 401
        except Exception as error:
            self.log_error("cannot book a sale: %r", error)
            # 503 asks the trigger to try again later. After 422, the sale is a dead letter.
            return 503 if isinstance(error, miso.MisoError) else 422
        return 204


ThreadingHTTPServer(("", int(os.environ.get("PORT", "8080"))), Receiver).serve_forever()
