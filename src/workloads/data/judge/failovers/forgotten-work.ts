/**
 * Says in which way forgotten writes have harmed the data. Too little is a limit of asynchronous
 * replication, and too much may be a bug.
 */

import type { FollowUp } from '../../../../model/app-request.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import type { Millis } from '../../../../model/time.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { Loss } from '../../play/failovers/forgotten.ts';
import { type Excuse, namesOf, provedAmong } from '../account/account.ts';
import { isReplyTable } from '../serial/reply-rows.ts';
import { accountIn, type Reading } from '../serial/serial-answer.ts';
import { type NumberDoubt, type NumberSource, sharedNumberIn } from './shared-numbers.ts';

/** Confirmed work that is not there after the whole wait. */
export interface Shortfall {
  /** It is `late` if a row of the request is stored, from which a periodic task may yet do it. */
  readonly kind: 'missing' | 'late';
  /** Empty if only an invariant shows it. */
  readonly tables: readonly string[];
  readonly waited: Millis;
}

/** `expired`: the forgotten keys would have been gone by then anyway. */
export type Doubt = Exclude<Excuse, 'optional'> | NumberDoubt | 'expired';

/** A follow-up has repeated a write, or has got the same number. */
export interface Surplus {
  readonly kind: 'repeated' | 'number';
  readonly tables: readonly string[];
  /** Undefined if it is proved. */
  readonly doubt?: Doubt | undefined;
}

/** All that a trial has found wrong. Both can happen at once. */
export interface Harm {
  readonly shortfall?: Shortfall | undefined;
  readonly surplus?: Surplus | undefined;
  /** For how long no worker has taken a job that leaves nothing in the data, such as an email. */
  readonly jobMissingFor?: Millis | undefined;
}

export const isBug = ({ doubt }: Surplus): boolean => doubt === undefined;

/** Whether the failover cannot have set a table back. Calls have a check of their own. */
export const isKeptDespite = ({ hasForgotten }: Loss, table: string): boolean =>
  table !== WORK_NODE && !isKeyName(table) && !isReplyTable(table) && !hasForgotten(table);

/** A key that the failover has not forgotten as work is a cache or a rate limit. */
export const tablesLackingWork = (reading: Reading | undefined, loss: Loss): string[] => {
  const { missing } = accountIn(reading, {
    adapt: (part) => (isKeyName(part.name) && !loss.hasForgotten(part.name) ? undefined : part),
  });
  return provedAmong(missing);
};

interface FollowUpFacts extends NumberSource {
  readonly followUp: FollowUp;
  readonly loss: Loss;
  /** The tables that lacked work before the follow-up, which may then rightly fill them. */
  readonly lacking?: readonly string[] | undefined;
}

const repeatedWorkIn = (reading: Reading, facts: FollowUpFacts): Surplus | undefined => {
  const { loss, lacking = [] } = facts;
  const { repeated } = accountIn(reading, {
    hazard: 'forgotten-keys',
    adapt: (part) => {
      const isForgotten = loss.shapes.includes(part.shape ?? '') || lacking.includes(part.name);
      return isKeptDespite(loss, part.name) && !isForgotten ? part : undefined;
    },
  });
  const proved = provedAmong(repeated);
  if (proved.length > 0) return { kind: 'repeated', tables: proved };
  const excuse = repeated.find((one) => one.excuse !== 'throttle')?.excuse ?? 'throttle';
  const tables = namesOf(repeated.filter((one) => one.excuse === excuse));
  return tables.length > 0 ? { kind: 'repeated', tables, doubt: excuse as Doubt } : undefined;
};

/** A bug comes before a warning. */
export const surplusesIn = (reading: Reading | undefined, facts: FollowUpFacts): Surplus[] => {
  if (!reading?.mismatch) return [];
  const isKept = (table: string): boolean => isKeptDespite(facts.loss, table);
  const number = sharedNumberIn({ ...facts, isKept, trial: reading.evidence.trial });
  return [repeatedWorkIn(reading, facts), number && ({ kind: 'number', ...number } as const)]
    .filter((surplus) => surplus !== undefined)
    .toSorted((one, other) => Number(isBug(other)) - Number(isBug(one)));
};
