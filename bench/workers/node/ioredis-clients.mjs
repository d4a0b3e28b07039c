/** An ioredis client with default options for each Redis. */
import { Redis } from 'ioredis';

export const clients = (process.env.REDIS_URL ?? process.env.REDIS_URLS)
  .split(',')
  .map((url) => new Redis(url).on('error', ({ message }) => console.error(message)));
