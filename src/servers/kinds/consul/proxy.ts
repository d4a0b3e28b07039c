/**
 * Sets up the proxy for Consul. The readers of the connections and the watch share `writes`, which
 * matches each change to the query that caused it.
 */
import { observedProtocol } from '../../links/proxy/observed-protocol.ts';
import type { OpenKindProxy } from '../../links/proxy/protocol.ts';
import { ConsulWatch } from './key-watch.ts';
import { consulReader } from './reader.ts';
import { ConsulWrites } from './writes.ts';

export const consulProxy: OpenKindProxy = (context) => {
  const writes = new ConsulWrites();
  const hasAdminLinks = context.servers.every(({ admin }) => admin);
  return {
    protocol: (connection) =>
      observedProtocol(connection, consulReader(context.keys, writes), () =>
        writes.attribution.noteUnknownQueries(),
      ),
    ...(hasAdminLinks && { watch: new ConsulWatch(context, writes) }),
  };
};
