/**
 * A built-in lock on Redis for scheduled work that is due once in each period. Its key stores the
 * number of the last period that was begun, and an acquire succeeds only in a later period. So the
 * lock stays taken until the period ends, whether or not the work is over. The broken variant
 * deletes the key after the work.
 */

import type { LockDefinition } from '../../../../model/lock.ts';
import { parsePeriod } from '../../../../model/period.ts';
import { withMistake } from '../../with-mistake.ts';
import { type LockScripts, ON_ONE_PRIMARY, scriptedLock } from './scripted-lock.ts';

const PERIOD = parsePeriod('1s');

/**
 * `setting` is the length of the period in milliseconds. 20 ms are added to the time, because a
 * timer may fire slightly early.
 */
const SCRIPTS: LockScripts = {
  acquire: `local period = math.floor((now + 20) / setting)
if tonumber(redis.call('get', key) or 0) >= period then return 0 end
redis.call('set', key, period) return 1`,
  release: 'return 1',
  extend: 'return 1',
};

const connectWith =
  (scripts: LockScripts): LockDefinition['connect'] =>
  (context) =>
    scriptedLock(context, scripts, (context.contract?.oncePer ?? PERIOD).length);

export const oncePerPeriod: LockDefinition = {
  ...ON_ONE_PRIMARY,
  name: 'once-per-period',
  sentence:
    'A lock for work that is due once a second: Redis stores the last period that was begun.',
  contract: { oncePer: PERIOD },
  connect: connectWith(SCRIPTS),
};

export const oncePerPeriodReleased = withMistake(oncePerPeriod, 'A lock for scheduled work')(
  'once-per-period-released',
  'it is released after the work, so an instance with a late timer does the work again',
  connectWith({ ...SCRIPTS, release: `return redis.call('del', key)` }),
);
