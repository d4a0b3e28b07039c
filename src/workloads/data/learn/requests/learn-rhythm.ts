/**
 * Learns the rhythm of an application's calls from what its instances send after the first reply:
 * which queries are background, such as polls, whether work goes on after the reply, as with a
 * queue, and how long the pauses in that work are. Later calls need this to tell when they are
 * over.
 */

import {
  type Background,
  backgroundOf,
  isPollWithWork,
  withoutBackground,
} from '../../../../history/background.ts';
import { lastingWrites } from '../../../../history/call-effects.ts';
import { signatureOf, useOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import { grouped } from '../../../../model/grouped.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import type { AppCall, Calls, Rhythm } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

/**
 * Queries after the reply may be the call's work or a poll. The idle instances are watched for up
 * to this long to see whether they come again, which is enough for a poll every five seconds.
 */
export const IDLE_WATCH: Millis = 5_500;
/**
 * A query that comes this soon after the reply is taken for the call's work, without a watch for
 * its repetition. If that is wrong, later calls wait only a little longer.
 */
export const PROMPT_WORK_LIMIT: Millis = 500;
/** A frequent poll shows within this time, even if `--settle` is shorter. */
const SHORTEST_WATCH: Millis = 1_200;

/** The longest time between two of these moments, which are in order. */
export const longestGap = (moments: readonly Nanos[]): Millis =>
  Math.ceil(
    nanosToMillis(Math.max(0, ...moments.map((at, index) => at - (moments[index - 1] ?? at)))),
  );

/**
 * The longest time from the reply to one poll until the next poll. Time in which a poll blocks in
 * the server does not count.
 */
const longestSleep = (polls: readonly Exchange[]): Millis =>
  Math.ceil(
    nanosToMillis(
      Math.max(0, ...polls.map(({ at }, index) => at - (polls[index - 1]?.reply?.at ?? at))),
    ),
  );

/**
 * How long the work may wait for a poll. This time the poll may have come soon, but next time it may
 * take a whole period. The work can pass through several polls, such as that of an outbox's relay
 * and then that of a queue. Its first query always counts, since a poll's reply need not show
 * whether it has found anything.
 * @param sent all queries since the call's reply
 */
export const longestWaitForPoll = (
  lateWork: readonly Exchange[],
  sent: readonly Exchange[],
  background: Background,
): Millis => {
  const polls = lateWork.filter((query, index) => index === 0 || isPollWithWork(query, background));
  const sleeps = polls.map(({ by, shape }) =>
    longestSleep(sent.filter((query) => query.by === by && query.shape === shape)),
  );
  return Math.max(0, ...sleeps);
};

/** How often the background jobs write data that the serial check compares. */
const writingRhythmOf = (
  bed: DataBed,
  since: Nanos,
  background: Background,
): Pick<Rhythm, 'writesEvery'> => {
  const queries = bed.queriesOf(bed.instances, since);
  const ofCalls = new Set(withoutBackground(queries, background));
  const writes = lastingWrites(queries).filter(
    (write) => !ofCalls.has(write) && (usesRows(write) || bed.options.state !== undefined),
  );
  if (!bed.options.verifySerial || writes.length === 0) return {};
  const periods = [...grouped(writes, ({ shape }) => shape).values()].map((alike) =>
    longestGap([since, ...alike.map(({ at }) => at), bed.now]),
  );
  return { writesEvery: Math.max(...periods) };
};

/**
 * The scripts that the workers have run before there was any job. With such a script, a queue like
 * BullMQ looks for jobs, and its reply looks the same whether it has found one or not.
 */
const pollingScriptsOf = (bed: DataBed, calls: Calls): Exchange[] =>
  bed
    .queriesOf(bed.workers, 0)
    .filter(({ at, reply }) => at < calls.busySince && reply !== undefined)
    .filter((query) => useOf(query) === 'unknown' && !usesRows(query));

/**
 * Call it right after `firstCall` has returned. It waits for `--settle`, since the call's late work
 * may begin at any time until then.
 */
export const learnRhythm = async (
  bed: DataBed,
  calls: Calls,
  firstCall: AppCall,
): Promise<Rhythm> => {
  // The background that an earlier `--request` has shown.
  const known = calls.rhythms[0] as Rhythm;
  const returnedAt = firstCall.returned()?.at ?? 0;
  await pause(bed.invariants.settle, bed.signal);
  const times = { from: firstCall.from, returnedAt, settledAt: bed.now };
  // Earlier calls, and their work after the reply, say nothing about the background.
  const idleQueries = (): Exchange[] =>
    bed
      .queriesOf(bed.instances, 0)
      .filter(({ at }) => at >= firstCall.from || at < calls.busySince);
  const scripts = pollingScriptsOf(bed, calls);
  const backgroundSoFar = (): Background => {
    const { background, idleKeys = [] } = backgroundOf(idleQueries(), times);
    return {
      background: [...new Set([...known.background, ...background, ...scripts.map(signatureOf)])],
      idleKeys: [
        ...new Set([...(known.idleKeys ?? []), ...idleKeys, ...scripts.map(keyFamilyOf)]),
      ].filter(Boolean),
    };
  };
  // The queries that may be work which the call has left behind. They come after the reply, from
  // the other instance, or from a worker that happened to be quicker than the reply.
  const unexplained = (): Exchange[] => {
    const background = backgroundSoFar();
    return withoutBackground(bed.queriesOf(bed.instances, firstCall.from), background).filter(
      (query) =>
        query.at > returnedAt ||
        query.by !== firstCall.instance ||
        isPollWithWork(query, background),
    );
  };
  const isPrompt = ({ at }: Exchange): boolean =>
    nanosToMillis(at - returnedAt) < PROMPT_WORK_LIMIT;
  await bed.until(
    () => bed.since(returnedAt) > SHORTEST_WATCH && unexplained().every(isPrompt),
    IDLE_WATCH,
  );

  const lateWork = unexplained().filter(({ at }) => at <= times.settledAt);
  const moments = [returnedAt, ...lateWork.map(({ at }) => at).filter((at) => at > returnedAt)];
  const background = backgroundSoFar();
  const sent = bed.queriesOf(bed.instances, returnedAt);
  const gap = Math.max(longestGap(moments), longestWaitForPoll(lateWork, sent, background));
  const writing = writingRhythmOf(bed, returnedAt, background);
  return { ...background, ...writing, isAsync: lateWork.length > 0, gap };
};
