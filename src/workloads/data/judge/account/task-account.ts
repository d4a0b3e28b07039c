/** Keeps the account of a task by its writes, since those may come too late for a serial order. */

import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { KEY_PREFIX } from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import { sum } from '../../../../model/sum.ts';
import type { TableChanges } from '../../../../model/table-changes.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import { account, evenPart, type Part, provedAmong } from './account.ts';
import { isAmong } from './usual-work.ts';

export interface TaskWork {
  readonly writes: readonly Exchange[];
  /** The changes of the tables, and the calls to the work address that have taken effect. */
  readonly changes: readonly TableChanges[];
}

export interface RepeatedWrite {
  readonly name: string;
  readonly usual: number;
  readonly stored: number;
  readonly shape: string;
  /** It may only record that the work was tried twice. */
  readonly isExcused: boolean;
}

const ADDS_TO_KEY = /^(?:[HZ]?(?:INCR|DECR)|[LR]PUSH|XADD|APPEND)/;

/** It finds `cents` in `cents = cents - 3`, and in `"cents" = (COALESCE("a"."cents", 0) - 3)`. */
const ADDS_TO_COLUMN =
  /\b(\w+)["`]?\s*=\s*(?:coalesce|[("`\s]|\w+["`]?\.)*\1["`]?(?:\s*,[^()]*\))?[)\s]*(?:[-+*/]|\|\|)/gi;

/**
 * Whether the write only counts its own runs in a row that the request has added, as
 * `attempts = attempts + 1` does in an outbox. A second run rightly counts too.
 */
const countsTries = (columns: readonly string[], table: string, usual: TaskWork): boolean =>
  usual.changes.some(
    (changes) =>
      isAmong(changes.table, [table]) &&
      changes.removed.length === 0 &&
      changes.added.every((row) => columns.every((column) => row[column] === '1')),
  );

const newRowsIn = ({ changes }: TaskWork, name: string): number =>
  sum(
    changes.map(({ table, added, removed }) =>
      table === name ? added.length - removed.length : 0,
    ),
  );

/**
 * What a write adds to if it is made again. Undefined if it changes nothing then, as when it sets a
 * status.
 * @param grown the tables in which the trial has left more rows than usual
 */
const effectOf = (
  write: Exchange,
  grown: readonly string[],
  usual: TaskWork,
): (Pick<Part, 'kind' | 'name'> & { readonly isCount?: boolean }) | undefined => {
  const { node, shape, traits } = write;
  if (node === WORK_NODE) return { kind: 'call', name: shape };
  const name = usesRows(write) ? (traits.target ?? shape) : KEY_PREFIX + keyFamilyOf(write);
  const isInsert = /^insert/i.test(traits.verb);
  const sums = [...write.text.matchAll(ADDS_TO_COLUMN)].map(([, column]) => column as string);
  if (sums.length > 0 || traits.isRelative || ADDS_TO_KEY.test(traits.verb)) {
    const isCount = sums.length > 0 && !isInsert && countsTries(sums, name, usual);
    return { kind: 'updated', name, isCount };
  }
  if (isInsert && !traits.updatesOnConflict) return { kind: 'added', name };
  // Only the rows show what a statement such as `WITH … INSERT` has done.
  const table = traits.hasUnknownEffects && grown.find((one) => isAmong(one, namesIn(write)));
  return table ? { kind: 'added', name: table } : undefined;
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
  const gainOf = (table: string): number => newRowsIn(trial, table) - newRowsIn(usual, table);
  const grown = usual.changes.map(({ table }) => table).filter((table) => gainOf(table) > 0);
  const kinds = [...grouped(ofTask, ({ shape }) => shape)].flatMap(([shape, [first]]) => {
    const effect = effectOf(first, grown, usual);
    const amountIn = ({ writes }: TaskWork) => writes.filter((one) => one.shape === shape).length;
    // An idempotency key keeps a second call from taking effect.
    const most = effect?.kind === 'call' ? amountIn(usual) + gainOf(WORK_NODE) : Infinity;
    const stored = Math.min(amountIn(trial), most);
    return effect ? { ...effect, shape, usual: amountIn(usual), stored } : [];
  });
  const work = kinds.filter(({ isCount }) => !isCount);
  const parts = work.map(({ kind, shape, usual, stored }, position) => ({
    ...evenPart(shape, usual),
    kind,
    stored,
    others: work
      .slice(position + 1)
      .map((later) => ({ name: later.shape, isWrittenLater: true, recurs: true })),
  }));
  const requests = { confirmed: 1, failed: 0 };
  const { repeated } = account(parts, requests, ({ stored }) => ({ stored, copies: stored }));
  const proved = provedAmong(repeated);
  return kinds
    .filter((write) => write.stored > write.usual)
    .map((write) => ({ ...write, isExcused: !proved.includes(write.shape) }));
};
