import { describe, expect, it } from 'vitest';
import { lastingWrites } from './call-effects.ts';
import { EMPTY, recorded, redis, type Sent, sql, textsOf, zookeeper } from './exchanges.fixture.ts';
import { grantOf, grantsIn, locksIn } from './lock-uses.ts';
import type { Exchange } from './traffic.ts';

describe('a key of Redis', () => {
  const changing = (shape: string, what: string, ttl?: number): Sent =>
    redis(shape, 'lock', { changes: [{ what, key: 'lock', ttl }] as Exchange['changes'] });
  const TAKE = changing('script take', 'created', 5_000);
  const RENEW = changing('script renew', 'renewed', 5_000);
  const FREE = changing('script free', 'deleted');
  const inVain = (query: Sent): Sent => ({ ...query, changes: [] });
  /** The positions of each acquire and of its release. */
  const usesIn = (...sent: Sent[]) =>
    locksIn(recorded(...sent)).map(({ acquire, release }) => [acquire.line, release?.line]);

  it('is granted by the script that creates it, whatever its reply', () => {
    expect(usesIn(inVain(TAKE), { ...TAKE, ...EMPTY }, RENEW, FREE)).toEqual([[2, 4]]);
  });

  it('is granted by the reply to SET NX if no change was recorded', () => {
    const attempt = redis('SET NX', 'lock');
    expect(usesIn({ ...attempt, ...EMPTY }, attempt, redis('DEL', 'lock'))).toEqual([[2, 3]]);
  });

  it('has a use of its own for each grant', () => {
    expect(usesIn(TAKE, FREE, TAKE, FREE)).toEqual([
      [1, 2],
      [3, 4],
    ]);
  });

  it('is released by a script that finds nothing to delete, but only by that of its holder', () => {
    expect(usesIn(TAKE, inVain(FREE))).toEqual([[1, 2]]);
    expect(usesIn(TAKE, { ...inVain(FREE), by: 'c2' })).toEqual([]);
  });

  it('is released neither by a renewal nor by a refusal, even if they change nothing', () => {
    const queries = recorded(TAKE, RENEW, inVain(RENEW), inVain(TAKE));
    expect(grantsIn(queries)).toMatchObject([{ release: undefined }]);
  });

  it('was not released if its holder renews it afterwards', () => {
    expect(usesIn(TAKE, inVain(FREE), RENEW)).toEqual([]);
  });

  it('has the lease that a second command gives it', () => {
    const queries = recorded(changing('SETNX', 'created'), changing('EXPIRE', 'renewed', 9), FREE);
    expect(locksIn(queries)).toMatchObject([{ lease: 9 }]);
  });
});

it('ends an advisory lock with an unlock on another connection only if that is refused', () => {
  const traits = { use: 'lock', verb: 'SELECT' } as const;
  const take = sql('SELECT lock', { traits: { ...traits, takesLock: 'session' } });
  const unlock = sql('SELECT unlock', { connection: 2, traits: { ...traits, releasesLock: true } });
  const [use] = locksIn(recorded(take, unlock, { ...unlock, ...EMPTY }));
  expect(use?.release?.line).toBe(3);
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

  it('is no lock if a worker gets it with a job, without having asked for it', () => {
    const fetch = script(
      'fetch',
      ['waiting'],
      ['deleted', 'RPOP', 'waiting'],
      ['created', 'SET', 'job:1:lock'],
      ['renewed', 'PEXPIRE', 'job:1:lock'],
    );
    expect(keysOfLocks(fetch, script('finish', [], ['deleted', 'DEL', 'job:1:lock']))).toEqual([]);
  });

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
