"""APScheduler 4 on PostgreSQL, with a job that is due every two seconds. `setup` creates its tables."""
import asyncio
import logging
import os
import sys
from importlib.metadata import version

from apscheduler import AsyncScheduler, current_job
from apscheduler.datastores.sqlalchemy import SQLAlchemyDataStore
from apscheduler.eventbrokers.asyncpg import AsyncpgEventBroker
from apscheduler.triggers.cron import CronTrigger
from sqlalchemy import make_url
from sqlalchemy.ext.asyncio import create_async_engine
from work_address import work_async


async def digest():
    await work_async(f"digest-{current_job.get().scheduled_fire_time.timestamp():.0f}")


async def main():
    engine = create_async_engine(make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+asyncpg", query={}))
    broker = AsyncpgEventBroker.from_async_sqla_engine(engine)
    # The option for the lease has moved from the data store to the scheduler.
    if version("apscheduler") < "4.0.0a6":
        scheduler = AsyncScheduler(SQLAlchemyDataStore(engine, lock_expiration_delay=4), broker)
    else:
        scheduler = AsyncScheduler(SQLAlchemyDataStore(engine), broker, lease_duration=4, cleanup_interval=4)
    async with scheduler:
        if "setup" in sys.argv:
            await scheduler.configure_task(digest, max_running_jobs=10)
            await scheduler.add_schedule(digest, CronTrigger(second="*/2", timezone="UTC"), id="digest")
        else:
            await scheduler.run_until_stopped()


logging.basicConfig()
asyncio.run(main())
