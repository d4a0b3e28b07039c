/**
 * Sets up the proxy for ZooKeeper. The readers of the connections and the watch share `writes`,
 * which matches each change to the query that caused it.
 */
import { observedProtocol } from '../../links/proxy/observed-protocol.ts';
import type { OpenKindProxy } from '../../links/proxy/protocol.ts';
import { ZookeeperWatch } from './key-watch.ts';
import { ZookeeperReader } from './reader.ts';
import { ZookeeperWrites } from './writes.ts';

export const zookeeperProxy: OpenKindProxy = (context) => {
  const writes = new ZookeeperWrites();
  const onUnreadable = (): void => writes.attribution.noteUnknownQueries();
  const hasAdminLinks = context.servers.every(({ admin }) => admin);
  return {
    protocol: (connection) =>
      observedProtocol(connection, new ZookeeperReader(context.keys, writes), onUnreadable),
    ...(hasAdminLinks && {
      watch: new ZookeeperWatch(context, writes),
    }),
  };
};
