"""A web service that counts orders in Django's cache."""
from concurrent.futures import ThreadPoolExecutor

from django.conf import settings
from django.core.cache import cache
from order_service import serve


def serve_counter(caches):
    # The data check reads the key `orders`, without Django's prefix.
    caches["default"]["KEY_FUNCTION"] = lambda key, prefix, version: key
    settings.configure(CACHES=caches)
    # Django has a cache for each thread. One thread serves all requests, as in Gunicorn's default.
    thread = ThreadPoolExecutor(1)
    thread.submit(lambda: cache.add("orders", 0, None)).result()
    serve(lambda: thread.submit(lambda: cache.incr("orders")).result())
