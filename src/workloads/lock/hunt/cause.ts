/**
 * Names the cause of a failed run of a lock, so that a search for bugs, such as `hunt`, reports
 * each bug only once.
 *
 * Each breach belongs to the group of one symptom, as `release:foreign-delete` belongs to
 * `stolen-key`.
 */

import { violationInWords } from '../../../judge/verdict/expectation-in-words.ts';
import {
  BREACH_NAMES,
  BREACHES,
  type BreachName,
  DUTIES,
  HUNT_CAUSES,
  type HuntCauseName,
  violationNamed,
} from '../../../model/failures.ts';
import type { Finding, RunResult } from '../../../model/verdict.ts';
import type { RunFindings } from '../../../search/until-find.ts';

/** One entry of `CAUSES`. Causes are compared by identity. */
export interface HuntCause {
  /** The name of the symptom. For a breach, it is the name of the group that it belongs to. */
  readonly name: HuntCauseName;
  readonly sentence: string;
  /** Undefined for a symptom. */
  readonly breach?: BreachName;
  /** The lock stays safe, but keeps contenders waiting. */
  readonly isStandstill: boolean;
  /** A busy machine can produce it, so it counts only if it happens again. */
  readonly dependsOnTime: boolean;
}

/** If a run shows several causes, the earliest in this list names it. Breaches come first. */
export const CAUSES: readonly HuntCause[] = [
  ...BREACH_NAMES.map((breach) => {
    const { duty, title } = BREACHES[breach];
    const name = DUTIES[duty];
    // The only evidence for `release:other-name` is an overlap after a lock of another name was
    // used, and that may be chance.
    const dependsOnTime = HUNT_CAUSES[name].dependsOnTime || breach === 'release:other-name';
    return { ...HUNT_CAUSES[name], dependsOnTime, name, breach, sentence: `${title}.` };
  }),
  // A group without a sentence only collects breaches, and is no symptom of its own.
  ...Object.entries(HUNT_CAUSES).flatMap(([name, { sentence, ...traits }]) =>
    sentence ? { ...traits, name: name as HuntCauseName, sentence } : [],
  ),
];

/** Whether a violation, such as `mutual-exclusion:split-brain`, is a sign of this cause. */
const shows = (violation: string, { breach, name }: HuntCause): boolean =>
  breach ? violation === breach : violationNamed(violation)?.cause === name;

/** `own`: only failures that the built-in lock of the same kind avoids. `any`: all failures. */
export type Scope = 'own' | 'any';

/**
 * The names of a run's violations. `mistakes` are those that the built-in lock avoids, with proved
 * breaches first.
 */
const failuresIn = (
  { verdict, mistakes = [], checks }: RunFindings,
  scope: Scope,
): readonly string[] => {
  if (verdict !== 'violated' && verdict !== 'unavailable') return [];
  if (scope === 'own') return mistakes;
  const counting = checks.flatMap((check) =>
    check.verdict === 'fail' ? check.findings.filter(({ counts }) => counts) : [],
  );
  return [...mistakes, ...counting.map(violationInWords)];
};

/** The main cause of a run's failure. Undefined if the lock did not fail. */
export const huntCauseOf = (result: RunFindings, scope: Scope): HuntCause | undefined => {
  // `failure` is a problem of the test's own, such as a server that did not start. After that, only
  // a violation of safety is believed.
  if (result.failure !== undefined && result.verdict !== 'violated') return undefined;
  const failures = failuresIn(result, scope);
  // If the judge has put a breach first, that wins over the order of `CAUSES`.
  const leadingBreach = CAUSES.find(({ breach }) => breach !== undefined && breach === failures[0]);
  return leadingBreach ?? CAUSES.find((cause) => failures.some((failure) => shows(failure, cause)));
};

/** The name that tells one bug from another. */
export const idOf = ({ breach, name }: HuntCause): string => breach ?? name;

/** Whether `names` has the cause itself, or its group. */
export const isAmong = (cause: HuntCause, names: ReadonlySet<string>): boolean =>
  names.has(cause.name) || names.has(idOf(cause));

/**
 * Whether the first cause is a breach that can lead to `effect`: to a blocked lock, or to two
 * holders.
 */
const explains = ({ breach, name, isStandstill }: HuntCause, effect: HuntCause): boolean => {
  if (breach === undefined) return false;
  if (effect.isStandstill) return isStandstill;
  const comesFromTwoHolders = effect.name === 'split-brain' || effect.name === 'lost-update';
  // A second holder gets in if the first has its lock taken away, or if one enters without a grant.
  return comesFromTwoHolders && (BREACHES[breach].endsLock || name === 'false-grant');
};

/**
 * Whether the user already knows of this cause. A symptom also counts as known if a breach of its
 * group was reported, or a breach that can lead to it. For example, `release:foreign-delete`
 * accounts for a later `split-brain`.
 * @param reported the ids of the causes that were reported
 */
export const isReported = (cause: HuntCause, reported: ReadonlySet<string>): boolean => {
  const accountsForIt = (known: HuntCause): boolean =>
    known === cause || (!cause.breach && (known.name === cause.name || explains(known, cause)));
  return CAUSES.some((known) => reported.has(idOf(known)) && accountsForIt(known));
};

/** The first finding of a run that shows the cause. */
export const firstFindingOf = (
  cause: HuntCause,
  { checks }: Pick<RunResult, 'checks'>,
): Finding | undefined =>
  checks
    .flatMap(({ findings }) => findings)
    .find((finding) => finding.counts && shows(violationInWords(finding), cause));
