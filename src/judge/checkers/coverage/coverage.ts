/**
 * The check `coverage`: has the run really tested the lock? Rivals must have contended for it, and
 * each fault that the scenario depends on must have met it while it was in use. Otherwise finding
 * no bug means nothing, and the run is inconclusive.
 *
 * This class chooses the rule that fits the kind of run, and turns its assessment into a result.
 */
import {
  hasFailedToStart,
  hasStartedInOutage,
  idleStartsIn,
} from '../../../history/idle-starts.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CompleteCheckResult } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { ApplicationCoverage } from './application-coverage.ts';
import {
  type CoverageRule,
  type FaultCoverage,
  gapAt,
  hasCheckFailed,
  mustMeet,
} from './coverage-rule.ts';
import { LockCoverage } from './lock-coverage.ts';
import { PeriodCoverage } from './period-coverage.ts';
import { WorkCoverage } from './work-coverage.ts';

const ruleFor = (run: RunState): CoverageRule => {
  const { subject, holds } = run;
  if (holds.periods) return new PeriodCoverage(run, holds.periods);
  if (subject.kind === 'measured-application' && subject.isKeptInside) {
    return new ApplicationCoverage(run);
  }
  return subject.isSelfDriven ? new WorkCoverage(run) : new LockCoverage(run);
};

/** An instance that has not worked during an outage is no pass, even if no rule can blame it. */
const unprovedStartsIn = (run: RunState, before: readonly CheckResult[]): string[] =>
  idleStartsIn(run)
    .filter((idleStart) => !hasFailedToStart(idleStart, run) && !hasCheckFailed(before, 'liveness'))
    .map(
      ({ start, outage }) =>
        `${start.process} did not get the lock before "${outage.words}" was undone, and its start may only have been slow.`,
    );

export class Coverage implements Checker {
  readonly name = 'coverage';
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #rule: CoverageRule;

  constructor(run: RunState) {
    this.#run = run;
    this.#rule = ruleFor(run);
    this.on = this.#rule.on;
  }

  conclude(_: Nanos, before: readonly CheckResult[]): CompleteCheckResult {
    const faults = this.#faultCoverage(before);
    const {
      measured,
      values: { grants, attempts, contended, ...otherValues },
      gaps: gapsOfRule,
    } = this.#rule.assess(faults, before);
    // A scenario that is only about a start needs no contention, which a job queue never has.
    const isProvedByStart = faults.required === 0 && hasStartedInOutage(this.#run);
    const gaps = [...(isProvedByStart ? [] : gapsOfRule), ...unprovedStartsIn(this.#run, before)];
    const injected = this.#run.faults.all.length;
    return {
      name: this.name,
      verdict: gaps.length > 0 ? 'inconclusive' : 'pass',
      measured,
      values: {
        grants,
        attempts,
        contended,
        faults: faults.required,
        met: faults.met,
        injected,
        // Holders that lost their lock without meeting a rival. A rule that counts them overrides
        // this.
        lostUnmet: 0,
        ...otherValues,
      },
      findings: gaps.map((gap) => (typeof gap === 'string' ? gapAt([], gap) : gap)),
    };
  }

  /** Asks the rule about each fault that the scenario depends on. */
  #faultCoverage(before: readonly CheckResult[]): FaultCoverage {
    const { begin, faults } = this.#run;
    const outcomes = faults.all
      .filter(({ step }) => mustMeet(begin.coverage, step))
      .map((fault) => this.#rule.outcomeOf(fault, before));
    // The scenario says which faults must meet their target: all or none (a boolean), or those of
    // the steps that it names. Only a named step can be reported as never injected.
    const { faultsMeetLiveLock: demand } = begin.coverage;
    const namedSteps = typeof demand === 'boolean' ? [] : demand;
    return {
      required: outcomes.length,
      met: outcomes.filter(({ met }) => met).length,
      gaps: outcomes
        .toSorted((one, other) => Number(one.met) - Number(other.met))
        .flatMap(({ gap }) => gap ?? []),
      neverInjected: namedSteps
        .filter((step) => !faults.of(step))
        .map(
          (step) =>
            `The fault of step "${step}" never came, and it was to meet ${this.#rule.target}.`,
        ),
    };
  }
}
