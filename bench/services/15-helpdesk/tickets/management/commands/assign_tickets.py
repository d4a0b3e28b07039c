import logging
import signal
import time

from django.core.management.base import BaseCommand
from django.db import connection, transaction

from tickets import kv
from tickets.models import AuditEvent, Ticket

log = logging.getLogger(__name__)
AGENTS = ["desk-a", "desk-b", "desk-c"]


def give_up(signum, frame):
    raise TimeoutError("the round took too long")


@transaction.atomic
def assign():
    waiting = Ticket.objects.select_for_update(skip_locked=True).filter(agent="")
    tickets = list(waiting.order_by("pk")[:200])
    for ticket in tickets:
        ticket.agent = AGENTS[ticket.pk % len(AGENTS)]
    Ticket.objects.bulk_update(tickets, ["agent"])
    AuditEvent.objects.bulk_create(
        AuditEvent(ticket=ticket, action="assigned") for ticket in tickets
    )


class Command(BaseCommand):
    help = "Assigns new tickets to a desk, every three seconds."

    def handle(self, *args, **options):
        signal.signal(signal.SIGALRM, give_up)
        while True:
            try:
                self.run_round()
            except Exception as error:
                log.warning("assignment failed: %s", error)
                kv.reset()
            finally:
                connection.close()
            time.sleep(3)

    def run_round(self):
        lock = kv.client.lock("lock:assign-tickets", timeout=10)
        if not lock.acquire(blocking=False):
            return
        signal.setitimer(signal.ITIMER_REAL, 6, 2)
        try:
            assign()
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)
            lock.release()
