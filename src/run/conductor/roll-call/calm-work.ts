/**
 * Watches the instances work before a failover. That shows their routine, and makes sure that the
 * fault meets open connections.
 */

import { failingServerInWords } from '../../../history/failover/failing-server.ts';
import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { longestPauseFor } from '../../../history/failover/rhythm.ts';
import {
  type Calm,
  hasCommandParts,
  hasUndecidedWork,
  routineOf,
  usesServer,
} from '../../../history/failover/routine.ts';
import { NEVER } from '../../../history/time-span.ts';
import { RARE_WORK, WORK_LIMIT } from '../../../model/application.ts';
import { grouped } from '../../../model/grouped.ts';
import { duration } from '../../../model/phrases.ts';
import type { LoadLine, RollCallLine } from '../../../model/stored/recovery-lines.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { PART_PERIOD, STEADY_WORK } from '../../../model/tolerances.ts';
import type { Roster } from './roster.ts';

const FEWEST_HOLDS = 3;
/** Each request is sent this often, so that a job recurs even if only every third enqueues one. */
const FEWEST_REQUESTS = 16;
/**
 * If that takes longer than so many of a part's longest pauses, such a job comes too seldom to be a
 * part, and more requests would show nothing. Two for each instance then show the service's pace.
 */
const SLOW_REQUESTS = { count: 4, pauses: 2 };
/** A part is regular or not after so many of its longest pauses. */
const MOST_PAUSES = 3;
/** Each look goes through all commands so far. */
const LOOK_INTERVAL: Millis = 250;

const hasEnoughMainWork = ({ holds, leaders }: FailoverRecord, calm: Calm): boolean => {
  const { loads, from, to, partPeriod } = calm;
  if (leaders.size > 0) return true;
  const loadsByRequest = [...grouped(loads, ({ request }) => request).values()];
  const areSlow = to - from >= SLOW_REQUESTS.pauses * longestPauseFor(partPeriod);
  const fewest = areSlow ? SLOW_REQUESTS.count : FEWEST_REQUESTS;
  if (loadsByRequest.length > 0) return loadsByRequest.every(({ length }) => length >= fewest);
  const holdCount = holds.filter(({ at }) => at >= from).length;
  return holdCount >= (partPeriod > PART_PERIOD ? 1 : FEWEST_HOLDS);
};

/** Within one longest pause, each part has shown once. It must then prove to be regular, or end. */
const knowsEachPart = ({ leaders }: FailoverRecord, calm: Calm): boolean => {
  const length = calm.to - calm.from;
  if (!hasCommandParts(calm.subject)) return leaders.size > 0 || length >= STEADY_WORK;
  const pause = longestPauseFor(calm.partPeriod);
  return length >= pause && (length >= MOST_PAUSES * pause || !hasUndecidedWork(calm));
};

/** A part that has ended between two laps would not be missed after this failover. */
const hasEachPartOf = (previous: FailoverRecord, record: FailoverRecord, calm: Calm): boolean => {
  const names = [...previous.comebacks.keys()];
  const seen = new Set([
    ...names.flatMap((name) => [...routineOf(name, calm).knownIds]),
    ...names.flatMap((name) => record.statesOf(name).map(({ id }) => id)),
  ]);
  return [...previous.comebacks.values()]
    .flatMap(({ routine }) => [...routine.parts, ...routine.roleParts])
    .every(({ kind, id }) => kind === 'request' || seen.has(id));
};

const isAnswered = ({ outcome }: LoadLine): boolean => outcome !== 'unknown';

/** Why a failover would prove nothing. */
type Obstacle = Pick<RollCallLine, 'why' | 'isUnused'>;

export interface CalmOptions {
  /** The value of `--once-per`. */
  readonly period: Millis | undefined;
  /** In a chain: the records of the laps before. */
  readonly earlier: readonly FailoverRecord[];
  readonly now: () => Nanos;
}

interface CalmLimits extends Pick<CalmOptions, 'now'> {
  /** The record of the last lap on the same server, if there was one. */
  readonly previous: FailoverRecord | undefined;
  readonly limit: Millis;
  readonly partPeriod: Millis;
}

const awaitEnoughWork = async (
  roster: Roster,
  record: FailoverRecord,
  { previous, limit, partPeriod, now }: CalmLimits,
): Promise<Obstacle | undefined> => {
  // A part of the last lap that stays away is soon given up, since the failover can be played on
  // fresh processes. Work that only comes slowly would be no quicker there.
  const limitOfPart = nanosToMillis((MOST_PAUSES + 1) * longestPauseFor(partPeriod));
  for (;;) {
    const calm = { ...record.calm, to: now() };
    const isKnown = hasEnoughMainWork(record, calm) && knowsEachPart(record, calm);
    if (isKnown && (!previous || hasEachPartOf(previous, record, calm))) return undefined;
    const calmLimit = isKnown ? limitOfPart : limit;
    // A slow service has not stopped for as long as it answers.
    const waitsSince = (!isKnown && calm.loads.findLast(isAnswered)?.at) || calm.from;
    if (nanosToMillis(calm.to - waitsSince) > calmLimit) {
      return { why: `its work did not keep coming in the ${duration(calmLimit)} before the fault` };
    }
    await roster.wait(LOOK_INTERVAL);
  }
};

/** @returns undefined if the failover can begin */
export const watchCalmWork = async (
  roster: Roster,
  record: FailoverRecord,
  { period: statedPeriod, earlier, now }: CalmOptions,
): Promise<Obstacle | undefined> => {
  roster.progress('watching the instances work without a fault');
  const { begin, subject } = record;
  const server = failingServerInWords(begin);
  const { interval = 0 } = subject.timing ?? {};
  const period = statedPeriod ?? (interval > RARE_WORK ? interval : 0);
  const partPeriod = Math.max(PART_PERIOD, period);
  const limit = WORK_LIMIT + MOST_PAUSES * period;
  // Every instance needs the server of its lock. Any other server may be unused.
  const isLockServer = subject.kind !== 'data' && begin.failingServer === undefined;
  const hasStarted = (name: string): boolean =>
    isLockServer ? record.wasConnected(name) : record.traffic.sentBy(name, 0, NEVER).length > 0;
  const unstarted = (): string[] =>
    subject.kind === 'data' ? [] : roster.alive.filter((name) => !hasStarted(name));
  if (!(await roster.until(() => unstarted().length === 0, limit))) {
    const names = roster.inWords(unstarted());
    return { why: `${names} sent nothing to ${server} within ${duration(limit)}` };
  }
  roster.record({ step: 'calm', instances: roster.alive, partPeriod });
  // A record has only the parts of the work that use its own server.
  const previous = earlier.findLast((lap) => lap.begin.failingServer === begin.failingServer);
  const obstacle = await awaitEnoughWork(roster, record, { previous, limit, partPeriod, now });
  if (obstacle) return obstacle;
  roster.record({ step: 'aim', instances: roster.alive });
  const { calm } = record;
  if (isLockServer || roster.alive.some((name) => usesServer(name, calm))) return undefined;
  const senderInWords = subject.kind === 'data' ? 'its requests send' : 'its work sends';
  return { why: `${senderInWords} no command to ${server}`, isUnused: true };
};
