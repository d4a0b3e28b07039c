/**
 * Sets up the proxy for etcd. The readers of the connections and the watch share `writes`, which
 * matches each change to the query that caused it.
 */
import { observedProtocol } from '../../links/proxy/observed-protocol.ts';
import type { OpenKindProxy } from '../../links/proxy/protocol.ts';
import { EtcdWatch } from './key-watch.ts';
import { etcdReader } from './reader.ts';
import { EtcdWrites } from './writes.ts';

export const etcdProxy: OpenKindProxy = (context) => {
  const writes = new EtcdWrites();
  const hasAdminLinks = context.servers.every(({ admin }) => admin);
  return {
    protocol: (connection) =>
      observedProtocol(connection, etcdReader(context.keys, writes), () =>
        writes.attribution.noteUnknownQueries(),
      ),
    ...(hasAdminLinks && { watch: new EtcdWatch(context, writes) }),
  };
};
