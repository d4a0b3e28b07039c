"""tooz's lock on Redis or memcached. The coordinator's heartbeat renews it."""
import os
from urllib.parse import urlencode

import tooz.coordination
from protocol import KEY, WHOLE_SECONDS, serve, work


def turn():
    with coordinator.get_lock(KEY.encode()):
        work()


server = os.environ.get("REDIS_URL") or "memcached://" + os.environ["MEMCACHED"]
timeouts = urlencode(dict.fromkeys(["timeout", "lock_timeout", "membership_timeout"], WHOLE_SECONDS))
coordinator = tooz.coordination.get_coordinator(f"{server}?{timeouts}", os.environ["CONTENDER"].encode())
coordinator.start(start_heart=True)
serve(turn)
