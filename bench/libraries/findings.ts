/** Sums up what the scorecard and the hunt showed for one row. */
import { PRECAUTIONS, type PrecautionName } from '../../src/model/failures.ts';
import type { Find } from '../harness/observation.ts';
import type { FindResult, Result } from '../harness/results.ts';
import type { Row } from './libraries.ts';

/** A lock takes a precaution if it passes one of these scenarios, and no run shows that it lacks it. */
export const SCENARIOS_FOR: Readonly<Record<PrecautionName, readonly string[]>> = {
  'no-release-on-failure': ['work-fails'],
  'no-renewal': ['long-work'],
  'no-validity-check': ['pause-holder-before'],
  'no-lost-signal': ['cut-off-holder', 'minority-extend'],
  'no-server-clock': ['clock-skew'],
};

export interface ExaminedFind extends Find {
  /** Of `docs/libraries.md`. */
  readonly section: string;
}

export interface Findings {
  readonly row: Row;
  readonly results: readonly Result[];
  /** One find for each cause that was traced to the library's source. Its scenario is a name, or a file of `finds/`. */
  readonly bugs: readonly ExaminedFind[];
  /** Finds that the library's documentation allows. */
  readonly statedLimits: readonly ExaminedFind[];
  /** The worker, the machine or redlock-chaos may have caused these, so the page does not name them. */
  readonly unexamined: readonly Find[];
  readonly lacks: readonly Find[];
  readonly takes: readonly string[];
  /** Scenarios that fail with the built-in lock too. */
  readonly limits: readonly string[];
  /** Scenarios that were inconclusive, or whose failure has no proved cause. */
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
  const examined = (kind: 'bug' | 'limit'): ExaminedFind[] =>
    finds.flatMap((find) => {
      const examination = row.examined[find.cause];
      return examination?.is === kind ? { ...find, section: examination.section } : [];
    });
  const isUnexamined = ({ cause }: Find): boolean => !(cause in PRECAUTIONS || cause in row.examined);
  return {
    row,
    results: [run, hunt].flatMap((result) => result ?? []),
    bugs: examined('bug'),
    statedLimits: examined('limit'),
    unexamined: finds.filter(isUnexamined),
    lacks,
    takes: Object.entries(row.hasLease === false ? {} : SCENARIOS_FOR)
      .filter(
        ([name, tests]) =>
          withVerdict('holds').some(({ scenario }) => tests.includes(scenario)) && !lacks.some(({ cause }) => cause === name),
      )
      .map(([name]) => name),
    limits: unnamed.filter(({ isLimit }) => isLimit).map(({ scenario }) => scenario),
    undecided: [
      ...unnamed.filter(({ isLimit }) => !isLimit),
      ...withVerdict('inconclusive', 'unknown'),
      ...(run?.finds ?? []).filter(isUnexamined),
      ...(hunted.some(isUnexamined) ? [{ scenario: 'hunt' }] : []),
    ].map(({ scenario }) => scenario),
  };
};
