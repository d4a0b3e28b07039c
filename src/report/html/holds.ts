/** Renders who held the lock around a finding, and for how long: a bar and a sentence for each. */

import type { TimeSpan } from '../../history/time-span.ts';
import { plural, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { proofTime } from '../outcome/proof-in-words.ts';
import type { FindingTimeline } from '../timeline/finding-timeline.ts';
import type { ShownHold } from '../timeline/shown-holds.ts';
import { html } from './text.ts';

/** If there are more holds than this, the longest are shown. */
const HOLDS_SHOWN = 6;

const ENDS_OF_LOCK: Readonly<Record<ShownHold['end'], string>> = {
  regular: ', and released it',
  expired: ', until it expired',
  taken: ', until another instance removed it',
  disconnected: ', until its connection closed',
  unknown: '',
};

/** The end of its bars, which include any work after the lock had ended. */
const endOf = ({ to, workedUntil = to }: ShownHold): Nanos => workedUntil;

const lengthOf = (hold: ShownHold): Nanos => endOf(hold) - hold.from;

const holdHtml = ({ of, key, from, to, end, workedUntil }: ShownHold): string => {
  const name = key === undefined ? '' : ` <code>${html(key)}</code>`;
  const length = `<b>${end === 'unknown' ? 'at least ' : ''}${html(span(from, to))}</b>`;
  if (of === 'work') return `worked on${name} for ${length}.`;
  if (of === 'unlocked') return `worked for ${length}, although it did not have the lock${name}.`;
  // A lock that ended unseen, as with its server, may have lasted for some of that time.
  const wentOn =
    end === 'unknown' ? 'Its work went on for another' : 'It went on without the lock for';
  const overrun =
    workedUntil === undefined ? '' : ` ${wentOn} <b>${html(span(to, workedUntil))}</b>.`;
  return `held the lock${name} for ${length}${ENDS_OF_LOCK[end]}.${overrun}`;
};

/** Advisory locks have no names here, so two of them count as one only if one of them was lost. */
const areRivals = (one: ShownHold, other: ShownHold): boolean =>
  one.holder !== other.holder &&
  (one.of === 'work') === (other.of === 'work') &&
  one.key === other.key &&
  (one.key !== undefined || (one.workedUntil ?? other.workedUntil) !== undefined);

/** The times in which another holder of the same lock was at work too. */
const overlapsOf = (hold: ShownHold, all: readonly ShownHold[]): TimeSpan[] =>
  all
    .filter((other) => areRivals(hold, other))
    .map((other) => ({
      from: Math.max(hold.from, other.from),
      to: Math.min(endOf(hold), endOf(other)),
    }))
    .filter(({ from, to }) => from < to);

export const holdsHtml = ({ zero, holds }: FindingTimeline): string => {
  if (holds.length === 0) return '';
  const longest = holds
    .toSorted((one, other) => lengthOf(other) - lengthOf(one))
    .slice(0, HOLDS_SHOWN);
  const shown = holds.filter((hold) => longest.includes(hold));
  const axisStart = Math.min(...shown.map(({ from }) => from));
  const length = Math.max(1, Math.max(...shown.map(endOf)) - axisStart);
  const percent = (time: Nanos): string => `${((100 * time) / length).toFixed(1)}%`;
  const bar = (kind: string, from: Nanos, to: Nanos): string =>
    `<i class="${kind}" style="left:${percent(from - axisStart)};width:${percent(to - from)}"></i>`;
  const rows = shown.map((hold) => {
    const { holder, of, from, to, workedUntil } = hold;
    const bars = [
      bar(of, from, to),
      workedUntil === undefined ? '' : bar('late', to, workedUntil),
      ...overlapsOf(hold, shown).map((both) => bar('both', both.from, both.to)),
    ].join('');
    return `<li><span class="time">${proofTime(from, { proof: [], zero })}</span><span class="track" aria-hidden="true">${bars}</span><span><b>${html(holder)}</b> ${holdHtml(hold)}</span></li>`;
  });
  const hasLock = shown.some(({ of }) => of !== 'work');
  const omitted = holds.length - shown.length;
  const hasOverlap = shown.some((hold) => overlapsOf(hold, shown).length > 0);
  return [
    `<div class="holds"><h4>${hasLock ? 'Who held the lock' : 'Who was working'}, and for how long</h4>`,
    `<ul>${rows.join('')}</ul>`,
    hasOverlap
      ? '<p><small>A frame marks the time in which two were at work at once.</small></p>'
      : '',
    omitted > 0
      ? `<p><small>The list leaves out ${plural(omitted, 'shorter one')}.</small></p>`
      : '',
    '</div>',
  ].join('');
};
