/**
 * Sets up the Redis side of the proxy (the relay that records clients' requests) for one run. Each
 * connection gets a `RedisProtocol`, which parses its traffic. Each server that the test has
 * started gets a `NodeWatch`, which records how the lock's keys change. They share what is learnt
 * about each shape of request (a command without key and values), such as whether it writes.
 */

import type { OpenKindProxy } from '../../../links/proxy/protocol.ts';
import type { Purpose } from './describe-command.ts';
import { NodeWatch, type NodeWatchOptions } from './node-watch.ts';
import { RedisProtocol, type ShapeEffect } from './redis-protocol.ts';
import { Sampler } from './sampler.ts';

export const openRedisProxy: OpenKindProxy = ({ servers, keys, clock, write }) => {
  // A test of the application's data records every request. Others sample the unrelated ones.
  // `admit` returns how many requests were left out before this one, so 0 leaves none out.
  const sampler = keys.recordsAll ? { admit: () => 0 } : new Sampler(clock);
  const effects = new Map<string, ShapeEffect>();
  // For each shape, whether it sets an expiry or unlocks. The parsers fill this in.
  const purposes = new Map<string, Purpose>();
  // Called when a request is seen to change a key. The effects decide which errors a fault may
  // inject: READONLY if a shape writes, and OOM (out of memory) if it creates.
  const onEffect: NodeWatchOptions['onEffect'] = ({ request: { shape }, firstWrite }, { what }) => {
    if (effects.get(shape) === 'creates') return;
    // A full Redis still runs a script whose first write needs no memory, such as a deletion.
    const needsMemory = what === 'created' && firstWrite !== 'needs none';
    effects.set(shape, needsMemory ? 'creates' : 'writes');
  };
  const watches = new Map<string, NodeWatch>();
  for (const { name: node, role, admin: address } of servers) {
    // We have no direct address for a server that the user runs, and must not watch it.
    if (!address) continue;
    // These are a standalone Redis of ours, and one of the user. Any other may become a replica.
    const mayReplicate = role !== 'independent' && role !== 'other';
    watches.set(node, new NodeWatch({ node, address, mayReplicate, keys, write, onEffect }));
  }
  const allWatches = [...watches.values()];
  const isInCluster = servers.some(({ role }) => role === 'shard');
  return {
    protocol(connection) {
      const watch = watches.get(connection.node);
      const watched = watch && {
        // The parser adds each request here, so that the watch can find the author of a change.
        senders: watch.senders,
        // A client may have turned off the keyspace notifications that the watch needs.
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
      /** Resolves when each watch has made its first attempt to connect. */
      attached: Promise.all(allWatches.map(({ attached }) => attached)).then(() => {}),
      /** Resolves when all changes so far are recorded. */
      async caughtUp() {
        await Promise.all(allWatches.map((watch) => watch.caughtUp()));
      },
      close() {
        for (const watch of allWatches) watch.close();
      },
    },
  };
};
