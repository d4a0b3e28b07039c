/** Turns a confirmed failure or a warning into occurrences, each with a saved proof. */

import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Occurrence } from '../../../../model/stored/occurrence.ts';
import type { RunResult } from '../../../../model/verdict.ts';
import { findingOf, type Suspicion } from '../../../../search/search.ts';
import type { ProvedMistakes } from '../../judge/trials/proved-mistakes.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { PairRaces } from '../races/pair-races.ts';
import { harmIn } from '../races/windows.ts';
import type { Confirmed } from './confirmation.ts';
import { explainRace } from './explain-race.ts';
import type { PlayedTrial } from './live-run.ts';
import { type Acceptance, Occurrences, type SeenHarm } from './occurrences.ts';
import type { DataSuspicion, PlayedBatch, Replayed } from './played-batch.ts';
import { DetailFinder, type RaceDetails } from './race-details.ts';

export interface ProverOptions {
  /** The profile of a recording grows during the test. */
  readonly currentProfile: () => CallProfile;
  readonly signal: AbortSignal;
  /** Gives the races of a trial's pair. */
  readonly racesOf: (dataCase: DataCase) => PairRaces;
  /** Keeps the outcome of a probe. */
  readonly record: (dataCase: DataCase, outcome: TrialOutcome) => void;
  /** Gets the run that proves a bug, and the name of its trial. */
  readonly onFind: (result: RunResult, trialName: string, isAccepted: boolean) => void;
  /** Gets a warning when a pair first shows it, unless the baseline accepts it. */
  readonly onWarning: (warning: Occurrence, proof: RunResult) => void;
  readonly mistakes: ProvedMistakes;
  readonly acceptance?: Acceptance | undefined;
}

interface Proved {
  readonly trial: string;
  readonly run: RunResult;
  readonly isAccepted: boolean;
}

export class Prover {
  readonly #options: ProverOptions;
  /** For each bug and its subject, the proof of each mistake. */
  readonly #proofs = new Map<string, Proved[]>();
  readonly occurrences: Occurrences;
  readonly #details: DetailFinder;
  readonly #explainedPairs = new Set<PairRaces>();

  constructor(options: ProverOptions) {
    this.#options = options;
    this.occurrences = new Occurrences(options.acceptance);
    this.#details = new DetailFinder(options);
  }

  proofsOf(suspicion: Suspicion<DataCase>): readonly Proved[] {
    return this.#proofs.get(findingOf(suspicion)) ?? [];
  }

  async keepWarnings(dataCase: DataCase, outcome: PlayedTrial, batch: PlayedBatch): Promise<void> {
    const { warnings = [] } = outcome.result === 'holds' ? outcome : {};
    for (const warning of warnings) {
      let proof: RunResult | undefined;
      const found = await this.occurrences.addWarning(warning, outcome.race, async () => {
        const { marked, locateError } = warning;
        const code = marked ? await this.#details.codeOf(dataCase, marked, batch) : locateError?.();
        const subject = { about: [outcome.step], ...(code && { code }) };
        proof = await batch.runs[0].saveExcerpt(dataCase, subject);
        return proof;
      });
      if (proof && found && found.accepted === undefined) this.#options.onWarning(found, proof);
    }
  }

  async prove(suspicion: DataSuspicion, confirmed: Confirmed, batch: PlayedBatch): Promise<void> {
    const { failure } = suspicion;
    const failedRaces = await this.#reportCauses(suspicion, confirmed, batch);
    const newHarmIn = (outcome: SeenHarm): string[] => this.occurrences.newHarmIn(outcome);
    const findUnacceptedProof = () =>
      this.proofsOf(suspicion).find(({ isAccepted }) => !isAccepted);
    const needsReportWithoutCause =
      this.proofsOf(suspicion).length === 0 ||
      (!findUnacceptedProof() && newHarmIn(failure).length > 0);
    if (needsReportWithoutCause) {
      const isAccepted = this.occurrences.entryFor(failure) !== undefined;
      const code = isAccepted
        ? undefined
        : await this.#details.codeWithoutCause(suspicion.blamed, failure.staleRead, batch);
      await this.#report(suspicion, confirmed, failure, { code });
    }
    // A mistake can do other harm when the call is held elsewhere. That harm is added to a bug that
    // fails the test anyway. If the baseline accepts all known bugs, it may be a new race instead,
    // and needs a full trial.
    const unacceptedProof = findUnacceptedProof();
    for (const { race, outcome } of failedRaces) {
      if (unacceptedProof) this.occurrences.widen(unacceptedProof.run, newHarmIn(outcome));
      else if (newHarmIn(outcome).length > 0) batch.undecidedProbes.push(race);
    }
  }

  /**
   * Finds and reports the causes of a pair's races. It does that only once for each pair, at its
   * first failed race.
   * @returns the races that have failed on the way
   */
  async #reportCauses(suspicion: DataSuspicion, confirmed: Confirmed, batch: PlayedBatch) {
    const { bug, blamed, failure } = suspicion;
    const { fault, at } = blamed.trial.data;
    const races = this.#options.racesOf(blamed);
    const failedRaces = [{ race: blamed, outcome: failure }];
    const canFindCauses = bug === 'data:race' && fault === 'race' && !at?.isFirstOnly;
    if (!canFindCauses || this.#explainedPairs.has(races)) return failedRaces;
    this.#explainedPairs.add(races);
    const isAccepted = (played: Replayed, harm: readonly string[]): boolean =>
      this.occurrences.entryFor({ ...played, bug, harm }) !== undefined;
    const { mistakes } = this.#options;
    const isProved = (played: Replayed, harm: readonly string[], { trial }: DataCase): boolean =>
      mistakes.harmShownBy(played, trial.data.cause).some((name) => harm.includes(name));
    const causes = explainRace(races, confirmed.harm, {
      play: (race) => batch.playAgain(race),
      record: (race, outcome) => {
        this.#options.record(race, outcome);
        if (!harmIn(outcome) && outcome.result !== 'absent') batch.undecidedProbes.push(race);
        else if (outcome.result === 'broken') failedRaces.push({ race, outcome });
      },
      isKnown: (played, harm, race) => isAccepted(played, harm) || isProved(played, harm, race),
      signal: this.#options.signal,
    });
    for await (const { race, played, harm } of causes) {
      let details: RaceDetails = {};
      if (!isAccepted(played, harm)) {
        details = await this.#details.ofRace(race, batch, {
          isProved: isProved(played, harm, race),
        });
        mistakes.add(played, race.trial.data.cause, harm);
      }
      await this.#report(
        suspicion,
        { ...confirmed, dataCase: race, failures: [played] },
        { ...played, bug, harm },
        details,
      );
    }
    return failedRaces;
  }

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
    const proof = await run.saveExcerpt(dataCase, { about, ...(code && { code }) });
    const isAccepted = this.occurrences.entryFor(harm) !== undefined;
    this.occurrences.addBug(proof, harm, notes);
    this.#proofs.set(finding, [
      ...(this.#proofs.get(finding) ?? []),
      { trial: dataCase.name, run: proof, isAccepted },
    ]);
    this.#options.onFind(proof, dataCase.name, isAccepted);
  }
}
