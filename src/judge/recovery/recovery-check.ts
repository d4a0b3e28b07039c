/** Turns the recovery from a failover into the check `liveness`, and into the fields of a result. */

import { failingProductOf } from '../../history/failover/failing-server.ts';
import type { RunState } from '../../history/run-state.ts';
import { blindnessInWords } from '../../model/conversation.ts';
import { PRECAUTIONS } from '../../model/failures.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { CheckResult, RunResult } from '../../model/verdict.ts';
import { countInWords } from '../../model/work-count.ts';
import { activityOf } from './activity.ts';
import { adviceOn } from './client-advice.ts';
import { recoveryTimeOf } from './instance-figures.ts';
import { type JudgedRecovery, judgeRecovery, openRecovery } from './recovery.ts';
import { storedWorkIn } from './stored-work.ts';

interface Doubts {
  readonly unproved: readonly string[];
  readonly missed?: readonly { readonly text: string }[];
}

/**
 * Undefined if the run does not ask for the recovery from a failover.
 * @param isWhole no line is missing before the end of the history
 */
export const recoveryIn = (
  run: RunState,
  { unproved, missed }: Doubts,
  isWhole: boolean,
): JudgedRecovery | undefined => {
  const record = run.rollCall.afterFailover;
  if (!record && !run.begin.failover) return undefined;
  if (!isWhole) return openRecovery('its history is damaged');
  const why =
    run.rollCall.step('skipped')?.why ?? (unproved[0] ?? missed?.[0]?.text)?.replace(/\.$/, '');
  if (why !== undefined || !record) {
    return openRecovery(why ?? 'the test ended before the failover was over');
  }
  const recovery = judgeRecovery(run, record);
  // Commands that are missing from the history could make a healthy instance look stuck.
  return record.blindness && recovery.outcome !== 'recovered'
    ? openRecovery(blindnessInWords(record.blindness))
    : recovery;
};

const VERDICTS = {
  recovered: 'pass',
  stuck: 'fail',
  unprepared: 'fail',
  late: 'fail',
  open: 'inconclusive',
} as const;

const sentenceOf = ({ outcome, text, finding }: JudgedRecovery): string =>
  finding?.text ?? (outcome === 'recovered' ? `Each instance ${text}.` : `No answer: ${text}.`);

const checkOf = (recovery: JudgedRecovery): CheckResult => {
  const { outcome, instances, finding } = recovery;
  const instancesAtWork = instances.filter(({ afterMillis }) => afterMillis !== undefined).length;
  const text = sentenceOf(recovery);
  const doubt = { check: 'liveness', text, contenders: [], lines: [], counts: false } as const;
  return {
    name: 'liveness',
    verdict: VERDICTS[outcome],
    measured: { what: 'instances at work', value: `${instancesAtWork} of ${instances.length}` },
    values: {
      instancesAtWork,
      longestRecoveryMillis:
        instances.length > 0 && instancesAtWork === instances.length && outcome !== 'open'
          ? recoveryTimeOf(instances)
          : null,
      longestWithoutGrantMillis: null,
    },
    findings: outcome === 'recovered' ? [] : [finding ?? doubt],
  };
};

/** A run of `recovery` has no other check. In a scenario of the user, a stuck instance fails it. */
export const withRecovery = (
  checks: readonly CheckResult[],
  recovery: JudgedRecovery | undefined,
): readonly CheckResult[] => {
  if (!recovery) return checks;
  if (checks.length === 0) return [checkOf(recovery)];
  const { verdict, measured, findings } = checkOf(recovery);
  return checks.map((check) =>
    check.name === 'liveness' && verdict === 'fail'
      ? { ...check, verdict, measured, findings: [...findings, ...check.findings] }
      : check,
  );
};

/** The usual advice on a silent server asks for a timeout, which this client has already. */
const RENEW_POOL =
  'Let the pool discard all its connections when one has gone silent. If it cannot do that, shorten its check of a connection, limit the lifetime of each, or keep fewer idle ones.';

/** Undefined unless an instance is late, or lacks a precaution. A bug has its advice in its finding. */
export const remedyOfRecovery = (
  recovery: JudgedRecovery | undefined,
  { clientAdvice }: Pick<RecoveryResult, 'clientAdvice'> = {},
): Pick<RunResult, 'precaution' | 'advice' | 'causeUnknown'> | undefined => {
  const { precaution, advice } = recovery ?? {};
  if (advice !== undefined) return { advice };
  const hasTimeout = clientAdvice?.every(
    ({ need, isUntried }) => isUntried || need === 'renew-pool',
  );
  if (precaution === 'no-reply-timeout' && hasTimeout) return { precaution, advice: RENEW_POOL };
  return precaution && { precaution, advice: PRECAUTIONS[precaution].advice(undefined) };
};

const withActivityAndAdvice = (result: RecoveryResult, run: RunState): RecoveryResult => {
  const activity = activityOf(run, result.instances);
  const advice = adviceOn(run, result);
  return {
    ...result,
    ...(activity && { activity }),
    ...(advice.length > 0 && { clientAdvice: advice }),
  };
};

const storedWorkInWords = ({ work, keepsInvariants, falseInvariant }: RecoveryResult): string[] => [
  ...(work ? [countInWords(work)] : []),
  ...(keepsInvariants ? ['your invariants held'] : []),
  ...(falseInvariant && !falseInvariant.source ? ['an invariant was false afterwards'] : []),
];

export const resultOfRecovery = (
  recovery: JudgedRecovery | undefined,
  run: RunState,
): Pick<RunResult, 'recovery' | 'outcome'> | undefined => {
  const { begin, rollCall } = run;
  const { failover, failingServer: server, failingTopology, recoverWithin: limitMillis } = begin;
  if (!recovery || !failover) return undefined;
  const { finding: _finding, precaution: _precaution, advice: _advice, ...result } = recovery;
  const product = rollCall.failover && failingProductOf(begin, rollCall.failover.traffic);
  const judged: RecoveryResult = {
    failover,
    ...(server && { server }),
    ...(failingTopology && { failingTopology }),
    ...(product && { product }),
    ...(limitMillis && { limitMillis }),
    ...(rollCall.step('skipped')?.isUnused && { isUnused: true }),
    ...result,
    ...storedWorkIn(run),
  };
  const text = [judged.text, ...storedWorkInWords(judged)].join('; ');
  return {
    recovery: withActivityAndAdvice({ ...judged, text }, run),
    outcome: [sentenceOf({ ...recovery, text })],
  };
};
