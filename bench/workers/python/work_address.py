"""The work of an application: one call to the test's work address. It raises if the call fails."""
import asyncio
import os
import time
import urllib.request
import uuid


def work(key):
    urllib.request.urlopen(f"{os.environ['WORK_URL']}/{key}").close()


async def work_async(key):
    import aiohttp

    async with aiohttp.request("GET", f"{os.environ['WORK_URL']}/{key}", raise_for_status=True) as reply:
        await reply.read()


async def supply(enqueue):
    """Submits a job each second."""
    while True:
        try:
            await enqueue(uuid.uuid4().hex)
        except Exception as error:
            print(error, flush=True)
        await asyncio.sleep(1)


def supply_forever(enqueue):
    """Submits a job each second, and blocks its thread."""
    while True:
        try:
            enqueue(uuid.uuid4().hex)
        except Exception as error:
            print(error, flush=True)
        time.sleep(1)
