/**
 * What the lock's preflight can find instead of a lock that it can follow. The program is then
 * started again, with the preflight that fits it.
 *
 * The hints here appear in the errors of both preflights.
 */

import { UsageError } from '../../../model/errors.ts';
import type { PreflightBed, PreflightOptions } from './preflight-bed.ts';

export interface LockPreflightOptions extends PreflightOptions {
  /** Whether the running program has shown that it takes locks without waiting for orders. */
  readonly actsAsApplication: (bed: PreflightBed) => Promise<boolean>;
}

/** The program takes no orders, and needs the preflight of an application. */
export interface ApplicationFound {
  readonly kind: 'application';
  /** It reports its holds in the events file that REDLOCK_CHAOS_EVENTS names. */
  readonly writesEvents: boolean;
}

export const APPLICATION: ApplicationFound = { kind: 'application', writesEvents: false };
export const APPLICATION_WITH_EVENTS: ApplicationFound = { ...APPLICATION, writesEvents: true };

/**
 * The lock uses its servers, but no single key there shows its holder. It must be measured by its
 * behaviour alone.
 */
export interface UnseenLock {
  readonly kind: 'unseen';
}

export const UNSEEN: UnseenLock = { kind: 'unseen' };

/** One line for each kind of program. */
export const WAYS_TO_SHOW_WORK = [
  "A web service must listen on the port in $PORT. Name a request that changes data, as in --request 'POST /orders'.",
  'A worker must send an HTTP request to $WORK_URL/ID during each job, where ID identifies the job. The test sets WORK_URL. If its first job comes late, as after a rare poll, add --start-timeout 2m.',
  'A small program that only takes a lock must print `enter KEY` and flush its output each time it has acquired the lock named KEY. `redlock-chaos init` writes such a program.',
];

export const EVENTS_HINT =
  'Write a line such as {"who":"c1/job-7","type":"enter","key":"job-7"} when the work begins, and the same with "exit" when it ends.';

export const unreadableWorkLog = (name: string, line: string): UsageError =>
  new UsageError(
    `${name} wrote a line to REDLOCK_CHAOS_EVENTS that cannot be read: ${line.slice(0, 200)}`,
    { hint: EVENTS_HINT },
  );
