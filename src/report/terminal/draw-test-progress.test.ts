import { expect, it } from 'vitest';
import { widthOf } from '../text/columns.ts';
import { drawTestProgress, type TestView, testProgressInWords } from './draw-test-progress.ts';

const VIEW: TestView = {
  progress: { elapsed: 62_000, share: 0.5, left: { time: 44_000, isBound: false } },
  stage: 'Injecting faults',
  isStopping: false,
  situations: [
    {
      name: 'two requests run at once',
      state: 'done',
      done: 9,
      total: 9,
      result: { mark: 'pass', text: 'the data survives' },
    },
    { name: 'the holder dies', state: 'waiting', done: 0, total: 2 },
    { name: 'the holder is cut off', state: 'running', done: 1, total: 4 },
    {
      name: 'the holder is paused',
      state: 'done',
      done: 1,
      total: 1,
      result: { mark: 'fails', text: 'bug' },
    },
  ],
  steps: [],
};
const SCREEN = { width: 75, height: 23, color: false, unicode: true };

it('draws the bar, both times and each situation, and marks a pass as provisional', () => {
  expect(drawTestProgress(VIEW, SCREEN)).toEqual([
    '███████████████░░░░░░░░░░░░░░░  1:02 elapsed, about 45 s left',
    'Injecting faults. What if ...',
    '✓ two requests run at once  so far: the data survives',
    '· the holder dies           waiting',
    '> the holder is cut off     running, 1 of 4 done',
    '✗ the holder is paused      bug',
  ]);
});

it('words an upper bound as one, and never fills the bar', () => {
  const progress = { elapsed: 3_723_000, share: 1, left: { time: 540_000, isBound: true } };
  expect(drawTestProgress({ ...VIEW, progress }, SCREEN)[0]).toMatch(
    /^█+░ {2}1:02:03 elapsed, at most 9 min left$/,
  );
});

it.each([
  [3_000_000, true, 'At this pace the test needs at least 50 min, so --for will cut it short.'],
  [102_000, false, 'The work planned so far needs about 40 s more.'],
])('says what the pace shows before all is planned (%i ms)', (millis, isTooLong, sentence) => {
  const needed = { millis, isAtLeast: true, isTooLong } as const;
  const view = { ...VIEW, progress: { ...VIEW.progress, needed } };
  expect(drawTestProgress(view, SCREEN)[1]).toBe(sentence);
  expect(testProgressInWords(view)).toContain(sentence);
});

it('keeps the failures and the running situations on a short terminal', () => {
  expect(drawTestProgress(VIEW, { ...SCREEN, height: 5 }).slice(2)).toEqual([
    '> the holder is cut off  running, 1 of 4 done',
    '✗ the holder is paused   bug',
    '  and 2 more groups',
  ]);
});

it('fits every screen, and prints no control character of a user', () => {
  const view = { ...VIEW, steps: ['its last line: 注文\u001b[2J\nを移行しています'.repeat(5)] };
  for (const width of [1, 10, 25, 35, 55, 200]) {
    for (const height of [1, 2, 3, 4, 6, 40]) {
      const lines = drawTestProgress(view, { ...SCREEN, width, height });
      expect(lines.length).toBeLessThanOrEqual(height);
      expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(width);
      expect(lines.join('')).not.toMatch(/\p{Cc}/u);
    }
  }
});

it('uses only ASCII without Unicode', () => {
  expect(drawTestProgress(VIEW, { ...SCREEN, unicode: false }).join('')).toMatch(/^[ -~]+$/);
});

it('gives a log one plain line, which names the failures and claims no pass', () => {
  expect(testProgressInWords(VIEW)).toBe(
    'Injecting faults: 1:02 elapsed, about 45 s left. Groups done: 2 of 4. Failed so far: the holder is paused.',
  );
});
