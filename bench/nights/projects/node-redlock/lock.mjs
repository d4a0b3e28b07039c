import Redis from 'ioredis';
import Redlock from 'redlock';

const redlock = new Redlock(process.env.REDIS_URLS.split(',').map((url) => new Redis(url)));

export const closeInvoice = (invoice) => redlock.using([invoice.id], 5_000, () => invoice.close());
