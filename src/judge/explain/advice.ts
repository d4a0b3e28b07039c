/**
 * Chooses the advice for a lock that failed although no breach (a bug with the requests that prove
 * it) was found. A breach has its own advice. The result is one of:
 * - a missing precaution, which is an optional safeguard such as renewal, with advice on adding it;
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
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { type Cause, type DiagnosedOverlap, reconnectionIn } from '../cause/cause.ts';
import { skewBehind } from '../cause/clock-skew.ts';
import type { Facts } from '../cause/facts.ts';
import { precautionBehind } from '../cause/precaution.ts';
import { provesBug } from '../cause/proved-bug.ts';
import { waitedOutLease } from '../checkers/availability/left-lease.ts';
import { OWN_IDENTITY } from '../duties/proof.ts';
import { violationInWords } from '../verdict/expectation-in-words.ts';
import { leadingMistake } from '../verdict/mistakes.ts';

export type Remedy = Pick<RunResult, 'precaution' | 'advice' | 'causeUnknown'>;

const STOP_THE_WORK =
  'A program stops the work by printing `lost KEY`, and a module by aborting its `lost` signal.';
const WITHOUT_SIGNAL = 'If your library offers no way to do that, make the work safe to run twice.';

const precautionAdvice = (precaution: PrecautionName, { run: { lock, begin } }: Facts): string => {
  const expires = lock.timeout !== undefined || lock.hiddenLease !== undefined;
  const timer = lock.session === undefined || begin.application ? 'lease' : 'session';
  const advice = PRECAUTIONS[precaution].advice(expires ? timer : undefined);
  if (precaution !== 'no-lost-signal') return advice;
  if (begin.application) return `${advice} ${WITHOUT_SIGNAL}`;
  return lock.evidence === 'self-driven' ? advice : `${advice} ${STOP_THE_WORK}`;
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

const adviceOfCheck = (name: string, checks: readonly CheckResult[]): string | undefined => {
  const findings = checks.flatMap((check) =>
    check.name === name ? check.findings.filter(({ counts }) => counts) : [],
  );
  if (findings.length === 0) return undefined;
  const lostItsCounter = name === 'fencing' && !findings.some(({ withoutFault }) => withoutFault);
  return lostItsCounter ? DURABLE_COUNTER : violationNamed(name)?.advice;
};

type Judged = Pick<RunResult, 'asExpected' | 'accepted' | 'mistakes' | 'checks'>;

/**
 * The findings that count as the lock's own mistakes. Empty if the scenario exists to show this
 * failure.
 */
const findingsChargedToLock = (
  { asExpected, accepted, mistakes = [], checks }: Judged,
  { run }: Facts,
): Finding[] => {
  const { expectation } = run.begin;
  const isOnlyTolerated =
    accepted !== undefined ||
    (expectation.kind === 'violations' && expectation.required.length === 0);
  if (asExpected && !isOnlyTolerated) return [];
  return checks
    .flatMap((check) => (check.name === 'thresholds' ? [] : check.findings))
    .filter((finding) => finding.counts && mistakes.includes(violationInWords(finding)));
};

/** `overlap`: the overlap of two holders that the report explains, if the run had one. */
export const remedyOf = (
  judged: Judged,
  overlap: DiagnosedOverlap | undefined,
  facts: Facts,
): Remedy => {
  const remedy = adviceOn(judged, overlap, facts);
  const charges = findingsChargedToLock(judged, facts);
  return remedy.precaution || charges.length === 0 || provesBug(charges, facts)
    ? remedy
    : { causeUnknown: true };
};

const adviceOn = (
  { mistakes = [], checks }: Judged,
  overlap: DiagnosedOverlap | undefined,
  facts: Facts,
): Remedy => {
  const mistake = leadingMistake(mistakes);
  if (
    mistake === undefined ||
    checks.some(({ findings }) => findings.some(({ counts, breach }) => counts && breach))
  ) {
    return {};
  }
  if (skewBehind(checks, facts).length > 0) {
    return { precaution: 'no-server-clock', advice: precautionAdvice('no-server-clock', facts) };
  }
  if (mistake === 'liveness' && waitedOutLease(facts.run)) {
    return {
      precaution: 'no-release-on-failure',
      advice: precautionAdvice('no-release-on-failure', facts),
    };
  }
  const leadingOverlap = overlap && mistake === violationInWords(overlap) ? overlap : undefined;
  if (leadingOverlap && reconnectionIn(leadingOverlap.cause)) return { advice: NO_RECONNECTION };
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
