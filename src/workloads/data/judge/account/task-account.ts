/** Keeps the account of a scheduled task, whose work comes too late for the serial orders. */

import { buildsOnStoredValue } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { grouped } from '../../../../model/grouped.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { account, evenPart, provedAmong } from './account.ts';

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

const nameOf = ({ node, traits, shape }: Exchange): string =>
  node === WORK_NODE ? shape : (traits.target ?? shape);

/** Setting a status a second time changes nothing. */
const addsUp = (write: Exchange): boolean =>
  write.node === WORK_NODE ||
  buildsOnStoredValue(write) ||
  (/^insert/i.test(write.traits.verb) && !write.traits.updatesOnConflict);

/**
 * The writes that two holders have both made for one request. If a condition has stopped the second
 * holder at any write, the others may only record its attempt.
 * @param usual what the task writes for one request without a fault
 */
export const repeatedWritesIn = (trial: TaskWork, usual: TaskWork): RepeatedWrite[] => {
  const kinds = [...grouped(usual.writes, ({ shape }) => shape)].map(([shape, alike]) => {
    const [first] = alike;
    const sent = trial.writes.filter((write) => write.shape === shape).length;
    const most = first.node === WORK_NODE ? alike.length + trial.effects - usual.effects : sent;
    return { shape, first, usual: alike.length, stored: Math.min(sent, most) };
  });
  const parts = kinds.map((kind) => ({
    ...evenPart(kind.shape, kind.usual),
    others: kinds
      .filter((other) => other !== kind)
      .map(({ shape }) => ({ name: shape, isWrittenLater: true, recurs: true })),
    stored: kind.stored,
  }));
  const requests = { confirmed: 1, failed: 0, hazard: 'interruption' } as const;
  const { repeated } = account(parts, requests, ({ stored }) => ({ stored, copies: stored }));
  return kinds
    .filter(({ shape, first }) => provedAmong(repeated).includes(shape) && addsUp(first))
    .map(({ first, usual, stored }) => ({ name: nameOf(first), usual, stored }));
};
