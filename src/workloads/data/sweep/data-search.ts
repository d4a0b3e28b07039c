/**
 * Tells the search (src/search) how to play and confirm the trials of the data. The search deals
 * the trials to runs, retries those without an answer, and has each suspected bug confirmed once.
 */

import type { CallProfile } from '../../../model/data.ts';
import { type Occurrence, pairOf } from '../../../model/occurrence.ts';
import { joinedSerialFacts, NO_SERIAL_FACTS, type SeenOnce } from '../../../model/test-facts.ts';
import type { RunResult } from '../../../model/verdict.ts';
import {
  type BatchHooks,
  type BatchOutcome,
  findingOf,
  type SearchRules,
  type Suspicion,
} from '../../../search/search.ts';
import type { DataService } from '../data-service.ts';
import { pairNameOf } from '../plan/pairs.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { PairRaces } from '../races/pair-races.ts';
import { harmIn } from '../races/windows.ts';
import type { TrialOutcome } from '../trials/trial-outcome.ts';
import { Confirmation, type Confirmed } from './confirmation.ts';
import { explainRace } from './explain-race.ts';
import type { PlayedTrial } from './live-run.ts';
import type { LiveRuns } from './live-runs.ts';
import { type Acceptance, Occurrences, type SeenHarm } from './occurrences.ts';
import { type DataSuspicion, type Failure, PlayedBatch, type Replayed } from './played-batch.ts';
import { DetailFinder, type RaceDetails } from './race-details.ts';
import { type Sighting, Sightings } from './sightings.ts';

export interface DataSearchOptions {
  readonly service: DataService;
  /** The requests that one call sends. */
  readonly calls: CallProfile;
  readonly runs: Pick<LiveRuns, 'admit' | 'take' | 'giveBack' | 'startTime' | 'hasIdleRun'>;
  readonly signal: AbortSignal;
  /** A check has failed, and that is yet to be confirmed. */
  readonly onSighting: (sighting: Sighting) => void;
  /** Gets the run that proves a bug, and the name of its trial. */
  readonly onFind: (result: RunResult, trialName: string, isAccepted: boolean) => void;
  readonly acceptance?: Acceptance | undefined;
}

interface Proved {
  readonly trial: string;
  readonly run: RunResult;
  readonly isAccepted: boolean;
}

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
  /** For each bug and its subject, the proof of each mistake. */
  readonly #proofs = new Map<string, Proved[]>();
  readonly #occurrences: Occurrences;
  readonly #details: DetailFinder;
  readonly #explained = new Set<PairRaces>();
  readonly #racesOf: (dataCase: DataCase) => PairRaces;

  /** @param racesOf gives the races of a trial's pair */
  constructor(options: DataSearchOptions, racesOf: (dataCase: DataCase) => PairRaces) {
    this.#racesOf = racesOf;
    this.#options = options;
    this.#occurrences = new Occurrences(options.acceptance);
    this.#details = new DetailFinder(options);
  }

  get seenOnce(): SeenOnce[] {
    return this.#sightings.all;
  }

  get occurrences(): Occurrence[] {
    return [...this.#occurrences.all, ...this.#sightings.occurrences];
  }

  /** The trials whose runs prove this bug. There are none unless the bug is confirmed. */
  provingTrialsOf(suspicion: DataSuspicion): string[] {
    return (this.#proofs.get(findingOf(suspicion)) ?? []).map(({ trial }) => trial);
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
    const batch = new PlayedBatch(run, (dataCase) => runs.take(dataCase));
    const playFrom = async (dataCase: DataCase | undefined): Promise<boolean> => {
      if (!dataCase) return true;
      onStep?.(dataCase.name);
      const outcome = await run.play(dataCase);
      batch.outcomes.set(dataCase, outcome);
      this.#record(dataCase, outcome);
      await this.#keepWarnings(dataCase, outcome, batch);
      const goesOn = outcome.result !== 'broken' && run.isReusable && !signal.aborted;
      return goesOn && playFrom(this.#raceAfter(dataCase));
    };
    for (const dataCase of cases) {
      // Another run may have taken the trial meanwhile.
      if ((await isWanted?.(dataCase.name, '')) === false) continue;
      if (!(await playFrom(dataCase))) break;
    }
    return batch;
  }

  async #keepWarnings(dataCase: DataCase, outcome: PlayedTrial, batch: PlayedBatch): Promise<void> {
    const { warnings = [] } = outcome.result === 'holds' ? outcome : {};
    for (const warning of warnings) {
      await this.#occurrences.addWarning(warning, pairOf(outcome.race?.names), async () => {
        const { failed } = warning;
        const code = failed && (await this.#details.codeOf(dataCase, failed, batch));
        return batch.runs[0].snapshot(dataCase, { about: [outcome.step], ...(code && { code }) });
      });
    }
  }

  /** Harm that goes beyond an accepted bug is a suspicion of its own. */
  #suspicionOf(bug: string, blamed: DataCase, failure: Failure): DataSuspicion {
    const usual = { bug, subject: subjectOfBug(bug, blamed), blamed, failure };
    const harm = this.isAccepted(usual) ? this.#occurrences.newHarmIn(failure) : [];
    return harm.length > 0 ? { ...usual, subject: `${usual.subject} in ${harm}` } : usual;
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
          ? this.#suspicionOf(failure.bug, blamed, failure)
          : [],
      ),
    };
  }

  #confirmationOf(suspicion: DataSuspicion, batch: PlayedBatch): Confirmation {
    const { onSighting, signal } = this.#options;
    return new Confirmation(suspicion, batch, {
      sightings: this.#sightings,
      record: (dataCase, outcome) => this.#record(dataCase, outcome),
      onSighting,
      signal,
    });
  }

  control(suspicion: DataSuspicion, batch: PlayedBatch): Promise<'passes' | 'fails' | undefined> {
    return this.#confirmationOf(suspicion, batch).control();
  }

  isAccepted(suspicion: Suspicion<DataCase>): boolean {
    const proofs = this.#proofs.get(findingOf(suspicion));
    return (
      proofs?.every(({ isAccepted }) => isAccepted || this.#options.acceptance?.acceptsAll) === true
    );
  }

  async confirm(suspicion: DataSuspicion, batch: PlayedBatch): Promise<boolean> {
    const { failure } = suspicion;
    const confirmation = this.#confirmationOf(suspicion, batch);
    const confirmed = this.#occurrences.entryFor(failure)
      ? confirmation.waived
      : await confirmation.repeat();
    if (!confirmed) return false;
    const broken = await this.#reportCauses(suspicion, confirmed, batch);
    const proofs = (): Proved[] => this.#proofs.get(findingOf(suspicion)) ?? [];
    const hasNewHarm = (outcome: SeenHarm): boolean =>
      this.#occurrences.newHarmIn(outcome).length > 0;
    if (
      proofs().length === 0 ||
      (proofs().every(({ isAccepted }) => isAccepted) && hasNewHarm(failure))
    ) {
      await this.#report(suspicion, confirmed, failure);
    }
    // A mistake takes other forms outside its window. Beside accepted ones, they may be a new race.
    const further = broken.filter(({ outcome }) => hasNewHarm(outcome));
    const owner = proofs().find(({ isAccepted }) => !isAccepted);
    if (owner)
      this.#occurrences.widen(
        owner.run,
        further.flatMap(({ outcome }) => this.#occurrences.newHarmIn(outcome)),
      );
    else batch.undecidedProbes.push(...further.map(({ race }) => race));
    return true;
  }

  /**
   * Finds and reports the mistakes of a pair, after the first of its races has failed.
   * @returns the races that have failed on the way
   */
  async #reportCauses(suspicion: DataSuspicion, confirmed: Confirmed, batch: PlayedBatch) {
    const { bug, blamed, failure } = suspicion;
    const { fault, at } = blamed.trial.data;
    const races = this.#racesOf(blamed);
    const broken = [{ race: blamed, outcome: failure }];
    if (bug !== 'data:race' || fault !== 'race' || at?.isFirstOnly || this.#explained.has(races))
      return broken;
    this.#explained.add(races);
    const isAccepted = (played: Replayed, harm: readonly string[]): boolean =>
      this.#occurrences.entryFor({ ...played, bug, harm }) !== undefined;
    const causes = explainRace(races, confirmed.harm, {
      play: (race) => batch.playAgain(race),
      record: (race, outcome) => {
        this.#record(race, outcome);
        if (!harmIn(outcome) && outcome.result !== 'absent') batch.undecidedProbes.push(race);
        else if (outcome.result === 'broken') broken.push({ race, outcome });
      },
      isAccepted,
      signal: this.#options.signal,
    });
    for await (const { race, played, harm } of causes) {
      const details = isAccepted(played, harm) ? {} : await this.#details.ofRace(race, batch);
      await this.#report(
        suspicion,
        { ...confirmed, dataCase: race, failures: [played] },
        { ...played, bug, harm },
        details,
      );
    }
    return broken;
  }

  /** Saves the proof of a bug, which replaces its sightings. */
  async #report(
    suspicion: DataSuspicion,
    { dataCase, failures, controls }: Confirmed,
    harm: SeenHarm,
    { code, notes = [] }: RaceDetails = {},
  ): Promise<void> {
    const finding = findingOf(suspicion);
    const { run } = failures.at(-1) as Replayed;
    const about = [...failures, ...controls]
      .filter((played) => played.run === run)
      .map(({ step }) => step);
    const proof = await run.snapshot(dataCase, { about, ...(code && { code }) });
    const isAccepted = this.#occurrences.entryFor(harm) !== undefined;
    this.#sightings.drop(finding);
    this.#occurrences.addBug(proof, harm, notes);
    this.#proofs.set(finding, [
      ...(this.#proofs.get(finding) ?? []),
      { trial: dataCase.name, run: proof, isAccepted },
    ]);
    this.#options.onFind(proof, dataCase.name, isAccepted);
  }
}
