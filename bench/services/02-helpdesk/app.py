import os
import time

import redis
from flask import Flask, abort, request
from sqlalchemy import select
from sqlalchemy.exc import SQLAlchemyError

from models import History, Session, Team, Ticket

app = Flask(__name__)
store = redis.Redis.from_url(
    os.environ["REDIS_URL"],
    decode_responses=True,
    socket_timeout=2,
    socket_connect_timeout=2,
    retry_on_error=[redis.ReadOnlyError, redis.ConnectionError],
)


@app.before_request
def throttle():
    key = f"throttle:{request.remote_addr}:{int(time.time() // 60)}"
    hits, _ = store.pipeline().incr(key).expire(key, 120).execute()
    if hits > 6000:
        abort(429)


def prefix_of(slug):
    prefix = store.get(f"team:{slug}:prefix")
    if prefix is None:
        with Session() as db:
            prefix = (db.get(Team, slug) or abort(404)).prefix
        store.setex(f"team:{slug}:prefix", 60, prefix)
    return prefix


@app.post("/teams/<slug>/tickets")
def open_ticket(slug):
    subject = request.get_json().get("subject")
    if not isinstance(subject, str) or not subject.strip():
        abort(400, "A ticket needs a subject.")
    prefix = prefix_of(slug)
    # Each team numbers its own tickets, and customers quote that number in their replies.
    ticket = Ticket(team=slug, number=store.incr(f"team:{slug}:tickets"), subject=subject)
    with Session.begin() as db:
        db.add(ticket)
        db.flush()
        db.add(History(ticket_id=ticket.id, action="opened"))
    return {"reference": f"{prefix}-{ticket.number}", "subject": subject}, 201


@app.get("/teams/<slug>/tickets/<int:number>")
def show_ticket(slug, number):
    with Session() as db:
        ticket = db.scalar(select(Ticket).filter_by(team=slug, number=number)) or abort(404)
    return {"reference": f"{prefix_of(slug)}-{number}", "subject": ticket.subject}


@app.errorhandler(redis.RedisError)
@app.errorhandler(SQLAlchemyError)
@app.errorhandler(OSError)
def unavailable(error):
    app.logger.warning("A backend failed: %s", error)
    return {"error": "Please try again shortly."}, 503
