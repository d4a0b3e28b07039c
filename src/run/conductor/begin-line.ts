/**
 * Builds the first line of a history. That line has everything that the checks need to know about
 * the run, so a history can be judged without any other file.
 */

import { decodeBegin } from '../../history/run-description.ts';
import { HISTORY_VERSION } from '../../model/event.ts';
import type { Expectation } from '../../model/expectation.ts';
import { askerNames, isLongWork, type Recovery } from '../../model/scenario.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { Clock, Origin } from '../../model/time.ts';
import { OVERTIME } from '../../model/tolerances.ts';
import { ARRANGEMENTS } from '../../model/topology.ts';
import { hasProcessorTime } from '../../servers/runtime/processor-time.ts';
import { type Deployment, infraOf } from '../../testbed/deployment.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import { orphanedSessionLimit } from './recovery.ts';

interface RunContext {
  readonly plan: RunPlan;
  readonly deployment: Deployment;
  readonly seed: string;
  readonly origin: Origin;
  readonly clock: Clock;
}

/** Whether the run is meant to show a stall, or the user has accepted one. */
const allowsStall = (expectation: Expectation): boolean =>
  expectation.kind !== 'violations' ||
  expectation.orUnavailable === true ||
  expectation.accepted?.unavailable === true;

const failoverFieldsOf = ({
  failover,
  server,
  failingTopology,
  limit,
}: Recovery): Partial<Begin> => ({
  ...(failover && { failover }),
  ...(server && { failingServer: server }),
  ...(failingTopology && { failingTopology }),
  ...(limit && { recoverWithin: limit }),
});

export const beginLineOf = (
  { plan, deployment, seed, origin, clock }: RunContext,
  { keys, nodes }: Pick<Begin, 'keys' | 'nodes'>,
): Begin => {
  const { scenario, workload, topology, story, expectation, reference } = plan;
  const { grants, needs } = ARRANGEMENTS[topology];
  // A contender notices its own pauses, and records them as gaps. But the user's program runs in a
  // separate process, whose pauses show only in its processor time, and not every system lets us
  // read that.
  const recordsAllPauses = workload.program?.source.kind !== 'program' || hasProcessorTime();
  const begin: Begin = {
    type: 'begin',
    version: HISTORY_VERSION,
    scenario: scenario.name,
    ...(scenario.isFromFile && { isOwnScenario: true }),
    lock: workload.name,
    topology,
    deciding: { grants, needs },
    infra: infraOf(deployment),
    seed,
    keys,
    contenders: askerNames(story.workload),
    ...workload.traitsIn(plan),
    ...failoverFieldsOf(story.recovery),
    ...(recordsAllPauses && { allGaps: true }),
    ...(isLongWork(story) && { longWork: true }),
    nodes,
    expectation,
    ...(reference && { reference }),
    thresholds: story.thresholds ?? [],
    coverage: story.coverage,
    origin,
    startedAt: clock.date().toISOString(),
  };
  // Overtime tells a slow lock of the user from a stalled one, which matters only if a stall would
  // fail the run.
  const hasOvertime = workload.program && story.recovery.mayBeLate && !allowsStall(expectation);
  return hasOvertime
    ? { ...begin, overtime: Math.max(OVERTIME, orphanedSessionLimit(decodeBegin(begin).lock)) }
    : begin;
};
