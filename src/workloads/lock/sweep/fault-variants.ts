/**
 * The faults that are tried at each request of a lock, as lists in the order of their use. In each
 * trial, the fault hits one contender, the victim, while another, the rival, asks for the lock. A
 * phase is what the victim is doing, such as acquiring, or `waking` when the lock that it waits for
 * is released.
 *
 * - `fault`: `late-request` and `late-reply` delay the request or its reply. `close-before` and
 *   `close-after` close the connection before or after the server gets the request. Other strings
 *   are errors of Redis or PostgreSQL.
 * - `lasts`: a moment by default. With `lease`, until the victim's lease is over. With `timeouts`,
 *   until its call has given up. A number is in milliseconds.
 * - `rival: 'gone'`: the rival has released the lock again when the fault ends.
 * - `sibling`: the rival is another thread of the victim's own process.
 */

import type { Cancellable } from '../../../model/event.ts';
import type { FaultSpec } from '../../../model/scenario.ts';
import { type LockPhase, type Trial, VICTIM } from '../../../model/trial.ts';

/**
 * A fault, and the phases in which it can show something that the other faults do not. The default
 * is every phase but `starting`.
 */
export type Variant = Pick<Trial, 'fault' | 'lasts' | 'rival' | 'sibling' | 'next' | 'race'> & {
  readonly phases?: readonly LockPhase[];
};

export const STOP: FaultSpec = { kind: 'stop-contender', contender: VICTIM };
export const KILL: FaultSpec = { kind: 'kill-contender', contender: VICTIM };
/** The phases that are a single call of the lock. */
const CALLS = ['acquiring', 'releasing'] as const;
/** `working` is the only phase of a program that decides for itself when to lock. */
const NOT_WAITING = ['acquiring', 'waking', 'holding', 'releasing', 'working'] as const;

/** These find most bugs, and most often at a request that changes the lock. */
export const LIKELIEST_FAULTS: readonly Variant[] = [
  { fault: 'late-request', lasts: 'lease' },
  { fault: 'close-after' },
];

/**
 * With a sibling, no fault outlasts a lease: a lock object with one token cannot tell a late holder
 * from its successor.
 */
export const OTHER_FAULTS: readonly Variant[] = [
  { fault: 'late-reply', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-reply', phases: NOT_WAITING },
  { fault: 'late-request', lasts: 'lease', rival: 'gone', phases: ['holding'] },
  { fault: 'late-reply', sibling: true },
  { fault: 'NOSCRIPT' },
  { fault: 'READONLY' },
  { fault: 'statement-timeout' },
  { fault: 'terminated-backend' },
  { fault: 'serialization-failure' },
  { fault: KILL, lasts: 'lease', phases: ['waiting'] },
  { fault: KILL, phases: NOT_WAITING },
  { fault: 'late-reply', lasts: 'lease' },
  { fault: 'close-before' },
  { fault: 'close-before', lasts: 'timeouts', phases: CALLS },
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
 * A renewal and a release overtake each other. Only a lock that renews has two requests under way.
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

export const CANCEL_AT_REQUESTS: readonly Variant[] = [
  { ...cancel('acquire'), phases: ['acquiring', 'waiting', 'waking'] },
  { ...cancel('release'), phases: ['releasing'] },
];

/** Cancels a call during the wait, at its end, and before the release has sent anything. */
export const CANCEL_BETWEEN_REQUESTS: readonly Trial[] = [
  { phase: 'waiting', ...cancel('acquire') },
  { phase: 'waking', ...cancel('acquire') },
  { phase: 'releasing', ...cancel('release') },
];

/** Only the `hunt` command tries these. `next` adds a second fault at the following request. */
export const FURTHER_FAULTS: readonly Variant[] = [
  { fault: 'late-reply', lasts: 'timeouts', rival: 'gone', phases: CALLS },
  { fault: 'late-request', lasts: 'timeouts', rival: 'gone', phases: CALLS },
  { fault: 'close-after', lasts: 'timeouts', rival: 'gone', phases: CALLS },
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
