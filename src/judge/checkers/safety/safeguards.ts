/** Judges the idempotency keys and fencing tokens that an application sends to the work address. */

import type { Hold } from '../../../history/grant.ts';
import { dataLossIn } from '../../../history/jobs.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Piece } from '../../../history/work-record.ts';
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
 * The first token that two copies had for one key. After the servers have lost data, one copy may
 * also get an old token again.
 */
const reusedToken = (run: RunState): Finding[] => {
  const fenced = run.work.pieces.filter(({ fencing }) => fencing !== undefined);
  for (const [key, pieces] of grouped(fenced, (piece) => piece.key)) {
    const firstWith = new Map<bigint | undefined, Piece>();
    const lastOf = new Map<string, Piece>();
    for (const piece of pieces) {
      const { copy, fencing, began } = piece;
      const first = firstWith.get(fencing) ?? piece;
      const isNewToCopy = lastOf.get(copy)?.fencing !== fencing;
      firstWith.set(fencing, first);
      lastOf.set(copy, piece);
      if (first === piece || first.outcome !== 'done' || !isNewToCopy) continue;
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

/** Takes the place of the check of grants' tokens, which an application does not report. */
export const callTokensCheck = (run: RunState): Checker => ({
  name: 'fencing',
  on: {},
  conclude() {
    const tokenCount = run.work.pieces.filter(({ fencing }) => fencing !== undefined).length;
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
