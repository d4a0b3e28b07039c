"""Takes and releases kazoo's lock.

With the argument `listening`, it stops the work when the connection is lost.
Change the calls and their options to those of your own code.
"""
import os

from kazoo.client import KazooClient, KazooState
from protocol import KEY, LEASE, VARIANTS, lost, serve, work


def on_state(state):
    if state != KazooState.CONNECTED:
        lost(state)


def turn():
    with client.Lock("/" + KEY, os.environ["CONTENDER"]):
        work()


client = KazooClient(hosts=os.environ["ZOOKEEPER_CONNECT"], timeout=LEASE)
if "listening" in VARIANTS:
    client.add_listener(on_state)
client.start()
serve(turn)
