/** The sections of a terminal report about failovers: the drawings, and what to do next. */

import { basename } from 'node:path';
import { failoverInWords } from '../../model/failovers.ts';
import type { RunResult } from '../../model/verdict.ts';
import { ADVICE_TITLE, adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import { recoveriesIn } from '../outcome/recovery-in-words.ts';
import { replayCommand } from '../outcome/run-in-words.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawRecoveries } from './draw-recovery.ts';
import { offerLines } from './offer.ts';

/** The settings are never wrapped, so that they can be copied. */
export const drawClientAdvice = (runs: readonly RunResult[], style: Style): string[] => {
  const paragraph = (text = ''): string[] => wrap(style.text(text), style.width, '   ');
  const lines = adviceParagraphsOf(runs).flatMap(({ text, settings }) => {
    if (!settings) return paragraph(text);
    const code = settings.lines.map((line) => `     ${style.bold(style.text(line))}`.trimEnd());
    return [
      ...paragraph(text),
      '',
      ...code,
      '',
      ...(settings.note ? [...paragraph(settings.note), ''] : []),
    ];
  });
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
};

/** One command is enough to try a fix. A bug matters more than a missing precaution. */
const replayOffer = (runs: readonly RunResult[], style: Style): string[] => {
  const failed = recoveriesIn(runs).filter(
    ({ outcome }) => outcome !== 'recovered' && outcome !== 'open',
  );
  const recovery = failed.find(({ outcome }) => outcome === 'stuck') ?? failed[0];
  const run = recovery && runs.find((other) => other.recovery === recovery);
  if (!run) return [];
  const text = style.text(`To replay only the run in which ${failoverInWords(recovery)}:`);
  return offerLines(text, replayCommand(`.redlock-chaos/${basename(run.folder)}`, run), style);
};

export const recoverySections = ({ recovery }: Scorecard, style: Style): string[][] => {
  const runs = (recovery?.runs ?? []).map(({ result }) => result);
  const titled = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [` ${style.bold(title)}`, ...lines];
  return [
    titled('The work of each instance over time', drawRecoveries(runs, style)),
    titled(ADVICE_TITLE, drawClientAdvice(runs, style)),
    replayOffer(runs, style),
  ];
};
