/**
 * Starts the Redis servers of a run, and waits until they are ready for clients. These are the
 * ledger, standalone servers, or a primary with replicas, which is managed or under Sentinel.
 */

import { until } from '../../../model/deadline.ts';
import type { Servers } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import type { LockServers, NodeRole } from '../../../model/topology.ts';
import { announcedPortOf } from '../../announced-port.ts';
import type { ReadyServers, StartContext } from '../../kind.ts';
import type { ClientLink } from '../../links/links.ts';
import type { NodePlan } from '../../runtime/plan.ts';
import { startManaged } from './managed/start.ts';
import { promotionBy } from './promotion.ts';
import { Sentinel, type SentinelTimers } from './sentinel.ts';
import { type SentinelSettings, sentinelSettings, withDownAfter } from './sentinel-settings.ts';
import { redisOf } from './server.ts';
import { versionIn } from './version.ts';
import { waitForReplicas } from './wait-for-replicas.ts';

/**
 * The sentinels start with this failure timeout. It is longer than any start takes, so that no
 * failover happens before the run begins.
 */
const DOWN_AFTER_UNTIL_READY: Millis = 60_000;
const READY_LIMIT: Millis = 30_000;

/**
 * Starts the primary, then its replicas, then the sentinels. In another order the start takes
 * seconds longer: a replica without a primary tries again after a second, and a sentinel notices a
 * synchronized replica only with its next INFO.
 */
export const startRedis = async (context: StartContext): Promise<ReadyServers> => {
  const { plan } = context;
  const planned = (...roles: readonly NodeRole[]): NodePlan[] =>
    plan.nodes.filter(({ role }) => roles.includes(role));
  await context.start(planned('ledger', 'independent', 'primary'));
  const [first] = [...context.withRole('independent', 'primary'), ...context.withRole('ledger')];
  const version = first ? versionIn(await redisOf(first).info('server')) : 'unknown';
  const settings = sentinelSettings(plan.nodes);
  if (planned('primary').length === 0) return { version };
  await context.start(planned('replica'));
  // Without sentinels, the test itself replaces a failed primary.
  if (!settings) return { version, ...(await startManaged(context)) };
  await waitForReplicas(context);
  await context.start(
    planned('sentinel').map((node) => withDownAfter(node, DOWN_AFTER_UNTIL_READY)),
  );
  const sentinels = context.withRole('sentinel').map((node) => {
    const timers = timersOf(node.name, settings, plan.settings);
    return { node, sentinel: new Sentinel(node.name, redisOf(node), settings.group, timers) };
  });
  await waitForSentinels(
    sentinels.map(({ sentinel }) => sentinel),
    context,
  );
  const servers = new Map(
    context.withRole('primary', 'replica').map((node) => [node.name, redisOf(node)]),
  );
  return {
    version,
    succession: promotionBy({ sentinels, servers }),
    lockServers: (clientLinks) => lockServers(clientLinks, settings.group, context),
  };
};

/** A scenario's `promoteAfter` keeps the differences between sentinels, which avoid split votes. */
const timersOf = (
  name: string,
  { downAfter }: SentinelSettings,
  { sentinel: periods = {}, promoteAfter }: Servers,
): SentinelTimers => {
  const shortest = Math.min(...Object.values(downAfter));
  const lag = (downAfter[name] ?? shortest) - shortest;
  return {
    periods,
    downAfter: (promoteAfter ?? shortest) + lag,
    isPunctual: promoteAfter !== undefined,
  };
};

/** Waits until each sentinel knows all servers, and then gives it the timers for the run. */
const waitForSentinels = async (
  sentinels: readonly Sentinel[],
  { withRole, signal }: StartContext,
): Promise<void> => {
  await Promise.all(sentinels.map((sentinel) => sentinel.shortenPeriods()));
  const replicas = withRole('replica').length;
  const seesEveryone = async (sentinel: Sentinel): Promise<true | undefined> =>
    (await sentinel.seesEveryone(replicas, sentinels.length - 1)) || undefined;
  await Promise.all(
    sentinels.map((sentinel) =>
      until(READY_LIMIT, `${sentinel.name} seeing everyone`, () => seesEveryone(sentinel), signal),
    ),
  );
  await Promise.all(sentinels.map((sentinel) => sentinel.setTimers()));
};

/**
 * What a client needs for Sentinel: the sentinels' addresses, and for each server address that they
 * announce, the client's link.
 */
const lockServers = (
  clientLinks: readonly ClientLink[],
  group: string,
  context: StartContext,
): Partial<LockServers> => {
  const { plan, withRole } = context;
  const sentinels = new Set(withRole('sentinel').map(({ name }) => name));
  const toSentinels = clientLinks.filter(({ to }) => sentinels.has(to));
  const toServers = clientLinks.filter(({ to }) => !sentinels.has(to));
  return {
    sentinels: toSentinels.map(({ address }) => address),
    sentinelPorts: toSentinels.map(
      ({ to }) => plan.nodes.find(({ name }) => name === to)?.port ?? 0,
    ),
    group,
    natMap: Object.fromEntries(
      toServers.map((link) => [`${link.to}:${announcedPortOf(link.to, context)}`, link.address]),
    ),
  };
};
