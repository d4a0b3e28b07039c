/**
 * Plays trials one after the other on the same servers and instances. It has each script played on
 * the data of `--setup`, lets the invariants and the serial check judge the result, and returns the
 * outcome.
 *
 * A trial may have several rounds (`#playRounds`). Each is played again if it was wasted
 * (`#playUsefulRound`), if a background job may have made it fail (`#playWithoutStrays`), or if its
 * statement came in another form (`#playRound`).
 */

import { polledTablesOf } from '../../../../history/background.ts';
import { failingTopologyOf } from '../../../../history/failover/failing-server.ts';
import { ONLY_PAIR } from '../../../../model/app-request.ts';
import { followUpOf, profilesOfTrial, sendsWait } from '../../../../model/call-profile.ts';
import { replacesPrimary, SERIAL_CHECK } from '../../../../model/data.ts';
import { TooLateError } from '../../../../model/errors.ts';
import { pairOf } from '../../../../model/occurrence.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TopologyKind } from '../../../../model/topology.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { TrialsOptions } from '../../../../run/nemesis/trial-runner.ts';
import type { Learned } from '../../learn/requests/learn-calls.ts';
import { plannedCallsOf, playScript } from '../../play/rounds/interpreter.ts';
import { UnfinishedJobError } from '../../play/rounds/job-watch.ts';
import { awaitLateCalls } from '../../play/rounds/late-calls.ts';
import { hasOnlyUsualWrites, hasSentVariant } from '../../play/rounds/made-calls.ts';
import { BrokenReplayError } from '../../play/rounds/recorded-rounds.ts';
import { type Round, type RoundTrial, UnprovedError } from '../../play/rounds/round.ts';
import { RoundStarter, type SharedByRounds } from '../../play/rounds/round-starter.ts';
import { failsOver, scriptOf, scriptOfHoldAlone, scriptOfOrder } from '../../play/rounds/script.ts';
import type { StoredTrial } from '../../play/rounds/steps.ts';
import { checkStillAccepted } from '../../play/rounds/still-accepted.ts';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { OverdueWork } from '../../service/calls/late-work.ts';
import { PreparationError } from '../../service/clients/preparation.ts';
import { StateError } from '../../service/rows/compared-data.ts';
import type {
  Observation,
  PlannedCall,
  PlayOrder,
  SerialOrder,
} from '../../service/rows/observation.ts';
import { countedTablesOf } from '../account/counted-tables.ts';
import { QueryFailer } from '../code-lines/query-failer.ts';
import type { EndedRound, Examination } from '../failovers/examination.ts';
import { requestsOf } from '../failovers/examination.ts';
import { examinerOf, needsOwnSamples } from '../failovers/examiners.ts';
import { backgroundKeysOf } from '../serial/key-rows.ts';
import { answerOnForgottenJobs, awaitMissingWork, type VainWait } from '../serial/missing-work.ts';
import { withoutRepeatedRefusals } from '../serial/orders.ts';
import { withRepeat } from '../serial/repeat-answer.ts';
import { RepeatCheck } from '../serial/repeat-check.ts';
import type { SerialAnswer } from '../serial/serial-answer.ts';
import { PASSED } from '../serial/serial-answer.ts';
import { type EndedTrial, SerialCheck } from '../serial/serial-check.ts';
import type { SerialChecks } from '../serial/serial-checks.ts';
import { strayWrite } from '../serial/serial-words.ts';
import { fieldsUpdatedBy, namesChangedIn, namesChangedTwiceIn } from '../serial/updated-fields.ts';
import { judgementOf } from './judgement.ts';
import type { TrialOutcome } from './trial-outcome.ts';
import {
  failuresIn,
  recordWarning,
  type TrialWarning,
  withLeftoverWrite,
} from './trial-warnings.ts';

/**
 * After this many wasted rounds, as when the trap catches background work, the trial is given up.
 */
const MOST_WASTED_ROUNDS = 8;
/** How often a round is played whose call sends the statement to hold in another form. */
const TRIES_OF_VARIANT = 6;
/** How often the rows are read while the serial check waits for `--settle`. */
const SETTLE_INTERVAL = 200;

const HAS_AGED = 'a recorded request began to make a further write, as its data grew older';
const PREFETCHED = 'the held worker took the second job too, and let it wait';
const GIVEN_UP = 'the service gave the held query up, since the hold outlasted its timeout';

export interface SharedByRuns extends SharedByRounds {
  readonly serialChecks?: SerialChecks | undefined;
}

interface ActiveTrial extends Examination {
  readonly data: StoredTrial['data'] & Pick<RoundTrial, 'outlastsNoTimeout'>;
}

/** The outcome if the query to hold back did not come. */
const outcomeWithout = (at: CallQuery | undefined): TrialOutcome => {
  // Not every call sends a query that it shares with the background, or a command of a queue. A
  // cache may have saved a read, and the trial at the next write covers that place too.
  const mayBeMissing = at?.isShared || at?.isQueue || at?.role === 'read' || at?.role === 'other';
  const why = `the request sent no ${at?.followedBy ?? at?.shape}`;
  return { result: mayBeMissing ? 'absent' : 'open', why };
};

/** What the checks need to know about a trial. */
const subjectOf = (playing: ActiveTrial) => ({
  ...requestsOf(playing),
  worker: playing.data.at?.worker,
  hitsWork: playing.data.at?.node === WORK_NODE,
});

const whyUntestedIn = ({ round, whyUntested }: EndedRound): string | undefined => {
  if (round.hasCaughtBackground) return 'the test held back a request of background work';
  if (round.hasPrefetched) return PREFETCHED;
  return whyUntested ?? round.whyVacuous;
};

const isPlainPass = (outcome: TrialOutcome): boolean =>
  outcome.result === 'holds' && !outcome.warnings && !outcome.serial?.unjudged.length;

const outcomeOfError = (error: unknown, race: RaceLine | undefined): TrialOutcome => {
  if (error instanceof PreparationError)
    return { result: 'open', why: error.message, isUnprepared: true };
  if (error instanceof StateError) return { result: 'open', why: error.message };
  if (error instanceof BrokenReplayError) {
    return { result: 'open', why: error.message, ...(error.needsNewRun && { spoilsRun: true }) };
  }
  if (error instanceof UnfinishedJobError) {
    return { result: 'unfinished-job', why: error.message, job: error.job };
  }
  if (!(error instanceof TooLateError || error instanceof UnprovedError)) throw error;
  return { result: 'open', why: error.message, spoilsRun: true, race };
};

export class TrialPlayer {
  readonly queryFailer: QueryFailer;
  readonly #bed: DataBed;
  #profile: CallProfile;
  readonly #nemesis: TrialsOptions;
  readonly #starter: RoundStarter;
  readonly #serialChecks: SerialChecks | undefined;
  readonly #overdueWork: OverdueWork;
  #repeatCheck: RepeatCheck;
  /** The calls of earlier rounds, on data that is never restored. */
  #earlierCalls: readonly PlannedCall[] = [];
  #currentRound: Round | undefined;
  readonly #checks = new Map<string, SerialCheck | undefined>();

  constructor(
    { bed, calls }: { readonly bed: DataBed; readonly calls: Calls },
    learned: Learned,
    nemesis: TrialsOptions,
    shared: SharedByRuns,
  ) {
    const { serialChecks } = shared;
    this.#bed = bed;
    this.#profile = learned.profile;
    this.#nemesis = nemesis;
    this.#starter = new RoundStarter(bed, calls, learned, nemesis, shared);
    this.queryFailer = new QueryFailer(bed, this.#starter);
    this.#serialChecks = serialChecks;
    this.#overdueWork = serialChecks?.overdueWork ?? new OverdueWork();
    this.#repeatCheck =
      this.#starter.isCold && serialChecks
        ? serialChecks.repeatCheckOnFreshServers(learned.profile)
        : new RepeatCheck(bed.options, learned.profile);
  }

  /** Goes on with the further requests and pairs of a recording. */
  adopt(profile: CallProfile): void {
    this.#profile = profile;
    this.#starter.adopt(profile);
    this.#repeatCheck = new RepeatCheck(this.#bed.options, profile);
  }

  /** Plays a serial order on this run's servers. */
  async observe(step: string, order: SerialOrder): Promise<Observation[]> {
    const script = scriptOfOrder(order);
    if (order.isPreparedAnew) this.#starter.renew();
    const round = await this.#starter.start(step, script, {
      fault: 'race',
      pair: order.pair,
      ...(order.followUp && { followUp: order.followUp }),
      heldSide: order.calls[0]?.side ?? 1,
    });
    await playScript(script, round);
    this.#starter.lateWrites.watchFrom(this.#bed.now);
    // A request may rightly fail without its keys.
    if (order.evicted) return round.observations;
    if (!this.#starter.recorded) checkStillAccepted(this.#bed, this.#profile, order, round.made);
    await this.#starter.replayChecks?.checkOrder(step, order.pair, round.made, !this.#currentRound);
    return round.observations;
  }

  #playOrder(step: string, order: SerialOrder): Promise<Observation[]> {
    return this.#starter.isCold && this.#serialChecks
      ? this.#serialChecks.playOnFreshServers(order, this.#bed.signal)
      : this.observe(`${step}-serial`, order);
  }

  async #serialCheck(trial: ActiveTrial['data']): Promise<SerialCheck | undefined> {
    const bed = this.#bed;
    const { pair = ONLY_PAIR } = trial;
    const purpose = needsOwnSamples(trial) ? 'lost-write' : 'overlap';
    if (this.#checks.has(purpose) || !bed.options.verifySerial) return this.#checks.get(purpose);
    const data = await (this.#starter.recorded?.recordingFor(pair) ?? this.#starter.fingerprint());
    const sent = bed.instances.flatMap((instance) => bed.sentBy(instance, 0));
    const keys = {
      data: bed.comparedData.dataKeys,
      ofBackground: backgroundKeysOf(this.#profile, sent),
    };
    const counted = await countedTablesOf(bed);
    const check = this.#serialChecks?.checkFor(
      { purpose, data },
      () => new SerialCheck(bed.options, keys, bed.wallClock, counted),
    );
    this.#checks.set(purpose, check);
    return check;
  }

  /** @param step the trial's name in the run's history, which must be unique in the run */
  async play(step: string, trial: StoredTrial): Promise<TrialOutcome> {
    const { data } = trial;
    const { pair = ONLY_PAIR } = data;
    const profile = this.#profile;
    const request = profilesOfTrial(profile, data).held;
    const topology = failingTopologyOf(this.#nemesis.begin) as TopologyKind;
    const script = scriptOf(trial, { ...request, topology });
    const playOrder: PlayOrder = (order) => this.#playOrder(step, order);
    try {
      const { replayChecks, repair } = this.#starter;
      await repair.ensureWhole();
      const check = data.inTurn ? undefined : await this.#serialCheck(data);
      // An instance may stay broken after a fault, and that must not discredit a failure. So the
      // requests are checked before it.
      const hasFault = data.fault !== 'race';
      if (hasFault && (await replayChecks?.checkIfNew(step, pair))) check?.forget(pair);
      const requests = { pair, followUp: followUpOf(data) };
      await check?.prepare(requests, plannedCallsOf(script), profile, playOrder);
      const outcome = await this.#playRounds({
        ...{ step, trial, data, script, check, profile, request, playOrder },
        bed: this.#bed,
        starter: this.#starter,
        repeatCheck: this.#repeatCheck,
        overdueWork: this.#overdueWork,
      });
      // A further check would restore the data, for which the servers must first be made whole.
      const canCheckAgain = !failsOver(trial) && !(hasFault && outcome.result === 'broken');
      const hasAged =
        canCheckAgain &&
        (await replayChecks?.checkTrial(
          step,
          pair,
          this.#currentRound?.made ?? [],
          !isPlainPass(outcome) && !data.isProbe,
        ));
      if (hasAged) {
        check?.forget(pair);
        return { result: 'open', why: HAS_AGED, hasAged: true };
      }
      this.#starter.recorded?.noteTrial(pair);
      // A background job may act on prepared rows once they are old, so the repeat gets new ones.
      const isSuspect = outcome.result === 'broken' && !data.isProbe;
      if (isSuspect && polledTablesOf(this.#profile).length > 0) this.#starter.renew();
      return outcome;
    } catch (error) {
      return outcomeOfError(error, this.#currentRound?.race);
    } finally {
      this.#currentRound = undefined;
    }
  }

  async #playRounds(playing: ActiveTrial): Promise<TrialOutcome> {
    let passed: TrialOutcome | undefined;
    for (let round = 1; ; round += 1) {
      const outcome = await this.#playUsefulRound(playing);
      // A round that has tested nothing does not end the trial. Without a restore, only the first
      // rounds may have anything to write.
      if (outcome.result !== 'holds' && !('isVacuous' in outcome)) return outcome;
      if (outcome.result === 'holds') passed = { ...passed, ...outcome };
      if (round >= (playing.data.rounds ?? 1)) return passed ?? outcome;
    }
  }

  /**
   * Plays one round. It is repeated if the held query was not the call's, but a background job's,
   * or if the held worker has kept the rival's job waiting.
   */
  async #playUsefulRound(playing: ActiveTrial): Promise<TrialOutcome> {
    let whyWasted = '';
    for (let wastedRounds = 0; wastedRounds < MOST_WASTED_ROUNDS; wastedRounds += 1) {
      const ended = await this.#playWithoutStrays(playing);
      if (!ended) return this.#outcomeWithoutQuery(playing);
      const outcome = {
        ...this.#outcomeOf(playing, ended),
        trace: ended.round.trace,
        serial: this.#serialFactsOf(playing, ended),
      };
      const { rivalAt } = playing.data;
      if (outcome.result === 'holds' && rivalAt && !outcome.race?.rivalHeld) {
        return { result: 'absent', why: `the other request sent no ${rivalAt.shape}` };
      }
      if (outcome.result === 'holds') {
        return { ...outcome, ...(await this.#warningsOf(playing, ended)) };
      }
      const { hasCaughtBackground, hasPrefetched } = ended.round;
      const isWasted = (hasCaughtBackground || hasPrefetched) && 'isVacuous' in outcome;
      if (!isWasted || this.#starter.isCold) return outcome;
      whyWasted = hasPrefetched ? PREFETCHED : 'only background work sends this request';
    }
    return { result: 'absent', why: whyWasted };
  }

  /** A request that waits for its replicas gives up while they lag, and so has no lock to lose. */
  #outcomeWithoutQuery({ data, request }: ActiveTrial): TrialOutcome {
    const [call] = this.#currentRound?.made ?? [];
    const hasGivenUp =
      data.fault === 'failover' &&
      sendsWait(request) &&
      call?.returned()?.reply.outcome !== 'accepted';
    return hasGivenUp ? { result: 'holds' } : outcomeWithout(data.at);
  }

  /**
   * Plays a round, and records the answer of the serial check. If a rare background job may have
   * caused a difference, a second round decides.
   */
  async #playWithoutStrays(playing: ActiveTrial): Promise<EndedRound | undefined> {
    let ended = await this.#playRound(playing);
    if (playing.data.isProbe) return ended;
    if (ended && (await this.#wasNoTimeout(playing, ended.round))) {
      const data = { ...playing.data, outlastsNoTimeout: true } as const;
      return this.#playWithoutStrays({ ...playing, data });
    }
    // A trial with a `cause` repeats a race that has failed already, so it needs no second round.
    const unconfirmedAnswer = playing.data.cause ? undefined : ended?.serial;
    if (unconfirmedAnswer?.mayBeStray && !ended?.round.failure && !this.#starter.isCold) {
      ended = await this.#playRound(playing);
      if (ended?.serial?.result !== 'broken')
        this.#bed.warn(strayWrite(unconfirmedAnswer.tables ?? []));
    }
    if (ended) this.#recordSerialAnswer(playing, ended);
    return ended;
  }

  /** Repeats the hold of a race without its rival. Undefined if that is not possible. */
  async #holdAlone({ step, data, script }: ActiveTrial, race: Round): Promise<Round | undefined> {
    const { holdTime } = race;
    if (holdTime === undefined || this.#starter.isCold) return undefined;
    const alone = scriptOfHoldAlone(script, holdTime);
    const round = await this.#starter.start(`${step}-serial`, alone, data);
    const hasHeldQueryCome = await playScript(alone, round);
    this.#starter.lateWrites.watchFrom(this.#bed.now);
    return hasHeldQueryCome ? round : undefined;
  }

  /** Whether a job that seems to have met a timeout has given its query up only for its rival. */
  async #wasNoTimeout(playing: ActiveTrial, race: Round): Promise<boolean> {
    if (!race.hasOutlastedTimeout || race.failure) return false;
    return (await this.#holdAlone(playing, race))?.hasOutlastedTimeout === false;
  }

  /** Where the hold cannot be repeated, a request that has failed before the release counts. */
  async #failsByHoldAlone(playing: ActiveTrial, round: Round): Promise<boolean> {
    const failureOf = ({ made }: Round) => {
      const returned = made[0]?.returned();
      return returned?.reply.outcome === 'unknown' ? returned : undefined;
    };
    const failure = failureOf(round);
    if (!failure || round.holdTime === undefined) return false;
    const alone = await this.#holdAlone(playing, round);
    return alone
      ? failureOf(alone)?.reply.inShort === failure.reply.inShort
      : failure.at < (round.race?.releasedAt ?? 0);
  }

  #recordSerialAnswer({ step, data }: ActiveTrial, ended: EndedRound): void {
    // A control with calls in turn is a serial order itself.
    const isSerialOrder = data.inTurn && this.#bed.options.verifySerial;
    if (!ended.serial && !isSerialOrder) return;
    const { result, output, difference, repeat }: SerialAnswer = ended.serial ?? PASSED;
    const after = ended.round.race ? 'trial' : 'control';
    const answer = { invariant: SERIAL_CHECK, result, output, ...(difference && { difference }) };
    this.#bed.invariants.record(step, after, [{ ...answer, ...(repeat && { repeat }) }]);
  }

  /** Undefined if the query to hold back did not come. */
  async #playRound(
    playing: ActiveTrial,
    tries = TRIES_OF_VARIANT,
  ): Promise<EndedRound | undefined> {
    const { trial, data } = playing;
    const examine = examinerOf(data);
    const played = await (examine?.(playing) ?? this.#playScript(playing));
    this.#currentRound = played.round;
    if ('serial' in played) return played;
    const canPlayAgain = tries > 1 && !this.#starter.isCold && !(examine && failsOver(trial));
    const mayCome = canPlayAgain && hasSentVariant(played.round.made, data.at);
    return mayCome ? this.#playRound(playing, tries - 1) : undefined;
  }

  async #playScript(playing: ActiveTrial): Promise<EndedRound | { readonly round: Round }> {
    const { step, data, script } = playing;
    const round = await this.#starter.start(step, script, data);
    this.#currentRound = round;
    const { lateWrites } = this.#starter;
    const beganAt = this.#bed.wallClock();
    const checks = script.filter((one) => one.do === 'check');
    const actions = script.filter((one) => one.do !== 'check');
    if (!(await playScript(actions, round))) {
      lateWrites.stopWatching();
      return { round };
    }
    const vainWait = await this.#awaitMissingWork(playing, round);
    await playScript(checks, round);
    // After a fault, the application may rightly go on to repair its data.
    if (data.fault === 'race' && round.endedAt !== undefined) lateWrites.watchFrom(round.endedAt);
    else lateWrites.stopWatching();
    // The serial check's experiments are slow with jobs, and a false invariant needs none of them.
    const isDecided = round.failure?.result === 'broken' && this.#bed.workers.length > 0;
    if (isDecided || round.hasOutlastedTimeout) return { round, serial: undefined };
    if (vainWait) return this.#judgeOverdue(playing, round, { beganAt, vainWait });
    // A failed invariant has waited for `--settle` already.
    const patience = round.failure ? 0 : this.#bed.invariants.settle;
    const observe = () => round.observe();
    return { round, serial: await this.#judge(playing, round, { beganAt, patience, observe }) };
  }

  async #judgeOverdue(
    playing: ActiveTrial,
    round: Round,
    { beganAt, vainWait }: { readonly beganAt: number; readonly vainWait: VainWait },
  ): Promise<EndedRound> {
    const { data, check, profile, playOrder } = playing;
    // Further serial orders replace the data.
    const observation = await round.observe();
    if (check && round.race && replacesPrimary(data.fault)) {
      const trial = subjectOf(playing);
      await check.prepare(trial, withoutRepeatedRefusals(observation.calls), profile, playOrder);
      const serial = answerOnForgottenJobs(vainWait, check.evidenceOf(trial, profile, observation));
      if (serial) return { round, serial, marks: { lateAfter: vainWait.waited } };
    }
    const observe = async () => observation;
    return { round, serial: await this.#judge(playing, round, { beganAt, patience: 0, observe }) };
  }

  /** A probe only narrows down the cause of a confirmed failure, so it does not wait. */
  async #awaitMissingWork(playing: ActiveTrial, round: Round) {
    const { bed, data, check, profile, overdueWork } = playing;
    if (data.isProbe || round.hasOutlastedTimeout) return undefined;
    return await awaitMissingWork(bed, overdueWork, {
      fault: data.fault,
      made: round.made,
      profile,
      evidenceNow:
        check && (async () => check.evidenceOf(subjectOf(playing), profile, await round.observe())),
    });
  }

  async #judge(
    playing: ActiveTrial,
    round: Round,
    { beganAt, patience, observe }: Pick<EndedTrial, 'beganAt' | 'observe'> & { patience: Millis },
  ): Promise<SerialAnswer | undefined> {
    const { bed, data, check, profile, request, playOrder } = playing;
    await awaitLateCalls(bed, round, request);
    const trial = subjectOf(playing);
    const lasted = bed.wallClock() - beganAt;
    const serial = await check?.judge(
      {
        ...trial,
        beganAt,
        isProbe: data.isProbe,
        provedHarm: this.#serialChecks?.mistakes.harmShownBy(round, data.cause),
        hasOnlyUsualWrites: hasOnlyUsualWrites(bed, round.made, profilesOfTrial(profile, data)),
        isUnfinished: round.made.some(({ isRestless }) => isRestless()),
        observe,
        settle: (passes) => bed.until(passes, patience, SETTLE_INTERVAL),
      },
      profile,
      playOrder,
    );
    if (!round.race) return serial;

    // Use the serial check's last observation if there is one, since its experiments may have
    // replaced the data by now.
    const observation = round.observations.at(-1) ?? (await round.observe());
    const counted = { ...trial, observation, lasted, isCold: this.#starter.isCold };
    // This looks for a call to the work address, such as a charge, that has taken effect twice.
    const repeat = await this.#repeatCheck.judge(counted, playOrder);
    if (!repeat) return serial;
    const hasFailedInvariant = round.failure?.result === 'broken';
    const { hitsWork } = trial;
    const evidence = { repeat, trial: counted, hitsWork, hasFailedInvariant, options: bed.options };
    return withRepeat(serial, evidence);
  }

  #serialFactsOf(
    { check, data }: ActiveTrial,
    { serial, round }: EndedRound,
  ): TrialOutcome['serial'] {
    if (!check) return undefined;
    const pair = data.pair ?? ONLY_PAIR;
    const name = pairOf(round.race?.names);
    const samples = check.samplesOf(pair);
    // A follow-up is not the second request of a race.
    const isRacedWithItself = pair[0] === pair[1] && !needsOwnSamples(data);
    const changedTwice = isRacedWithItself && namesChangedTwiceIn(samples);
    return {
      ...check.factsFor(pair),
      changed: { [name]: namesChangedIn(samples) },
      ...(changedTwice && { changedTwice: { [name]: changedTwice } }),
      servers: this.#bed.comparedData.uncomparedServers,
      databases: this.#bed.comparedData.unreadDatabases,
      unjudged: serial?.unjudged === undefined ? [] : [serial.unjudged],
    };
  }

  async #failuresIn(playing: ActiveTrial, round: Round) {
    const { data, check, profile } = playing;
    const failsByHoldAlone = await this.#failsByHoldAlone(playing, round);
    const samples = check?.samplesOf(data.pair ?? ONLY_PAIR);
    return failuresIn(round, profile, { failsByHoldAlone, samples });
  }

  /** A probe skips the experiments that may explain a difference, so it gives no warning. */
  async #warningsOf(
    playing: ActiveTrial,
    { round, serial }: EndedRound,
  ): Promise<{ warnings?: TrialWarning[] }> {
    const { fault, isProbe } = playing.data;
    const { race } = round;
    if (!race || isProbe) return {};
    const failures = fault === 'race' ? await this.#failuresIn(playing, round) : [];
    const ofData = (serial?.warnings ?? []).map((warning) =>
      withLeftoverWrite(warning, round, this.#profile),
    );
    const warnings = [serial?.repeatWarning, ...ofData, ...failures].flatMap((warning) =>
      warning ? recordWarning(this.#bed, race, warning) : [],
    );
    return warnings.length > 0 ? { warnings } : {};
  }

  #outcomeOf({ check }: ActiveTrial, ended: EndedRound): TrialOutcome {
    const { round, serial } = ended;
    const { race, failure, made } = round;
    const calls = [
      ...this.#earlierCalls,
      ...made.map(({ instance, side }) => ({ instance, side })),
    ];
    if (this.#starter.isCold) this.#earlierCalls = calls;
    const harm = [
      ...round.brokenInvariants.map((text) => text.replaceAll(/\s+/g, ' ').trim()),
      ...(serial?.harm ?? []),
    ];
    const broken = (output: string, tables: readonly string[], isRepeatedCall = false) =>
      ({
        result: 'broken',
        race,
        ...judgementOf(round, { run: this.#bed.run, profile: this.#profile, harm, isRepeatedCall }),
        output,
        harm,
        dependentData: serial?.dependentData,
        timestamps: serial?.difference?.traits?.timestamps,
        updated:
          race &&
          check &&
          fieldsUpdatedBy(race.heldSide ?? 1, check.samplesOf(race.pair ?? ONLY_PAIR)),
        isRestoreInDoubt: tables.some((table) => this.#starter.lateWrites.hasReported(table)),
        calls,
      }) as const;
    if (failure?.result === 'broken') {
      const possibleTables = failure.invariant.toLowerCase().split(/\W+/);
      return broken(this.#bed.invariants.inWords(failure), possibleTables);
    }
    if (serial?.result === 'broken') {
      return {
        ...broken(serial.output, serial.tables ?? [], serial.repeat !== undefined),
        isSerial: true,
        mayBeChance: serial.mayBeChance,
        harmByOrder: serial.harmByOrder,
      };
    }
    if (round.hasOutlastedTimeout) return { result: 'absent', why: GIVEN_UP };
    if (failure) {
      const why = `the invariant "${failure.invariant}" could not run: ${failure.output}`;
      return { result: 'open', race, why };
    }
    // A pair that cannot be judged is reported once, and its trials need no further tries.
    if (serial?.result === 'error' && serial.unjudged === undefined) {
      return { result: 'open', race, why: serial.output };
    }
    const why = whyUntestedIn(ended);
    return why === undefined
      ? {
          result: 'holds',
          race,
          rivalPlaces: round.rivalPlaces,
          ...(serial?.repeatWarning !== undefined && { hasRepeat: true }),
          ...ended.marks,
        }
      : { result: 'open', race, why, isVacuous: true };
  }
}
