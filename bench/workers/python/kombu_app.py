"""Two kombu consumers, which acknowledge a message after its work."""
import os
import threading

from kombu import Connection, Queue
from kombu.mixins import ConsumerMixin
from work_address import supply_forever, work

EXPORTS = Queue("exports")


def connect():
    return Connection(os.environ["REDIS_URL"], transport_options={"visibility_timeout": 5, "unacked_mutex_expire": 4})


class Exporter(ConsumerMixin):
    def __init__(self):
        self.connection = connect()

    def get_consumers(self, Consumer, _channel):
        return [Consumer([EXPORTS], callbacks=[self.export], prefetch_count=1)]

    def export(self, key, message):
        try:
            work(key)
        except Exception as error:
            print(repr(error), flush=True)
            message.requeue()
        else:
            message.ack()


for _ in range(2):
    threading.Thread(target=Exporter().run, kwargs={"safety_interval": 0.2}, daemon=True).start()
producer = connect().Producer(serializer="json")
supply_forever(lambda key: producer.publish(key, routing_key=EXPORTS.name, declare=[EXPORTS], retry=True))
