import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { millisToNanos } from '../../model/time.ts';
import { styleOf } from '../text/style.ts';
import { buildTimeline } from '../timeline/timeline.ts';
import { closeUp } from './close-up.ts';
import { drawTimeline } from './draw-timeline.ts';

const STYLE = styleOf({ width: 100, color: false, unicode: true });

/** A minute of short stays, and in the middle of it c2 goes in while c1 is there. */
const minute = () => {
  const story = new HistoryBuilder({ ttl: 10_000 });
  for (let second = 0; second < 30; second += 1) story.turn('c3').wait(990);
  story.acquireAndEnter('c1').wait(600);
  const from = story.now;
  story.acquireAndEnter('c2').wait(200);
  const to = story.now;
  story.exitAndRelease('c1').exitAndRelease('c2');
  for (let second = 0; second < 30; second += 1) story.turn('c3').wait(990);
  const finding = {
    check: 'mutual-exclusion',
    text: '',
    key: 'lock:orders',
    contenders: ['c1', 'c2'],
    lines: [],
    counts: true,
  } as const;
  return { timeline: buildTimeline(story.finish()), overlap: { ...finding, from, to } };
};

it('begins before the first of the two went in, and ends after the overlap', () => {
  const { timeline, overlap } = minute();
  const shown = closeUp(timeline, overlap);
  expect(overlap.from - shown.from).toBeGreaterThan(millisToNanos(600));
  expect(shown.to).toBeGreaterThan(overlap.to);
  expect(shown.to - shown.from).toBeLessThan(millisToNanos(2_000));
});

it('draws the overlap wide enough to be read, on the axis of the whole run', () => {
  const { timeline, overlap } = minute();
  const overlapRow = (lines: readonly string[]) =>
    lines.find((line) => line.startsWith(' overlap')) ?? '';
  expect(overlapRow(drawTimeline(timeline, STYLE))).toMatch(/ !$/);
  const lines = drawTimeline(closeUp(timeline, overlap), STYLE);
  expect(overlapRow(lines)).toMatch(/ !{4,20}$/);
  expect(lines[1]).toMatch(/^ +(29|30)(\.\d+)?s/);
  expect(lines.find((line) => line.startsWith(' c1'))).toMatch(/ \[=+\]$/);
});

it('leaves a timeline as it is where the overlap can be read in it, and one that has no such key', () => {
  const story = new HistoryBuilder({ ttl: 10_000 }).acquireAndEnter('c1').wait(300);
  const from = story.now;
  const timeline = buildTimeline(
    story.acquireAndEnter('c2').wait(100).exitAndRelease('c1').exitAndRelease('c2').finish(),
  );
  const { overlap } = minute();
  expect(closeUp(timeline, { ...overlap, from, to: from + millisToNanos(100) })).toBe(timeline);
  expect(closeUp(timeline, { ...overlap, key: 'other' })).toBe(timeline);
});
