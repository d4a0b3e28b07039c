/**
 * Locks on real servers: what each sound one must be able to do, and the one thing that each broken
 * one does wrong.
 */
// @module-tag nightly
// @sample one holder, extended and released
import { describe, expect, it } from 'vitest';
import { BROKEN_LOCKS, LOCKS, SOUND_LOCKS } from '../../locks/built-in/catalogue.ts';
import { hasServersFor } from '../../locks/built-in/has-servers.fixture.ts';
import { toBase64 } from '../../model/base64.ts';
import { until } from '../../model/deadline.ts';
import { FOR_EVER } from '../../model/event.ts';
import type { Lock, LockDefinition } from '../../model/lock.ts';
import { type Clock, clockFrom, nanosToMillis, newOrigin } from '../../model/time.ts';
import { withCluster } from '../../servers/cluster.fixture.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { ConsulServer } from '../../servers/kinds/consul/server.ts';
import type { EtcdServer } from '../../servers/kinds/etcd/server.ts';
import { redisOf } from '../../servers/kinds/redis/server.ts';
import type { Direction } from '../../servers/links/links.ts';

/** The braces choose a slot where there are some. */
const KEY = '{lock}:orders';
const TTL = 30_000;
/** Nobody's token. */
const WRONG = '4242';
/** A busy machine takes its time, and that is not what is tested. */
const PATIENT = { nodeTimeout: '1000', timeout: '2000' };
const never = new AbortController().signal;
const LACKING = 'this machine has no such servers';

const connect = (
  definition: LockDefinition,
  cluster: Cluster,
  contender = 'c1',
  ttl = TTL,
  clock = clockFrom(newOrigin()),
  options: Readonly<Record<string, string>> = PATIENT,
): Promise<Lock> =>
  definition.connect({ servers: cluster.serversFor(contender), ttl, clock, options });

/**
 * Each time it is read, the wall clock has been stepped ten seconds back; the monotonic clock is
 * the real one.
 */
const steppingBack = (): Clock => {
  const real = clockFrom(newOrigin());
  let readings = 0;
  return { ...real, wall: () => real.wall() - 10_000 * ++readings };
};

const named = (name: string): LockDefinition => {
  const found = LOCKS.find((lock) => lock.name === name);
  if (!found) throw new Error(`no lock ${name}`);
  return found;
};

/** Two contenders' locks of one kind. */
const withTwo = (
  name: string,
  use: (one: Lock, other: Lock, cluster: Cluster) => Promise<void>,
): Promise<void> =>
  withCluster(
    'local',
    { topologies: [named(name).topologies[0] ?? 'single'], apart: [] },
    async (cluster) => {
      // As in a run, all count from the same moment.
      const clock = clockFrom(newOrigin());
      await using one = await connect(named(name), cluster, 'c1', TTL, clock);
      await using other = await connect(named(name), cluster, 'c2', TTL, clock);
      await use(one, other, cluster);
    },
  );

const tokenOf = async (lock: Lock): Promise<string> => {
  const grant = await lock.acquire(KEY, never);
  if (grant.outcome !== 'granted') throw new Error(`not granted: ${grant.reason}`);
  return grant.token;
};

/** The key's remaining time on every node that has it. */
const ttls = async (cluster: Cluster): Promise<number[]> =>
  Object.values(await cluster.observe(KEY)).flatMap((seen) =>
    seen !== null && 'pttl' in seen && seen.pttl !== undefined ? [seen.pttl] : [],
  );

/** Locks with another promise are tested by their scenarios. */
const isMutex = ({ contract }: LockDefinition): boolean => contract === undefined;

/** Where a version is compared, nobody is kept out. */
const EXCLUDING = SOUND_LOCKS.filter(isMutex).filter(({ stores }) => stores !== 'compare');

it.for(EXCLUDING.map(({ name }) => name))(
  '%s: one holder, extended and released by its owner only',
  async (name, { skip }) => {
    skip(!hasServersFor(name), LACKING);
    await withTwo(name, async (one, other, cluster) => {
      const old = await tokenOf(other);
      expect((await other.release(KEY, old)).outcome).toBe('done');
      const token = await tokenOf(one);
      expect((await other.acquire(KEY, never)).outcome).toBe('refused');
      expect((await other.extend?.(KEY, old))?.outcome).toBe('refused');
      expect((await other.release(KEY, old)).outcome).toBe('refused');
      await until(
        TTL,
        'some of the lease gone',
        async () => Math.max(...(await ttls(cluster))) < TTL - 50 || undefined,
      );
      const clock = clockFrom(newOrigin());
      expect((await one.extend?.(KEY, token))?.outcome).toBe('done');
      // All of it again, from then on; some servers tell it in whole seconds. The lock of a session
      // has no end that can be told.
      const rounded = named(name).wholeSeconds ? 1_000 : 0;
      await until(TTL, 'all of the lease on every node', async () => {
        const left = Math.min(...(await ttls(cluster)));
        return (
          (named(name).lease
            ? left + nanosToMillis(clock.now()) > TTL - 10 - rounded
            : left === FOR_EVER) || undefined
        );
      });
      expect((await one.release(KEY, token)).outcome).toBe('done');
      expect((await one.extend?.(KEY, token))?.outcome === 'done').toBe(
        name === 'redlock-reacquire',
      );
      await one.release(KEY, token);
      await other.release(KEY, await tokenOf(other));
    });
  },
);

it('redlock-reacquire: an extension sets the key again where it is gone', async () => {
  await withTwo('redlock-reacquire', async (one, _, cluster) => {
    const token = await tokenOf(one);
    for (const node of ['redis-1', 'redis-2', 'redis-3']) {
      await redisOf(cluster.node(node)).call('DEL', KEY);
    }
    expect((await one.extend?.(KEY, token))?.outcome).toBe('done');
    expect(await ttls(cluster)).toHaveLength(5);
  });
});

it('sentinel: WAIT is looked at, and a lock that too few replicas have is taken back', async () => {
  await withCluster('local', { topologies: ['sentinel'], apart: [] }, async (cluster) => {
    const context = { servers: cluster.serversFor('c1'), ttl: TTL, clock: clockFrom(newOrigin()) };
    await using two = await named('sentinel').connect({
      ...context,
      options: { wait: '2', waitTimeout: '3000' },
    });
    await two.release(KEY, await tokenOf(two));
    await using three = await named('sentinel').connect({
      ...context,
      options: { wait: '3', waitTimeout: '2000' },
    });
    expect(await three.acquire(KEY, never)).toMatchObject({
      outcome: 'refused',
      reason: 'WAIT said 2 of 3',
    });
    expect((await cluster.observe(KEY))['redis-6']).toBeNull();
  });
});

it('sentinel: a waitTimeout of 0 waits for nobody, and does not wait for ever', async () => {
  await withCluster('local', { topologies: ['sentinel'], apart: [] }, async (cluster) => {
    const context = { servers: cluster.serversFor('c1'), ttl: TTL, clock: clockFrom(newOrigin()) };
    await using lock = await named('sentinel').connect({
      ...context,
      options: { wait: '3', waitTimeout: '0' },
    });
    expect(await lock.acquire(KEY, never)).toMatchObject({
      outcome: 'refused',
      reason: expect.stringMatching(/^WAIT said [012] of 3$/),
    });
    expect((await cluster.observe(KEY))['redis-6']).toBeNull();
  });
});

describe('sentinel: who is silent is not waited for without end', () => {
  const connectPast = (silence: (cluster: Cluster) => Promise<void>): Promise<void> =>
    withCluster('local', { topologies: ['sentinel'], apart: [] }, async (cluster) => {
      await silence(cluster);
      // Sentinels whose votes are split try again only 20 s later.
      await using lock = await until(90_000, 'a primary', () =>
        connect(named('sentinel'), cluster).catch(() => undefined),
      );
      await lock.release(KEY, await tokenOf(lock));
    });

  it('a sentinel', () => connectPast((cluster) => cluster.runtime.pause('sentinel-1', 'stop')));
  // Where it is still called the primary, and so connected to; another is, seconds later.
  it('a primary', () => connectPast((cluster) => cluster.runtime.pause('redis-6', 'stop')));
});

it('postgres-row: a holder without an answer to COMMIT does not know whether its write is stored', async () => {
  await withCluster('local', { topologies: ['postgresql-single'], apart: [] }, async (cluster) => {
    const [link] = cluster.links;
    /**
     * COMMIT, or the answer to it, does not arrive.
     * @returns what is stored then
     */
    const commitInto = async (direction: Direction): Promise<unknown> => {
      await using one = await connect(named('postgres-row'), cluster, 'c1', TTL, undefined, {
        timeout: '500',
      });
      const token = await tokenOf(one);
      expect(await one.resource?.write(KEY, token, 'new')).toEqual({ outcome: 'done', value: '' });
      const cut = await link?.add({
        name: 'cut',
        type: 'timeout',
        direction,
        attributes: { timeout: 0 },
      });
      expect((await one.release(KEY, token)).outcome).toBe('unknown');
      await link?.remove(cut ?? '');
      await using other = await connect(named('postgres-row'), cluster);
      // The server frees the row as soon as it hears that the connection has ended.
      const free = await until(TTL, 'the row free again', () =>
        tokenOf(other).catch(() => undefined),
      );
      return other.resource?.read(KEY, free);
    };
    expect(await commitInto('upstream')).toEqual({ outcome: 'done', value: '' });
    expect(await commitInto('downstream')).toEqual({ outcome: 'done', value: 'new' });
  });
});

/** The lock is free after a release by a contender that does not hold it. */
const deletesAnybodysKey = async (one: Lock, other: Lock): Promise<void> => {
  await tokenOf(one);
  expect((await other.release(KEY, WRONG)).outcome).toBe('done');
  expect((await other.acquire(KEY, never)).outcome).toBe('granted');
};

const MISTAKES: Readonly<
  Record<string, (one: Lock, other: Lock, cluster: Cluster) => Promise<void>>
> = {
  'always-granted': async (one, other) => {
    await Promise.all([tokenOf(one), tokenOf(other)]);
  },
  'redlock-one-vote': async (one, _, cluster) => {
    for (const node of ['redis-1', 'redis-2', 'redis-3', 'redis-4']) {
      await redisOf(cluster.node(node)).call('SET', KEY, 'another');
    }
    await tokenOf(one);
  },
  'redlock-two-votes': async (one, _, cluster) => {
    for (const node of ['redis-1', 'redis-2', 'redis-3']) {
      await redisOf(cluster.node(node)).call('SET', KEY, 'another');
    }
    await tokenOf(one);
  },
  'redlock-on-cluster': async (one, other, cluster) => {
    await tokenOf(one);
    await redisOf(cluster.node('cluster-1')).call('DEL', KEY);
    await tokenOf(other);
  },
  'redlock-reachable': async (_one, _other, cluster) => {
    for (const node of ['redis-4', 'redis-5']) await cluster.runtime.kill(node);
    await using few = await connect(named('redlock-reachable'), cluster);
    await redisOf(cluster.node('redis-3')).call('SET', KEY, 'another');
    await tokenOf(few);
  },
  'redlock-connects-to-all': async (_one, _other, cluster) => {
    await cluster.runtime.kill('redis-5');
    await expect(connect(named('redlock-connects-to-all'), cluster)).rejects.toThrow('4 of 5');
  },
  'sentinel-abandoned-renewal': async (one) => {
    const token = await tokenOf(one);
    expect((await one.extend?.(KEY, token))?.outcome).toBe('done');
    expect((await one.extend?.('{lock}:missing', token))?.outcome).toBe('refused');
    expect((await one.extend?.(KEY, token))?.outcome).toBe('refused');
  },
  // Its lease is over before any answer can have come: no sound lock grants that.
  'redlock-unchecked': async (_one, _other, cluster) => {
    await using short = await connect(named('redlock-unchecked'), cluster, 'c1', 1);
    await tokenOf(short);
  },
  // The lease is over before any answer can have come, and a clock that goes back hides it.
  'redlock-wall-clock': async (_one, _other, cluster) => {
    const outcomeOf = async (name: string, clock: Clock): Promise<string> => {
      await using short = await connect(named(name), cluster, 'c1', 1, clock);
      return (await short.acquire(KEY, never)).outcome;
    };
    expect(await outcomeOf('redlock-wall-clock', clockFrom(newOrigin()))).toBe('refused');
    expect(await outcomeOf('redlock', steppingBack())).toBe('refused');
    expect(await outcomeOf('redlock-wall-clock', steppingBack())).toBe('granted');
  },
  'redlock-release-granted': (one, _, cluster) =>
    leavesKeysOfLostAnswers(one, cluster, ['redis-4', 'redis-5']),
  'redlock-no-release': async (one, _, cluster) => {
    for (const node of ['redis-1', 'redis-2', 'redis-3']) {
      await redisOf(cluster.node(node)).call('SET', KEY, 'another');
    }
    expect((await one.acquire(KEY, never)).outcome).toBe('refused');
    expect(await ttls(cluster)).toHaveLength(5);
  },
  'redlock-blind-take-back': async (one, other, cluster) => {
    await tokenOf(one);
    expect((await other.acquire(KEY, never)).outcome).toBe('refused');
    expect(await ttls(cluster)).toEqual([]);
  },
  'redlock-all-votes': async (one, _, cluster) => {
    await redisOf(cluster.node('redis-1')).call('SET', KEY, 'another');
    expect((await one.acquire(KEY, never)).outcome).toBe('refused');
  },
  'redlock-plain-del': async (one, other, cluster) => {
    await tokenOf(one);
    expect((await other.release(KEY, WRONG)).outcome).toBe('done');
    expect(await ttls(cluster)).toEqual([]);
  },
  'redlock-plain-extend': async (one, other) => {
    await tokenOf(one);
    expect((await other.extend?.(KEY, WRONG))?.outcome).toBe('done');
  },
  'single-plain-del': async (one, other, cluster) => {
    await tokenOf(one);
    expect((await other.release(KEY, WRONG)).outcome).toBe('done');
    expect(await ttls(cluster)).toEqual([]);
  },
  'zookeeper-plain-delete': deletesAnybodysKey,
  'consul-plain-delete': deletesAnybodysKey,
  'redlock-extends-anywhere': async (one, _, cluster) => {
    const token = await tokenOf(one);
    for (const node of ['redis-1', 'redis-2', 'redis-3', 'redis-4']) {
      await redisOf(cluster.node(node)).call('DEL', KEY);
    }
    expect((await one.extend?.(KEY, token))?.outcome).toBe('done');
  },
  'single-unrenewed': async (one) => {
    expect((await one.extend?.(KEY, await tokenOf(one)))?.outcome).toBe('refused');
  },
  'single-cached-script': async (one, _, cluster) => {
    await one.release(KEY, await tokenOf(one));
    await redisOf(cluster.node('redis-1')).call('SCRIPT', 'FLUSH');
    expect((await one.acquire(KEY, never)).outcome).not.toBe('granted');
  },
  'single-one-connection': async (one, _, cluster) => {
    await one.release(KEY, await tokenOf(one));
    await cluster.links[0]?.disable();
    await cluster.links[0]?.enable();
    expect((await one.acquire(KEY, never)).outcome).not.toBe('granted');
  },
  'single-same-token': async (one, other) => {
    expect([await fencingOf(one), await fencingOf(other)]).toEqual(['1', '1']);
  },
  'etcd-one-lease': async (one, other) => {
    expect(await tokenOf(one)).toBe(await tokenOf(other));
  },
  'etcd-blind-turn': async (one, _, cluster) => {
    const token = await tokenOf(one);
    await using blind = await connect(named('etcd-blind-turn'), cluster, 'c2', 1_000, undefined, {
      wait: '20000',
    });
    const waiting = blind.acquire(KEY, never);
    const inLine = (count: string) =>
      until(TTL, `${count} in line`, async () => (await lineOf(cluster)) === count || undefined);
    await inLine('2');
    await inLine('1');
    await one.release(KEY, token);
    const late = await waiting;
    expect(late.outcome).toBe('granted');
    expect(late.outcome === 'granted' && (await blind.release(KEY, late.token)).outcome).toBe(
      'refused',
    );
  },
  'etcd-stays-in-line': async (one, other, cluster) => {
    const token = await tokenOf(one);
    expect((await other.acquire(KEY, never)).outcome).toBe('refused');
    await one.release(KEY, token);
    expect(await lineOf(cluster)).toBe('1');
  },
  'etcd-long-lease': async (one, _, cluster) => {
    await tokenOf(one);
    expect(Math.max(...(await ttls(cluster)))).toBeGreaterThan(100 * TTL);
  },
  'etcd-trusts-the-one-before': async (one, _, cluster) => {
    const token = await tokenOf(one);
    const inLine = (count: string) =>
      until(TTL, `${count} in line`, async () => (await lineOf(cluster)) === count || undefined);
    const waiter = (contender: string, wait: string) =>
      connect(named('etcd-trusts-the-one-before'), cluster, contender, TTL, undefined, { wait });
    // The first waiter gives up long before the second would.
    await using before = await waiter('c2', '4000');
    await using behind = await waiter('c3', '20000');
    before.acquire(KEY, never).catch(() => {});
    await inLine('2');
    expect((await behind.acquire(KEY, never)).outcome).toBe('granted');
    expect((await one.extend?.(KEY, token))?.outcome).toBe('done');
  },
  'postgres-session-reconnected': async (one, other, cluster) => {
    const token = await tokenOf(one);
    await cluster.links[0]?.disable();
    await cluster.links[0]?.enable();
    const taken = await until(TTL, 'the lock free', () => tokenOf(other).catch(() => undefined));
    expect(taken).not.toBe(token);
    await until(TTL, 'connected again', async () =>
      (await one.extend?.(KEY, token))?.outcome === 'done' ? true : undefined,
    );
  },
  'postgres-owner': async (one, _, cluster) => {
    await tokenOf(one);
    expect(await ttls(cluster)).toEqual([FOR_EVER]);
  },
  'postgres-row-autocommit': async (one, other) => {
    const tokens = [await tokenOf(one), await tokenOf(other)] as const;
    // Each statement is stored at once, whatever the other contenders have read.
    expect(await one.resource?.write(KEY, tokens[0], 'a')).toEqual({ outcome: 'done', value: '' });
    expect(await other.resource?.write(KEY, tokens[1], 'b')).toEqual({
      outcome: 'done',
      value: 'a',
    });
  },
  'postgres-version-unchecked': async (one, other) => {
    const versions = [await tokenOf(one), await tokenOf(other)] as const;
    expect(versions[0]).toBe(versions[1]);
    expect(await one.resource?.write(KEY, versions[0], 'a')).toEqual({
      outcome: 'done',
      value: '',
    });
    expect(await other.resource?.write(KEY, versions[1], 'b')).toEqual({
      outcome: 'done',
      value: 'a',
    });
  },
  'zookeeper-by-name': async (one, other) => {
    await tokenOf(one);
    await tokenOf(other);
  },
  'zookeeper-stays-in-line': async (one, _, cluster) => {
    const [link] = cluster.links;
    const patient = { ...PATIENT, wait: '20000' };
    await using other = await connect(
      named('zookeeper-stays-in-line'),
      cluster,
      'c2',
      TTL,
      clockFrom(newOrigin()),
      patient,
    );
    const token = await tokenOf(one);
    const waiting = other.acquire(KEY, never);
    await until(
      TTL,
      'two in line',
      async () => (await cluster.node('zookeeper-0').server.process()).keys === 2 || undefined,
    );
    await link?.disable();
    expect((await waiting).outcome).toBe('unknown');
    await link?.enable();
    await until(TTL, 'released', async () =>
      (await one.release(KEY, token)).outcome === 'refused' ? true : undefined,
    );
    expect((await one.acquire(KEY, never)).outcome).toBe('refused');
  },
  'zookeeper-untold': async (one) => {
    expect(await one.acquire(KEY, never)).not.toHaveProperty('guest');
  },
  'consul-unread-answer': async (one, other) => {
    await tokenOf(one);
    await tokenOf(other);
  },
  'consul-lock-index': async (one, other) => {
    expect([await fencingOf(one), await fencingOf(other)]).toEqual(['1', '1']);
  },
  'consul-node-checks': async (one, _, cluster) => {
    await tokenOf(one);
    const { body } = await (cluster.node('consul-1').server as ConsulServer).ask({
      method: 'GET',
      path: '/v1/session/list',
    });
    expect(body).toContain('"NodeChecks":["serfHealth"]');
  },
  'single-setnx-pexpire': async (one, _, cluster) => {
    const acquiring = tokenOf(one);
    const seen: number[] = [];
    while (seen.length === 0) seen.push(...(await ttls(cluster)));
    expect(seen).toEqual([-1]);
    await acquiring;
  },
};

/** How many keys stand in a queue on etcd. */
const lineOf = async (cluster: Cluster): Promise<unknown> => {
  const { count } = await (cluster.node('etcd-1').server as EtcdServer).call('kv/range', {
    key: toBase64(`${KEY}/`),
    range_end: toBase64(`${KEY}0`),
    count_only: true,
  });
  return count;
};

/** The fencing token of a grant that is released at once. */
const fencingOf = async (lock: Lock): Promise<string | undefined> => {
  const outcome = await lock.acquire(KEY, never);
  if (outcome.outcome !== 'granted') throw new Error(outcome.outcome);
  await lock.release(KEY, outcome.token);
  return outcome.fencing;
};

/**
 * Answers of two nodes are lost; what they have granted is taken back only by who asks everybody.
 */
const leavesKeysOfLostAnswers = async (
  lock: Lock,
  cluster: Cluster,
  deaf: readonly string[],
): Promise<void> => {
  for (const node of ['redis-1', 'redis-2', 'redis-3']) {
    await redisOf(cluster.node(node)).call('SET', KEY, 'another');
  }
  const links = cluster.links.filter(({ to }) => deaf.includes(to));
  await Promise.all(
    links.map((link) =>
      link.add({
        name: 'deaf',
        type: 'timeout',
        direction: 'downstream',
        attributes: { timeout: 0 },
      }),
    ),
  );
  expect((await lock.acquire(KEY, never)).outcome).toBe('refused');
  const seen = await cluster.observe(KEY);
  expect(deaf.map((node) => seen[node] !== null)).toEqual(deaf.map(() => true));
};

it.for(BROKEN_LOCKS.filter(isMutex).map(({ name }) => name))(
  '%s does the one thing wrong that it is here for',
  async (name, { skip }) => {
    skip(!hasServersFor(name), LACKING);
    const mistake = MISTAKES[name];
    expect(mistake).toBeDefined();
    await withTwo(
      name,
      (one, other, cluster) => mistake?.(one, other, cluster) ?? Promise.resolve(),
    );
  },
);

it.each(['single-fenced', 'cluster-fenced'])(
  '%s gives each grant the next fencing token',
  async (name) => {
    await withTwo(name, async (one, other) => {
      expect([await fencingOf(one), await fencingOf(other), await fencingOf(one)]).toEqual([
        '1',
        '2',
        '3',
      ]);
    });
  },
);
