/** A result of a trial that the user should look at, although it proves no bug. */

import type { Exchange } from '../../../../history/traffic.ts';
import type { WorkHarm } from '../../../../model/harm.ts';
import type { Difference } from '../../../../model/stored/difference.ts';
import { REPLIES } from './difference.ts';

/** Each title gets what differs. The names of the kinds are a part of the ids of findings. */
const KINDS = {
  'added-rows': {
    title: (what) => `An unsuccessful request keeps some writes, and ${what} differs`,
  },
  numbers: { title: (what) => `The numbers in ${what} have a gap or another order` },
  'token-gap': { title: (what) => `${what} skips a number`, needsFault: true },
  'other-rows': { title: (what) => `A change of ${what} goes to another row` },
  'other-batches': { title: (what) => `Jobs share ${what} in another way` },
  'refused-write': { title: (what) => `A refused write leaves a further row in ${what}` },
  'cache-miss': { title: (what) => `Both requests miss a cache, and add to ${what}` },
  bodies: { title: (what) => `The replies differ in ${what}` },
  keys: { title: (what) => `${what} can be stale in Redis` },
  'locked-key': {
    title: (what) => `After a fault under the lock, ${what} can be stale in Redis`,
    needsFault: true,
  },
  queue: { title: (what) => `A queue differs in ${what}` },
  bookkeeping: { title: (what) => `The bookkeeping in ${what} differs`, needsFault: true },
  'deleted-twice': { title: () => 'Both requests succeed in deleting the same thing' },
  'hidden-refusal': { title: () => 'A request leaves out its write, and redirects as usual' },
  interleaved: { title: (what) => `The order of HTTP requests decides ${what}` },
  'late-job': { title: (what) => `A late job changes ${what}` },
  'repeated-call': { title: (what) => `The call ${what} takes effect twice`, needsFault: true },
  'half-done': { title: (what) => `An interruption leaves ${what} half done`, needsFault: true },
  'lost-work': { title: (what) => `A failover loses confirmed work in ${what}`, needsFault: true },
  'lost-throttle': {
    title: (what) => `A failover forgets a key, and ${what} differs`,
    needsFault: true,
  },
  'forgotten-key': { title: (what) => `A failover forgets a write to ${what}`, needsFault: true },
  'after-failover': { title: (what) => `A failover changes ${what}`, needsFault: true },
  'no-expiry': {
    title: (what) => `A broken connection leaves ${what} without an expiry`,
    needsFault: true,
  },
  'around-call': {
    title: (what) => `A fault at a call to the API changes ${what}`,
    needsFault: true,
  },
} satisfies Record<string, { title: (what: string) => string; needsFault?: true }>;

export interface WarningText {
  readonly kind: keyof typeof KINDS;
  /** Replaces the title of its kind. */
  readonly title?: string;
  /** Set if confirmed work is missing. That fails the test, although it names no bug. */
  readonly loss?: WorkHarm;
  /** What was seen, and why it proves no bug. */
  readonly text: string;
}

export interface Warning {
  readonly kind: string;
  readonly needsFault: boolean;
  readonly loss?: WorkHarm | undefined;
  readonly title: string;
  readonly text: string;
  /** The columns, tables and keys that differ. */
  readonly harm: readonly string[];
  readonly difference: Difference;
  /** The family of the stale keys, if the warning is about any. */
  readonly family?: string;
  /** The query that has failed, if the warning is about one. */
  readonly query?: Exchange | undefined;
}

const mainHarmOf = (harm: readonly string[], { traits }: Difference): string => {
  const data = harm.filter((name) => name !== REPLIES);
  return data.find((name) => !traits?.timestamps.includes(name)) ?? data[0] ?? 'the replies';
};

export const warningFrom = (
  { kind, title, text, loss }: WarningText,
  harm: readonly string[],
  difference: Difference,
): Warning => {
  const mainHarm = mainHarmOf(harm, difference);
  return {
    kind,
    needsFault: 'needsFault' in KINDS[kind] && difference.hasFault === true,
    title: title ?? KINDS[kind].title(mainHarm),
    text,
    loss,
    harm,
    ...(kind === 'keys' && { family: mainHarm }),
    difference: { ...difference, ignorable: [] },
  };
};
