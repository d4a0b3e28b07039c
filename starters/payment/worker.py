# Pays each order once, unless two workers get the lock at once. The same payments are made without and with an idempotency key.
# They are appended to without-key.txt and with-key.txt. Delete both files before the next run.
import fcntl
import os

from redis import Redis

redis = Redis.from_url(os.environ["REDIS_URL"])
key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000


def say(words):
    print(words, flush=True)
    input()


def pay(order, book, idempotency_key=None):
    """Stands in for a payment provider, which makes one payment for each idempotency key. It records them in a file."""
    with open(book, "a+") as payments:
        fcntl.flock(payments, fcntl.LOCK_EX)
        payments.seek(0)
        if idempotency_key is None or f"{idempotency_key}\n" not in payments:
            payments.write(f"{order}\n")


def next_order():
    with open("with-key.txt", "a+") as payments:
        payments.seek(0)
        return f"order-{len(payments.readlines()) + 1}"


while True:
    say(f"try {key}")  # returns when it may ask for the lock
    with redis.lock(key, timeout=lease):
        order = next_order()
        say(f"enter {key}")  # returns when its critical section is over: the test stops the process in here
        pay(order, "without-key.txt")
        pay(order, "with-key.txt", idempotency_key=order)
