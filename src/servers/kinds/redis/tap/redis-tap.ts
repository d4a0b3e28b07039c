/**
 * Sets up the Redis side of the tap (the relay that records clients' requests) for one run. Each
 * connection gets a `RedisProtocol`, which parses its traffic. Each server that the test has
 * started gets a `NodeWatch`, which records how the lock's keys change. They share what is learnt
 * about each shape of request (a command without key and values), such as whether it writes.
 */

import type { OpenKindTap } from '../../../links/tap/protocol.ts';
import type { Purpose } from './describe-command.ts';
import { NodeWatch, type NodeWatchOptions } from './node-watch.ts';
import { RedisProtocol, type ShapeEffect } from './redis-protocol.ts';
import { Sampler } from './sampler.ts';

export const openRedisTap: OpenKindTap = ({ servers, keys, clock, write }) => {
  // A test of the application's data records every request. Others sample the unrelated ones.
  const sampler = keys.recordsAll ? { admit: () => 0 } : new Sampler(clock);
  const effects = new Map<string, ShapeEffect>();
  const purposes = new Map<string, Purpose>();
  // The effects decide which errors can be injected: READONLY if a shape writes, OOM if it creates.
  const onEffect: NodeWatchOptions['onEffect'] = ({ request: { shape }, firstWrite }, { what }) => {
    if (effects.get(shape) !== 'creates') {
      effects.set(shape, what === 'created' && firstWrite !== 'needs none' ? 'creates' : 'writes');
    }
  };
  const watches = new Map<string, NodeWatch>();
  for (const { name: node, role, admin: address } of servers) {
    if (!address) continue;
    const mayReplicate = role !== 'independent';
    watches.set(node, new NodeWatch({ node, address, mayReplicate, keys, write, onEffect }));
  }
  const all = [...watches.values()];
  const isInCluster = servers.some(({ role }) => role === 'shard');
  return {
    protocol(connection) {
      const watch = watches.get(connection.node);
      const watched = watch && {
        senders: watch.senders,
        onNotificationsSet: () => watch.attachAgain(),
      };
      return new RedisProtocol(connection, {
        keys,
        sampler,
        effects,
        purposes,
        isInCluster,
        ...(watched && { watched }),
      });
    },
    watch: {
      attached: Promise.all(all.map(({ attached }) => attached)).then(() => {}),
      async caughtUp() {
        await Promise.all(all.map((watch) => watch.caughtUp()));
      },
      close() {
        for (const watch of all) watch.close();
      },
    },
  };
};
