/**
 * Judges the safeguards with which an application can make a failed lock harmless. A call to the
 * work address may carry two headers:
 * - `Idempotency-Key`: of several calls with the same key, only the first takes effect.
 * - `Fencing-Token`: a call whose token is lower than an earlier one is refused.
 *
 * Here a hold is the time for which its call is open.
 */

import type { Hold } from '../../../history/hold.ts';
import { dataLossIn } from '../../../history/jobs.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { JobAttempt } from '../../../history/work-record.ts';
import { grouped } from '../../../model/grouped.ts';
import { plural } from '../../../model/phrases.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';

/** Explains why two overlapping calls did no harm. Undefined if both calls could take effect. */
export const absorptionOf = (holds: readonly Hold[], { work }: RunState): string | undefined => {
  const [one, other] = holds.map((hold) => work.of(hold));
  if (!one || !other) return undefined;
  if (one.idempotency !== undefined && one.idempotency === other.idempotency) {
    return 'both calls had the same Idempotency-Key, so they took effect once';
  }
  if (one.fencing === undefined || other.fencing === undefined || one.fencing === other.fencing) {
    return undefined;
  }
  const callWithLowerToken = one.fencing < other.fencing ? one : other;
  return callWithLowerToken.outcome === 'done'
    ? undefined
    : 'the call with the lower Fencing-Token took no effect';
};

const isOtherCompletedCall = (first: JobAttempt, attempt: JobAttempt): boolean =>
  first !== attempt && first.outcome === 'done';

/**
 * Reports the first fencing token that was given out twice for one key, as a list of at most one
 * finding.
 */
const reusedToken = (run: RunState): Finding[] => {
  const callsWithToken = run.work.attempts.filter(({ fencing }) => fencing !== undefined);
  for (const [key, attempts] of grouped(callsWithToken, (attempt) => attempt.key)) {
    const firstByToken = new Map<bigint | undefined, JobAttempt>();
    const lastByInstance = new Map<string, JobAttempt>();
    for (const attempt of attempts) {
      const { instance, fencing, began } = attempt;
      const first = firstByToken.getOrInsert(fencing, attempt);
      const repeatsOwnLastToken = lastByInstance.get(instance)?.fencing === fencing;
      lastByInstance.set(instance, attempt);
      const wasTokenUsedBefore = isOtherCompletedCall(first, attempt);
      // An instance may make several calls in a row under one grant, and so with one token.
      if (!wasTokenUsedBefore || repeatsOwnLastToken) continue;
      // A restart or failover between the two calls, which may have reset the counter of tokens.
      const loss = dataLossIn(first.began.at, began.at, run);
      // An instance that returns to one of its own tokens is reported only after such a fault.
      if (!loss && first.instance === instance) continue;
      return [
        {
          check: 'fencing',
          key,
          counts: false,
          caveat: 'token repeated',
          text: `${instance} sent the Fencing-Token ${fencing} for ${key}${loss ? ` after "${loss.words}"` : ''}, and ${first.instance} had used it before.`,
          why: 'only an overlap fails a run. Take the tokens from a durable counter that only grows',
          contenders: [first.instance, instance],
          lines: [first.began.line, began.line],
        },
      ];
    }
  }
  return [];
};

/**
 * The check `fencing` for an application. It reads the tokens from its calls, since an application
 * does not report its grants.
 */
export const callTokensCheck = (run: RunState): Checker => ({
  name: 'fencing',
  conclude() {
    const tokenCount = run.work.attempts.filter(({ fencing }) => fencing !== undefined).length;
    const findings = reusedToken(run);
    return {
      name: 'fencing',
      verdict: tokenCount > 0 && findings.length === 0 ? 'pass' : 'info',
      measured:
        tokenCount === 0
          ? { what: 'fencing tokens', value: 'the lock gives none' }
          : {
              what: plural(tokenCount, 'fencing token'),
              value: findings.length > 0 ? 'some repeat' : 'none repeats',
            },
      values: { given: tokenCount, bad: findings.length },
      findings,
    };
  },
});
