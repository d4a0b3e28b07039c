/**
 * Reads from a run's history what the HTML report shows beside the proof of one finding: who held
 * the lock, and, for a trial of the data, when each instance handled its request and sent its
 * queries. The history of such a run has many trials, and only that of the finding is shown.
 */

import { doneAt } from '../../history/call-effects.ts';
import { isWork } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { TimeSpan } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import type { Finding } from '../../model/verdict.ts';
import { instanceInWords } from '../../model/workers.ts';
import { type NemesisMark, NemesisMarks } from './nemesis-marks.ts';
import { readRun } from './read-run.ts';
import { holdsAround, holdsInTrial, type ShownHold, type TrialOfHolds } from './shown-holds.ts';
import { workloadStart } from './timeline.ts';

/** A request to the service, or a query to a server from its sending to its reply. */
export interface TrialSpan extends TimeSpan {
  readonly text: string;
}

export interface TrialInstance {
  /** As in the proof, such as `c1` or `worker-2`. */
  readonly name: string;
  readonly requests: readonly TrialSpan[];
  /** `line` is the query's line in the history. */
  readonly queries: readonly (TrialSpan & { readonly line: number })[];
}

/** The query at which the test has interfered. */
export interface DelayedQuery {
  readonly line: number;
  /** What the test did, such as `the delayed query`. */
  readonly label: string;
}

export interface TrialTimeline extends TimeSpan {
  readonly instances: readonly TrialInstance[];
  readonly faults: readonly NemesisMark[];
  /** Absent if the requests simply began at once, or one after the other. */
  readonly delayed?: DelayedQuery;
}

export interface FindingTimeline {
  /** The moment from which the finding's proof counts its times. */
  readonly zero: Nanos;
  /** In the order in which they began. */
  readonly holds: readonly ShownHold[];
  /** Present if the finding comes from a trial of the data. */
  readonly trial?: TrialTimeline;
}

interface ParsedHistory {
  readonly run: RunState;
  readonly faults: NemesisMarks;
  /** The lines that describe trials, and the first of the workload. */
  readonly landmarks: readonly (HistoryEvent & { readonly line: number })[];
}

const LANDMARKS: readonly HistoryEvent['type'][] = ['call', 'call-profile', 'race', 'verify'];

const readHistory = async (bytes: AsyncIterable<Uint8Array>): Promise<ParsedHistory> => {
  let hasWorkloadBegun = false;
  const faults = new NemesisMarks();
  const landmarks: ParsedHistory['landmarks'][number][] = [];
  const run = await readRun(bytes, (event, line) => {
    faults.observe(event, line);
    const beginsWorkload = !hasWorkloadBegun && (event.type === 'invoke' || event.type === 'enter');
    hasWorkloadBegun ||= beginsWorkload;
    if (beginsWorkload || LANDMARKS.includes(event.type)) landmarks.push({ ...event, line });
  });
  return { run, faults, landmarks };
};

const labelOfDelayed = ({ fault, beforeReply, beforeCommit }: EventOf<'race'>): string => {
  if (fault === 'lost-reply') return 'the query whose reply is lost';
  if (fault === 'kill' || fault === 'deploy') return 'the interrupted query';
  if (beforeReply) return 'the query whose reply is delayed';
  return beforeCommit ? 'the query whose commit is delayed' : 'the delayed query';
};

/** A request without an end, such as that of a killed instance, lasts until the trial ends. */
const requestsOf = (calls: readonly EventOf<'call'>[], until: Nanos): TrialSpan[] => {
  const ends = calls.filter(({ state }) => state === 'ends');
  return calls
    .filter(({ state }) => state === 'begins')
    .map(({ at, request = 'the request' }) => {
      const index = ends.findIndex((end) => end.at >= at);
      const [end] = index === -1 ? [] : ends.splice(index, 1);
      return { text: request, from: at, to: end?.at ?? until };
    });
};

/**
 * The last line of a finding is the `verify` event, at which the data was checked. The `race` event
 * of the same step describes the trial. Without such an event, all earlier calls are shown.
 * Undefined if the history lacks the trial.
 */
const trialOf = (
  finding: Finding,
  { run, faults, landmarks }: ParsedHistory,
): { readonly trial: TrialTimeline; readonly ofHolds: TrialOfHolds } | undefined => {
  const check = landmarks.find(({ line }) => line === finding.lines.at(-1));
  if (check?.type !== 'verify') return undefined;
  const earlier = landmarks.filter(({ line }) => line < check.line);
  const race = earlier
    .filter((event) => event.type === 'race')
    .findLast(({ step }) => step === check.step);
  const calls = earlier
    .filter((event) => event.type === 'call')
    .filter(({ step, at }) => !race || (step === race.step && at >= race.from));
  const from = race?.from ?? calls[0]?.at ?? finding.from;
  if (from === undefined) return undefined;
  const to = race?.at ?? check.at;
  const delayed = race && run.traffic.exchange(race.request);
  const nameOf = (instance: string): string => instanceInWords(run.subject.roles, instance);
  const queryOf = (query: Exchange) => ({
    text: query.text,
    line: query.line,
    from: query.at,
    // The delayed query lasts at least until the test let it, or its reply, go on.
    to: Math.min(to, Math.max(doneAt(query), query === delayed ? (race?.releasedAt ?? 0) : 0)),
  });
  const requests = new Map(
    [...grouped(calls, ({ copy }) => copy)].map(([instance, own]) => [
      instance,
      requestsOf(own, to),
    ]),
  );
  const instances = run.begin.contenders.map((instance) => ({
    name: nameOf(instance),
    requests: requests.get(instance) ?? [],
    queries: run.traffic
      .sentBy(instance, from, to)
      .filter((query) => query === delayed || isWork(query))
      .map(queryOf),
  }));
  const trial = {
    from,
    to,
    instances: instances.filter((one) => one.requests.length + one.queries.length > 0),
    faults: faults
      .conclude(to)
      .filter((mark) => mark.from >= from && mark.from <= to)
      .map((mark) => ({ ...mark, label: mark.label.replace(/\bc\d+\b/, nameOf) })),
    ...(race && delayed && { delayed: { line: delayed.line, label: labelOfDelayed(race) } }),
  };
  const answeredLate = race?.beforeReply ? delayed : undefined;
  return { trial, ofHolds: { from, to, requests, answeredLate } };
};

/** The time that the finding and its proof cover. Undefined if they name none. */
const windowOf = ({ from, to, breach, evidence }: Finding): TimeSpan | undefined => {
  const lines = (breach ?? evidence)?.proof ?? [];
  const times = [from ?? [], to ?? [], lines.map(({ at }) => at)].flat();
  return times.length > 0 ? { from: Math.min(...times), to: Math.max(...times) } : undefined;
};

const inOrder = (holds: readonly ShownHold[]): ShownHold[] =>
  holds.toSorted((one, other) => one.from - other.from);

/** `bytes` is the whole history. If it is empty, there are no holds and no trial. */
export const findingTimelineOf = async (
  finding: Finding,
  bytes: AsyncIterable<Uint8Array>,
): Promise<FindingTimeline> => {
  const history = await readHistory(bytes);
  const { run, landmarks } = history;
  const zero = (finding.breach ?? finding.evidence)?.zero;
  const found = run.subject.kind === 'data' && trialOf(finding, history);
  if (!found) {
    const window = windowOf(finding);
    const holds = window ? holdsAround(finding, window, run) : [];
    return { zero: zero ?? workloadStart(landmarks), holds: inOrder(holds) };
  }
  const { trial, ofHolds } = found;
  const profile = landmarks.findLast((event) => event.type === 'call-profile')?.profile;
  const holds = holdsInTrial(ofHolds, profile, run).map((hold) => ({
    ...hold,
    holder: instanceInWords(run.subject.roles, hold.holder),
  }));
  return { zero: zero ?? trial.from, holds: inOrder(holds), trial };
};
