/**
 * Names the bug that a trial has shown, such as `data:race`, and the mistake behind it where the
 * recorded queries prove one.
 */

import { useOf } from '../../history/call-queries.ts';
import { namesPath } from '../../history/lock-uses.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { namesKey } from '../../model/conversation.ts';
import { interruptsCall } from '../../model/data.ts';
import { BREACHES } from '../../model/failures.ts';
import { aimedFailoverDiagnosisOf } from './aimed-failovers.ts';
import type { Diagnosis } from './call-mistake.ts';
import { hasUsualConflict } from './conflict.ts';
import { haveSameRequest, type Interleaving, nameOf, type Race } from './interleaving.ts';
import { doubledJob, jobDiagnosisOf, missingJob, repeatedJob } from './job-mistakes.ts';
import { hasMistakeOfLock, lateWrite } from './lock-mistakes.ts';
import { lostWriteDiagnosisOf } from './lost-writes.ts';
import { queryInWords } from './proof-lines.ts';
import { mistakeShownBy } from './race-cause.ts';
import { sharedSession } from './shared-session.ts';
import { staleHolder } from './stale-holder.ts';
import { staleWriteIn } from './stale-write.ts';
import {
  overtakenByTimeout,
  repeatedOutsideTransaction,
  repeatedWrite,
} from './transaction-mistakes.ts';

const asksFor = (query: Exchange, key: string): boolean =>
  query.traits.isOnPaths ? namesPath(query, key) : namesKey(query, key);

/**
 * The expiry of a key that the first call had created like a lock, as by SET NX or a script. It
 * matters only if the rival has asked for that key during the hold. A lease that the rival never
 * needed may well have ended too, as on a slow machine, without being the cause of anything.
 */
const expiryOfLock = ({ releasedAt }: Race, { first, rival }: Interleaving, run: RunState) => {
  const changes = first
    .filter((query) => query.traits.takesLock !== undefined || useOf(query) === 'unknown')
    .flatMap((query) => query.changes);
  const duringHold = rival.filter(({ at }) => at < releasedAt);
  return run.entries.all.find(
    ({ created, ended }) =>
      changes.includes(created) &&
      duringHold.some((query) => asksFor(query, created.key)) &&
      ended?.what === 'expired' &&
      ended.at < releasedAt,
  )?.ended;
};

/** The first call was stopped, or lost a reply, and the rival's call was the client's retry. */
const interruptedCall = (race: Race, calls: Interleaving, held: Exchange): Diagnosis => {
  const { fault } = race;
  const rival = nameOf(race.rival, calls);
  const query = queryInWords(held);
  if (fault !== 'lost-reply') {
    const how = fault === 'kill' ? 'was killed before' : 'got SIGTERM at';
    return {
      name: 'data:half-done',
      happened: `${nameOf(held.by, calls)} ${how} ${query}, and ${rival} got the same request as a retry.`,
      ...(missingJob(race, calls) ?? repeatedOutsideTransaction(calls)),
    };
  }
  const repeat = repeatedWrite(calls);
  return {
    name: repeat ? 'data:lost-reply' : 'data:half-done',
    happened: `The reply to ${nameOf(held.by, calls)}'s ${query} was lost, and ${rival} got the same request as a retry.`,
    ...(repeat ? { ...repeat, ...doubledJob(held, calls) } : missingJob(race, calls)),
  };
};

/**
 * The bugs that need a query to be held back for long, or a lock to end. Undefined if none shows.
 */
const delayedCall = (
  race: Race,
  calls: Interleaving,
  held: Exchange,
  run: RunState,
  harm: readonly string[],
): Diagnosis | undefined => {
  // A guess at which call has sent which query proves none of these.
  if (calls.isOneInstance && !calls.isSplitByTime) return undefined;
  const { fault, enteredAfter, isComplete: madeAllWrites } = race;
  const expiry = expiryOfLock(race, calls, run);
  // `enteredAfter` is set if the rival was kept out, and got in while the query was still held.
  const lostLock = enteredAfter !== undefined || expiry !== undefined;
  const firstLateWrite = lateWrite(calls, held);
  if (lostLock && (firstLateWrite || madeAllWrites)) {
    const { topology } = run.begin;
    return staleHolder(race, calls, { held, firstLateWrite, expiry, harm, topology });
  }
  const heldUp = `${nameOf(held.by, calls)} was delayed at ${queryInWords(held)}`;
  const slowCall = { name: 'data:slow-call', happened: `${heldUp}, and then went on.` } as const;
  const overtaken = overtakenByTimeout(calls, fault === 'race');
  // On a slow machine, a race lasts long enough for a timeout of the application.
  if (fault === 'race') {
    return overtaken && !hasUsualConflict(calls) ? { ...slowCall, ...overtaken } : undefined;
  }

  const repeat = repeatedWrite(calls);
  if (repeat) {
    const title = 'A write is repeated when its reply is late';
    return { name: 'data:lost-reply', happened: `${heldUp}, and sent it again.`, title, ...repeat };
  }
  if (overtaken) return { ...slowCall, ...overtaken };
  if (!madeAllWrites) {
    return {
      name: 'data:half-done',
      happened: `${heldUp}, and did not finish its request.`,
      expiry,
    };
  }
  // If the queries also fit an ordinary race, or the usual ones are unknown, the delay is not
  // blamed.
  const isRace = calls.usual.length === 0 || hasMistakeOfLock(calls) || hasUsualConflict(calls);
  return isRace ? undefined : slowCall;
};

const raceInWords = (race: Race, calls: Interleaving): string => {
  const { held, isOneInstance } = calls;
  const [name, rivalName] = race.names ?? [];
  const first = nameOf(race.first, calls);
  const rival = nameOf(race.rival, calls);
  if (!haveSameRequest(race)) {
    return held
      ? `${rival} got "${rivalName}" while ${nameOf(held.by, calls)} was at ${queryInWords(held)} in ${race.home ? 'the job of ' : ''}"${name}".`
      : `${first} got "${name}", and ${rival} got "${rivalName}" at the same moment.`;
  }
  if (!held) {
    return isOneInstance
      ? `${rival} got two requests at once.`
      : `${first} and ${rival} got the same request at once.`;
  }
  const query = queryInWords(held);
  return isOneInstance
    ? `${rival} got the same request again while its ${query} was under way.`
    : `${rival} got the same request while ${nameOf(held.by, calls)}'s ${query} was under way.`;
};

/**
 * Tries the bugs of jobs, of an interrupted call and of a delayed call. Any other is a race.
 * @param harm the invariant that has failed, and the names of what the serial check found different
 */
export const diagnosisOf = (
  race: Race,
  calls: Interleaving,
  run: RunState,
  harm: readonly string[],
): Diagnosis => {
  const ofFailover = race.lostWrites
    ? lostWriteDiagnosisOf(race.lostWrites, calls, run)
    : aimedFailoverDiagnosisOf(race, calls, run);
  if (ofFailover) return ofFailover;
  const { held } = calls;
  const isFaultInWorker = race.home && race.fault !== 'race';
  const repeat = held && isFaultInWorker && repeatedJob(race, calls, held);
  if (repeat) return repeat;
  if (held && race.job) return jobDiagnosisOf(race, calls, held);
  if (held && interruptsCall(race.fault)) return interruptedCall(race, calls, held);
  const delayed = held && delayedCall(race, calls, held, run, harm);
  if (delayed) return delayed;
  const shared = sharedSession(calls, run.begin.topology, harm);
  if (shared) return { name: 'data:race', happened: raceInWords(race, calls), ...shared };
  const stale = race.rivalHeld && staleWriteIn(calls, harm);
  if (stale) {
    return {
      name: 'data:race',
      happened: raceInWords(race, calls),
      advice: stale.remedy ?? '',
      remarks: [...stale.remarks, [stale.write, 'the conflicting write', 'write']],
      isWholeProof: true,
      staleRead: stale.read,
    };
  }
  const mistake = mistakeShownBy(race, calls, run, harm);
  return { name: 'data:race', happened: raceInWords(race, calls), ...mistake };
};

const inLowerCase = (title: string): string =>
  title.replace(/^./, (letter) => letter.toLowerCase());

/**
 * Puts the names of the trial's requests in front of a bug's title, so that each pair of requests
 * is a finding of its own. Undefined if the test has a single `--load`, and the usual title will
 * do.
 */
export const titleOf = (race: Race, diagnosis: Diagnosis): string | undefined => {
  const { name } = diagnosis;
  // Web and a worker may have the same bug, and each needs a finding of its own.
  const isInJob =
    race.home !== undefined && !race.job && !['data:race', 'data:repeated-job'].includes(name);
  const title = isInJob
    ? `In a job, ${inLowerCase(diagnosis.title ?? BREACHES[name].title)}`
    : diagnosis.title;
  if (!race.names) return title;
  const [held, rival] = race.names;
  const isSelf = haveSameRequest(race);
  const mistake = inLowerCase(title ?? BREACHES[name].title);
  if (name !== 'data:race')
    return `${isSelf ? held : `${held} together with ${rival}`}: ${mistake}`;
  const opponent = isSelf ? 'itself' : `${race.home ? 'the job of ' : ''}${held}`;
  const pair = `${isSelf && race.home ? 'The job of ' : ''}${rival} races with ${opponent}`;
  return title === undefined ? pair : `${pair}: ${mistake}`;
};
