import logging
import os
import time

import redis
import uvicorn
from fastapi import Depends, FastAPI, HTTPException
from pg8000.native import Error
from pydantic import BaseModel, Field

from database import connect

log = logging.getLogger("api")
app = FastAPI()
counters = redis.from_url(
    os.environ["REDIS_URL"], socket_timeout=0.5, socket_connect_timeout=0.5, retry_on_error=[redis.ReadOnlyError]
)


class Usage(BaseModel):
    event_id: str = Field(min_length=1, max_length=100)
    units: int = Field(gt=0, le=100_000)


def within_quota(account: str):
    key = f"quota:{account}:{int(time.time()) // 10}"
    try:
        used = counters.pipeline().incr(key).expire(key, 30).execute()[0]
    except redis.RedisError as error:
        log.warning("The quota was not checked: %s", error)
        return
    if used > 2000:
        raise HTTPException(429, "This account sends too many events.")


@app.post("/accounts/{account}/usage", status_code=202, dependencies=[Depends(within_quota)])
def record(account: str, usage: Usage):
    try:
        with connect() as db:
            if not db.run("SELECT 1 FROM accounts WHERE id = :id", id=account):
                raise HTTPException(404, "There is no such account.")
            db.run(
                "INSERT INTO usage_events VALUES (:event_id, :account, :units) ON CONFLICT DO NOTHING",
                account=account,
                **usage.model_dump(),
            )
    except (Error, OSError) as error:
        log.warning("The event was not confirmed: %s", error)
        raise HTTPException(503, "Please send the event again.") from error
    return {"event_id": usage.event_id}


if __name__ == "__main__":
    uvicorn.run(app, host="127.0.0.1", port=int(os.environ["PORT"]), log_level="warning")
