/** What went wrong in a run, in a few words that name no cause. */
import type { CheckName } from '../../model/expectation.ts';
import type { RunResult } from '../../model/verdict.ts';

/** The worst first. */
const HARMS: readonly (readonly [CheckName, string])[] = [
  ['mutual-exclusion', 'holders overlap'],
  ['once-per', 'work is not done exactly once'],
  ['ledger', 'updates are lost'],
  ['release', "a holder's key is removed or changed"],
  ['grant', 'a grant has no valid lease'],
  ['continuity', 'a lost lock is renewed'],
  ['fencing', 'fencing tokens do not grow'],
  ['liveness', 'the lock is not granted'],
  ['residue', 'a key stays behind'],
  ['thresholds', 'a threshold is missed'],
];

/** The checks behind the lock's own mistakes come first, since a run may also have hit a limit. */
export const harmInWords = ({ checks, mistakes = [], verdict }: RunResult): string => {
  const own = HARMS.find(([check]) => mistakes.some((name) => name.split(':')[0] === check));
  const [, harm] = own ?? HARMS.find(([check]) => checks.some((one) => one.name === check && one.verdict === 'fail')) ?? [];
  return harm ?? (verdict === 'violated' ? 'a safety check fails' : 'the lock is not granted');
};
