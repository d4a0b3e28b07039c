/**
 * Builds the Redis addresses that the user's program gets, such as `REDIS_URL`. They all lead
 * through the program's links.
 *
 * Sentinel needs two kinds of forwarder for that. A forwarder in front of each sentinel rewrites
 * the server addresses in its replies to those of the links. Another forwarder leads each
 * connection to the current primary, for clients that know only a single URL.
 */
import { isIP } from 'node:net';
import { until } from '../../../../model/deadline.ts';
import { UsageError } from '../../../../model/errors.ts';
import type { Open } from '../../../../model/open-together.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Address, Endpoint, LockServers } from '../../../../model/topology.ts';
import { Forwarder, type ServerConnection } from '../../../forwarder.ts';
import type { ClientAddresses, ClientSupport } from '../../../kind.ts';
import { forwarderTo, forwardTo } from '../../../refusing-forwarder.ts';
import { RedisConnection } from '../connection.ts';
import { openMovingAddress } from '../managed/moving-address.ts';
import { firstMajorityOf } from '../promotion.ts';
import { connectAuthenticated, needsAuthentication } from './authenticated-connection.ts';
import { addressTranslator } from './translate.ts';

/** During a failover, new connections wait for the primary, as with a load balancer. */
const PRIMARY_LIMIT: Millis = 5_000;
const POLL_INTERVAL: Millis = 50;

const urlOf = ({ host, port }: Address): string => `redis://${host}:${port}`;

/**
 * Returns the address to hand out for a server. One that requires a login is reached through a
 * forwarder that logs in, so that the password stays out of the program's environment, which the
 * program may print.
 */
const withoutCredentials = async (address: Endpoint, open: Open): Promise<Address> =>
  needsAuthentication(address)
    ? open(
        new Forwarder({
          target: async () => address,
          connect: async () => connectAuthenticated(address),
        }),
      ).listening()
    : address;

/** `onDiscovery` is called when the program first connects to a sentinel. */
const addresses = async (
  servers: LockServers,
  open: Open,
  onDiscovery?: () => void,
): Promise<ClientAddresses> => {
  if (servers.addressRecord) {
    const url = urlOf(await openMovingAddress(servers.addressRecord, servers, open));
    return { nodes: [url], url, sentinels: [], variables: { REDIS_URL: url, REDIS_URLS: url } };
  }
  const nodes = (
    await Promise.all(servers.nodes.map(({ address }) => withoutCredentials(address, open)))
  ).map(urlOf);
  const [firstUrl] = nodes;
  if (firstUrl === undefined) throw new UsageError('there is no server for this lock');
  const { group, sentinels, unproxiedSentinels = sentinels, sentinelPorts = [] } = servers;
  const nodeVariables = { REDIS_URL: firstUrl, REDIS_URLS: nodes.join() };
  if (group === undefined || sentinels.length === 0) {
    return { nodes, url: firstUrl, sentinels: [], variables: nodeVariables };
  }
  const sentinelForwarders: Address[] = [];
  // Sentinels name a Redis by its host name, and `natMap` has the link for each of those. They name
  // each other by IP address and port, and such an address becomes that of the sentinel's
  // forwarder.
  const mapAddress = (host: string, port: string): Address | undefined =>
    servers.natMap[`${host}:${port}`] ??
    (isIP(host) === 0 ? undefined : sentinelForwarders[sentinelPorts.indexOf(Number(port))]);
  const rewriteReplies = addressTranslator(mapAddress);
  let hasAskedSentinel = false;
  const connectToSentinel = async (sentinel: Address): Promise<ServerConnection> => {
    if (!hasAskedSentinel) onDiscovery?.();
    hasAskedSentinel = true;
    return connectAuthenticated(sentinel);
  };
  for (const sentinel of sentinels) {
    sentinelForwarders.push(
      await open(
        forwarderTo(servers, {
          target: async () => sentinel,
          connect: () => connectToSentinel(sentinel),
          answers: rewriteReplies,
        }),
      ).listening(),
    );
  }
  const sentinelConnections = unproxiedSentinels.map((address, index) =>
    open(new RedisConnection(`sentinel ${index + 1}`, address)),
  );
  const primary = () => primaryOf(sentinelConnections, group, servers.natMap);
  const url = urlOf(await forwardTo(primary, servers, open, connectAuthenticated));
  const sentinelVariables = {
    REDIS_SENTINELS: sentinelForwarders.map(({ host, port }) => `${host}:${port}`).join(),
    REDIS_SENTINEL_NAME: group,
  };
  return {
    nodes,
    url,
    sentinels: sentinelForwarders,
    group,
    variables: { ...nodeVariables, REDIS_URL: url, ...sentinelVariables },
  };
};

export const redisClients: ClientSupport = {
  defaultAddress: 'localhost:6379',
  variable: 'REDIS_URL',
  leaseStep: 1,
  answerLimit: 500,
  addresses,
};

/** The primary that a majority of sentinels names. */
const primaryOf = (
  sentinels: readonly RedisConnection[],
  group: string,
  natMap: LockServers['natMap'],
): Promise<Address> =>
  until(
    PRIMARY_LIMIT,
    'a primary that most sentinels agree on',
    async () => {
      const primary = await firstMajorityOf(
        sentinels.map(async (sentinel) => {
          const answer = await sentinel.call('SENTINEL', 'get-master-addr-by-name', group);
          return Array.isArray(answer) ? answer.join(':') : undefined;
        }),
      );
      return primary === undefined ? undefined : natMap[primary];
    },
    undefined, // no abort signal
    POLL_INTERVAL,
  );
