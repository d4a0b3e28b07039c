/**
 * Keeps the account of one trial. A fault may rightly leave much that no serial order has, such as a
 * gap in ids or a count of tries. So a write counts as repeated or missing only if the queries show
 * that, and its table does too.
 */

import type { FollowUp } from '../../../../model/app-request.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import { without } from '../../../../model/without.ts';
import { textOfChange } from '../../learn/facts/row-changes.ts';
import type { Mismatch, Result } from '../serial/comparison.ts';
import { isAnsweredAsDuplicate } from '../serial/comparison.ts';
import { type Account, account, type Requests, type Tally } from './account.ts';
import {
  amountIn,
  changesIn,
  isAmong,
  isShared,
  lastCallOf,
  type Usual,
  type UsualPart,
  usualWorkOf,
  type WorkRules,
} from './usual-work.ts';

export interface StoredWork extends WorkRules {
  readonly mismatch: Pick<Mismatch, 'trial' | 'tables'>;
  readonly usual: Usual;
  /** What the calls after the first were. Default: retries. */
  readonly followUp?: FollowUp | undefined;
  readonly hazard?: Requests['hazard'];
  /** The tables and keys to which the last call has sent a write, whether or not that has arrived. */
  readonly attempted?: readonly string[];
  /** Adapts the usual work to what this trial knows, or leaves a part out. */
  readonly adapt?: (part: UsualPart) => UsualPart | undefined;
}

const requestsOf = ({ mismatch: { trial }, followUp, hazard }: StoredWork): Requests => {
  const tries = trial.calls.filter(
    ({ outcome, writes }) => outcome === 'accepted' || writes.length,
  );
  const accepted = tries.filter(({ outcome }) => outcome === 'accepted').length;
  const count = followUp === 'new' ? tries.length : 1;
  const confirmed = Math.min(accepted, count);
  return {
    confirmed,
    failed: count - confirmed,
    retries: Math.max(0, tries.length - count),
    hazard,
    isRefused: trial.calls.length > 1 && lastCallOf(trial).outcome === 'refused',
  };
};

/**
 * What the table has beyond all that these calls leave without a fault, if anything.
 * - `copy`: more of the usual work, such as a second payment.
 * - `odd`: rows that no usual call writes, such as the log of an error.
 */
const surplusIn = (table: string, work: StoredWork): 'copy' | 'odd' | undefined => {
  const { mismatch, usual, followUp = 'retry', queues } = work;
  const rowsOf = (result: Result) => changesIn(result, table);
  const rows = rowsOf(mismatch.trial);
  const hasFollowUp = mismatch.trial.calls.length > 1;
  const allowed = [...usual.alone, ...(hasFollowUp ? usual[followUp] : [])];
  const usualTexts = new Set(Object.values(usual).flat().flatMap(rowsOf).map(textOfChange));
  const countUsual = (result: Result): number =>
    rowsOf(result).filter((row) => usualTexts.has(textOfChange(row))).length;
  if (allowed.every((sample) => countUsual(mismatch.trial) > countUsual(sample))) return 'copy';
  const others = without(rows, allowed.flatMap(rowsOf), textOfChange);
  if (queues.includes(table) || others.length === 0) return undefined;
  // A second update of a balance adds no row, but leaves a value that no sample has.
  const isUpdatedFurther = others.some(isShared) && usual.alone.flatMap(rowsOf).some(isShared);
  return isUpdatedFurther ? 'copy' : 'odd';
};

const tallyOf = (part: UsualPart, work: StoredWork): Tally => {
  const { mismatch, usual, queues, hazard, attempted = [] } = work;
  const { name, shape, kind } = part;
  const amount = amountIn(mismatch.trial, part);
  const wasAttempted = isAmong(name, attempted);
  // The rows of a table show what is missing, and the writes to it show what is repeated.
  if (shape === undefined) return { stored: amount, copies: 0, wasAttempted };
  const differs = mismatch.tables.includes(name);
  // Any command of Redis may be the write to a key, and a queue ends a retried job in another way.
  const mayDoWithout = isKeyName(name) || (hazard === 'interruption' && queues.includes(name));
  const canBeMissing = differs && !mayDoWithout;
  // Whether a call to an API is a repeat depends on its idempotency key, which repeat-check.ts reads.
  const surplus = differs && kind !== 'call' ? surplusIn(name, work) : undefined;
  const isTurnedAway =
    hazard === 'forgotten-keys' && isAnsweredAsDuplicate(mismatch.trial, usual.alone);
  return {
    stored: canBeMissing ? amount : Number.POSITIVE_INFINITY,
    copies: surplus ? amount : 0,
    isOdd: surplus === 'odd' || isTurnedAway,
    wasAttempted,
  };
};

export const accountOfTrial = (work: StoredWork): Account => {
  const { adapt = (part) => part } = work;
  const parts = usualWorkOf(work.usual, work).flatMap((part) => adapt(part) ?? []);
  const others = ({ others = [] }: UsualPart) =>
    others.filter(({ name }) => parts.some((part) => part.name === name));
  return account(
    parts.map((part) => ({ ...part, others: others(part) })),
    requestsOf(work),
    (part) => tallyOf(part, work),
  );
};
