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
import type { RunFindings } from '../../../search/until-find.ts';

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
 * Whether the user already knows of this cause. A failure without a breach is also taken for a
 * reported breach of its group, or for one that can lead to it.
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
