/**
 * The faults that are tried at each query of a lock, as lists in the order of their use.
 *
 * `late-request` and `late-reply` delay the query or its reply. `close-before` and `close-after`
 * close the connection before or after the server gets the query. Other strings are errors of Redis
 * or PostgreSQL. A fault lasts for a moment by default. With `rival: 'gone'`, the rival has
 * released the lock again when the fault ends.
 */

import type { FaultSpec } from '../../../model/scenario.ts';
import type { Cancellable } from '../../../model/stored/contender-lines.ts';
import { type LockPhase, type Trial, VICTIM } from '../../../model/trial.ts';

/**
 * A fault, and the phases in which it can show something that the other faults do not. The default
 * is every phase but `starting`.
 */
export type Variant = Pick<
  Trial,
  'fault' | 'lasts' | 'rival' | 'sibling' | 'siblingFollows' | 'next' | 'race'
> & {
  readonly phases?: readonly LockPhase[];
};

export const STOP: FaultSpec = { kind: 'stop-contender', contender: VICTIM };
export const KILL: FaultSpec = { kind: 'kill-contender', contender: VICTIM };
/** The phases that consist of one operation of the lock. */
const OPERATION_PHASES = ['acquiring', 'releasing'] as const;
const NOT_WAITING = ['acquiring', 'waking', 'holding', 'releasing', 'working'] as const;

/** These find most bugs, and most often at a query that changes the lock. */
export const LIKELIEST_FAULTS: readonly Variant[] = [
  { fault: 'late-request', lasts: 'lease' },
  { fault: 'close-after' },
];

/**
 * The remaining single faults. Those with a sibling for a rival never outlast a lease, since a fault
 * of that length cuts off the whole process.
 */
export const OTHER_FAULTS: readonly Variant[] = [
  { fault: 'late-reply', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-reply', phases: NOT_WAITING },
  { fault: 'late-request', lasts: 'lease', rival: 'gone', phases: ['holding'] },
  { fault: 'late-reply', sibling: true },
  // A release that comes after the lease may fail, and leave a mutex of the process locked.
  { fault: 'late-request', lasts: 'lease', siblingFollows: true, phases: ['releasing'] },
  { fault: 'NOSCRIPT' },
  { fault: 'READONLY' },
  { fault: 'statement-timeout' },
  { fault: 'terminated-backend' },
  { fault: 'serialization-failure' },
  { fault: KILL, lasts: 'lease', phases: ['waiting'] },
  { fault: KILL, phases: NOT_WAITING },
  { fault: 'late-reply', lasts: 'lease' },
  { fault: 'close-before' },
  { fault: 'close-before', lasts: 'timeouts', phases: OPERATION_PHASES },
  { fault: 'close-before', lasts: 'lease', phases: ['waiting', 'waking', 'holding', 'working'] },
  { fault: STOP, lasts: 'lease' },
  { fault: 'late-request', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-request', phases: NOT_WAITING },
  { fault: 'close-after', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-request', sibling: true },
  { fault: 'close-after', sibling: true },
  { fault: 'OOM' },
  { fault: 'LOADING' },
  { fault: 'read-only' },
  { fault: 'deadlock' },
  { fault: 'lock-timeout' },
];

/**
 * A renewal and a release overtake each other. Only a lock that renews has two queries under way.
 */
export const RACES: readonly Variant[] = [
  { fault: 'late-request', race: true, rival: 'gone', phases: ['holding', 'releasing'] },
  { fault: 'late-reply', race: true, rival: 'gone', phases: ['holding', 'releasing'] },
  { fault: 'late-request', race: true, phases: ['holding'] },
];

/** The only single fault while a process starts, since each such trial must start a new one. */
export const AT_START: Variant = { fault: 'close-after', phases: ['starting'] };

const cancel = (operation: Cancellable): Pick<Trial, 'fault'> => ({
  fault: { kind: 'cancel', contender: VICTIM, operation },
});

export const CANCEL_AT_QUERIES: readonly Variant[] = [
  { ...cancel('acquire'), phases: ['acquiring', 'waiting', 'waking'] },
  { ...cancel('release'), phases: ['releasing'] },
];

/**
 * Cancels an acquire while it waits or as it wakes up, and a release before it has sent anything.
 */
export const CANCEL_BETWEEN_QUERIES: readonly Trial[] = [
  { phase: 'waiting', ...cancel('acquire') },
  { phase: 'waking', ...cancel('acquire') },
  { phase: 'releasing', ...cancel('release') },
];

/** Only the `hunt` command tries these. `next` adds a second fault at the following query. */
export const FURTHER_FAULTS: readonly Variant[] = [
  { fault: 'late-reply', lasts: 'timeouts', rival: 'gone', phases: OPERATION_PHASES },
  { fault: 'late-request', lasts: 'timeouts', rival: 'gone', phases: OPERATION_PHASES },
  { fault: 'close-after', lasts: 'timeouts', rival: 'gone', phases: OPERATION_PHASES },
  { fault: 'late-reply', lasts: 'lease', rival: 'gone' },
  { fault: 'close-before', lasts: 'lease', rival: 'gone', phases: ['waiting', 'holding'] },
  { fault: 'late-reply', sibling: true, rival: 'gone' },
  { fault: 'close-before', sibling: true },
  { fault: 'READONLY', sibling: true },
  { fault: 'statement-timeout', sibling: true },
  { fault: 'close-after', next: 'close-before', rival: 'gone' },
  { fault: 'close-after', next: 'close-after' },
  { fault: 'late-reply', lasts: 'lease', next: 'close-before' },
  { fault: 'close-before', phases: ['starting'] },
  { fault: 'close-before', lasts: 'lease', phases: ['starting'] },
  { fault: 'NOSCRIPT', next: 'close-after' },
  { fault: 'close-before', lasts: 12_000, phases: ['waiting', 'holding'] },
];
