/** Draws the table in the answer of `test`, with a drawing below each failover that went badly. */

import type { RecoveryResult } from '../../model/recovery.ts';
import type { Answer } from '../scorecard/answer.ts';
import { OTHER_SCENARIOS } from '../scorecard/answers.ts';
import { HOW_TRIALS_WORK } from '../scorecard/data-answers.ts';
import { recoveryOf } from '../scorecard/failovers-in-words.ts';
import { type Scorecard, testedInWords } from '../scorecard/scorecard.ts';
import { withSharedPasses } from '../scorecard/shared-passes.ts';
import { replicaInWords } from '../scorecard/stored-work.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAnswers } from './answers.ts';
import type { BugNumbers } from './bug-numbers.ts';
import { drawBelowRow, drawLegend } from './draw-recovery.ts';

/** A drawing shows when each instance worked, so it adds nothing to a wrong count. */
const isWorthDrawing = ({ outcome, isSlow }: RecoveryResult): boolean =>
  outcome !== 'recovered' || isSlow === true;

/** A crowded answer draws only one failover, and prefers one that fails the test. */
const drawnAmong = (rows: readonly Answer[], isCrowded: boolean): RecoveryResult[] =>
  rows
    .toSorted((one, other) => Number(other.colour === 'red') - Number(one.colour === 'red'))
    .flatMap((row) => recoveryOf(row) ?? [])
    .filter(isWorthDrawing)
    .slice(0, isCrowded ? 1 : undefined);

/** Explains the last row of the situations, whose name says little by itself. */
const noteOnOtherScenarios = ({ table }: Scorecard): string[] =>
  table.some(({ question }) => question === OTHER_SCENARIOS)
    ? [
        `The row "${OTHER_SCENARIOS}" has the runs that fit no single row above, such as a run with several different faults.`,
      ]
    : [];

const notesOn = (card: Scorecard, bugs: BugNumbers): string[] => [
  ...replicaInWords(card.recovery?.rows ?? []),
  ...noteOnOtherScenarios(card),
  ...bugs.note,
  // How trials work is the same in every test, so the short answer leaves it out.
  ...(card.test?.method ?? []).filter((text) => !text.startsWith(HOW_TRIALS_WORK)),
];

/** The failovers answer a question of their own, so they get their own heading. */
export const drawTestTable = (
  card: Scorecard,
  bugs: BugNumbers,
  isCrowded: boolean,
  style: Style,
): string[] => {
  const tested = testedInWords(card);
  if (card.table.length === 0) {
    const text = card.lock ? `${tested}: the test did not finish any situation.` : '';
    return wrap(style.text(text), style.width, ' ').map(style.bold);
  }
  const failovers = card.recovery?.rows ?? [];
  const situations = card.table.filter((row) => !failovers.includes(row));
  const withReferences = (rows: readonly Answer[]): Answer[] =>
    rows.map((row) => ({ ...row, parts: [row.effect, bugs.referenceIn(row)] }));
  const drawn = drawnAmong(failovers, isCrowded);
  const hasOnlyGoodNews = card.headline.colour === 'green';
  return [
    ...drawAnswers(withReferences(situations), style, { title: `${tested}: what if` }),
    ...drawAnswers(
      withReferences(hasOnlyGoodNews ? failovers : withSharedPasses(failovers)),
      style,
      {
        title:
          situations.length === 0
            ? `${tested}: does each instance work again if`
            : 'Does each instance work again if',
        below: (row) =>
          drawn.flatMap((recovery) =>
            recovery === recoveryOf(row) ? drawBelowRow(recovery, style) : [],
          ),
      },
    ),
    ...drawLegend(drawn, style),
    ...notesOn(card, bugs)
      .flatMap((text) => wrap(style.text(text), style.width, '   '))
      .map(style.dim),
  ];
};
