from redis.sentinel import Sentinel

client = Sentinel([("sentinel", 26379)]).master_for("locks")


def with_lock(name, work):
    with client.lock(name, timeout=5):
        work()
