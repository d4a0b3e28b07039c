/** Reads what one follow-up has done to the data, beside what it does without a failover. */

import type { FollowUp, RequestIdentity } from '../../../model/app-request.ts';
import { grouped } from '../../../model/grouped.ts';
import { differingChanges, type RowChange } from '../facts/row-changes.ts';
import type { Result } from '../serial/comparison.ts';
import type { ObservedCall, ObservedWrite } from '../serial/observation.ts';
import { hasFollowUp } from '../serial/orders.ts';

/** The data before and after one call, which is the last in `after`. */
export interface Transition {
  readonly before: Result;
  readonly after: Result;
}

/** What the requests do without a failover. Each list has one entry for each sample. */
export interface Usual {
  readonly alone: readonly Result[];
  readonly retry: readonly Transition[];
  /** Empty if the test cannot make a new request. */
  readonly new: readonly Transition[];
}

export interface Effect {
  readonly table: string;
  /** `updated` is about the rows of the setup, and `amended` about those of the first request. */
  readonly kind: 'added' | 'updated' | 'amended';
  /** How many rows it has added. */
  readonly count: number;
}

export const lastCallOf = ({ after }: Transition): ObservedCall =>
  after.calls.at(-1) as ObservedCall;

/** A write to an unknown table may have hit any. `name` may have its schema in front. */
export const mayWriteTo = ({ table }: ObservedWrite, name: string): boolean =>
  table === undefined || name.split('.').includes(table);

export const usualIn = (samples: readonly Result[]): Usual => {
  const alone = samples.filter(({ calls }) => calls.length === 1);
  const [before] = alone;
  const transitionsOf = (followUp: FollowUp): Transition[] =>
    samples.flatMap((after) =>
      before && hasFollowUp(after.calls) && after.order?.followUp === followUp
        ? { before, after }
        : [],
    );
  return { alone, retry: transitionsOf('retry'), new: transitionsOf('new') };
};

const rowsOf = ({ changes }: Result, { table, kind }: Omit<Effect, 'count'>): RowChange[] =>
  changes.filter((row) => row.table === table && (row.kind === 'new') === (kind !== 'updated'));

const differIn = (one: Result, other: Result, effect: Omit<Effect, 'count'>): boolean =>
  differingChanges(rowsOf(one, effect), rowsOf(other, effect)).length > 0;

export const effectsOf = ({ before, after }: Transition): Effect[] =>
  [...grouped([...after.changes, ...before.changes], ({ table }) => table).keys()].flatMap(
    (table) => {
      const added = { table, kind: 'added' } as const;
      const count = rowsOf(after, added).length - rowsOf(before, added).length;
      const effects: Effect[] = [
        { table, kind: count > 0 ? 'added' : 'amended', count },
        { table, kind: 'updated', count: 0 },
      ];
      return effects.filter((effect) => differIn(before, after, effect));
    },
  );

export const findLike = (effects: readonly Effect[], { table, kind }: Effect): Effect | undefined =>
  effects.find((effect) => effect.table === table && effect.kind === kind);

/** The effects of a call that go beyond those of each of the others. */
export const effectsBeyond = (transition: Transition, others: readonly Transition[]): Effect[] =>
  effectsOf(transition).filter((effect) =>
    others.every((other) =>
      effect.kind === 'added'
        ? effect.count > (findLike(effectsOf(other), effect)?.count ?? 0)
        : differIn(transition.after, other.after, effect),
    ),
  );

/** The effects that a new request always has, and a retry has not. */
export const effectsOfNewRequest = (usual: Usual): Effect[] => {
  const [first = [], ...others] = usual.new.map((sample) => effectsBeyond(sample, usual.retry));
  return first.filter((effect) => others.every((effects) => findLike(effects, effect)));
};

/** A service that ignores the key which the test has renewed has not seen a new request. */
export const hasNewRequest = (usual: Usual, identity: RequestIdentity | undefined): boolean => {
  const statuses = new Set([...usual.retry, ...usual.new].map((one) => lastCallOf(one).inShort));
  return identity === 'job' || statuses.size > 1 || effectsOfNewRequest(usual).length > 0;
};

/**
 * The tables that record attempts, such as an audit log: a usual retry adds to them, although it is
 * kept from what a new request does.
 */
export const tablesOfAttempts = (usual: Usual): string[] =>
  effectsOfNewRequest(usual).length === 0
    ? []
    : usual.retry.flatMap(effectsOf).flatMap(({ table, kind }) => (kind === 'added' ? table : []));
