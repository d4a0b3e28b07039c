/**
 * Keeps clients from bypassing the links when the servers come from a stack. Servers such as a
 * MongoDB replica set announce their own addresses to clients. This file maps those addresses to
 * links, lists the addresses that bypass a link, and detects connections to them.
 */

import { BypassError } from '../model/errors.ts';
import type { AnnouncedAddress } from '../model/topology.ts';
import type { ClientLink } from './links/links.ts';
import { recentConnections } from './runtime/connections.ts';
import type { NodePlan } from './runtime/plan.ts';
import type { Runtime } from './runtime/runtime.ts';
import { type Access, loginsOf } from './runtime/stack/access.ts';
import { replicatedServerOf } from './runtime/stack/replica.ts';
import { portOf, type StackServer } from './runtime/stack/stack.ts';

/**
 * The loopback addresses as `runtime/connections.ts` reports them. `0.0.0.1` stands for ::1, of
 * which /proc gives only the last four bytes.
 */
const LOCALHOST = ['127.0.0.1', '::1', '0.0.0.1'];

/** A server of a stack, whose `name` is here that of its node instead of its compose service. */
interface RunningServer extends StackServer {
  readonly port: number;
  /** The address of its container. */
  readonly ip: string | undefined;
}

/** Pairs each of these nodes that comes from a stack with its server there, or its primary's. */
export const inStack = (nodes: readonly (NodePlan | undefined)[]) =>
  nodes.flatMap((node) => {
    if (!node?.stack) return [];
    const { stack, stackService = '' } = node;
    const server =
      replicatedServerOf(stack, stackService) ??
      stack.servers.find(({ name }) => name === stackService);
    return server ? [{ node: node.name, stack, server }] : [];
  });

/** Undefined unless the node is a MySQL server of a stack. */
export const mysqlAccountsOf = (node: NodePlan): Access[] | undefined => {
  const [found] = inStack([node]);
  return found?.server.product === 'mysql' ? loginsOf(found.stack, found.server) : undefined;
};

export class StackAddresses {
  readonly #servers: readonly RunningServer[];
  /**
   * The connections that existed before this run's clients started. They are ignored, because a
   * container of an earlier run may have had the same address.
   */
  readonly #earlierConnections: ReadonlySet<string>;

  private constructor(servers: readonly RunningServer[]) {
    this.#servers = servers;
    this.#earlierConnections = new Set(this.#connections().map(({ id }) => id));
  }

  /**
   * Must be called after the servers have started, and before any client connects. Nodes that do
   * not come from a stack are ignored.
   */
  static async of(
    nodes: readonly NodePlan[],
    runtime: Pick<Runtime, 'ipAddressOf'>,
  ): Promise<StackAddresses> {
    const servers = inStack(nodes).map(async ({ node, stack, server }) => ({
      ...server,
      name: node,
      port: portOf(stack, server),
      ip: await runtime.ipAddressOf?.(node),
    }));
    return new StackAddresses(await Promise.all(servers));
  }

  /** Pairs each address that a server announces with its link. `links` are those of one client. */
  announced(links: readonly ClientLink[]): AnnouncedAddress[] {
    return this.#servers.flatMap(({ name, hostNames, port }) =>
      links
        .filter(({ to }) => to === name)
        .map(({ address }) => ({ node: name, hostNames, port, link: address })),
    );
  }

  /**
   * The addresses (`host:port`) that bypass a node's link: that of its container, and the ports
   * that the same service publishes in the user's own running stack.
   */
  direct(node: string): string[] {
    return this.#servers
      .filter(({ name }) => name === node)
      .flatMap(({ ip, port, publishedPorts }) => [
        `${ip}:${port}`,
        ...publishedPorts.flatMap((publishedPort) =>
          LOCALHOST.map((host) => `${host}:${publishedPort}`),
        ),
      ]);
  }

  /**
   * Checks that nobody has connected to a server's container directly. The test never does, so any
   * such connection is a client's, however short it was.
   * @throws BypassError
   */
  checkNoBypass(): void {
    const bypass = this.#connections().find(({ id }) => !this.#earlierConnections.has(id));
    if (bypass) {
      throw new BypassError(
        `a client connected to ${bypass.name} at ${bypass.remote}, past its link, where no fault reaches it`,
        {
          hint: 'Let the servers announce their service names, not their IP addresses.',
        },
      );
    }
  }

  /** This machine's open and recently closed connections to the servers' containers. */
  #connections() {
    if (this.#servers.length === 0) return [];
    return recentConnections().flatMap(({ local, remote }) =>
      this.#servers
        .filter(({ ip }) => remote.startsWith(`${ip}:`))
        .map(({ name }) => ({ name, remote, id: `${local}>${remote}` })),
    );
  }
}
