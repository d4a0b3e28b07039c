/**
 * The serial check: calls at once must end as they would in some order, one after the other. It
 * needs no knowledge of the application, because the application itself supplies the expected
 * results.
 *
 * Before a trial, it plays each order of the trial's calls. If the trial then ends
 * differently, it first looks for an innocent reason, each time by an experiment:
 * - The application may still be at work, so it waits for `--settle`.
 * - A command may send several HTTP requests, so it lets those take turns.
 * - A job may have waited in its queue, so it lets the other request come first.
 * - A value may depend on the clock or on chance, so it plays the nearest order six times. The more
 *   rounds it took to see the difference twice, the more further orders it plays.
 * - Data may expire during a long trial, so it plays them with as long a pause.
 * - A background job may have written, so it watches the idle instances, before and after calls.
 *
 * serial-answer.ts then decides what the result means.
 */

import { isDeepStrictEqual } from 'node:util';
import { polledTablesOf } from '../../../../history/background.ts';
import type { AppRequest, FollowUp, Pair } from '../../../../model/app-request.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { type DataFault, interruptsCall } from '../../../../model/data.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import {
  appRequestsOf,
  hasInvariant,
  recordsClient,
  type ServiceOptions,
} from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { SerialFacts } from '../../../../model/stored/data-facts.ts';
import { NO_SERIAL_FACTS } from '../../../../model/test-facts.ts';
import type { Millis } from '../../../../model/time.ts';
import { listOfFacts } from '../../learn/facts/facts.ts';
import { keysAtStakeIn } from '../../learn/requests/guarded-writes.ts';
import { withRecordedRoutes } from '../../service/data-service.ts';
import type { KeyRules } from '../../service/rows/compared-data.ts';
import type { Observation, PlannedCall, PlayOrder } from '../../service/rows/observation.ts';
import { withCommittedCalls } from './committed-calls.ts';
import type { Mismatch, Result } from './comparison.ts';
import { fitsFollowUp } from './orders.ts';
import type { Reference } from './reference.ts';
import { isReplyTable } from './reply-rows.ts';
import { type Effort, LONGEST_WATCH, Sampler } from './sampler.ts';
import { Samples } from './samples.ts';
import {
  answerOn,
  type Evidence,
  mismatchIn,
  type SerialAnswer,
  warningOn,
} from './serial-answer.ts';
import { UNFINISHED } from './serial-words.ts';

/** Two repeats may agree by chance, so a fact that a trial lacks must hold in this many samples. */
const SAMPLES_OF_FACT = 6;
/**
 * A rare background job is unlikely to hit a trial that is shorter than this, and its repeat too.
 */
const SHORT_TRIAL: Millis = 1_000;
/**
 * The samples to take for each round that the difference took to recur. If chance caused it, one of
 * them will very likely show it too.
 */
const SAMPLES_PER_ROUND = 6;
/**
 * A warning after a fault gets no further repeats, since the fault itself usually explains the
 * difference.
 */
const effortForWarning = (fault: DataFault): Effort =>
  fault === 'race' ? { repeats: SAMPLES_OF_FACT } : {};

/** When a mismatch was first seen: the start of its trial, and the number of its round. */
interface Sighting {
  readonly at: number;
  readonly round: number;
}

/** The requests that a trial sends. */
export interface TrialRequests {
  readonly pair: Pair;
  readonly followUp?: FollowUp | undefined;
}

interface JudgedTrial extends TrialRequests {
  readonly fault: DataFault;
  /** The role of the worker that was held back, if one was. */
  readonly worker?: string | undefined;
  /** What was held back is a call to the work address, or its answer. */
  readonly hitsWork?: boolean;
}

export interface EndedTrial extends JudgedTrial {
  readonly isProbe?: boolean | undefined;
  /** What goes wrong through the mistakes that this race has made, and that are proved already. */
  readonly provedHarm?: readonly string[] | undefined;
  /** The proxy has seen no write that a background job could have made. */
  readonly hasOnlyUsualWrites?: boolean;
  /** In milliseconds since 1970. */
  readonly beganAt: number;
  /** The work after a reply was still going on when the test stopped waiting for it. */
  readonly isUnfinished: boolean;
  observe(): Promise<Observation>;
  /** Repeats a check until it passes, or `--settle` is over. */
  settle(passes: () => Promise<boolean>): Promise<unknown>;
}

export class SerialCheck {
  readonly #options: ServiceOptions;
  /** In milliseconds since 1970. */
  readonly #now: () => number;
  readonly #samples: Samples;
  /** With a recorded client, this list grows as the search for pairs learns further variants. */
  #requests: readonly AppRequest[];
  /** The kinds of mismatch that no experiment has explained. */
  readonly #unexplained = new Set<string>();
  /**
   * When each of those first failed a trial. A warning is not repeated, so the rounds that follow
   * one say nothing about how rare its mismatch is.
   */
  readonly #firstFailures = new Map<string, Sighting>();
  /** The kinds of mismatch for which the slowest experiments have been made. */
  readonly #fullyExamined = new Set<string>();
  /**
   * For each column of a pair, in how many races no experiment has explained its difference. After
   * two such races no experiment is left, so later ones are judged at first sight. The faults that
   * let two calls overlap have one count of their own.
   */
  readonly #harmCounts = new Map<string, number>();
  /** How many rounds have been judged for each pair. */
  readonly #roundCounts = new Map<string, number>();
  /** The evidence of an observation stays the same until the samples of its pair change. */
  readonly #evidence = new WeakMap<
    Observation,
    { referenceOfPair: Reference; evidence: Evidence }
  >();

  readonly #counted: readonly string[] | undefined;

  /** @param counted the tables of `--count` */
  constructor(
    options: ServiceOptions,
    keys: KeyRules,
    now: () => number,
    counted?: readonly string[],
  ) {
    this.#counted = counted;
    this.#options = options;
    this.#requests = appRequestsOf(options);
    this.#now = now;
    this.#samples = new Samples(options, keys, now);
  }

  #requestsOf(pair: Pair): AppRequest[] {
    return pair.flatMap((index) => this.#requests[index] ?? []);
  }

  #samplerOf({ pair, followUp }: TrialRequests, profile: CallProfile, play: PlayOrder): Sampler {
    return new Sampler({
      pair,
      followUp,
      requests: this.#requestsOf(pair),
      samples: this.#samples,
      profile,
      play,
      now: this.#now,
    });
  }

  /** Takes the samples that a trial with these calls needs, unless an earlier trial has. */
  prepare(
    trial: TrialRequests,
    calls: readonly PlannedCall[],
    profile: CallProfile,
    play: PlayOrder,
  ): Promise<void> {
    const { pair } = trial;
    if (Math.max(...pair) >= this.#requests.length) {
      this.#requests = appRequestsOf(withRecordedRoutes(this.#options, profile));
    }
    return this.#samplerOf(trial, profile, play).prepare(
      calls,
      !this.#roundCounts.has(pair.join()),
    );
  }

  /** Call it if the requests of a pair no longer do what its samples show, or it is done. */
  forget(pair: Pair): void {
    this.#samples.forget(pair);
    this.#roundCounts.delete(pair.join());
  }

  /** The serial orders of a pair so far, whatever their follow-up. */
  samplesOf(pair: Pair): readonly Result[] {
    return this.#samples.referenceOf(pair).serial;
  }

  /** Sets an observation beside the samples so far. Call it after `prepare`. */
  evidenceOf(
    { pair, followUp, fault, worker, hitsWork }: JudgedTrial,
    profile: CallProfile,
    observation: Observation,
  ): Evidence {
    const referenceOfPair = this.#samples.referenceOf(pair);
    const known = this.#evidence.get(observation);
    if (known?.referenceOfPair === referenceOfPair) return known.evidence;
    const isData = (table: string): boolean =>
      referenceOfPair.isData(table) && (observation.keys !== undefined || !isKeyName(table));
    const serial = referenceOfPair.serial.filter((sample) => fitsFollowUp(sample, followUp));
    const reference = { ...referenceOfPair, serial, isData };
    const evidence = {
      trial: withCommittedCalls(reference.resultOf(observation), reference.serial, fault),
      fault,
      worker,
      hitsWork,
      reference,
      requests: this.#requestsOf(pair),
      options: this.#options,
      queues: queuesIn(profile, pair),
      identity: profilesIn(profile)[pair[0]]?.identity,
      followUp,
      samples: referenceOfPair.serial,
      counted: this.#counted,
      keysAtStake:
        observation.keys &&
        pair.flatMap((index) => keysAtStakeIn(profilesIn(profile)[index] ?? profile, fault)),
    };
    this.#evidence.set(observation, { referenceOfPair, evidence });
    return evidence;
  }

  /**
   * Call it after `prepare`, when the calls are over. It may play orders, which replaces the data.
   */
  async judge(trial: EndedTrial, profile: CallProfile, play: PlayOrder): Promise<SerialAnswer> {
    const { pair, fault, isProbe } = trial;
    const first = await trial.observe();
    const evidence = this.evidenceOf(trial, profile, first);
    const atFirstSight = answerOn(evidence);
    // A probe only narrows down the cause of a confirmed failure, and needs no experiments.
    if (isProbe) return atFirstSight;
    this.#roundCounts.set(pair.join(), (this.#roundCounts.get(pair.join()) ?? 0) + 1);
    const harmKeysOf = ({ harm = [] }: SerialAnswer): string[] =>
      interruptsCall(fault) ? [] : harm.map((name) => `${pair} ${fault === 'race'} ${name}`);
    const counts = harmKeysOf(atFirstSight).map((name) => this.#harmCounts.get(name) ?? 0);
    const mismatch = mismatchIn(evidence);
    const isHarmFullyExamined = counts.length > 0 && Math.min(...counts) >= 2;
    if (!mismatch || isHarmFullyExamined) return atFirstSight;
    const { harm = [] } = atFirstSight;
    if (harm.length > 0 && harm.every((name) => trial.provedHarm?.includes(name))) {
      // Probes follow, and are judged at first sight. So the samples must show what varies.
      await this.#samplerOf(trial, profile, play).complete(first.calls);
      return answerOn(this.evidenceOf(trial, profile, first));
    }
    const answer = await this.#examine(trial, { first, mismatch }, profile, play);
    for (const name of harmKeysOf(answer)) {
      this.#harmCounts.set(name, (this.#harmCounts.get(name) ?? 0) + 1);
    }
    return answer;
  }

  /** Looks for an innocent reason for the mismatch that the `first` observation has. */
  async #examine(
    trial: EndedTrial,
    { first, mismatch }: { readonly first: Observation; readonly mismatch: Mismatch },
    profile: CallProfile,
    play: PlayOrder,
  ): Promise<SerialAnswer> {
    const { pair, fault, beganAt } = trial;
    const sighting = { at: beganAt, round: this.#roundCounts.get(pair.join()) ?? 0 };
    const evidenceOf = (observation: Observation) => this.evidenceOf(trial, profile, observation);
    const isExplained = (observation: Observation): boolean => !mismatchIn(evidenceOf(observation));
    const lasted = this.#now() - beganAt;
    const kind = [
      pair,
      fault,
      trial.worker,
      mismatch.tables.toSorted(),
      mismatch.hasOtherReplies,
    ].join(';');
    const wasSeen = this.#unexplained.has(kind);
    let latestObservation = first;
    // Wait for late work, unless a reply differs, which cannot change any more, or the same
    // mismatch has outlasted `--settle` before.
    if (!wasSeen && !mismatch.tables.some(isReplyTable)) {
      await trial.settle(async () => {
        const observation = await trial.observe();
        // Usually nothing changes, and that is much quicker to see than a mismatch.
        if (isDeepStrictEqual(observation, latestObservation)) return false;
        latestObservation = observation;
        return isExplained(observation);
      });
    }
    const remaining = mismatchIn(evidenceOf(latestObservation));
    if (!remaining) return answerOn(evidenceOf(latestObservation));
    const isInData = remaining.tables.every(evidenceOf(latestObservation).reference.isData);
    if (trial.isUnfinished && isInData) return { result: 'error', output: UNFINISHED };

    const isWarning = warningOn(evidenceOf(latestObservation), remaining) !== undefined;
    const effort = isWarning
      ? effortForWarning(fault)
      : this.#effortFor(kind, trial, lasted, sighting);
    const sampler = this.#samplerOf(trial, profile, play);
    const isKnownWarning = isWarning && wasSeen;
    if (!isKnownWarning)
      await sampler.experiment(
        remaining,
        effort,
        () => mismatchIn(evidenceOf(first)) && mismatchIn(evidenceOf(latestObservation)),
      );
    await sampler.examineIrregularities();
    const explained = [first, latestObservation].find(isExplained);
    if (explained) return answerOn(evidenceOf(explained));
    const answer = answerOn(evidenceOf(latestObservation));
    this.#unexplained.add(kind);
    const isMereWarning = isWarning && answer.result !== 'broken';
    if (!isMereWarning && !this.#firstFailures.has(kind)) this.#firstFailures.set(kind, sighting);
    return answer;
  }

  /** The slowest experiments are made once, when a mismatch fails a second trial. */
  #effortFor(
    kind: string,
    { fault, hasOnlyUsualWrites }: EndedTrial,
    lasted: Millis,
    latest: Sighting,
  ): Effort {
    const earlierSighting = this.#fullyExamined.has(kind)
      ? undefined
      : this.#firstFailures.get(kind);
    if (earlierSighting) this.#fullyExamined.add(kind);
    const samples = earlierSighting
      ? SAMPLES_PER_ROUND * (latest.round - earlierSighting.round)
      : 0;
    if (lasted < SHORT_TRIAL) return { repeats: SAMPLES_OF_FACT, samples };
    return {
      repeats: SAMPLES_OF_FACT,
      samples,
      // Whole seconds let similar trials share their samples.
      pauseFor: fault === 'race' ? 0 : Math.min(1_000 * Math.ceil(lasted / 1_000), LONGEST_WATCH),
      period:
        earlierSighting && !hasOnlyUsualWrites
          ? Math.min(latest.at - earlierSighting.at, LONGEST_WATCH)
          : 0,
    };
  }

  /** What the check has compared for this pair, and what it has left out. */
  factsFor(pair: Pair): SerialFacts {
    const { serial, varying, keysLeftOut, hasChanges } = this.#samples.referenceOf(pair);
    // For a recorded client, any change counts, even one that is not compared. Many recorded
    // requests only set a time, and the answer names that column anyway.
    const isChecked =
      hasInvariant(this.#options) ||
      (hasChanges && recordsClient(this.#options)) ||
      serial.flatMap(listOfFacts).some(({ table }) => !isReplyTable(table));
    const hasRefusal = serial.some(({ calls }) =>
      calls.some(({ outcome }) => outcome !== 'accepted'),
    );
    const uncomparedRequests = isChecked
      ? []
      : [...new Set(this.#requestsOf(pair).map(({ name }) => name))];
    return {
      ...NO_SERIAL_FACTS,
      columns: varying,
      keys: keysLeftOut,
      tablesOfJobs: this.#samples.tablesOfJobs,
      uncompared: uncomparedRequests,
      withoutData: hasChanges || hasRefusal ? [] : uncomparedRequests,
    };
  }
}

/** The tables in which a worker looks for the jobs of these requests. */
const queuesIn = (profile: CallProfile, pair: Pair): string[] =>
  pair.some((index) => profilesIn(profile)[index]?.isAsync) ? polledTablesOf(profile) : [];
