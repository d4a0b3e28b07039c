/** A *problem* is one cause of bad news. The answer of `test` numbers them, and `report 1` shows one. */

import type { Proof } from '../../model/duty.ts';
import type { FailoverName } from '../../model/failovers.ts';
import type { AdviceParagraph } from '../outcome/advice-paragraph.ts';
import type { Answer } from '../scorecard/answer.ts';
import type { ScorecardEntry } from '../scorecard/entries.ts';
import type { TestFinding } from '../scorecard/findings.ts';
import type { Group } from '../scorecard/scorecard.ts';

/**
 * The worst comes first.
 * - `failure`: it fails the test.
 * - `warning`: it needs attention, but passes unless an option asks for more.
 * - `unsure`: the test could not decide it.
 * - `note`: a check mark does not cover it.
 */
export const PROBLEM_LEVELS = ['failure', 'warning', 'unsure', 'note'] as const;
export type ProblemLevel = (typeof PROBLEM_LEVELS)[number];

/** The rows below the failovers: the confirmed work, and the lock. */
export type Topic = 'work' | 'lock';

/** What is known about a problem that no finding and no mistake of a scenario describes. */
export interface Explanation {
  readonly kind: 'explanation';
  /** The rows of the failovers that show it. */
  readonly rows: readonly Answer[];
  readonly proof?: Proof | undefined;
  readonly advice: readonly AdviceParagraph[];
}

export type ProblemDetails =
  | { readonly kind: 'finding'; readonly finding: TestFinding }
  | { readonly kind: 'entry'; readonly group: Group; readonly entry: ScorecardEntry }
  | Explanation;

export interface UnnumberedProblem {
  readonly level: ProblemLevel;
  /** A sentence without its full stop. */
  readonly title: string;
  /** Short sentences on what the user would notice, the most important first. */
  readonly effects: readonly string[];
  /** The cells that refer to it. */
  readonly failovers: readonly FailoverName[];
  /** The row that refers to it, and the words for it there. */
  readonly topic?: { readonly name: Topic; readonly words: string } | undefined;
  readonly details: ProblemDetails;
}

export interface Problem extends UnnumberedProblem {
  /** Counts from 1. */
  readonly number: number;
}

/** A problem that is only text. */
export const textProblem = (
  level: ProblemLevel,
  text: string,
  advice: readonly string[] = [],
): UnnumberedProblem => {
  const [title = '', ...effects] = sentencesIn(text);
  return {
    level,
    title: title.replace(/\.$/, ''),
    effects,
    failovers: [],
    details: { kind: 'explanation', rows: [], advice: advice.map((one) => ({ text: one })) },
  };
};

export const sentencesIn = (text: string): string[] =>
  text.split(/(?<=\.) (?=[A-Z"`])/).filter(Boolean);

export const proofOf = ({ details }: UnnumberedProblem): Proof | undefined => {
  if (details.kind === 'finding') return details.finding.breach;
  if (details.kind === 'explanation') return details.proof;
  return details.entry.mistake?.breach ?? details.entry.mistake?.evidence;
};
