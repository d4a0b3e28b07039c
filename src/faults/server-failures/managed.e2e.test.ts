/** Plays each failover of a managed Redis on real servers, and watches it through the one address. */

// @module-tag nightly
// @sample in local mode > demoted
import { describe, expect, it } from 'vitest';
import { pause, until } from '../../model/deadline.ts';
import { messageOf } from '../../model/errors.ts';
import type { FailoverId } from '../../model/failovers.ts';
import { openTogether } from '../../model/open-together.ts';
import type { Step } from '../../model/scenario.ts';
import { MODES, withCluster } from '../../servers/cluster.fixture.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { redisClients } from '../../servers/kinds/redis/clients/clients.ts';
import { RedisConnection } from '../../servers/kinds/redis/connection.ts';
import { checkFault } from '../catalogue.ts';
import type { AimedFault } from '../fault.ts';
import { faultContextOn } from '../fault-context.fixture.ts';
import { FAILOVERS_BY_TOPOLOGY } from './catalogue.ts';

const LIMIT = 40_000;

const otherThan = (node: string): string => (node === 'redis-6' ? 'redis-7' : 'redis-6');

const awaitReplica = ({ succession }: Cluster, node: string): Promise<true> =>
  until(LIMIT, 'the demotion', async () => (await succession?.follows(node)) || undefined);

const play = async (steps: readonly Step[], cluster: Cluster) => {
  const faults = new Map<string, AimedFault>();
  const proofs: string[] = [];
  let primary = 'redis-6';
  const isPromoted = async () => (await cluster.succession?.primary()) === primary || undefined;
  const act = async (step: Step): Promise<void> => {
    if ('inject' in step) {
      const fault = await checkFault(step.inject).aim(faultContextOn(cluster));
      faults.set(step.name, fault);
      await fault.inject();
      const { proved, detail } = await fault.prove();
      expect(proved, detail).toBe(true);
      proofs.push(detail);
    } else if ('heal' in step) {
      for (const name of step.heal) await faults.get(name)?.heal();
    } else if ('await' in step && step.await === 'promotion') {
      primary = otherThan(primary);
      await until(LIMIT, 'the promotion', isPromoted, undefined, 100);
    } else {
      await awaitReplica(cluster, otherThan(primary));
    }
  };
  for (const step of steps) {
    if ('plus' in step.when) await pause(Number(step.when.plus));
    await act(step);
  }
  return { primary, proofs, lastFault: [...faults.values()].at(-1) };
};

const openAddress = (cluster: Cluster) =>
  openTogether(async (open, close) => {
    const { url, variables } = await redisClients.addresses(cluster.serversFor('c1'), open);
    expect(variables).toEqual({ REDIS_URL: url, REDIS_URLS: url });
    const { hostname: host, port } = new URL(url);
    const connect = () => open(new RedisConnection('the address', { host, port: Number(port) }));
    return { connect, [Symbol.asyncDispose]: close };
  });

const fateOf = async (client: RedisConnection): Promise<string> => {
  const error = await client.call('SET', 'late', 1).then(() => undefined, messageOf);
  if (client.connection !== 0) return 'closed';
  if (error === undefined) return 'writable';
  return error.includes('READONLY') ? 'read-only' : 'silent';
};

const CASES: readonly [FailoverId, oldConnection: string, proof: string, leastTime: number][] = [
  ['killed', 'closed', 'redis-6: process exited', 2_000],
  ['slow-election', 'closed', 'redis-6: process exited', 15_000],
  ['frozen', 'silent', 'redis-6: process stopped', 2_000],
  ['demoted', 'read-only', 'a connection to redis-6 from before gets READONLY', 0],
  ['planned', 'closed', 'the address leads to redis-7', 0],
  ['twice', 'closed', 'redis-7: process exited', 9_000],
];

describe.each(MODES)('in %s mode', (mode) => {
  it.each(CASES)(
    '%s moves the address, and leaves an old connection %s',
    async (id, fate, proof, leastTime) => {
      const failover = FAILOVERS_BY_TOPOLOGY.managed?.[id];
      if (!failover || 'whyNot' in failover) throw new Error(failover?.whyNot);
      const { steps, servers = {} } = failover;
      await withCluster(mode, { topologies: ['managed'], apart: [], servers }, async (cluster) => {
        await using address = await openAddress(cluster);
        const oldClient = address.connect();
        await oldClient.call('INCR', 'writes');
        await expect.poll(() => oldClient.call('WAIT', 1, 500), { timeout: LIMIT }).toBe(1);

        const began = performance.now();
        const { primary, proofs, lastFault } = await play(steps, cluster);
        expect(performance.now() - began).toBeGreaterThan(leastTime);
        expect(proofs.at(-1)).toContain(proof);
        expect(await address.connect().call('INCR', 'writes')).toBe(2);
        expect(await fateOf(oldClient)).toBe(fate);

        await lastFault?.heal();
        expect(await address.connect().call('INCR', 'writes')).toBe(3);
        await awaitReplica(cluster, otherThan(primary));
        expect(await cluster.succession?.primary()).toBe(primary);
      });
    },
  );
});
