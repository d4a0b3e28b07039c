/** Keys that belong to a session: whose they are, and whether they end without their owner. */
import { expect, it } from 'vitest';
import type { Address } from '../../../model/topology.ts';
import { withCluster } from '../../../servers/cluster.fixture.ts';
import { int, text, ZookeeperConnection } from '../../../servers/kinds/zookeeper/wire-client.ts';
import { hasServersFor } from '../has-servers.fixture.ts';

const EVERYBODY = [int(1), int(31), text('world'), text('anyone')];
const EPHEMERAL = int(1);

it('a lock of one node has one name for all holders, and its session identifies the owner', async () => {
  await withCluster('local', { topologies: ['zookeeper-single'], apart: [] }, async (cluster) => {
    const address = cluster.addresses.get('zookeeper-0') as Address;
    const { server } = cluster.node('zookeeper-0');
    const owners: unknown[] = [];
    for (let turn = 0; turn < 2; turn += 1) {
      const connection = await ZookeeperConnection.open(
        address,
        { session: undefined, timeout: 10_000, seen: 0n },
        AbortSignal.timeout(10_000),
      );
      await connection.ask('create', text('/orders'), int(0), ...EVERYBODY, EPHEMERAL);
      owners.push(await server.observe('/orders'));
      await connection.ask('delete', text('/orders'), int(-1));
      connection.end();
    }
    expect(owners).toEqual([
      { value: expect.stringMatching(/^0x/) },
      { value: expect.stringMatching(/^0x/) },
    ]);
    expect(owners[0]).not.toEqual(owners[1]);
  });
});

it.skipIf(!hasServersFor('consul'))(
  'a session of Consul without a TTL keeps its keys for ever',
  async () => {
    await withCluster('local', { topologies: ['consul-single'], apart: [] }, async (cluster) => {
      const { host, port } = cluster.addresses.get('consul-0') as Address;
      const { server } = cluster.node('consul-0');
      const put = async (path: string, body?: object): Promise<unknown> =>
        (
          await fetch(`http://${host}:${port}/v1/${path}`, {
            method: 'PUT',
            ...(body && { body: JSON.stringify(body) }),
          })
        ).json();
      const taken = async (key: string, session: object): Promise<unknown> => {
        const { ID } = (await put('session/create', { NodeChecks: [], ...session })) as {
          ID: string;
        };
        expect(await put(`kv/${key}?acquire=${ID}`)).toBe(true);
        return server.observe(key);
      };
      expect(await taken('with', { TTL: '10s' })).toEqual({ value: expect.any(String) });
      expect(await taken('without', {})).toEqual({ value: expect.any(String), pttl: -1 });
    });
  },
);
