"""What the programs of bench/failover-clients share."""
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def addresses_in(variable):
    addresses = os.environ.get(variable, "").replace("redis://", "").split(",")
    return [(host, int(port)) for host, port in (address.split(":") for address in addresses if address)]


def serve(write):
    """Answers each request with 201 once `write` has succeeded, and with 500 if it fails."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            status = 201
            try:
                write()
            except Exception as error:
                print(repr(error), file=sys.stderr, flush=True)
                status = 500
            self.send_response_only(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
