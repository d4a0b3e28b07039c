/** Adds what became of the lock and of the jobs to the judgement of a run of `recovery`. */

import { EXIT } from '../../model/errors.ts';
import { CHECKS } from '../../model/failures.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { violationInWords } from '../verdict/expectation-in-words.ts';
import type { Judgement } from '../verdict/judge.ts';
import { countJobs } from './job-count.ts';
import { type JudgedLock, judgeLock } from './lock-in-recovery.ts';
import type { WholeRun } from './whole-run.ts';

type JudgedRun = Omit<Judgement, 'failures'> &
  Pick<
    RunResult,
    | 'checks'
    | 'inShort'
    | 'outcome'
    | 'recovery'
    | 'mistakes'
    | 'precaution'
    | 'advice'
    | 'causeUnknown'
  >;

type Publish = (findings: readonly Finding[]) => Finding[];

/** A bug of the lock outranks whatever the roll call has found. */
const withBug = (judged: JudgedRun, { overlap, bug }: JudgedLock, publish: Publish): JudgedRun => {
  if (!bug) return judged;
  const { precaution, advice: _advice, causeUnknown: _causeUnknown, ...rest } = judged;
  const findings = publish(bug.check.findings);
  const check = { ...bug.check, findings, decides: CHECKS[bug.check.name].decides };
  return {
    ...rest,
    verdict: 'violated',
    asExpected: false,
    exitCode: EXIT.violated,
    checks: [check, ...judged.checks],
    violations: [...new Set(findings.map(violationInWords))],
    unexpected: findings,
    mistakes: [...bug.mistakes, ...(precaution ? [] : (judged.mistakes ?? []))],
    ...(overlap.advice !== undefined && { advice: overlap.advice }),
  };
};

/** @param whole undefined for any other run, and if lines are missing from the history */
export const withLockAndJobs = (
  judged: JudgedRun,
  whole: WholeRun | undefined,
  publish: Publish,
): JudgedRun => {
  // A run that names no instance has not got as far as its roll call.
  if (!whole || !judged.recovery?.instances.length) return judged;
  const work = countJobs(whole.facts.run);
  const recovery: RecoveryResult = { ...judged.recovery, ...(work && { work }) };
  const lock = judgeLock(whole);
  if (!lock) return { ...judged, recovery };
  return {
    ...withBug(judged, lock, publish),
    recovery: { ...recovery, overlap: lock.overlap },
    outcome: [...judged.outcome, `The lock did not hold: ${lock.overlap.text}.`],
  };
};
