/**
 * The sentences with which the serial check reports what it has seen. `names` has the names of a
 * pair's requests, and `what` says what differs, such as `orders.state`.
 */

import type { DataFault } from '../../../../model/data.ts';
import { ignoreOptionFor } from '../../../../model/data-names.ts';
import { duration, list } from '../../../../model/phrases.ts';
import { anInstanceOf } from '../../../../model/question.ts';
import type { Millis } from '../../../../model/time.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { type Irregularity, THE_REPLIES } from './reference.ts';
import type { WarningText } from './warning.ts';

export const UNFINISHED =
  'the work after a reply did not come to an end, so its rows could not be compared';

/** The sentence also fits a test that has no invariants. */
export const NO_BUG = 'This is only a warning, since no invariant forbids it.';

export const pairInWords = (names: readonly string[]): string =>
  list([...new Set(names)].map((name) => `"${name}"`));

export const differs = (what: string): string => `it found a difference in ${what}`;

export const doesNotRepeat = (
  names: readonly string[],
  irregularities: readonly Irregularity[],
): string => {
  const varying = [...new Set(irregularities.map(({ what }) => what))];
  const tables = varying.filter((what) => what !== THE_REPLIES);
  const parts = varying.map((what) => (what === THE_REPLIES ? what : `the rows of ${what}`));
  const remedy = varying.includes(THE_REPLIES)
    ? 'Look for state that the test does not restore, such as a rate limit in memory.'
    : `If that is harmless, add ${ignoreOptionFor(tables)}.`;
  return `Even one after the other, ${pairInWords(names)} did not end the same way each time: ${list(parts)} vary. ${remedy}`;
};

export const tooManySteps = (what: string): string =>
  `the serial check found a difference in ${what}, but the command sends too many HTTP requests to try every order. Race only one of them, and move the earlier ones into a preparation`;

export const interleaves = (names: readonly string[], what: string): WarningText => ({
  kind: 'interleaved',
  text: `The result of ${pairInWords(names)} depends on how the HTTP requests of two clients alternate. The difference is in ${what}. Only a single HTTP request is expected to be atomic. ${NO_BUG}`,
});

export const overtakesJob = (names: readonly string[], what: string): WarningText => ({
  kind: 'late-job',
  text: `The result of ${pairInWords(names)} depends on whether one request comes while the job of the other is still in its queue. The difference is in ${what}. A job may always begin late. ${NO_BUG}`,
});

export const afterKill = (name: string, what: string): WarningText => ({
  kind: 'half-done',
  text: `When an instance dies during "${name}" and its client retries, the first attempt can leave some of its writes behind. That shows in ${what}. The client got no confirmation for that attempt. Check that your application removes or completes those writes later. ${NO_BUG}`,
});

export const afterJobInterruption = (
  worker: string,
  fault: DataFault,
  name: string,
  what: string,
): WarningText => ({
  kind: 'half-done',
  text: `When ${anInstanceOf(worker)} ${fault === 'lost-reply' ? 'loses a reply' : 'dies'} during the job of "${name}", that job can leave other data than usual. That shows in ${what}. That is right for a record of its attempts, or if --delivery allows it. ${NO_BUG}`,
});

const failureInWords = ({ outcome, inShort }: ObservedCall): string => {
  if (outcome === 'refused') return 'be refused';
  if (outcome === 'unknown' && /^[23]/.test(inShort)) return `give an unusual answer (${inShort})`;
  return outcome === 'unknown' ? `fail (${inShort})` : 'have one of its HTTP requests fail';
};

export const leftBehind = (
  name: string,
  call: ObservedCall,
  fault: DataFault,
  what: string,
): WarningText => ({
  kind: fault === 'race' ? 'added-rows' : 'half-done',
  text: `When ${fault === 'race' ? 'it overlaps another request' : 'a fault hits it'}, "${name}" can ${failureInWords(call)} after some of its writes. That shows in ${what}. ${NO_BUG}`,
});

export const aroundWorkCall = (name: string, what: string): WarningText => ({
  kind: 'around-call',
  text: `When a fault hits "${name}" around its call to ${WORK_NODE}, it can end differently from the same requests one after the other. That shows in ${what}. ${NO_BUG}`,
});

export const inQueue = (names: readonly string[], what: string): WarningText => ({
  kind: 'queue',
  text: `The jobs of ${pairInWords(names)} can leave other rows in their queue than they do one after the other. That shows in ${what}, and all other data is the same. ${NO_BUG}`,
});

export const inBookkeeping = (names: readonly string[], what: string): WarningText => ({
  kind: 'bookkeeping',
  text: `After a fault, ${pairInWords(names)} can leave another record of its attempts than usual. That shows in ${what}. All rows are there, and all other data is the same. ${NO_BUG}`,
});

/** It has the kind of lost work, so that a baseline knows the finding whichever of the two it is. */
export const notDone = (name: string, what: string, waited: Millis): WarningText => ({
  kind: 'lost-work',
  loss: 'not-done',
  title: `Confirmed work in ${what} is not done ${duration(waited)} after a failover`,
  text: `The client of ${name} was told that the request had succeeded, and the request has stored a row. But the rest of its work was not done ${duration(waited)} after a failover. The missing work belongs in ${what}. If a periodic task does that work later, give it more time with --job-deadline.`,
});

const EXCUSED = {
  numbers: 'can draw numbers in another order, or leave a gap, although no number is given twice',
  'token-gap': 'can skip a number while all other data is right, as a fencing token rightly does',
  'other-rows': 'can make the same changes to other rows, as with SKIP LOCKED',
  'cache-miss': 'can miss a cache twice when two requests overlap, and add rows for both misses',
  'refused-write':
    'can add an unusual row after the database has refused its write, as an audit log rightly does',
  'other-batches':
    'can have jobs share a generated value in another way, as when one worker does both in a batch',
};

export const excused = (
  kind: keyof typeof EXCUSED,
  names: readonly string[],
  what: string,
): WarningText => ({
  kind,
  text: `${pairInWords(names)} ${EXCUSED[kind]}. That shows in ${what}. ${NO_BUG}`,
});

export const otherBodies = (names: readonly string[], what: string): WarningText => ({
  kind: 'bodies',
  text: `At once, ${pairInWords(names)} can give replies that no serial order gives, although the data is right. They differ in ${what}. That is harmless for a count of likes, but not for a ticket number that two callers get.`,
});

export const otherKeys = (names: readonly string[], keys: readonly string[]): WarningText => ({
  kind: 'keys',
  text: `At once, ${pairInWords(names)} can leave Redis as no serial order does, as with a stale cache or a session that has come back. All other data is right. The difference is in ${list(keys)}. To make that a bug, print it with --state. To accept it, add ${ignoreOptionFor(keys)}.`,
});

export const lockedKeys = (names: readonly string[], keys: readonly string[]): WarningText => ({
  kind: 'locked-key',
  text: `After a fault under the lock, ${pairInWords(names)} can leave Redis as no serial order does. The database is right. The difference is in ${list(keys)}, which a request reads and writes while it has the lock. Such a key may be a cache if it expires, or if your application can do without it. To make that a bug, print it with --state. To accept it, add ${ignoreOptionFor(keys)}.`,
});

export const deletedTwice = (names: readonly string[]): WarningText => ({
  kind: 'deleted-twice',
  text: `Two clients can both succeed with ${pairInWords(names)} at once, although one is refused when they take turns. The data is the same.`,
});

export const mayBeRefused = (name: string, what: string): WarningText => ({
  kind: 'hidden-refusal',
  text: `When it overlaps another request, "${name}" can leave out its write, and still redirect as usual. That shows in ${what}. It is right if the next page tells the user so, and a lost update otherwise.`,
});

export const strayWrite = (tables: readonly string[]): string =>
  `One trial differed from the same requests one after the other in ${list(tables)}, which its requests do not usually write in that way, and its repeat did not. That may be a rare background job, or a race that shows only by chance.`;
