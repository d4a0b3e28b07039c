import asyncio
import os
from urllib.request import urlopen

from procrastinate import App, PsycopgConnector

app = App(
    connector=PsycopgConnector(conninfo=os.environ["DATABASE_URL"]),
    worker_defaults={"update_heartbeat_interval": 1, "stalled_worker_timeout": 5, "fetch_job_polling_interval": 1},
)


@app.periodic(cron="* * * * * *")
@app.task(lock="statistics")
def statistics(timestamp):
    urlopen(f"{os.environ['WORK_URL']}/statistics")


@app.periodic(cron="* * * * * *")
@app.task
async def retry_stalled_jobs(timestamp):
    """Without this task, the job of a dead worker keeps its lock for ever."""
    if "MISTAKE" not in os.environ:
        stalled = await app.job_manager.get_stalled_jobs(seconds_since_heartbeat=5)
        await asyncio.gather(*map(app.job_manager.retry_job, stalled))
