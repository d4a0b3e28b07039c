/** Histories of a scheduler whose job is due every five seconds, and that starts late. */
import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { parsePeriod } from '../../../model/period.ts';
import { checkHistory } from '../../check-history.ts';

const SCHEDULER = {
  work: true,
  unseen: true,
  application: { interval: 5_000 },
  contract: { oncePer: parsePeriod('5s') },
  startedAt: '2026-01-01T00:00:00.000Z',
} as const;

/** `script` has words such as `empty@7` and `c1@21.4`, with times in seconds. */
const repeatsIn = async (script: string) => {
  const story = new HistoryBuilder({ ttl: null, topology: 'single', allGaps: true });
  for (const [op, word] of script.split(' ').entries()) {
    const [what = '', seconds] = word.split('@');
    story.wait(1_000 * Number(seconds) - story.now / 1e6);
    if (what === 'empty' || what === 'ready') {
      story.line('conductor', { type: 'milestone', step: 'start', what, detail: '' });
    } else if (what === 'fault') {
      story.fault('cut', 'inject', { fault: 'cut', targets: ['c2'], nodes: [] });
    } else {
      story.line(what, { type: 'enter', op, key: 'report' }).wait(50);
      story.line(what, { type: 'exit', op, key: 'report' });
    }
  }
  const lines = story
    .finish()
    .map((event): HistoryEvent => (event.type === 'begin' ? { ...event, ...SCHEDULER } : event));
  const { checks } = await checkHistory(bytesOf(lines));
  return checks.find(({ name }) => name === 'once-per')?.findings;
};

it.each([
  ['one instance catches up', 'empty@7 c1@21 ready@21.1 c1@21.3 c1@21.6 c1@25.1 c1@30.1'],
  ['two instances share the backlog', 'empty@7 c1@21 ready@21.1 c2@21.3 c1@21.6 c2@25.1 c1@30.1'],
  ['the age of the schedule is unknown', 'c1@21 ready@21.1 c2@21.3 c1@21.6 c2@21.9 c1@25.1'],
  ['one instance also works at its start', 'empty@17 c1@21 ready@21.1 c1@21.3 c1@25.1'],
  ['a busy machine slows the backlog', 'empty@7 c1@21 ready@21.1 c1@21.3 c1@24.3 c1@25.1 c1@30.1'],
  ['the timer fires late in a period', 'empty@12 c1@21 ready@21.1 c2@21.3 c1@24 c1@29'],
])('finds no repeat if %s', async (_, script) => {
  expect(await repeatsIn(script)).toEqual([]);
});

it('finds a backlog with more jobs than ticks, and does not blame the later fault', async () => {
  const script = 'empty@7 c1@21 c2@21.3 c2@21.6 c2@21.9 ready@22 fault@23 c1@25.1 c1@30.1';
  expect(await repeatsIn(script)).toMatchObject([
    {
      text: expect.stringMatching(/done 4 times .* c1 and c2 .* at most 3 times/),
      timing: 'before-faults',
    },
  ]);
});

it('lets no tick that was missed at the start excuse a later repeat', async () => {
  const script = 'empty@2 c1@21 c1@21.3 ready@22 c1@25.1 c1@30.1 fault@31 c1@35.1 c2@35.2';
  const findings = await repeatsIn(script);
  expect(findings).toMatchObject([{ text: expect.stringContaining('twice in one 5-second') }]);
  expect(findings?.[0]?.timing).toBeUndefined();
});

it('finds the repeat of a scheduler that does not catch up, if a fault meets its first job', async () => {
  expect(await repeatsIn('empty@2 ready@19 c1@20.1 fault@20.2 c1@25.1 c2@25.2')).toHaveLength(1);
});
