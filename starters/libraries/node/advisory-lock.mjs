// Takes an advisory lock of PostgreSQL, for which the library opens a connection each time.
// Change the calls and their options to those of your own code.
import library from 'advisory-lock';
import { KEY, serve, work } from './protocol.mjs';

// Version 2 exports its function as `default`, and version 1 exports it directly.
const advisoryLock = library.default ?? library;
const mutex = advisoryLock(process.env.DATABASE_URL)(KEY);

await serve(() => mutex.withLock(() => work()));
