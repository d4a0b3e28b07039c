"""Serves the operations of a program for the checks on a healthy server."""
import asyncio
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Server(ThreadingHTTPServer):
    # All requests of a burst connect at once.
    request_queue_size = 256


def serve_operations(**operations):
    """`POST /NAME` runs the operation NAME, and gets its result. An unknown name gets 404."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            operation = operations.get(self.path[1:])
            try:
                status, result = (200, operation()) if operation else (404, "")
            except Exception as error:
                status, result = 500, repr(error)
            body = result.encode() if isinstance(result, str) else b""
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    Server(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()


async def serve_coroutines(**operations):
    loop = asyncio.get_running_loop()

    def in_loop(operation):
        return lambda: asyncio.run_coroutine_threadsafe(operation(), loop).result()

    blocking = {name: in_loop(operation) for name, operation in operations.items()}
    threading.Thread(target=serve_operations, kwargs=blocking, daemon=True).start()
    await asyncio.Event().wait()


def discarded(own, in_effect):
    """The names of the project's own options that are no longer in effect."""
    return " ".join(name for name, value in own.items() if in_effect.get(name) != value)
