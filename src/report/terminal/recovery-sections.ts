/** The sections of a terminal report about failovers: the drawings, and what to do next. */

import { basename } from 'node:path';
import { failoverInWords } from '../../model/failovers.ts';
import type { RunResult } from '../../model/verdict.ts';
import { type AdviceParagraph, unwrappedLinesOf } from '../outcome/advice-paragraph.ts';
import { ADVICE_TITLE, adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import { recoveriesIn } from '../outcome/recovery-in-words.ts';
import { replayCommand } from '../outcome/run-in-words.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { offerLines } from './offer.ts';

/** The settings are never wrapped, so that they can be copied. Keepalives stand apart. */
export const drawAdvice = (advice: readonly AdviceParagraph[], style: Style): string[] => {
  const paragraph = (text = ''): string[] => wrap(style.text(text), style.width, '   ');
  return advice.flatMap((one, at) => [
    ...(at > 0 && one.rank !== advice[at - 1]?.rank ? [''] : []),
    ...paragraph(one.text),
    ...unwrappedLinesOf(one).map((line) => `       ${style.bold(style.text(line))}`.trimEnd()),
    ...paragraph(one.settings?.note),
  ]);
};

export const drawClientAdvice = (runs: readonly RunResult[], style: Style): string[] =>
  drawAdvice(adviceParagraphsOf(runs), style);

const runsOf = ({ recovery }: Scorecard): RunResult[] =>
  (recovery?.runs ?? []).map(({ result }) => result);

const titled = (title: string, lines: readonly string[], style: Style): string[] =>
  lines.length === 0 ? [] : [` ${style.bold(title)}`, ...lines];

const adviceSection = (card: Scorecard, style: Style): string[] =>
  titled(ADVICE_TITLE, drawClientAdvice(runsOf(card), style), style);

/** One command is enough to try a fix. A bug matters more than a missing precaution. */
const replayOffer = (card: Scorecard, style: Style): string[] => {
  const runs = runsOf(card);
  const failed = recoveriesIn(runs).filter(
    ({ outcome }) => outcome !== 'recovered' && outcome !== 'open',
  );
  const recovery = failed.find(({ outcome }) => outcome === 'stuck') ?? failed[0];
  const run = recovery && runs.find((other) => other.recovery === recovery);
  if (!run) return [];
  const text = style.text(`To replay only the run in which ${failoverInWords(recovery)}:`);
  return offerLines(text, replayCommand(`.redlock-chaos/${basename(run.folder)}`, run), style);
};

export const recoverySections = (card: Scorecard, style: Style): string[][] => [
  titled('The work of each instance over time', drawRecoveries(runsOf(card), style), style),
  adviceSection(card, style),
  replayOffer(card, style),
];
