/** Names the cause of a failed run. */

import { violationInWords } from '../../judge/verdict/expectation-in-words.ts';
import { BREACH_NAMES, BREACHES, type BreachName, type Duty } from '../../model/duty.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';

export interface Cause {
  readonly name: string;
  readonly sentence: string;
  /** Set for a broken duty. Its `name` is then that of the duty's group of causes. */
  readonly breach?: BreachName;
  /** Violations that show it. */
  readonly shownBy: RegExp;
  /** The lock stays safe, and keeps contenders waiting. */
  readonly isStandstill?: true;
  /** A busy machine can bring it about. So it counts only if it happens again. */
  readonly dependsOnTime?: true;
}

const GROUPS: Readonly<Record<Duty, Pick<Cause, 'name' | 'isStandstill' | 'dependsOnTime'>>> = {
  'enter only on a grant': { name: 'false-grant' },
  'touch only your own': { name: 'stolen-key' },
  'heed a refusal': { name: 'false-extension' },
  'keep it': { name: 'dropped-lock', dependsOnTime: true },
  'let go': { name: 'leftover-key', isStandstill: true, dependsOnTime: true },
  'wake up': { name: 'standstill', isStandstill: true, dependsOnTime: true },
};

const causeOfBreach = (breach: BreachName): Cause => {
  const { duty, title } = BREACHES[breach];
  return { ...GROUPS[duty], breach, sentence: `${title}.`, shownBy: new RegExp(`^${breach}$`) };
};

/** A cause stands before its possible effects: a stolen key leads to two holders, and those to a lost update. */
export const CAUSES: readonly Cause[] = [
  ...BREACH_NAMES.map(causeOfBreach),
  { name: 'stolen-key', sentence: "A contender releases or extends another holder's lock.", shownBy: /^release$|:chained$/ },
  { name: 'expired-grant', sentence: 'The lock is granted when its lease is already over.', shownBy: /^grant$|:expired-grant$/ },
  { name: 'false-extension', sentence: 'An extension succeeds although the lock was lost.', shownBy: /^continuity$/ },
  { name: 'split-brain', sentence: 'The lock lets a second holder in while the lease of the first is running.', shownBy: /:split-brain$/ },
  { name: 'fencing', sentence: 'A fencing token is not higher than an earlier one.', shownBy: /^fencing$/ },
  {
    name: 'overrun',
    sentence: 'A holder is in the critical section after its lease has ended.',
    shownBy: /:overrun$/,
    dependsOnTime: true,
  },
  { name: 'lost-update', sentence: 'An update of the protected data is lost.', shownBy: /^ledger$/, dependsOnTime: true },
  {
    name: 'leftover-key',
    sentence: 'A key stays on the servers after its owner is done.',
    shownBy: /^residue$/,
    isStandstill: true,
    dependsOnTime: true,
  },
  {
    name: 'standstill',
    sentence: 'Contenders wait for a lock that nobody holds.',
    shownBy: /^liveness$|^thresholds$/,
    isStandstill: true,
    dependsOnTime: true,
  },
];

/** `own`: only failures that the built-in lock of the same kind avoids. `any`: all failures. */
export type Scope = 'own' | 'any';

const failuresIn = ({ verdict, mistakes = [], checks }: RunResult, scope: Scope): readonly string[] => {
  if (verdict !== 'violated' && verdict !== 'unavailable') return [];
  if (scope === 'own') return mistakes;
  const counting = checks.flatMap((check) => (check.verdict === 'fail' ? check.findings.filter(({ counts }) => counts) : []));
  return [...mistakes, ...counting.map(violationInWords)];
};

/** Undefined if the lock did not fail. */
export const causeOf = (result: RunResult, scope: Scope): Cause | undefined => {
  if (result.failure !== undefined && result.verdict !== 'violated') return undefined;
  const failures = failuresIn(result, scope);
  return (
    CAUSES.find(({ breach }) => breach === failures[0] && breach) ??
    CAUSES.find(({ shownBy }) => failures.some((failure) => shownBy.test(failure)))
  );
};

/** The name that tells one bug from another. */
export const idOf = ({ breach, name }: Cause): string => breach ?? name;

/** `names`: of single causes, or of their groups. */
export const isAmong = (cause: Cause, names: ReadonlySet<string>): boolean => names.has(cause.name) || names.has(idOf(cause));

/** `ids`: of reported causes. A failure without a breach is taken for a reported breach of its group. */
export const isReported = (cause: Cause, ids: ReadonlySet<string>): boolean =>
  CAUSES.some((other) => ids.has(idOf(other)) && (cause.breach ? other === cause : other.name === cause.name));

/** The first finding of a run that shows the cause. */
export const findingOf = ({ shownBy }: Cause, { checks }: RunResult): Finding | undefined =>
  checks.flatMap(({ findings }) => findings).find((finding) => finding.counts && shownBy.test(violationInWords(finding)));
