/** The words that all formats use for the figures and the drawing of a failover. */

import { byReportOrder } from '../../model/failovers.ts';
import { duration, plural } from '../../model/phrases.ts';
import { ACTIVITY_STATES, type ActivityState } from '../../model/recovery-activity.ts';
import type { ActivityLane, RecoveryActivity } from '../../model/stored/recovery-activity.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/stored/recovery-result.ts';
import { sum } from '../../model/sum.ts';
import type { RunResult } from '../../model/verdict.ts';

/** The failovers that have got as far as their roll call, in the order of a report. */
export const recoveriesIn = (runs: readonly RunResult[]): RecoveryResult[] =>
  runs.flatMap(({ recovery }) => (recovery?.instances.length ? recovery : [])).sort(byReportOrder);

/** When a standby works depends on the test, so its time is left out. */
export const timeToRecover = ({ afterMillis, isStandby }: InstanceRecovery): string => {
  if (afterMillis === undefined) return 'not back';
  return isStandby ? 'standby' : duration(afterMillis);
};

const comebackInWords = ({ afterMillis, isStandby }: InstanceRecovery): string => {
  if (afterMillis === undefined) return 'not seen to recover';
  return isStandby ? 'took over as a standby' : `worked again after ${duration(afterMillis)}`;
};

/** Such as `worked again after 1.2 s, 6 failed requests, 1 crash`. */
export const figuresInWords = (instance: InstanceRecovery): string => {
  const { failedRequests, crashes } = instance;
  return [
    comebackInWords(instance),
    ...(failedRequests === undefined ? [] : [plural(failedRequests, 'failed request')]),
    ...(crashes > 0 ? [plural(crashes, 'crash', 'crashes')] : []),
  ].join(', ');
};

export const laneName = ({ instance, isBackground }: ActivityLane): string =>
  isBackground ? `${instance} bg` : instance;

export const BACKGROUND_IN_WORDS = 'bg: its work between requests';

/** The figures stand beside the first lane of their instance. */
export const figuresBeside = (
  lane: ActivityLane,
  { instances }: RecoveryResult,
): InstanceRecovery | undefined =>
  lane.isBackground ? undefined : instances.find(({ name }) => name === lane.instance);

export const stepCountOf = ({ lanes }: RecoveryActivity): number =>
  sum(lanes[0]?.periods.map(({ steps }) => steps) ?? []);

export const EVENTS = { F: 'fault', P: 'promotion', B: 'the server is back' } as const;

interface DrawnEvent {
  readonly letter: keyof typeof EVENTS;
  /** In steps from the left edge, with a fraction. */
  readonly position: number;
}

export const eventsOf = (activity: RecoveryActivity): DrawnEvent[] => {
  const { fromMillis, stepMillis, faultsAtMillis, promotionsAtMillis } = activity;
  const eventsAt = (letter: DrawnEvent['letter'], times: readonly number[]): DrawnEvent[] =>
    times.map((at) => ({ letter, position: (at - fromMillis) / stepMillis }));
  return [
    ...eventsAt('F', faultsAtMillis),
    ...(promotionsAtMillis.length > 0 ? eventsAt('P', promotionsAtMillis) : eventsAt('B', [0])),
  ]
    .filter(({ position }) => position >= 0 && position <= stepCountOf(activity))
    .sort((one, other) => one.position - other.position);
};

/** What one legend must explain for all of these drawings. */
export const legendOf = (activities: readonly RecoveryActivity[]) => {
  const lanes = activities.flatMap((activity) => activity.lanes);
  const used = new Set(lanes.flatMap(({ periods }) => periods.map(({ state }) => state)));
  return {
    states: (Object.keys(ACTIVITY_STATES) as ActivityState[]).filter((state) => used.has(state)),
    letters: [...new Set(activities.flatMap(eventsOf).map(({ letter }) => letter))],
    hasBackground: lanes.some(({ isBackground }) => isBackground),
  };
};
