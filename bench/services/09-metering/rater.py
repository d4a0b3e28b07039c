import logging
import time

from pg8000.native import Error

from database import connect

log = logging.getLogger("rater")

# One statement claims an event, prices it and adds it to the account, so it is charged only once.
RATE_NEXT = """
WITH claimed AS (
    UPDATE usage_events SET rated_at = now() WHERE event_id = (
        SELECT event_id FROM usage_events WHERE rated_at IS NULL
        ORDER BY received_at LIMIT 1 FOR UPDATE SKIP LOCKED)
    RETURNING event_id, account_id, units
), billed AS (
    UPDATE accounts SET owed_cents = owed_cents + units * cents_per_unit FROM claimed WHERE id = account_id
    RETURNING event_id, units * cents_per_unit AS cents
)
INSERT INTO charges SELECT event_id, cents FROM billed RETURNING event_id
"""


def main():
    db = connect()
    while True:
        try:
            if not db.run(RATE_NEXT):
                time.sleep(0.3)
        except (Error, OSError) as error:
            log.warning("Rating failed, and will be tried again: %s", error)
            time.sleep(2)


if __name__ == "__main__":
    main()
