"""A receiver that appends a line per sale to a file before it responds, so it can be killed."""

import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FILE = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND)


class Recorder(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        events = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        lines = (f"\n{e['subject']} {e['data']['value']['n']} {e['id']} end" for e in events)
        os.write(FILE, f"{''.join(lines)}\n".encode())
        self.send_response_only(204)
        self.end_headers()


ThreadingHTTPServer(("", 8080), Recorder).serve_forever()
