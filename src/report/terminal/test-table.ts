/** Draws the table of the situations in the answer of `test`. The failovers have their own. */

import type { Answer } from '../scorecard/answer.ts';
import { OTHER_SCENARIOS } from '../scorecard/answers.ts';
import { HOW_TRIALS_WORK } from '../scorecard/data-answers.ts';
import { type Scorecard, testedInWords } from '../scorecard/scorecard.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAnswers } from './answers.ts';
import type { BugNumbers } from './bug-numbers.ts';

/** Explains the last row of the situations, whose name says little by itself. */
const noteOnOtherScenarios = ({ table }: Scorecard): string[] =>
  table.some(({ question }) => question === OTHER_SCENARIOS)
    ? [
        `The row "${OTHER_SCENARIOS}" has the runs that fit no single row above, such as a run with several different faults.`,
      ]
    : [];

const notesOn = (card: Scorecard, bugs: BugNumbers): string[] => [
  ...noteOnOtherScenarios(card),
  ...bugs.note,
  // How trials work is the same in every test, so the short answer leaves it out.
  ...(card.test?.method ?? []).filter((text) => !text.startsWith(HOW_TRIALS_WORK)),
];

export const drawTestTable = (card: Scorecard, bugs: BugNumbers, style: Style): string[] => {
  const tested = testedInWords(card);
  const situations = card.table.filter((row) => !card.recovery?.rows.includes(row));
  if (situations.length === 0) {
    const end = card.table.length === 0 ? ': the test did not finish any situation.' : '';
    return wrap(style.text(card.lock ? tested + end : ''), style.width, ' ').map(style.bold);
  }
  const withReference = (row: Answer): Answer => ({
    ...row,
    parts: [row.effect, bugs.referenceIn(row)],
  });
  return [
    ...drawAnswers(situations.map(withReference), style, { title: `${tested}: what if` }),
    ...notesOn(card, bugs)
      .flatMap((text) => wrap(style.text(text), style.width, '   '))
      .map(style.dim),
  ];
};
