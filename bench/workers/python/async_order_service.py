"""Serves orders with a coroutine, and runs a query twice a second, as the loop of a worker does."""
import asyncio
import sys
import threading

from order_service import serve


async def serve_async(store_order, poll):
    loop = asyncio.get_running_loop()

    def write():
        asyncio.run_coroutine_threadsafe(store_order(), loop).result()

    threading.Thread(target=serve, args=[write], daemon=True).start()
    while True:
        try:
            await poll()
        except Exception as error:
            print(repr(error), file=sys.stderr, flush=True)
        await asyncio.sleep(0.5)
