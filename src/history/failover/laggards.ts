/** Lists the instances that have not worked again when the wait after a failover is over. */

import type { Nanos } from '../../model/time.ts';
import type { RunState } from '../run-state.ts';
import { latelyIn } from './lately.ts';
import { frozenNodesAt, type Laggard } from './symptom.ts';

/** These instances as they were at the time `to`. */
export const laggardsAt = (to: Nanos, names: readonly string[], run: RunState): Laggard[] => {
  const record = run.rollCall.afterFailover;
  if (!record) return [];
  const from = record.readyAt;
  const frozenNodes = frozenNodesAt(from, run.faults.all);
  const latelyFrom = to - latelyIn(record, to);
  return [...record.comebacks]
    .filter(([name]) => names.includes(name))
    .map(([name, comeback]) => ({ name, comeback, record, frozenNodes, from, latelyFrom, to }));
};

/** If the run was cut short before its `overdue` line, these are the instances that were idle then. */
export const laggardsIn = (run: RunState): Laggard[] => {
  const { idle, failover } = run.rollCall;
  const lastStep =
    run.rollCall.step('overdue') ?? run.rollCall.step('unlock') ?? run.rollCall.step('cut-short');
  const { at = failover?.lastAt ?? 0, instances = [...idle] } = lastStep ?? {};
  return laggardsAt(at, instances, run);
};
