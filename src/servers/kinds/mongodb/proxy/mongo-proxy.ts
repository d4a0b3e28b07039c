/** Sets up the proxy for MongoDB. */

import type { Clock } from '../../../../model/time.ts';
import type { Address } from '../../../../model/topology.ts';
import { bursts } from '../../../links/proxy/bursts.ts';
import { readsAllQueries } from '../../../links/proxy/lock-keys.ts';
import type { ConnectionContext, OpenKindProxy, Protocol } from '../../../links/proxy/protocol.ts';
import { helloEditor } from './hello.ts';
import { MongoProtocol } from './mongo-protocol.ts';
import { Sessions } from './sessions.ts';

/** A test of a lock records only bursts, but its clients must not get past the proxy either. */
const editingBursts = (
  connection: ConnectionContext,
  clock: Clock,
  announced: Address | undefined,
): Protocol => {
  const recorder = bursts(connection, clock);
  const edit = helloEditor(announced);
  return {
    ...recorder,
    fromServer(chunk) {
      const edited = edit(chunk);
      if (edited.length > 0) recorder.fromServer(edited);
    },
  };
};

export const openMongoProxy: OpenKindProxy = ({ servers, keys, clock }) => {
  const sessions = new Sessions();
  return {
    protocol(connection) {
      const server = servers.find(({ name }) => name === connection.node);
      const announced = server?.isInStack ? undefined : connection.address;
      return readsAllQueries(keys.mode)
        ? new MongoProtocol(connection, sessions, announced)
        : editingBursts(connection, clock, announced);
    },
  };
};
