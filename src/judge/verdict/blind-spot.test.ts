import { expect, it } from 'vitest';
import { bytesOf } from '../../history/history-builder.fixture.ts';
import { PROXY } from '../../model/conversation.ts';
import type { ProxyFull, UnreadableLine } from '../../model/stored/conversation.ts';
import { checkHistory } from '../check-history.ts';
import { CREATED, DELETED, Talk } from '../duties/talk.fixture.ts';

const UNREADABLE: UnreadableLine = { type: 'unreadable', by: 'c1', node: 'redis-1', connection: 1 };
const FULL: ProxyFull = { type: 'tap-full' };

const service = (): Talk => new Talk({ work: true, lockPer: 'key', witness: 'requests' });
const overlap = (talk: Talk): Talk => {
  talk
    .line('c1/1', { type: 'enter', op: 1, key: 'job' })
    .wait(100)
    .line('c2/1', { type: 'enter', op: 2, key: 'job' })
    .wait(100);
  return talk
    .line('c2/1', { type: 'exit', op: 2, key: 'job' })
    .wait(100)
    .line('c1/1', { type: 'exit', op: 1, key: 'job' })
    .wait(100);
};
const judged = (talk: Talk) => checkHistory(bytesOf(talk.wait(300).finish()));

it.each([
  [UNREADABLE, /could not read what c1 and redis-1 sent/],
  [{ type: 'tap-overloaded', from: 0, rate: 9_000 } as const, /9000 requests a second/],
  [FULL, /more requests than a history records/],
])('does not accuse a service after %j', async (line, reason) => {
  const { verdict, doubts, checks } = await judged(overlap(service().line(PROXY, line)));
  expect(verdict).toBe('inconclusive');
  expect(doubts).toContainEqual(expect.stringMatching(reason));
  expect(checks.filter((check) => check.verdict === 'fail')).toEqual([]);
});

it('counts an overlap that had ended before', async () => {
  expect((await judged(overlap(service()).line(PROXY, UNREADABLE))).verdict).toBe('violated');
});

it('finds no broken duty of a program after an unreadable connection, and says why', async () => {
  const deletesOthers = (talk: Talk): Talk =>
    talk.take('c1', CREATED).wait(100).send('c2', 'DEL', '1', DELETED).wait(500).give('c1');
  expect((await judged(deletesOthers(new Talk()))).verdict).toBe('violated');
  const { verdict, doubts } = await judged(deletesOthers(new Talk().line(PROXY, UNREADABLE)));
  expect([verdict, doubts]).toEqual(['inconclusive', [expect.stringMatching(/could not read/)]]);
});
