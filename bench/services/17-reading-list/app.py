"""Articles and highlights are in PostgreSQL. Bookmarks are only in Redis."""

import json
import os
from pathlib import Path

import psycopg
import redis
from flask import Flask, request
from redis.backoff import NoBackoff
from redis.retry import Retry

app = Flask(__name__)
store = redis.Redis.from_url(
    os.environ.get("REDIS_URL", "redis://127.0.0.1:6379"),
    socket_timeout=3,
    socket_connect_timeout=2,
    retry=Retry(NoBackoff(), 0),
    decode_responses=True,
)
REPLICAS = int(os.environ.get("REDIS_REPLICAS", "1"))


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], connect_timeout=3)


@app.cli.command("init-db")
def init_db():
    with connect() as conn:
        conn.execute(Path(__file__).with_name("schema.sql").read_text())


@app.errorhandler(redis.RedisError)
def redis_failed(error):
    app.logger.warning("redis: %s", error)
    store.connection_pool.disconnect()
    return {"error": "try again"}, 503


@app.errorhandler(psycopg.OperationalError)
def database_failed(error):
    app.logger.warning("postgres: %s", error)
    return {"error": "try again"}, 503


@app.get("/health")
def health():
    return {"ok": True}


@app.post("/articles")
def add_article():
    with connect() as conn:
        (article_id,) = conn.execute(
            "INSERT INTO articles (title, url) VALUES (%s, %s) RETURNING id",
            (request.json["title"], request.json["url"]),
        ).fetchone()
    return {"id": article_id}, 201


@app.post("/readers/<reader>/highlights")
def add_highlight(reader):
    with connect() as conn:
        (highlight_id,) = conn.execute(
            "INSERT INTO highlights (article_id, reader, quote)"
            " VALUES (%s, %s, %s) RETURNING id",
            (request.json["article"], reader, request.json["quote"]),
        ).fetchone()
    return {"id": highlight_id}, 201


@app.put("/readers/<reader>/bookmarks/<name>")
def save_bookmark(reader, name):
    """Confirms a bookmark only once the replicas have it. A retry is harmless."""
    bookmark = {"article": request.json["article"], "page": request.json["page"]}
    pipe = store.pipeline(transaction=False)
    pipe.hset(f"bookmarks:{reader}", name, json.dumps(bookmark))
    pipe.wait(REPLICAS, 1000)
    _, copies = pipe.execute()
    if copies < REPLICAS:
        raise redis.RedisError("the bookmark did not reach a replica")
    return bookmark


@app.get("/readers/<reader>/bookmarks")
def list_bookmarks(reader):
    saved = store.hgetall(f"bookmarks:{reader}")
    return {name: json.loads(value) for name, value in saved.items()}
