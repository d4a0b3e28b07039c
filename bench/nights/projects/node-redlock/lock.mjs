import Redis from 'ioredis';
import Redlock from 'redlock';

const redlock = new Redlock(process.env.REDIS_URLS.split(',').map((url) => new Redis(url)));

export const withLock = (name, work) => redlock.using([name], 5_000, work);
