/** The sentences below the headline of `test`: what to do about the results that are no bugs, and what the table of questions leaves out. */

import { PRECAUTIONS } from '../../model/failures.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { hasUncheckedData } from './data-answers.ts';
import { risksOf } from './effects.ts';
import { caveatInWords, caveatsOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

const LIMIT = 'A limit is not your fault: a correct lock of this kind has it too.';
const HARMLESS = 'To make a second run harmless, use an idempotency key, or a fencing token that your database checks.';

/** One paragraph each. */
export const remediesOf = (runs: readonly ScoredRun[], { data }: TestFacts): string[] => {
  const tolerated = runs.filter(({ status, isIgnored }) => status === 'passed' && !isIgnored);
  const precautions = new Set(
    tolerated.flatMap(({ failureClass, result: { precaution } }) =>
      failureClass === 'precaution' && precaution ? (PRECAUTIONS[precaution]?.inShort ?? precaution) : [],
    ),
  );
  const hasLimit = tolerated.some(({ failureClass }) => failureClass === 'limit');
  // With an invariant, only its failure calls for a remedy.
  const runsTwice = !data && risksOf(tolerated).includes('run twice');
  const caveat = caveatsOf(runs).find(({ caveat }) => caveat !== 'job repeated');
  return [
    caveat ? `${caveatInWords(caveat)}.` : '',
    [hasLimit && LIMIT, runsTwice && HARMLESS].filter(Boolean).join(' '),
    precautions.size > 0 ? `Optional precautions: ${[...precautions].join('; ')}.` : '',
  ].filter(Boolean);
};

/** Empty if the questions say it all. */
export const untestedInWords = (runs: readonly RunResult[], { data, sweep: { skipped, leftOut = 0 } }: TestFacts): string[] => {
  const gaps = [
    !data && hasUncheckedData(runs) && 'your data (add --verify-sql or --verify)',
    data?.requests === 0 && 'two calls at once (add --load)',
    data?.claimKeptFor !== undefined && `a claim that expires after more than ${duration(data.claimKeptFor)} (state it with --ttl)`,
    !data?.requests && runs.some(({ witness }) => witness === 'requests') && 'the work itself (let it call $WORK_URL/KEY)',
    runs.some(({ lockNotFound }) => lockNotFound) && 'releases and renewals (the lock was not found on the servers)',
    skipped !== undefined && (data?.withoutLock === undefined ? 'a fault at each request' : 'the lock itself'),
    leftOut > 0 && `faults at ${plural(leftOut, 'request')} (use \`hunt\`)`,
  ].filter(Boolean);
  return gaps.length > 0 ? [`Not tested: ${gaps.join('; ')}.`] : [];
};
