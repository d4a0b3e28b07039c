import { expect, it } from 'vitest';
import { RunState } from '../../../history/run-state.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { ProxyLines } from '../witness/proxy-lines.fixture.ts';
import { commonPatternOf, isHandedOver, keyUsesIn } from './key-families.ts';
import {
  chooseKeyFamily,
  otherLockFamiliesOf,
  serviceOnRedis,
  whyHoldsAreUnseen,
} from './service-traits.ts';

const usesIn = (events: readonly HistoryEvent[], key?: string) => {
  const run = new RunState();
  const watch = new ProxyLines().line({ type: 'watch', node: 'redis-1', state: 'on' });
  for (const [index, event] of [...watch.events, ...events].entries()) run.observe(event, index);
  return keyUsesIn(run.traffic.all, key);
};

const traitsOf = ({ events }: ProxyLines, key?: string) => {
  const uses = usesIn(events, key);
  const kind = chooseKeyFamily(uses, undefined, key === undefined ? {} : { key });
  return kind && serviceOnRedis(kind, { uses, log: undefined, loadedAt: undefined });
};

const withOtherKeys = (): ProxyLines =>
  new ProxyLines()
    .calls('c1', 'SET', 'cache:1', { what: 'created', ttl: 60_000 })
    .calls('c1', 'SET NX', 'session:1', { what: 'created', ttl: 60_000 })
    .calls('c1', 'SET', 'session:1', { what: 'overwritten' })
    .calls('c1', 'script 111111', 'rate:1', { what: 'created', ttl: 100 })
    .calls('c1', 'script 222222', 'job:1', { what: 'created' })
    .wait(2_000)
    .expires('rate:1')
    .calls('c1', 'script 111111', 'rate:1', { what: 'created', ttl: 100 })
    .calls('c1', 'script 333333', 'job:1', { what: 'deleted' })
    .calls('c1', 'DEL', 'cache:1', { what: 'deleted' })
    .calls('c1', 'DEL', 'session:1', { what: 'deleted' });

it('takes no cache, session, rate limit or job for a lock, unless --key names it', () => {
  expect(traitsOf(withOtherKeys())).toBeUndefined();
  expect(traitsOf(withOtherKeys(), 'cache:*')?.service?.locks).toEqual({
    pattern: 'cache:*',
    parts: [2],
    acquires: ['SET'],
    releases: ['DEL'],
  });
});

it('finds the keys, the lease, the release and the key that comes again', () => {
  const lines = withOtherKeys();
  for (const key of ['order:7', 'order:12', 'order:7', 'order:7']) {
    lines.takes('c1', key).wait(200).releases('c1', key);
  }
  expect(traitsOf(lines)).toMatchObject({
    ownTtl: 1_000,
    jobDuration: 201,
    service: { busiestKey: 'order:7', locks: { pattern: 'order:*', releases: ['script abc123'] } },
  });
});

it('finds a lock whose lease always ends before its release', () => {
  const lines = new ProxyLines()
    .takes('c1', 'order:7')
    .wait(1_000)
    .expires('order:7')
    .wait(500)
    .calls('c1', 'script abc123', 'order:7');
  expect(traitsOf(lines)).toMatchObject({
    jobDuration: 1_501,
    service: { locks: { releases: ['script abc123'] } },
  });
});

it('counts the GET before a DEL as the start of the release, and no renewal', () => {
  const lines = new ProxyLines()
    .takes('c1', 'a')
    .wait(500)
    .calls('c1', 'PEXPIRE', 'a', { what: 'renewed', ttl: 1_000 });
  lines.calls('c1', 'GET', 'a').calls('c1', 'DEL', 'a', { what: 'deleted' });
  expect(traitsOf(lines)).toMatchObject({
    renews: true,
    service: { locks: { releases: ['GET', 'DEL'] } },
  });
});

it('finds one holder at a time if a release overtakes an earlier query of another thread', () => {
  const lines = new ProxyLines()
    .takes('c1', 'a')
    .wait(100)
    .sends('c1', 'SET NX', 'a')
    .releases('c1', 'a');
  lines.line({
    type: 'change',
    node: 'redis-1',
    key: 'a',
    what: 'created',
    by: 'c1',
    request: 2,
    ttl: 1_000,
  });
  expect(
    traitsOf(lines.wait(100).releases('c1', 'a').takes('c1', 'a').wait(100).releases('c1', 'a'))
      ?.service?.busiestKey,
  ).toBe('a');
});

it('takes no late EXPIRE after SETNX for a renewal', () => {
  const lines = new ProxyLines()
    .calls('c1', 'SETNX', 'a', { what: 'created' })
    .wait(200)
    .calls('c1', 'EXPIRE', 'a', { what: 'renewed', ttl: 1_000 });
  const traits = traitsOf(lines.releases('c1', 'a'));
  expect([traits?.ownTtl, traits?.renews]).toEqual([1_000, undefined]);
});

it('finds no release that a run could recognise in a script that computes its key', () => {
  const key = 'jobs:1:lock';
  const lines = new ProxyLines()
    .calls('c1', 'script 111111', 'jobs', { what: 'created', key, ttl: 1_000 })
    .wait(100)
    .calls('c1', 'script 222222', 'jobs', { what: 'deleted', key });
  expect(traitsOf(lines)).toMatchObject({ isQueue: true, service: { locks: { releases: [] } } });
});

it('refuses a semaphore', () => {
  const lines = new ProxyLines().calls('c1', 'script 444444', 'api', {
    what: 'created',
    entry: 'x',
    scored: true,
    ttl: 1_000,
  });
  const kind = chooseKeyFamily(
    usesIn(lines.wait(100).calls('c1', 'ZREM', 'api', { what: 'deleted', entry: 'x' }).events),
    undefined,
    {},
  );
  const traits = traitsOf(lines);
  expect(kind && traits && whyHoldsAreUnseen(kind, traits)).toContain('as a semaphore');
});

it.each([
  [['order:7'], 'order:*'],
  [['lock:alice', 'lock:bob'], 'lock:*'],
  [['bull:orders:7:lock', 'bull:orders:12:lock'], 'bull:orders:*:lock'],
  [['job-7', 'job-8'], 'job-*'],
  [['nightly', 'nightly'], 'nightly'],
  [['a:b', 'a:b:c'], 'a:b*'],
])('names %j as %s', (keys, pattern) => {
  expect(commonPatternOf(keys)).toBe(pattern);
});

it('does not take the version in a prefix for an ID', () => {
  expect([[':1:order:7'], [':1:order:7', ':1:order:8']].map(commonPatternOf)).toEqual([
    ':1:order:*',
    ':1:order:*',
  ]);
});

it('finds a second lock that the user may mean, and no brief one', () => {
  const lines = new ProxyLines()
    .takes('c1', 'order:7')
    .wait(200)
    .releases('c1', 'order:7')
    .takes('c1', 'mutex')
    .releases('c1', 'mutex');
  const uses = usesIn(lines.takes('c1', 'stock:1').wait(100).releases('c1', 'stock:1').events);
  const kind = chooseKeyFamily(uses, undefined, {});
  expect(kind && otherLockFamiliesOf(kind, uses).map(({ pattern }) => pattern)).toEqual([
    'stock:*',
  ]);
});

it('sees that another instance has released a key', () => {
  const lines = new ProxyLines()
    .takes('c1', 'job:7')
    .wait(100)
    .releases('c2', 'job:7')
    .takes('c1', 'job:7')
    .wait(100)
    .releases('c1', 'job:7');
  expect(usesIn(lines.events).map(isHandedOver)).toEqual([true, false]);
});
