/** Lists the instances that have not worked again when the wait after a failover is over. */

import type { RunState } from '../run-state.ts';
import { frozenNodesAt, type Laggard } from './symptom.ts';

/** If the run was cut short before its `overdue` line, these are the instances that were idle then. */
export const laggardsIn = ({ rollCall, faults }: RunState): Laggard[] => {
  const record = rollCall.afterFailover;
  const ready = rollCall.step('begin');
  if (!record || !ready) return [];
  const { at: to = record.lastAt, instances = [...rollCall.idle] } = rollCall.step('overdue') ?? {};
  const frozenNodes = frozenNodesAt(ready.at, faults.all);
  return [...record.comebacks]
    .filter(([name]) => instances.includes(name))
    .map(([name, comeback]) => ({ name, comeback, record, frozenNodes, from: ready.at, to }));
};
