/** Builds row changes and observed calls for the unit tests of the serial check. */

import type { RequestOutcome, Side } from '../../../../model/app-request.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import type { RowChange } from './row-changes.ts';

export const newRow = (table: string, values: TableRow): RowChange => ({
  table,
  kind: 'new',
  id: {},
  values,
});

export const removedRow = (table: string, values: TableRow): RowChange => ({
  ...newRow(table, values),
  kind: 'removed',
});

export const changedRow = (
  table: string,
  id: string,
  values: TableRow,
  before: TableRow = {},
): RowChange => ({ table, kind: 'changed', id: { id }, values, before });

const STATUSES = { accepted: '200', refused: '409', unknown: '500' };

/** @param writes each is a verb and its table, such as `UPDATE stock` */
export const callOf = (
  side: Side,
  outcome: RequestOutcome = 'accepted',
  ...writes: string[]
): ObservedCall => ({
  side,
  instance: `c${side}`,
  outcome,
  inShort: STATUSES[outcome],
  steps: [{ from: 0, to: 1, outcome }],
  reads: writes.flatMap((shape) => /^UPDATE (.+)/.exec(shape)?.[1] ?? []),
  writes: writes.map((shape) => ({ shape, table: shape.split(' ')[1] })),
});
