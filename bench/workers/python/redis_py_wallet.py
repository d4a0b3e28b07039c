"""The wallet of starters/wallet under redis-py's lock. DEFENCE is `lock` or `version`."""
import os
import re
import traceback
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
import redis

LEASE = int(os.environ["LOCK_TTL_MS"]) / 1000
client = redis.from_url(os.environ["REDIS_URL"])


def withdraw(wallet, cents):
    """Returns the HTTP status."""
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        read = db.execute("SELECT balance, version FROM wallets WHERE id = %s", [wallet])
        balance, version = read.fetchone()
        if balance < cents:
            return 402
        if os.environ["DEFENCE"] == "version":
            write = db.execute(
                "UPDATE wallets SET balance = %s, version = version + 1 WHERE id = %s AND version = %s",
                [balance - cents, wallet, version],
            )
        else:
            write = db.execute("UPDATE wallets SET balance = %s WHERE id = %s", [balance - cents, wallet])
        return 200 if write.rowcount == 1 else 409


class Wallet(BaseHTTPRequestHandler):
    def do_POST(self):
        wallet, cents = map(int, re.findall(r"\d+", self.path))
        try:
            with client.lock(f"wallet:{wallet}", timeout=LEASE):
                status = withdraw(wallet, cents)
        except Exception:
            traceback.print_exc()
            status = 500
        self.send_response(status)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Wallet).serve_forever()
