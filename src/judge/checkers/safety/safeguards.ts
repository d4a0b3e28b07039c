/**
 * Judges the safeguards with which an application can make a failed lock harmless. In a test, the
 * application does its work by calling the test's work address, an HTTP endpoint. Such a call (a
 * "piece" of work) may carry two headers:
 * - `Idempotency-Key`: of several calls with the same key, only the first takes effect.
 * - `Fencing-Token`: a call whose token is lower than an earlier one is refused.
 *
 * A copy is one instance of the application, and a hold is the time for which its call is open.
 */

import type { Hold } from '../../../history/grant.ts';
import { dataLossIn } from '../../../history/jobs.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { JobAttempt } from '../../../history/work-record.ts';
import { grouped } from '../../../model/grouped.ts';
import { plural } from '../../../model/phrases.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';

/** Why the overlap of two calls did no harm; undefined if both could take effect. */
export const absorptionOf = (holds: readonly Hold[], { work }: RunState): string | undefined => {
  const [one, other] = holds.map((hold) => work.of(hold));
  if (!one || !other) return undefined;
  if (one.idempotency !== undefined && one.idempotency === other.idempotency) {
    return 'both calls had the same Idempotency-Key, so they took effect once';
  }
  if (one.fencing === undefined || other.fencing === undefined || one.fencing === other.fencing) {
    return undefined;
  }
  return (one.fencing < other.fencing ? one : other).outcome === 'done'
    ? undefined
    : 'the call with the lower Fencing-Token took no effect';
};

/**
 * A caveat about the first fencing token that two copies used for one key, or nothing. After the
 * servers have lost data, a single copy may also get an old token again.
 */
const reusedToken = (run: RunState): Finding[] => {
  const fenced = run.work.attempts.filter(({ fencing }) => fencing !== undefined);
  for (const [key, attempts] of grouped(fenced, (attempt) => attempt.key)) {
    const firstByToken = new Map<bigint | undefined, JobAttempt>();
    const lastByCopy = new Map<string, JobAttempt>();
    for (const attempt of attempts) {
      const { copy, fencing, began } = attempt;
      const first = firstByToken.get(fencing) ?? attempt;
      const isNewToCopy = lastByCopy.get(copy)?.fencing !== fencing;
      firstByToken.set(fencing, first);
      lastByCopy.set(copy, attempt);
      if (first === attempt || first.outcome !== 'done' || !isNewToCopy) continue;
      const loss = dataLossIn(first.began.at, began.at, run);
      if (!loss && first.copy === copy) continue;
      return [
        {
          check: 'fencing',
          key,
          counts: false,
          caveat: 'token repeated',
          text: `${copy} sent the Fencing-Token ${fencing} for ${key}${loss ? ` after "${loss.words}"` : ''}, and ${first.copy} had used it before.`,
          why: 'only an overlap fails a run. Take the tokens from a durable counter that only grows',
          contenders: [first.copy, copy],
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
  on: {},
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
