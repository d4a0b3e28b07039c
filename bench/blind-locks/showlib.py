"""What the show.py scripts share: local servers, a proxy, and a driver for a program.

Run a script as `python3 show.py FOLDER`, where install.sh has filled FOLDER.
"""

import atexit
import os
import queue
import socket
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path


def start(command, **options):
    process = subprocess.Popen(command, **options)
    atexit.register(lambda: (process.kill(), process.wait()))
    return process


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def serve(command, port):
    start(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    for _ in range(400):
        try:
            socket.create_connection(("127.0.0.1", port)).close()
            return port
        except OSError:
            time.sleep(0.05)
    sys.exit(f"{command[0]} did not start")


def scratch():
    folder = tempfile.TemporaryDirectory()
    atexit.register(folder.cleanup)
    return folder.name


def redis():
    port = free_port()
    return serve(["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "", "--dir", scratch()], port)


def redis_cli(port, *words):
    return subprocess.check_output(["redis-cli", "-p", str(port), *words], text=True).strip()


def proxy(target, on_request):
    """Forwards to a local port. on_request(bytes) may delay, or return False to cut the connection."""
    server = socket.create_server(("127.0.0.1", 0))

    def pump(source, sink, check):
        try:
            while (data := source.recv(65536)) and check(data) is not False:
                sink.sendall(data)
        except OSError:
            pass
        for end in source, sink:
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def accept():
        while True:
            near = server.accept()[0]
            far = socket.create_connection(("127.0.0.1", target))
            for args in (near, far, on_request), (far, near, bool):
                threading.Thread(target=pump, args=args, daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return server.getsockname()[1]


class Program:
    """One instance of the case's program, started as the file `command` says."""

    def __init__(self, name, port, lease=2000, **env):
        command = (Path(sys.argv[0]).parent / "command").read_text().split(" -- ")[1].split()
        env = dict(PATH=os.environ["PATH"], CONTENDER=name, LOCK_KEY="orders", LOCK_TTL_MS=str(lease),
                   REDIS_URL=f"redis://127.0.0.1:{port}", ZOOKEEPER_CONNECT=f"127.0.0.1:{port}",
                   DATABASE_URL=f"postgres://postgres@127.0.0.1:{port}/postgres", **env)
        errors = None if os.environ.get("VERBOSE") else subprocess.DEVNULL
        self.process = start(command, cwd=sys.argv[1], env=env, text=True,
                             stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
        self.lines = queue.Queue()
        threading.Thread(target=lambda: [self.lines.put(line) for line in self.process.stdout], daemon=True).start()
        self.expect("try", 30)

    def send(self, line=""):
        print(line, file=self.process.stdin, flush=True)

    def says(self, prefix, seconds):
        """Returns the next line with this prefix, or None if none comes in time."""
        end = time.monotonic() + seconds
        try:
            while not (line := self.lines.get(timeout=max(0, end - time.monotonic()))).startswith(prefix):
                pass
        except queue.Empty:
            return None
        return line.strip()

    def expect(self, prefix, seconds=10):
        return self.says(prefix, seconds) or sys.exit(f"the program did not say {prefix!r}")

    def enters(self, seconds):
        """Lets the program ask, again after each refusal, and tells whether it got the lock in time."""
        end = time.monotonic() + seconds
        self.send()
        while line := self.says(("enter", "try"), end - time.monotonic()):
            if line.startswith("enter"):
                return True
            self.send()
        return False

    def enter(self):
        self.enters(10) or sys.exit("the program did not get the lock")

    def leave(self):
        self.send()
        self.expect("try")


def verdict(bug, evidence):
    print(f"{'BUG' if bug else 'ok'}: {evidence}")
