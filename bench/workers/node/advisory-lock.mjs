/** advisory-lock, which opens a connection of node-postgres for each hold. */
import advisoryLock from 'advisory-lock';
import { KEY, serve, work } from './protocol.mjs';

const mutex = advisoryLock.default(process.env.DATABASE_URL)(KEY);

await serve(() => mutex.withLock(() => work()));
