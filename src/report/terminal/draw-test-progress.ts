/**
 * Draws the live display of `redlock-chaos test`, and words the line that stands for it in a log:
 *
 *   ████████████░░░░░░░░░░░░  0:42 elapsed, about 45 s left
 *   Injecting faults. What if ...
 *   ✓ two requests run at once  so far: the data survives
 *   > an instance dies          running, 1 of 4 done
 *   · an instance is paused     waiting
 */

import { plural } from '../../model/phrases.ts';
import type { Millis } from '../../model/time.ts';
import { cutTo, padTo, widest } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import type { LiveSituation } from './live-situations.ts';
import type { TestProgress } from './test-progress.ts';
import { roughly } from './time-left.ts';

export interface TestView {
  readonly progress: Pick<TestProgress, 'elapsed' | 'share' | 'left' | 'needed'>;
  /** What the test is doing, as a sentence without its full stop. */
  readonly stage: string;
  /** After Ctrl-C, the time limit or an early end, the test only cleans up. */
  readonly isStopping: boolean;
  readonly situations: readonly LiveSituation[];
  /** Only for a test of the failovers, whose answer counts these, and no situations. */
  readonly failovers?: { readonly done: number; readonly total: number };
  /** What single runs are doing, as far as that is worth a line. */
  readonly steps: readonly string[];
}

/** `width` and `height` are the room for the display, in columns and lines. */
export interface Screen extends Omit<TerminalOptions, 'docs'> {
  readonly height: number;
}

const LONGEST_BAR = 30;
const SHORTEST_BAR = 8;
/**
 * On a narrow terminal, the names of the situations are cut first, down to this width. Only then is
 * the text after them cut.
 */
const SHORTEST_NAME = 14;
/** The sign before a name and the gap after it. */
const ROW_SPACING = 4;

/** `0:07`, `12:30`, `1:02:03`. */
const clockOf = (time: Millis): string => {
  const seconds = Math.floor(time / 1_000);
  const minutes = Math.floor(seconds / 60);
  const twoDigits = (value: number): string => String(value % 60).padStart(2, '0');
  return minutes < 60
    ? `${minutes}:${twoDigits(seconds)}`
    : `${Math.floor(minutes / 60)}:${twoDigits(minutes)}:${twoDigits(seconds)}`;
};

const timesInWords = ({ progress: { elapsed, left }, isStopping }: TestView): string[] => [
  `${clockOf(elapsed)} elapsed`,
  ...(isStopping ? [] : [`${left.isBound ? 'at most' : 'about'} ${roughly(left.time)} left`]),
];

/** While the bar says only "at most … left", this adds what the measured pace predicts. */
const forecastInWords = ({ progress: { elapsed, needed }, isStopping }: TestView): string[] => {
  if (!needed || isStopping) return [];
  const { millis, isAtLeast, isTooLong } = needed;
  if (isTooLong) {
    const time = `${isAtLeast ? 'at least' : 'about'} ${roughly(millis)}`;
    return [`At this pace the test needs ${time}, so --for will cut it short.`];
  }
  return isAtLeast
    ? [`The work planned so far needs about ${roughly(millis - elapsed)} more.`]
    : [];
};

const barLine = (view: TestView, { width, unicode }: Screen, style: Style): string => {
  const times = timesInWords(view).join(', ');
  // The room is measured with a fixed text. If it depended on the current times, the bar would
  // change its length, and its filled part could shrink.
  const room = width - '  00:00 elapsed, at most 10 min left'.length;
  const length = Math.min(LONGEST_BAR, Math.max(SHORTEST_BAR, room), width);
  // The display is removed when the test is done, so the last cell is never filled.
  const filled = Math.min(length - 1, Math.floor(view.progress.share * length));
  const bar =
    (unicode ? '█' : '#').repeat(filled) + style.dim((unicode ? '░' : '.').repeat(length - filled));
  const text = room < SHORTEST_BAR ? times.replace(' elapsed', '') : times;
  return bar + cutTo(`  ${text}`, width - length);
};

/** Any later trial can still find a bug in a situation, so only a failure is shown as final. */
const stateInWords = ({ state, result, done, total }: LiveSituation): string => {
  if (result) return result.mark === 'fails' ? result.text : `so far: ${result.text}`;
  if (state === 'done') return 'done';
  return done > 0 ? `${state}, ${done} of ${total} done` : state;
};

const situationLines = (
  situations: readonly LiveSituation[],
  { width, unicode }: Screen,
  style: Style,
): string[] => {
  const rows = situations.map((situation) => ({
    situation,
    name: style.text(situation.name),
    words: style.text(stateInWords(situation)),
  }));
  const roomForNames = width - ROW_SPACING - widest(rows.map(({ words }) => words));
  const nameWidth = Math.min(
    widest(rows.map(({ name }) => name)),
    Math.max(SHORTEST_NAME, roomForNames),
  );
  const signs = {
    fails: style.fail,
    open: style.unsure,
    accepted: '!',
    note: style.note,
    pass: style.pass,
    untested: style.aside,
  };
  const paints = {
    fails: style.red,
    pass: style.green,
    open: style.yellow,
    accepted: style.yellow,
    note: style.yellow,
  };
  const signsOfStates = { running: '>', waiting: unicode ? '·' : '.', done: style.aside };
  return rows.map(({ situation: { state, result }, name, words }) => {
    const sign = result ? signs[result.mark] : signsOfStates[state];
    const line = cutTo(`${sign} ${padTo(cutTo(name, nameWidth), nameWidth)}  ${words}`, width);
    if (result && result.mark !== 'untested') return paints[result.mark](line);
    return state === 'running' ? line : style.dim(line);
  });
};

/** A short terminal keeps the rows with the lowest numbers. */
const urgencyOf = ({ state, result }: LiveSituation): number => {
  if (result?.mark === 'fails') return 0;
  if (state === 'running') return 1;
  return result && result.mark !== 'pass' && result.mark !== 'untested' ? 2 : 3;
};

/** The list in at most `height` lines, of which the last counts the rows that do not fit. */
const listLines = (
  situations: readonly LiveSituation[],
  height: number,
  screen: Screen,
  style: Style,
): string[] => {
  if (situations.length <= height) return situationLines(situations, screen, style);
  if (height < 1) return [];
  const mostUrgent = situations
    .toSorted((one, other) => urgencyOf(one) - urgencyOf(other))
    .slice(0, height - 1);
  const shown = situations.filter((situation) => mostUrgent.includes(situation));
  const rest = `  and ${plural(situations.length - shown.length, 'more group')}`;
  return [...situationLines(shown, screen, style), style.dim(cutTo(rest, screen.width))];
};

/** No line is wider than the screen, and there are no more lines than it has. */
export const drawTestProgress = (view: TestView, screen: Screen): string[] => {
  const { stage, situations, steps } = view;
  const { width, height } = screen;
  const style = styleOf(screen);
  const fitted = (text: string): string => cutTo(style.text(text), width);
  const head = [
    barLine(view, screen, style),
    ...forecastInWords(view).map(fitted),
    fitted(situations.length > 0 ? `${stage}. What if ...` : `${stage}.`),
  ];
  // The first step keeps its line, since it may say why nothing moves.
  const roomForList = height - head.length - Math.min(1, steps.length);
  return [
    ...head,
    ...listLines(situations, roomForList, screen, style),
    ...steps.map((step) => style.dim(fitted(step))),
  ].slice(0, Math.max(1, height));
};

/** Such as `Injecting faults: 1:00 elapsed, about 40 s left. Groups done: 4 of 9.` */
export const testProgressInWords = (view: TestView): string => {
  const { stage, situations, failovers } = view;
  const sentences = [`${stage}: ${timesInWords(view).join(', ')}.`, ...forecastInWords(view)];
  // Until all situations are planned, the list has a placeholder row without a `total`.
  const isPlanned = situations.length > 0 && situations.every(({ total }) => total !== undefined);
  const done = situations.filter(({ state }) => state === 'done').length;
  if (failovers) sentences.push(`Failovers done: ${failovers.done} of ${failovers.total}.`);
  else if (isPlanned) sentences.push(`Groups done: ${done} of ${situations.length}.`);
  const failed = situations.filter(({ result }) => result?.mark === 'fails');
  if (failed.length > 0) {
    sentences.push(`Failed so far: ${failed.map(({ name }) => name).join('; ')}.`);
  }
  return sentences.join(' ');
};
