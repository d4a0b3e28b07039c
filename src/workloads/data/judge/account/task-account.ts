/** Keeps the account of a task by its writes, since those may come too late for a serial order. */

import { buildsOnStoredValue } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { KEY_PREFIX } from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { account, evenPart, type Part, provedAmong } from './account.ts';

export interface TaskWork {
  readonly writes: readonly Exchange[];
  /** How many calls to the work address have taken effect. An idempotency key makes them fewer. */
  readonly effects: number;
}

export interface RepeatedWrite {
  readonly name: string;
  readonly usual: number;
  readonly stored: number;
}

const ADDS_TO_KEY = /^(?:[HZ]?(?:INCR|DECR)|[LR]PUSH|XADD|APPEND)/;

const nameOf = (write: Exchange): string => {
  if (write.node === WORK_NODE) return write.shape;
  return usesRows(write) ? (write.traits.target ?? write.shape) : KEY_PREFIX + keyFamilyOf(write);
};

/** Undefined for a write that changes nothing the second time, such as one that sets a status. */
const kindOf = (write: Exchange): Part['kind'] | undefined => {
  const { verb, updatesOnConflict } = write.traits;
  if (write.node === WORK_NODE) return 'call';
  if (buildsOnStoredValue(write) || ADDS_TO_KEY.test(verb)) return 'updated';
  return /^insert/i.test(verb) && !updatesOnConflict ? 'added' : undefined;
};

/**
 * The writes that two holders have both made for one request.
 * @param ofTask the task's own part of `usual`, which is all that one request leaves without a fault
 */
export const repeatedWritesIn = (
  ofTask: readonly Exchange[],
  trial: TaskWork,
  usual: TaskWork,
): RepeatedWrite[] => {
  const kinds = [...grouped(ofTask, ({ shape }) => shape)].flatMap(([shape, [first]]) => {
    const kind = kindOf(first);
    const amountIn = ({ writes }: TaskWork) => writes.filter((one) => one.shape === shape).length;
    const most = kind === 'call' ? amountIn(usual) + trial.effects - usual.effects : Infinity;
    const stored = Math.min(amountIn(trial), most);
    return kind ? { kind, shape, name: nameOf(first), usual: amountIn(usual), stored } : [];
  });
  const parts = kinds.map(({ kind, shape, usual, stored }, position) => ({
    ...evenPart(shape, usual),
    kind,
    stored,
    others: kinds
      .slice(position + 1)
      .map((later) => ({ name: later.shape, isWrittenLater: true, recurs: true })),
  }));
  const requests = { confirmed: 1, failed: 0 };
  const { repeated } = account(parts, requests, ({ stored }) => ({ stored, copies: stored }));
  return kinds.filter(({ shape }) => provedAmong(repeated).includes(shape));
};
