/** How every format shows the findings of `test`. */

import { describe, expect, it } from 'vitest';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { CANCEL_RACE, racedRun } from '../breach.fixture.ts';
import { printed, testOf } from '../custom-lock.fixture.ts';
import { FORMATS } from '../formats.fixture.ts';
import { HOSTILE } from '../reported.fixture.ts';
import { answerOf } from './answer.ts';

const occurrence = (
  id: string,
  title: string,
  pair: string,
  more: Partial<Occurrence> = {},
): Occurrence => ({
  id,
  level: 'bug',
  pair,
  columns: ['orders.state'],
  folder: `${id} ${pair.length}`,
  notes: [],
  breach: {
    ...CANCEL_RACE,
    label: { id, title, ...(title.includes('lost') && { isGrave: true }) },
    code: { frames: [{ file: 'shop/orders.py', line: 41, function: 'pay' }] },
  },
  ...more,
});

const LOST = ['cancel with pay', 'pay with refund now'].map((pair) =>
  occurrence('race-ffff', 'An update is lost', pair),
);
const WRONG = occurrence('race-0000', 'A value is wrong', 'ship with itself');
const WARNING = occurrence('race-90be', 'It deadlocks', 'a with b', {
  level: 'warning',
  notes: ['Lock in one order.'],
});

const testWith = (occurrences: Occurrence[], more: Partial<TestFacts> = {}) =>
  testOf(
    occurrences
      .filter(({ level }) => level === 'bug')
      .map(({ breach, folder }) => ({ ...racedRun(breach), folder })),
    {
      sweep: { requests: 0, trials: 0, tried: 0, skipped: 'no lock' },
      data: { requests: 2, faults: {}, occurrences },
      ...more,
    },
  );

const { replay: _, ...OF_TEST } = FORMATS;

describe.each(Object.entries(OF_TEST))('%s', (format, render) => {
  it('has a lost update first, with its line and its pairs, and then a warning', async () => {
    const text = await render(testWith([WARNING, WRONG, ...LOST]));
    expect([...new Set(text.match(/race-[\da-f]{4}/g))]).toEqual([
      'race-ffff',
      'race-0000',
      'race-90be',
    ]);
    expect(text).toMatch(/shop\/orders\.py:41 in pay.*pay with refund now.*It deadlocks/s);
    expect(text).not.toContain('--ignore');
    expect(text.match(/Lock the row/g)).toHaveLength(format === 'answer' ? 2 : 3);
  });

  it('has the notes and the proof of a warning, unless it is the short answer', async () => {
    const text = await render(testWith([WARNING]));
    expect(/Lock in one order.*UPDATE orders/s.test(text)).toBe(format !== 'answer');
    expect(text).not.toContain('on ,');
  });

  it("keeps the user's text as text", async () => {
    const hostile = occurrence('race-0000', HOSTILE, 'a with b', { notes: [HOSTILE] });
    const text = await render(testWith([hostile, { ...WARNING, accepted: HOSTILE }]));
    expect(text).not.toContain('\u001b');
    if (['html', 'junit', 'markdown'].includes(format)) expect(text).not.toContain('<script>alert');
  });
});

it('counts one bug for one mistake, and keeps within 80 columns', () => {
  const text = printed(testWith([...LOST, WARNING]), { width: 80 });
  expect(text).toMatch(
    / 1 bug fails the test\..* ✗ 1 {2}An update is lost \(bug, race-ffff\)\n.*shop\/orders.py:41/s,
  );
  expect(text.split('\n').filter((line) => line.length > 80)).toEqual([]);
});

it.each([
  ['a warning', [WARNING], {}, 0],
  ['a warning that must fail', [WARNING], { failsOnWarnings: true }, 1],
  ['an accepted warning', [{ ...WARNING, accepted: '' }], { failsOnWarnings: true }, 0],
  ['an accepted bug', [{ ...WRONG, accepted: '' }], {}, 0],
  [
    'that bug in a further pair',
    [{ ...WRONG, accepted: '' }, occurrence(WRONG.id, '', 'a with b')],
    {},
    1,
  ],
] as const)('exits rightly after %s', (_name, occurrences, more, exitCode) => {
  expect(answerOf(testWith([...occurrences], more)).exitCode).toBe(exitCode);
});

it.each([
  ['lost', 'work lost if the replica lags'],
  ['not-done', 'unfinished if the replica lags'],
] as const)('fails for work that is %s with a lagging replica, and calls it so', (harm, text) => {
  const breach = { ...CANCEL_RACE, label: { id: 'fault-0000', title: 'Work is missing', harm } };
  const missing = { ...WARNING, id: 'fault-0000', fault: 'lost-write', breach } as const;
  const { exitCode, topics } = answerOf(testWith([missing]));
  expect([exitCode, topics[0]?.text]).toEqual([1, text]);
});

it('says a cause only once, although the title adds its harm', () => {
  const stale = occurrence(
    'fault-1',
    'It writes too late, and stock goes wrong',
    'buy with itself',
  );
  const breach = { ...stale.breach, title: 'buy: it writes too late' };
  const [problem] = answerOf(testWith([{ ...stale, breach }])).problems;
  expect(problem?.effects.at(-1)).toBe('Requests: buy with itself.');
});
