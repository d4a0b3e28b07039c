/**
 * Plans the servers of one run from our docker-compose.yml. It selects the nodes of the run's
 * topology, and their links, such as `contenders>redis-1`.
 *
 * In the file, each source of traffic has its own network namespace with its own Toxiproxy, so that
 * its links can be cut separately. Since namespaces are slow to start, those that the run's faults
 * need not tell apart are merged.
 */
import { UsageError } from '../../../model/errors.ts';
import type { Servers } from '../../../model/scenario.ts';
import {
  ARRANGEMENTS,
  KEY_STORING_ROLES,
  type NodeRole,
  roleDefinition,
  type TopologyKind,
} from '../../../model/topology.ts';
import {
  type ClusterPlan,
  CONTROL_PORT,
  type LinkPlan,
  type NamespacePlan,
  type NodePlan,
  type ServerPlan,
  type ServicePlan,
} from '../plan.ts';
import type { ComposeFile, ComposeProxy, ComposeService } from './file.ts';

export interface ClusterRequirements {
  readonly topologies: readonly TopologyKind[];
  /** The further servers that get a replica. */
  readonly namedServers?: readonly ServerPlan[];
  /**
   * The nodes that are kept apart: each gets a network namespace of its own, and so links of its
   * own.
   */
  readonly apart: readonly string[];
  /**
   * `apart` lists the contenders that get links of their own. `others` says whether there are more
   * contenders, which share links.
   */
  readonly contenders?: { readonly apart: readonly string[]; readonly others: boolean };
  /** Settings that replace those of the file. */
  readonly servers?: Servers;
  /** The program sends WAITAOF, which needs an append-only file. */
  readonly waitsForDisk?: true | undefined;
  /** Whether contenders' links can be taken down. Default: they can. */
  readonly outages?: boolean;
  /** Whether nodes that store keys run with the preload library. */
  readonly processControls?: boolean;
}

/**
 * The links of the n-th contender in `apart` use the ports of the shared links plus n times this.
 */
const PORTS_PER_CONTENDER = 100;

const BYTES_PER_UNIT: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };

export const servicePlan = (
  name: string,
  service: ComposeService,
  command = service.command,
): ServicePlan => ({
  name,
  image: service.image,
  ...(service.needsExactImage && { needsExactImage: true }),
  ...(service.entrypoint && { entrypoint: service.entrypoint }),
  command,
  environment: service.environment,
  ...(service.user && { user: service.user }),
  ...(service.working_dir && { workingDir: service.working_dir }),
  ...(service.stop_signal && { stopSignal: service.stop_signal }),
  capDrop: service.cap_drop,
  ...(service.cap_add && { capAdd: service.cap_add }),
  securityOpt: service.security_opt,
  ...(service.pids_limit && { pidsLimit: service.pids_limit }),
  ...(service.mem_limit && {
    memLimit:
      Number(service.mem_limit.slice(0, -1)) * (BYTES_PER_UNIT[service.mem_limit.slice(-1)] ?? 1),
  }),
  labels: Object.fromEntries(
    Object.entries(service.labels).map(([key, value]) => [key, String(value)]),
  ),
});

/**
 * Toxiproxy's command without `-config FILE`. We create the links through its API, since namespaces
 * may have been merged.
 */
const withoutConfig = (command: readonly string[]): string[] =>
  command.filter((word, index) => word !== '-config' && command[index - 1] !== '-config');

/**
 * A service joins the namespace of another by `network_mode: service:<name>`, or else has its own.
 */
const namespaceOf = (name: string, service: ComposeService): string =>
  service.network_mode?.slice('service:'.length) ?? name;
const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));

/**
 * Merges the namespaces `names` into one, with their links to the run's `nodes`. Ports are unique
 * in the whole file, so two links with the same port lead to the same node, and only one is kept.
 * `groupName` names the merged group in its links: `redis-7>redis-6` becomes `replicas>redis-6`.
 */
const mergeNamespaces = (
  file: ComposeFile,
  names: readonly string[],
  nodes: readonly string[],
  groupName: string,
): NamespacePlan => {
  const [first] = names;
  // `hasOwn` keeps a namespace named `constructor` from matching the property that every object
  // inherits.
  const owner =
    first !== undefined && Object.hasOwn(file.services, first) ? file.services[first] : undefined;
  if (first === undefined || owner === undefined) {
    throw new UsageError(`${file.path}: no such network namespace: ${String(first)}`);
  }
  const toxiproxies = Object.entries(file.services).filter(
    ([name, service]) =>
      service.labels['redlock-chaos.role'] === 'toxiproxy' &&
      names.includes(namespaceOf(name, service)),
  );
  const [toxiproxy] = toxiproxies;
  if (toxiproxy === undefined) {
    throw new UsageError(
      `${file.path}: the network namespace ${first} has no service with the role toxiproxy`,
    );
  }
  const proxies: ComposeProxy[] = toxiproxies.flatMap(([, service]) =>
    service.configs.flatMap((config) => file.proxies(config.source)),
  );
  const links = new Map<number, LinkPlan>();
  for (const proxy of proxies) {
    // A third part tells several links between two nodes apart: `zookeeper-1>zookeeper-2>election`.
    const [from = '', to = '', ...channel] = proxy.name.split('>');
    const port = portOf(proxy.listen);
    if (!nodes.includes(to) || links.has(port)) continue;
    const isFromGroupAlready = from === 'contenders' || from === 'sentinels';
    const isMerged = names.length > 1;
    const group = isMerged && !isFromGroupAlready ? groupName : from;
    links.set(port, {
      name: [group, to, ...channel].join('>'),
      from: group,
      to,
      port,
      upstream: proxy.upstream,
    });
  }
  const ports = names.flatMap((name) => file.services[name]?.ports ?? []).map(portOf);
  return {
    name: first,
    aliases: names,
    hosts: Object.fromEntries(
      owner.extra_hosts.map((line) => [
        line.slice(0, line.indexOf(':')),
        line.slice(line.indexOf(':') + 1),
      ]),
    ),
    ports: [...new Set(ports)],
    links: [...links.values()],
    owner: servicePlan(first, owner),
    toxiproxy: servicePlan(toxiproxy[0], toxiproxy[1], withoutConfig(toxiproxy[1].command)),
  };
};

/**
 * Adds links for each contender in `apart`. The shared links stay if there are other contenders.
 */
const withOwnLinks = (
  namespace: NamespacePlan,
  { apart, others }: NonNullable<ClusterRequirements['contenders']>,
): NamespacePlan => {
  const contenderLinks = namespace.links.filter(({ from }) => from === 'contenders');
  const ownLinks = apart.flatMap((contender, index) =>
    contenderLinks.map((link) => ({
      ...link,
      name: `${contender}>${link.to}`,
      from: contender,
      port: link.port + PORTS_PER_CONTENDER * (index + 1),
    })),
  );
  const remainingLinks = others
    ? namespace.links
    : namespace.links.filter((link) => !contenderLinks.includes(link));
  const unusedPorts = new Set(others ? [] : contenderLinks.map(({ port }) => port));
  return {
    ...namespace,
    links: [...remainingLinks, ...ownLinks],
    ports: [
      ...namespace.ports.filter((port) => !unusedPorts.has(port)),
      ...ownLinks.map(({ port }) => port),
    ],
  };
};

/** With `everysec`, each WAITAOF would take up to a second, which is longer than many leases. */
const SYNCED_FILE = { appendonly: 'yes', appendfsync: 'always' };

/**
 * These follow the compose file's own options, and so override them: redis-server uses the last
 * value of a setting.
 */
const settingsAsOptions = (
  role: NodeRole,
  name: string,
  { servers = {}, waitsForDisk }: ClusterRequirements,
): string[] => {
  if (role === 'database' && servers.synchronous) return ['-c', 'synchronous_standby_names=*'];
  const isRedis = Object.values(ARRANGEMENTS).some(
    ({ roles, abilities }) => abilities.includes('redis') && roles.includes(role),
  );
  const nodeTimeout = ARRANGEMENTS.cluster.roles.includes(role) && servers.promoteAfter;
  const settings = {
    ...(nodeTimeout && { 'cluster-node-timeout': String(nodeTimeout) }),
    ...(isRedis &&
      KEY_STORING_ROLES.includes(role) && { ...(waitsForDisk && SYNCED_FILE), ...servers.redis }),
    ...servers.nodes?.[name],
  };
  return Object.entries(settings).flatMap(([setting, value]) => [`--${setting}`, value]);
};

/**
 * Publishes only the ports that the run needs: publishing takes most of the time that a container
 * needs to start.
 */
export const withOnlyNeededPorts = (
  namespace: NamespacePlan,
  nodes: readonly NodePlan[],
): NamespacePlan => {
  const needed = new Set([
    CONTROL_PORT,
    ...namespace.links.map((link) => link.port),
    ...nodes.filter((node) => node.namespace === namespace.name).map((node) => node.port),
  ]);
  return { ...namespace, ports: namespace.ports.filter((port) => needed.has(port)) };
};

/** The servers of these topologies, and the ledger's server. */
export const servicesFor = (
  file: ComposeFile,
  requirements: Pick<ClusterRequirements, 'topologies' | 'namedServers' | 'servers'>,
): [string, ComposeService][] => {
  const wanted = new Set<NodeRole>([
    'ledger',
    ...requirements.topologies.flatMap((kind) => ARRANGEMENTS[kind].roles),
  ]);
  const countOf = (role: NodeRole): number | undefined => {
    if (requirements.topologies.every((kind) => ARRANGEMENTS[kind].onlyOne === role)) return 1;
    // The file has several independent servers for Redlock, of which a run may need fewer.
    return role === 'independent' ? requirements.servers?.independent : undefined;
  };
  const services = Object.entries(file.services);
  const chosen = [...wanted].flatMap((role) =>
    services
      .filter(([, { labels }]) => labels['redlock-chaos.role'] === role)
      .slice(0, countOf(role)),
  );
  const ofNamedServers = (requirements.namedServers ?? []).flatMap(({ topology }) =>
    servicesFor(file, { topologies: [topology] }),
  );
  const names = [...chosen, ...ofNamedServers].map(([name]) => name);
  return services.filter(([name]) => names.includes(name));
};

/**
 * Decides which namespaces are merged, and returns the members of each group. The sentinels form
 * one group and all other servers another, except for nodes that need a namespace of their own.
 */
const groupNamespaces = (
  services: readonly [string, ComposeService][],
  requirements: ClusterRequirements,
): Map<string, string[]> => {
  const sentinelNamespaces = services
    .filter(([, service]) => service.labels['redlock-chaos.role'] === 'sentinel')
    .map(([name, service]) => namespaceOf(name, service));
  // A topology `hasOwnLinks` if a fault must be able to cut any one of its servers off from the
  // others.
  const rolesWithOwnLinks = new Set(
    requirements.topologies.flatMap((kind) =>
      ARRANGEMENTS[kind].hasOwnLinks ? ARRANGEMENTS[kind].roles : [],
    ),
  );
  const separateNamespaces = services
    .filter(
      ([name, { labels }]) =>
        requirements.apart.includes(name) ||
        rolesWithOwnLinks.has(labels['redlock-chaos.role'] as NodeRole),
    )
    .map(([name, service]) => namespaceOf(name, service));
  const groupOf = (namespace: string): string => {
    if (separateNamespaces.includes(namespace)) return namespace;
    // The shared group is called `replicas`, even if it has other servers.
    return sentinelNamespaces.includes(namespace) ? 'sentinels' : 'replicas';
  };
  const groups = new Map<string, string[]>();
  for (const [name, service] of services) {
    const namespace = namespaceOf(name, service);
    const group = groupOf(namespace);
    const members = groups.getOrInsert(group, []);
    if (!members.includes(namespace)) members.push(namespace);
  }
  return groups;
};

/** @throws UsageError if the file lacks something that the run needs */
export const planCluster = (file: ComposeFile, requirements: ClusterRequirements): ClusterPlan => {
  const services = servicesFor(file, requirements);
  checkNames(file, requirements, new Set(services.map(([name]) => name)));
  const groups = groupNamespaces(services, requirements);
  // A merged namespace takes the name of its first member.
  const mergedNameOf = new Map(
    [...groups].flatMap(([, members]) =>
      members.map((namespace) => [namespace, members[0] ?? namespace] as const),
    ),
  );
  const nodes = services.map(([name, service]): NodePlan => {
    const port = service.labels['redlock-chaos.port'];
    if (port === undefined) {
      throw new UsageError(`${file.path}: services.${name}.labels: redlock-chaos.port is missing`);
    }
    const namespace = namespaceOf(name, service);
    const role = service.labels['redlock-chaos.role'] as NodeRole;
    const command = [...service.command, ...settingsAsOptions(role, name, requirements)];
    return {
      name,
      role,
      namespace: mergedNameOf.get(namespace) ?? namespace,
      port,
      service: {
        ...servicePlan(name, service, command),
        files: service.configs.map(({ source, target }) => ({
          path: target,
          content: file.config(source),
        })),
      },
      // Servers that tell each other their real addresses need the preload library too, which
      // redirects their connections through links.
      processControls:
        roleDefinition(role).isRedirected === true ||
        (requirements.processControls === true && KEY_STORING_ROLES.includes(role)),
    };
  });
  const names = nodes.map((node) => node.name);
  const contenders = requirements.contenders ?? { apart: [], others: true };
  const namespaces = [...groups].map(([group, members]) =>
    withOwnLinks(
      withOnlyNeededPorts(mergeNamespaces(file, members, names, group), nodes),
      contenders,
    ),
  );
  return {
    namespaces,
    nodes,
    ...(requirements.namedServers && { namedServers: requirements.namedServers }),
    externalNodes: [],
    outages: requirements.outages ?? true,
    settings: requirements.servers ?? {},
    ...(file.redisVersion && { redisVersion: file.redisVersion }),
    file: file.path,
  };
};

/** @throws UsageError if the scenario names a node that this topology does not have */
const checkNames = (
  file: ComposeFile,
  { apart, servers }: ClusterRequirements,
  names: ReadonlySet<string>,
): void => {
  const unknownName = [...apart, ...Object.keys(servers?.nodes ?? {})].find(
    (name) => !names.has(name),
  );
  if (unknownName === undefined) return;
  throw new UsageError(
    `the scenario names the node ${unknownName}, which ${file.path} does not have for this topology`,
    {
      hint: `It has: ${[...names].join(', ')}.`,
    },
  );
};
