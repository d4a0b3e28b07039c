/**
 * Starts the cluster of one run from its plan. First Toxiproxy starts and gets its links. Then each
 * kind of server starts its own nodes, in the order that it needs.
 */

import { setupLimitOf } from '../model/custom-lock.ts';
import { InfrastructureError, messageOf } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import type { ObservedKey } from '../model/stored/conductor-lines.ts';
import type { Millis } from '../model/time.ts';
import { type Address, ARRANGEMENTS, type Endpoint, type NodeRole } from '../model/topology.ts';
import { checkReachable } from './check-reachable.ts';
import type { Cluster, Node, Shard } from './cluster.ts';
import type { ReadyServers, StartContext, StartedKind } from './kind.ts';
import { PairedMysql } from './kinds/mysql/replication/server.ts';
import { StackMysql } from './kinds/mysql/stack-server.ts';
import { OtherServer } from './kinds/other/server.ts';
import { StackPostgres } from './kinds/postgresql/stack-pair.ts';
import { checkStartedVersion } from './kinds/redis/version.ts';
import { kindOf, startedKindsOf } from './kinds.ts';
import { knownServersOf } from './known-servers.ts';
import { type ClientLink, type Link, type NamespaceLinks, openLinks } from './links/links.ts';
import type { LockKeySpec } from './links/proxy/lock-keys.ts';
import { lockNodesOf, nodesOfServer } from './lock-nodes.ts';
import { STORE_PRODUCTS } from './products.ts';
import type { ClusterPlan, ExternalNode, NodePlan, ServerPlan } from './runtime/plan.ts';
import type { Program } from './runtime/programs.ts';
import type { Runtime } from './runtime/runtime.ts';
import type { Probe, Server } from './server.ts';
import { serverVersionsOf } from './server-versions.ts';
import { mysqlAccountsOf, StackAddresses } from './stack-addresses.ts';
import { STACK_READY_LIMIT, waitForAnswer } from './wait-for-answer.ts';

const ANSWER_LIMIT: Millis = 2_000;
const READY_LIMIT: Millis = 30_000;

export interface StartOptions {
  readonly runtime: Runtime;
  readonly plan: ClusterPlan;
  /** On Redis Cluster, they determine the shards of the lock. Default: `LOCK_KEY`. */
  readonly keys?: LockKeySpec;
  /** How long the user's setup of the servers may take. Default: that of `--setup-timeout`. */
  readonly setupLimit?: Millis;
  /** The caller runs `runtime.stackMigrations` itself. */
  readonly defersMigrations?: boolean;
  readonly signal: AbortSignal;
  /** Shows the user what the start is waiting for. */
  readonly doing?: ((text: string) => void) | undefined;
}

/**
 * Resolves when all servers are ready. The caller must dispose of the runtime.
 * @throws UsageError or InfrastructureError
 */
export const startCluster = async ({
  runtime,
  plan,
  keys,
  setupLimit = setupLimitOf(undefined),
  defersMigrations,
  signal: outerSignal,
  doing,
}: StartOptions): Promise<Cluster> => {
  // If servers of one kind fail to start, the start of the others is aborted.
  const failed = new AbortController();
  const signal = AbortSignal.any([outerSignal, failed.signal]);
  const roles = [...new Set(plan.nodes.map(({ role }) => role))];
  const kinds = startedKindsOf(roles);
  const programOfRole = (name: string, wanted: NodeRole): Promise<Program> =>
    runtime.program(name, plan.nodes.find(({ role }) => role === wanted) as NodePlan, signal);
  // Fail before anything starts if a program is missing or too old.
  const ourRoles = plan.nodes.flatMap(({ role, stack }) => (stack ? [] : role));
  await Promise.all(startedKindsOf(ourRoles).map((kind) => kind.check?.(ourRoles, programOfRole)));
  for (const node of [...plan.nodes, plan.dataNode]) {
    if (node?.program) await runtime.program(node.program, node, signal);
  }
  const progress = new ProgressDisplay(doing);
  await runtime.prepare(plan.nodes, signal);
  const withToxiproxy = plan.namespaces.filter(({ toxiproxy }) => toxiproxy);
  await progress.waitFor(`${withToxiproxy.length > 0 ? 'Toxiproxy' : 'the network'} to start`, () =>
    runtime.startNamespaces(plan.namespaces, signal),
  );
  const namespaces = await progress.waitFor('Toxiproxy to answer', () =>
    Promise.all(withToxiproxy.map((namespace) => openLinks(runtime, namespace, signal))),
  );
  const links = namespaces.flatMap((namespace) => namespace.links);
  // A link that a fault will take down must be prepared before its first connection.
  if (plan.outages) await Promise.all(links.map((link) => link.prepareOutages()));
  const allNodes = [
    ...plan.nodes.map((node) => connect(runtime, node)),
    ...plan.externalNodes.map(connectExternal),
  ];
  const nodes = new Map(allNodes.map((node): [string, Node] => [node.name, node]));
  const withRole = (...roles: readonly NodeRole[]): Node[] =>
    allNodes.filter(({ role }) => roles.includes(role));
  // The start of a stack includes its setup, which gets the user's time limit.
  const withSetupWait = (node: NodePlan): NodePlan =>
    node.stack ? { ...node, setupWait: { limit: setupLimit, defersMigrations, doing } } : node;
  const start = async (planned: readonly NodePlan[], limit?: Millis): Promise<void> => {
    if (planned.length === 0) return;
    await progress.waitFor(`${list(planned.map(({ name }) => name))} to start`, () =>
      runtime.startNodes(planned.map(withSetupWait), signal),
    );
    await Promise.all(
      planned.map((node) =>
        progress.waitFor(`${node.name} to answer`, () =>
          waitForAnswer(nodes.get(node.name) as Node, runtime, limit ?? readyLimitOf(node), signal),
        ),
      ),
    );
  };
  try {
    const context: StartContext = {
      runtime,
      plan,
      links,
      setupLimit,
      doing,
      signal,
      withRole,
      start,
      async redirectForward(name, upstream) {
        await Promise.all(namespaces.map((namespace) => namespace.redirectForward(name, upstream)));
      },
    };
    const describeWait = ({ name }: StartedKind): string =>
      name === 'other'
        ? 'the setup of the servers to succeed'
        : `the ${name} servers to be ready for clients`;
    const { dataNode } = plan;
    const [ready, openDataLink] = await Promise.all([
      Promise.all(
        kinds.map(
          async (kind) =>
            [kind, await progress.waitFor(describeWait(kind), () => kind.start(context))] as const,
        ),
      ),
      dataNode &&
        progress.waitFor('the server of --data to answer', () =>
          startDataNode(withSetupWait(dataNode), runtime, signal),
        ),
    ]);
    for (const [{ name }, { version }] of ready) {
      if (name === 'redis' && plan.redisVersion) checkStartedVersion(version, plan.redisVersion);
    }
    const linksTo = (node: string): Link[] => links.filter(({ to }) => to === node);
    await progress.waitFor('the servers to answer a probe', () =>
      Promise.all(
        allNodes.map(({ name, server }) => server.prepareLinks?.(linksTo(name), runtime, signal)),
      ),
    );
    await Promise.all(
      plan.externalNodes.map(({ name, endpoint }) =>
        checkReachable(nodes.get(name) as Node, endpoint, links, signal),
      ),
    );
    const stackAddresses = await StackAddresses.of(plan.nodes, runtime);
    const serverVersions = await serverVersionsOf(plan, ready, runtime);
    const dataServer = openDataLink?.();
    const shared = { runtime, plan, nodes, namespaces, dataServer, stackAddresses, serverVersions };
    // Each server of a run is of another kind, so a kind's succession belongs to one of them.
    const serverOfKind = ({ roles }: StartedKind) =>
      plan.namedServers?.find(({ topology }) =>
        ARRANGEMENTS[topology].roles.some((role) => roles.includes(role)),
      );
    const namedServers = (plan.namedServers ?? []).map((server) => {
      const lockNodes = nodesOfServer(plan, server.name);
      const ofServer = ready.filter(([kind]) => serverOfKind(kind) === server);
      return { ...server, view: new StartedCluster({ ...shared, lockNodes, ready: ofServer }) };
    });
    return new StartedCluster({
      ...shared,
      lockNodes: lockNodesOf(plan, keys),
      ready: ready.filter(([kind]) => !serverOfKind(kind)),
      namedServers,
    });
  } catch (cause) {
    failed.abort(cause);
    await disconnect(allNodes);
    throw cause;
  }
};

/**
 * Several waits run at once, and some within others, so the user is shown the most recent one that
 * is not over.
 */
class ProgressDisplay {
  readonly #doing: StartOptions['doing'];
  readonly #pending = new Set<{ readonly what: string }>();

  constructor(doing: StartOptions['doing']) {
    this.#doing = doing;
  }

  async waitFor<T>(what: string, begin: () => Promise<T>): Promise<T> {
    const wait = { what };
    this.#pending.add(wait);
    this.#show();
    try {
      return await begin();
    } finally {
      this.#pending.delete(wait);
      this.#show();
    }
  }

  #show(): void {
    const latest = [...this.#pending].at(-1);
    if (latest) this.#doing?.(`waiting for ${latest.what}`);
  }
}

const adminLinkTo = (runtime: Runtime, plan: NodePlan): Server => {
  const { name, role, namespace, port, access, database } = plan;
  const endpoint = { ...runtime.address(namespace, port), ...access };
  const accounts = mysqlAccountsOf(plan);
  if (accounts) return new (role === 'other' ? StackMysql : PairedMysql)(name, endpoint, accounts);
  if (plan.stack && ARRANGEMENTS.postgresql.roles.includes(role)) {
    return new StackPostgres(name, endpoint);
  }
  const ownAddress = runtime.mode === 'docker' ? { host: '127.0.0.1', port } : endpoint;
  const ofProduct = database && STORE_PRODUCTS[database].connect?.(name, endpoint, ownAddress);
  return ofProduct ?? kindOf(role).connect(name, endpoint);
};

const connect = (runtime: Runtime, plan: NodePlan): Node => ({
  name: plan.name,
  role: plan.role,
  server: adminLinkTo(runtime, plan),
  runs: async () => (await runtime.state(plan.name)) === 'running',
});

const readyLimitOf = ({ stack }: NodePlan): Millis => (stack ? STACK_READY_LIMIT : READY_LIMIT);

/** @returns a function that opens its admin link, so that a start that fails leaves none open */
const startDataNode = async (
  plan: NodePlan,
  runtime: Runtime,
  signal: AbortSignal,
): Promise<() => Server> => {
  await runtime.startNodes([plan], signal);
  const node = connect(runtime, plan);
  await using server = node.server;
  // A server of unknown kind asks the runtime whether its process still runs.
  if (server instanceof OtherServer) server.startedBy(runtime);
  await waitForAnswer(node, runtime, readyLimitOf(plan), signal);
  // Such a server has no connection to close, and remembers the way in which it answers.
  return () => (server instanceof OtherServer ? server : adminLinkTo(runtime, plan));
};

/** We never stop an external server, so it always counts as running. */
const connectExternal = ({ name, role, endpoint }: ExternalNode): Node => ({
  name,
  role,
  server: kindOf(role).connect(name, endpoint, /* isExternal */ true),
  runs: async () => true,
});

const disconnect = async (nodes: readonly Node[]): Promise<void> => {
  await Promise.all(nodes.map(({ server }) => server[Symbol.asyncDispose]()));
};

type NamedServer = ServerPlan & { readonly view: StartedCluster };

interface StartedClusterOptions {
  readonly runtime: Runtime;
  readonly plan: ClusterPlan;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly lockNodes: readonly string[];
  /** The links of each network namespace that has a Toxiproxy. */
  readonly namespaces: readonly NamespaceLinks[];
  readonly ready: readonly (readonly [StartedKind, ReadyServers])[];
  readonly dataServer: Server | undefined;
  readonly stackAddresses: StackAddresses;
  readonly serverVersions: Cluster['serverVersions'];
  readonly namedServers?: readonly NamedServer[];
}

class StartedCluster implements Cluster {
  readonly runtime: Runtime;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly links: readonly Link[];
  readonly clientLinks: readonly ClientLink[];
  readonly versions: Cluster['versions'];
  readonly serverVersions: Cluster['serverVersions'];
  readonly succession?: NonNullable<Cluster['succession']>;
  readonly shards?: readonly Shard[];
  readonly lockNodes: readonly Node[];
  setup: Cluster['setup'];
  readonly #namedServers: readonly NamedServer[];
  readonly #plan: ClusterPlan;
  readonly #namespaces: readonly NamespaceLinks[];
  readonly #ready: readonly ReadyServers[];
  readonly #stackAddresses: StackAddresses;
  readonly #dataServer: Server | undefined;
  readonly #probes: Probe[] = [];
  readonly #supervisions: readonly Disposable[];

  constructor({
    runtime,
    plan,
    nodes,
    lockNodes,
    namespaces,
    ready,
    dataServer,
    stackAddresses,
    serverVersions,
    namedServers = [],
  }: StartedClusterOptions) {
    this.#namedServers = namedServers;
    this.runtime = runtime;
    this.nodes = nodes;
    this.links = namespaces.flatMap(({ links }) => links);
    const directLinks = (plan.directLinks ?? []).map(({ namespace, port, ...link }) => ({
      ...link,
      address: runtime.address(namespace, port),
    }));
    this.clientLinks = [...this.links.filter(({ ofContenders }) => ofContenders), ...directLinks];
    this.#plan = plan;
    this.#dataServer = dataServer;
    this.#stackAddresses = stackAddresses;
    this.#namespaces = namespaces;
    this.#ready = ready.map(([, servers]) => servers);
    this.setup = this.#ready.find(({ setup }) => setup)?.setup ?? runtime.stackSetup;
    this.#supervisions = this.#ready.flatMap((servers) => servers.supervise?.() ?? []);
    this.serverVersions = serverVersions;
    this.versions = {
      ...Object.assign({}, ...namedServers.map(({ view }) => view.versions)),
      ...Object.fromEntries(
        ready.flatMap(([{ name }, { version }]) =>
          version === undefined ? [] : [[name, version]],
        ),
      ),
      ...(namespaces[0] && { toxiproxy: namespaces[0].version }),
    };
    this.lockNodes = lockNodes.map((name) => this.node(name));
    const shards = this.#ready
      .flatMap((servers) => servers.shards ?? [])
      .filter((shard) => shard.nodes.some((name) => lockNodes.includes(name)));
    if (shards.length > 0) this.shards = shards;
    const succession =
      shards[0]?.succession ?? this.#ready.find((servers) => servers.succession)?.succession;
    if (succession) this.succession = succession;
  }

  server(name: string | undefined): Cluster {
    return this.#namedServers.find((server) => server.name === name)?.view ?? this;
  }

  nodesOf(server: string): string[] {
    return nodesOfServer(this.#plan, server);
  }

  node(name: string): Node {
    const node = this.nodes.get(name);
    if (!node) throw new InfrastructureError(`no such node: ${name}`);
    return node;
  }

  withRole(...roles: readonly NodeRole[]): Node[] {
    return [...this.nodes.values()].filter(({ role }) => roles.includes(role));
  }

  get addresses(): ReadonlyMap<string, Endpoint> {
    const ownAddresses = this.#plan.nodes.map(
      ({ name, namespace, port, access }) =>
        [name, { ...this.runtime.address(namespace, port), ...access }] as const,
    );
    return new Map<string, Endpoint>([
      ...ownAddresses,
      ...this.#plan.externalNodes.map(({ name, endpoint }) => [name, endpoint] as const),
    ]);
  }

  get ledger(): Address {
    return this.addresses.get('ledger') as Address;
  }

  /** A contender without links of its own uses the shared ones, whose source is `contenders`. */
  #linksOf(contender: string): readonly ClientLink[] {
    const ownLinks = this.clientLinks.filter(({ from }) => from === contender);
    return ownLinks.length > 0
      ? ownLinks
      : this.clientLinks.filter(({ from }) => from === 'contenders');
  }

  serversFor(contender: string): ReturnType<Cluster['serversFor']> {
    const { dataNode, nodes } = this.#plan;
    // The program knows each server of a stack by its name, and any other named one as `{data}`.
    const isInStack = (server: NamedServer): boolean =>
      nodes.some(({ name, stack }) => stack && name === server.name);
    const views = [this, ...this.#namedServers.filter(isInStack).map(({ view }) => view)];
    const data = this.#namedServers.find((server) => !isInStack(server));
    const dataNodes = data ? this.nodesOf(data.name) : [];
    const usedLinks = this.#linksOf(contender).filter(({ to }) => !dataNodes.includes(to));
    const replicatedData = data && { on: data.topology, servers: data.view.serversFor(contender) };
    const pairs = [this, ...this.#namedServers.map(({ view }) => view)].flatMap((view) =>
      view.#ready.flatMap(({ pair }) => pair ?? []),
    );
    return Object.assign(
      {
        nodes: usedLinks
          .filter(({ to }) => views.some((view) => view.lockNodes.includes(this.node(to))))
          .map((link) => ({ name: link.to, address: link.address })),
        ...(dataNode && { data: this.runtime.address(dataNode.namespace, dataNode.port) }),
        ...(replicatedData && { replicatedData }),
        // Defaults. A kind that needs more, such as Redis with Sentinel, overrides them below.
        sentinels: [],
        natMap: {},
        announced: this.#stackAddresses.announced(this.#linksOf(contender)),
        known: knownServersOf(this.#plan),
      },
      ...views.flatMap((view) => view.#ready.map((servers) => servers.lockServers?.(usedLinks))),
      pairs.length > 0 && { pairs },
    );
  }

  directAddresses(node: string): readonly string[] {
    const admin = this.addresses.get(node);
    return admin ? [`${admin.host}:${admin.port}`, ...this.#stackAddresses.direct(node)] : [];
  }

  async checkHarness(limit: Millis): Promise<void> {
    await Promise.all([
      ...this.#namespaces.map((namespace) => namespace.check(limit)),
      this.node('ledger').server.answered(limit),
    ]);
  }

  async checkServers(limit: Millis): Promise<void> {
    this.#stackAddresses.checkNoBypass();
    await Promise.all([
      this.checkHarness(limit),
      ...[...this.nodes.values()].map(({ server }) => server.answered(limit)),
    ]);
  }

  /** The test's own connection over a link needs the login of a server from the user's stack. */
  #withLogin({ to, address }: ClientLink): Endpoint {
    return { ...address, ...this.#plan.nodes.find(({ name }) => name === to)?.access };
  }

  probe(link: Link): Probe {
    const { role, server } = this.node(link.to);
    const probe = kindOf(role).probe(`the link ${link.name}`, this.#withLogin(link), server);
    this.#probes.push(probe);
    return probe;
  }

  async takesWrite(node: string, contender: string): Promise<boolean> {
    const link = this.#linksOf(contender).find(({ to }) => to === node);
    if (!link) return false;
    return kindOf(this.node(node).role).takesWrite?.(node, this.#withLogin(link)) ?? false;
  }

  async answers(node: string): Promise<boolean> {
    const server = this.nodes.get(node)?.server ?? this.#dataServer;
    return server?.answers(ANSWER_LIMIT) ?? false;
  }

  async observe(key: string): Promise<Readonly<Record<string, ObservedKey>>> {
    const observeOn = ({ server }: Node): Promise<ObservedKey> =>
      server.observe(key).catch((error: unknown) => ({ error: messageOf(error) }));
    const shard = this.shards?.find(({ hasKey }) => hasKey(key));
    const nodes = shard?.nodes.map((name) => this.node(name)) ?? this.lockNodes;
    return Object.fromEntries(
      await Promise.all(nodes.map(async (node) => [node.name, await observeOn(node)] as const)),
    );
  }

  /** Ends what this view of the cluster does not share with the others. */
  async #stopWatching(): Promise<void> {
    for (const supervision of this.#supervisions) supervision[Symbol.dispose]();
    await Promise.all(this.#probes.map((probe) => probe[Symbol.asyncDispose]()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const views = [this, ...this.#namedServers.map(({ view }) => view)];
    await Promise.all([
      ...views.map((view) => view.#stopWatching()),
      disconnect([...this.nodes.values()]),
      this.#dataServer?.[Symbol.asyncDispose](),
    ]);
  }
}
