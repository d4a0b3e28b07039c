/**
 * Carries out the steps of one round on real servers and instances, and writes what it has seen
 * into the history. The first call is usually held back, and every later call belongs to the rival.
 * `RoundStep` in steps.ts says what each step does.
 */

import { aimAtQueries, type SprungTrap } from '../../../../faults/at-query.ts';
import { checkFault } from '../../../../faults/catalogue.ts';
import type { AimableFault } from '../../../../faults/fault.ts';
import { effectOf, lastingWrites } from '../../../../history/call-effects.ts';
import { doesWorkOf, signatureOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { FollowUp } from '../../../../model/app-request.ts';
import { followUpOf } from '../../../../model/call-profile.ts';
import { type DataFault, interruptsCall } from '../../../../model/data.ts';
import { isEvictedWith } from '../../../../model/data-names.ts';
import { pause } from '../../../../model/deadline.ts';
import { TooLateError } from '../../../../model/errors.ts';
import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { JobFate, RaceLine } from '../../../../model/stored/data-lines.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import type { TrialsOptions } from '../../../../run/nemesis/trial-runner.ts';
import type { StoredParts } from '../../../../testbed/stores.ts';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';
import type { AppCall, Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { failureAmong, type InvariantAnswer } from '../../service/calls/invariants.ts';
import { awaitLateWork } from '../../service/calls/late-work.ts';
import type { Observation, PlannedCall } from '../../service/rows/observation.ts';
import { tableOfEffects } from '../../service/rows/work-calls.ts';
import { wasGivenUp } from './given-up-query.ts';
import { UnfinishedJobError, watchJob } from './job-watch.ts';
import { hasWritten, observedCallsOf, whyVacuous } from './made-calls.ts';
import { hasPrefetched } from './prefetch.ts';
import { Rival } from './rival.ts';
import { RivalHold } from './rival-hold.ts';
import { rivalPlacesIn } from './rival-places.ts';
import type { Hold } from './steps.ts';
import { causeIn, type RaceTrace } from './trace.ts';
import { warnOfWholeUpsert } from './whole-upsert.ts';

const REPAIR_INTERVAL: Millis = 2_000;
/** If a reply is this much later than usual, the request is taken to be waiting for its job. */
const LATE_REPLY: Millis = 3_000;
const MOST_INSISTING_CALLS = 6;
/** In the step `insist`, the pause before each call grows by this much. */
const INSISTING_PAUSE: Millis = 300;

const MISSED_CHANCE =
  'the other request neither reached the data nor kept asking for the lock, so the fault has tested nothing';

/** The nemesis could not confirm that a fault took effect, or that it was healed. */
export class UnprovedError extends Error {}

export interface RoundContext {
  readonly bed: DataBed;
  readonly calls: Calls;
  /** What the first run has learned about the call that begins, and about the rival's. */
  readonly profile: CallProfile;
  readonly rivalProfile: CallProfile;
  /** Lists what has changed since the round began. Only the serial check needs it. */
  readonly readData: (() => Promise<Omit<Observation, 'calls'>>) | undefined;
  /** What the servers stored when the round began. Only a trial that waits for a job needs it. */
  readonly storedBefore: StoredParts | undefined;
  /** Lists the calls that have arrived at the work address since the round began. */
  readonly readWorkCalls: () => WorkCall[];
  readonly traceOf: (race: RaceLine) => RaceTrace | undefined;
  readonly nemesis: Pick<TrialsOptions, 'inject' | 'heal'>;
  /** Is called when an instance has lost its connections. */
  readonly onDisturbed: (instance: string) => void;
}

export type RoundTrial = Pick<
  DataTrial,
  'pair' | 'heldSide' | 'jobDeadline' | 'patience' | 'isProbe' | 'cause' | 'followUp'
> & {
  readonly fault: DataFault;
  /** An experiment has shown that the service does not give the query up after such a hold. */
  readonly outlastsNoTimeout?: true;
};

export type HeldQuery = SprungTrap & { readonly instance: string; readonly hold: Hold };

export class Round {
  /** The calls that have begun, in order. */
  readonly made: AppCall[] = [];
  /** What each step `observe` has seen. */
  readonly observations: Observation[] = [];
  /** What the calls did. Undefined until they have ended, and in a control. */
  race: RaceLine | undefined;
  trace: RaceTrace | undefined;
  /** Where a further trial should hold the rival back too. */
  rivalPlaces: CallQuery[] = [];
  /** What a failover has done to the request. It must be set before the round ends. */
  failoverFacts: Pick<RaceLine, 'lostWrites' | 'interruption' | 'leaderChange'> | undefined;
  /** When its calls had ended. */
  endedAt: Nanos | undefined;
  /** The invariant that did not hold at the end, if any. */
  failure: InvariantAnswer | undefined;
  /** All invariants that were false then. */
  brokenInvariants: string[] = [];
  /** The trap has caught a query of background work, and the call was not held back. */
  hasCaughtBackground = false;
  /** The held worker has taken the rival's job too, and has let it wait. So no jobs overlapped. */
  hasPrefetched = false;
  /** In a race, the service has given the held query up after its request was confirmed. */
  hasOutlastedTimeout = false;

  readonly #context: RoundContext;
  readonly #step: string;
  /**
   * The nemesis knows the holding of the query as a fault of this name. The round's other faults
   * add a suffix to it.
   */
  readonly #faultName: string;
  readonly #trial: RoundTrial;
  /** When the first call began. */
  #began: Nanos = 0;
  #held: HeldQuery | undefined;
  #rival: Rival | undefined;
  #rivalHold: RivalHold | undefined;
  #releasedAt: Nanos | undefined;
  #wasClosedInHold = false;
  #isKilled = false;
  #hasRivalEnded = false;
  #job: JobFate | undefined;

  constructor(context: RoundContext, step: string, name: string, trial: RoundTrial) {
    this.#context = context;
    this.#step = step;
    this.#faultName = name;
    this.#trial = trial;
  }

  /** For how long the query was held back. Undefined if none was, or if it still is. */
  get holdTime(): Millis | undefined {
    const query = this.heldQuery;
    const releasedAt = this.#releasedAt;
    return query && releasedAt !== undefined ? nanosToMillis(releasedAt - query.at) : undefined;
  }

  /** Undefined until a query has been held back. */
  get heldQuery(): Exchange | undefined {
    return this.#context.bed.run.traffic.exchange(this.#held?.query.id);
  }

  get latest(): AppCall {
    return this.made.at(-1) as AppCall;
  }

  get hasFollowUp(): boolean {
    return this.made.length > 1;
  }

  async start(call: PlannedCall): Promise<void> {
    this.#began ||= this.#context.bed.now;
    if (this.#held) {
      const { at, holds } = this.#held.hold;
      this.#rival ??= new Rival(this.#context.bed, this.#context.rivalProfile, {
        writesOfHeldCall: this.#writesSoFar(),
        isHeldUnderLock: at.isLocked === true || (at.role === 'lock' && holds === 'reply'),
        isCaught: () => this.#rivalHold?.hasCaught === true,
      });
      if (this.#releasedAt === undefined) await this.#rivalHold?.setTraps();
    }
    // The queries of a held web instance are not this call's. Those of a held worker may be, since
    // another of its threads or children can do the job.
    const ignored = this.#held?.hold.at.worker ? undefined : this.#held?.instance;
    const hasSentBefore = this.made.some(({ side }) => side === call.side);
    const followUp = hasSentBefore ? followUpOf(this.#trial) : undefined;
    this.made.push(await this.#context.calls.begin(this.#step, call, { ignored, followUp }));
  }

  /** Lets the client of the first call send again, when nothing is held back any more. */
  async followUp(instance: string, followUp: FollowUp): Promise<void> {
    const call = { instance, side: this.latest.side };
    this.made.push(await this.#context.calls.begin(this.#step, call, { followUp }));
  }

  #repeatLatest(): Promise<void> {
    return this.start({ instance: this.latest.instance, side: this.latest.side });
  }

  async startTogether(calls: readonly PlannedCall[], turns?: readonly number[]): Promise<void> {
    this.#began ||= this.#context.bed.now;
    this.made.push(...(await this.#context.calls.beginTogether(this.#step, calls, turns)));
  }

  /**
   * Begins a call, and waits until one of its queries is held back.
   * @returns the instance that has sent it, or undefined if the call ended without it
   */
  async startHeld(call: PlannedCall, hold: Hold): Promise<string | undefined> {
    const held = await this.startAndCatch(call, hold);
    if (!held) return void (await this.finish());
    await this.#keepHeld(held);
    await this.#noticeBackground();
    return held.instance;
  }

  /** Like `startHeld`, but records no fault. The caller must lift the trap. */
  startAndCatch(call: PlannedCall, hold: Hold): Promise<HeldQuery | undefined> {
    const { bed, profile } = this.#context;
    // If work goes on after the reply, as with a queue, either instance may send the query.
    const { worker } = hold.at;
    const hasOneSender = !worker && (!profile.isAsync || profile.isAsyncInWorkers);
    const senders = hasOneSender
      ? [this.#context.calls.instanceFor(call.instance)]
      : bed.instances.filter((instance) => bed.workerOf(instance) === worker);
    return this.#catch(senders, hold, async (isSprung) => {
      await this.start(call);
      await this.#context.calls.untilOver(this.latest, isSprung);
    });
  }

  /**
   * @param giveWork is called when the traps are set
   * @returns whether any instance has sent the query within the limit
   */
  async holdTask(hold: Hold, limit: Millis, giveWork?: () => Promise<void>): Promise<boolean> {
    const { bed } = this.#context;
    const held = await this.#catch(bed.instances, hold, async (isSprung) => {
      await giveWork?.();
      await bed.news.until(isSprung, limit);
    });
    if (held) await this.#keepHeld(held);
    return held !== undefined;
  }

  async #catch(
    senders: readonly string[],
    hold: Hold,
    awaitQuery: (isSprung: () => boolean) => Promise<unknown>,
  ): Promise<HeldQuery | undefined> {
    const { bed } = this.#context;
    const traps = await Promise.all(
      senders.map(async (instance) => ({
        instance,
        trap: await bed.setTrap(instance, hold.at, hold),
      })),
    );
    const sprung: HeldQuery[] = [];
    for (const armed of traps) {
      void armed.trap.sprung.then((query) => query && sprung.push({ ...armed, query, hold }));
    }
    await awaitQuery(() => sprung.length > 0);
    const [held] = sprung;
    await Promise.all(traps.map(({ trap }) => (trap === held?.trap ? undefined : trap.lift())));
    return held;
  }

  async #keepHeld(held: HeldQuery): Promise<void> {
    const { hold } = held;
    this.#held = held;
    if (hold.holds === 'commit') await warnOfWholeUpsert(this.#context.bed, held.query);
    // The query is held already. Making a fault of it records that, and lets `heal` release it.
    const words =
      held.query.hasRun && `hold back the commit of ${held.instance}'s ${held.query.text}`;
    await this.#injectAtHeld(hold.holds === 'reply' ? 'late-reply' : 'late-request', '', { words });
  }

  /** The signatures of the writes of the first call that have taken effect. */
  #writesSoFar(): string[] {
    const sent = this.latest.queries();
    const writes = lastingWrites(sent, this.#unanswered);
    const done = new Set([...writes, ...writes.map((write) => effectOf(write, sent))]);
    // A write whose reply the test has dropped looks `pending`, but the server has carried it out.
    return [...done].map((write) => signatureOf(write).replace(/pending$/, 'done'));
  }

  /**
   * If background work sends the held query too, the trap may have caught that one. The sign is
   * that the call ends although the query is held back.
   */
  async #noticeBackground(): Promise<void> {
    const { bed, profile } = this.#context;
    if (!this.#held?.hold.at.isShared || profile.isAsync) return;
    this.hasCaughtBackground = await bed.until(this.latest.isOver, 2 * (profile.duration ?? 0));
  }

  async awaitLatest(): Promise<void> {
    await this.#rival?.await(this.latest, this.made.length === 2);
    const { bed, rivalProfile } = this.#context;
    const held = this.#held;
    const isJobHeld = held?.hold.at.worker && !held.hold.at.isQueue;
    if (isJobHeld && this.#trial.fault === 'race' && this.#rival?.facts.keptOut) {
      this.hasPrefetched = hasPrefetched(bed, held.instance, this.latest, rivalProfile);
    }
  }

  /** @returns false if the latest call has got no reply in its usual time */
  awaitReply(): Promise<boolean> {
    const { bed, profile, rivalProfile } = this.#context;
    const usual = Math.max(profile.duration ?? 0, rivalProfile.duration ?? 0);
    return bed.news.until(() => this.latest.returned() !== undefined, LATE_REPLY + 2 * usual);
  }

  async retryLatest(patience: Millis): Promise<void> {
    await this.#rival?.keepTrying(this.latest, patience, async () => {
      await this.#repeatLatest();
      return this.latest;
    });
  }

  async repairWithLatest(limit: Millis): Promise<void> {
    const { bed, profile } = this.#context;
    const { keptOut, enteredAfter } = this.#rival?.facts ?? {};
    // A call that has written may have enqueued its job. It then only seems to be kept out, because
    // the other instance has taken that job.
    const hasHandedOver = profile.isAsync && lastingWrites(this.latest.queries()).length > 0;
    if (keptOut === undefined || enteredAfter !== undefined || hasHandedOver) return;
    const isMended = async (): Promise<boolean> => {
      if (!failureAmong(await bed.invariants.ask())) return true;
      if (this.latest.isOver()) await this.#repeatLatest();
      return false;
    };
    await bed.until(isMended, limit, REPAIR_INTERVAL);
  }

  /** @throws UnfinishedJobError */
  async awaitJob(limit: Millis, isNeeded: boolean): Promise<void> {
    const { bed, profile, storedBefore: before } = this.#context;
    const worker = this.#held?.hold.at.worker;
    if (!worker || !before) throw new Error(`${this.#step} holds no worker back`);
    const call = this.latest;
    const heldAt = this.heldQuery?.at ?? this.#began;
    const job = { call, profile, worker, before, heldAt, unanswered: this.#unanswered };
    this.#job = await watchJob(bed, job, limit);
    if (!isNeeded) return;
    // A web process may wait for the result of its job, which never comes if that is lost.
    if (!(await bed.until(() => call.returned() !== undefined, bed.invariants.settle))) {
      call.abandon();
    }
    if (this.#job.storedIn && bed.options.jobDeadline === undefined) {
      throw new UnfinishedJobError(this.#job.storedIn, limit);
    }
  }

  async insist(): Promise<void> {
    for (
      let tries = 0;
      tries < MOST_INSISTING_CALLS && !hasWritten(this.made, this.#unanswered);
      tries += 1
    ) {
      await this.wait(tries * INSISTING_PAUSE);
      await this.#repeatLatest();
      await this.finish();
    }
  }

  wait(time: Millis): Promise<void> {
    return pause(time, this.#context.bed.signal);
  }

  evict(family: string): Promise<void> {
    return this.#context.bed.stores.removeKeys((key) => isEvictedWith(family, key));
  }

  async #inject(suffix: string, fault: AimableFault): Promise<void> {
    const name = `${this.#faultName}${suffix}`;
    if (!(await this.#context.nemesis.inject(name, fault))) {
      throw new UnprovedError(`the fault of ${name} could not be proved`);
    }
  }

  async #heal(suffix: string): Promise<void> {
    const name = `${this.#faultName}${suffix}`;
    if (!(await this.#context.nemesis.heal(name))) {
      throw new UnprovedError(`the fault of ${name} could not be healed`);
    }
    this.#context.calls.resume();
  }

  async #injectAtHeld(
    kind: 'late-request' | 'late-reply' | 'close-before' | 'close-after',
    suffix: string,
    {
      nodes,
      words,
    }: { readonly nodes?: readonly string[]; readonly words?: string | undefined } = {},
  ): Promise<void> {
    const held = this.#held as HeldQuery;
    const { scope } = held.hold;
    const aimed = aimAtQueries(kind, [held], {
      contender: held.instance,
      scope,
      nodes: nodes ?? [held.query.node],
    });
    await this.#inject(suffix, { kind, aim: async () => ({ ...aimed, ...(words && { words }) }) });
  }

  injectFault(name: string, fault: AimableFault): Promise<void> {
    return this.#inject(`-${name}`, fault);
  }

  healFault(name: string): Promise<void> {
    return this.#heal(`-${name}`);
  }

  async inject(name: string, fault: FaultSpec): Promise<void> {
    await this.injectFault(name, checkFault(fault));
    if (fault.kind === 'kill-contender') {
      this.#isKilled = true;
      if (!this.#held?.hold.at.worker) this.made[0]?.abandon();
    }
    // Every instance loses its connections to a server that is killed.
    if (fault.kind === 'kill') WEB_INSTANCES.forEach(this.#context.onDisturbed);
  }

  async heal(name: string): Promise<void> {
    await this.healFault(name);
    if (interruptsCall(this.#trial.fault))
      await this.#context.bed.stores.endAbandonedTransactions();
  }

  async disconnect(): Promise<void> {
    const barrier = this.#rival?.facts.barrier;
    if (!this.#held || barrier === undefined) return;
    const { instance } = this.#held;
    const words = `close the other connections of ${instance}`;
    await this.#injectAtHeld('close-before', '-close', { nodes: [barrier], words });
    this.#context.onDisturbed(instance);
  }

  async drop(): Promise<void> {
    const { trap, instance } = this.#held as HeldQuery;
    if (this.#isKilled) {
      await trap.close();
      await this.#context.calls.caller.forget(instance);
    } else {
      await this.#injectAtHeld('close-after', '-close');
    }
    this.#context.onDisturbed(instance);
  }

  async release(): Promise<void> {
    const { bed, profile } = this.#context;
    this.#releasedAt = bed.now;
    const { heldQuery } = this;
    this.#wasClosedInHold = heldQuery !== undefined && bed.isConnectionClosed(heldQuery);
    const [first, second] = this.made;
    this.#hasRivalEnded = second?.instance === first?.instance && this.latest.isOver();
    const mayBeBackground = this.#held?.hold.at.isShared && !profile.isAsync;
    if (mayBeBackground && this.#trial.fault === 'race') {
      this.hasCaughtBackground ||= this.made[0]?.isOver() === true;
    }
    this.rivalPlaces = this.#findRivalPlaces();
    for (const suffix of ['', '-close']) await this.#heal(suffix);
  }

  #findRivalPlaces(): CallQuery[] {
    const { bed, profile, rivalProfile } = this.#context;
    const held = this.#held;
    // A trap cannot tell two calls in one instance apart.
    if (!held || !this.#rival || this.#rivalHold || held.instance === this.latest.instance)
      return [];
    return rivalPlacesIn({
      race: { ...this.#rival.facts, ...this.#trial },
      at: held.hold.at,
      profile,
      rivalProfile,
      ofRival: this.latest.queries().filter(({ by }) => by !== held.instance),
      roles: bed.roles,
    });
  }

  async holdRival(at: CallQuery): Promise<void> {
    const { bed, profile } = this.#context;
    const { instance, query, hold } = this.#held as HeldQuery;
    const isEarly = hold.at.mayReadToken === true || hold.at.role === 'lock';
    const mayReconnect = isEarly && this.#trial.fault !== 'race';
    const first = { call: this.latest, profile, instance, query, mayReconnect };
    this.#rivalHold = new RivalHold(bed, at, first);
  }

  async releaseRival(): Promise<void> {
    await this.#rivalHold?.release();
    this.#context.calls.resume();
  }

  async finish(): Promise<void> {
    await this.#context.calls.finish(...this.made).catch((error: unknown) => {
      // A rival may wait for ever behind the lock of a dead instance. The data cannot be checked
      // then, but the trial has still seen that the rival was kept out.
      if (error instanceof TooLateError && this.#held) this.#recordRace();
      throw error;
    });
    await this.#awaitGivenUpWork();
  }

  /** The work is late and not missing, and it must not spill into the next round either. */
  async #awaitGivenUpWork(): Promise<void> {
    const { bed, calls, profile } = this.#context;
    const query = this.heldQuery;
    const releasedAt = this.#releasedAt;
    const isOwed = profile.isAsync && this.made[0]?.returned()?.reply.outcome === 'accepted';
    if (this.#trial.fault !== 'race' || !isOwed || !query || releasedAt === undefined) return;
    const released = { query, releasedAt, wasClosed: this.#wasClosedInHold };
    if (this.#trial.outlastsNoTimeout || !wasGivenUp(released, bed.sentBy(query.by, query.at)))
      return;
    this.hasOutlastedTimeout = true;
    // It may find nothing left to do, if another instance has done the work during the hold.
    const isSentAgain = async (): Promise<boolean> =>
      bed
        .queriesOf(bed.instances, releasedAt)
        .some(({ shape, reply }) => shape === query.shape && reply && !reply.error);
    await awaitLateWork(bed, { isAsync: true, isDone: isSentAgain });
    calls.resume();
    await calls.finish(...this.made);
  }

  #recordRace(): void {
    const { bed, calls, profile, traceOf } = this.#context;
    const { fault, pair, heldSide, cause } = this.#trial;
    const [first, second = first] = this.made as [AppCall, ...AppCall[]];
    const held = this.#held;
    const [name, rivalName] = [first, second].map(({ side }) => calls.nameOf(side));
    const race: RaceLine = {
      type: 'race',
      step: this.#step,
      fault,
      ...(pair && { pair }),
      ...(heldSide && { heldSide }),
      ...(name && rivalName && { names: [name, rivalName] }),
      ...(held && { request: held.query.id }),
      ...(held?.query.hasRun && { beforeCommit: true }),
      ...(fault !== 'lost-reply' && held?.hold.holds === 'reply' && { beforeReply: true }),
      first: held?.instance ?? first.instance,
      ...(held?.hold.at.worker && { home: first.instance }),
      rival: second.instance,
      ...(this.#job && { job: this.#job }),
      from: this.#began,
      releasedAt: this.#releasedAt ?? this.#began,
      ...this.#rival?.facts,
      ...(this.#rivalHold?.record && { rivalHeld: this.#rivalHold.record }),
      ...this.failoverFacts,
      ...(this.#hasRivalEnded && { hasRivalEnded: true }),
      isComplete: !this.#isKilled && doesWorkOf(profile.first, first.signatures()),
      cause: 'unknown',
    };
    this.trace = fault === 'race' ? traceOf(race) : undefined;
    this.race = { ...race, cause: causeIn(this.trace?.queries, cause) };
    bed.write(this.race);
  }

  /** Ends the round without checking the invariants. */
  async end(after: 'trial' | 'control'): Promise<Nanos> {
    const { bed, calls } = this.#context;
    // An instance that was killed may repair the data when it starts.
    await calls.awaitInstances();
    const endedAt = bed.now;
    this.endedAt = endedAt;
    if (after === 'trial') this.#recordRace();
    return endedAt;
  }

  async check(after: 'trial' | 'control'): Promise<void> {
    const { bed, calls, profile } = this.#context;
    const { invariants } = bed;
    const endedAt = await this.end(after);
    // An application that works in a loop stands still between calls. It can mend its data only if
    // we let it do more rounds.
    const isSettling = (): boolean => bed.since(endedAt) < invariants.settle;
    while (profile.loop && isSettling() && failureAmong(await invariants.ask())) {
      for (const instance of WEB_INSTANCES) await calls.make(this.#step, instance);
    }
    // A probe proves nothing, so it waits for `--settle` only if background work may mend the data.
    const mayBeMended = !this.#trial.isProbe || profile.background.length > 0;
    const patience = mayBeMended && !profile.loop ? invariants.settle : 0;
    const answers = await invariants.settled(patience);
    invariants.record(this.#step, after, answers);
    this.failure = failureAmong(answers);
    this.brokenInvariants = answers.flatMap(({ result, invariant }) =>
      result === 'broken' ? invariant : [],
    );
  }

  async observe(): Promise<Observation> {
    const { bed, readData } = this.#context;
    const data = await readData?.();
    const { workCalls } = this;
    const changes = [...(data?.changes ?? []), ...tableOfEffects(workCalls)];
    const calls = observedCallsOf(this.made, this.#unanswered, bed);
    const observation = { ...data, calls, changes, workCalls };
    this.observations.push(observation);
    return observation;
  }

  /**
   * The calls to the work address. A self-driven application goes on after the trial's calls have
   * ended, and what it sends then is left out.
   */
  get workCalls(): WorkCall[] {
    const { profile, readWorkCalls } = this.#context;
    const until = profile.loop && this.endedAt;
    return readWorkCalls().filter(({ at }) => at <= (until ?? at));
  }

  /** The query whose reply the test has dropped, after the server had carried it out. */
  get #unanswered(): Exchange | undefined {
    return this.#held?.hold.holds === 'reply' ? this.heldQuery : undefined;
  }

  /** Why correct data would prove nothing after this round. */
  get whyVacuous(): string | undefined {
    // These trials check their own witness.
    if (this.failoverFacts) return undefined;
    if (this.#rival?.hasMissedItsChance && !interruptsCall(this.#trial.fault)) return MISSED_CHANCE;
    const needsRival = this.race !== undefined && this.#context.rivalProfile.first.length > 0;
    // In a deploy, the released commit may take effect after its instance has ended, so that it has
    // no reply. It counts as a write if the retry has found the work done.
    const isCarriedOut = this.#rival?.facts.foundDone && this.#trial.fault === 'deploy';
    return whyVacuous(this.made, isCarriedOut ? this.heldQuery : this.#unanswered, needsRival);
  }
}
