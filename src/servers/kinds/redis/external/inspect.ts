/**
 * Inspects the Redis servers of `--own-redis`, which the user runs, before anything is written to
 * them. It refuses those on which a run would be meaningless: a sentinel, a cluster node, a
 * replica, a server that answers too slowly, or the same server under two addresses.
 */

import { InfrastructureError, UsageError } from '../../../../model/errors.ts';
import { sum } from '../../../../model/sum.ts';
import { type Clock, type Millis, nanosToMillis } from '../../../../model/time.ts';
import { versionIn } from '../version.ts';
import type { ExternalServer } from './external-server.ts';
import { withClient } from './with-client.ts';

/**
 * The test takes 150 ms without an answer as proof that it has cut a connection, so normal answers
 * must be much faster.
 */
const SLOWEST_ANSWER: Millis = 75;
const PINGS = 5;

export interface InspectedServer extends ExternalServer {
  readonly version: string;
  /** The number of keys in all databases. */
  readonly keys: number;
}

interface Inspection {
  readonly server: InspectedServer;
  /** Redis's random id for its process, which reveals two addresses of the same server. */
  readonly runId: string;
  /** What kind of unusable server it is, and advice for the user. Undefined if it can be used. */
  readonly refusal?: readonly [why: string, advice: string];
}

/** Returns a function that reads a field of this INFO output, or '' if it is missing. */
const infoReader =
  (info: string) =>
  (name: string): string =>
    new RegExp(`^${name}:(.*?)\\r?$`, 'm').exec(info)?.[1] ?? '';

export const refusalOf = (info: string): Inspection['refusal'] => {
  const field = infoReader(info);
  // The field is `server_mode` in Valkey, and `redis_mode` in Redis.
  if ([field('server_mode'), field('redis_mode')].includes('sentinel')) {
    return ['a Sentinel', 'Give the address of the primary that it watches over.'];
  }
  if (field('cluster_enabled') === '1') {
    return ['a node of a Redis Cluster', 'These locks are for servers that stand alone.'];
  }
  if (field('role') === 'slave') {
    return [`a replica of ${field('master_host')}`, 'Give the address of its primary.'];
  }
  return undefined;
};

const inspect = async (externalServer: ExternalServer, clock: Clock): Promise<Inspection> => {
  const { address, info, fastestPing } = await withClient(externalServer, async (redis) => {
    const times: Millis[] = [];
    for (let ping = 0; ping < PINGS; ping += 1) {
      const sent = clock.now();
      await redis.ping();
      times.push(nanosToMillis(clock.now() - sent));
    }
    return {
      address: redis.stream.remoteAddress,
      info: await redis.info(),
      fastestPing: Math.min(...times),
    };
  });
  if (fastestPing > SLOWEST_ANSWER) {
    throw new InfrastructureError(
      `${externalServer.label}: its answers take ${fastestPing.toFixed(0)} ms`,
      {
        hint: `Faults can be proved only below ${SLOWEST_ANSWER} ms: run this on a machine closer to the server.`,
      },
    );
  }
  const keys = sum([...info.matchAll(/^db\d+:keys=(\d+)/gm)].map(([, count]) => Number(count)));
  const refusal = refusalOf(info);
  // Later connections use this IP address, in case the host name resolves differently by then.
  const endpoint = { ...externalServer.endpoint, host: address ?? externalServer.endpoint.host };
  return {
    server: { ...externalServer, endpoint, version: versionIn(info), keys },
    runId: infoReader(info)('run_id'),
    ...(refusal && { refusal }),
  };
};

/**
 * @throws UsageError for a server that cannot be used, InfrastructureError for one that does not
 *   answer, or too slowly
 */
export const inspectServers = async (
  servers: readonly ExternalServer[],
  clock: Clock,
): Promise<InspectedServer[]> => {
  const inspections = await Promise.all(servers.map((server) => inspect(server, clock)));
  for (const [index, { server, runId, refusal }] of inspections.entries()) {
    if (refusal) throw new UsageError(`${server.label} is ${refusal[0]}`, { hint: refusal[1] });
    const duplicate = inspections
      .slice(0, index)
      .find((earlier) => runId !== '' && earlier.runId === runId);
    if (duplicate) {
      throw new UsageError(`${duplicate.server.label} and ${server.label} are the same server`, {
        hint: 'Redlock needs independent servers.',
      });
    }
  }
  return inspections.map(({ server }) => server);
};
