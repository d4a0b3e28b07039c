/**
 * Histories that are easy to judge wrongly: several faults at once, a failover there and back, a
 * restarted contender, a value that changes.
 */
import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, HOLDS, KEY } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { type Expectation, mayViolate, violates } from '../../model/expectation.ts';
import { parseExpect } from '../../model/parse-expect.ts';

type Options = ConstructorParameters<typeof HistoryBuilder>[0];
type Phase = 'inject' | 'proved' | 'heal' | 'healed';
class Story extends HistoryBuilder {
  hit(fault: string, target: string, ...phases: Phase[]): this {
    const nodes = /^c\d/.test(target) ? [] : [target];
    for (const phase of phases) {
      this.fault(`${fault} ${target}`, phase, { fault, targets: [target], nodes });
    }
    return this;
  }
  promote(node: string): this {
    return this.line('nemesis', {
      type: 'milestone',
      step: 'p',
      what: 'promoted',
      node,
      detail: '',
    });
  }
  in(who: string, node = 'redis-1', token = who): this {
    return this.acquireAndEnter(who, { nodes: [node], token });
  }
  gives(who: string, token: string, node?: string): this {
    const op = this.invoke(who, 'release', { token });
    return this.line(who, {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      ...(node && { answers: [{ node, said: '1', at: this.now }] }),
    });
  }
  look(value: string, nodes: readonly string[]): this {
    return this.line('conductor', {
      type: 'observed',
      on: '',
      key: KEY,
      from: this.now + 1,
      nodes: Object.fromEntries(nodes.map((node) => [node, { value }])),
    });
  }
}
const judge = async (story: Story, begin: object = {}) => {
  const [first, ...rest] = story.finish();
  const result = await checkHistory(bytesOf([{ ...first, ...begin } as HistoryEvent, ...rest]));
  const classes = result.checks.flatMap(({ name, findings }) =>
    name === 'mutual-exclusion' ? findings.map((one) => one.class) : [],
  );
  return { ...result, classes, text: result.outcome.join(' ') };
};
const SEN = ['redis-6', 'redis-7', 'redis-8'];
const ZK = ['zk-1', 'zk-2', 'zk-3'];
const sentinel = (more: Options = {}) =>
  new Story({ ttl: 30_000, topology: 'sentinel', nodes: SEN, ...more });
const zookeeper = () => new Story({ ttl: null, topology: 'zookeeper', nodes: ZK, allGaps: true });
const accepted: Expectation = {
  kind: 'violations',
  required: [],
  allowed: [],
  accepted: { violations: [{ check: 'mutual-exclusion', class: 'overrun' }] },
};
const reference = (expectation: Expectation) => ({ reference: { lock: 'x', expectation } });
const HUNT = reference(
  mayViolate(['mutual-exclusion:overrun', 'mutual-exclusion:undetermined'], ''),
);
const SPLIT = reference(violates('mutual-exclusion:split-brain', ''));

it('a lost lock is no pass where the next contender entered before the death of its holder was written', async () => {
  const s = sentinel()
    .in('c1', 'redis-6')
    .refused('c3')
    .observed({ 'redis-6': 'c1', 'redis-7': null })
    .hit('kill', 'redis-6', 'inject', 'proved');
  s.promote('redis-7')
    .observed({ 'redis-7': null, 'redis-8': null })
    .wait(3_000)
    .hit('kill', 'redis-6', 'heal', 'healed');
  s.kill('c1').in('c2', 'redis-7').death('c1').refused('c3').exitAndRelease('c2');
  expect((await judge(s)).verdict).toBe('inconclusive');
});

it('an expected overrun does not excuse a grant that had expired, and came later', async () => {
  const s = new Story({ expectation: parseExpect('violated:mutual-exclusion:overrun') })
    .in('c1')
    .refused('c3')
    .hit('stop-contender', 'c1', 'inject', 'proved')
    .wait(1_100);
  s.in('c2')
    .exitAndRelease('c1')
    .exitAndRelease('c2')
    .hit('stop-contender', 'c1', 'heal', 'healed')
    .wait(5_000);
  s.acquireAndEnter('c2', { took: 1_500 }).exitAndRelease('c2');
  expect((await judge(s)).exitCode).toBe(1);
});

it('an expected overrun does not excuse an extension after another contender had the lock', async () => {
  const s = new Story({ expectation: accepted })
    .in('c1')
    .refused('c3')
    .hit('stop-contender', 'c1', 'inject', 'proved')
    .wait(1_100);
  s.in('c2')
    .exitAndRelease('c2')
    .hit('stop-contender', 'c1', 'heal', 'healed')
    .extend('c1')
    .exitAndRelease('c1');
  expect((await judge(s)).exitCode).toBe(1);
});

it('a contender that was kept inside and killed answers for the overrun of its next life', async () => {
  const s = new Story({ allGaps: true, expectation: accepted })
    .in('c1')
    .refused('c3')
    .line('c1', { type: 'gate', gate: 'exit', state: 'waiting' });
  s.kill('c1')
    .death('c1')
    .restart('c1')
    .wait(1_500)
    .in('c1')
    .wait(1_500)
    .in('c2')
    .wait(300)
    .exitAndRelease('c1')
    .exitAndRelease('c2');
  expect((await judge(s)).exitCode).toBe(1);
});

it('a restarted contender was not held up by its own death', async () => {
  const s = new Story({ ttl: null, topology: 'other', allGaps: true })
    .acquireAndEnter('c1')
    .refused('c3')
    .hit('kill-contender', 'c1', 'inject')
    .kill('c1')
    .death('c1');
  s.hit('kill-contender', 'c1', 'proved', 'heal')
    .restart('c1')
    .acquireAndEnter('c1')
    .hit('kill-contender', 'c1', 'healed');
  s.wait(50).acquireAndEnter('c2').wait(300).exitAndRelease('c1').exitAndRelease('c2');
  expect(await judge(s, { unseen: true, ...HUNT })).toMatchObject({
    classes: ['split-brain'],
    mistakes: ['mutual-exclusion:split-brain'],
  });
});

it('a lock may write a new value when it extends its lease', async () => {
  const s = new Story()
    .in('c1', 'redis-1', 'v1')
    .observed({ 'redis-1': 'v1' })
    .refused('c2')
    .extend('c1')
    .observed({ 'redis-1': 'v2' })
    .extend('c1')
    .exitAndRelease('c1');
  expect((await judge(s)).verdict).toBe('holds');
});

it('a holder may release the key that replication has brought to the new primary', async () => {
  const s = sentinel()
    .in('c1', 'redis-6')
    .refused('c3')
    .kill('c1')
    .death('c1')
    .hit('kill', 'redis-6', 'inject', 'proved')
    .promote('redis-7');
  s.in('c2', 'redis-7')
    .refused('c3')
    .hit('kill', 'redis-6', 'heal', 'healed')
    .hit('kill', 'redis-7', 'inject', 'proved')
    .promote('redis-6');
  s.exit('c2').gives('c2', 'c2', 'redis-6').hit('kill', 'redis-7', 'heal', 'healed');
  expect((await judge(s)).violations).toEqual([]);
});

it('a stopped holder has overrun its session, also while one of three servers is away', async () => {
  const s = zookeeper()
    .in('c1', 'zk-1')
    .refused('c3')
    .look('c1', ZK)
    .hit('pause', 'zk-3', 'inject', 'proved')
    .hit('stop-contender', 'c1', 'inject', 'proved')
    .wait(6_000);
  s.in('c2', 'zk-1')
    .look('c2', ZK)
    .hit('stop-contender', 'c1', 'heal', 'healed')
    .exitAndRelease('c1')
    .exitAndRelease('c2')
    .hit('pause', 'zk-3', 'heal', 'healed');
  expect(await judge(s, { session: 3_000, ...HUNT })).toMatchObject({
    classes: ['overrun'],
    mistakes: [],
  });
});

it('a session of 10 s does not end after 20 ms', async () => {
  const s = zookeeper()
    .in('c1', 'zk-1')
    .look('c1', ZK)
    .refused('c2')
    .wait(20)
    .in('c2', 'zk-1')
    .look('c2', ZK)
    .exitAndRelease('c1')
    .exitAndRelease('c2');
  expect((await judge(s, { session: 10_000 })).classes).toEqual(['split-brain']);
});

it('a key whose value is always the same may be that of an attempt in progress', async () => {
  const s = new Story({ ttl: 3_000 })
    .in('c2', 'redis-1', 'locked')
    .refused('c3')
    .exit('c2')
    .gives('c2', 'locked')
    .wait(600);
  const op = s.invoke('c1', 'acquire');
  s.hit('stop-contender', 'c1', 'inject', 'proved')
    .observed({ 'redis-1': 'locked' }, 2_990)
    .wait(1_000)
    .hit('stop-contender', 'c1', 'heal', 'healed');
  s.line('c1', { type: 'ok', op, f: 'acquire', key: KEY, token: 'locked' })
    .enter('c1')
    .exit('c1')
    .gives('c1', 'locked');
  expect((await judge(s)).verdict).toBe('holds');
});

it('every lock can extend its lease on a primary that was isolated', async () => {
  const s = sentinel()
    .hit('isolate-primary', 'redis-6', 'inject', 'proved')
    .in('c1', 'redis-6')
    .refused('c3')
    .promote('redis-7')
    .in('c2', 'redis-7')
    .extend('c1');
  s.exitAndRelease('c1').exitAndRelease('c2').hit('isolate-primary', 'redis-6', 'heal', 'healed');
  expect((await judge(s, SPLIT)).mistakes).toEqual([]);
});

it('a failover there and back loses the key, and nobody has deleted it', async () => {
  const s = sentinel()
    .in('c1', 'redis-6')
    .refused('c3')
    .hit('pause', 'redis-6', 'inject', 'proved')
    .promote('redis-7')
    .turn('c2')
    .hit('pause', 'redis-6', 'heal', 'healed')
    .wait(2_000);
  s.hit('pause', 'redis-7', 'inject', 'proved')
    .promote('redis-6')
    .in('c3', 'redis-6')
    .hit('pause', 'redis-7', 'heal', 'healed')
    .exitAndRelease('c1')
    .exitAndRelease('c3');
  const { mistakes, text } = await judge(s, SPLIT);
  expect(mistakes, text).toEqual([]);
  expect(text).not.toContain('may have deleted it');
});

it('a pause of 1 s does not end a session of 30 s', async () => {
  const s = zookeeper().in('c1', 'zk-1').refused('c3').look('c1', ZK).wait(960);
  s.line('c1', { type: 'gap', from: s.now - 960e6, to: s.now, cpu: 0 })
    .wait(30_000)
    .in('c2', 'zk-1')
    .look('c2', ZK)
    .wait(20_000)
    .exitAndRelease('c1')
    .exitAndRelease('c2');
  expect((await judge(s, { session: 30_000 })).verdict).toBe('violated');
});

it('the advice is about what went wrong first', async () => {
  const s = new Story({ allGaps: true })
    .acquireAndEnter('c1', { fencing: '9' })
    .refused('c3')
    .exitAndRelease('c1')
    .acquireAndEnter('c2', { fencing: '4' })
    .exitAndRelease('c2');
  s.acquireAndEnter('c1')
    .wait(1_400)
    .acquireAndEnter('c2')
    .wait(50)
    .exitAndRelease('c1')
    .exitAndRelease('c2')
    .acquireAndEnter('c3', { took: 1_200 })
    .exitAndRelease('c3');
  const result = await judge(s, reference(HOLDS));
  expect(result.advice).toContain('fencing tokens');
});
