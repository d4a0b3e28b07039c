/** Divides the time around a failover into steps, and gives each instance a state in each step. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { arePeers } from '../../history/failover/routine.ts';
import { frozenNodesAt } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import {
  type ActivityState,
  MOST_STEPS,
  SHORTEST_STEP,
  TIME_BEFORE_FAULT,
} from '../../model/recovery-activity.ts';
import type { ActivityLane, RecoveryActivity } from '../../model/stored/recovery-activity.ts';
import type { InstanceRecovery } from '../../model/stored/recovery-result.ts';
import { type Nanos, nanosToMillis } from '../../model/time.ts';
import { type DrawnInstance, type WorkMark, workMarksOf } from './work-marks.ts';

const provedAt = (comeback: DrawnInstance['comeback']): Nanos => comeback.provedAt ?? NEVER;

/**
 * One step begins exactly with the fault. The last ends with the wait, since the restarts after it
 * are the test's own experiment.
 */
const stepsOf = ({ rollCall }: RunState, record: FailoverRecord) => {
  const { faultAt, comebacks, subject, calm } = record;
  const start = Math.max(faultAt - TIME_BEFORE_FAULT, subject.kind === 'data' ? calm.from : 0);
  const { waitedUntil } = rollCall;
  const end = Math.min(waitedUntil, Math.max(...[...comebacks.values()].map(provedAt)));
  const length = SHORTEST_STEP * Math.ceil((end - start) / (MOST_STEPS - 2) / SHORTEST_STEP);
  const from = faultAt - length * Math.max(1, Math.floor((faultAt - start) / length));
  // A sliver of a step at the end would often be empty, so the last step takes it in.
  const count = Math.round((end - from) / length);
  const steps = Array.from({ length: count }, (_, index) => ({
    from: from + index * length,
    to: index === count - 1 ? end : from + (index + 1) * length,
  }));
  return { from, length, steps };
};

const stateIn = (step: TimeSpan, marks: readonly WorkMark[]): ActivityState => {
  const states = new Set(
    marks.filter(({ from, to }) => from < step.to && to >= step.from).map(({ state }) => state),
  );
  if (states.has('works')) return states.size > 1 ? 'partly' : 'works';
  return (['partly', 'fails', 'waits'] as const).find((state) => states.has(state)) ?? 'idle';
};

/** The test gives a recovered instance no more work while it waits for a peer, unless it sends requests. */
const heldBackAt = ({ name, comeback, record }: DrawnInstance): Nanos => {
  if (record.subject.kind === 'data' && record.watches('routine')) return NEVER;
  const hasSlowerPeer = [...record.comebacks].some(
    ([other, theirs]) =>
      arePeers(name, other, record.subject) && provedAt(theirs) > provedAt(comeback),
  );
  return hasSlowerPeer ? provedAt(comeback) : NEVER;
};

const periodsOf = (states: readonly ActivityState[]): ActivityLane['periods'] => {
  const periods: { state: ActivityState; steps: number }[] = [];
  for (const state of states) {
    const last = periods.at(-1);
    if (last?.state === state) last.steps += 1;
    else periods.push({ state, steps: 1 });
  }
  return periods;
};

const lanesOf = (
  drawn: DrawnInstance,
  steps: readonly TimeSpan[],
  figures: readonly InstanceRecovery[],
): ActivityLane[] => {
  const { name, record } = drawn;
  const instance = record.shownName(name);
  const timesOf = (moments: FailoverRecord['exits']): Nanos[] =>
    moments.flatMap((moment) =>
      moment.instance === name && moment.at > record.faultAt ? moment.at : [],
    );
  const [killedAt = NEVER] = timesOf(record.kills);
  // The figures know which exits are crashes, since some programs exit even without a fault.
  const crashCount = figures.find((figure) => figure.name === instance)?.crashes ?? 0;
  const crashes = timesOf(record.exits).slice(0, crashCount);
  const stoppedAt = Math.min(killedAt, heldBackAt(drawn));
  const { main, background } = workMarksOf(drawn);
  const laneOf = (marks: readonly WorkMark[]): ActivityLane => {
    // What it lacks may leave no mark, such as a subscription, or its share of the role's work.
    const isIncomplete = drawn.comeback.workedAt === undefined && marks === (background ?? main);
    const states = steps.map(({ from, to }): ActivityState => {
      if (from >= killedAt) return 'stopped';
      if (crashes.some((at) => from <= at && at < to)) return 'crashes';
      const state = stateIn({ from, to: Math.min(to, killedAt) }, marks);
      if (state === 'works' && isIncomplete && from > record.readyAt) return 'partly';
      return state === 'idle' && to > stoppedAt ? 'stopped' : state;
    });
    return { instance, periods: periodsOf(states) };
  };
  return background
    ? [laneOf(main), { ...laneOf(background), isBackground: true }]
    : [laneOf(main)];
};

/** Undefined if the run has not got as far as its roll call, or the proxy has missed commands. */
export const activityOf = (
  run: RunState,
  figures: readonly InstanceRecovery[],
): RecoveryActivity | undefined => {
  const record = run.rollCall.afterFailover;
  if (!record || record.blindness || record.faultAt === NEVER || figures.length === 0)
    return undefined;
  const { readyAt } = record;
  const sinceReady = (at: Nanos) => Math.round(nanosToMillis(at - readyAt));
  const frozenNodes = frozenNodesAt(readyAt, run.faults.all);
  // After a failure, a handover is only how the test promotes the replica.
  const failures = run.faults.all.filter(({ kind }) => !effectsOf(kind).handsOver);
  const faults = failures.length > 0 ? failures : run.faults.all;
  const { from, length, steps } = stepsOf(run, record);
  return {
    fromMillis: sinceReady(from),
    stepMillis: nanosToMillis(length),
    faultsAtMillis: faults.map(({ injectAt }) => sinceReady(injectAt)),
    promotionsAtMillis: record.servers.promotions.map(({ at }) => sinceReady(at)),
    lanes: [...record.comebacks].flatMap(([name, comeback]) =>
      lanesOf({ name, comeback, record, frozenNodes }, steps, figures),
    ),
  };
};
