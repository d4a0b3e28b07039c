/**
 * The nemesis (the word is Jepsen's) plays the steps of a story, one after the other. Each step
 * waits for its trigger, and then acts: it injects a fault, heals some, waits for a new primary,
 * runs a trial, or opens and closes gates. A fault must be proved before the next step.
 *
 * A step is armed before it begins. From then on events count towards its trigger, so that none is
 * lost between two steps.
 *
 * The milestone `missed` tells the judge that a step has not tested what it should. Writing it does
 * not stop the story: after a fault that merely came too late, the next step still runs.
 */

import { ActiveEffects } from '../../faults/active-effects.ts';
import { checkFault } from '../../faults/catalogue.ts';
import type {
  AimableFault,
  AimedFault,
  FailWork,
  FaultContext,
  Proof,
} from '../../faults/fault.ts';
import { busiestNodeIn } from '../../history/busiest-node.ts';
import { grantingNodes } from '../../history/grant.ts';
import type { RunSettings } from '../../history/run-description.ts';
import { pause, within } from '../../model/deadline.ts';
import { InfrastructureError, messageOf, UsageError } from '../../model/errors.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { FixedClockError } from '../../model/fixed-clock.ts';
import { processOf } from '../../model/incarnation.ts';
import { duration, list } from '../../model/phrases.ts';
import {
  askerNames,
  DEFAULT_LIMIT,
  hasTrials,
  inMillis,
  type Step,
  type Story,
} from '../../model/scenario.ts';
import {
  type Clock,
  type Millis,
  millisToNanos,
  type Nanos,
  nanosToMillis,
} from '../../model/time.ts';
import type { ProxyControl } from '../../model/trap.ts';
import { VICTIM } from '../../model/trial.ts';
import { progressOfStep } from '../../report/scenarios/step-in-words.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import { AcquireGates } from './acquire-gates.ts';
import { Companions } from './companions.ts';
import { type Detainer, Detention } from './detention.ts';
import type { InjectedFaults } from './injected-faults.ts';
import { whyLate } from './late-faults.ts';
import { whyTriggerMissed } from './missed-trigger.ts';
import type { InjectedFault, NemesisLog } from './nemesis-log.ts';
import type { Overtime } from './overtime.ts';
import { Promotions } from './promotions.ts';
import { ShardChoice } from './shard-choice.ts';
import type { TrialRunner, TrialsOptions } from './trial-runner.ts';
import { type TriggerContext, waitFor } from './triggers.ts';

type InjectStep = Extract<Step, { readonly inject: unknown }>;
type StepStart =
  // `event` is absent if the step begins at a time, or without its trigger.
  | { readonly kind: 'begins'; readonly event?: HistoryEvent | undefined }
  // The trigger has not come, so no further step is played.
  | { readonly kind: 'missed' };

type HealStep = Extract<Step, { readonly heal: unknown }>;

export interface NemesisOptions {
  readonly story: Story;
  readonly begin: RunSettings;
  /** The lock's key. */
  readonly key: string;
  readonly cluster: Cluster;
  readonly contenders: ContenderControl;
  readonly proxy: ProxyControl;
  readonly watch: Watch;
  /** By default, exit gates detain the holders. */
  readonly detainer?: Detainer;
  readonly failWork?: FailWork | undefined;
  readonly trialsOf?: (options: TrialsOptions) => TrialRunner;
  readonly log: NemesisLog;
  readonly injectedFaults: InjectedFaults;
  readonly overtime: Overtime;
  readonly clock: Clock;
  /** Draws from the run's seed. */
  readonly random: () => number;
  readonly signal: AbortSignal;
  /** Shows what the nemesis is waiting for. */
  readonly progress: (text: string) => void;
  /** Asked before each step. If it says no, that step is skipped. */
  readonly isWanted?: ((step: string) => Promise<boolean>) | undefined;
  /** Brings the instances into the state in which a fault is to meet them, until it is proved. */
  readonly meet?: ((fault: InjectedFault) => Promise<AsyncDisposable | undefined>) | undefined;
  /** Reports that this step waits for its trigger. */
  readonly onWait: (step: Step) => void;
  /** Resolves when all pending observations of the servers have been written to the history. */
  readonly observationsWritten: () => Promise<void>;
}

/** After so many refusals in a row, the lock is taken to refuse all contenders on purpose. */
const REFUSALS = 3;
/** How long an interrupted run waits for an injection that is under way. */
const PENDING_INJECTION_LIMIT: Millis = 2_000;

const PROMOTION_LIMIT: Millis = 30_000;

/** Whether the story can only go on when a contender gets the lock. */
const needsGrant = ({ when, atLatest, refusable, leftOut }: Step): boolean => {
  // With any of these fields, `#withoutTrigger` lets the story go on, or skips the run.
  const hasOtherOutcome = atLatest !== undefined || refusable || leftOut !== undefined;
  // A `gate` trigger counts exits, and so depends on grants too.
  const followsGrant =
    when.on === 'gate' || (when.on === 'event' && ['ok', 'enter', 'exit'].includes(when.type));
  return followsGrant && !hasOtherOutcome;
};

/** A `fail` with `waits` is no refusal, because that acquire goes on waiting inside the lock. */
const isRefusal = (event: HistoryEvent): boolean =>
  event.type === 'fail' && event.f === 'acquire' && !event.waits;

export class Nemesis {
  readonly #options: NemesisOptions;
  readonly #acquireGates: AcquireGates;
  readonly #promotions: Promotions;
  readonly #shards: ShardChoice;
  readonly #detention: Detainer;
  readonly #trials: TrialRunner | undefined;
  readonly #companions: Companions;
  /** The healings of faults with a duration (`for`). */
  readonly #selfHealing: Promise<boolean>[] = [];
  /**
   * The contender whose event last triggered a step: `the holder` in a scenario. `#heldKey` is the
   * key of the same event.
   */
  #triggeredBy: string | undefined;
  #heldKey: string | undefined;
  /** The lines with which contenders have ended their only attempt. */
  readonly #ends: HistoryEvent[] = [];
  readonly #activeEffects = new ActiveEffects();
  /** Acquires that failed since the step was armed, or since the last grant. */
  #refusals = 0;
  /** Whether an acquire has had to wait since the step was armed, or since the last grant. */
  #hasWaited = false;
  #enterCount = 0;

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.#acquireGates = new AcquireGates(options.contenders, options.story.workload.waiting ?? []);
    this.#companions = new Companions(options, this.#acquireGates);
    this.#promotions = new Promotions(options);
    this.#shards = new ShardChoice(options.cluster.shards ?? [], options.watch.run);
    const reportUntested = (step: string, why: string): void =>
      options.log.milestone(step, 'missed', why);
    this.#detention =
      options.detainer ?? new Detention({ ...options, reportUntested }, options.story.workload);
    this.#trials = hasTrials(options.story)
      ? options.trialsOf?.({
          ...options,
          settings: options.story.workload,
          inject: (step, fault) => this.#injectInTrial(step, fault),
          heal: (step) => options.injectedFaults.heal([step]),
          healAll: () => options.injectedFaults.heal(),
        })
      : undefined;
  }

  /** Must be called before the workload starts, so that the first step misses no event. */
  async prepare(): Promise<void> {
    await this.#promotions.prepare();
    this.#options.watch.onEvent((event) => this.#see(event));
    const [first] = this.#options.story.steps;
    if (first) await this.#arm(first);
  }

  /**
   * @param start when the workload started
   * @returns whether every step was triggered, proved and healed; the history says what went wrong
   * @throws UsageError if the lock turns out not to support this story
   */
  async run(start: Nanos): Promise<boolean> {
    // For a `gate` trigger, triggers.ts closes all acquire gates. This loop opens them again after
    // that step.
    let areGatesClosed = false;
    let succeeded = true;
    const { steps } = this.#options.story;
    for (const [index, step] of steps.entries()) {
      if (await this.#skips(step)) continue;
      if (areGatesClosed) await this.#acquireGates.open();
      areGatesClosed = step.when.on === 'gate';
      succeeded = await this.#step(step, steps[index + 1], start);
      if (!succeeded) break;
    }
    if (areGatesClosed) await this.#acquireGates.open();
    if (!succeeded) await this.#detention.releaseAll();
    await this.#detention.ended(Promise.allSettled(this.#selfHealing));
    await this.#companions.finish();
    return (await Promise.all(this.#selfHealing)).every((healed) => healed) && succeeded;
  }

  async #skips({ name, shard }: Step): Promise<boolean> {
    const { isWanted } = this.#options;
    if (isWanted && !(await isWanted(name))) return true;
    return shard !== undefined && !this.#shards.turnTo(shard);
  }

  /** Events count for this step from now on, including those that arrive while its gates close. */
  async #arm(step: Step): Promise<void> {
    this.#options.watch.mark();
    this.#refusals = 0;
    this.#hasWaited = false;
    await this.#detention.prepare?.(step);
  }

  #see(event: HistoryEvent): void {
    this.#acquireGates.see(event);
    this.#detention.see?.(event);
    this.#companions.see(event);
    this.#trials?.see?.(event);
    this.#countAttempts(event);
    const isEnd = event.type === 'exit' || isRefusal(event);
    if (isEnd && this.#hasOneAttempt(event.writer)) this.#ends.push(event);
  }

  /**
   * The past ends that trigger this step. A hold that has simply run out before its step has tested
   * nothing, unless that step would begin without the exit anyway.
   */
  #earlyEndsFor({ atLatest }: Step): HistoryEvent[] {
    // `lost`: its lock told it that it was lost. `left`: its program went on without waiting.
    return this.#ends.filter(
      (event) => event.type !== 'exit' || event.lost || event.left || atLatest !== undefined,
    );
  }

  #hasOneAttempt(asker: string): boolean {
    return this.#options.story.workload.roles?.[asker]?.attempts === 1;
  }

  /**
   * Whether the step waits for the grant of a contender whose only attempt fails with this event.
   */
  #losesOnlyAttempt(step: Step, event: HistoryEvent): boolean {
    const isAwaited = needsGrant(step) && step.when.on === 'event' && step.when.by === event.writer;
    return isAwaited && isRefusal(event) && this.#hasOneAttempt(event.writer);
  }

  /** Counts grants and refusals, which explain why a trigger may not have come. */
  #countAttempts(event: HistoryEvent): void {
    // With a `witness`, holds are inferred from evidence such as a service's log. No `enter` shows
    // there while the reply to an acquire is held back, so the creation of a key counts too.
    if (
      event.type === 'enter' ||
      (this.#options.watch.run.subject.witness &&
        event.type === 'change' &&
        event.what === 'created')
    ) {
      this.#enterCount += 1;
    }
    // A death counts, because a program may exit when its lock refuses it.
    if (event.type === 'death' || isRefusal(event)) this.#refusals += 1;
    if (event.type === 'fail' && event.waits) this.#hasWaited = true;
    if (event.type !== 'ok' || event.f !== 'acquire') return;
    this.#refusals = 0;
    this.#hasWaited = false;
  }

  get #faultContext(): FaultContext {
    const { cluster, contenders, proxy, clock, random, signal, watch } = this.#options;
    return {
      cluster,
      contenders,
      proxy,
      clock,
      random,
      signal,
      failWork: this.#options.failWork,
      holder: this.#triggeredBy,
      shard: this.#shards.current,
      subscribedNodes: () => watch.run.traffic.subscribedNodes,
      busiestNode: () => busiestNodeIn(watch.run),
      votesOf: (contender) =>
        grantingNodes(
          watch.run.grants.all.findLast((grant) => grant.contender === contender) ?? {
            answers: [],
          },
        ),
      activeEffects: this.#activeEffects,
      next: (wanted, limit) => watch.next(wanted, limit, signal),
    };
  }

  /**
   * Runs a step, and arms the next.
   * @returns whether the story can go on
   */
  async #step(step: Step, next: Step | undefined, start: Nanos): Promise<boolean> {
    const outcome = await this.#awaitTrigger(step, start);
    if (outcome.kind === 'missed') return false;
    const trigger = outcome.event;
    if (trigger) await this.#adoptHolder(step, trigger);
    // The next step's event may follow a `let` or a `heal` at once, so that step is armed before
    // the action.
    const armsNextFirst = 'let' in step || 'heal' in step;
    if (next && armsNextFirst) await this.#arm(next);
    // `until: 'done'` keeps the holder inside for just this step's action.
    const detained = step.detain?.until === 'done' ? trigger?.writer : undefined;
    const holderCheck =
      detained === undefined ? undefined : this.#detention.watchHolder?.(step.name, detained);
    const reportIfHolderLeft = holderCheck ?? (() => {});
    const canGoOn = await this.#act(step, step.limit ?? DEFAULT_LIMIT, reportIfHolderLeft, trigger);
    if (next && !armsNextFirst) await this.#arm(next);
    if (detained !== undefined) await this.#detention.release(detained);
    return canGoOn;
  }

  /** Makes the writer of the trigger `the holder`, and keeps it inside if the step says so. */
  async #adoptHolder(step: Step, trigger: HistoryEvent): Promise<void> {
    this.#triggeredBy = processOf(trigger.writer);
    this.#heldKey = 'key' in trigger ? trigger.key : undefined;
    if (step.shard === undefined) this.#shards.followHolder(this.#triggeredBy, this.#heldKey);
    if (step.detain) await this.#detention.detain(step.name, trigger.writer, step.detain);
    if (trigger.type === 'enter') await this.#companions.join(step.name, trigger.writer);
  }

  async #awaitTrigger(step: Step, start: Nanos): Promise<StepStart> {
    const { log, onWait, watch, story, key } = this.#options;
    onWait(step);
    const context = {
      ...this.#faultContext,
      watch,
      key,
      heldKey: this.#heldKey,
      askers: askerNames(story.workload),
      start,
      periods: watch.run.holds.periods,
      ttl: story.workload.ttl,
      earlyEnds: this.#earlyEndsFor(step),
      rulesOutTrigger: (event: HistoryEvent) => this.#losesOnlyAttempt(step, event),
      atGate: this.#acquireGates.waiting,
    };
    const entersBefore = this.#enterCount;
    const trigger =
      this.#detention.presentHolder?.(step) ?? (await this.#waitForTrigger(step, context));
    this.#detention.stopClosingGates?.();
    if (trigger === 'late') return this.#withoutTrigger(step, this.#enterCount > entersBefore);
    if (trigger && this.#losesOnlyAttempt(step, trigger)) {
      log.milestone(
        step.name,
        'missed',
        `it gives ${trigger.writer} one attempt to get the lock, and that attempt failed`,
      );
      return { kind: 'missed' };
    }
    log.milestone(
      step.name,
      'triggered',
      trigger ? `${trigger.writer} ${trigger.type}` : 'its moment had come',
    );
    return { kind: 'begins', event: trigger };
  }

  async #waitForTrigger(
    step: Step,
    context: TriggerContext,
  ): Promise<HistoryEvent | 'late' | undefined> {
    const { watch, overtime, signal } = this.#options;
    const waitUpTo = (limit: Millis) =>
      unlessLate(waitFor(step.when, limit, context), 'late', signal);
    let trigger = await waitUpTo(step.atLatest ?? step.limit ?? DEFAULT_LIMIT);
    // A self-driven program gets no overtime here, because its steps have long limits already.
    if (trigger === 'late' && needsGrant(step) && !watch.run.subject.isSelfDriven) {
      await overtime.extend(async (limit) => {
        trigger = await waitUpTo(limit);
        return trigger !== 'late';
      });
    }
    return trigger;
  }

  /**
   * The trigger has not come in time. That has one of four outcomes:
   * - The step is `refusable`, and the lock refused everybody: it begins without a holder.
   * - The step has `atLatest`: it begins now.
   * - The step has `leftOut`, a reason why the scenario does not fit such a lock. A `UsageError`
   *   makes the run a skip.
   * - Otherwise the step is missed, and the run proves nothing.
   */
  async #withoutTrigger(step: Step, wasGranted: boolean): Promise<StepStart> {
    const { log, watch, key } = this.#options;
    const refusal = this.#refusalIn(step);
    if (refusal !== undefined) {
      log.milestone(step.name, 'refused', refusal);
      await this.#detention.releaseAll();
      return { kind: 'begins' };
    }
    if (step.atLatest !== undefined) {
      log.milestone(step.name, 'triggered', `${step.atLatest} ms had passed`);
      await this.#detention.cancel?.(step);
      return { kind: 'begins' };
    }
    const limit = step.limit ?? DEFAULT_LIMIT;
    const to = this.#faultContext.clock.now();
    watch.look();
    const why = whyTriggerMissed(
      step.when,
      { key, from: to - millisToNanos(limit), to },
      watch.run,
    );
    const wait = `after ${duration(limit)} the test was still ${progressOfStep(step)}`;
    log.milestone(step.name, 'missed', why === undefined ? wait : `${wait}. ${why}`);
    // A step that waits for a key polls the servers. If the lock was granted, a busy machine may
    // have missed its key between two polls, which is no reason to skip the scenario.
    const isKeyOverlooked = step.when.on === 'key' && wasGranted;
    if (step.leftOut !== undefined && !isKeyOverlooked) throw new UsageError(step.leftOut);
    return { kind: 'missed' };
  }

  /** Describes the refusal, if the step's trigger has not come because the lock let nobody in. */
  #refusalIn({ refusable, atLatest }: Step): string | undefined {
    if (!refusable) return undefined;
    if (this.#refusals >= REFUSALS) return `the lock refused everybody ${this.#refusals} times`;
    // A lock that blocks never refuses. With `atLatest`, waiting that long counts as a refusal.
    const wasAsked = this.#hasWaited || this.#refusals > 0;
    return atLatest !== undefined && wasAsked
      ? `the lock let nobody in for ${duration(atLatest)}`
      : undefined;
  }

  /**
   * Does the step's action. It calls `reportIfHolderLeft` at the moment when the step begins to
   * test the lock, after which the holder may leave.
   * @returns whether the story can go on
   */
  async #act(
    step: Step,
    limit: Millis,
    reportIfHolderLeft: () => void,
    trigger: HistoryEvent | undefined,
  ): Promise<boolean> {
    if ('inject' in step) {
      const injectedAt = await this.#inject(
        step,
        checkFault(step.inject),
        limit,
        reportIfHolderLeft,
      );
      if (injectedAt === undefined) return false;
      const whyTooLate =
        trigger && whyLate(step, trigger, injectedAt, this.#options.watch.run.turns);
      if (whyTooLate) this.#options.log.milestone(step.name, 'missed', whyTooLate);
      if (step.for !== undefined) {
        this.#selfHealing.push(this.#healLater(step.name, step.for, injectedAt));
      }
      return true;
    }
    reportIfHolderLeft();
    if ('heal' in step) return this.#heal(step);
    if ('trial' in step) return this.#trials?.run(step.name, step.trial) ?? false;
    if ('await' in step)
      return this.#promotions.waitFor(step.name, step.await, limit, this.#shards.lastHit);
    if ('let' in step) await this.#acquireGates.let(step.let);
    if ('keep' in step) await this.#acquireGates.keep(step.keep);
    return true;
  }

  /**
   * Injects a fault for a trial. If the fault removes the primary, and the servers have a failover
   * (`succession`), this also waits for the new primary.
   */
  async #injectInTrial(name: string, fault: AimableFault): Promise<boolean> {
    this.#shards.followHolder(VICTIM);
    if ((await this.#inject({ name }, fault, DEFAULT_LIMIT, () => {})) === undefined) return false;
    const { deposesPrimary, handsOver } = effectsOf(fault.kind);
    const { succession } = this.#options.cluster;
    if (!succession || !(deposesPrimary || handsOver)) return true;
    // If this is refused, the wait below records that nothing was promoted.
    if (deposesPrimary && succession.needsOperator) await succession.handOver?.().catch(() => {});
    return this.#promotions.waitFor(name, 'promotion', PROMOTION_LIMIT, this.#shards.lastHit);
  }

  /**
   * With `losesKey`, the healed servers must come back without the lock's key, or the step has
   * tested nothing.
   */
  async #heal({ name, heal, losesKey }: HealStep): Promise<boolean> {
    const { injectedFaults, cluster, key, log } = this.#options;
    const nodes = injectedFaults.active.flatMap(({ step, fault }) =>
      heal.includes(step) ? fault.nodes : [],
    );
    const isHealed = await injectedFaults.heal(heal);
    if (!isHealed || !losesKey) return isHealed;
    const observed = await cluster.observe(key);
    // Only `null` shows that the key is gone. A server that did not answer may still have it.
    const nodesWithKey = [...new Set(nodes)].filter((node) => observed[node] !== null);
    if (nodesWithKey.length > 0) {
      log.milestone(
        name,
        'missed',
        `the key was not seen to be gone on ${list(nodesWithKey)}, so its loss was not tested. Run it again without other writes of your program`,
      );
    }
    return true;
  }

  /** @returns when the fault was injected; undefined if it was not, or could not be proved */
  async #inject(
    { name: step, for: plannedDuration }: Pick<InjectStep, 'name' | 'for'>,
    aimableFault: AimableFault,
    limit: Millis,
    reportIfHolderLeft: () => void,
  ): Promise<Nanos | undefined> {
    const { log, injectedFaults, signal, progress, clock, story } = this.#options;
    const fault = await this.#aim(step, aimableFault);
    if (!fault) return undefined;
    this.#shards.followFault(fault.nodes);
    const injected = { step, kind: aimableFault.kind, fault };
    await using _meeting = await this.#options.meet?.(injected);
    injectedFaults.push(injected);
    log.injection(
      injected,
      plannedDuration === undefined ? undefined : inMillis(plannedDuration, story.workload.ttl),
    );
    progress(fault.words);
    // A fault on servers tests the lock from its first moment. A fault on the holder does so only
    // once it has taken effect.
    const hitsHolder = this.#triggeredBy !== undefined && fault.targets.includes(this.#triggeredBy);
    if (!hitsHolder) reportIfHolderLeft();
    const injecting = fault.inject();
    await within(limit, `injecting ${fault.words}`, injecting, signal).catch(
      async (error: unknown) => {
        // A healing that overtook its injection would leave the fault in place, and wait for its
        // proof in vain.
        if (signal.aborted)
          await within(PENDING_INJECTION_LIMIT, fault.words, injecting).catch(() => {});
        throw error;
      },
    );
    const injectedAt = clock.now();
    if (hitsHolder) reportIfHolderLeft();
    const proof = await within(limit, `proving ${fault.words}`, fault.prove(), signal).catch(
      (error: unknown): Proof => {
        signal.throwIfAborted();
        if (error instanceof FixedClockError) throw error;
        return { proved: false, detail: messageOf(error) };
      },
    );
    log.proof(injected, proof);
    return proof.proved ? injectedAt : undefined;
  }

  /**
   * Resolves the fault's targets, such as `primary`, to actual servers or contenders. Undefined if
   * the fault has no target now, or another fault is in its way. The history then has the step as
   * missed.
   */
  async #aim(step: string, aimableFault: AimableFault): Promise<AimedFault | undefined> {
    const { log, signal } = this.#options;
    try {
      return await aimableFault.aim(this.#faultContext);
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof InfrastructureError)) throw error;
      log.milestone(
        step,
        'missed',
        `its fault ${aimableFault.kind} could not be injected: ${error.message}. In a scenario file, check the order of the steps`,
      );
      return undefined;
    }
  }

  /**
   * Heals the fault when it has lasted for `after`. That counts from the injection, and so includes
   * the time that the proof took. An abort only ends the waiting: the end of the run heals every
   * fault.
   */
  #healLater(step: string, after: Millis | 'ttl', injectedAt: Nanos): Promise<boolean> {
    const { injectedFaults, signal, story, clock } = this.#options;
    const timeLeft = inMillis(after, story.workload.ttl) - nanosToMillis(clock.now() - injectedAt);
    return pause(Math.max(0, timeLeft), signal).then(
      () => injectedFaults.heal([step]),
      () => true,
    );
  }
}
