"""Two threads that share one BoundedSemaphore of hot-redis. This is Python 2."""

import os
import sys
import threading
from Queue import Queue
from urlparse import urlparse

from hot_redis import BoundedSemaphore, HotClient

key = os.environ["LOCK_KEY"]
url = urlparse(os.environ["REDIS_URL"])
client = HotClient(host=url.hostname, port=url.port)
semaphore = BoundedSemaphore(value=int(os.environ["LOCK_PERMITS"]), key=key, client=client)


def say(word, number):
    os.write(1, "%s %s as=%s\n" % (word, key, number))


def work(number, inbox):
    while True:
        say("try", number)
        inbox.get()
        try:
            semaphore.acquire()
        except Exception as error:
            sys.stderr.write("%r\n" % error)
            say("refused", number)
            continue
        say("enter", number)
        inbox.get()
        try:
            semaphore.release()
        except Exception as error:
            sys.stderr.write("%r\n" % error)


inboxes = {"1": Queue(), "2": Queue()}
for item in inboxes.items():
    thread = threading.Thread(target=work, args=item)
    thread.daemon = True
    thread.start()
for line in iter(sys.stdin.readline, ""):
    verb, number = line.split()[:2]  # "go 2" or "leave 2"
    inboxes[number].put(verb)
