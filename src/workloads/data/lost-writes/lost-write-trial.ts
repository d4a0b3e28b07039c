/** Plays one trial `lost-write`. The README of this folder has its steps and its verdicts. */

import { doesWorkOf } from '../../../history/call-queries.ts';
import { ONLY_PAIR, type Pair } from '../../../model/app-request.ts';
import { type CallProfile, hasWorkEffects, profilesOfTrial } from '../../../model/data.ts';
import { LOST_WRITE, type LostWriteHarm } from '../../../model/lost-writes.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import type { AppCall } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { failureAmong } from '../calls/invariants.ts';
import { awaitLateWork } from '../calls/late-work.ts';
import { sendsWait } from '../plan/plan-data.ts';
import type { Observation, PlayOrder } from '../serial/observation.ts';
import { withRepeat } from '../serial/repeat-answer.ts';
import type { Repeat, RepeatCheck } from '../serial/repeat-check.ts';
import { mismatchIn, type SerialAnswer } from '../serial/serial-answer.ts';
import type { SerialCheck } from '../serial/serial-check.ts';
import type { Round } from '../trials/round.ts';
import type { RoundStarter } from '../trials/round-starter.ts';
import { REQUEST_AND_RETRY, type Script, type StoredTrial } from '../trials/script.ts';
import {
  awaitConfirmation,
  awaitOrGiveUp,
  hasChangedData,
  hasStoppedForOtherReason,
  resend,
} from './client.ts';
import { decidingWriteOf, type Forgotten, lossOf, replicatedWritesOf } from './forgotten.ts';
import {
  familiesChangedBy,
  familyOfKey,
  findDecidingFamilies,
  type KeyFamily,
} from './forgotten-keys.ts';
import { harmIn, type Loss } from './harm.ts';
import { LaggingFailover } from './lagging-failover.ts';
import {
  answerBesideInvariant,
  answerOnLostWrites,
  type Comparison,
  hasSurplus,
  type LostWriteFacts,
} from './lost-write-answer.ts';
import { type IsReplicated, replicatedIn } from './replicated.ts';
import { enqueuesJob, haveWorkersReturned, pollersAmong } from './workers.ts';

const JOB_WAS_DONE = 'the test could not keep the job waiting until the primary had died';
const WORKERS_ARE_AWAY =
  'no worker came back after the failover, so its job may only be waiting; see the situation recovery';
export const REFUSED_ANYWAY =
  'the request was refused before its writes, as by a rate limit, so there was nothing to forget';
const RETRY_FAILED = 'the request kept failing after the failover; see the situation recovery';

const NO_LOSS: Loss = { shapes: [], hasForgotten: () => false };
const [FIRST_CALL, RETRY] = REQUEST_AND_RETRY;

export interface LostWriteContext {
  readonly bed: DataBed;
  readonly starter: RoundStarter;
  readonly nemesis: TrialsOptions;
  /** The profile of all requests. */
  readonly profile: CallProfile;
  /** Undefined if the serial check is off. */
  readonly check: SerialCheck | undefined;
  readonly repeatCheck: RepeatCheck;
  readonly playOrder: PlayOrder;
}

export interface LostWriteRound {
  readonly round: Round;
  readonly serial: SerialAnswer | undefined;
  /** Why correct data proves nothing here. */
  readonly whyUntested: string | undefined;
}

/** What the test has seen on the new primary. */
interface Aftermath extends Pick<LostWriteFacts, 'waited'> {
  readonly promotedAt: Nanos;
  /** Both are undefined if the serial check is off. */
  readonly afterFailover: Comparison | undefined;
  readonly afterRetry: Comparison | undefined;
  readonly hasRetryFailed: boolean;
}

interface RepeatedCall {
  readonly repeat: Repeat;
  readonly observation: Observation;
}

const harmOf = ({ afterRetry, waited }: Aftermath): LostWriteHarm | undefined => {
  if (hasSurplus(afterRetry)) return afterRetry?.harm;
  return waited === undefined ? undefined : 'missing';
};

const whyUntested = (forgotten: Forgotten, aftermath: Aftermath): string | undefined => {
  if (aftermath.waited !== undefined) return undefined;
  if (forgotten.isRefusedAnyway) return REFUSED_ANYWAY;
  if (aftermath.hasRetryFailed) return RETRY_FAILED;
  return forgotten.hasJobEscaped ? JOB_WAS_DONE : undefined;
};

export class LostWriteTrial {
  readonly #context: LostWriteContext;
  readonly #step: string;
  readonly #trial: StoredTrial['data'];
  readonly #script: Script;
  readonly #pair: Pair;
  /** The profile of the trial's request. */
  readonly #request: CallProfile;

  /** @param script the same requests without a failover */
  constructor(context: LostWriteContext, step: string, trial: StoredTrial['data'], script: Script) {
    this.#context = context;
    this.#step = step;
    this.#trial = trial;
    this.#script = script;
    this.#pair = trial.pair ?? ONLY_PAIR;
    this.#request = profilesOfTrial(context.profile, trial).held;
  }

  /** Every experiment comes first, since the data cannot be restored on a new primary. */
  async play(): Promise<LostWriteRound> {
    const { bed, starter, nemesis, profile, repeatCheck, playOrder } = this.#context;
    if (profile.callsWork || hasWorkEffects(profile)) {
      await repeatCheck.sample(
        { pair: this.#pair, followUp: 'retry' },
        REQUEST_AND_RETRY,
        starter.isCold,
        playOrder,
      );
    }
    const deciding = starter.isCold ? [] : await this.#findDecidingKeys();

    const round = await starter.start(this.#step, this.#script, this.#trial);
    const failover = new LaggingFailover(bed, nemesis, this.#step);
    const forgotten = await this.#confirmWhileReplicaLags(round, failover, deciding);
    await failover.replacePrimariesOf(forgotten.writes.map(({ node }) => node));
    starter.calls.resume();
    const aftermath = await this.#examineNewPrimary(round, failover, forgotten);
    if (!aftermath) return { round, serial: undefined, whyUntested: WORKERS_ARE_AWAY };
    const serial = await this.#conclude(round, forgotten, aftermath);
    return { round, serial, whyUntested: whyUntested(forgotten, aftermath) };
  }

  async #compare(round: Round, loss: Loss): Promise<Comparison | undefined> {
    const { check, profile } = this.#context;
    if (!check) return undefined;
    const trial = { pair: this.#pair, followUp: 'retry', fault: LOST_WRITE } as const;
    const evidence = check.evidenceOf(trial, profile, await round.observe());
    const mismatch = mismatchIn(evidence);
    return {
      evidence,
      mismatch,
      harm: mismatch && harmIn(mismatch, evidence.reference.serial, loss),
    };
  }

  async #hasFalseInvariant(): Promise<boolean> {
    return failureAmong(await this.#context.bed.invariants.ask())?.result === 'broken';
  }

  /** Sends the request on restored data, and returns the keys that it has changed. */
  async #beginExperiment() {
    const { bed, starter } = this.#context;
    const round = await starter.start(`${this.#step}-serial`, this.#script, this.#trial);
    const saved = await bed.stores.saveKeys();
    const readKeys = await bed.stores.watchKeys();
    await round.start(FIRST_CALL);
    await round.finish();
    const writes = replicatedWritesOf(round.made[0] as AppCall, this.#isReplicated);
    return { round, saved, families: familiesChangedBy(writes, await readKeys()) };
  }

  async #findDecidingKeys(): Promise<readonly KeyFamily[]> {
    const { bed, repeatCheck } = this.#context;
    if (bed.stores.redisServers.length === 0) return [];
    const { families } = await this.#beginExperiment();
    return findDecidingFamilies(families, async (undone) => {
      const { round, saved } = await this.#beginExperiment();
      const names = undone.map(({ name }) => name);
      await bed.stores.restoreKeys(saved, (key) => names.includes(familyOfKey(key)));
      await round.start(RETRY);
      await round.finish();
      return (
        hasSurplus(await this.#compare(round, NO_LOSS)) ||
        repeatCheck.repeatIn(
          { pair: this.#pair, followUp: 'retry' },
          REQUEST_AND_RETRY,
          await round.observe(),
        ) !== undefined ||
        failureAmong(await bed.invariants.settled())?.result === 'broken'
      );
    });
  }

  get #isReplicated(): IsReplicated {
    return replicatedIn(this.#context.bed);
  }

  async #confirmWhileReplicaLags(
    round: Round,
    failover: LaggingFailover,
    deciding: readonly KeyFamily[],
  ): Promise<Forgotten> {
    const { bed } = this.#context;
    const request = this.#request;
    const { laggingReplica, afterJob } = this.#trial;
    const readKeys = await bed.stores.watchKeys();
    await failover.cutReplication(laggingReplica);
    const holdsJob = request.isAsync && !afterJob;
    if (holdsJob) await failover.keepJobsWaiting(pollersAmong(bed, request));

    await round.start(FIRST_CALL);
    const call = round.made[0] as AppCall;
    await awaitConfirmation(
      bed,
      call,
      request,
      () => replicatedWritesOf(call, this.#isReplicated).length > 0,
    );
    if (afterJob && call.returned()) await round.finish();
    await bed.testbed.proxy.catchUp();

    const writes = replicatedWritesOf(call, this.#isReplicated);
    const families = familiesChangedBy(writes, await readKeys());
    const isConfirmed = call.returned()?.reply.outcome === 'accepted';
    return {
      writes,
      families,
      blamed: deciding.length > 0 ? deciding : families,
      isConfirmed,
      isRefusedAnyway:
        !isConfirmed && hasStoppedForOtherReason(call.queries(), request, this.#isReplicated),
      hasJobEscaped:
        holdsJob &&
        enqueuesJob(bed, writes, request) &&
        doesWorkOf(request.first, call.signatures()),
    };
  }

  /** Gives missing work the time to be done late. Undefined if nothing is missing in the end. */
  #awaitMissingWork(round: Round, loss: Loss): Promise<Millis | undefined> {
    const { bed } = this.#context;
    return awaitLateWork(bed, {
      isAsync: this.#request.isAsync,
      isDone: async () =>
        (await this.#compare(round, loss))?.harm !== 'missing' &&
        !(await this.#hasFalseInvariant()),
    });
  }

  /** Undefined if work is missing that the workers have had no chance to do. */
  async #examineNewPrimary(
    round: Round,
    failover: LaggingFailover,
    forgotten: Forgotten,
  ): Promise<Aftermath | undefined> {
    const { bed } = this.#context;
    const request = this.#request;
    const { isConfirmed } = forgotten;
    const promotedAt = bed.now;
    const call = round.made[0] as AppCall;
    const loss = lossOf(forgotten, request);

    await awaitOrGiveUp(bed, call);
    // A request that has failed is the client's to repeat, so none of its work is owed yet.
    const waited = isConfirmed ? await this.#awaitMissingWork(round, loss) : undefined;
    if (waited !== undefined && !haveWorkersReturned(bed, request, promotedAt)) return undefined;
    const seen = { promotedAt, waited, afterFailover: await this.#compare(round, loss) };

    // A client that has its confirmation need not try again, so a retry must not mend an invariant.
    const hasBrokenInvariant = waited !== undefined && (await this.#hasFalseInvariant());
    const hasLeftNothing = !isConfirmed && !hasChangedData(call, this.#isReplicated);
    if (hasBrokenInvariant || hasLeftNothing) {
      return { ...seen, afterRetry: undefined, hasRetryFailed: false };
    }
    if (sendsWait(request)) await failover.restartFormerPrimaries();
    const hasRetryFailed = !(await resend(bed, round, RETRY));
    // If work is lost already, the data will not become complete.
    if (waited === undefined) await this.#awaitMissingWork(round, loss);
    return { ...seen, afterRetry: await this.#compare(round, loss), hasRetryFailed };
  }

  /** Writes the trial into the history, and checks the invariants a last time. */
  async #conclude(
    round: Round,
    forgotten: Forgotten,
    aftermath: Aftermath,
  ): Promise<SerialAnswer | undefined> {
    const { writes, families, blamed, isConfirmed } = forgotten;
    const { promotedAt, waited, afterFailover } = aftermath;
    const repeated = await this.#repeatedCallIn(round, blamed);
    const harm = repeated ? 'repeated' : harmOf(aftermath);
    // The experiments undo keys after the job is done, so they say nothing about a lost job.
    const deciding = harm === 'missing' ? undefined : decidingWriteOf(forgotten);
    round.lostWrites = {
      writes: writes.map(({ id }) => id),
      ...(deciding && { deciding: deciding.id }),
      isConfirmed,
      promotedAt,
      ...(harm && { harm }),
      ...(waited !== undefined && { waited }),
    };
    await round.check('trial');
    const facts = afterFailover && {
      ...aftermath,
      afterFailover,
      isConfirmed,
      blamed,
      forgotten: families,
      isAsync: this.#request.isAsync === true,
      ignored: this.#context.bed.options.ignoredData ?? [],
    };
    return this.#answerOn(round, facts, repeated);
  }

  /** A key that has expired during the trial would not have prevented the repeat anyway. */
  async #repeatedCallIn(
    round: Round,
    blamed: readonly KeyFamily[],
  ): Promise<RepeatedCall | undefined> {
    const { bed, repeatCheck } = this.#context;
    const lasted = bed.since((round.made[0] as AppCall).from);
    if (blamed.length > 0 && blamed.every(({ lifetime }) => lifetime < lasted)) return undefined;
    const observation = await round.observe();
    const repeat = repeatCheck.repeatIn(
      { pair: this.#pair, followUp: 'retry' },
      REQUEST_AND_RETRY,
      observation,
    );
    return repeat && { repeat, observation };
  }

  #answerOn(
    round: Round,
    facts: LostWriteFacts | undefined,
    repeated: RepeatedCall | undefined,
  ): SerialAnswer | undefined {
    const hasFailedInvariant = round.failure?.result === 'broken';
    const answerOf = hasFailedInvariant ? answerBesideInvariant : answerOnLostWrites;
    const serial = facts && answerOf(facts);
    if (!repeated) return serial;
    const { repeat, observation } = repeated;
    const trial = { pair: this.#pair, fault: LOST_WRITE, observation } as const;
    const { options } = this.#context.bed;
    const answer = withRepeat(serial, {
      repeat,
      trial,
      hitsWork: false,
      hasFailedInvariant,
      options,
    });
    return answer?.result === 'holds' && serial?.warnings
      ? { ...answer, warnings: serial.warnings }
      : answer;
  }
}
