/**
 * Inspects external servers before anything is written to them. Refuses those on which a run would
 * be meaningless.
 */
import { InfrastructureError, UsageError } from '../../../../model/errors.ts';
import { type Clock, type Millis, millis } from '../../../../model/time.ts';
import { versionIn } from '../version.ts';
import type { ExternalServer } from './external-server.ts';
import { withClient } from './with-client.ts';

/** Proofs take 150 ms without an answer for a cut link, so normal answers must be much faster. */
const SLOWEST_ANSWER: Millis = 75;
const PINGS = 5;

export interface InspectedServer extends ExternalServer {
  readonly version: string;
  /** The number of keys in all databases. */
  readonly keys: number;
}

interface Inspection {
  readonly server: InspectedServer;
  readonly runId: string;
  /** Why it cannot be used, with advice. */
  readonly refusal?: readonly [why: string, advice: string];
}

const factIn =
  (info: string) =>
  (name: string): string =>
    new RegExp(`^${name}:(.*?)\\r?$`, 'm').exec(info)?.[1] ?? '';

/** Judges a server by its INFO. */
export const refusalOf = (info: string): Inspection['refusal'] => {
  const fact = factIn(info);
  // Valkey's name and Redis' name.
  if ([fact('server_mode'), fact('redis_mode')].includes('sentinel')) {
    return ['a Sentinel', 'Give the address of the primary that it watches over.'];
  }
  if (fact('cluster_enabled') === '1') {
    return ['a node of a Redis Cluster', 'These locks are for servers that stand alone.'];
  }
  if (fact('role') === 'slave') {
    return [`a replica of ${fact('master_host')}`, 'Give the address of its primary.'];
  }
  return undefined;
};

const inspect = async (externalServer: ExternalServer, clock: Clock): Promise<Inspection> => {
  const { address, info, took } = await withClient(externalServer, async (redis) => {
    const times: Millis[] = [];
    for (let ping = 0; ping < PINGS; ping += 1) {
      const sent = clock.now();
      await redis.ping();
      times.push(millis(clock.now() - sent));
    }
    return {
      address: redis.stream.remoteAddress,
      info: await redis.info(),
      took: Math.min(...times),
    };
  });
  if (took > SLOWEST_ANSWER) {
    throw new InfrastructureError(
      `${externalServer.label}: its answers take ${took.toFixed(0)} ms`,
      {
        hint: `Faults can be proved only below ${SLOWEST_ANSWER} ms: run this on a machine closer to the server.`,
      },
    );
  }
  const keys = [...info.matchAll(/^db\d+:keys=(\d+)/gm)].reduce(
    (sum, [, count]) => sum + Number(count),
    0,
  );
  const refusal = refusalOf(info);
  // Later connections use this IP address, in case the host name changes its meaning.
  const endpoint = { ...externalServer.endpoint, host: address ?? externalServer.endpoint.host };
  return {
    server: { ...externalServer, endpoint, version: versionIn(info), keys },
    runId: factIn(info)('run_id'),
    ...(refusal && { refusal }),
  };
};

/**
 * Writes nothing.
 * @throws UsageError for a server that cannot be used, InfrastructureError for one that does not
 *   answer, or too slowly
 */
export const inspectServers = async (
  externalServer: readonly ExternalServer[],
  clock: Clock,
): Promise<InspectedServer[]> => {
  const looks = await Promise.all(externalServer.map((server) => inspect(server, clock)));
  for (const [index, { server, runId, refusal }] of looks.entries()) {
    if (refusal) throw new UsageError(`${server.label} is ${refusal[0]}`, { hint: refusal[1] });
    const twin = looks.slice(0, index).find((other) => runId !== '' && other.runId === runId);
    if (twin) {
      throw new UsageError(`${twin.server.label} and ${server.label} are the same server`, {
        hint: 'Redlock needs independent servers.',
      });
    }
  }
  return looks.map(({ server }) => server);
};
