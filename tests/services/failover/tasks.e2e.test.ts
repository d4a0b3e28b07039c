// @module-tag nightly
/** The failovers that take its lock from a leader or a scheduled task. */
import { expect, it } from 'vitest';
import { answerOf, BOTH, DATABASE, desk, LIMIT, MENDED } from './aimed.fixture.ts';

it('finds two leaders that bill the same call, and one that bills it twice', LIMIT, async () => {
  const { code, bugs } = await desk('/calls', ...DATABASE);
  expect([code, bugs.toSorted()]).toEqual([1, ['data:lost-reply', 'data:stale-holder']]);
});

it('passes two leaders that a unique index stops, and says why that counts', LIMIT, async () => {
  expect(await desk('/calls', ...DATABASE, ...MENDED)).toMatchObject({
    code: 0,
    faults: { failover: { held: 1, witnesses: ['new-leader'] } },
  });
});

it.each([
  ['bills a call twice', [], { code: 1, bugs: ['data:stale-holder'] }],
  ['is safe', MENDED, { code: 0, faults: { failover: { held: 1, witnesses: ['new-leader'] } } }],
])('takes its lock from a scheduled task that %s', LIMIT, async (_, remedy, answer) => {
  const options = ['--request', 'POST /calls', ...BOTH, ...remedy];
  expect(await answerOf('desk.mjs', 'schedule', ...options)).toMatchObject(answer);
});

it('takes an advisory lock from a task that works on other connections', LIMIT, async () => {
  const { bugs } = await answerOf('desk.mjs', 'rounds', '--request', 'POST /calls', ...DATABASE);
  expect(bugs).toContain('data:stale-holder');
});
