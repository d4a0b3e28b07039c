/** The tap on Consul. */
import { observedProtocol } from '../../links/tap/observed-protocol.ts';
import type { OpenKindTap } from '../../links/tap/protocol.ts';
import { ConsulWatch } from './key-watch.ts';
import { consulReader } from './reader.ts';
import { ConsulWrites } from './writes.ts';

export const consulTap: OpenKindTap = (context) => {
  const writes = new ConsulWrites();
  return {
    protocol: (connection) =>
      observedProtocol(connection, consulReader(context.keys, writes), () =>
        writes.attribution.loseSight(),
      ),
    ...(context.servers.every(({ admin }) => admin) && { watch: new ConsulWatch(context, writes) }),
  };
};
