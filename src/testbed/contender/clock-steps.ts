/**
 * Steps the wall clock of a contender when a fault says so. Node loads it before everything else,
 * so that all libraries find this `Date`.
 */
import { openSync, readSync } from 'node:fs';
import { leadIn } from './clock-lead.ts';

const controls = openSync(process.env['REDLOCK_CHAOS_KNOBS'] ?? '', 'r');
const bytes = Buffer.alloc(8);

const machineTime = Date.now;
const now = (): number => {
  readSync(controls, bytes, 0, bytes.length, 0);
  return machineTime() + leadIn(bytes);
};

Date.now = now;
globalThis.Date = new Proxy(Date, {
  construct: (date, values, target) =>
    Reflect.construct(date, values.length === 0 ? [now()] : values, target),
  apply: () => new Date().toString(),
});
