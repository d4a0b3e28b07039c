/**
 * The addresses that a stack's servers announce, and the direct addresses that would bypass their
 * links.
 */

import { BypassError } from '../model/errors.ts';
import type { AnnouncedAddress } from '../model/topology.ts';
import type { Link } from './links/links.ts';
import { recentConnections } from './runtime/connections.ts';
import type { NodePlan } from './runtime/plan.ts';
import type { Runtime } from './runtime/runtime.ts';
import { portOf, type StackServer } from './runtime/stack/stack.ts';

/** As `connections.ts` writes them: /proc gives only the last four bytes of ::1. */
const LOCALHOST = ['127.0.0.1', '::1', '0.0.0.1'];

interface RunningServer extends StackServer {
  readonly port: number;
  readonly ip: string | undefined;
}

export class StackAddresses {
  readonly #servers: readonly RunningServer[];
  /** A container of an earlier run may have had the same address. */
  readonly #earlier: ReadonlySet<string>;

  private constructor(servers: readonly RunningServer[]) {
    this.#servers = servers;
    this.#earlier = new Set(this.#connections().map(({ id }) => id));
  }

  /**
   * Must be called after the servers have started, and before contenders connect. Nodes that are in
   * no stack have no such addresses.
   */
  static async of(
    nodes: readonly NodePlan[],
    runtime: Pick<Runtime, 'ipAddressOf'>,
  ): Promise<StackAddresses> {
    const stack = nodes.find((node) => node.stack)?.stack;
    const servers = stack?.servers.map(async (server) => ({
      ...server,
      port: portOf(stack, server),
      ip: await runtime.ipAddressOf?.(server.name),
    }));
    return new StackAddresses(await Promise.all(servers ?? []));
  }

  /** `links`: those of one contender. */
  announced(links: readonly Link[]): AnnouncedAddress[] {
    return this.#servers.flatMap(({ name, hostNames, port }) =>
      links
        .filter(({ to }) => to === name)
        .map(({ address }) => ({ hostNames, port, link: address })),
    );
  }

  /** Its container, and the same service in the user's own stack, as `host:port`. */
  direct(node: string): string[] {
    return this.#servers
      .filter(({ name }) => name === node)
      .flatMap(({ ip, port, publishedPorts }) => [
        `${ip}:${port}`,
        ...publishedPorts.flatMap((one) => LOCALHOST.map((host) => `${host}:${one}`)),
      ]);
  }

  /**
   * We never dial a server's container, so any connection to it is a client's, however short it
   * was.
   * @throws BypassError
   */
  checkNoBypass(): void {
    const bypass = this.#connections().find(({ id }) => !this.#earlier.has(id));
    if (bypass) {
      throw new BypassError(
        `a client connected to ${bypass.name} at ${bypass.remote}, past its link, where no fault reaches it`,
        {
          hint: 'Let the servers announce their service names, not their IP addresses.',
        },
      );
    }
  }

  #connections() {
    if (this.#servers.length === 0) return [];
    return recentConnections().flatMap(({ local, remote }) =>
      this.#servers
        .filter(({ ip }) => remote.startsWith(`${ip}:`))
        .map(({ name }) => ({ name, remote, id: `${local}>${remote}` })),
    );
  }
}
