/** What can go wrong for the user. The harm of a problem decides its exit code and its rank. */

import { EXIT } from './errors.ts';

/** The worst comes first. Every table and every format calls a harm by its `word`. */
export const HARMS = {
  'wrong-data': { word: 'wrong data', exitCode: EXIT.violated },
  /** An instance fails every request, or does none of its work. */
  outage: { word: 'stuck', exitCode: EXIT.unavailable },
  lost: { word: 'work lost', exitCode: EXIT.violated },
  repeated: { word: 'repeated', exitCode: EXIT.violated },
  'not-done': { word: 'unfinished', exitCode: EXIT.violated },
  'broken-rule': { word: 'broken rule', exitCode: EXIT.violated },
  blocked: { word: 'blocked', exitCode: EXIT.unavailable },
  overlap: { word: 'overlap', exitCode: EXIT.violated },
  'partly-stuck': { word: 'partly stuck', exitCode: EXIT.unavailable },
  /** New requests succeed, and some earlier ones never get a reply. */
  hanging: { word: 'some hang', exitCode: EXIT.unavailable },
  'too-slow': { word: 'too slow', exitCode: EXIT.unavailable },
  error: { word: 'error', exitCode: EXIT.infrastructure },
  /** The test ended before it had done its planned work. */
  'cut-short': { word: 'no result', exitCode: EXIT.inconclusive },
  'seen-once': { word: 'seen once', exitCode: EXIT.inconclusive },
  unanswered: { word: 'no answer', exitCode: EXIT.inconclusive },
  /** A difference in the data that proves no harm. */
  warning: { word: 'warning', exitCode: EXIT.asExpected },
  slow: { word: 'slow', exitCode: EXIT.asExpected },
  none: { word: 'note', exitCode: EXIT.asExpected },
} as const;

export type Harm = keyof typeof HARMS;

/** How work that was confirmed to its client can be missing. */
export type WorkHarm = Extract<Harm, 'lost' | 'not-done'>;

export const HARM_NAMES = Object.keys(HARMS) as readonly Harm[];

/** Negative if the first is worse. */
export const byHarm = (one: Harm, other: Harm): number =>
  HARM_NAMES.indexOf(one) - HARM_NAMES.indexOf(other);

export const worstHarm = (harms: readonly Harm[]): Harm => harms.toSorted(byHarm)[0] ?? 'none';

/** Whether it keeps a command from passing, unless the user accepts it. */
export const counts = (harm: Harm): boolean => HARMS[harm].exitCode !== EXIT.asExpected;
