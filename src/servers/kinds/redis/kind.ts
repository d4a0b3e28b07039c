/**
 * Registers Redis (or Valkey) as a kind of server. It covers a single server, several independent
 * ones as for Redlock, and a primary with replicas, which is managed or under Sentinel.
 * The ledger is a Redis too.
 */
import type { ServerKind } from '../../kind.ts';
import { checkVersion } from '../../least-version.ts';
import { redisClients } from './clients/clients.ts';
import { RedisProbe, RedisServer } from './server.ts';
import { startRedis } from './start.ts';
import { takesWrite } from './takes-write.ts';

export const redis: ServerKind = {
  name: 'redis',
  roles: ['ledger', 'independent', 'primary', 'replica', 'sentinel'],
  image: {
    name: 'redis',
    program: 'redis-server',
    paths: {
      'redis-server': '/usr/bin/redis-server',
      sh: '/bin/sh',
      sleep: '/bin/sleep',
      cat: '/bin/cat',
    },
    versionVariable: 'REDIS_VERSION',
  },
  connect: (name, endpoint, isExternal) => new RedisServer(name, endpoint, isExternal),
  probe: (name, endpoint, server) => new RedisProbe(name, endpoint, server as RedisServer),
  takesWrite,
  clients: redisClients,
  async check(roles, program) {
    const [role] = roles.filter((candidate) => redis.roles.includes(candidate));
    if (role === undefined) return;
    const redisServer = await program('redis-server', role);
    checkVersion(redisServer, { server: 'Redis', least: '5.0' });
    if (roles.includes('primary')) {
      // Redis 6.2 is the first version whose sentinels support host names (`resolve-hostnames`),
      // and that can pause only writes, as the handover of a managed Redis does.
      checkVersion(redisServer, {
        server: 'Redis',
        least: '6.2',
        purpose: roles.includes('sentinel') ? 'a run with Sentinel' : 'a managed Redis',
        alternative: 'Locks on a single Redis, and Redlock, run on this one.',
      });
    }
  },
  start: startRedis,
};
