from redis.sentinel import Sentinel

client = Sentinel([("sentinel", 26379)]).master_for("locks")


def close_invoice(invoice):
    with client.lock(invoice.id, timeout=5):
        invoice.close()
