/**
 * Draws one group of the scorecard in the terminal. A mistake is drawn with its proof and advice,
 * and plain runs get one row each.
 */

import type { TestStatus } from '../outcome/test-status.ts';
import { type ScorecardEntry, scenariosOf } from '../scorecard/entries.ts';
import type { Group } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { padTo, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawMistake } from './mistake.ts';

/**
 * Whether this run could have gone either way, because its scenario is one of the `occasional` ones
 * that a correct lock fails only sometimes. That does not apply to a mistake of the lock itself, or
 * to a run that proved nothing.
 */
export const isByChance = (
  { result: { scenario, verdict, mistakes = [] } }: ScoredRun,
  occasional: ReadonlySet<string>,
): boolean =>
  occasional.has(scenario) &&
  mistakes.length === 0 &&
  (verdict === 'holds' || verdict === 'violated');

const meaningLines = ({ meaning }: Group, style: Style): string[] =>
  meaning === undefined ? [] : wrap(meaning, style.width, '   ').map(style.dim);

const SIGNS = { failed: 'fail', error: 'unsure', passed: 'pass' } as const satisfies Readonly<
  Record<TestStatus, keyof Style>
>;

/** A failure that passes, such as a limit, gets no tick, which would read as "safe". */
const signOf = ({ status, colour }: ScoredRun, style: Style): string =>
  status === 'passed' && colour !== 'green' ? '!' : style[SIGNS[status]];

interface GroupOptions {
  /** The scenarios that a correct lock of this kind fails only in some runs. */
  readonly occasional?: ReadonlySet<string>;
  readonly verbose?: boolean;
  /** Whether a mistake lists the scenarios that show it. */
  readonly namesScenarios?: boolean;
}

export const drawGroup = (
  group: Group,
  { occasional = new Set(), verbose = false, namesScenarios = true }: GroupOptions,
  style: Style,
): string[] => {
  const { title, entries, runs } = group;
  const widest = (text: (run: ScoredRun) => string): number =>
    runs.reduce((width, run) => Math.max(width, widthOf(text(run))), 0);
  const scenarioWidth = widest(({ result }) => style.text(result.scenario));
  const wordWidth = widest(({ label }) => label);
  const row = (run: ScoredRun, sign: string): string[] => {
    const { result, label, colour } = run;
    const why = isByChance(run, occasional)
      ? `${run.why} A lock of this kind fails here only in some runs.`
      : run.why;
    const [first = '', ...continuation] = wrap(
      style.text(why),
      style.width,
      ' '.repeat(3 + scenarioWidth + 2 + wordWidth + 2),
    );
    const columns = `${padTo(style.text(result.scenario), scenarioWidth)}  ${style[colour](padTo(label, wordWidth))}`;
    return [` ${sign} ${columns}  ${first.trimStart()}`, ...continuation];
  };
  const entryLines = ({ mistake, runs: members }: ScorecardEntry): string[] => {
    if (!mistake) {
      return members.flatMap((run) => row(run, style[run.colour](signOf(run, style))));
    }
    // A proof (`breach`) or a named precaution already says what happened. Otherwise each run's own
    // explanation is shown, as `seen`.
    const explainsItself = mistake.breach !== undefined || mistake.kind === 'precaution';
    if (!namesScenarios) {
      return drawMistake(
        {
          ...mistake,
          seen: explainsItself
            ? []
            : wrap(style.text(mistake.shownBy[0]?.why ?? ''), style.width, '   '),
        },
        style,
      );
    }
    const seen = verbose || !explainsItself ? members.flatMap((run) => row(run, ' ')) : [];
    return drawMistake(
      { ...mistake, seen, ...(explainsItself && { scenarios: scenariosOf(mistake.shownBy) }) },
      style,
    );
  };
  return [
    ` ${style.bold(style.text(title))}`,
    ...meaningLines(group, style),
    ...entries.flatMap((entry, index) => [...(index > 0 ? [''] : []), ...entryLines(entry)]),
  ];
};
