"""python-etcd3's Lock. The library does not renew, so the holder calls refresh()."""
import os
from urllib.parse import urlsplit

import etcd3
from protocol import KEY, WHOLE_SECONDS, renewing, serve, work

endpoint = urlsplit(os.environ["ETCD_ENDPOINTS"].split(",")[0])
client = etcd3.client(endpoint.hostname, endpoint.port)


def turn():
    with client.lock(KEY, ttl=WHOLE_SECONDS) as lock, renewing(lock.refresh):
        work()


serve(turn)
