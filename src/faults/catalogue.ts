/**
 * The list of all faults that a scenario can name in a step, such as
 * `{ kind: 'kill', nodes: 'primary' }`.
 */

import { UsageError } from '../model/errors.ts';
import type { FaultSpec } from '../model/scenario.ts';
import { bandwidth } from './bandwidth.ts';
import { blockLoop } from './block-loop.ts';
import { cancel } from './cancel.ts';
import { cut } from './cut.ts';
import { cutReplication } from './cut-replication.ts';
import { cutSentinels } from './cut-sentinels.ts';
import { evict } from './evict.ts';
import { failStatement } from './fail-statement.ts';
import { failWork } from './fail-work.ts';
import type { CheckedFault, Fault } from './fault.ts';
import { holdReplies } from './hold-replies.ts';
import { holdRequest } from './hold-request.ts';
import { closeConnections, silenceConnections } from './interrupt-connections.ts';
import { isolate } from './isolate.ts';
import { isolatePrimary } from './isolate-primary.ts';
import { killFault } from './kill.ts';
import { killContender } from './kill-contender.ts';
import { latency } from './latency.ts';
import { pauseFault } from './pause.ts';
import { plannedFailover } from './planned-failover.ts';
import { refuse } from './refuse.ts';
import { reset } from './reset.ts';
import { slowClose } from './slow-close.ts';
import { slowDisk } from './slow-disk.ts';
import { stepClock } from './step-clock.ts';
import { stepContenderClock } from './step-contender-clock.ts';
import { stopContender } from './stop-contender.ts';
import { terminateContender } from './terminate-contender.ts';
import { throttle } from './throttle.ts';
import { vanish } from './vanish.ts';

export const FAULTS: readonly Fault[] = [
  // contenders' links to nodes
  latency,
  bandwidth,
  slowClose,
  reset,
  cut,
  refuse,
  holdReplies,
  closeConnections,
  silenceConnections,
  // nodes
  killFault,
  pauseFault,
  vanish,
  isolate,
  throttle,
  slowDisk,
  stepClock,
  evict,
  // replication and Sentinel
  cutReplication,
  cutSentinels,
  isolatePrimary,
  plannedFailover,
  // contenders
  stopContender,
  killContender,
  blockLoop,
  stepContenderClock,
  cancel,
  terminateContender,
  // the work of an application
  failWork,
  failStatement,
  holdRequest,
];

/**
 * Finds the fault of this kind, and validates its parameters.
 * @throws UsageError naming the unknown fault or the wrong parameter
 */
export const checkFault = (spec: FaultSpec): CheckedFault => {
  const fault = FAULTS.find(({ kind }) => kind === spec.kind);
  if (!fault) {
    throw new UsageError(`unknown fault: ${spec.kind}`, {
      hint: `Known: ${FAULTS.map(({ kind }) => kind).join(', ')}.`,
    });
  }
  return fault.check(spec);
};
