/**
 * Chooses the advice for a lock that failed although no breach was found. A breach has its own
 * advice. The result is one of:
 * - a missing precaution, with advice on adding it;
 * - advice on a mistake that the history proves, such as an error that was taken for a grant;
 * - `causeUnknown`, if a correct lock might have failed in the same way; or
 * - nothing.
 */

import {
  PRECAUTIONS,
  type PrecautionName,
  VIOLATIONS,
  violationNamed,
} from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { type Cause, type DiagnosedOverlap, isDiagnosed, reconnectionIn } from '../cause/cause.ts';
import { skewBehind } from '../cause/clock-skew.ts';
import type { Facts } from '../cause/facts.ts';
import { areRepeatsOfCutOffWork, precautionBehind } from '../cause/precaution.ts';
import { provesBug } from '../cause/proved-bug.ts';
import { waitedOutLease } from '../checkers/availability/left-lease.ts';
import { OWN_IDENTITY } from '../duties/proof.ts';
import { violationInWords } from '../verdict/expectation-in-words.ts';
import { leadingMistake } from '../verdict/mistakes.ts';

export type Remedy = Pick<RunResult, 'precaution' | 'advice' | 'causeUnknown'>;

const STOP_THE_WORK =
  'A program stops the work by printing `lost KEY`, and a module by aborting its `lost` signal.';
const MONOTONIC_CLOCK =
  'Measure that with a monotonic clock, since a step of the wall clock can hide the delay.';
const WITHOUT_SIGNAL = 'If your library offers no way to do that, make the work safe to run twice.';

/** Words the advice for a missing precaution so that it fits this kind of lock and program. */
const precautionAdvice = (
  precaution: PrecautionName,
  { run: { lock, subject, faults } }: Facts,
): string => {
  const expires = lock.expiresAfter !== undefined;
  // For an application, `session` only holds its measured lease, so the advice says "lease".
  const wordForTimer =
    lock.session === undefined || subject.kind === 'measured-application' ? 'lease' : 'session';
  const advice = PRECAUTIONS[precaution].advice(expires ? wordForTimer : undefined);
  // A lock that does check its lease fails here too, if it reads the wall clock.
  const hadClockStep = faults.all.some(({ kind }) => effectsOf(kind).movesContenderClock);
  if (precaution === 'no-validity-check' && hadClockStep) return `${advice} ${MONOTONIC_CLOCK}`;
  if (precaution !== 'no-lost-signal') return advice;
  // The lock does not tell its holder of a loss. Add what this kind of program can do about that.
  if (subject.kind === 'measured-application') return `${advice} ${WITHOUT_SIGNAL}`;
  return subject.isSelfDriven ? advice : `${advice} ${STOP_THE_WORK}`;
};

const NO_RECONNECTION =
  'The lock ends with its connection. Stop the work when that connection ends, and do not reconnect silently.';

const DURABLE_COUNTER =
  'Take the fencing tokens from a counter that survives the loss of a server, such as a revision of etcd.';

/** The advice by the cause of an overlap. Only causes that the history proves have any. */
const CAUSE_ADVICE: Partial<Readonly<Record<Cause['kind'], string>>> = {
  'early-release': 'Release the lock only after the work has ended.',
  'error-as-grant':
    'Treat an error or a timeout as a refusal, and enter only on a reply that grants the lock.',
  'same-token': OWN_IDENTITY,
  'stolen-key': VIOLATIONS.release.advice,
  minority: 'Enter only after a majority of the servers has granted the lock.',
};

/** The advice for a failed check, such as `release`. Undefined if that check has not failed. */
const adviceOfCheck = (name: string, checks: readonly CheckResult[]): string | undefined => {
  const findings = checks.flatMap((check) =>
    check.name === name ? check.findings.filter(({ counts }) => counts) : [],
  );
  if (findings.length === 0) return undefined;
  // If fencing tokens went wrong only after faults, the servers have lost the counter behind them.
  const lostItsCounter = name === 'fencing' && !findings.some(({ withoutFault }) => withoutFault);
  return lostItsCounter ? DURABLE_COUNTER : violationNamed(name)?.advice;
};

/**
 * What the judge has already decided about the run.
 * - `asExpected`: the run came out as its scenario, or the user, said that it must or may.
 * - `accepted`: set if the failure is expected only because the user has chosen to accept it.
 * - `mistakes`: the violations that a correct lock of this kind avoids, by their names, such as
 *   `mutual-exclusion:overrun`. `violationInWords` gives that name for a finding.
 */
type Judged = Pick<RunResult, 'asExpected' | 'accepted' | 'mistakes' | 'checks'>;

/** Whether the run failed as intended, because its scenario exists to demonstrate that failure. */
const isIntendedFailure = ({ asExpected, accepted }: Judged, { run }: Facts): boolean => {
  if (!asExpected) return false;
  // A failure that the user puts up with is still the lock's mistake.
  if (accepted !== undefined) return false;
  // A failure that the scenario allows, but does not require, is the lock's mistake too.
  const { expectation } = run.begin;
  const isOnlyAllowed = expectation.kind === 'violations' && expectation.required.length === 0;
  return !isOnlyAllowed;
};

/**
 * The findings that count as the lock's own mistakes. A missed performance threshold is not a
 * mistake.
 */
const findingsChargedToLock = (judged: Judged, facts: Facts): Finding[] => {
  if (isIntendedFailure(judged, facts)) return [];
  const { mistakes = [], checks } = judged;
  return checks
    .flatMap((check) => (check.name === 'thresholds' ? [] : check.findings))
    .filter((finding) => finding.counts && mistakes.includes(violationInWords(finding)));
};

/** `overlap`: the overlap that the report explains, if the run had one. */
export const remedyOf = (
  judged: Judged,
  overlap: DiagnosedOverlap | undefined,
  facts: Facts,
): Remedy => {
  const remedy = adviceOn(judged, overlap, facts);
  // A missing precaution explains the failure, whether or not there is also a bug.
  if (remedy.precaution) return remedy;
  const chargedFindings = findingsChargedToLock(judged, facts);
  if (chargedFindings.length === 0) return remedy;
  // Advice that names no precaution implies a bug, so it is given only if the history proves one.
  return provesBug(chargedFindings, facts) ? remedy : { causeUnknown: true };
};

/**
 * The missing precaution that the run as a whole shows. In the order of the code: the lock failed
 * only after the test had moved a contender's clock; it was left to expire after failed work; or a
 * job was repeated while an instance that was cut off from its servers still worked on it.
 */
const precautionOfRun = (
  mistake: string,
  checks: readonly CheckResult[],
  facts: Facts,
): PrecautionName | undefined => {
  if (skewBehind(checks, facts).length > 0) return 'no-server-clock';
  if (mistake === 'liveness' && waitedOutLease(facts.run)) return 'no-release-on-failure';
  if (mistake === 'once-per' && areRepeatsOfCutOffWork(checks, facts)) return 'no-lost-signal';
  return undefined;
};

/** The advice on the most important mistake. The most specific explanation is tried first. */
const adviceOn = (
  { mistakes = [], checks }: Judged,
  overlap: DiagnosedOverlap | undefined,
  facts: Facts,
): Remedy => {
  const mistake = leadingMistake(mistakes);
  if (mistake === undefined) return {};
  const hasBreach = checks.some(({ findings }) =>
    findings.some(({ counts, breach }) => counts && breach),
  );
  if (hasBreach) return {};
  const ofWholeRun = precautionOfRun(mistake, checks, facts);
  if (ofWholeRun) return { precaution: ofWholeRun, advice: precautionAdvice(ofWholeRun, facts) };
  // The overlap that the report explains may be a limit, and another one the mistake.
  const leadingOverlap = [
    overlap ?? [],
    checks.flatMap(({ findings }) => findings.filter(isDiagnosed)),
  ]
    .flat()
    .find((candidate) => violationInWords(candidate) === mistake);
  if (leadingOverlap && reconnectionIn(leadingOverlap.cause)) return { advice: NO_RECONNECTION };
  // The check `grant` fails if the lock was granted with a lease that was already over.
  const precaution =
    mistake === 'grant'
      ? 'no-validity-check'
      : leadingOverlap && precautionBehind(leadingOverlap, facts);
  if (precaution) return { precaution, advice: precautionAdvice(precaution, facts) };
  const advice = leadingOverlap
    ? CAUSE_ADVICE[leadingOverlap.cause.kind]
    : adviceOfCheck(mistake, checks);
  return advice === undefined ? {} : { advice };
};
