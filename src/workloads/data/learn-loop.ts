/**
 * The preflight of the data of a self-driven application. One copy works alone, and the test looks
 * for a loop that it can stop between two rounds.
 */

import { useOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import { WORK_LIMIT } from '../../model/application.ts';
import type { CallProfile, CallRequest } from '../../model/data.ts';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import { grouped } from '../../model/grouped.ts';
import { duration } from '../../model/phrases.ts';
import type { Millis } from '../../model/time.ts';
import { VICTIM } from '../../model/trial.ts';
import type { SavedData } from '../../testbed/stores.ts';
import { loopCaller } from './callers.ts';
import { Calls } from './calls.ts';
import type { DataBed } from './data-bed.ts';
import { failureAmong } from './invariants.ts';
import { checkSetup, profileOfCall } from './learn-calls.ts';

/** The copy is watched for this long after its first change of the data. */
const WATCH: Millis = 2_500;
const SAMPLE_INTERVAL: Millis = 70;
/** A slower loop would make each trial too long. */
const ROUND_LIMIT: Millis = 5_000;
const CANDIDATES = 3;

const NO_LOOP: CallProfile = {
  requests: [],
  first: [],
  second: [],
  repeats: false,
  background: [],
  gap: 0,
  isAsync: false,
  restores: false,
};

/**
 * The first requests that recur. The start of a transaction is among them, so that a copy does not
 * rest inside one.
 */
const candidatesIn = (sent: readonly Exchange[]): CallRequest[] => {
  const kinds = grouped(
    sent.filter((one) => useOf(one) !== 'chatter' && one.topic !== 'burst'),
    ({ node, shape }) => `${node} ${shape}`,
  );
  return [...kinds.values()]
    .flatMap(([{ node, shape }, again]) => (again ? { node, shape, count: 1 } : []))
    .slice(0, CANDIDATES);
};

/**
 * Undefined unless the copy rests at this request, and each round from there does the same work and
 * leaves sound data.
 */
const tryLoop = async (
  bed: DataBed,
  step: string,
  loop: CallRequest,
  saved: SavedData,
): Promise<CallProfile | undefined> => {
  await using caller = await loopCaller(bed, loop, ROUND_LIMIT);
  using calls = new Calls(bed, caller, NO_LOOP);
  const round = async () => {
    const before = await bed.stores.fingerprint();
    const began = bed.now;
    const call = await calls.begin(step, VICTIM);
    const isSound =
      (await bed.until(call.isOver, ROUND_LIMIT)) && !failureAmong(await bed.invariants.ask());
    const made = {
      requests: call.requests(),
      signatures: call.signatures(),
      took: Math.ceil(bed.since(began)),
    };
    return isSound ? { ...made, changes: before !== (await bed.stores.fingerprint()) } : undefined;
  };
  await caller.ready(VICTIM);
  const restedAt = bed.now;
  await pause(WATCH / 2, bed.signal);
  if (bed.requestsOf([VICTIM], restedAt).length > 0) return undefined;
  const first = await saved.restore().then(round);
  const second = first?.changes && (await round());
  const again = second && (await saved.restore().then(round));
  if (!again || again.signatures.join() !== first.signatures.join()) return undefined;
  const profile = profileOfCall(first.requests);
  const requests = profile.requests.filter(
    ({ node, shape, followedBy }) => node !== loop.node || shape !== loop.shape || followedBy,
  );
  return {
    ...NO_LOOP,
    ...profile,
    requests,
    second: second.signatures,
    repeats: second.changes,
    gap: first.took,
    restores: true,
    loop,
  };
};

/**
 * Call it before any copy has started. Undefined if one copy alone breaks the invariant.
 * @throws UsageError
 */
export const learnLoop = async (bed: DataBed, step: string): Promise<CallProfile | undefined> => {
  const { stores, invariants, signal, testbed } = bed;
  await checkSetup(bed, step);
  const saved = await stores.save();
  const initial = await stores.fingerprint();
  await testbed.contenders.gate(VICTIM, 'acquire', 'open');
  const hasWorked = async (): Promise<boolean> => {
    await pause(SAMPLE_INTERVAL, signal);
    return (
      bed.requestsOf([VICTIM], 0).length > 0 &&
      (initial === undefined || initial !== (await stores.fingerprint()))
    );
  };
  if (!(await bed.started(VICTIM, hasWorked, WORK_LIMIT))) {
    throw new UsageError(
      `the application changed no data within ${duration(WORK_LIMIT)}, so no invariant could fail`,
      {
        hint: 'Add --load with a call that changes data, or let --setup leave work for it.',
      },
    );
  }
  let isSteady = true;
  for (const began = bed.now; bed.since(began) < WATCH; await pause(SAMPLE_INTERVAL, signal)) {
    isSteady &&= !failureAmong(await invariants.ask());
  }
  const steady = isSteady && { isSteady: true as const };
  const answers = await invariants.settled();
  for (const loop of candidatesIn(bed.run.traffic.sentBy(VICTIM, 0, bed.now))) {
    const profile = await (saved &&
      tryLoop(bed, step, loop, saved).catch(() => void signal.throwIfAborted()));
    if (!profile) continue;
    // A copy that is always at work may leave sound data only between two rounds.
    invariants.record(
      step,
      'turns',
      answers.map((answer) =>
        answer.result === 'holds'
          ? answer
          : { ...answer, result: 'holds', output: 'between two rounds' },
      ),
    );
    return { ...profile, ...steady };
  }
  invariants.record(step, 'turns', answers);
  return failureAmong(answers) ? undefined : { ...NO_LOOP, ...steady };
};
