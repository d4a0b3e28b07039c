/**
 * Learns a self-driven application. One instance works alone, and the test looks for a loop in its
 * queries.
 *
 * For example, a worker repeats BEGIN, SELECT, UPDATE, COMMIT. If the test holds back each BEGIN,
 * it can let the worker do one round at a time, and later trials treat a round as one call. Without
 * such a loop, the user's invariants are only checked after each scenario.
 */

import { useOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { WORK_LIMIT } from '../../../../model/application.ts';
import { pause } from '../../../../model/deadline.ts';
import { CrashError, TooLateError, UsageError } from '../../../../model/errors.ts';
import { grouped } from '../../../../model/grouped.ts';
import { duration } from '../../../../model/phrases.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Millis } from '../../../../model/time.ts';
import { VICTIM } from '../../../../model/trial.ts';
import { asStoreError, type SavedData, StoreError } from '../../../../testbed/stores.ts';
import { loopCaller } from '../../service/calls/callers.ts';
import { Calls, callOn } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { failureAmong, type InvariantAnswer } from '../../service/calls/invariants.ts';
import { DataChanges } from './data-changes.ts';
import { checkSetup, type Learned } from './learn-calls.ts';
import { EMPTY_PROFILE } from './learning.ts';
import { profileOfCall } from './places.ts';
import { checkDatabaseIsUsed } from './unused-database.ts';

/** The instance is watched for this long after its first change of the data. */
const WATCH_TIME: Millis = 2_500;
const SAMPLE_INTERVAL: Millis = 70;
/** A slower loop would make each trial too long. */
const ROUND_LIMIT: Millis = 5_000;
/** How many queries are tried as the start of the loop. */
const MAX_CANDIDATES = 3;

/**
 * The queries with which a round may begin: the earliest ones that recur. A BEGIN counts too, so
 * that the instance can be held before its transaction rather than inside it.
 */
const candidatesIn = (sent: readonly Exchange[]): CallQuery[] => {
  // Chatter only sets up or tests a connection, and a burst is traffic that the proxy cannot read.
  const queriesByShape = grouped(
    sent.filter((query) => useOf(query) !== 'chatter' && query.topic !== 'burst'),
    ({ node, shape }) => `${node} ${shape}`,
  );
  return [...queriesByShape.values()]
    .flatMap(([{ node, shape }, repetition]) => (repetition ? { node, shape, count: 1 } : []))
    .slice(0, MAX_CANDIDATES);
};

interface Loop {
  readonly profile: CallProfile;
  /** The answers of all invariants after each of the rounds that were tried. */
  readonly answers: readonly InvariantAnswer[];
}

/** The query that was tried begins no usable loop. The message says why, as a clause. */
class NoLoopError extends Error {}

/**
 * The reason for the user, if this error only shows that the application has no loop that the test
 * can use. An application may also time out or crash because its query is held back.
 * @throws any other error, such as a bug of ours
 */
export const whyNoLoopIn = (error: unknown): string => {
  const isExpected =
    error instanceof NoLoopError ||
    error instanceof StoreError ||
    error instanceof TooLateError ||
    error instanceof CrashError;
  if (!isExpected) throw error;
  return error.message;
};

/**
 * Lets the instance do one round, and checks the invariants while it is held before the next one.
 * @throws NoLoopError, StoreError
 */
const playRound = async (bed: DataBed, calls: Calls, step: string) => {
  const before = await bed.stores.fingerprint();
  const began = bed.now;
  const call = await calls.begin(step, callOn(VICTIM));
  if (!(await bed.until(call.isOver, ROUND_LIMIT))) {
    throw new NoLoopError(`a round did not end within ${duration(ROUND_LIMIT)}`);
  }
  const answers = await bed.invariants.ask();
  const failure = failureAmong(answers);
  if (failure) throw new NoLoopError(`an invariant failed between two rounds (${failure.output})`);
  return {
    answers,
    queries: call.queries(),
    signatures: call.signatures(),
    took: Math.ceil(bed.since(began)),
    hasChangedData: before !== (await bed.stores.fingerprint()),
  };
};

/**
 * Checks that the instance stands still while the query `loop` is held back, and that each round
 * from there does the same work and leaves the invariants true.
 * @throws an error that `whyNoLoopIn` accepts, if that is not so
 */
const tryLoop = async (
  bed: DataBed,
  step: string,
  loop: CallQuery,
  saved: SavedData,
): Promise<Loop> => {
  await using caller = await loopCaller(bed, loop, ROUND_LIMIT);
  using calls = new Calls(bed, caller, [EMPTY_PROFILE]);
  // This waits until the instance has sent the query `loop`, which the caller holds back.
  await caller.ready(VICTIM);
  const heldAt = bed.now;
  await pause(WATCH_TIME / 2, bed.signal);
  if (bed.queriesOf([VICTIM], heldAt).length > 0) {
    throw new NoLoopError('it sent other requests while one was held back');
  }
  await bed.stores.restore(saved);
  const first = await playRound(bed, calls, step);
  if (!first.hasChangedData) throw new NoLoopError('a round changed no data');
  const second = await playRound(bed, calls, step);
  await bed.stores.restore(saved);
  const firstAgain = await playRound(bed, calls, step);
  if (firstAgain.signatures.join() !== first.signatures.join()) {
    throw new NoLoopError('two rounds on the same data sent different requests');
  }
  const profile = profileOfCall(first.queries);
  // The query that begins a round is already held back, so no fault is aimed at it later. An entry
  // with `followedBy` stands for the commit after that query, and stays.
  const places = profile.requests.filter(
    ({ node, shape, followedBy }) => node !== loop.node || shape !== loop.shape || followedBy,
  );
  return {
    profile: {
      ...EMPTY_PROFILE,
      ...profile,
      requests: places,
      second: second.signatures,
      repeats: second.hasChangedData,
      // No pause between two queries of a round is longer than the round.
      gap: first.took,
      duration: first.took,
      restores: true,
      loop,
    },
    answers: [first, second, firstAgain].flatMap(({ answers }) => answers),
  };
};

/** @returns the loop, or the reasons why there is none */
const findLoop = async (bed: DataBed, step: string, saved: SavedData): Promise<Loop | string> => {
  const reasons = new Set<string>();
  for (const candidate of candidatesIn(bed.run.traffic.sentBy(VICTIM, 0, bed.now))) {
    try {
      return await tryLoop(bed, step, candidate, saved);
    } catch (error) {
      bed.signal.throwIfAborted();
      reasons.add(whyNoLoopIn(error));
    }
  }
  return [...reasons].join('; ') || `none of its requests recurred within ${duration(WATCH_TIME)}`;
};

/**
 * Starts the instance, and waits until it has changed the data. If the data cannot be compared, any
 * query counts as work, and `changes` keeps the reason.
 * @throws UsageError if it does no work
 */
const startWork = async (bed: DataBed, changes: DataChanges): Promise<void> => {
  const hasChangedData = await changes.watch();
  // Opening its gate starts the instance.
  await bed.testbed.contenders.gate(VICTIM, 'acquire', 'open');
  const hasWorked = async (): Promise<boolean> => {
    await pause(SAMPLE_INTERVAL, bed.signal);
    return bed.queriesOf([VICTIM], 0).length > 0 && (await hasChangedData()) !== false;
  };
  if (await bed.started(VICTIM, hasWorked, WORK_LIMIT)) return;
  throw new UsageError(
    `the application changed no data within ${duration(WORK_LIMIT)}, so no invariant could fail`,
    {
      hint: 'Add --load with a request that changes data, or let --setup leave work for it.',
      suggests: '--load',
    },
  );
};

/** Whether the invariants hold in every sample that is taken while the instance works. */
const invariantsHoldDuringWork = async (bed: DataBed): Promise<boolean> => {
  const began = bed.now;
  let haveHeld = true;
  while (bed.since(began) < WATCH_TIME) {
    haveHeld &&= !failureAmong(await bed.invariants.ask());
    await pause(SAMPLE_INTERVAL, bed.signal);
  }
  return haveHeld;
};

/**
 * An invariant may be true only between two rounds, and so seem to fail on an instance that is
 * always at work. A failure is therefore recorded together with the answers from between the
 * rounds, and the judge weighs them.
 */
const withEvidence = (answer: InvariantAnswer, loop: Loop): InvariantAnswer => {
  if (answer.result === 'holds') return answer;
  const betweenRounds = loop.answers
    .filter(({ invariant }) => invariant === answer.invariant)
    .map(({ result, output }) => ({ result, output }));
  return { ...answer, betweenRounds };
};

/**
 * Call this before any instance has started.
 * @returns undefined if one instance alone breaks an invariant
 * @throws UsageError if an invariant fails after `--setup`, or the application does no work
 */
export const learnLoop = async (bed: DataBed, step: string): Promise<Learned | undefined> => {
  const { stores, invariants } = bed;
  await checkSetup(bed, step);
  const saved = await stores.save().catch(asStoreError);
  const changes = new DataChanges(bed);
  await startWork(bed, changes);
  await checkDatabaseIsUsed(bed);
  const isSteady = await invariantsHoldDuringWork(bed);
  const answers = await invariants.settled();
  const loop = saved instanceof StoreError ? saved.message : await findLoop(bed, step, saved);
  const { whyNoComparison } = changes;
  const workFacts = { ...(isSteady && { isSteady }), ...(whyNoComparison && { whyNoComparison }) };
  if (typeof loop === 'string') {
    invariants.record(step, 'turns', answers);
    const profile = { ...EMPTY_PROFILE, ...workFacts, whyNoLoop: loop };
    return failureAmong(answers) ? undefined : { profile, saved: undefined };
  }
  const answersWithEvidence = answers.map((answer) => withEvidence(answer, loop));
  invariants.record(step, 'turns', answersWithEvidence);
  return {
    profile: { ...loop.profile, ...workFacts },
    saved: saved instanceof StoreError ? undefined : saved,
  };
};
