/** A lock whose holders all write the same value, such as the name of their host. */
import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';

const HOST = 'web-7';
const LEASE = 8_000;
const PRIMARY = 'redis-6';
const REPLICA = 'redis-7';
const LOST_IN_FAILOVER = 'redis-7 became the primary without the key';

const onSentinel = (): HistoryBuilder =>
  new HistoryBuilder({ topology: 'sentinel', nodes: [PRIMARY, REPLICA], ttl: LEASE });

const failOver = (story: HistoryBuilder): HistoryBuilder =>
  story
    .fault('kill', 'inject', { nodes: [PRIMARY] })
    .fault('kill', 'proved', { nodes: [PRIMARY] })
    .wait(1_000)
    .line('nemesis', { type: 'milestone', step: 'p', what: 'promoted', node: REPLICA, detail: '' });

/** The test reads c2's key on this node before c2 has reported its grant. */
const acquireSlowly = (story: HistoryBuilder, node: string): HistoryBuilder => {
  const op = story.invoke('c2', 'acquire');
  story.wait(100).observed({ [node]: HOST }, LEASE);
  const answers = [{ node, said: 'granted', at: story.wait(100).now }] as const;
  return story
    .line('c2', { type: 'ok', op, f: 'acquire', key: KEY, token: HOST, answers })
    .enter('c2');
};

const causeIn = async (story: HistoryBuilder): Promise<string> => {
  const events = story.exitAndRelease('c1').exitAndRelease('c2').finish();
  return (await checkHistory(bytesOf(events))).outcome.join(' ');
};

it("does not take the next holder's key for one that the new primary had got", async () => {
  const story = onSentinel().acquireAndEnter('c1', { token: HOST, nodes: [PRIMARY] });
  expect(await causeIn(acquireSlowly(failOver(story), REPLICA))).toContain(LOST_IN_FAILOVER);
});

it("does not take the previous holder's key on a lagging replica for the present one", async () => {
  const story = onSentinel()
    .acquireAndEnter('c3', { token: HOST, nodes: [PRIMARY] })
    .wait(LEASE - 500)
    .exitAndRelease('c3')
    .acquireAndEnter('c1', { token: HOST, nodes: [PRIMARY] })
    .observed({ [REPLICA]: HOST }, 480);
  failOver(story).acquireAndEnter('c2', { token: HOST, nodes: [REPLICA] });
  expect(await causeIn(story)).toContain(LOST_IN_FAILOVER);
});

it('finds the servers of holders that report none', async () => {
  const story = onSentinel()
    .acquireAndEnter('c1', { token: HOST })
    .observed({ [PRIMARY]: HOST, [REPLICA]: null }, LEASE);
  failOver(story)
    .acquireAndEnter('c2', { token: HOST })
    .observed({ [REPLICA]: HOST }, LEASE);
  expect(await causeIn(story)).toContain(LOST_IN_FAILOVER);
});

it("does not take the next holder's key for one that has outlived a restart", async () => {
  const nodes = ['redis-1'];
  const story = new HistoryBuilder({ ttl: LEASE }).acquireAndEnter('c1', { token: HOST, nodes });
  for (const phase of ['inject', 'proved', 'heal', 'healed'] as const) {
    story.fault('kill', phase, { nodes });
  }
  expect(await causeIn(acquireSlowly(story, 'redis-1'))).toContain("came back without c1's key");
});

it('does not blame the token if a failover came between, and the history shows no servers', async () => {
  const story = failOver(onSentinel().acquireAndEnter('c1', { token: HOST }));
  const why = await causeIn(story.acquireAndEnter('c2', { token: HOST }));
  expect(why).not.toContain('same token');
});

it('blames the token if nothing can have lost the first key', async () => {
  const acquired = { token: HOST, nodes: [PRIMARY] };
  const story = onSentinel().acquireAndEnter('c1', acquired).wait(500);
  const why = await causeIn(story.acquireAndEnter('c2', acquired));
  expect(why).toContain('Both hold it by the same token');
});
