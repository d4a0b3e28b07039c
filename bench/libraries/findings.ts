/** Sums up what the scorecard and the hunt showed for one row. */
import { BREACHES, PRECAUTIONS, type PrecautionName } from '../../src/model/duty.ts';
import type { Find } from '../harness/observation.ts';
import type { FindResult, Result } from '../harness/results.ts';
import type { Row } from './libraries.ts';

/** A lock takes a precaution if it passes this scenario, and no run shows that it lacks it. */
export const SCENARIO_FOR: Readonly<Record<PrecautionName, string>> = {
  'no-renewal': 'long-work',
  'no-validity-check': 'pause-holder-before',
  'no-lost-signal': 'cut-off-holder',
};

export interface Findings {
  readonly row: Row;
  readonly results: readonly Result[];
  /** One find for each broken duty. Its scenario is a name, or a file of `finds/`. */
  readonly bugs: readonly Find[];
  /** Finds of a hunt that name no broken duty. */
  readonly otherFinds: readonly Find[];
  readonly lacks: readonly Find[];
  readonly takes: readonly string[];
  /** Scenarios that fail with the built-in lock too. */
  readonly limits: readonly string[];
  /** Scenarios that fail without a named cause. */
  readonly otherFailures: readonly string[];
  readonly undecided: readonly string[];
}

export const subjectOf = ({ name, library }: Row): string => `${name}@${library.version}`;

/** Relative to the benchmark's folder. */
export const keptFile = (row: Row, { cause }: Find): string => `finds/${row.name}.${cause.replace(':', '-')}.yaml`;

export const findingsOf = (row: Row, stored: FindResult): Findings => {
  const [run, hunt] = [stored(subjectOf(row), 'run'), stored(subjectOf(row), 'hunt')];
  const hunted = (hunt?.finds ?? []).map((find) => ({ ...find, scenario: `bench/libraries/${keptFile(row, find)}` }));
  const all = [...(run?.finds ?? []), ...hunted];
  const finds = all.filter((find) => all.find(({ cause }) => cause === find.cause) === find);
  const scenarios = run?.scenarios ?? [];
  const withVerdict = (...verdicts: string[]) => scenarios.filter(({ verdict }) => verdicts.includes(verdict));
  const unnamed = withVerdict('violated', 'unavailable').filter((one) => !all.some(({ scenario }) => scenario === one.scenario));
  const lacks = finds.filter(({ cause }) => cause in PRECAUTIONS);
  return {
    row,
    results: [run, hunt].flatMap((result) => result ?? []),
    bugs: finds.filter(({ cause }) => cause in BREACHES),
    otherFinds: finds.filter(({ cause }) => !(cause in BREACHES || cause in PRECAUTIONS)),
    lacks,
    takes: Object.entries(SCENARIO_FOR)
      .filter(
        ([name, test]) => withVerdict('holds').some(({ scenario }) => scenario === test) && !lacks.some(({ cause }) => cause === name),
      )
      .map(([name]) => name),
    limits: unnamed.filter(({ isLimit }) => isLimit).map(({ scenario }) => scenario),
    otherFailures: unnamed.filter(({ isLimit }) => !isLimit).map(({ scenario }) => scenario),
    undecided: withVerdict('inconclusive', 'unknown').map(({ scenario }) => scenario),
  };
};
