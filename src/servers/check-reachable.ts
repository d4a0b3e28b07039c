/**
 * Checks at the start of a run that Toxiproxy can reach an external server. If Toxiproxy runs in a
 * container, it may fail to reach a server that this machine does reach.
 */

import { InfrastructureError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { Endpoint } from '../model/topology.ts';
import type { Node } from './cluster.ts';
import { kindOf } from './kinds.ts';
import type { Link } from './links/links.ts';

const ANSWER_LIMIT: Millis = 5_000;

/**
 * Connects to the node over each of its links. `host` and `port` are the node's own address, for
 * the error message.
 * @throws InfrastructureError if the node does not answer over one of them
 */
export const checkReachable = async (
  { name, role, server }: Node,
  { host, port }: Endpoint,
  links: readonly Link[],
  signal: AbortSignal,
): Promise<void> => {
  const checkLink = async ({ address }: Link): Promise<void> => {
    await using probe = kindOf(role).probe(name, address, server);
    try {
      await probe.answered(ANSWER_LIMIT, signal);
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
  await Promise.all(links.filter(({ to }) => to === name).map(checkLink));
};
