/**
 * The answer of `test` on one screen: the bugs, what each fault does to the work, and the headline.
 * `--verbose` prints the scorecard instead.
 */

import { grouped } from '../../model/grouped.ts';
import { processOf } from '../../model/life.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import type { Group, Scorecard } from '../scorecard/scorecard.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { type AnswerRow, drawAnswers } from './answers.ts';
import { drawGroup } from './group.ts';

const DETAILS = 'Details: npx redlock-chaos report --open (a page), or report --verbose';

/** `typed` is never wrapped, so that it can be copied. */
export const offerLines = (text: string, typed: string, style: Style): string[] => {
  const shown = style.bold(style.text(typed));
  return widthOf(` ${text} ${typed}`) <= style.width
    ? [` ${text} ${shown}`]
    : [...wrap(text, style.width, ' '), `   ${shown}`];
};

export const offersOnBugs = (
  { groups }: Scorecard,
  { replay }: TestVerdict,
  style: Style,
): string[] => {
  const bugs = groups.find(({ name, needsAction }) => name === 'bugs' && needsAction);
  if (!bugs) return [];
  const names = new Set(bugs.runs.flatMap(({ mistakes }) => mistakes.map(({ name }) => name)));
  // No other answer can follow this one.
  names.delete('data:in-turn');
  return [
    ...(replay === undefined ? [] : offerLines('To check a fix quickly:', replay, style)),
    ...(names.size > 0
      ? offerLines('If a fix has to wait, add', `--ignore ${[...names].join(',')}`, style)
      : []),
  ];
};

/**
 * A failed test needs its room for the proof, so questions that are open for one reason share a
 * row.
 */
const rowsOf = ({ table, headline }: Scorecard): AnswerRow[] => {
  const sets = grouped(table, ({ outcome, effect, question }) =>
    headline.colour === 'red' && outcome === 'not-tested' ? effect : question,
  );
  return [...sets.values()]
    .toSorted((one, other) => one.length - other.length)
    .map((same) => ({
      ...same[0],
      parts: [same[0].effect],
      ...(same.length > 1 && { question: `${same.length} more situations` }),
    }));
};

const failureLines = (group: Group, ignored: readonly string[], style: Style): string[] => {
  const entries = group.entries.filter(
    ({ mistake }) => mistake?.kind !== 'bug' || !ignored.includes(mistake.name),
  );
  const task = entries
    .flatMap(({ mistake }) => mistake?.breach?.proof ?? [])
    .find(({ actor }) => actor !== processOf(actor))?.actor;
  const ofTask = task === undefined ? '' : `; ${task} is a task in ${processOf(task)}`;
  return drawGroup(
    {
      ...group,
      entries,
      title: `${group.title} (c1, c2, ... are copies of your program${ofTask})`,
    },
    { namesScenarios: false },
    style,
  );
};

/** The headline stands below the table, where the terminal still shows it. */
export const renderTestAnswer = (
  card: Scorecard,
  test: TestVerdict,
  ignored: readonly string[],
  style: Style,
): string => {
  const { groups, headline, lock, servers } = card;
  const lines = (text: string): string[] => wrap(style.text(text), style.width, ' ');
  const sections = [
    ...groups
      .filter(({ needsAction }) => needsAction)
      .map((group) => failureLines(group, ignored, style)),
    drawAnswers(rowsOf(card), style, { title: `${lock?.shortName} on ${servers}: what if` }),
    [
      ...lines(`${headlineInWords(headline)}.`).map((line) =>
        style.bold(style[headline.colour](line)),
      ),
      ...offersOnBugs(card, test, style),
      ...[...test.objections.map(({ text }) => text), ...test.remedies, ...test.untested].flatMap(
        lines,
      ),
      ...(groups.length > 0 ? lines(DETAILS).map(style.dim) : []),
    ],
  ];
  return `\n${sections.flatMap((section) => (section.length > 0 ? section.join('\n') : [])).join('\n\n')}\n`;
};
