/**
 * Draws each instance's work around each failover, with one sign for each step of time:
 *
 *     slow-election on Redis: the election is slow (14 s shown)
 *               F            P
 *      c1 ██████░░░░░░xxxxxxxx▄█████ 574 ms, 6 failed
 */

import { failoverInWords } from '../../model/failovers.ts';
import { duration, plural } from '../../model/phrases.ts';
import { ACTIVITY_STATES, type ActivityState, MOST_STEPS } from '../../model/recovery-activity.ts';
import type { RecoveryActivity } from '../../model/stored/recovery-activity.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { RunResult } from '../../model/verdict.ts';
import {
  BACKGROUND_IN_WORDS,
  EVENTS,
  eventsOf,
  figuresBeside,
  laneName,
  legendOf,
  recoveriesIn,
  stepCountOf,
  timeToRecover,
} from '../outcome/recovery-in-words.ts';
import { cellNameOf } from '../outcome/server-names.ts';
import { cutTo, padTo, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const INDENT = '   ';

const SIGNS = {
  works: { unicode: '█', ascii: '#', colour: 'green' },
  partly: { unicode: '▄', ascii: '+', colour: 'yellow' },
  fails: { unicode: 'x', ascii: 'x', colour: 'red' },
  waits: { unicode: '░', ascii: '~', colour: 'yellow' },
  idle: { unicode: '·', ascii: '.', colour: 'dim' },
  crashes: { unicode: '!', ascii: '!', colour: 'red' },
  stopped: { unicode: '─', ascii: '-', colour: 'dim' },
} as const satisfies Record<ActivityState, unknown>;

const signsOf = (state: ActivityState, count: number, style: Style): string => {
  const { unicode, ascii, colour } = SIGNS[state];
  return style[colour]((style.hasUnicode ? unicode : ascii).repeat(count));
};

/** An event whose column is taken moves to the right, so that a quick promotion is still seen. */
const eventRow = (activity: RecoveryActivity): string =>
  eventsOf(activity).reduce((row, { letter, position }) => {
    const column = Math.floor(position);
    return row.length > column && row.endsWith(letter) ? row : row.padEnd(column) + letter;
  }, '');

const figuresInShort = (instance: InstanceRecovery): string =>
  [
    timeToRecover(instance),
    ...(instance.failedRequests ? [`${instance.failedRequests} failed`] : []),
    ...(instance.crashes > 0 ? [plural(instance.crashes, 'crash', 'crashes')] : []),
  ].join(', ');

const shownTimeOf = (activity: RecoveryActivity): string =>
  `(${duration(stepCountOf(activity) * activity.stepMillis)} shown)`;

/** The row of the events, and then the lanes. */
const drawActivity = (
  activity: RecoveryActivity,
  recovery: RecoveryResult,
  style: Style,
): [events: string, ...lanes: string[]] => {
  const stepCount = stepCountOf(activity);
  const names = activity.lanes.map((lane) => style.text(laneName(lane)));
  const nameWidth = Math.max(0, ...names.map(widthOf)) + 1;
  const hasRoomForNames = INDENT.length + nameWidth + MOST_STEPS <= style.width;
  const margin = INDENT + ' '.repeat(hasRoomForNames ? nameWidth : 0);
  const lanes = activity.lanes.flatMap((lane, index) => {
    const name = names[index] ?? '';
    const bar = lane.periods.map(({ state, steps }) => signsOf(state, steps, style)).join('');
    const instance = figuresBeside(lane, recovery);
    const figures = instance ? figuresInShort(instance) : '';
    if (!hasRoomForNames)
      return [cutTo(`${INDENT}${name}  ${figures}`.trimEnd(), style.width), margin + bar];
    const row = INDENT + padTo(name, nameWidth) + bar;
    if (figures === '') return row;
    const fits = margin.length + stepCount + 1 + figures.length <= style.width;
    return fits ? `${row} ${figures}` : [row, margin + figures];
  });
  return [margin + style.bold(eventRow(activity)), ...lanes];
};

const drawFailover = (
  recovery: RecoveryResult,
  runs: readonly RunResult[],
  style: Style,
): string[] => {
  const { activity } = recovery;
  if (!activity) return [];
  const title = `${cellNameOf(recovery, runs)}: ${failoverInWords(recovery)} ${shownTimeOf(activity)}`;
  return [
    ...wrap(style.text(title), style.width, INDENT),
    ...drawActivity(activity, recovery, style),
  ];
};

/** Empty if none of the failovers has a drawing. */
const drawLegend = (recoveries: readonly RecoveryResult[], style: Style): string[] => {
  const { states, letters, hasBackground } = legendOf(
    recoveries.flatMap(({ activity }) => activity ?? []),
  );
  const entries = [
    ...states.map((state) => [signsOf(state, 1, style), ACTIVITY_STATES[state]] as const),
    ...letters.map((letter) => [style.bold(letter), EVENTS[letter]] as const),
    ...(hasBackground ? [['', BACKGROUND_IN_WORDS] as const] : []),
  ];
  const lines: string[] = [];
  let room = 0;
  for (const [sign, words] of entries) {
    const width = `${INDENT}x ${words}`.length;
    const start = width <= room ? lines.pop() : '';
    room = (start ? room : style.width) - width;
    lines.push(`${start}${INDENT}${sign && `${sign} `}${style.dim(words)}`);
  }
  return lines;
};

const FIGURES_IN_WORDS =
  'At the right: the time to recover once the server was ready, and any failed requests.';

/** Empty if no run has a failover to draw. */
export const drawRecoveries = (runs: readonly RunResult[], style: Style): string[] => {
  const recoveries = recoveriesIn(runs);
  if (!recoveries.some(({ activity }) => activity)) return [];
  return [
    ...recoveries.flatMap((recovery) => drawFailover(recovery, runs, style)),
    '',
    ...drawLegend(recoveries, style),
    ...wrap(FIGURES_IN_WORDS, style.width, INDENT).map(style.dim),
  ];
};
