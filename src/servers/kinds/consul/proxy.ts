/**
 * Sets up the Consul side of the proxy (the relay that records clients' requests) for one run. Each
 * connection gets a reader, which parses its requests. A watch records how the lock's keys change,
 * but only if the test has started all the servers, and so has their `admin` addresses. The two
 * share `writes`, which matches each change to the request that caused it.
 */
import { observedProtocol } from '../../links/proxy/observed-protocol.ts';
import type { OpenKindProxy } from '../../links/proxy/protocol.ts';
import { ConsulWatch } from './key-watch.ts';
import { consulReader } from './reader.ts';
import { ConsulWrites } from './writes.ts';

export const consulProxy: OpenKindProxy = (context) => {
  const writes = new ConsulWrites();
  return {
    // The callback runs if a connection cannot be parsed. Its requests are then unknown, so a
    // change can no longer be blamed on a request just because no other was seen.
    protocol: (connection) =>
      observedProtocol(connection, consulReader(context.keys, writes), () =>
        writes.attribution.noteUnknownRequests(),
      ),
    ...(context.servers.every(({ admin }) => admin) && { watch: new ConsulWatch(context, writes) }),
  };
};
