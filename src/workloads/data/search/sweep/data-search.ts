/** Tells the search how to play and confirm the trials of the data. */

import { INTERRUPTED_WRITE } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { SeenOnce } from '../../../../model/stored/data-facts.ts';
import type { Occurrence } from '../../../../model/stored/occurrence.ts';
import { joinedSerialFacts, NO_SERIAL_FACTS } from '../../../../model/test-facts.ts';
import {
  type BatchHooks,
  type BatchOutcome,
  findingOf,
  type SearchRules,
  type Suspicion,
} from '../../../../search/search.ts';
import { REFUSED_ANYWAY } from '../../judge/failovers/witness.ts';
import type { SerialChecks } from '../../judge/serial/serial-checks.ts';
import { ProvedMistakes } from '../../judge/trials/proved-mistakes.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { DataService } from '../../service/data-service.ts';
import { pairNameOf } from '../plan/pairs.ts';
import { alone, type DataCase, isPairSearch, rivalHoldsAfter } from '../plan/plan-data.ts';
import type { PairRaces } from '../races/pair-races.ts';
import { Confirmation } from './confirmation.ts';
import { countsAfterFailover, onRunWithoutFailover } from './failover-series.ts';
import type { LiveRuns } from './live-runs.ts';
import { type DataSuspicion, type Failure, PlayedBatch } from './played-batch.ts';
import { Prover, type ProverOptions } from './prover.ts';
import { Sightings } from './sightings.ts';

export interface DataSearchOptions extends Omit<ProverOptions, 'racesOf' | 'record' | 'mistakes'> {
  readonly service: DataService;

  readonly runs: Pick<
    LiveRuns,
    'admit' | 'take' | 'giveBack' | 'startTime' | 'hasIdleRun' | 'count' | 'findPairs'
  >;
  readonly serialChecks?: SerialChecks | undefined;
}

/** What the search needs of the sweep's pairs. */
interface SweptPairs {
  readonly racesOf: (dataCase: DataCase) => PairRaces;
  /** Takes a profile with further pairs, and returns the trials that are to be queued for them. */
  readonly extend: (profile: CallProfile) => DataCase[];
  /** Frees the memory of this trial's pair, if all its races have their answers. */
  readonly retire: (dataCase: DataCase) => void;
}

/**
 * The pair of a trial and the worker that it aims at, such as `1-with-1 in mailer`. A race names no
 * worker, since it needs both of its calls and their jobs.
 */
const subjectOf = ({ trial: { data } }: DataCase, isRace: boolean): string =>
  [pairNameOf(data.pair), !isRace && data.at?.worker].filter(Boolean).join(' in ');

/**
 * A call to the work address that is repeated after a kill is a finding of its own. A crash is the
 * plainest cause of that bug, so a proof with another fault must not replace it.
 */
const subjectOfBug = (bug: string, blamed: DataCase): string => {
  const subject = subjectOf(blamed, bug === 'data:race');
  // Only a real failover may prove such a bug, even if another fault has shown it before.
  if (blamed.trial.data.fault === INTERRUPTED_WRITE) return `${subject} in a failover`;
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
  /**
   * The trials `lost-write` whose request or preparation was refused. An instance may remember the
   * experiments before it, as a rate limit in its memory does, so their next try has none.
   */
  readonly #refusedTrials = new Set<string>();
  /** The trials whose result may have been the doing of an earlier failover in their run. */
  readonly #troubledTrials = new Set<string>();
  readonly #prover: Prover;
  readonly #pairs: SweptPairs;

  constructor(options: DataSearchOptions, pairs: SweptPairs) {
    this.#pairs = pairs;
    this.#options = options;
    this.#prover = new Prover({
      ...options,
      racesOf: pairs.racesOf,
      mistakes: options.serialChecks?.mistakes ?? new ProvedMistakes(),
      record: (dataCase, outcome) => this.#record(dataCase, outcome),
    });
  }

  get seenOnce(): SeenOnce[] {
    return this.#sightings.all;
  }

  get occurrences(): Occurrence[] {
    return [...this.#prover.occurrences.all, ...this.#sightings.occurrences];
  }

  /** The trials whose runs prove this bug. There are none unless the bug is confirmed. */
  provingTrialsOf(suspicion: DataSuspicion): string[] {
    return this.#prover.proofsOf(suspicion).map(({ trial }) => trial);
  }

  /**
   * The search drops the rest of a group after its first bug. One bug shows that the data of a pair
   * of requests does not survive a fault in one role.
   */
  groupOf(dataCase: DataCase): string {
    if (isPairSearch(dataCase)) return dataCase.name;
    const { fault } = dataCase.trial.data;
    return `${fault} ${subjectOf(dataCase, fault === 'race')}`;
  }

  #record({ name, trial }: DataCase, outcome: TrialOutcome): void {
    this.outcomes.set(name, outcome);
    const isRefused =
      outcome.result === 'open' && (outcome.isUnprepared || outcome.why === REFUSED_ANYWAY);
    if (isRefused && trial.data.fault === LOST_WRITE) this.#refusedTrials.add(name);
    this.serialFacts = joinedSerialFacts(this.serialFacts, outcome.serial);
  }

  #withItsNeeds(dataCase: DataCase): DataCase {
    if (this.#refusedTrials.has(dataCase.name)) return { ...alone(dataCase), isCold: true };
    return this.#troubledTrials.has(dataCase.name) ? onRunWithoutFailover(dataCase) : dataCase;
  }

  /** The next race of the same pair, or the same fault with both calls held. */
  #trialAfter(dataCase: DataCase): DataCase | undefined {
    const { fault, at } = dataCase.trial.data;
    if (fault !== 'race') return rivalHoldsAfter(dataCase, this.outcomes.get(dataCase.name))[0];
    return at?.isFirstOnly ? undefined : this.#pairs.racesOf(dataCase).next;
  }

  /**
   * Stops at the first failure, so that its repeat comes next. A race is followed by the others of
   * its pair, because the replies to their queries can be compared only within one run.
   */
  async run(cases: readonly DataCase[], { isWanted, onStep }: BatchHooks): Promise<PlayedBatch> {
    const { runs, signal } = this.#options;
    const runFor = (dataCase: DataCase) => runs.take(this.#withItsNeeds(dataCase));
    const run = await runFor(cases[0] as DataCase);
    const batch = new PlayedBatch(run, runFor);
    const playFrom = async (dataCase: DataCase | undefined): Promise<boolean> => {
      if (!dataCase) return true;
      onStep?.(dataCase.name);
      const isLater = run.hasFailedOver;
      const outcome = await run.play(dataCase);
      if (isLater && !countsAfterFailover(outcome, this.outcomes.values())) {
        this.#troubledTrials.add(dataCase.name);
        batch.troubledTrial = dataCase;
        // The other trials of its series would probably fare no better here.
        await run.close();
        return false;
      }
      // A batch may play many pairs, and must not keep their traces in memory.
      batch.outcomes.set(dataCase, { ...outcome, trace: undefined });
      this.#record(dataCase, outcome);
      await this.#prover.keepWarnings(dataCase, outcome, batch);
      const goesOn = outcome.result !== 'broken' && run.isReusable && !signal.aborted;
      return goesOn && playFrom(this.#trialAfter(dataCase));
    };
    for (const dataCase of cases) {
      if (dataCase !== cases[0] && !run.canPlay(this.#withItsNeeds(dataCase))) break;
      // Another run may have taken the trial meanwhile.
      if ((await isWanted?.(dataCase.name, '')) === false) continue;
      if (isPairSearch(dataCase)) {
        const profile = await runs.findPairs(run);
        batch.search = { task: dataCase, trials: profile && this.#pairs.extend(profile) };
        break;
      }
      if (!(await playFrom(dataCase))) break;
      this.#pairs.retire(dataCase);
    }
    // No other kind of trial can use this run, and its instances would only take the processor.
    if (cases[0]?.trial.data.fault === LOST_WRITE) await run.close();
    return batch;
  }

  /**
   * If a failure does more harm than its accepted bug, it gets another subject, so that the search
   * confirms it separately.
   */
  #suspicionOf(bug: string, blamed: DataCase, failure: Failure): DataSuspicion {
    const suspicion = { bug, subject: subjectOfBug(bug, blamed), blamed, failure };
    const harm = this.isAccepted(suspicion) ? this.#prover.occurrences.newHarmIn(failure) : [];
    return harm.length > 0
      ? { ...suspicion, subject: `${suspicion.subject} in ${harm}` }
      : suspicion;
  }

  followUpsOf({ outcomes, undecidedProbes }: PlayedBatch): readonly DataCase[] {
    const last = [...outcomes.keys()].at(-1);
    if (last) this.#pairs.retire(last);
    const next = last && this.#trialAfter(last);
    return [...(next ? [next] : []), ...undecidedProbes];
  }

  async outcomeOf({
    outcomes,
    search,
    troubledTrial,
  }: PlayedBatch): Promise<BatchOutcome<DataCase, DataSuspicion>> {
    const casesWith = (...results: TrialOutcome['result'][]): DataCase[] =>
      [...outcomes].flatMap(([dataCase, { result }]) => (results.includes(result) ? dataCase : []));
    return {
      judged: casesWith('holds', 'broken'),
      absent: casesWith('absent', 'unfinished-job'),
      failed: [...casesWith('open'), ...(search && !search.trials ? [search.task] : [])],
      unreached: troubledTrial ? [troubledTrial] : [],
      discovered: search?.trials,
      whyNoAnswer: [...outcomes.values()].findLast((outcome) => outcome.result === 'open')?.why,
      suspicions: [...outcomes].flatMap(([blamed, failure]) =>
        failure.result === 'broken' && failure.bug
          ? this.#suspicionOf(failure.bug, blamed, failure)
          : [],
      ),
    };
  }

  #confirmationOf(suspicion: DataSuspicion, batch: PlayedBatch): Confirmation {
    const { service, signal } = this.#options;
    return new Confirmation(suspicion, batch, {
      service,
      sightings: this.#sightings,
      record: (dataCase, outcome) => this.#record(dataCase, outcome),
      signal,
    });
  }

  control(suspicion: DataSuspicion, batch: PlayedBatch): Promise<'passes' | 'fails' | undefined> {
    return this.#confirmationOf(suspicion, batch).control();
  }

  isAccepted(suspicion: Suspicion<DataCase>): boolean {
    const proofs = this.#prover.proofsOf(suspicion);
    const { acceptsAll } = this.#options.acceptance ?? {};
    return proofs.length > 0 && proofs.every(({ isAccepted }) => isAccepted || acceptsAll);
  }

  async confirm(suspicion: DataSuspicion, batch: PlayedBatch): Promise<boolean> {
    const { failure } = suspicion;
    const confirmation = this.#confirmationOf(suspicion, batch);
    const confirmed = this.#prover.occurrences.entryFor(failure)
      ? confirmation.waived
      : await confirmation.repeat();
    if (!confirmed) return false;
    await this.#prover.prove(suspicion, confirmed, batch);
    this.#sightings.drop(findingOf(suspicion));
    return true;
  }
}
