/** An ioredis client with default options for each Redis. */
import { Redis } from 'ioredis';

export const clients = (process.env.REDIS_URLS ?? process.env.REDIS_URL)
  .split(',')
  .map((url) => new Redis(url).on('error', ({ message }) => console.error(message)));
