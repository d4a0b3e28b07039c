/** The tap on ZooKeeper. */
import { observedProtocol } from '../../links/tap/observed-protocol.ts';
import type { OpenKindTap } from '../../links/tap/protocol.ts';
import { ZookeeperWatch } from './key-watch.ts';
import { ZookeeperReader } from './reader.ts';
import { ZookeeperWrites } from './writes.ts';

export const zookeeperTap: OpenKindTap = (context) => {
  const writes = new ZookeeperWrites();
  return {
    protocol: (connection) =>
      observedProtocol(connection, new ZookeeperReader(context.keys, writes), () =>
        writes.attribution.loseSight(),
      ),
    ...(context.servers.every(({ admin }) => admin) && {
      watch: new ZookeeperWatch(context, writes),
    }),
  };
};
