/**
 * Works out how this machine reaches the ports that a run's containers publish. With a local engine
 * they are on our own loopback interface. With an engine that is reached over SSH, they stay on the
 * loopback interface of its machine, and are forwarded through tunnels. The user can also have them
 * published on another address, with `--publish-address`.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { namedWithin } from '../../../model/deadline.ts';
import { messageOf, UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { EngineEndpoint } from './endpoint.ts';
import { remoteDocker, type SshEndpoint, SshStream } from './ssh.ts';

const LOOPBACK = '127.0.0.1';
const TUNNEL_LIMIT: Millis = 10_000;
const MOST_TRIES = 5;

export interface PortAccess extends AsyncDisposable {
  readonly publishOn: string;
  /**
   * The addresses by which this machine reaches published ports of a container, in the same order.
   */
  addressesOf(container: string, published: readonly number[]): Promise<readonly Address[]>;
}

/**
 * Maps the ports inside a container to those on its host, given the engine's list. That list also
 * has ports that the image exposes and nobody published, which are left out.
 */
export const publishedPorts = (
  listed: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>>,
): ReadonlyMap<number, number> =>
  new Map(
    Object.entries(listed).flatMap(([port, bindings]) =>
      bindings?.[0] ? [[Number.parseInt(port, 10), Number(bindings[0].HostPort)]] : [],
    ),
  );

const directAccess = (publishOn: string, host = publishOn): PortAccess => ({
  publishOn,
  addressesOf: async (_, published) => published.map((port) => ({ host, port })),
  async [Symbol.asyncDispose]() {},
});

export const LOOPBACK_ACCESS = directAccess(LOOPBACK);

/** Finds ports on the loopback interface that are free at this moment. */
export const freePorts = async (count: number): Promise<number[]> => {
  const servers = Array.from({ length: count }, () => createServer().listen(0, LOOPBACK));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
};

/** An `ssh` process forwards the ports of each container, and ends with that container. */
class TunnelAccess implements PortAccess {
  readonly publishOn = LOOPBACK;
  readonly #endpoint: SshEndpoint;
  readonly #open: SshStream[] = [];

  constructor(endpoint: SshEndpoint) {
    this.#endpoint = endpoint;
  }

  /** Tries again if another process takes one of the free ports before `ssh` does. */
  async addressesOf(container: string, published: readonly number[]): Promise<readonly Address[]> {
    for (let tries = 1; ; tries += 1) {
      const ports = await freePorts(published.length);
      try {
        await this.#tunnel(container, published, ports);
        return ports.map((port) => ({ host: LOOPBACK, port }));
      } catch (cause) {
        const isPortTaken = messageOf(cause).includes('Could not request local forwarding');
        if (!isPortTaken || tries === MOST_TRIES) throw cause;
      }
    }
  }

  async #tunnel(
    container: string,
    published: readonly number[],
    ports: readonly number[],
  ): Promise<void> {
    const forwards = ports.flatMap((port, index) => [
      '-L',
      `${LOOPBACK}:${port}:${LOOPBACK}:${published[index]}`,
    ]);
    // `-S none` avoids the user's shared SSH connection, in which the forwards would outlive the
    // tunnel.
    const options = ['-S', 'none', '-o', 'ExitOnForwardFailure=yes', ...forwards];
    // The remote command prints a line once the forwards are set up, for which we wait below.
    // `docker wait` returns when the container ends, and so closes the tunnel.
    const tunnel = new SshStream(
      this.#endpoint,
      options,
      `echo ready; ${remoteDocker(this.#endpoint, `wait ${container}`)}`,
    );
    this.#open.push(tunnel);
    await namedWithin(
      TUNNEL_LIMIT,
      `a tunnel to ${container} over ${this.#endpoint.name}`,
      once(tunnel, 'data'),
    );
    tunnel.on('error', () => {}); // a broken tunnel shows as failing connections
    tunnel.keepProcessAlive(false);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const tunnel of this.#open) tunnel.destroy();
  }
}

export const isLoopbackHost = (host: string): boolean => /^(localhost|127\..*|::1)$/.test(host);

/**
 * Chooses the way to this engine's ports.
 * @param publishAddress An address of the engine's machine on which the user allows the ports to be
 *   published.
 * @throws UsageError if the engine is remote, and there is neither SSH nor such an address
 */
export const portAccessTo = (
  endpoint: EngineEndpoint,
  publishAddress: string | undefined,
): PortAccess => {
  if (publishAddress !== undefined) {
    const isEveryAddress = /^(0\.0\.0\.0|::)$/.test(publishAddress);
    const engineHost = endpoint.kind === 'socket' ? LOOPBACK : endpoint.host;
    return directAccess(publishAddress, isEveryAddress ? engineHost : publishAddress);
  }
  if (endpoint.kind === 'ssh') return new TunnelAccess(endpoint);
  if (endpoint.kind === 'socket' || isLoopbackHost(endpoint.host)) return LOOPBACK_ACCESS;
  throw new UsageError(
    `the ports of containers on ${endpoint.name} cannot be reached: they are on the loopback interface of that machine`,
    {
      hint: 'Use DOCKER_HOST=ssh://…, or publish them on an address of that machine, open to its network (--publish-address 10.0.0.5).',
    },
  );
};
