/** Servers that decide together: what one of them has granted, each of them keeps. */
import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../history/history-builder.fixture.ts';
import { parseExpect } from '../model/parse-expect.ts';
import type { NodeAnswer } from '../model/stored/contender-lines.ts';
import { checkHistory } from './check-history.ts';

const MEMBERS = ['etcd-1', 'etcd-2', 'etcd-3'];
const judged = (story: HistoryBuilder) => checkHistory(bytesOf(story.finish()));
const refusedBy = (
  story: HistoryBuilder,
  writer: string,
  ...nodes: readonly string[]
): HistoryBuilder => {
  const op = story.invoke(writer, 'acquire');
  const answers = nodes.map((node): NodeAnswer => ({ node, said: 'refused', at: story.now }));
  return story.line(writer, {
    type: 'fail',
    op,
    f: 'acquire',
    key: KEY,
    reason: 'held by another',
    answers,
  });
};

describe('a member dies that was not asked', () => {
  const killed = (topology: string): HistoryBuilder => {
    const story = new HistoryBuilder({
      ttl: 10_000,
      topology,
      nodes: MEMBERS,
      faultsMeetLiveLock: true,
    })
      .acquireAndEnter('c1', { nodes: ['etcd-1'] })
      .wait(50);
    story
      .fault('kill', 'inject', { nodes: ['etcd-2'] })
      .fault('kill', 'proved', { nodes: ['etcd-2'] });
    return refusedBy(story.wait(50), 'c2', 'etcd-3')
      .wait(50)
      .exitAndRelease('c1')
      .turn('c2')
      .fault('kill', 'heal')
      .fault('kill', 'healed');
  };

  it('and has met the lock, which the others remember', async () => {
    const { verdict, outcome } = await judged(killed('etcd'));
    expect(verdict).toBe('holds');
    expect(outcome.join(' ')).toContain(
      'c1 held lock:orders when etcd-2 went down. etcd-3 still had its key, and refused others 1 time before c1 left',
    );
  });

  it('and has met nothing where each decides for itself', async () => {
    expect((await judged(killed('sentinel'))).verdict).toBe('inconclusive');
  });
});

it('who grants the lock to another knows that no renewal has come', async () => {
  const classes = async (topology: string): Promise<unknown> => {
    const story = new HistoryBuilder({ topology, nodes: MEMBERS })
      .refused('c3')
      .acquireAndEnter('c1', { nodes: ['etcd-1'] })
      .wait(800);
    const op = story.invoke('c1', 'extend', { token: 'c1' });
    const answers = [{ node: 'etcd-3', said: 'timeout', at: story.now }] as const;
    story
      .line('c1', { type: 'info', op, f: 'extend', key: KEY, reason: 'no answer', answers })
      .wait(500);
    const { checks } = await judged(
      story
        .acquireAndEnter('c2', { nodes: ['etcd-2'] })
        .wait(50)
        .exitAndRelease('c2')
        .exitAndRelease('c1'),
    );
    return checks.find(({ name }) => name === 'mutual-exclusion')?.values;
  };
  expect(await classes('etcd')).toMatchObject({ overrun: 1, undetermined: 0 });
  expect(await classes('single')).toMatchObject({ overrun: 0, undetermined: 1 });
});

it('says where two had one lease between them', async () => {
  const story = new HistoryBuilder({
    ttl: 10_000,
    topology: 'etcd',
    nodes: MEMBERS,
    expectation: parseExpect('violated'),
  });
  story
    .refused('c3')
    .acquireAndEnter('c1', { token: '4711', nodes: ['etcd-1'] })
    .acquireAndEnter('c2', { token: '4711', nodes: ['etcd-2'] })
    .wait(50);
  expect((await judged(story.exit('c1').exit('c2'))).outcome.join(' ')).toContain(
    'Both hold it by the same token, 4711: the server cannot tell them apart, so each holder needs its own token.',
  );
});

describe('a late release takes the lock away from its holder', () => {
  const released = (topology: string): HistoryBuilder => {
    const story = new HistoryBuilder({ ttl: 10_000, topology, nodes: MEMBERS })
      .turn('c1')
      .acquireAndEnter('c2', { nodes: ['etcd-2'] })
      .refused('c3')
      .wait(50);
    const op = story.invoke('c1', 'release', { token: 'c1' });
    const answers = [{ node: 'etcd-1', said: '1', at: story.now }] as const;
    return story
      .line('c1', { type: 'ok', op, f: 'release', key: KEY, answers })
      .wait(50)
      .exitAndRelease('c2');
  };

  it('whichever member it was sent to', async () => {
    const { verdict, outcome } = await judged(released('etcd'));
    expect(verdict).toBe('violated');
    expect(outcome).toContain("c1 deleted lock:orders on etcd-1, and the key was c2's.");
  });

  it('and not on a server that has a key of its own', async () => {
    expect((await judged(released('independent'))).verdict).toBe('holds');
  });
});

it('what is left behind is seen while a minority is down', async () => {
  const story = new HistoryBuilder({ topology: 'etcd', nodes: MEMBERS })
    .refused('c2')
    .acquireAndEnter('c1', { nodes: ['etcd-1'] });
  story
    .fault('kill', 'inject', { nodes: ['etcd-3'] })
    .fault('kill', 'proved', { nodes: ['etcd-3'] });
  story
    .exitAndRelease('c1')
    .wait(900)
    .observed({ 'etcd-1': 'c1', 'etcd-2': 'c1', 'etcd-3': { error: 'dead' } });
  expect((await judged(story)).checks.find(({ name }) => name === 'residue')?.values).toMatchObject(
    { left: 1 },
  );
});
