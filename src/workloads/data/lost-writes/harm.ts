/**
 * Says in which way the data differs from that of the same requests without a failover, and in which
 * tables. Too little is a limit of asynchronous replication, and too much may be a bug. So a mere
 * difference is not enough for either: each needs the writes, or the rows, that show its direction.
 */

import { isKeyName } from '../../../model/data-names.ts';
import type { Millis } from '../../../model/time.ts';
import { without } from '../../../model/without.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import type { Mismatch, Result } from '../serial/comparison.ts';
import type { ObservedWrite } from '../serial/observation.ts';
import { isReplyTable } from '../serial/reply-rows.ts';
import { mayWriteTo, tablesOfAttempts, type Usual } from './effects.ts';
import { repeatedWorkIn } from './repeated-work.ts';
import { sharedNumberIn } from './shared-numbers.ts';
import { type FollowUpEvidence, isBug, type Surplus } from './surplus.ts';

export interface Loss {
  /** The shapes of the writes that the failover has forgotten. */
  readonly shapes: readonly string[];
  /** Whether the failover has forgotten confirmed work in this table or family of keys. */
  readonly hasForgotten: (table: string) => boolean;
}

/** Confirmed work that is not there after the whole wait. */
export interface Shortfall {
  /** It is `late` if a row of the request is stored, from which a periodic task may yet do it. */
  readonly kind: 'missing' | 'late';
  /** Empty if only an invariant shows it. */
  readonly tables: readonly string[];
  readonly waited: Millis;
}

/** All that a trial has found wrong. Both can happen at once. */
export interface Harm {
  readonly shortfall: Shortfall | undefined;
  readonly surplus: Surplus | undefined;
  /** For how long no worker has taken a job that leaves nothing in the data, such as an email. */
  readonly jobMissingFor?: Millis | undefined;
}

/** Whether the failover cannot have set a table back. Calls have a check of their own. */
export const isKeptDespite =
  ({ hasForgotten }: Loss) =>
  (table: string): boolean =>
    table !== WORK_NODE && !isKeyName(table) && !isReplyTable(table) && !hasForgotten(table);

const writesIn = ({ calls }: Result): ObservedWrite[] => calls.flatMap(({ writes }) => writes);

export const tablesLackingWork = (
  { trial, nearest, tables }: Mismatch,
  { hasForgotten }: Loss,
): string[] => {
  const unmade = without(writesIn(nearest), writesIn(trial), ({ shape }) => shape);
  return tables.filter(
    (table) =>
      hasForgotten(table) ||
      (!isKeyName(table) && unmade.some((write) => mayWriteTo(write, table))),
  );
};

/** Whether the request has left a row behind that is more than a record of the attempt. */
export const hasStoredWork = ({ changes }: Result, usual: Usual, loss: Loss): boolean => {
  const attempts = tablesOfAttempts(usual);
  return changes.some(({ table }) => isKeptDespite(loss)(table) && !attempts.includes(table));
};

export const surplusesIn = (evidence: FollowUpEvidence): Surplus[] =>
  [repeatedWorkIn(evidence), sharedNumberIn(evidence)].filter((surplus) => surplus !== undefined);

/** A bug comes before a warning. */
export const gravestSurplusIn = (evidence: FollowUpEvidence): Surplus | undefined => {
  const surpluses = surplusesIn(evidence);
  return surpluses.find(isBug) ?? surpluses[0];
};
