/**
 * Gets a run ready for each round: it warms the instances, restores the data of `--setup`, and lets
 * the two sides prepare.
 */

import { withoutBackground } from '../../../history/background.ts';
import { targetOf } from '../../../history/call-effects.ts';
import { doesWorkOf, hasSucceeded, useOf } from '../../../history/call-queries.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { interleavingOf } from '../../../judge/data/interleaving.ts';
import { ONLY_PAIR } from '../../../model/app-request.ts';
import {
  type CallProfile,
  profilesIn,
  profilesOfTrial,
  type RaceLine,
} from '../../../model/data.ts';
import type { ReadChanges } from '../../../model/table-changes.ts';
import type { Nanos } from '../../../model/time.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import { WEB_INSTANCES } from '../../../model/workers.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import type { SavedData } from '../../../testbed/stores.ts';
import type { Calls } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import type { PreparedState, Restoring } from '../calls/prepared-state.ts';
import { restoreData } from '../calls/restore-data.ts';
import { HOMES } from '../clients/clients.ts';
import { PreparationError } from '../clients/preparation.ts';
import type { Learned } from '../learn/learn-calls.ts';
import { type RaceTrace, traceOf } from '../races/trace.ts';
import type { Recordings } from '../recording/recordings.ts';
import { Lifetimes } from '../serial/lifetimes.ts';
import type { SerialChecks } from '../serial/serial-checks.ts';
import { plannedCallsOf } from './interpreter.ts';
import { lateWriteWarning } from './late-writes.ts';
import { Preparations, type RoundStart } from './preparations.ts';
import { RecordedRounds } from './recorded-rounds.ts';
import { Round, type RoundContext, type RoundTrial, UnprovedError } from './round.ts';
import type { Script } from './script.ts';

export interface SharedByRuns {
  /** Undefined in a run that only plays a serial order for another run. */
  readonly serialChecks?: SerialChecks | undefined;
  /** Undefined unless the test records a client. */
  readonly recordings?: Recordings | undefined;
}

/** One warm-up serves all variants of a recorded route that write the same tables. */
const workOf = ({ recorded }: CallProfile, index: number): string =>
  recorded ? `${recorded.request.route} ${recorded.writes}` : `${index}`;

export class RoundStarter {
  /** The data is never restored, and no instance is warmed up. The run plays only one trial. */
  readonly isCold: boolean;
  /** The tables and keys that were written while no call was under way. */
  readonly writtenLate = new Set<string>();
  /** Undefined unless the requests are recorded. */
  readonly recorded: RecordedRounds | undefined;
  readonly #bed: DataBed;
  readonly calls: Calls;
  #profile: CallProfile;
  readonly #nemesis: TrialsOptions;
  /**
   * For each instance, the requests that it has handled. An entry is stale once its `life` differs
   * from what `#lifeOf` gives.
   */
  readonly #warm = new Map<string, { readonly life: number; readonly requests: Set<string> }>();
  #saved: SavedData | undefined;
  readonly #knownStates: readonly PreparedState[];
  readonly #lifetimes: Lifetimes;
  #preparations: Preparations | undefined;
  #fingerprint: string | undefined;
  /** Lists the rows that have changed since the data was that of `--setup`. */
  #readSinceSetup: ReadChanges | undefined;
  #traceContext: Pick<RaceTrace, 'run' | 'indirectNames'> | undefined;
  /**
   * When the last round's calls ended. `TrialPlayer` sets it, except after a fault, when late
   * writes are no surprise.
   */
  idleSince: Nanos | undefined;
  /** Counts the rounds of all trials, to give their faults unique names. */
  #rounds = 0;

  /** `learned.saved` is set if this run has learned the profile, and so has warm instances. */
  constructor(
    bed: DataBed,
    calls: Calls,
    { profile, saved, states = [] }: Learned,
    nemesis: TrialsOptions,
    { serialChecks, recordings }: SharedByRuns,
  ) {
    this.#bed = bed;
    this.calls = calls;
    this.#profile = profile;
    this.#nemesis = nemesis;
    this.#saved = saved;
    this.#knownStates = states;
    this.#lifetimes = serialChecks?.lifetimes ?? new Lifetimes();
    this.recorded = recordings && new RecordedRounds({ bed, calls, profile, recordings });
    const profiles = profilesIn(profile);
    // A recorded request works only on restored data.
    this.isCold =
      !recordings && (nemesis.settings.cold === true || !profiles.some(({ restores }) => restores));
    const warmedByLearning = saved && !profile.loop ? WEB_INSTANCES : [];
    for (const instance of warmedByLearning) {
      this.#warm.set(instance, {
        life: this.#lifeOf(instance),
        requests: new Set(profiles.map(workOf)),
      });
    }
  }

  /** Goes on with the further requests and pairs of a recording. The instances stay warm. */
  adopt(profile: CallProfile): void {
    this.#profile = profile;
    this.recorded?.adopt(profile);
    this.calls.rhythms.push(...profilesIn(profile).slice(this.calls.rhythms.length));
    // The search for those pairs may have used this run, and its writes were no late ones.
    this.idleSince = undefined;
  }

  /**
   * How often this web instance and the workers have ended. A restarted worker makes web count as
   * cold, since only the jobs of new calls can warm it.
   */
  #lifeOf(instance: string): number {
    return [instance, ...this.#bed.workers].reduce(
      (sum, member) => sum + this.#bed.lifeOf(member),
      0,
    );
  }

  async #awaitInstances(): Promise<void> {
    await Promise.all(this.#bed.instances.map((instance) => this.calls.caller.ready(instance)));
  }

  async #restoring(): Promise<Restoring> {
    this.#saved ??= await this.#bed.stores.save();
    const { remembered = [] } = this.#profile;
    return { bed: this.#bed, calls: this.calls, saved: this.#saved, remembered };
  }

  async #prepare(start: RoundStart): Promise<void> {
    if (this.recorded) return void (await this.recorded.start(start.pair));
    this.#preparations ??= new Preparations(
      await this.#restoring(),
      this.#profile,
      this.#knownStates,
      this.#lifetimes,
    );
    await this.#preparations.start(start);
  }

  /** Makes the clients of the next round prepare, although a prepared state would do. */
  renew(): void {
    this.#preparations?.renew();
  }

  /**
   * Equal for runs whose rounds begin with the same data. Undefined if this run is cold. The first
   * call restores the data, and begins to watch its rows.
   */
  async fingerprint(): Promise<string | undefined> {
    if (this.isCold || this.#fingerprint !== undefined) return this.#fingerprint;
    await this.#awaitInstances();
    const { saved, remembered } = await this.#restoring();
    await restoreData(this.#bed, saved, remembered);
    this.#fingerprint = await this.#bed.stores.fingerprint();
    this.#readSinceSetup = await this.#bed.comparedData.watchRows();
    return this.#fingerprint;
  }

  async #warmUp(step: string, instance: string, index: number): Promise<void> {
    const calls = this.calls;
    const known = this.#warm.get(instance);
    const requests = known?.life === this.#lifeOf(instance) ? known.requests : new Set<string>();
    const profile = profilesIn(this.#profile)[index] ?? this.#profile;
    const work = workOf(profile, index);
    if (requests.has(work)) return;

    const makeWarmUpCall = async (): Promise<WarmUp> => {
      await this.#prepare({
        step,
        pair: [index, index],
        homes: { 1: instance, 2: instance },
        waitsFor: 0,
      });
      const call = await calls.make(step, instance);
      if (doesWorkOf(profile.first, call.signatures())) return 'worked';
      return call.returned()?.reply.outcome === 'unknown' ? 'failed' : 'differed';
    };
    // The first call after a restart of a server may meet a dead connection.
    if ((await makeWarmUpCall().catch(failedIfUnprepared)) !== 'worked') {
      this.renew();
      const isBroken = (await makeWarmUpCall()) === 'failed' && this.#bed.run.faults.all.length > 0;
      // A trial would pass just because this instance takes no part, so it needs fresh servers.
      if (isBroken) {
        throw new UnprovedError(
          `${this.#bed.nameOf(instance)} still failed after an earlier fault`,
        );
      }
    }
    // The instance's life is read again, since a program may end after each round of its loop.
    this.#warm.set(instance, { life: this.#lifeOf(instance), requests: requests.add(work) });
  }

  /**
   * Warns of writes that came between two rounds. Work that begins after `--settle` does not count
   * as part of its call, so no trial holds it back.
   */
  #noticeLateWrites(): void {
    const bed = this.#bed;
    if (this.idleSince === undefined || this.#profile.loop) return;
    const idleUntil = this.calls.firstBusyAfter(this.idleSince);
    const queries = withoutBackground(
      bed.queriesOf(bed.instances, this.idleSince).filter(({ at }) => at < idleUntil),
      this.#profile,
    );
    // Idle workers take a lock now and then, as Celery's do to look for overdue jobs.
    const isLockOfWorker = ({ by, traits }: Exchange): boolean =>
      bed.workers.includes(by) && traits.takesLock === 'key';
    const writes = queries.filter(
      (query) => useOf(query) === 'write' && hasSucceeded(query) && !isLockOfWorker(query),
    );
    this.idleSince = undefined;
    for (const write of writes) {
      const target = keyFamilyOf(write) || (targetOf(write) ?? 'its data');
      this.writtenLate.add(target);
      bed.warn(lateWriteWarning(target));
    }
  }

  async #watchData({ fault }: RoundTrial): Promise<RoundContext['readData']> {
    const { comparedData } = this.#bed;
    const prepared = (this.calls.hasPreparation && (await this.#readSinceSetup?.())) || [];
    const readChanges = await comparedData.watch();
    const needsKeys = fault === 'race' || comparedData.comparesKeysAfterFaults;
    const readKeys = needsKeys ? await comparedData.watchKeys() : undefined;
    return async () => ({ changes: await readChanges(), keys: await readKeys?.(), prepared });
  }

  /** @throws PreparationError, StateError, StoreError, TooLateError */
  async start(step: string, script: Script, trial: RoundTrial): Promise<Round> {
    const bed = this.#bed;
    const { pair = ONLY_PAIR } = trial;
    await this.#awaitInstances();
    // A side prepares at the instance that gets its first call.
    const firstCalls = plannedCallsOf(script).map(({ side, instance }) => [side, instance]);
    const homes = { ...HOMES, ...Object.fromEntries(firstCalls.toReversed()) };
    if (this.isCold) {
      if (bed.options.verifySerial) this.#readSinceSetup = await bed.comparedData.watchRows();
      await this.calls.prepare(pair, homes);
    } else {
      for (const instance of WEB_INSTANCES) {
        for (const index of pair) await this.#warmUp(step, instance, index);
      }
      const waitsFor = script.reduce((sum, next) => sum + ('for' in next ? next.for : 0), 0);
      await this.#prepare({ step, pair, homes, waitsFor });
    }
    this.#noticeLateWrites();
    const { held: profile, rival: rivalProfile } = profilesOfTrial(this.#profile, trial);
    this.#traceContext ??= { run: Symbol(), indirectNames: await bed.stores.indirectNames() };
    const traceContext = this.#traceContext;
    const context = {
      bed,
      calls: this.calls,
      profile,
      rivalProfile,
      nemesis: this.#nemesis,
      readData: bed.options.verifySerial ? await this.#watchData(trial) : undefined,
      storedBefore: trial.jobDeadline === undefined ? undefined : await bed.stores.parts(),
      readWorkCalls: bed.workCalls.watch(),
      traceOf: (race: RaceLine) =>
        traceOf(
          interleavingOf({ ...race, at: bed.now }, bed.run, this.#profile),
          race.releasedAt,
          traceContext,
        ),
      onDisturbed: (instance: string): void =>
        bed.workerOf(instance) ? this.#warm.clear() : void this.#warm.delete(instance),
    };
    this.#rounds += 1;
    return new Round(context, step, `${step}-${this.#rounds}`, trial);
  }
}

/** A call that `differed` has got its reply, but has not made its usual writes. */
type WarmUp = 'worked' | 'differed' | 'failed';

/** For `catch`: any error but that of a preparation is thrown on. */
const failedIfUnprepared = (error: unknown): WarmUp => {
  if (error instanceof PreparationError) return 'failed';
  throw error;
};
