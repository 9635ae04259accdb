"""Verifies the requests of a trigger, and books their sales."""

import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from cloudevents.core.formats.json import JSONFormat
from cloudevents.core.v1.event import CloudEvent
from ledger import book
from standardwebhooks import Webhook, WebhookVerificationError

import miso

MAX_BODY_BYTES = 4 << 20

webhook = Webhook(os.environ["WEBHOOK_SECRET"])
node = miso.connect(connect_timeout=60)
days = node.stateful_object("ledger")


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
            body = webhook.verify(self.rfile.read(length), dict(self.headers))
            # The CloudEvents SDK for Python reads one event at a time.
            for each in body if isinstance(body, list) else [body]:
                event = JSONFormat().read(CloudEvent, json.dumps(each))
                if event.get_type() == "io.miso.entry.added":
                    book(days, event)
        except WebhookVerificationError:
            return 401
        except Exception as error:
            self.log_error("cannot book a sale: %r", error)
            # The trigger retries after 503 without a limit. After 422, the sale is a dead letter.
            return 503 if isinstance(error, miso.MisoError) else 422
        return 204


ThreadingHTTPServer(("", int(os.environ.get("PORT", "8080"))), Receiver).serve_forever()
