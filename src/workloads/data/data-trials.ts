/**
 * Runs the *trials* of a test of the data, one after the other on the same servers. A trial
 * restores the data of `--setup`, and lets one instance (the victim) make a call, such as one run
 * of `--load`. The test's proxy holds back one request of that call. Meanwhile another instance
 * (the rival) makes the same call, and a fault may hit the victim or a server. Then the request is
 * let go, and the user's invariants are checked.
 *
 * A *copy* is an instance of the application, and the *nemesis* injects and heals the faults. A
 * *trap* is the rule in the proxy that holds back a request, and it has *sprung* once that request
 * has come. `step` is the name of the trial in the run's history.
 */

import { aimAtRequests, type SprungTrap } from '../../faults/at-request.ts';
import { checkFault } from '../../faults/catalogue.ts';
import type { AimableFault } from '../../faults/fault.ts';
import { doesWorkOf } from '../../history/call-requests.ts';
import type { CallProfile, CallRequest, DataFault, DataTrial } from '../../model/data.ts';
import { abortedAfter } from '../../model/deadline.ts';
import { InfrastructureError, TooLateError } from '../../model/errors.ts';
import type { FaultSpec } from '../../model/fault-kinds.ts';
import { hasAbility, type TopologyKind } from '../../model/topology.ts';
import type { TrapSpec } from '../../model/trap.ts';
import { RIVAL, type Trial, VICTIM } from '../../model/trial.ts';
import type { TrialRunner, TrialsOptions } from '../../run/nemesis/trial-runner.ts';
import type { SavedData } from '../../testbed/stores.ts';
import { type AppCall, CALL_LIMIT, type Calls } from './calls.ts';
import { COPIES, type DataBed } from './data-bed.ts';
import { failureAmong } from './invariants.ts';
import { Rival } from './rival.ts';

/** The first run has shown that the invariants survive this many calls, one after the other. */
const VERIFIED_CALLS = 3;

type EndFault = () => Promise<void>;
type HeldCall = SprungTrap & { readonly copy: string; readonly call: AppCall };

/**
 * The nemesis could not confirm that a fault took effect, or that it was healed. The history says
 * which.
 */
class UnprovedError extends Error {}

export class DataTrials implements TrialRunner {
  readonly #bed: DataBed;
  readonly #calls: Calls;
  /** What the first run has learned about a call. `first` lists the requests of a usual one. */
  readonly #profile: CallProfile;
  readonly #nemesis: TrialsOptions;
  /** Copies that have yet to open their connections and load their code. */
  readonly #cold = new Set<string>(COPIES);
  #saved: SavedData | undefined;

  constructor(bed: DataBed, calls: Calls, profile: CallProfile, nemesis: TrialsOptions) {
    this.#bed = bed;
    this.#calls = calls;
    this.#profile = profile;
    this.#nemesis = nemesis;
  }

  /** @returns whether the run can go on with its next trial */
  async run(step: string, { data, fault }: Trial): Promise<boolean> {
    const { log } = this.#nemesis;
    if (!data || data.fault === 'learn') throw new Error(`${step} is no trial of the data`);
    const trial = {
      ...data,
      fault: data.fault,
      spec: typeof fault === 'object' ? fault : undefined,
    };
    try {
      await this.#prepare(step);
      // `at` is the request to hold back.
      const hasCome = await (data.at
        ? this.#race(step, trial, data.at)
        : this.#betweenCalls(step, trial));
      log.milestone(
        step,
        hasCome ? 'settled' : 'missed',
        hasCome ? 'the calls have ended' : `the call sent no ${data.at?.shape}`,
      );
      return true;
    } catch (error) {
      if (error instanceof TooLateError) log.milestone(step, 'stuck', error.message);
      else if (!(error instanceof UnprovedError)) throw error;
      return false;
    }
  }

  /**
   * Warms the instances up with a call each, and restores the data. Both are skipped if the data
   * cannot be restored, or if the run has the setting `cold`. Such a run has only one trial, which
   * meets the instances and the data as they start.
   */
  async #prepare(step: string): Promise<void> {
    await Promise.all(COPIES.map((copy) => this.#calls.caller.ready(copy)));
    if (!this.#profile.restores) return;
    this.#saved ??= await this.#bed.stores.save();
    if (this.#nemesis.settings.cold) return;
    for (const copy of this.#cold) {
      await this.#restore();
      const warmUp = await this.#calls.make(step, copy);
      // The first call after a restart of a server may meet a dead connection.
      if (!this.#hasMadeUsualWrites(warmUp)) await this.#calls.make(step, copy);
    }
    this.#cold.clear();
    await this.#restore();
  }

  #hasMadeUsualWrites(call: AppCall): boolean {
    return doesWorkOf(this.#profile.first, call.signatures());
  }

  async #restore(): Promise<void> {
    if (!this.#saved) throw new InfrastructureError('the data of --setup could not be saved');
    await this.#saved.restore();
  }

  async #inject(step: string, fault: FaultSpec | AimableFault): Promise<void> {
    // A fault with `aim` is ready to inject. A spec must first be looked up in the catalogue.
    const aimable = 'aim' in fault ? (fault as AimableFault) : checkFault(fault);
    if (!(await this.#nemesis.inject(step, aimable))) throw new UnprovedError();
  }

  async #heal(step: string): Promise<void> {
    if (!(await this.#nemesis.heal(step))) throw new UnprovedError();
  }

  /** A failover loses the lock only if the replicas have not received it. */
  async #cutReplicationForFailover(step: string, { fault }: Planned): Promise<void> {
    if (
      fault === 'failover' &&
      hasAbility(this.#nemesis.begin.topology as TopologyKind, 'replication')
    ) {
      await this.#inject(`${step}-cut`, { kind: 'cut-replication' });
    }
  }

  /**
   * Injects the trial's fault, if it has one beside the held request. Returns the function that
   * heals it.
   */
  async #strike(step: string, { fault, spec }: Planned, victim: string): Promise<EndFault> {
    if (!spec) return async () => {};
    const name = `${step}-${fault}`;
    // The spec names the first instance, but the held request may have come from the other one.
    await this.#inject(name, 'contender' in spec ? { ...spec, contender: victim } : spec);
    // A restart is a kill of the servers that is healed at once.
    if (fault === 'restart') await this.#heal(name);
    if (fault === 'kill') this.#cold.add(victim);
    if (fault === 'restart') {
      for (const copy of COPIES) this.#cold.add(copy);
    }
    return () => this.#heal(name);
  }

  /**
   * A control: the fault comes between calls that do not overlap. That shows whether it destroys
   * data by itself.
   */
  async #betweenCalls(step: string, trial: Planned): Promise<true> {
    await this.#cutReplicationForFailover(step, trial);
    await this.#calls.make(step, VICTIM);
    const endFault = await this.#strike(step, trial, VICTIM);
    for (const copy of [RIVAL, RIVAL]) await this.#calls.make(step, copy);
    await endFault();
    await this.#bed.invariants.verify(step, 'control');
    return true;
  }

  /**
   * Begins a call, and holds back its request `at`. Undefined if that request does not come.
   * `scope` says whether the rest of its connection waits with it, or all traffic of its instance
   * (`machine`).
   */
  async #hold(
    step: string,
    at: CallRequest,
    scope: TrapSpec['scope'],
  ): Promise<HeldCall | undefined> {
    // If work goes on after the reply, as with a queue, either instance may send the request.
    const copies = this.#profile.isAsync ? COPIES : [VICTIM];
    const traps = await Promise.all(
      copies.map(async (copy) => ({ copy, trap: await this.#bed.setTrap(copy, at, scope) })),
    );
    const sprung: (SprungTrap & { readonly copy: string })[] = [];
    for (const one of traps) {
      void one.trap.sprung.then((request) => request && sprung.push({ ...one, request }));
    }
    const call = await this.#calls.begin(step, VICTIM);
    await this.#bed.until(() => sprung.length > 0 || call.isOver(), CALL_LIMIT);
    const [held] = sprung;
    const unusedTraps = traps.filter(({ trap }) => trap !== held?.trap);
    await Promise.all(unusedTraps.map(({ trap }) => trap.lift()));
    if (!held) {
      await this.#calls.finish(call);
      return undefined;
    }
    // The request is held already. Making a fault of it records that, and lets `#heal` release it.
    const aimed = aimAtRequests('late-request', [held], {
      contender: held.copy,
      scope,
      nodes: [at.node],
    });
    await this.#inject(step, { kind: 'late-request', aim: async () => aimed });
    return { ...held, call };
  }

  /**
   * Kills the victim, so that its held request never arrives. The victim starts again at once, as
   * under a supervisor, and the rival's call is the client's retry.
   */
  async #kill(
    step: string,
    trial: Planned,
    { copy, call, trap }: HeldCall,
    rival: Rival,
  ): Promise<EndFault> {
    const restart = await this.#strike(step, trial, copy);
    call.abandon();
    await trap.close();
    await this.#calls.caller.forget(copy);
    await Promise.all([
      restart(),
      rival.tryOnce().then(() => rival.keepTrying(trial.patience ?? 0)),
    ]);
    return async () => {};
  }

  /** The rival's first try shows whether anything keeps it out. The fault comes after that. */
  async #keepHeld(step: string, trial: Planned, held: HeldCall, rival: Rival): Promise<EndFault> {
    await rival.tryOnce();
    const endFault = await this.#strike(step, trial, held.copy);
    // The server at which the rival was kept out, if any.
    const { barrier } = rival.facts;
    // A `cut` holds back all traffic of the victim. A lock without a lease ends only when its
    // server gives up the connection, so we close the victim's connections to that server. The
    // connection with the held request is spared.
    if (trial.fault === 'cut' && this.#profile.lease === undefined && barrier !== undefined) {
      const closing = aimAtRequests('close-before', [held], {
        contender: held.copy,
        scope: 'machine',
        nodes: [barrier],
      });
      await this.#inject(`${step}-close`, {
        kind: 'close-before',
        aim: async () => ({ ...closing, words: `close the other connections of ${held.copy}` }),
      });
      this.#cold.add(held.copy);
    }
    // `patience` is how long the rival goes on trying. A plain race has none.
    if (trial.patience !== undefined) await rival.keepTrying(trial.patience);
    return endFault;
  }

  /** @returns whether the request came */
  async #race(step: string, trial: Planned, at: CallRequest): Promise<boolean> {
    const bed = this.#bed;
    const calls = this.#calls;
    const { fault } = trial;
    await this.#cutReplicationForFailover(step, trial);
    const held = await this.#hold(step, at, fault === 'cut' ? 'machine' : 'connection');
    if (!held) return false;
    const { copy: victim, call, request } = held;
    const rivalName = victim === VICTIM ? RIVAL : VICTIM;
    const rival = new Rival(bed, this.#profile, () => calls.begin(step, rivalName, victim));

    const endFault = await (fault === 'kill'
      ? this.#kill(step, trial, held, rival)
      : this.#keepHeld(step, trial, held, rival));
    const releasedAt = bed.now;
    // This lets the held request go, and ends the closing of connections if there was any.
    for (const part of [step, `${step}-close`]) await this.#heal(part);
    // A paused victim must run again to finish its call. Other faults last until the calls are
    // over.
    if (fault === 'pause') await endFault();
    const recordRace = (isComplete: boolean): void =>
      bed.write({
        type: 'race',
        step,
        fault,
        request: request.id,
        rival: rivalName,
        from: call.from,
        releasedAt,
        ...rival.facts,
        isComplete,
      });
    await calls.finish(call, ...rival.calls).catch((error: unknown) => {
      // A rival may wait for ever behind the lock of a dead victim. The data cannot be checked
      // then, but the trial has still seen that the rival was kept out.
      if (error instanceof TooLateError) recordRace(false);
      throw error;
    });
    await endFault();
    await Promise.all(COPIES.map((copy) => calls.caller.ready(copy)));
    recordRace(fault !== 'kill' && this.#hasMadeUsualWrites(call));
    await this.#verify(step, fault, 1 + rival.calls.length);
    return true;
  }

  async #verify(step: string, fault: DataFault, callsMade: number): Promise<void> {
    const { invariants } = this.#bed;
    const { isAsync, background, loop, lags } = this.#profile;
    // A false invariant usually gets the time of `--settle` to come true. After a plain race that
    // is needless, unless the application works after its reply, updates late, or has background
    // work. A `cold` run, such as the one that confirms a bug, always gets the full time.
    const cannotMend =
      fault === 'race' &&
      !this.#nemesis.settings.cold &&
      !isAsync &&
      !lags &&
      background.length === 0;
    // An application that works in a loop stands still between calls. It can mend its data only if
    // we let it do more rounds.
    const settleTime = abortedAfter(invariants.settle);
    while (loop && !cannotMend && !settleTime.aborted && failureAmong(await invariants.ask())) {
      for (const copy of COPIES) await this.#calls.make(step, copy);
    }
    const patience = cannotMend || loop ? 0 : invariants.settle;
    const failure = await invariants.verify(step, 'trial', patience);
    if (failure?.result !== 'broken') return;

    // The rival's retries may have added up to more calls than the first run has verified. So as
    // many calls are made one after the other. If that breaks an invariant too, the trial proves
    // nothing.
    if (callsMade <= VERIFIED_CALLS || !this.#saved || fault === 'failover') return;
    await this.#restore();
    for (let made = 0; made < callsMade; made += 1) {
      await this.#calls.make(step, made === 0 ? VICTIM : RIVAL);
    }
    await invariants.verify(step, 'control');
  }
}

/** `spec`: the fault of the catalogue that comes while the request is held. */
type Planned = DataTrial & { readonly fault: DataFault; readonly spec: FaultSpec | undefined };
