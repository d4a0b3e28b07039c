/**
 * Checks that Toxiproxy reaches the external servers: in a container it may not, even if this
 * machine does.
 */

import { InfrastructureError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { Endpoint } from '../model/topology.ts';
import type { Node } from './cluster.ts';
import { kindOf } from './kinds.ts';
import type { Link } from './links/links.ts';

const LIMIT: Millis = 5_000;

/**
 * `endpoint`: that of the node itself.
 * @throws InfrastructureError
 */
export const checkReachable = async (
  { name, role, server }: Node,
  { host, port }: Endpoint,
  links: readonly Link[],
  signal: AbortSignal,
): Promise<void> => {
  const reach = async ({ address }: Link): Promise<void> => {
    await using probe = kindOf(role).probe(name, address, server);
    try {
      await probe.answered(LIMIT, signal);
    } catch (cause) {
      signal.throwIfAborted();
      throw new InfrastructureError(
        `Toxiproxy does not reach ${host}:${port}, which this machine does`,
        {
          hint: 'Install toxiproxy-server and redis-server, so that it need not run in a container; or let the server listen on more than loopback.',
          cause,
        },
      );
    }
  };
  await Promise.all(links.filter(({ to }) => to === name).map(reach));
};
