/** The facts from which the verdict of `test` is derived. */

import type { SubjectWords } from '../../model/subject.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Answer, QuestionAnswer } from './answer.ts';
import type { RecoveryAnswer } from './recovery-answer.ts';
import type { ScoredRun } from './scored-run.ts';

export interface TestResults {
  readonly facts: TestFacts;
  readonly runs: readonly ScoredRun[];
  readonly answers: readonly QuestionAnswer[];
  /** The rows of all situations that apply, whether or not they were tested. */
  readonly situations: readonly Answer[];
  /** It is among `answers` too, but not among `situations`. */
  readonly recovery?: RecoveryAnswer | undefined;
  readonly subject: SubjectWords;
  /** An error or a signal has ended the command. */
  readonly isIncomplete: boolean;
  /** The exit code of that error or signal. */
  readonly failureCode?: number | undefined;
  /** Whether this is one part of `--shard`, so that other machines make the other runs. */
  readonly isPart: boolean;
}
