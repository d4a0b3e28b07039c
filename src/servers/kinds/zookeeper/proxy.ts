/**
 * Sets up the ZooKeeper side of the proxy (the relay that records clients' requests) for one run.
 * Each connection gets a reader, which parses its requests. A watch records how the lock's znodes
 * change, but only if the test has started all the servers, and so has their `admin` addresses. The
 * two share `writes`, which matches each change to the request that caused it.
 */
import { observedProtocol } from '../../links/proxy/observed-protocol.ts';
import type { OpenKindProxy } from '../../links/proxy/protocol.ts';
import { ZookeeperWatch } from './key-watch.ts';
import { ZookeeperReader } from './reader.ts';
import { ZookeeperWrites } from './writes.ts';

export const zookeeperProxy: OpenKindProxy = (context) => {
  const writes = new ZookeeperWrites();
  // A connection that cannot be parsed may hide writes. From then on, a client is not named as the
  // author of a change merely because no other client was seen to write.
  const onUnreadable = (): void => writes.attribution.noteUnknownRequests();
  const hasStartedAllServers = context.servers.every(({ admin }) => admin);
  return {
    // `observedProtocol` forwards the bytes unchanged, and records the messages that the reader
    // finds in them.
    protocol: (connection) =>
      observedProtocol(connection, new ZookeeperReader(context.keys, writes), onUnreadable),
    ...(hasStartedAllServers && {
      watch: new ZookeeperWatch(context, writes),
    }),
  };
};
