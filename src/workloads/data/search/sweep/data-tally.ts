/**
 * Keeps count of the trials of one pair of requests and one role: which were planned for each
 * fault, and what the search decided about their failures.
 */

import { type DataFault, RACE_FIRST } from '../../../../model/data.ts';
import { FIXED_CLOCK } from '../../../../model/fixed-clock.ts';
import { LOST_WRITE, NO_LOCK_TO_BLAME } from '../../../../model/lost-writes.ts';
import { valuesOf } from '../../../../model/options/table.ts';
import type {
  DataFacts,
  DataFaultFacts,
  FailoverFacts,
} from '../../../../model/stored/data-facts.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { DATA_PREFIX, joinedFailoverFacts } from '../../../../model/test-facts.ts';
import { without } from '../../../../model/without.ts';
import type { Witness } from '../../../../model/witness.ts';
import { isInShard, type ShardPart } from '../../../../search/planned-trial.ts';
import type { Decision } from '../../../../search/search.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { FaultPlan } from '../plan/fault-plan.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { rivalHoldsAfter } from '../plan/plan-data.ts';
import { hasTrials } from '../plan/plan-faults.ts';
import type { DataSuspicion } from './played-batch.ts';

const RACE = 'data:race';
const DESTROYS_DATA = {
  skipped: 'this fault destroys data on its server, whatever your code does',
};
const WITHOUT_LOCK = { skipped: NO_LOCK_TO_BLAME, isMoot: true } as const;

const witnessIn = (race: RaceLine): Witness | undefined => {
  if (race.lostWrites) return race.lostWrites.witness?.kind;
  const { grant, isIdle } = race.leaderChange ?? {};
  if (grant !== undefined) return isIdle ? 'idle-task' : 'new-leader';
  if (race.leaderChange) return undefined;
  if (race.fault !== 'failover') return undefined;
  return race.enteredAfter === undefined ? race.keptOut && 'kept-out' : 'got-in';
};

export class DataTally {
  readonly #outcomes: ReadonlyMap<string, TrialOutcome>;
  readonly #shard: ShardPart | undefined;
  readonly #plans = new Map<DataFault, FaultPlan>();
  /** The faults that break the data with a bug that is not ignored. They need no more trials. */
  readonly #faultsWithBug = new Set<DataFault>();
  readonly #faultsWithIgnoredBug = new Set<DataFault>();
  /** The faults that have broken the data even between two calls. */
  readonly #destructiveFaults = new Set<DataFault>();
  /** For each fault that breaks the data, the scenarios of the runs that prove its bugs. */
  readonly #proofs = new Map<DataFault, Set<string>>();
  /** The bugs that are both confirmed and ignored. */
  readonly #ignoredBugs = new Set<string>();
  readonly #faults: readonly DataFault[];
  /** The tally that counts the races, which belong to no single role. */
  readonly #raceTally: DataTally;
  #hasRace = false;

  /**
   * `outcomes` has the latest outcome of each trial by its name, and grows during the search.
   * @param ofWeb the tally of web, if this tally is a worker's
   */
  constructor(
    outcomes: ReadonlyMap<string, TrialOutcome>,
    shard: ShardPart | undefined,
    injectedFaults: readonly DataFault[],
    ofWeb?: DataTally,
  ) {
    this.#faults = ofWeb ? injectedFaults : ['race', ...injectedFaults];
    this.#raceTally = ofWeb ?? this;
    this.#outcomes = outcomes;
    this.#shard = shard;
  }

  /** Two calls at once break the data, and the user has not ignored that bug. */
  get hasRace(): boolean {
    return this.#hasRace;
  }

  get faults(): DataFacts['faults'] {
    return Object.fromEntries(this.#faults.map((fault) => [fault, this.#factsOf(fault)]));
  }

  /** A forgotten key has let a request make a write again, even if that was only a warning. */
  get hasRepeatedWrite(): boolean {
    const { cases = [] } = this.#plans.get(LOST_WRITE) ?? {};
    return cases.some(
      ({ name }) => this.#outcomes.get(name)?.race?.lostWrites?.harm === 'repeated',
    );
  }

  setPlan(fault: DataFault, plan: FaultPlan): void {
    this.#plans.set(fault, plan);
  }

  /** Adds these trials, also if the fault has found nothing else to aim at. */
  extendPlan(fault: DataFault, added: readonly DataCase[]): void {
    const plan = this.#plans.get(fault);
    const kept = plan && hasTrials(plan) ? plan : { cases: [] };
    this.setPlan(fault, { ...kept, cases: [...kept.cases, ...added] });
  }

  /** Puts these trials first. It does nothing if the fault is no part of the test. */
  addToPlan(fault: DataFault, added: readonly DataCase[]): void {
    const plan = this.#plans.get(fault);
    if (!plan || plan.skipped !== undefined || this.#faultsWithBug.has(fault)) return;
    const cases = [...added, ...without(plan.cases, added, ({ name }) => name)];
    const leftOut = Math.max(0, (plan.leftOut ?? 0) + plan.cases.length - cases.length);
    this.setPlan(fault, { ...plan, cases, leftOut });
  }

  /** The trials whose latest outcome has shown this bug. */
  trialsWith(bug: string): DataTrial[] {
    return [...this.#plans]
      .flatMap(([fault, plan]) => this.#countedCasesOf(fault, plan))
      .filter(({ name }) => this.#bugShownBy(name) === bug)
      .map(({ trial }) => trial.data);
  }

  /** How many trials were not planned, because a call has too many queries. */
  get leftOut(): number {
    return [...this.#plans]
      .filter(([fault, { skipped }]) => skipped === undefined && !this.#faultsWithBug.has(fault))
      .reduce((sum, [, { leftOut = 0 }]) => sum + leftOut, 0);
  }

  /** The trials of a fault that this machine has yet to run. */
  casesToRun(fault: DataFault): DataCase[] {
    const plan = this.#plans.get(fault);
    const cases = plan && plan.skipped === undefined ? this.#ownCasesOf(plan) : [];
    // The kills that have timed a takeover have been run already.
    return cases.filter(({ name }) => !this.#outcomes.has(name));
  }

  /** @param provingTrials the trials whose runs prove the bug, which may be earlier ones */
  addDecision(
    { bug, blamed }: DataSuspicion,
    decision: Decision,
    provingTrials: readonly string[],
  ): void {
    const fault = blamed.trial.data.fault as DataFault;
    // A race may show in any trial, and says nothing about that trial's fault.
    const culprit = bug === RACE ? 'race' : fault;
    const culpritTally = culprit === 'race' ? this.#raceTally : this;

    if (provingTrials.length > 0 && (decision === 'bug' || decision === 'ignored-bug')) {
      const proofs = provingTrials.map((name) => DATA_PREFIX + name);
      culpritTally.#proofs.set(
        culprit,
        new Set([...(culpritTally.#proofs.get(culprit) ?? []), ...proofs]),
      );
    }
    if (decision === 'bug') {
      culpritTally.#faultsWithBug.add(culprit);
      culpritTally.#hasRace ||= bug === RACE;
      // The race would hide what this trial's fault does, so that fault is skipped.
      if (culprit !== fault) this.setPlan(fault, { cases: [], skipped: RACE_FIRST });
    } else if (decision === 'ignored-bug') {
      culpritTally.#faultsWithIgnoredBug.add(culprit);
      this.#raceTally.#ignoredBugs.add(bug);
    } else if (decision === 'control-failed') {
      this.#destructiveFaults.add(fault);
    }
  }

  /**
   * In the result, `held` counts the trials that passed, and `left` those that still lack an
   * answer. `left` is stated only after an ignored bug. Otherwise the report derives it.
   */
  #factsOf(fault: DataFault): DataFaultFacts {
    const plan = this.#plans.get(fault);
    // The test has ended before this fault was planned. We report one trial without an answer, so
    // that the fault does not count as passed.
    if (!plan) return { trials: 1, held: 0 };
    const obstacle = this.#proofs.has(fault) ? undefined : this.#obstacleTo(fault, plan);
    if (obstacle) return { trials: 0, held: 0, ...obstacle };
    const cases = this.#countedCasesOf(fault, plan);
    // A trial does not count if its query turned out not to be the call's (`absent`). But some
    // query must have been held back, or the fault was not tested at all.
    const hasPassedWithHeldQuery = cases.some(
      ({ name, trial }) => trial.data.at && this.#hasPassed(name),
    );
    const [unfinishedJob] = cases.flatMap(({ name }) => this.#whyUnfinished(name) ?? []);
    const names = cases
      .map(({ name }) => name)
      .filter((name) => this.#whyUnfinished(name) === undefined)
      .filter((name) => !hasPassedWithHeldQuery || this.#outcomes.get(name)?.result !== 'absent');
    const trials = names.length;
    if (plan.skipped !== undefined)
      return { trials, held: 0, skipped: plan.skipped, ...valuesOf(plan, ['isMoot']) };

    const held = names.filter((name) => this.#hasPassed(name)).length;
    const countWith = (mark: 'warnings' | 'hasRepeat' | 'losesWork'): number =>
      names.filter((name) => mark in (this.#outcomes.get(name) ?? {})).length;
    const warned = countWith('warnings');
    const repeated = countWith('hasRepeat');
    const lost = countWith('losesWork');
    const unjudged = names.filter((name) => this.#hasPassed(name) && this.#isUnjudged(name)).length;
    const proofs = this.#proofs.get(fault);
    const counts = {
      ...joinedFailoverFacts(names.map((name) => this.#failoverFactsOf(name))),
      trials,
      held,
      ...(proofs && { provedBy: [...proofs].sort() }),
      ...(warned > 0 && { warned }),
      ...(repeated > 0 && { repeated }),
      ...(lost > 0 && { lost }),
      ...(unjudged > 0 && { unjudged }),
      ...(unfinishedJob && { unfinishedJob }),
      ...valuesOf(plan, ['untried']),
    };
    if (this.#faultsWithBug.has(fault)) return { ...counts, isBroken: true };
    const ignored = names.filter((name) => this.#showedIgnoredBug(name)).length;
    const left = trials - held - ignored;
    if (this.#faultsWithIgnoredBug.has(fault)) return { ...counts, isBroken: true, left };
    return ignored > 0 ? { ...counts, left } : counts;
  }

  /** What the trials have shown to keep this fault from being tested. */
  #obstacleTo(fault: DataFault, { cases }: FaultPlan) {
    if (this.#destructiveFaults.has(fault)) {
      // The trials `lost-write` answer for the harm that a failover does by itself.
      return fault === 'failover' ? WITHOUT_LOCK : DESTROYS_DATA;
    }
    const hasFixedClock = cases.some(({ name }) => {
      const outcome = this.#outcomes.get(name);
      return outcome?.result === 'open' && outcome.why === FIXED_CLOCK;
    });
    return hasFixedClock ? { skipped: FIXED_CLOCK } : undefined;
  }

  #failoverFactsOf(trial: string): FailoverFacts {
    const outcome = this.#outcomes.get(trial);
    if (outcome?.result !== 'holds') return {};
    const { lateAfter, forgottenKeys, race } = outcome;
    const witness = race && witnessIn(race);
    return {
      ...(witness && { witnesses: [witness] }),
      ...(lateAfter !== undefined && { late: { trials: 1, after: lateAfter } }),
      ...(forgottenKeys && { forgottenKeys }),
    };
  }

  #whyUnfinished(trial: string): string | undefined {
    const outcome = this.#outcomes.get(trial);
    return outcome?.result === 'unfinished-job' ? outcome.why : undefined;
  }

  #isUnjudged(trial: string): boolean {
    const { unjudged = [], uncompared = [] } = this.#outcomes.get(trial)?.serial ?? {};
    return unjudged.length + uncompared.length > 0;
  }

  #bugShownBy(trial: string): string | undefined {
    const outcome = this.#outcomes.get(trial);
    return outcome?.result === 'broken' ? outcome.bug : undefined;
  }

  #hasPassed(trial: string): boolean {
    return this.#outcomes.get(trial)?.result === 'holds';
  }

  /**
   * A trial that shows an ignored bug has its answer, even if another trial has confirmed the bug.
   */
  #showedIgnoredBug(trial: string): boolean {
    const bug = this.#bugShownBy(trial);
    return bug !== undefined && this.#raceTally.#ignoredBugs.has(bug);
  }

  /**
   * Each machine of `--shard` runs every race, and plans faults only at queries whose race has
   * passed. So a race without an answer counts here even if it belongs to another machine: this one
   * has left out its faults at that query.
   */
  #countedCasesOf(fault: DataFault, plan: FaultPlan): DataCase[] {
    const own = this.#ownCasesOf(plan);
    if (fault !== 'race') {
      return own.flatMap((played) => [
        played,
        ...rivalHoldsAfter(played, this.#outcomes.get(played.name)),
      ]);
    }
    const isOpen = ({ name }: DataCase): boolean =>
      !this.#hasPassed(name) && !this.#showedIgnoredBug(name);
    return plan.cases.filter((race) => own.includes(race) || isOpen(race));
  }

  /** This machine's share of the cases under `--shard`. */
  #ownCasesOf({ cases }: FaultPlan): DataCase[] {
    return cases.filter(({ name }) => isInShard(name, this.#shard));
  }
}
