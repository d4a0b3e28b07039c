/**
 * The sweep of the data. Races come first, and show where a rival is kept out. A kill there
 * measures how long that lasts. The other faults then hold each such request for longer. A broken
 * invariant is confirmed on fresh servers.
 */

import { WORK_LIMIT } from '../../model/application.ts';
import {
  type CallProfile,
  type CallRequest,
  DATA_FAULT_NAMES,
  DATA_FAULTS,
  type DataFault,
  isServerFault,
  RACE_FIRST,
} from '../../model/data.ts';
import type { Breach } from '../../model/duty.ts';
import type { FaultSpec } from '../../model/fault-kinds.ts';
import { plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import type { DataFacts, DataFaultFacts } from '../../model/test-facts.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { topologiesLike } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Batch } from '../../search/batch.ts';
import { Repeats } from '../../search/repeats.ts';
import { runBatches } from '../../search/run-batches.ts';
import type { StoryRun, StoryRunner } from '../../search/story-runner.ts';
import { TrialQueue } from '../../search/trial-queue.ts';
import { claimUntilFind } from '../../search/until-find.ts';
import { Slots } from '../../testbed/slots.ts';
import type { RunFindings } from '../lock/hunt/cause.ts';
import type { PlannedTrial } from '../lock/sweep/plan-trials.ts';
import { isInShard, type SweepOptions } from '../lock/sweep/sweep.ts';
import { type CaseOutcome, outcomesIn } from './case-outcomes.ts';
import type { DataService } from './data-service.ts';
import {
  casesAt,
  controlOf,
  type DataCase,
  faultFor,
  storyOfCases,
  type Terrain,
} from './plan-data.ts';

const LATER_FAULTS = DATA_FAULT_NAMES.filter((fault) => fault !== 'race');
const CONFIRMATIONS = 2;
/**
 * The longest wait for a dead holder's lock, unless a server shows its lease or `--ttl` states it.
 */
const TAKEOVER_LIMIT: Millis = 35_000;
const RIVAL_DELAY: Millis = 1_500;

/** A request at which the rival of a race was kept out. */
interface GuardedRequest {
  readonly at: CallRequest;
  readonly foundDone: true | undefined;
}

export interface DataSweepOptions
  extends Pick<SweepOptions, 'admit' | 'signal' | 'seed' | 'shard' | 'doing' | 'onInternalError'> {
  readonly service: DataService;
  readonly runner: StoryRunner;
  readonly ignored: readonly string[];
  readonly calls: CallProfile;
  /** The run that has learned the calls. */
  readonly preflight: RunResult;
  readonly onFind: (result: RunResult, name: string) => void;
}

/** A fault of the tap needs only one server, and so does a restart. */
export const topologyOfCases = (
  cases: readonly PlannedTrial[],
  { on }: DataService,
): TopologyKind =>
  topologiesLike(on).at(
    cases.some(({ trial }) => trial.data?.fault === 'failover') ? 0 : -1,
  ) as TopologyKind;

/** The copies take about as long as the servers with their setup. */
const startTimeOf = ({ phases: [start] }: RunResult): Millis => 2 * (start?.took ?? 0);

const hasBrokenData = ({ checks }: RunFindings): boolean =>
  checks.some(({ findings }) => findings.some(({ check, breach }) => check === 'data' && breach));

export class DataSweep {
  readonly #options: DataSweepOptions;
  readonly #service: DataService;
  readonly #planned = new Map<DataFault, readonly DataCase[] | string>();
  readonly #outcomes = new Map<string, CaseOutcome>();
  /** The faults that have broken the data. Their remaining trials could add nothing. */
  readonly #broken = new Set<string>();
  /** The names of the bugs that have their proof. */
  readonly #confirmed = new Set<string>();
  /** One find is confirmed at a time, since the next is often the same. */
  readonly #confirming = new Slots(1);
  #doubt: string | undefined;
  #claimKeptFor: Millis | undefined;
  #runs = 0;
  /** The quickest so far. The preflight may have run a slow setup that later runs are spared. */
  #startTime: Millis;

  constructor(options: DataSweepOptions) {
    this.#options = options;
    this.#startTime = startTimeOf(options.preflight);
    this.#service = options.service;
  }

  get facts(): DataFacts {
    const factsOf = (fault: DataFault): DataFaultFacts => {
      const cases = this.#planned.get(fault);
      if (typeof cases === 'string') return { trials: 0, held: 0, skipped: cases };
      const results = cases
        ?.filter(this.#isMine)
        .map(({ name }) => this.#outcomes.get(name)?.result) ?? ['open'];
      return {
        trials: results.length,
        held: results.filter((result) => result === 'holds').length,
        ...(this.#broken.has(fault) && { isBroken: true }),
      };
    };
    const faults = Object.fromEntries(DATA_FAULT_NAMES.map((fault) => [fault, factsOf(fault)]));
    return {
      requests: this.#options.calls.requests.length,
      faults,
      ...(this.#doubt !== undefined && { doubt: this.#doubt }),
      ...(this.#claimKeptFor !== undefined && { claimKeptFor: this.#claimKeptFor }),
    };
  }

  /** A race needs no fault, so most other trials wait until it is fixed or ignored. */
  get hasRace(): boolean {
    return this.#confirmed.has('data:race') && !this.#options.ignored.includes('data:race');
  }

  /** A server shows the lease, and `--ttl` has not agreed to wait for so long. */
  get isLeaseTooLong(): boolean {
    return (this.#options.calls.lease ?? 0) > Math.max(WORK_LIMIT, 2 * this.#service.ttl);
  }

  /** Whether something has kept a rival out in a race. */
  get hasBarrier(): boolean {
    return [...this.#outcomes.values()].some(({ race }) => race?.barrier !== undefined);
  }

  /** Every part of `--shard` needs all races for its plan. */
  async race(): Promise<void> {
    const { calls } = this.#options;
    const cases = casesAt('race', calls.requests, calls);
    this.#planned.set('race', cases);
    await this.#tryAll(cases);
  }

  /**
   * Call it after the races.
   * @returns the questions that its trials ask
   */
  async planFaults(): Promise<QuestionId[]> {
    const { calls, signal } = this.#options;
    const sound = casesAt('race', calls.requests, calls).flatMap(
      ({
        name,
        trial: {
          data: { at },
        },
      }) => {
        const { result, race } = this.#outcomes.get(name) ?? {};
        return result === 'holds' && at
          ? { at, barrier: race?.barrier, foundDone: race?.foundDone }
          : [];
      },
    );
    const guarded = sound.filter(({ barrier }) => barrier !== undefined);
    const terrain = {
      service: this.#service,
      fewestServers: topologyOfCases([], this.#service),
      calls,
      barriers: guarded.flatMap(({ barrier }) => barrier ?? []),
    };
    const lease = await this.#leaseAt(guarded, terrain);
    signal.throwIfAborted();
    const plan = (fault: DataFault): readonly DataCase[] | string => {
      const spec = faultFor(fault, terrain);
      // Where no rival is kept out, a longer hold shows only what the holder's own timeouts do.
      const places =
        fault === 'kill'
          ? calls.requests.map((at) => ({ at }))
          : guarded.length > 0 || this.hasRace
            ? guarded
            : sound.slice(0, 2);
      if (places.length === 0 || (this.hasRace && fault !== 'pause' && fault !== 'kill')) {
        return this.hasRace ? RACE_FIRST : 'the test of two calls at once gave no answer';
      }
      if (typeof spec === 'string') return spec;
      if (lease === undefined && !isServerFault(fault) && fault !== 'kill') {
        return 'its lock outlasts the wait for a takeover. Use a shorter lease, or state it with --ttl';
      }
      const patience = Math.round(1.25 * (lease ?? 0) + RIVAL_DELAY + 2 * calls.gap);
      return casesAt(
        fault,
        places.map(({ at }) => at),
        calls,
        { spec, patience },
      );
    };
    for (const fault of LATER_FAULTS) this.#planned.set(fault, plan(fault));
    // Sound data says nothing of a lock that stays with a dead holder.
    const answering = LATER_FAULTS.filter(
      (fault) =>
        typeof this.#planned.get(fault) !== 'string' && (fault !== 'kill' || lease !== undefined),
    );
    return answering.flatMap((fault) => DATA_FAULTS[fault]);
  }

  async injectFaults(): Promise<void> {
    const cases = LATER_FAULTS.map((fault) => this.#planned.get(fault) ?? []).flatMap((planned) =>
      typeof planned === 'string' ? [] : planned,
    );
    await this.#tryAll(cases.filter(this.#isMine));
  }

  readonly #isMine = ({ name }: PlannedTrial): boolean => isInShard(name, this.#options.shard);

  /**
   * How long a dead holder keeps a rival out: 0 if nothing outlives it, and undefined if its lock
   * did not end.
   */
  async #leaseAt(
    guarded: readonly GuardedRequest[],
    terrain: Terrain,
  ): Promise<Millis | undefined> {
    const shown = this.#options.calls.lease;
    if (guarded.length === 0) return Math.min(shown ?? 0, WORK_LIMIT);
    if (this.isLeaseTooLong) return undefined;
    const patience = Math.max(TAKEOVER_LIMIT, 2 * this.#service.ttl);
    const locked = guarded.find(({ foundDone }) => !foundDone);
    // A rival that finds the work done before its last write is facing a claim, which may expire or
    // stay for good.
    const claimed = guarded.find(({ foundDone, at }) => foundDone && at.writes);
    const [ofLock, ofClaim] = await Promise.all([
      shown ?? this.#timeTakeover(locked, patience, terrain),
      this.#timeTakeover(claimed, patience, terrain),
    ]);
    if (ofClaim === undefined) this.#claimKeptFor = patience;
    return ofLock === undefined ? undefined : Math.max(ofLock, ofClaim ?? 0);
  }

  /** Kills the holder there. Undefined if no rival has entered. */
  async #timeTakeover(
    place: GuardedRequest | undefined,
    patience: Millis,
    terrain: Terrain,
  ): Promise<Millis | undefined> {
    if (!place) return 0;
    this.#options.doing("timing the takeover of a dead copy's work");
    const cases = casesAt('kill', [place.at], terrain.calls, {
      spec: faultFor('kill', terrain) as FaultSpec,
      patience,
    });
    const [{ race } = {}] = (await this.#run(cases))?.outcomes ?? [];
    if (race && race.barrier === undefined) return 0;
    return race?.enteredAfter === undefined ? undefined : race.enteredAfter + RIVAL_DELAY / 2;
  }

  async #tryAll(cases: readonly DataCase[]): Promise<void> {
    const { admit, signal, onInternalError, calls, doing } = this.#options;
    const timeOf = ({ trial }: PlannedTrial): Millis =>
      (trial.data?.patience ?? 0) + 2 * calls.gap + RIVAL_DELAY / 3;
    const queue = new TrialQueue<DataCase>(cases, { timeOf, startTime: this.#startTime });
    const onStep = (): void =>
      doing(queue.size > 0 ? plural(queue.size, 'more trial') : 'waiting for its last trials');
    const run = async (batch: Batch<DataCase>): Promise<'done'> => {
      // Races are short, and the best of their proofs is chosen at the end.
      const isRace = batch.taken[0]?.trial.data.fault === 'race';
      const isWanted = isRace
        ? async (step: string) => batch.claim(step)
        : claimUntilFind(batch, hasBrokenData);
      const made = await this.#run(batch.planned, { onStep, isWanted, mayBePartial: true });
      batch.close();
      if (made) await this.#conclude(batch, made, queue);
      queue.drop((one) => one.trial.data.fault !== 'race' && this.#isSettled(one));
      return 'done';
    };
    await runBatches(queue, { admit, signal, run, onInternalError });
  }

  #isSettled({
    trial: {
      data: { fault },
    },
  }: DataCase): boolean {
    return this.#broken.has(fault) || typeof this.#planned.get(fault as DataFault) === 'string';
  }

  async #conclude(
    { planned, taken }: Batch<DataCase>,
    { result, outcomes }: Made,
    queue: TrialQueue<DataCase>,
  ): Promise<void> {
    const unreached: DataCase[] = [];
    const suspects: (readonly [DataCase, Breach])[] = [];
    for (const [index, one] of taken.entries()) {
      const outcome = outcomes[planned.indexOf(one)];
      if (outcome) this.#outcomes.set(one.name, outcome);
      if (this.#options.signal.aborted) continue;
      if (outcome?.breach) {
        suspects.push([one, outcome.breach]);
      } else if (!outcome && index > 0) {
        unreached.push(one);
      } else if (outcome?.result !== 'holds') {
        this.#doubt = result.failure ?? result.doubts[0];
        queue.giveBack([], one);
      }
    }
    for (const [one, { name }] of suspects.toSorted(
      (one, other) => rankOf(one, this.#options.calls) - rankOf(other, this.#options.calls),
    )) {
      using _ = await this.#confirming.take();
      if (this.#isSettled(one) || !(await this.#passesControl(one))) continue;
      if (this.#confirmed.has(name) || (await this.#confirm(one, name, result))) {
        this.#blame(one.trial.data.fault as DataFault, name);
      }
    }
    queue.giveBack(unreached, undefined);
    this.#options.runner.discard(result);
  }

  /** A race may show in any trial, and says nothing of that trial's fault. */
  #blame(fault: DataFault, bug: string): void {
    this.#broken.add(bug === 'data:race' ? 'race' : fault);
    if (bug === 'data:race' && fault !== 'race') this.#planned.set(fault, RACE_FIRST);
  }

  /** A fault of a server may destroy data by itself, and no lock is to blame for that. */
  async #passesControl(one: DataCase): Promise<boolean> {
    const { fault } = one.trial.data;
    const control = isServerFault(fault)
      ? (await this.#run([controlOf(one)]))?.outcomes[0]?.result
      : 'holds';
    if (control === 'broken') {
      this.#planned.set(
        fault as DataFault,
        'this fault destroys data on its server, whatever the lock does',
      );
    }
    return control === 'holds';
  }

  /**
   * The trial must break the data again on fresh servers, before anything was restored. Bursts are
   * counted in a warm call, so they need one.
   */
  async #confirm(one: DataCase, bug: string, first: RunResult): Promise<boolean> {
    const { runner, signal, onFind } = this.#options;
    const { at } = one.trial.data;
    const alone: DataCase = at?.shape === 'burst' ? one : { ...one, isCold: true };
    const story = storyOfCases([alone], this.#service);
    const seen: (CaseOutcome | undefined)[] = [];
    const run = async (): Promise<RunResult | undefined> => {
      // A first call may be too slow for its lease, or send other requests.
      const made = await this.#run([seen.length > 0 && seen[0]?.result !== 'holds' ? one : alone]);
      seen.push(made?.outcomes[0]);
      return made?.result;
    };
    const repeats = new Repeats(first, [], {
      runner,
      signal,
      jobs: 1,
      run,
      shows: () => seen.at(-1)?.breach?.name === bug,
    });
    if (!(await repeats.fails(story, CONFIRMATIONS, 1, 1))) {
      this.#doubt = `The invariant failed once in ${one.name}, and not again on fresh servers.`;
      return false;
    }
    this.#confirmed.add(bug);
    const { result } = repeats.scoreOf(story);
    runner.keep(result);
    onFind(result, one.name);
    return true;
  }

  async #run(
    cases: readonly DataCase[],
    more: Pick<StoryRun, 'onStep' | 'isWanted' | 'mayBePartial'> = {},
  ): Promise<Made | undefined> {
    const { runner, seed, signal } = this.#options;
    this.#runs += 1;
    const story = storyOfCases(cases, this.#service);
    const topology = topologyOfCases(cases, this.#service);
    const result = await runner.run({
      name: 'data',
      story,
      topology,
      seed: `${seed}-d${this.#runs}`,
      signal,
      ...more,
    });
    if (result?.phases[0]?.ok) this.#startTime = Math.min(this.#startTime, startTimeOf(result));
    const read = result && (await outcomesIn(result));
    return result && { result, outcomes: cases.map(({ name }) => read?.cases.get(name)) };
  }
}

/**
 * A proof that names the mistake is worth most. Next comes a race at the last commit, which owes
 * nothing to luck after the hold.
 */
const rankOf = (
  [
    {
      trial: { data },
    },
    { title },
  ]: readonly [DataCase, Breach],
  { requests }: CallProfile,
): number =>
  (title ? 0 : 2) +
  (data.fault === 'race' && data.at === requests.findLast(({ followedBy }) => followedBy) ? 0 : 1);

/** A run, and the outcome of each of its trials that was reached. */
interface Made {
  readonly result: RunResult;
  readonly outcomes: readonly (CaseOutcome | undefined)[];
}
