/**
 * Tells the search (src/search) how to play and confirm the trials of the data. The search deals
 * the trials to runs, retries those without an answer, and has each suspected bug confirmed once.
 *
 * A trial, here called a case, lets two calls to the user's service overlap, and then checks the
 * data. A failure is announced and saved at once. It is a bug if the trial fails
 * again, while the same calls pass one after the other from the same data. Otherwise it was *seen
 * once*.
 */

import { isDeepStrictEqual } from 'node:util';
import { type CallProfile, isServerFault } from '../../../model/data.ts';
import type { CodeLocation } from '../../../model/duty.ts';
import { joinedSerialFacts, NO_SERIAL_FACTS, type SeenOnce } from '../../../model/test-facts.ts';
import type { RunResult } from '../../../model/verdict.ts';
import {
  type BatchHooks,
  type BatchOutcome,
  findingOf,
  type SearchRules,
  type Suspicion,
} from '../../../search/search.ts';
import { callOn } from '../calls/calls.ts';
import { locateCode } from '../code-lines/locate-code.ts';
import type { DataService } from '../data-service.ts';
import { FIRST_CALLERS } from '../learn/learn-request.ts';
import { pairNameOf } from '../plan/pairs.ts';
import { type DataCase, faultControlOf, inTurnOf } from '../plan/plan-data.ts';
import type { PairRaces } from '../races/pair-races.ts';
import { harmIn } from '../races/windows.ts';
import type { PlannedCall } from '../serial/observation.ts';
import type { TrialOutcome } from '../trials/trial-outcome.ts';
import { explainRace } from './explain-race.ts';
import type { LiveRun, PlayedTrial } from './live-run.ts';
import type { LiveRuns } from './live-runs.ts';
import { type Sighting, Sightings } from './sightings.ts';

/** A suspected bug must show again in one of this many repeats. */
const REPEATS = 3;
/** Plain calls at once collide only by chance, so their repeat has this many rounds. */
const ROUNDS_OF_REPEAT = 20;

type Failure = Extract<PlayedTrial, { readonly result: 'broken' }>;

export interface DataSuspicion extends Suspicion<DataCase> {
  /** The trial after which a check has failed. */
  readonly blamed: DataCase;
  /** Its pair of requests, and the worker that its fault has hit. Each is a finding of its own. */
  readonly subject: string;
  readonly failure: Failure;
}

/** What a batch of trials leaves behind. */
export interface PlayedBatch {
  /**
   * The run that has played it, and any later run of its repeats. Only the last can still be up.
   */
  readonly runs: [LiveRun, ...LiveRun[]];
  readonly outcomes: ReadonlyMap<DataCase, PlayedTrial>;
  /** The races whose probes gave no answer. A test that ignores the race still needs one. */
  readonly undecidedProbes: DataCase[];
}

export interface DataSearchOptions {
  readonly service: DataService;
  /** The requests that one call sends. */
  readonly calls: CallProfile;
  readonly runs: Pick<LiveRuns, 'admit' | 'take' | 'giveBack' | 'startTime' | 'hasIdleRun'>;
  readonly signal: AbortSignal;
  /** A check has failed, and that is yet to be confirmed. */
  readonly onSighting: (sighting: Sighting) => void;
  /** Gets the run that proves a bug, and the name of its trial. */
  readonly onFind: (result: RunResult, trialName: string) => void;
}

/** A trial as it was played for a confirmation. */
type Replayed = PlayedTrial & { readonly run: LiveRun };

/** A race needs both of its calls and their jobs, so it belongs to no single role. */
const subjectOf = ({ trial: { data } }: DataCase, isRace: boolean): string =>
  [pairNameOf(data.pair), !isRace && data.at?.worker].filter(Boolean).join(' in ');

/** A crash is the plainest cause of a repeated call, so no other fault's proof stands for it. */
const subjectOfBug = (bug: string, blamed: DataCase): string => {
  const subject = subjectOf(blamed, bug === 'data:race');
  const isAfterCrash = bug === 'data:repeated-call' && blamed.trial.data.fault === 'kill';
  return isAfterCrash ? `${subject} after a crash` : subject;
};

export class DataSearchRules implements SearchRules<DataCase, DataSuspicion, PlayedBatch> {
  readonly keepsRunsUp = true;
  /** The latest outcome of each trial, by its name. Repeats and controls are not among them. */
  readonly outcomes = new Map<string, TrialOutcome>();
  /** What the serial check has left out, or could not judge. */
  serialFacts = NO_SERIAL_FACTS;
  readonly #options: DataSearchOptions;
  readonly #sightings = new Sightings();
  /** For each bug and its subject, the trials whose runs are the proofs. */
  readonly #provingTrials = new Map<string, string[]>();
  readonly #racesOf: (dataCase: DataCase) => PairRaces;

  /** @param racesOf gives the races of a trial's pair */
  constructor(options: DataSearchOptions, racesOf: (dataCase: DataCase) => PairRaces) {
    this.#racesOf = racesOf;
    this.#options = options;
  }

  get seenOnce(): SeenOnce[] {
    return this.#sightings.all;
  }

  /** The trials whose runs prove this bug. There are none unless the bug is confirmed. */
  provingTrialsOf(suspicion: DataSuspicion): string[] {
    return this.#provingTrials.get(findingOf(suspicion)) ?? [];
  }

  /**
   * The search drops the rest of a group after its first bug. One bug shows that the data of a pair
   * of requests does not survive a fault in one role.
   */
  groupOf(dataCase: DataCase): string {
    const { fault } = dataCase.trial.data;
    return `${fault} ${subjectOf(dataCase, fault === 'race')}`;
  }

  #record({ name }: DataCase, outcome: TrialOutcome): void {
    this.outcomes.set(name, outcome);
    this.serialFacts = joinedSerialFacts(this.serialFacts, outcome.serial);
  }

  /** The race of the same pair that comes after this one. */
  #raceAfter(dataCase: DataCase): DataCase | undefined {
    const { fault, at } = dataCase.trial.data;
    return fault === 'race' && !at?.isFirstOnly ? this.#racesOf(dataCase).next : undefined;
  }

  /**
   * Stops at the first failure, so that its repeat comes next. A race is followed by the others of
   * its pair, because answers can be compared only within one run.
   */
  async run(cases: readonly DataCase[], { isWanted, onStep }: BatchHooks): Promise<PlayedBatch> {
    const { runs, signal } = this.#options;
    const run = await runs.take(cases[0] as DataCase);
    const outcomes = new Map<DataCase, PlayedTrial>();
    const playFrom = async (dataCase: DataCase | undefined): Promise<boolean> => {
      if (!dataCase) return true;
      onStep?.(dataCase.name);
      const outcome = await run.play(dataCase);
      outcomes.set(dataCase, outcome);
      this.#record(dataCase, outcome);
      const goesOn = outcome.result !== 'broken' && run.isReusable && !signal.aborted;
      return goesOn && playFrom(this.#raceAfter(dataCase));
    };
    for (const dataCase of cases) {
      // Another run may have taken the trial meanwhile.
      if ((await isWanted?.(dataCase.name, '')) === false) continue;
      if (!(await playFrom(dataCase))) break;
    }
    return { runs: [run], outcomes, undecidedProbes: [] };
  }

  followUpsOf({ outcomes, undecidedProbes }: PlayedBatch): DataCase[] {
    const last = [...outcomes.keys()].at(-1);
    const next = last && this.#raceAfter(last);
    return [...(next ? [next] : []), ...undecidedProbes];
  }

  async outcomeOf({ outcomes }: PlayedBatch): Promise<BatchOutcome<DataCase, DataSuspicion>> {
    const casesWith = (...results: TrialOutcome['result'][]): DataCase[] =>
      [...outcomes].flatMap(([dataCase, { result }]) => (results.includes(result) ? dataCase : []));
    return {
      judged: casesWith('holds', 'broken'),
      absent: casesWith('absent', 'unfinished-job'),
      failed: casesWith('open'),
      unreached: [],
      whyNoAnswer: [...outcomes.values()].findLast((outcome) => outcome.result === 'open')?.why,
      suspicions: [...outcomes].flatMap(([blamed, failure]) =>
        failure.result === 'broken' && failure.bug
          ? {
              bug: failure.bug,
              subject: subjectOfBug(failure.bug, blamed),
              blamed,
              failure,
            }
          : [],
      ),
    };
  }

  /** The run of the batch, or a fresh one if that cannot be used again. */
  async #runFor(dataCase: DataCase, { runs }: PlayedBatch): Promise<LiveRun> {
    let run = runs.at(-1) as LiveRun;
    if (!run.canPlay(dataCase)) {
      await run.close();
      run = await this.#options.runs.take(dataCase);
      runs.push(run);
    }
    return run;
  }

  async #playAgain(dataCase: DataCase, batch: PlayedBatch): Promise<Replayed> {
    const run = await this.#runFor(dataCase, batch);
    return { ...(await run.play(dataCase)), run };
  }

  #keepSighting(suspicion: DataSuspicion, { runs: [run] }: PlayedBatch): Promise<void> {
    const { blamed, failure } = suspicion;
    const { step, output, isSerial, race } = failure;
    const sighting = {
      trial: blamed.name,
      output,
      ...(isSerial && { isSerial }),
      ...(race?.names && { requests: [...new Set(race.names)] }),
    };
    return this.#sightings.add(findingOf(suspicion), sighting, async () => {
      this.#options.onSighting(sighting);
      return (await run.snapshot(blamed, { about: [step], isUnconfirmed: true })).folder;
    });
  }

  /** After the time limit no trial gets an answer, and the sighting says that already. */
  #explainSighting({ blamed }: DataSuspicion, why: string): void {
    if (!this.#options.signal.aborted) this.#sightings.explain(blamed.name, why);
  }

  /**
   * A fault of a server may destroy data by itself, and no lock is to blame for that. So the same
   * fault is also injected between two calls. Undefined if that gives no answer.
   */
  async control(
    suspicion: DataSuspicion,
    batch: PlayedBatch,
  ): Promise<'passes' | 'fails' | undefined> {
    const { blamed, bug } = suspicion;
    if (!isServerFault(blamed.trial.data.fault)) return 'passes';
    const { result } = await this.#playAgain(faultControlOf(blamed), batch);
    if (result === 'holds') return 'passes';
    if (result === 'broken') return 'fails';
    await this.#keepSighting(suspicion, batch);
    this.#explainSighting(
      suspicion,
      `the same fault between two requests gave no answer, so ${bug} is not proved`,
    );
    return undefined;
  }

  async confirm(suspicion: DataSuspicion, batch: PlayedBatch): Promise<boolean> {
    const { bug, failure } = suspicion;
    const blamed: DataCase = failure.isRestoreInDoubt
      ? { ...suspicion.blamed, isAlone: true, isCold: true }
      : suspicion.blamed;
    await this.#keepSighting(suspicion, batch);
    const { rounds, ...data } = blamed.trial.data;
    const repeated = rounds
      ? { ...blamed, trial: { ...blamed.trial, data: { ...data, rounds: ROUNDS_OF_REPEAT } } }
      : blamed;
    if (failure.mayBeChance && (await this.#wasChance(repeated, batch))) return false;
    const repeat = await this.#failAgain(repeated, batch);
    if (typeof repeat === 'string') {
      this.#explainSighting(suspicion, repeat);
      return false;
    }
    // The serial check has played the calls in turn already.
    const controls = repeat.isSerial ? [] : await this.#passInTurn(blamed, repeat.calls, batch);
    if (typeof controls === 'string') {
      this.#explainSighting(suspicion, controls);
      return false;
    }
    // A repeat may break the data in another way. The proof is then that of the first failure.
    const failures = [{ ...failure, run: batch.runs[0] }, ...(repeat.bug === bug ? [repeat] : [])];
    const isWalked = bug === 'data:race' && data.fault === 'race' && !data.at?.isFirstOnly;
    for await (const { race, played } of isWalked
      ? this.#explain(blamed, repeat.harm, batch)
      : []) {
      const code = await locateCode(race, this.#options, () => this.#runFor(race, batch));
      await this.#report(suspicion, race, [played], controls, code);
    }
    if (this.provingTrialsOf(suspicion).length === 0) {
      await this.#report(suspicion, repeated, failures, controls);
    }
    return true;
  }

  #explain(blamed: DataCase, harm: readonly string[], batch: PlayedBatch) {
    return explainRace(this.#racesOf(blamed), harm, {
      play: (race) => this.#playAgain(race, batch),
      record: (race, outcome) => {
        this.#record(race, outcome);
        if (!harmIn(outcome) && outcome.result !== 'absent') batch.undecidedProbes.push(race);
      },
      signal: this.#options.signal,
    });
  }

  /** Saves the proof of a bug, which replaces its sightings. */
  async #report(
    suspicion: DataSuspicion,
    dataCase: DataCase,
    failures: readonly Replayed[],
    controls: readonly Replayed[],
    code?: CodeLocation,
  ): Promise<void> {
    const { run } = failures.at(-1) as Replayed;
    const about = [...failures, ...controls]
      .filter((played) => played.run === run)
      .map(({ step }) => step);
    const proof = await run.snapshot(dataCase, { about, ...(code && { code }) });
    this.#sightings.drop(findingOf(suspicion));
    this.#provingTrials.set(findingOf(suspicion), [
      ...this.provingTrialsOf(suspicion),
      dataCase.name,
    ]);
    this.#options.onFind(proof, dataCase.name);
  }

  /** If the trial passes when it is repeated, that outcome replaces its failure. */
  async #wasChance(dataCase: DataCase, batch: PlayedBatch): Promise<boolean> {
    for (let made = 0; made < REPEATS && !this.#options.signal.aborted; made += 1) {
      const repeat = await this.#playAgain(dataCase, batch);
      if (repeat.result !== 'holds') continue;
      this.#record(dataCase, repeat);
      this.#sightings.dismiss(dataCase.name);
      return true;
    }
    return false;
  }

  /** @returns the repeat that has failed, or else why there is none */
  async #failAgain(dataCase: DataCase, batch: PlayedBatch): Promise<(Failure & Replayed) | string> {
    const repeats = dataCase.trial.data.rounds ? 1 : REPEATS;
    let whyNoAnswer: string | undefined;
    let hasPassed = false;
    for (let made = 0; made < repeats && !this.#options.signal.aborted; made += 1) {
      const repeat = await this.#playAgain(dataCase, batch);
      if (repeat.result === 'broken') return repeat;
      if (repeat.result === 'holds') hasPassed = true;
      else whyNoAnswer = repeat.why;
    }
    return hasPassed
      ? 'not again when the trial was repeated'
      : `its repeats gave no answer: ${whyNoAnswer}`;
  }

  /**
   * Makes the calls of a failed trial one after the other. Calls of the two instances may differ,
   * so both orders are tried.
   * @returns the controls, or else why they did not pass
   */
  async #passInTurn(
    blamed: DataCase,
    calls: readonly PlannedCall[],
    batch: PlayedBatch,
  ): Promise<Replayed[] | string> {
    const reversed = calls.toReversed();
    const orders = isDeepStrictEqual(reversed, calls) ? [calls] : [calls, reversed];
    const controls: Replayed[] = [];
    const [first, second = first] = blamed.trial.data.pair ?? [];
    // The first run has made these calls one after the other on fresh servers already.
    const hasPassed = (order: readonly PlannedCall[]): boolean =>
      blamed.isCold === true &&
      first === second &&
      order.every((call, index) => isDeepStrictEqual(call, FIRST_CALLERS.map(callOn)[index]));
    for (const order of orders.filter((candidate) => !hasPassed(candidate))) {
      const control = await this.#playAgain(inTurnOf(blamed, order), batch);
      if (control.result === 'broken') {
        const instances = order.map(({ instance }) => instance).join(', ');
        return `it also fails when the same ${order.length} requests run one after the other (${instances}), so no race is to blame`;
      }
      if (control.result !== 'holds') {
        return `the same requests gave no answer one after the other: ${control.why}`;
      }
      controls.push(control);
    }
    return controls;
  }
}
