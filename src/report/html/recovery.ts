/** Renders the work of each instance around each failover, and the advice on its client, without scripts. */

import { failoverInWords } from '../../model/failovers.ts';
import { ACTIVITY_STATES } from '../../model/recovery-activity.ts';
import type { ActivityLane, RecoveryActivity } from '../../model/stored/recovery-activity.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { AdviceParagraph } from '../outcome/advice-paragraph.ts';
import {
  BACKGROUND_IN_WORDS,
  EVENTS,
  eventsOf,
  figuresBeside,
  figuresInWords,
  laneName,
  legendOf,
  recoveriesIn,
  stepCountOf,
} from '../outcome/recovery-in-words.ts';
import { cellNameOf } from '../outcome/server-names.ts';
import { html, prose } from './text.ts';

const TICK_INTERVALS: readonly Millis[] = [1_000, 2_000, 5_000, 10_000, 20_000, 60_000];
/** More labels than these would touch on a phone. */
const MOST_TICKS = 6;

const seconds = (time: Millis): string => `${Number((time / 1_000).toFixed(1))} s`;

const placeAt = (position: number, activity: RecoveryActivity): string =>
  `style="left:${((100 * position) / stepCountOf(activity)).toFixed(2)}%"`;

const axisOf = (activity: RecoveryActivity): string => {
  const { fromMillis, stepMillis } = activity;
  const length = stepCountOf(activity) * stepMillis;
  const interval =
    TICK_INTERVALS.find((tick) => length / tick <= MOST_TICKS) ?? length / MOST_TICKS;
  const ticks = Array.from(
    { length: MOST_TICKS },
    (_, index) => (Math.ceil(fromMillis / interval) + index) * interval,
  )
    .filter((at) => at < fromMillis + length)
    .map(
      (at) => `<span ${placeAt((at - fromMillis) / stepMillis, activity)}>${seconds(at)}</span>`,
    );
  return `<div class="work-axis" aria-hidden="true">${ticks.join('')}</div>`;
};

const barOf = ({ periods }: ActivityLane, activity: RecoveryActivity): string => {
  let end = activity.fromMillis;
  const described = periods.map(({ state, steps }) => {
    const start = end;
    end += steps * activity.stepMillis;
    return {
      state,
      steps,
      words: `${seconds(start)} to ${seconds(end)}: ${ACTIVITY_STATES[state]}`,
    };
  });
  const parts = described.map(
    ({ state, steps, words }) =>
      `<i class="work-${state}" style="flex:${steps}" title="${words}"></i>`,
  );
  const rules = eventsOf(activity).map(
    ({ letter, position }) => `<b class="event-${letter}" ${placeAt(position, activity)}></b>`,
  );
  return `<div class="work-bar" role="img" aria-label="${described.map(({ words }) => words).join('; ')}">${parts.join('')}${rules.join('')}</div>`;
};

/** Events of one kind in quick succession, as on several shards, share a letter. */
const lettersOf = (activity: RecoveryActivity): string =>
  eventsOf(activity)
    .filter(({ letter, position }, index, all) =>
      all
        .slice(0, index)
        .every((earlier) => earlier.letter !== letter || position - earlier.position >= 1),
    )
    .map(
      ({ letter, position }) =>
        `<b class="event-${letter}" ${placeAt(position, activity)} title="${EVENTS[letter]}">${letter}</b>`,
    )
    .join('');

export const drawingIdOf = (runIndex: number): string => `drawing-${runIndex}`;

const drawingOf = (recovery: RecoveryResult, runs: readonly RunResult[]): string => {
  const runIndex = runs.findIndex((run) => run.recovery === recovery);
  const { activity } = recovery;
  if (!activity) return '';
  const lanes = activity.lanes.map((lane) => {
    const instance = figuresBeside(lane, recovery);
    const figures = instance ? `<small>${html(figuresInWords(instance))}</small>` : '';
    return `<span class="work-name">${html(laneName(lane))}</span>${barOf(lane, activity)}${figures}`;
  });
  return `<figure class="work-drawing"><figcaption id="${drawingIdOf(runIndex)}"><a href="#run-${runIndex}">${html(cellNameOf(recovery, runs))}</a> <small>${html(failoverInWords(recovery))}</small></figcaption><div class="work-events">${lettersOf(activity)}</div>${lanes.join('')}${axisOf(activity)}</figure>\n`;
};

export const drawingsOf = (runs: readonly RunResult[]): string => {
  const recoveries = recoveriesIn(runs);
  const activities = recoveries.flatMap(({ activity }) => activity ?? []);
  if (activities.length === 0) return '';
  const { states, letters, hasBackground } = legendOf(activities);
  const legend = [
    ...states.map((state) => `<i class="work-${state}"></i>${ACTIVITY_STATES[state]}`),
    ...letters.map((letter) => `<b>${letter}</b>${EVENTS[letter]}`),
    ...(hasBackground ? [BACKGROUND_IN_WORDS] : []),
  ].map((entry) => `<li>${entry}</li>`);
  const drawings = recoveries.map((recovery) => drawingOf(recovery, runs));
  return `<section id="recovery"><h2>The work of each instance over time</h2><p class="advice">Times count from the moment at which the server was ready again.</p>
<div class="card"><ul class="work-legend">${legend.join('')}</ul>\n${drawings.join('')}</div></section>\n`;
};

export const adviceBlocksOf = (advice: readonly AdviceParagraph[]): string =>
  advice
    .flatMap(({ text, settings, command }) => [
      `<p>${prose(text)}</p>`,
      settings ? `<pre class="command">${settings.lines.map(html).join('\n')}</pre>` : '',
      command ? `<pre class="command">${html(command)}</pre>` : '',
      settings?.note ? `<p>${prose(settings.note)}</p>` : '',
    ])
    .join('');
