import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../model/event.ts';
import { lastingWrites } from './call-effects.ts';
import { grantOf, locksIn, signatureOf } from './call-queries.ts';
import { recorded, redis, type Sent, sql, textsOf, zookeeper } from './exchanges.fixture.ts';
import { type Exchange, Traffic } from './traffic.ts';

it('gives a query the same signature on each member of etcd, but not on each Redis', () => {
  const signatureOn = (topology: string, node: string): string => {
    const traffic = new Traffic({ topology, nodes: [] });
    const query = { type: 'request', id: 1, at: 0, by: 'c1', node, shape: 'Range', text: 'Range' };
    traffic.see(query as HistoryEvent, 1);
    return traffic.all.map(signatureOf).join();
  };
  expect(signatureOn('etcd', 'etcd-2')).toBe(signatureOn('etcd-single', 'etcd-0'));
  expect(signatureOn('independent', 'redis-2')).not.toBe(signatureOn('single', 'redis-1'));
});

describe('a lock with a queue', () => {
  const JOIN = zookeeper('create', '/lock/a-', { use: 'lock', takesLock: 'queue' });
  const LIST = zookeeper('getChildren', '/lock');
  const WATCH = zookeeper('exists watch', '/lock/b-01');
  const LEAVE = zookeeper('delete', '/lock/a-02', { use: 'write', deletesPaths: true });
  const WRITE = sql('UPDATE wallets');
  const grantLineIn = (...sent: Sent[]) => {
    const queries = recorded(...sent);
    return locksIn(queries).map((lock) => grantOf(lock, queries)?.line);
  };

  it('has the path of its queue, and none of its queries writes data', () => {
    const parent = zookeeper('create', '/lock', { use: 'write' });
    const queries = recorded(parent, JOIN, LIST, WRITE, LEAVE);
    expect(locksIn(queries)).toMatchObject([{ key: '/lock', release: { shape: 'delete' } }]);
    expect(textsOf(lastingWrites(queries))).toEqual(['UPDATE wallets']);
  });

  it('is granted by the last listing before the work', () => {
    const token = zookeeper('exists', '/lock/a-02');
    expect(grantLineIn(JOIN, LIST, WATCH, LIST, token, WRITE, LEAVE)).toEqual([4]);
  });

  it('is not granted by a listing after it was lost', () => {
    const queries = recorded(JOIN, LIST, zookeeper('exists', '/lock/a-02'), LIST, WRITE);
    expect(locksIn(queries).map((lock) => grantOf(lock, queries, queries[2])?.line)).toEqual([2]);
  });

  it('is not granted to a call that still waits, or that has given up', () => {
    expect(grantLineIn(JOIN, LIST, WATCH)).toEqual([undefined]);
    expect(grantLineIn(JOIN, LIST, WATCH, LEAVE, sql('INSERT visits'))).toEqual([undefined]);
  });
});

it('takes an ephemeral key for a lock only if the call releases it', () => {
  const claim = zookeeper('create', '/lock', { use: 'write', takesLock: 'ephemeral' });
  const close = { ...zookeeper('closeSession', '', { use: 'lock', releasesLock: true }), keys: [] };
  expect(locksIn(recorded(claim, close))).toMatchObject([{ key: '/lock' }]);
  expect(locksIn(recorded(claim, zookeeper('exists', '/lock')))).toEqual([]);
});

describe('a key that a script has created', () => {
  const script = (name: string, keys: string[], ...changes: [string, string, string][]): Sent =>
    redis(`script ${name}`, '', {
      keys,
      traits: { use: 'unknown', verb: 'script' },
      changes: changes.map(([what, verb, key]) => ({
        what,
        key,
        command: `${verb} ${key}`,
        ...(verb === 'PEXPIRE' && { ttl: 5_000 }),
      })) as Exchange['changes'],
    });
  const keysOfLocks = (...sent: Sent[]) => locksIn(recorded(...sent)).map(({ key }) => key);

  it.for(['deleted', 'overwritten'])(
    'is no lock if it is a job, whose queue is then %s',
    (what) => {
      const enqueue = script(
        'enqueue',
        ['job:1', 'waiting'],
        ['created', 'HSET', 'job:1'],
        ['created', 'LPUSH', 'waiting'],
      );
      const fetch = script(
        'fetch',
        ['waiting', 'active'],
        ['created', 'RPOPLPUSH', 'active'],
        [what, 'RPOPLPUSH', 'waiting'],
      );
      const finish = script(
        'finish',
        ['active', 'job:1'],
        ['deleted', 'LREM', 'active'],
        ['deleted', 'DEL', 'job:1'],
      );
      expect(keysOfLocks(enqueue, fetch, sql('INSERT labels'), finish)).toEqual([]);
    },
  );

  it('is a lock even without a lease, and beside a counter and a key for its owner', () => {
    const acquire = script(
      'acquire',
      ['lock', 'owner', 'token'],
      ['created', 'SET', 'lock'],
      ['created', 'SET', 'owner'],
      ['created', 'INCR', 'token'],
    );
    const release = script(
      'release',
      ['lock', 'owner'],
      ['deleted', 'DEL', 'lock'],
      ['deleted', 'DEL', 'owner'],
    );
    expect(keysOfLocks(acquire, sql('UPDATE stock'), release)).toEqual(['lock']);
  });

  it('is a lock if it has a lease, although its holder has left a queue of waiters', () => {
    const acquire = script(
      'acquire',
      ['lock', 'waiters'],
      ['deleted', 'LPOP', 'waiters'],
      ['created', 'HSET', 'lock'],
      ['renewed', 'PEXPIRE', 'lock'],
    );
    const release = script('release', ['lock'], ['deleted', 'DEL', 'lock']);
    expect(keysOfLocks(acquire, release)).toEqual(['lock']);
  });
});
