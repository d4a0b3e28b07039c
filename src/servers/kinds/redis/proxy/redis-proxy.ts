/**
 * Sets up the proxy for Redis. Each connection gets a `RedisProtocol`, which parses its traffic.
 * Each server that the test has started gets a `NodeWatch`, which records how the lock's keys
 * change. They share what is learnt about each shape, such as whether it writes.
 */

import { LockKeys, readsAllQueries } from '../../../links/proxy/lock-keys.ts';
import type { OpenKindProxy } from '../../../links/proxy/protocol.ts';
import { Sampler } from '../../../links/proxy/sampler.ts';
import type { Purpose } from './describe-command.ts';
import { KeyFamilies } from './key-families.ts';
import { NodeWatch, type NodeWatchOptions } from './node-watch.ts';
import { RedisProtocol, type ShapeEffect } from './redis-protocol.ts';
import { RefusalWatch } from './refusal-watch.ts';

export const openRedisProxy: OpenKindProxy = ({ servers, keys, clock, write, onCommandSign }) => {
  // A test of the application's data records every query, and a test of a failover chooses its
  // sample later, when it knows the replies. Other runs sample the unrelated ones.
  // `admit` returns how many queries were left out before this one, so 0 leaves none out.
  const sampler = readsAllQueries(keys.mode) ? { admit: () => 0 } : new Sampler(clock);
  const effects = new Map<string, ShapeEffect>();
  const purposes = new Map<string, Purpose>();
  const families = keys.mode === 'recovery' ? new KeyFamilies() : undefined;
  const refusals = onCommandSign && new RefusalWatch(purposes, onCommandSign);
  // Called when a query is seen to change a key. The effects decide which errors a fault may
  // inject: READONLY if a shape writes, and OOM (out of memory) if it creates.
  const onEffect: NodeWatchOptions['onEffect'] = ({ query: { shape }, firstWrite }, { what }) => {
    if (effects.get(shape) === 'creates') return;
    // A full Redis still runs a script whose first write needs no memory, such as a deletion.
    const needsMemory = what === 'created' && firstWrite !== 'needs none';
    effects.set(shape, needsMemory ? 'creates' : 'writes');
  };
  const watches = new Map<string, NodeWatch>();
  for (const { name: node, role, admin: address } of servers) {
    // We have no direct address for a server that the user runs, and must not watch it.
    if (!address) continue;
    // The role `independent` is a standalone Redis of ours, and `other` is one of the user. A
    // server with any further role may become a replica.
    const mayReplicate = role !== 'independent' && role !== 'other';
    watches.set(node, new NodeWatch({ node, address, mayReplicate, keys, write, onEffect }));
  }
  const allWatches = [...watches.values()];
  const isInCluster = servers.some(({ role }) => role === 'shard');
  return {
    protocol(connection) {
      const watch = watches.get(connection.node);
      const watched = watch && {
        // The parser adds each query here, so that the watch can find the author of a change.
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
        families,
        ...(refusals && { onReply: refusals.connect(connection.by) }),
        ...(watched && { watched }),
      });
    },
    watch: {
      attached: Promise.all(allWatches.map(({ attached }) => attached)).then(() => {}),
      async caughtUp() {
        await Promise.all(allWatches.map((watch) => watch.caughtUp()));
      },
      close() {
        for (const watch of allWatches) watch.close();
      },
    },
  };
};

/** A sentinel stores no keys, so none of its queries or channels concerns the lock. */
export const openSentinelProxy: OpenKindProxy = (context) =>
  openRedisProxy({
    ...context,
    // A sentinel refuses most commands in every version.
    onCommandSign: undefined,
    keys: new LockKeys({ exact: [], mode: context.keys.mode, concernsAllKeys: false }),
  });
