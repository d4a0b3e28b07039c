/**
 * Gets a run ready for each round: it warms the instances, restores the data of `--setup`, and lets
 * the two sides prepare.
 */

import { interleavingOf } from '../../../../judge/data/interleaving.ts';
import { ONLY_PAIR } from '../../../../model/app-request.ts';
import { profilesIn, profilesOfTrial } from '../../../../model/call-profile.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { ReadChanges } from '../../../../model/table-changes.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import type { TrialsOptions } from '../../../../run/nemesis/trial-runner.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { Recordings } from '../../learn/recording/recordings.ts';
import { updatesKey } from '../../learn/requests/guarded-writes.ts';
import type { Learned } from '../../learn/requests/learn-calls.ts';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { PreparedState, Restoring } from '../../service/calls/prepared-state.ts';
import { restoreData } from '../../service/calls/restore-data.ts';
import { HOMES } from '../../service/clients/clients.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';
import { plannedCallsOf } from './interpreter.ts';
import { LateWrites } from './late-writes.ts';
import type { Lifetimes } from './lifetimes.ts';
import { Preparations, type RoundStart } from './preparations.ts';
import { RecordedRounds } from './recorded-rounds.ts';
import { ReplayChecks } from './replay-checks.ts';
import { Round, type RoundContext, type RoundTrial } from './round.ts';
import { ServerRepair } from './server-repair.ts';
import type { Script } from './steps.ts';
import { type RaceTrace, traceOf } from './trace.ts';
import { varyTokens } from './vary-tokens.ts';
import { WarmInstances } from './warm-instances.ts';

export interface SharedByRounds {
  /** Undefined in a run that only plays a serial order for another run. */
  readonly serialChecks?: { readonly lifetimes: Lifetimes } | undefined;
  /** Undefined unless the test records a client. */
  readonly recordings?: Recordings | undefined;
}

export class RoundStarter {
  /** The data is never restored, and no instance is warmed up. The run plays only one trial. */
  readonly isCold: boolean;
  readonly lateWrites: LateWrites;
  readonly repair: ServerRepair;
  /** Undefined unless the requests are recorded. */
  readonly recorded: RecordedRounds | undefined;
  /** Undefined unless the requests are recorded. */
  readonly replayChecks: ReplayChecks | undefined;
  readonly #bed: DataBed;
  readonly #calls: Calls;
  #profile: CallProfile;
  readonly #nemesis: TrialsOptions;
  readonly #warmInstances: WarmInstances;
  #saved: SavedData | undefined;
  readonly #knownStates: readonly PreparedState[];
  readonly #lifetimes: Lifetimes;
  #preparations: Preparations | undefined;
  #fingerprint: string | undefined;
  /** Lists the rows that have changed since the data was that of `--setup`. */
  #readSinceSetup: ReadChanges | undefined;
  #traceContext: Pick<RaceTrace, 'run' | 'indirectNames'> | undefined;
  /** Counts the rounds of all trials, to give their faults unique names. */
  #rounds = 0;

  /** `learned.saved` is set if this run has learned the profile, and so has warm instances. */
  constructor(
    bed: DataBed,
    calls: Calls,
    { profile, saved, states = [] }: Learned,
    nemesis: TrialsOptions,
    { serialChecks, recordings }: SharedByRounds,
  ) {
    this.#bed = bed;
    this.#calls = calls;
    this.#profile = profile;
    this.#nemesis = nemesis;
    this.repair = new ServerRepair(bed, nemesis);
    this.#saved = saved;
    this.#knownStates = states;
    this.#lifetimes = serialChecks?.lifetimes ?? new Map();
    if (recordings) {
      this.recorded = new RecordedRounds({ bed, calls, profile, recordings });
      this.replayChecks = new ReplayChecks(this.recorded);
    }
    const profiles = profilesIn(profile);
    // A recorded request works only on restored data.
    this.isCold =
      !recordings && (nemesis.settings.cold === true || !profiles.some(({ restores }) => restores));
    this.lateWrites = new LateWrites(bed, calls);
    this.#warmInstances = new WarmInstances(bed, calls, {
      start: (start) => this.#prepare(start),
      renew: () => this.renew(),
    });
    const isWarmedByLearning = saved && !profile.loop;
    if (isWarmedByLearning) this.#warmInstances.assumeWarm(profile);
  }

  /** Goes on with the further requests and pairs of a recording. The instances stay warm. */
  adopt(profile: CallProfile): void {
    this.#profile = profile;
    this.recorded?.adopt(profile);
    this.#calls.rhythms.push(...profilesIn(profile).slice(this.#calls.rhythms.length));
    // The search for those pairs may have used this run, and its writes were no late ones.
    this.lateWrites.stopWatching();
  }

  async #restoring(): Promise<Restoring> {
    this.#saved ??= await this.#bed.stores.save();
    const { remembered = [] } = this.#profile;
    return { bed: this.#bed, calls: this.#calls, saved: this.#saved, remembered };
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
    await this.#calls.awaitInstances();
    const { saved, remembered } = await this.#restoring();
    await restoreData(this.#bed, saved, remembered);
    this.#fingerprint = await this.#bed.stores.fingerprint();
    this.#readSinceSetup = await this.#bed.comparedData.watchRows();
    return this.#fingerprint;
  }

  async #watchData(trial: RoundTrial): Promise<RoundContext['readData']> {
    const { fault } = trial;
    const { comparedData } = this.#bed;
    const prepared = (this.#calls.hasPreparation && (await this.#readSinceSetup?.())) || [];
    const readChanges = await comparedData.watch();
    const { held, rival } = profilesOfTrial(this.#profile, trial);
    const mayLoseUpdate = [held, rival].some((one) =>
      one.requests.some((place) => updatesKey(place, one)),
    );
    const needsKeys =
      fault === 'race' ||
      fault === LOST_WRITE ||
      comparedData.comparesKeysAfterFault(mayLoseUpdate);
    const readKeys = needsKeys ? await comparedData.watchKeys() : undefined;
    return async () => ({ changes: await readChanges(), keys: await readKeys?.(), prepared });
  }

  /** @throws PreparationError, StateError, StoreError, TooLateError */
  async start(step: string, script: Script, trial: RoundTrial): Promise<Round> {
    const bed = this.#bed;
    const { pair = ONLY_PAIR } = trial;
    await this.repair.ensureWhole();
    await this.#calls.awaitInstances();
    // A side prepares at the instance that gets its first call.
    const firstCalls = plannedCallsOf(script).map(({ side, instance }) => [side, instance]);
    const homes = { ...HOMES, ...Object.fromEntries(firstCalls.toReversed()) };
    if (this.isCold) {
      if (this.#rounds === 0) await varyTokens(bed.testbed.cluster);
      if (bed.options.verifySerial) this.#readSinceSetup = await bed.comparedData.watchRows();
      await this.#calls.prepare(pair, homes);
    } else {
      for (const instance of WEB_INSTANCES) {
        for (const index of pair) {
          await this.#warmInstances.warmUp({ step, instance, index }, this.#profile);
        }
      }
      const waitsFor = script.reduce((sum, next) => sum + ('for' in next ? next.for : 0), 0);
      await this.#prepare({ step, pair, homes, waitsFor });
    }
    this.lateWrites.report(this.#profile);
    return await this.#buildRound(step, trial);
  }

  /** Like `start`, but the data also has the work of an earlier request, as that of production has. */
  async startAfter(
    call: PlannedCall,
    step: string,
    script: Script,
    trial: RoundTrial,
  ): Promise<Round> {
    const earlier = await this.start(step, script, trial);
    earlier.made.push(await this.#calls.begin(step, call, { followUp: 'new' }));
    await earlier.finish();
    return await this.#buildRound(step, trial);
  }

  async #buildRound(step: string, trial: RoundTrial): Promise<Round> {
    const bed = this.#bed;
    const { held: profile, rival: rivalProfile } = profilesOfTrial(this.#profile, trial);
    this.#traceContext ??= { run: Symbol(), indirectNames: await bed.stores.indirectNames() };
    const traceContext = this.#traceContext;
    const context = {
      bed,
      calls: this.#calls,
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
      onDisturbed: (instance: string): void => this.#warmInstances.markCold(instance),
    };
    this.#rounds += 1;
    return new Round(context, step, `${step}-${this.#rounds}`, trial);
  }
}
