"""A key in a NATS KV bucket whose entries expire. Nothing renews it. Its revision is a fencing token."""
import asyncio
import os
from contextlib import suppress

import nats
from nats.js.errors import BadRequestError, KeyWrongLastSequenceError

KEY = os.environ["LOCK_KEY"]
LEASE = int(os.environ["LOCK_TTL_MS"]) / 1000
SERVERS = os.environ["NATS_URL"].split(",")


async def say(line):
    await asyncio.to_thread(input, f"{line}\n")


async def main():
    client = await nats.connect(SERVERS, reconnect_time_wait=0.1, max_reconnect_attempts=-1)
    bucket = await client.jetstream().create_key_value(bucket="locks", ttl=LEASE, replicas=len(SERVERS))
    while True:
        await say(f"try {KEY}")
        try:
            revision = await bucket.create(KEY, b"taken")
        except KeyWrongLastSequenceError:
            continue
        await say(f"enter {KEY} fencing={revision}")
        with suppress(BadRequestError):  # the lease is over
            await bucket.delete(KEY, last=revision)


asyncio.run(main())
