/**
 * Notes on what happened to an application's jobs, which are appended to a row of the "What if"
 * table. For example: "2 jobs ran again, as --delivery allows". They come from the check
 * `delivery`, which counts lost and repeated jobs, and from caveats. Repeated work is absorbed if a
 * remedy, such as an idempotency key, made it harmless.
 */

import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { type CheckResult, caveatsIn, type Finding } from '../../model/verdict.ts';
import type { ScoredRun } from './scored-run.ts';

const checksOf = (runs: readonly ScoredRun[]): CheckResult[] =>
  runs.flatMap(({ result }) => result.checks);

/** The first caveat of each kind. */
export const caveatsOf = (runs: readonly ScoredRun[]): Finding[] =>
  [...grouped(caveatsIn(checksOf(runs)), ({ caveat }) => caveat).values()].map(([first]) => first);

/** Adds up one counter of the check `delivery`, such as `retried`, over the runs. */
export const jobCountOf = (runs: readonly ScoredRun[], counter: string): number =>
  checksOf(runs).reduce(
    (total, { name, values }) => total + (name === 'delivery' ? Number(values[counter]) : 0),
    0,
  );

/**
 * The check `delivery` passes only if the user has stated a promise with `--delivery`, and the jobs
 * have kept it.
 */
export const keepsDelivery = (runs: readonly ScoredRun[]): boolean => {
  const deliveries = checksOf(runs).filter(({ name }) => name === 'delivery');
  return deliveries.length > 0 && deliveries.every(({ verdict }) => verdict === 'pass');
};

export const caveatInWords = ({ text, why }: Finding): string =>
  `${text} That does not fail the test: ${why}`;

/** Returns sentences without their final full stop. */
export const jobNotesOf = (runs: readonly ScoredRun[]): string[] => {
  const checks = checksOf(runs);
  const sum = (counter: string): number => jobCountOf(runs, counter);
  // The check of mutual exclusion passes despite overlaps if all were absorbed, and says why.
  const whyHarmless = checks.find(
    ({ name, verdict, values }) =>
      name === 'mutual-exclusion' && verdict === 'pass' && 'absorbed' in values,
  )?.findings[0]?.why;
  const caveats = caveatsOf(runs).map(caveatInWords);
  // A lost or repeated job `counts` as a failure if the user's `--delivery` promise forbids it.
  const brokenPromise = checks
    .flatMap(({ findings }) => findings)
    .find(({ check, counts }) => check === 'delivery' && counts);
  const areRepeatsAllowed = !checks.some(
    ({ name, findings }) => name === 'delivery' && findings.length > 0,
  );
  return [
    ...(brokenPromise ? [brokenPromise.text.replace(/\.$/, '')] : []),
    ...caveats,
    whyHarmless
      ? `Holders overlapped, but ${whyHarmless}`
      : sum('absorbed') > 0 && 'A job ran again, but its Idempotency-Key made it take effect once',
    sum('failed') > 0 &&
      `The test made ${plural(sum('failed'), 'job')} fail, and saw ${sum('retried') || 'none'} tried again`,
    areRepeatsAllowed &&
      sum('repeated') > 0 &&
      `${plural(sum('repeated'), 'job')} ran again, as --delivery allows`,
  ].filter((note) => note !== false);
};
