/**
 * Builds the verdict and the exit code of a run's result. The checks have looked only at the
 * history. This adds the errors that the run met, such as a server that did not start, and makes
 * sure that a run which was cut short never counts as a pass.
 */

import type { Judged } from '../../judge/check-history.ts';
import { combineExitCodes, isUnfit } from '../../judge/verdict/exit-code.ts';
import {
  blamesProgram,
  CrashError,
  EXIT,
  exitCodeOf,
  InfrastructureError,
  ProgramError,
  type RedlockChaosError,
  sentenceOf,
  UsageError,
  withoutBlame,
} from '../../model/errors.ts';
import { valuesOf } from '../../model/options/table.ts';
import { type RunSubject, runSubjectOf, witnessOfWork } from '../../model/run-subject.ts';
import type { RunResult } from '../../model/verdict.ts';
import { machineLimitsIn, withLimitInWords } from './machine-limits.ts';

/**
 * An error in the run cuts it short. An error in the removal of the servers leaves the verdict as
 * it is, since the history was complete by then.
 */
export const outcomeOf = (
  judged: Judged,
  runErrors: readonly unknown[],
  removalErrors: readonly unknown[],
  logFolder: string,
) => {
  const outcome = runErrors.length > 0 ? cutShort(judgedOutcome(judged)) : judgedOutcome(judged);
  const errors = [...runErrors, ...removalErrors];
  if (errors.length === 0) return outcome;
  // Only a violation keeps its exit code beside an error. Any other verdict may be that error's
  // doing.
  const codeOfViolation = judged.verdict === 'violated' ? judged.exitCode : EXIT.asExpected;
  // A CrashError carries the last output of the crashed program in `choices`.
  const causes = errors.flatMap((error) => [error, error instanceof Error && error.cause]);
  const lastLines = causes.find((error) => error instanceof CrashError)?.choices ?? [];
  const machineLimits = machineLimitsIn(logFolder);
  const firstError = machineLimits.length > 0 ? withoutBlame(errors[0]) : errors[0];
  return {
    ...outcome,
    ...(lastLines.length > 0 && { lastLines }),
    exitCode: combineExitCodes([codeOfViolation, exitCodeOf(firstError)]),
    ...(blamesProgram(firstError) && { programFailed: true as const }),
    failure: [...errors.map(sentenceOf).map(withLimitInWords), ...machineLimits].join('. '),
  };
};

/** The error of a run that was cut short, for a command that cannot go on without that run. */
export const errorOfRun = (result: RunResult): RedlockChaosError => {
  const { failure = '', lastLines: choices = [], programFailed } = result;
  if (isUnfit(result)) return new UsageError(failure).unshortened();
  return new (programFailed ? ProgramError : InfrastructureError)(failure, {
    choices,
  }).unshortened();
};

const evidenceFieldsOf = (subject: RunSubject): Pick<RunResult, 'witness' | 'lockNotFound'> => {
  const witness = witnessOfWork(subject);
  return { ...(witness && { witness }), ...(subject.isLockNotFound && { lockNotFound: true }) };
};

/** The fields of a result that the history alone decides. */
export const judgedOutcome = (judged: Judged) =>
  ({
    ...(judged.begin?.asked && { asked: judged.begin.asked }),
    ...valuesOf(judged, ['recovery', 'longestStall', 'scripts', 'seenAtEnd', 'subject']),
    ...(judged.begin && evidenceFieldsOf(runSubjectOf(judged.begin))),
    ...(judged.redlockNodes !== undefined && { redlockNodes: judged.redlockNodes }),
    verdict: judged.verdict,
    expected: judged.expected,
    asExpected: judged.asExpected,
    ...(judged.accepted !== undefined && { accepted: judged.accepted }),
    exitCode: judged.exitCode,
    checks: judged.checks,
    outcome: judged.outcome,
    ...(judged.inShort !== undefined && { inShort: judged.inShort }),
    ...(judged.limitBesideBug !== undefined && { limitBesideBug: judged.limitBesideBug }),
    ...(judged.mistakes && { mistakes: judged.mistakes }),
    ...(judged.precaution && { precaution: judged.precaution }),
    ...(judged.causeUnknown && { causeUnknown: judged.causeUnknown }),
    ...(judged.advice !== undefined && { advice: judged.advice }),
    doubts: judged.doubts,
    ...(judged.preventedBy !== undefined && { preventedBy: judged.preventedBy }),
  }) satisfies Partial<RunResult>;

type Outcome = ReturnType<typeof judgedOutcome>;

/**
 * Violations in a partial history are real, but it cannot show that the lock holds, or fails only
 * as expected. So a pass becomes inconclusive, and the user's acceptance of a failure is dropped.
 */
const cutShort = ({ accepted: _, preventedBy: _bug, ...outcome }: Outcome): Outcome => ({
  ...outcome,
  verdict: outcome.verdict === 'holds' ? 'inconclusive' : outcome.verdict,
  asExpected: false,
});
