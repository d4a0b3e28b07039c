/**
 * External servers before and after a run: which are refused, which commands they get, and that
 * only our keys are removed.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clockFrom, newOrigin } from '../../../../model/time.ts';
import { withCluster } from '../../../cluster.fixture.ts';
import { type InspectedServer, inspectServers } from './inspect.ts';
import { removeKeys, tryCommands } from './run-keys.ts';
import { SECRET, UserRedis } from './user-redis.fixture.ts';

const look = (...servers: Parameters<typeof inspectServers>[0]): Promise<InspectedServer[]> =>
  inspectServers(servers, clockFrom(newOrigin()));

describe('external servers', () => {
  let own: UserRedis;
  beforeAll(async () => {
    own = await UserRedis.start();
  });
  afterAll(() => own[Symbol.asyncDispose]());

  it('are inspected without writing', async () => {
    await own.redis.mset('orders', '1', 'lock:orders', 'somebody');
    await own.redis.config('RESETSTAT');
    expect(await look(own.externalServer)).toMatchObject([
      { keys: 2, version: expect.stringMatching(/^\d/), endpoint: { host: '127.0.0.1' } },
    ]);
    expect((await own.commands()).sort()).toEqual(['auth', 'config|resetstat', 'info', 'ping']);
  });

  it('are refused if a run on them would be meaningless', async () => {
    await expect(
      look(own.externalServer, { ...own.externalServer, label: 'again' }),
    ).rejects.toThrow(/^localhost:\d+ and again are the same server$/);
    await using replica = await UserRedis.start([
      '--replicaof',
      '127.0.0.1',
      String(own.port),
      '--masterauth',
      SECRET,
    ]);
    await expect(look(own.externalServer, replica.externalServer)).rejects.toThrow(
      `localhost:${replica.port} is a replica of 127.0.0.1`,
    );
    await using node = await UserRedis.start(['--cluster-enabled', 'yes']);
    await expect(look(node.externalServer)).rejects.toThrow('is a node of a Redis Cluster');
  });

  it('that refuse the login are reported without the password', async () => {
    const { label, endpoint } = own.externalServer;
    const refused = look({ label, endpoint: { ...endpoint, password: 'wr0ng' } });
    await expect(refused).rejects.toThrow(/^localhost:\d+: WRONGPASS/);
    expect(
      JSON.stringify(await refused.catch((error: unknown) => [error, (error as Error).cause])),
    ).not.toContain('wr0ng');
    await expect(look({ label, endpoint: { host: 'localhost', port: own.port } })).rejects.toThrow(
      /NOAUTH/,
    );
    await expect(look({ label, endpoint: { ...endpoint, db: 99 } })).rejects.toThrow(
      /DB index is out of range/,
    );
    await expect(
      look({ label: 'nobody', endpoint: { host: '127.0.0.1', port: 1 } }),
    ).rejects.toThrow(/^nobody: connect ECONNREFUSED/);
  });

  it('that answer too slowly for proofs are refused', () =>
    withCluster('local', { topologies: ['single'], apart: [] }, async ({ links: [link] }) => {
      if (!link) throw new Error('there is no link');
      const far = { label: 'far', endpoint: link.address };
      await link.add({
        name: 'far',
        type: 'latency',
        direction: 'downstream',
        attributes: { latency: 100, jitter: 0 },
      });
      await expect(look(far)).rejects.toThrow(/^far: its answers take \d{3,} ms$/);
    }));

  it('that lack a permission are reported before anything is written', async () => {
    await own.redis.call(
      'ACL',
      'SETUSER',
      'half',
      'on',
      '>half',
      '~redlock-chaos-*',
      '+ping',
      '+info',
      '+set',
    );
    const half = {
      label: 'half',
      endpoint: { ...own.externalServer.endpoint, username: 'half', password: 'half' },
    };
    await expect(tryCommands([half], 'redlock-chaos-x:trial')).rejects.toThrow(
      /^half: NOPERM .*'del' command/,
    );
    await own.redis.call('ACL', 'SETUSER', 'half', '+@all', 'resetkeys', '~other-*');
    await expect(tryCommands([half], 'redlock-chaos-x:trial')).rejects.toThrow(
      /^half: NOPERM .*key/,
    );
    expect(await own.redis.keys('redlock-chaos-*')).toEqual([]);
  });

  it('lose only the keys of the run; if one does not answer, the error says how to remove them', async () => {
    await own.redis.mset('redlock-chaos-x:lock:orders', '1', 'redlock-chaos-y:lock:orders', '2');
    await tryCommands([own.externalServer], 'redlock-chaos-x:trial');
    await removeKeys(
      [own.externalServer],
      ['redlock-chaos-x:lock:orders', 'redlock-chaos-x:lock:orders:fence'],
    );
    expect(await own.redis.keys('redlock-chaos-*')).toEqual(['redlock-chaos-y:lock:orders']);
    const gone = { label: 'gone', endpoint: { host: '127.0.0.1', port: 1 } };
    await expect(
      removeKeys([gone, own.externalServer], ['redlock-chaos-y:lock:orders']),
    ).rejects.toMatchObject({
      message: expect.stringMatching(/^keys of this run may be left: gone: /),
      hint: 'Remove them with: redis-cli DEL redlock-chaos-y:lock:orders',
    });
    expect(await own.redis.keys('redlock-chaos-*')).toEqual([]);
  });
});
