/** What every format shows of a problem, and of what was tried. */

import type { Decision } from '../../judge/decision/decide.ts';
import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { type Harm, worstHarm } from '../../model/harm.ts';
import type { Problem } from '../../model/problem.ts';
import type { QuestionId } from '../../model/question.ts';
import type { Breach, Proof } from '../../model/stored/breach.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import type { AdviceParagraph } from '../outcome/advice-paragraph.ts';

/** A command to type, after the words that say what it is for. */
export type Offer = readonly [purpose: string, command: string];

export interface ExplainedProblem extends Problem {
  /** What would mend it. That does not decide whether it counts. */
  readonly cause?: FailureClass | undefined;
  /** Its sentence in the headline. Default: its title. */
  readonly news?: string | undefined;
  /** Its harm in a row of a table, as a clause. Default: the word of its harm. */
  readonly inShort?: string | undefined;
  /** The row below the failovers that refers to it. */
  readonly topic?: 'work' | 'lock' | undefined;
  /** The only row that refers to it. Default: the rows of its runs. */
  readonly situation?: QuestionId;
  /** Short sentences on what the user would notice, the most important first. */
  readonly effects: readonly string[];
  /** Further sentences on what the test has seen. */
  readonly seen: readonly string[];
  readonly proof?: (Proof & Partial<Pick<Breach, 'difference' | 'code'>>) | undefined;
  /** The finding of the first run that has the proof. The page draws the holds around it. */
  readonly finding?: Finding | undefined;
  readonly advice: readonly AdviceParagraph[];
  readonly offers: readonly Offer[];
  readonly runs: readonly RunResult[];
}

export interface DecidedProblem extends Omit<ExplainedProblem, 'exitCode'>, Decision {
  /** Counts from 1, with the worst first. */
  readonly number: number;
}

export const CAUSE_NAMES: Readonly<Record<FailureClass, string>> = {
  bug: 'bug',
  'cause-unknown': 'cause unknown',
  'too-slow': 'too slow',
  precaution: 'missing precaution',
  limit: 'limit',
};

export const harmOfProblem = ({ sightings }: Pick<Problem, 'sightings'>): Harm =>
  worstHarm(sightings.map(({ harm }) => harm));

/** Of two problems with the same harm, the one that the user can mend comes first. */
export const limitsLast = (one: Pick<ExplainedProblem, 'cause'>, other: typeof one): number =>
  Number(one.cause === 'limit') - Number(other.cause === 'limit');

export const NO_DETAILS = { effects: [], seen: [], advice: [], offers: [], runs: [] } as const;

/** A problem of the command as a whole, which has no proof. */
export const plainProblem = (
  id: string,
  harm: Harm,
  title: string,
  effects: readonly string[] = [],
): ExplainedProblem => ({
  ...NO_DETAILS,
  id,
  title: title.replace(/\.$/, ''),
  effects,
  sightings: [{ where: 'test', harm }],
});

/** One question of a command, which is a row or a cell of a table. */
export interface Tried {
  /** A situation or a kind, as `--only` takes it. A few rows have a name of their own, as `race`. */
  readonly name: string;
  /** Completes "What if". */
  readonly question: string;
  /** The role at which it aims, if the application has workers. */
  readonly role?: string;
  /**
   * - `passed`: its problems, if any, are only notes.
   * - `troubled`: it has a problem that counts.
   * - `untested`, `left-out`, `cut-short`: it has no result, and `text` says why.
   */
  readonly result: 'passed' | 'troubled' | 'untested' | 'left-out' | 'cut-short';
  /** The result in a word or two, such as `survives` or `limit`. `text` then has its effect. */
  readonly label?: string | undefined;
  readonly text: string;
  /** The ids of the problems that show in it. */
  readonly problems: readonly string[];
  readonly runs: readonly RunResult[];
  /** The pass rests on checks of the data, and not only on those of the lock. */
  readonly isOfData?: true;
  /** Its scenarios that were skipped. */
  readonly skipped?: readonly string[];
}

export const resultInWords = ({ label, text }: Tried): string =>
  label ? `${label}: ${text}` : text;

export const hasResult = ({ result }: Tried): boolean =>
  result === 'passed' || result === 'troubled';
