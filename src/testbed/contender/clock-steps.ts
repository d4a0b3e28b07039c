/**
 * Replaces `Date` in a contender's process, so that a fault can make its wall clock jump. Each
 * reading adds the offset from the file that REDLOCK_CHAOS_KNOBS names, and the fault writes into
 * that file.
 *
 * Node loads this with `--import`, before everything else, so that all lock libraries find this
 * `Date`.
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
