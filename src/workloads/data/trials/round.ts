/**
 * One playing of a trial's script on real servers and instances. It carries out the steps that
 * interpreter.ts asks for, and writes what it has seen into the run's history.
 *
 * A *call* is one unit of the application's work. The first call of a script is usually held back
 * at one request, by a *trap*, which is a rule in the test's proxy. Every later call belongs to the
 * *rival*. The *nemesis* injects and heals the faults, and proves that they took effect.
 */

import { aimAtRequests, type SprungTrap } from '../../../faults/at-request.ts';
import { checkFault } from '../../../faults/catalogue.ts';
import type { AimableFault } from '../../../faults/fault.ts';
import { effectOf, lastingWrites } from '../../../history/call-effects.ts';
import { doesWorkOf, signatureOf } from '../../../history/call-requests.ts';
import type { CallProfile, DataFault, RaceLine } from '../../../model/data.ts';
import { abortedAfter, pause } from '../../../model/deadline.ts';
import { TooLateError } from '../../../model/errors.ts';
import type { FaultSpec } from '../../../model/fault-kinds.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import { type AppCall, CALL_LIMIT, type Calls } from '../calls/calls.ts';
import { COPIES, type DataBed } from '../calls/data-bed.ts';
import { failureAmong, type InvariantAnswer } from '../calls/invariants.ts';
import type { Actions } from './interpreter.ts';
import { Rival } from './rival.ts';
import type { Hold } from './script.ts';

const REPAIR_INTERVAL: Millis = 2_000;
const MOST_INSISTING_CALLS = 6;
/** The pause before each of those calls grows by this much. */
const INSISTING_PAUSE: Millis = 300;

/** The nemesis could not confirm that a fault took effect, or that it was healed. */
export class UnprovedError extends Error {}

export interface RoundContext {
  readonly bed: DataBed;
  readonly calls: Calls;
  /** What the first run has learned about a usual call. */
  readonly profile: CallProfile;
  readonly nemesis: Pick<TrialsOptions, 'inject' | 'heal'>;
  /** Is called when an instance has lost its connections. */
  readonly onDisturbed: (instance: string) => void;
}

type HeldRequest = SprungTrap & { readonly copy: string; readonly hold: Hold };

export class Round implements Actions {
  /** The calls that have begun, in order. */
  readonly made: AppCall[] = [];
  /** What the calls did. Undefined until they have ended, and in a control. */
  race: RaceLine | undefined;
  /** When its calls had ended. */
  endedAt: Nanos | undefined;
  /** The invariant that did not hold at the end, if any. */
  failure: InvariantAnswer | undefined;
  /** The trap has caught a request of background work, and the call was not held back. */
  hasCaughtBackground = false;

  readonly #context: RoundContext;
  /** The trial's name in the run's history. */
  readonly #step: string;
  /** The name under which the held request is a fault, and with which other faults' names begin. */
  readonly #name: string;
  readonly #fault: DataFault;
  /** When the first call began. */
  #began: Nanos = 0;
  #held: HeldRequest | undefined;
  #rival: Rival | undefined;
  #releasedAt: Nanos | undefined;
  #isKilled = false;

  constructor(context: RoundContext, step: string, name: string, fault: DataFault) {
    this.#context = context;
    this.#step = step;
    this.#name = name;
    this.#fault = fault;
  }

  get #latest(): AppCall {
    return this.made.at(-1) as AppCall;
  }

  async start(instance: string): Promise<void> {
    this.#began ||= this.#context.bed.now;
    this.made.push(await this.#context.calls.begin(this.#step, instance, this.#held?.copy));
  }

  async startTogether(instances: readonly string[]): Promise<void> {
    this.#began ||= this.#context.bed.now;
    this.made.push(...(await this.#context.calls.beginTogether(this.#step, instances)));
  }

  async startHeld(instance: string, hold: Hold): Promise<string | undefined> {
    const { bed, profile } = this.#context;
    // If work goes on after the reply, as with a queue, either instance may send the request.
    const senders = profile.isAsync ? COPIES : [instance];
    const traps = await Promise.all(
      senders.map(async (copy) => ({ copy, trap: await bed.setTrap(copy, hold.at, hold) })),
    );
    const sprung: HeldRequest[] = [];
    for (const one of traps) {
      void one.trap.sprung.then((request) => request && sprung.push({ ...one, request, hold }));
    }
    await this.start(instance);
    await bed.until(() => sprung.length > 0 || this.#latest.isOver(), CALL_LIMIT);
    const [held] = sprung;
    await Promise.all(traps.map(({ trap }) => (trap === held?.trap ? undefined : trap.lift())));
    if (!held) {
      await this.finish();
      return undefined;
    }
    this.#held = held;
    // The request is held already. Making a fault of it records that, and lets `heal` release it.
    const words =
      held.request.hasRun && `hold back the commit of ${held.copy}'s ${held.request.text}`;
    await this.#injectAtHeld(hold.holds === 'reply' ? 'late-reply' : 'late-request', '', { words });
    this.#rival = new Rival(bed, profile, this.#writesBefore(held));
    await this.#noticeBackground();
    return held.copy;
  }

  /** The signatures of the writes of the first call that had taken effect before it was held. */
  #writesBefore({ request }: HeldRequest): string[] {
    const sent = this.#latest.requests().filter(({ id }) => id !== request.id);
    const writes = lastingWrites(sent);
    return [...new Set([...writes, ...writes.map((write) => effectOf(write, sent))])].map(
      signatureOf,
    );
  }

  /** A call that returns although its request is held back did not send that request. */
  async #noticeBackground(): Promise<void> {
    const { bed, profile } = this.#context;
    if (!this.#held?.hold.at.isShared || profile.isAsync) return;
    this.hasCaughtBackground = await bed.until(this.#latest.isOver, 2 * (profile.duration ?? 0));
  }

  async awaitLatest(): Promise<void> {
    await this.#rival?.await(this.#latest, this.made.length === 2);
  }

  async retryLatest(patience: Millis): Promise<void> {
    await this.#rival?.keepTrying(this.#latest, patience, async () => {
      await this.start(this.#latest.copy);
      return this.#latest;
    });
  }

  async repairWithLatest(limit: Millis): Promise<void> {
    const { bed, profile } = this.#context;
    const { keptOut, enteredAfter } = this.#rival?.facts ?? {};
    // A call only looks unfinished if the worker of the other instance has taken its job.
    const hasHandedOver = profile.isAsync && lastingWrites(this.#latest.requests()).length > 0;
    if (keptOut === undefined || enteredAfter !== undefined || hasHandedOver) return;
    const isMended = async (): Promise<boolean> => {
      if (!failureAmong(await bed.invariants.ask())) return true;
      if (this.#latest.isOver()) await this.start(this.#latest.copy);
      return false;
    };
    await bed.until(isMended, limit, REPAIR_INTERVAL);
  }

  async insist(): Promise<void> {
    for (let tries = 0; tries < MOST_INSISTING_CALLS && !this.#hasWritten; tries += 1) {
      await this.wait(tries * INSISTING_PAUSE);
      await this.start(this.#latest.copy);
      await this.finish();
    }
  }

  wait(time: Millis): Promise<void> {
    return pause(time, this.#context.bed.signal);
  }

  async #inject(suffix: string, fault: AimableFault): Promise<void> {
    const name = `${this.#name}${suffix}`;
    if (!(await this.#context.nemesis.inject(name, fault))) {
      throw new UnprovedError(`the fault of ${name} could not be proved`);
    }
  }

  async #heal(suffix: string): Promise<void> {
    const name = `${this.#name}${suffix}`;
    if (!(await this.#context.nemesis.heal(name))) {
      throw new UnprovedError(`the fault of ${name} could not be healed`);
    }
  }

  async #injectAtHeld(
    kind: 'late-request' | 'late-reply' | 'close-before' | 'close-after',
    suffix: string,
    {
      nodes,
      words,
    }: { readonly nodes?: readonly string[]; readonly words?: string | undefined } = {},
  ): Promise<void> {
    const held = this.#held as HeldRequest;
    const { at, scope } = held.hold;
    const aimed = aimAtRequests(kind, [held], {
      contender: held.copy,
      scope,
      nodes: nodes ?? [at.node],
    });
    await this.#inject(suffix, { kind, aim: async () => ({ ...aimed, ...(words && { words }) }) });
  }

  async inject(name: string, fault: FaultSpec): Promise<void> {
    await this.#inject(`-${name}`, checkFault(fault));
    if (fault.kind === 'kill-contender') {
      this.#isKilled = true;
      this.made[0]?.abandon();
    }
    // Every instance loses its connections to a server that is killed.
    if (fault.kind === 'kill') COPIES.forEach(this.#context.onDisturbed);
  }

  heal(name: string): Promise<void> {
    return this.#heal(`-${name}`);
  }

  async disconnect(): Promise<void> {
    const barrier = this.#rival?.facts.barrier;
    if (!this.#held || barrier === undefined) return;
    const { copy } = this.#held;
    const words = `close the other connections of ${copy}`;
    await this.#injectAtHeld('close-before', '-close', { nodes: [barrier], words });
    this.#context.onDisturbed(copy);
  }

  async drop(): Promise<void> {
    const { trap, copy } = this.#held as HeldRequest;
    if (this.#isKilled) {
      await trap.close();
      await this.#context.calls.caller.forget(copy);
    } else {
      await this.#injectAtHeld('close-after', '-close');
    }
    this.#context.onDisturbed(copy);
  }

  async release(): Promise<void> {
    const { bed, profile } = this.#context;
    this.#releasedAt = bed.now;
    const mayBeBackground = this.#held?.hold.at.isShared && !profile.isAsync;
    if (mayBeBackground && this.#fault === 'race') {
      this.hasCaughtBackground ||= this.made[0]?.isOver() === true;
    }
    for (const suffix of ['', '-close']) await this.#heal(suffix);
  }

  async finish(): Promise<void> {
    await this.#context.calls.finish(...this.made).catch((error: unknown) => {
      // A rival may wait for ever behind the lock of a dead instance. The data cannot be checked
      // then, but the trial has still seen that the rival was kept out.
      if (error instanceof TooLateError && this.#held) this.#recordRace();
      throw error;
    });
  }

  #recordRace(): void {
    const { bed, profile } = this.#context;
    const [first, second = first] = this.made as [AppCall, ...AppCall[]];
    const held = this.#held;
    this.race = {
      type: 'race',
      step: this.#step,
      fault: this.#fault,
      ...(held && { request: held.request.id }),
      ...(held?.request.hasRun && { beforeCommit: true }),
      first: held?.copy ?? first.copy,
      rival: second.copy,
      from: this.#began,
      releasedAt: this.#releasedAt ?? this.#began,
      ...this.#rival?.facts,
      isComplete: !this.#isKilled && doesWorkOf(profile.first, first.signatures()),
    };
    bed.write(this.race);
  }

  async check(after: 'trial' | 'control'): Promise<void> {
    const { bed, calls, profile } = this.#context;
    const { invariants } = bed;
    // An instance that was killed may repair the data when it starts.
    await Promise.all(COPIES.map((copy) => calls.caller.ready(copy)));
    this.endedAt = bed.now;
    if (after === 'trial') this.#recordRace();
    // An application that works in a loop stands still between calls. It can mend its data only if
    // we let it do more rounds.
    const settleTime = abortedAfter(invariants.settle);
    while (profile.loop && !settleTime.aborted && failureAmong(await invariants.ask())) {
      for (const copy of COPIES) await calls.make(this.#step, copy);
    }
    this.failure = await invariants.verify(this.#step, after, profile.loop ? 0 : invariants.settle);
  }

  get #hasWritten(): boolean {
    const lostReply = this.#held?.hold.holds === 'reply' ? this.#held.request.id : undefined;
    const unanswered = this.#context.bed.run.traffic.exchange(lostReply);
    return this.made.some((call) => lastingWrites(call.possibleRequests(), unanswered).length > 0);
  }

  /**
   * Why correct data would prove nothing after this round. Undefined if a call has written, and
   * the rival has reached the application.
   */
  get whyVacuous(): string | undefined {
    const [first, second] = this.made;
    if (!this.#hasWritten) return 'no call has written any data';
    // One instance may refuse a second call by itself, without asking any server.
    const isLost =
      this.race && second && second.copy !== first?.copy && second.possibleRequests().length === 0;
    return isLost
      ? `the call of ${second.copy} sent no request (${second.returned()?.outcome})`
      : undefined;
  }
}
