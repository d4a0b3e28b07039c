/**
 * The check `fencing`: tokens must never repeat, and an attempt that begins after a grant must get
 * a higher token than that grant. "Before" and "after" are decided by the order of the lines in the
 * run's history.
 */
import type { Grant } from '../../../history/grant.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { plural } from '../../../model/phrases.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { MOST_FINDINGS } from '../checker.ts';

interface WrongToken {
  readonly earlier: Grant;
  readonly later: Grant;
  readonly text: string;
}

/** Tokens are compared as numbers, since `07` equals `7`. */
const tokenOf = ({ fencing = '0' }: Grant): bigint => BigInt(fencing);

/**
 * An attempt that began after another's `ok` needs a higher token. Concurrent grants only need
 * different ones.
 */
const wrongTokensIn = (grants: readonly Grant[]): WrongToken[] => {
  const wrong: WrongToken[] = [];
  const byToken = new Map<string, Grant>();
  // By key: the grants that had a higher token than all before.
  const highestByKey = new Map<string, Grant[]>();
  for (const later of grants) {
    const { contender, key, invokeLine } = later;
    const token = tokenOf(later);
    const same = byToken.get(`${token} ${key}`);
    if (same) {
      const text = `${same.contender} and ${contender} were both given the fencing token ${token} of ${key}.`;
      wrong.push({ earlier: same, later, text });
    }
    byToken.set(`${token} ${key}`, later);
    const highest = highestByKey.getOrInsert(key, [later]);
    const earlier = highest.findLast(({ okLine }) => okLine < invokeLine);
    if (earlier && tokenOf(earlier) > token) {
      const text = `${contender} was given the fencing token ${token} of ${key} after ${earlier.contender} had been given ${tokenOf(earlier)}.`;
      wrong.push({ earlier, later, text });
    }
    if (tokenOf(highest.at(-1) ?? later) < token) highest.push(later);
  }
  return wrong;
};

/**
 * Whether the overlap began after the wrong token was given, and while its holders had those two
 * grants. The verdict then treats the two findings as one failure.
 */
const mayHaveCaused = ({ earlier, later }: WrongToken, overlap: Finding): boolean => {
  const { key, contenders, from = 0 } = overlap;
  const isInUse = ({ contender, releaseInvokedAt = NEVER }: Grant): boolean =>
    contenders.includes(contender) && from <= releaseInvokedAt;
  return key === later.key && later.okAt < from && isInUse(earlier) && isInUse(later);
};

export const fencingCheck = ({ grants, begin: { fenced } }: RunState): Checker => ({
  name: 'fencing',
  conclude(_, before) {
    const withToken = grants.all.filter(({ fencing }) => fencing !== undefined);
    const given = withToken.length;
    const wrong = wrongTokensIn(withToken);
    // A resource that checks tokens relies on them during an overlap of two holders. A wrong token
    // is then a failure in itself, and is not attributed to the overlap.
    const overlaps = before.flatMap(({ name, findings }) =>
      name === 'mutual-exclusion' && !fenced ? findings : [],
    );
    const unlessFailed: CheckVerdict = given === 0 ? 'info' : 'pass';
    return {
      name: 'fencing',
      verdict: wrong.length > 0 ? 'fail' : unlessFailed,
      measured:
        given === 0
          ? { what: 'fencing tokens', value: 'the lock gives none' }
          : {
              what: plural(given, 'fencing token'),
              value: `${wrong.length || 'none'} out of order`,
            },
      values: { given, bad: wrong.length, ...(fenced && { checked: 1 }) },
      findings: wrong.slice(0, MOST_FINDINGS).map((token) => ({
        check: 'fencing',
        text: token.text,
        key: token.later.key,
        contenders: [token.earlier.contender, token.later.contender],
        lines: [token.earlier.okLine, token.later.invokeLine, token.later.okLine],
        counts: true,
        ofOverlap: overlaps.some((overlap) => mayHaveCaused(token, overlap)),
      })),
    };
  },
});
