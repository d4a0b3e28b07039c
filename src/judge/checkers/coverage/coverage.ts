/**
 * The check `coverage`: has the run really tested the lock? Rivals must have contended for it, and
 * each fault that the scenario depends on must have met it while it was in use. Otherwise finding
 * no bug means nothing, and the run is inconclusive.
 *
 * This file chooses the rule that fits the kind of run, and turns its assessment into a result.
 */
import {
  hasFailedToStart,
  hasStartedInOutage,
  idleStartsIn,
} from '../../../history/idle-starts.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { applicationCoverage } from './application-coverage.ts';
import { type CoverageRule, gapAt, hasCheckFailed } from './coverage-rule.ts';
import { lockCoverage } from './lock-coverage.ts';
import { periodCoverage } from './period-coverage.ts';
import { workCoverage } from './work-coverage.ts';

const ruleFor = ({ subject, holds }: RunState): CoverageRule => {
  if (holds.periods) return periodCoverage(holds.periods);
  if (subject.kind === 'measured-application' && subject.isKeptInside) return applicationCoverage;
  return subject.isSelfDriven ? workCoverage : lockCoverage;
};

/** An instance that has not worked during an outage is no pass, even if no rule can blame it. */
const unprovedStartsIn = (run: RunState, before: readonly CheckResult[]): string[] =>
  idleStartsIn(run)
    .filter((idleStart) => !hasFailedToStart(idleStart, run) && !hasCheckFailed(before, 'liveness'))
    .map(
      ({ start, outage }) =>
        `${start.process} did not get the lock before "${outage.words}" was undone, and its start may only have been slow.`,
    );

export const coverageCheck = (run: RunState): Checker => ({
  name: 'coverage',
  conclude(_, before) {
    const {
      faults,
      measured,
      values: { grants, attempts, contended, ...otherValues },
      gaps: gapsOfRule,
    } = ruleFor(run)(run, before);
    // A scenario that is only about a start needs no contention, which a job queue never has.
    const isProvedByStart = faults.required === 0 && hasStartedInOutage(run);
    const gaps = [...(isProvedByStart ? [] : gapsOfRule), ...unprovedStartsIn(run, before)];
    return {
      name: 'coverage',
      verdict: gaps.length > 0 ? 'inconclusive' : 'pass',
      measured,
      values: {
        grants,
        attempts,
        contended,
        faults: faults.required,
        met: faults.met,
        injected: run.faults.all.length,
        // Holders that lost their lock without meeting a rival. A rule that counts them overrides
        // this.
        lostUnmet: 0,
        ...otherValues,
      },
      findings: gaps.map((gap) => (typeof gap === 'string' ? gapAt([], gap) : gap)),
    };
  },
});
