/** Names the cause of a failed run. */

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

/** A breach, or a cause of model/failures.ts that no breach has proved. */
export interface HuntCause {
  readonly name: HuntCauseName;
  readonly sentence: string;
  readonly breach?: BreachName;
  readonly isStandstill: boolean;
  readonly dependsOnTime: boolean;
}

/** By rank. */
export const CAUSES: readonly HuntCause[] = [
  ...BREACH_NAMES.map((breach) => {
    const { duty, title } = BREACHES[breach];
    const name = DUTIES[duty];
    // An overlap may follow the use of another name by chance.
    const dependsOnTime = HUNT_CAUSES[name].dependsOnTime || breach === 'release:other-name';
    return { ...HUNT_CAUSES[name], dependsOnTime, name, breach, sentence: `${title}.` };
  }),
  ...Object.entries(HUNT_CAUSES).flatMap(([name, { sentence, ...traits }]) =>
    sentence ? { ...traits, name: name as HuntCauseName, sentence } : [],
  ),
];

const shows = (violation: string, { breach, name }: HuntCause): boolean =>
  breach ? violation === breach : violationNamed(violation)?.cause === name;

/** `own`: only failures that the built-in lock of the same kind avoids. `any`: all failures. */
export type Scope = 'own' | 'any';

/** The fields of a result that are known before its run ends. */
export type RunFindings = Pick<RunResult, 'verdict' | 'mistakes' | 'checks' | 'failure'>;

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

/** Undefined if the lock did not fail. */
export const huntCauseOf = (result: RunFindings, scope: Scope): HuntCause | undefined => {
  if (result.failure !== undefined && result.verdict !== 'violated') return undefined;
  const failures = failuresIn(result, scope);
  return (
    CAUSES.find(({ breach }) => breach === failures[0] && breach) ??
    CAUSES.find((cause) => failures.some((failure) => shows(failure, cause)))
  );
};

/** The name that tells one bug from another. */
export const idOf = ({ breach, name }: HuntCause): string => breach ?? name;

/** `names`: of single causes, or of their groups. */
export const isAmong = (cause: HuntCause, names: ReadonlySet<string>): boolean =>
  names.has(cause.name) || names.has(idOf(cause));

/**
 * Whether a breach can lead to a failure that names no duty: to a blocked lock, or to two holders.
 */
const explains = ({ breach, name, isStandstill }: HuntCause, effect: HuntCause): boolean =>
  breach !== undefined &&
  (effect.isStandstill
    ? isStandstill
    : (effect.name === 'split-brain' || effect.name === 'lost-update') &&
      (BREACHES[breach].endsLock || name === 'false-grant'));

/**
 * `ids`: of reported causes. A failure without a breach is taken for a reported breach of its
 * group, or for one that explains it, unless that is `accepted`.
 */
export const isReported = (
  cause: HuntCause,
  ids: ReadonlySet<string>,
  accepted: readonly string[] = [],
): boolean => {
  const accountsForIt = (other: HuntCause): boolean =>
    !accepted.includes(idOf(other)) && (other.name === cause.name || explains(other, cause));
  return CAUSES.some(
    (other) => ids.has(idOf(other)) && (other === cause || (!cause.breach && accountsForIt(other))),
  );
};

/** The first finding of a run that shows the cause. */
export const firstFindingOf = (
  cause: HuntCause,
  { checks }: Pick<RunResult, 'checks'>,
): Finding | undefined =>
  checks
    .flatMap(({ findings }) => findings)
    .find((finding) => finding.counts && shows(violationInWords(finding), cause));
