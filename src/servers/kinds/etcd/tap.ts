/** The tap on etcd. */
import { observedProtocol } from '../../links/tap/observed-protocol.ts';
import type { OpenKindTap } from '../../links/tap/protocol.ts';
import { EtcdWatch } from './key-watch.ts';
import { etcdReader } from './reader.ts';
import { EtcdWrites } from './writes.ts';

export const etcdTap: OpenKindTap = (context) => {
  const writes = new EtcdWrites();
  return {
    protocol: (connection) =>
      observedProtocol(connection, etcdReader(context.keys, writes), () =>
        writes.attribution.loseSight(),
      ),
    ...(context.servers.every(({ admin }) => admin) && { watch: new EtcdWatch(context, writes) }),
  };
};
