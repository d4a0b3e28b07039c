/** The tap on Redis: it reads RESP on every server, and watches the keys on servers of our own. */

import type { OpenKindTap } from '../../../links/tap/protocol.ts';
import type { Purpose } from './describe-command.ts';
import { NodeWatch, type NodeWatchOptions } from './node-watch.ts';
import { RedisProtocol, type ShapeEffect } from './redis-protocol.ts';
import { Sampler } from './sampler.ts';

export const openRedisTap: OpenKindTap = ({ servers, keys, clock, write }) => {
  const sampler = keys.recordsAll ? { admit: () => 0 } : new Sampler(clock);
  const effects = new Map<string, ShapeEffect>();
  const purposes = new Map<string, Purpose>();
  const onEffect: NodeWatchOptions['onEffect'] = ({ request: { shape }, firstWrite }, { what }) => {
    if (effects.get(shape) !== 'creates') {
      effects.set(shape, what === 'created' && firstWrite !== 'needs none' ? 'creates' : 'writes');
    }
  };
  const watches = new Map(
    servers.flatMap(({ name: node, role, admin: address }) =>
      address
        ? [
            [
              node,
              new NodeWatch({
                node,
                address,
                mayReplicate: role !== 'independent',
                keys,
                write,
                onEffect,
              }),
            ] as const,
          ]
        : [],
    ),
  );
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
      caughtUp: async () => void (await Promise.all(all.map((watch) => watch.caughtUp()))),
      close() {
        for (const watch of all) watch.close();
      },
    },
  };
};
