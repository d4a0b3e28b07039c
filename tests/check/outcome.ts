/** The result of a test, as vitest reports it. */
import type { Millis } from '../../src/model/time.ts';

export interface Outcome {
  readonly project: string;
  /** Relative to the repository's root. */
  readonly file: string;
  /**
   * With the names of its suites. Empty for the file itself, if it failed to load or one of its
   * hooks failed.
   */
  readonly test: string;
  readonly state: 'passed' | 'failed' | 'skipped';
  readonly took: Millis;
  readonly tags: readonly string[];
  /**
   * The names of its errors, such as `WrongVerdict` and `InconclusiveRun` of
   * `src/cli/expect-run.fixture.ts`.
   */
  readonly errors: readonly string[];
}

export const nameOf = ({ file, test }: Pick<Outcome, 'file' | 'test'>): string =>
  test === '' ? file : `${file}  ${test}`;

export const hasFailed = ({ state }: Outcome): boolean => state === 'failed';

type Counts = Readonly<Record<Outcome['state'], number>>;

export const countsOf = (outcomes: readonly Outcome[]): Counts => {
  const count = (state: Outcome['state']): number =>
    outcomes.filter((outcome) => outcome.state === state).length;
  return { passed: count('passed'), failed: count('failed'), skipped: count('skipped') };
};

export const tally = ({ passed, failed, skipped }: Counts): string =>
  `${passed} passed, ${failed} failed, ${skipped} skipped`;
