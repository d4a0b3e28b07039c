/** Plays one trial `lost-write`. The README of this folder has its steps and its verdicts. */

import { doesWorkOf } from '../../../history/call-queries.ts';
import { FOLLOW_UPS, ONLY_PAIR } from '../../../model/app-request.ts';
import { type CallProfile, hasWorkEffects, profilesOfTrial } from '../../../model/data.ts';
import { isShortfall, LOST_WRITE, type LostWrites } from '../../../model/lost-writes.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import type { AppCall } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { failureAmong } from '../calls/invariants.ts';
import type { OverdueWork } from '../calls/late-work.ts';
import { sendsWait } from '../plan/plan-data.ts';
import { differsOnlyInBookkeeping } from '../serial/bookkeeping.ts';
import { nameOfMissing, unmadeWritesOf } from '../serial/missing-work.ts';
import type { Observation, PlayOrder } from '../serial/observation.ts';
import { withRepeat } from '../serial/repeat-answer.ts';
import type { Repeat, RepeatCheck } from '../serial/repeat-check.ts';
import type { SerialAnswer } from '../serial/serial-answer.ts';
import type { SerialCheck } from '../serial/serial-check.ts';
import type { Round } from '../trials/round.ts';
import type { RoundStarter } from '../trials/round-starter.ts';
import { REQUEST_AND_FOLLOW_UP, type Script, type StoredTrial } from '../trials/script.ts';
import type { FailoverMarks } from '../trials/trial-outcome.ts';
import { awaitConfirmation, awaitOrGiveUp, type FollowUps, sendFollowUp, tryOf } from './client.ts';
import { Comparer, type Comparison, type LostWriteRequests, type Rehearsed } from './comparer.ts';
import type { CountedTables } from './counted-harm.ts';
import { tablesOfAttempts } from './effects.ts';
import {
  decidingWriteOf,
  type Forgotten,
  hasChangedData,
  type IsReplicated,
  lossOf,
  replicatedIn,
  replicatedWritesOf,
} from './forgotten.ts';
import { familiesChangedBy } from './forgotten-keys.ts';
import {
  gravestSurplusIn,
  type Harm,
  hasStoredWork,
  type Loss,
  type Shortfall,
  tablesLackingWork,
} from './harm.ts';
import { LaggingFailover } from './lagging-failover.ts';
import {
  answerBesideInvariant,
  answerOnLostWrites,
  forgottenKeysIn,
  type LostWriteFacts,
} from './lost-write-answer.ts';
import { Rehearsal } from './rehearsal.ts';
import { isBug, type Surplus } from './surplus.ts';
import {
  hasArrived,
  hasMetLoss,
  type PlayedTrial,
  type Setting,
  type Try,
  witnessOf,
} from './witness.ts';
import { enqueuesJob, hasWorkerTakenJob, haveWorkersReturned, pollersAmong } from './workers.ts';

export { REFUSED_ANYWAY } from './witness.ts';

const WORKERS_ARE_AWAY =
  'no worker came back after the failover, so its job may only be waiting; see the group recovery';

const [FIRST_CALL] = REQUEST_AND_FOLLOW_UP;

export interface LostWriteContext {
  readonly bed: DataBed;
  readonly starter: RoundStarter;
  readonly nemesis: TrialsOptions;
  /** The profile of all requests. */
  readonly profile: CallProfile;
  /** Undefined if the serial check is off. */
  readonly check: SerialCheck | undefined;
  readonly repeatCheck: RepeatCheck;
  readonly overdueWork: OverdueWork;
  readonly playOrder: PlayOrder;
}

export interface LostWriteRound {
  readonly round: Round;
  readonly serial: SerialAnswer | undefined;
  /** Why correct data proves nothing here. */
  readonly whyUntested: string | undefined;
  readonly marks?: FailoverMarks;
}

/** What the test has seen on the new primary. */
interface Aftermath {
  readonly promotedAt: Nanos;
  readonly harm: Harm;
  /** Both are undefined if the serial check is off. */
  readonly afterFailover: Comparison | undefined;
  readonly afterFollowUp?: Comparison | undefined;
  readonly followUps?: FollowUps;
}

interface RepeatedCall {
  readonly repeat: Repeat;
  readonly observation: Observation;
}

/** The one harm that the proof is about. */
const mainHarmOf = (
  { shortfall, surplus }: Harm,
  repeated: RepeatedCall | undefined,
): Pick<LostWrites, 'harm' | 'tables'> => {
  if (repeated) {
    const tables = surplus?.kind === 'repeated' ? surplus.tables : [];
    return { harm: 'repeated', tables: [...tables, WORK_NODE] };
  }
  if (surplus && (isBug(surplus) || !shortfall)) {
    return { harm: surplus.kind, tables: surplus.tables };
  }
  return shortfall ? { harm: shortfall.kind, tables: shortfall.tables } : {};
};

const marksOf = (facts: LostWriteFacts): FailoverMarks => {
  const { shortfall, jobMissingFor } = facts.harm;
  const forgottenKeys = facts.isConfirmed && forgottenKeysIn(facts);
  const lacksWork = shortfall !== undefined && shortfall.tables.length > 0;
  return {
    ...(lacksWork &&
      (shortfall.kind === 'late' ? { lateAfter: shortfall.waited } : { losesWork: true })),
    ...(jobMissingFor !== undefined && { lateAfter: jobMissingFor }),
    ...(forgottenKeys && { forgottenKeys }),
  };
};

export class LostWriteTrial {
  readonly #context: LostWriteContext;
  readonly #step: string;
  readonly #trial: StoredTrial['data'];
  readonly #script: Script;
  readonly #requests: LostWriteRequests;
  /** The profile of the trial's request. */
  readonly #request: CallProfile;
  /** Undefined if the serial check is off. */
  readonly #comparer: Comparer | undefined;
  #rehearsed: Rehearsed | undefined;
  /** Each round begins with an earlier request, which the replica has. */
  #hasEarlierRequest = false;

  /** @param script the same requests without a failover */
  constructor(context: LostWriteContext, step: string, trial: StoredTrial['data'], script: Script) {
    const { check, profile } = context;
    this.#context = context;
    this.#step = step;
    this.#trial = trial;
    this.#script = script;
    this.#requests = { pair: trial.pair ?? ONLY_PAIR, followUp: trial.followUp ?? 'retry' };
    this.#request = profilesOfTrial(profile, trial).held;
    this.#comparer = check && new Comparer(check, this.#requests, profile);
  }

  /** Every experiment comes first, since an instance may be stuck after the failover. */
  async play(): Promise<LostWriteRound> {
    const { bed, starter, nemesis } = this.#context;
    await this.#takeSamples();
    this.#rehearsed = await this.#rehearse();

    const round = await this.#startRound(this.#step);
    const failover = new LaggingFailover(bed, nemesis, this.#step);
    const forgotten = await this.#confirmWhileReplicaLags(round, failover);
    await failover.replacePrimariesOf(forgotten.writes.map(({ node }) => node));
    starter.calls.resume();
    const aftermath = await this.#examineNewPrimary(round, failover, forgotten);
    if (!aftermath) return { round, serial: undefined, whyUntested: WORKERS_ARE_AWAY };
    const repeated = await this.#repeatedCallIn(round, forgotten);
    const witness = witnessOf(await this.#played(round, failover, forgotten, aftermath, repeated));
    round.lostWrites = {
      ...this.#lostWritesOf(round, forgotten, aftermath, repeated),
      ...(witness.kind !== 'none' && { witness }),
    };
    const { serial, marks } = await this.#conclude(round, forgotten, aftermath, repeated);
    return {
      round,
      serial,
      marks: { ...marks, ...(forgotten.writes.length === 0 && { hadNothingToForget: true }) },
      whyUntested: witness.kind === 'none' ? witness.why : undefined,
    };
  }

  #settingOf(forgotten: Forgotten): Setting {
    return { forgotten, rehearsed: this.#rehearsed, isReplicated: this.#isReplicated };
  }

  async #played(
    round: Round,
    { successors }: LaggingFailover,
    forgotten: Forgotten,
    { harm, followUps, promotedAt }: Aftermath,
    repeated: RepeatedCall | undefined,
  ): Promise<PlayedTrial> {
    const { bed } = this.#context;
    const request = round.made[0] as AppCall;
    const { reply, queries } = tryOf(request);
    return {
      ...this.#settingOf(forgotten),
      request: { reply, queries: queries.filter(({ at }) => at < promotedAt) },
      places: this.#request.requests,
      laggingReplica: this.#trial.laggingReplica,
      successors,
      followUp: followUps?.judged,
      onSuccessor: bed
        .queriesOf(bed.instances, request.from)
        .filter((query) => successors.includes(query.node) && !followUps?.undone.includes(query)),
      hasHarm:
        [harm.shortfall, harm.surplus, harm.jobMissingFor, repeated].some(Boolean) ||
        (await this.#hasFalseInvariant()),
    };
  }

  /** Either follow-up is judged by what both usually do. */
  async #takeSamples(): Promise<void> {
    const { starter, profile, check, repeatCheck, playOrder } = this.#context;
    for (const followUp of this.#request.identity ? FOLLOW_UPS : [this.#requests.followUp]) {
      await check?.prepare(
        { ...this.#requests, followUp },
        REQUEST_AND_FOLLOW_UP,
        profile,
        playOrder,
      );
    }
    if (profile.callsWork || hasWorkEffects(profile)) {
      await repeatCheck.sample(this.#requests, REQUEST_AND_FOLLOW_UP, starter.isCold, playOrder);
    }
  }

  #startRound(step: string): Promise<Round> {
    const { starter } = this.#context;
    return this.#hasEarlierRequest
      ? starter.startAfter(FIRST_CALL, step, this.#script, this.#trial)
      : starter.start(step, this.#script, this.#trial);
  }

  /**
   * A service may seed a missing counter from its rows. That repairs the loss of the very first
   * number, but not a counter that has only gone back, as any in production would.
   */
  async #rehearse(): Promise<Rehearsed | undefined> {
    const { bed, starter } = this.#context;
    if (starter.isCold || bed.stores.redisServers.length === 0) return undefined;
    const onFreshData = await this.#playRehearsal();
    if (onFreshData.showsBug || !onFreshData.createsCounter) return onFreshData;
    this.#hasEarlierRequest = true;
    const later = await this.#playRehearsal();
    this.#hasEarlierRequest = later.showsBug;
    return later.showsBug ? later : onFreshData;
  }

  #playRehearsal(): Promise<Rehearsed> {
    const { bed, repeatCheck } = this.#context;
    return new Rehearsal({
      bed,
      comparer: this.#comparer,
      startRound: () => this.#startRound(`${this.#step}-serial`),
      failsOtherCheck: async (round) =>
        repeatCheck.repeatIn(this.#requests, REQUEST_AND_FOLLOW_UP, await round.observe()) !==
          undefined ||
        (this.#suitsInvariants &&
          failureAmong(await bed.invariants.settled())?.result === 'broken'),
    }).play();
  }

  /** An invariant may rely on the user's fixed key, as in "there is at most one payment". */
  get #suitsInvariants(): boolean {
    if (this.#hasEarlierRequest) return false;
    return this.#requests.followUp === 'retry' || this.#request.identity === 'job';
  }

  async #hasFalseInvariant(): Promise<boolean> {
    return (
      this.#suitsInvariants &&
      failureAmong(await this.#context.bed.invariants.ask())?.result === 'broken'
    );
  }

  get #isReplicated(): IsReplicated {
    return replicatedIn(this.#context.bed);
  }

  async #confirmWhileReplicaLags(round: Round, failover: LaggingFailover): Promise<Forgotten> {
    const { blamed = [], series } = this.#rehearsed ?? {};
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
    // The rehearsal's own keys may have had other values and lifetimes.
    const deciding = families.filter(({ name }) => blamed.some((family) => family.name === name));
    const isConfirmed = call.returned()?.reply.outcome === 'accepted';
    return {
      writes,
      families,
      blamed: deciding.length > 0 ? deciding : families,
      series,
      isConfirmed,
      job: holdsJob ? this.#fateOfJob(call, writes) : undefined,
    };
  }

  #fateOfJob(call: AppCall, writes: Forgotten['writes']): Forgotten['job'] {
    if (writes.length === 0) return 'not-enqueued';
    if (!enqueuesJob(this.#context.bed, writes, this.#request)) return undefined;
    return doesWorkOf(this.#request.first, call.signatures()) ? 'escaped' : 'forgotten';
  }

  /** @param isSettled whether waiting can no longer change the verdict */
  async #isDataComplete(
    round: Round,
    loss: Loss,
    isSettled?: (comparison: Comparison) => boolean,
  ): Promise<boolean> {
    const comparison = await this.#comparer?.compare(round);
    const lacksWork =
      comparison?.mismatch &&
      tablesLackingWork(comparison.mismatch, loss).length > 0 &&
      !differsOnlyInBookkeeping(comparison.evidence, comparison.mismatch) &&
      !isSettled?.(comparison);
    return !lacksWork && !(await this.#hasFalseInvariant());
  }

  /** Gives missing work the time to be done late. Undefined if nothing is missing in the end. */
  #awaitWork(round: Round, isDone: () => Promise<boolean>): Promise<Millis | undefined> {
    const { bed, profile, overdueWork } = this.#context;
    const since = bed.now;
    return overdueWork.await(bed, {
      isAsync: this.#request.isAsync,
      isDone,
      nameOfMissing: () =>
        nameOfMissing(LOST_WRITE, round.made, unmadeWritesOf(bed, round.made, profile)),
      hasChance: () => round.made.length > 1 || haveWorkersReturned(bed, this.#request, since),
    });
  }

  /**
   * Waits for the work of a confirmed request. If the data is complete although the job was forgotten,
   * then the data says nothing about that job, and only the workers can show that it has come back.
   * @returns undefined if nothing is missing in the end
   */
  async #awaitOwedWork(round: Round, { job, writes }: Forgotten, loss: Loss) {
    const { bed } = this.#context;
    const call = round.made[0] as AppCall;
    const isComplete = (): Promise<boolean> => this.#isDataComplete(round, loss);
    const mayLackOnlyJob = job === 'forgotten' && bed.workers.length > 0 && this.#comparer;
    const lacks = mayLackOnlyJob && (await isComplete()) ? 'job' : 'data';
    const waited = await this.#awaitWork(
      round,
      lacks === 'job'
        ? async () => hasWorkerTakenJob(bed, call, this.#request, writes)
        : isComplete,
    );
    return waited === undefined ? undefined : { lacks, waited };
  }

  #shortfallOf(
    waited: Millis,
    call: AppCall,
    comparison: Comparison | undefined,
    loss: Loss,
  ): Shortfall {
    const tables = comparison?.mismatch ? tablesLackingWork(comparison.mismatch, loss) : [];
    const isStored =
      comparison && this.#comparer
        ? hasStoredWork(comparison.evidence.trial, this.#comparer.usual, loss)
        : hasChangedData(call.queries(), this.#isReplicated, [WORK_NODE]);
    const mayFollow = this.#request.isAsync && isStored && !tables.some(loss.hasForgotten);
    return { kind: mayFollow ? 'late' : 'missing', tables, waited };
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
    const missing = isConfirmed ? await this.#awaitOwedWork(round, forgotten, loss) : undefined;
    if (missing && !haveWorkersReturned(bed, request, promotedAt)) return undefined;
    const afterFailover = await this.#comparer?.compare(round);
    const shortfall =
      missing?.lacks === 'data'
        ? this.#shortfallOf(missing.waited, call, afterFailover, loss)
        : undefined;
    const jobMissingFor = missing?.lacks === 'job' ? missing.waited : undefined;
    const harm = { shortfall, jobMissingFor, surplus: undefined };
    const seen = { promotedAt, afterFailover, harm };

    // A client that has its confirmation need not try again, so a retry must not mend an invariant.
    const hasBrokenInvariant = shortfall !== undefined && (await this.#hasFalseInvariant());
    const needsRetry =
      this.#requests.followUp === 'retry' && hasChangedData(call.queries(), this.#isReplicated);
    if (hasBrokenInvariant || !(isConfirmed || needsRetry)) return seen;
    if (sendsWait(request)) await failover.restartFormerPrimaries();
    return { ...seen, ...(await this.#followUp(round, forgotten, loss, harm)) };
  }

  async #followUp(round: Round, forgotten: Forgotten, loss: Loss, earlierHarm: Harm) {
    const comparer = this.#comparer;
    let before: Comparison | undefined;
    const surplusIn = (after: Comparison | undefined): Surplus | undefined => {
      if (!comparer || !before || !after?.mismatch || !forgotten.isConfirmed) return undefined;
      const surplus = gravestSurplusIn(comparer.evidenceOfFollowUp(before, after, loss, forgotten));
      return surplus && this.#hasExpired(round, forgotten)
        ? { ...surplus, doubt: 'expired' }
        : surplus;
    };
    const isToBeJudged = async (attempt: Try): Promise<boolean> => {
      if (!forgotten.isConfirmed || earlierHarm.shortfall) {
        const attempts = comparer ? tablesOfAttempts(comparer.usual) : [];
        return hasArrived(attempt, this.#isReplicated, attempts);
      }
      // A try may do its harm, and fail afterwards.
      return (
        hasMetLoss(attempt, this.#settingOf(forgotten)) ||
        surplusIn(await comparer?.compare(round)) !== undefined ||
        (await this.#repeatedCallIn(round, forgotten)) !== undefined
      );
    };
    const followUps = await sendFollowUp(this.#context.bed, round, {
      forgotten,
      beforeEachTry: async () => {
        before = await comparer?.compare(round);
      },
      isToBeJudged,
    });
    // If work is missing already, the data will not become complete.
    if (!earlierHarm.shortfall) {
      const isSettled = (after: Comparison): boolean => surplusIn(after) !== undefined;
      await this.#awaitWork(round, () => this.#isDataComplete(round, loss, isSettled));
    }
    const afterFollowUp = await comparer?.compare(round);
    const harm = { ...earlierHarm, surplus: surplusIn(afterFollowUp) };
    return { afterFollowUp, harm, followUps };
  }

  /** A key that has expired before the follow-up would not have prevented a repeat anyway. */
  #hasExpired({ made }: Round, { blamed }: Forgotten): boolean {
    const lasted = nanosToMillis((made.at(-1) as AppCall).from - (made[0] as AppCall).from);
    return blamed.length > 0 && blamed.every(({ lifetime }) => lifetime < lasted);
  }

  #lostWritesOf(
    { made }: Round,
    forgotten: Forgotten,
    { promotedAt, harm, followUps }: Aftermath,
    repeated: RepeatedCall | undefined,
  ): LostWrites {
    const mainHarm = mainHarmOf(harm, repeated);
    // The rehearsal undoes keys after the job is done, so it says nothing about a lost job.
    const deciding = isShortfall(mainHarm.harm) ? undefined : decidingWriteOf(forgotten);
    return {
      writes: forgotten.writes.map(({ id }) => id),
      ...(deciding && { deciding: deciding.id }),
      isConfirmed: forgotten.isConfirmed,
      promotedAt,
      followUp: this.#requests.followUp,
      ...(followUps && { followedUpAt: (made.at(-1) as AppCall).from }),
      ...mainHarm,
      ...(harm.shortfall && { waited: harm.shortfall.waited }),
    };
  }

  /** Writes the trial into the history, and checks the invariants a last time. */
  async #conclude(
    round: Round,
    { families, isConfirmed }: Forgotten,
    { harm, afterFailover, afterFollowUp }: Aftermath,
    repeated: RepeatedCall | undefined,
  ): Promise<Pick<LostWriteRound, 'serial' | 'marks'>> {
    const { followUp } = this.#requests;
    // What a failed request leaves behind is judged in the trial in which its client retries.
    const isJudged = isConfirmed || followUp === 'retry';
    if (isJudged && this.#suitsInvariants) await round.check('trial');
    else await round.end('trial');
    if (!isJudged) return { serial: undefined };

    const facts = this.#comparer &&
      afterFailover && {
        afterFailover,
        afterFollowUp,
        usual: this.#comparer.usual,
        harm,
        isConfirmed,
        forgotten: families,
        isAsync: this.#request.isAsync === true,
        ignored: this.#context.bed.options.ignoredData ?? [],
        counted: await this.#countedTables(),
      };
    return {
      serial: this.#answerOn(round, facts, repeated),
      ...(facts && { marks: marksOf(facts) }),
    };
  }

  async #countedTables(): Promise<CountedTables | undefined> {
    const { options, comparedData } = this.#context.bed;
    if (!options.count) return undefined;
    const tables = await comparedData.tables();
    return { names: options.count, tables: tables.map(({ table }) => table) };
  }

  async #repeatedCallIn(round: Round, forgotten: Forgotten): Promise<RepeatedCall | undefined> {
    if (this.#hasExpired(round, forgotten)) return undefined;
    const { workCalls = [], ...observed } = await round.observe();
    // The test can put a key back after a try that has failed, but cannot take back its calls.
    const [, firstTry, ...laterTries] = round.made;
    const isUndone = (at: Nanos): boolean =>
      at >= (firstTry?.from ?? at) && at < (laterTries.at(-1)?.from ?? 0);
    const observation = { ...observed, workCalls: workCalls.filter(({ at }) => !isUndone(at)) };
    const repeat = this.#context.repeatCheck.repeatIn(
      this.#requests,
      REQUEST_AND_FOLLOW_UP,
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
    const trial = { ...this.#requests, fault: LOST_WRITE, observation } as const;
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
