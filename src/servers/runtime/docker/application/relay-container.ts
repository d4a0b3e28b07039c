/**
 * Starts the relay of one instance, and is this machine's end of its tunnel:
 *
 *     instance -> postgres:5432, which is 127.0.1.1 -> relay -> tunnel -> the test's proxy
 *     instance <- its own port                      <- relay <- tunnel <- the test's request
 *
 * So the instance keeps the addresses of its compose file, and its network stays closed. Since the
 * relay owns the network namespace, a killed instance keeps its IP address, and restarts quickly.
 *
 * The instance cannot listen on a port that its relay uses. So a server whose port the instance may
 * need, such as DynamoDB on 8000, gets a second relay with a network namespace of its own. So does
 * each host outside the stack that the user has allowed.
 */

import { readFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Container, ContainerCreateOptions } from 'dockerode';
import { within } from '../../../../model/deadline.ts';
import { InfrastructureError } from '../../../../model/errors.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Address } from '../../../../model/topology.ts';
import type { InstanceOptions } from '../../application.ts';
import { relayScriptPath } from '../../package-root.ts';
import type { FromRelay, ToRelay } from '../../relay/messages.ts';
import { Tunnel } from '../../relay/tunnel.ts';
import { THIS_MACHINE } from '../../stack/caveats.ts';
import { hasOpenNetwork } from '../../stack/check-isolable.ts';
import { lastLineOf } from '../../stack/compose-program.ts';
import { closedNetworkOf } from '../../stack/isolate.ts';
import { hostNamesOf, type Service } from '../../stack/project.ts';
import { portOf, type Stack, type StackServer } from '../../stack/stack.ts';
import { allDroppers } from '../../vanish/dropper.ts';
import { Hop } from '../../vanish/vanished-addresses.ts';
import { call, inspect } from '../call.ts';
import { attach, followOutput } from './attach.ts';
import { nodeScriptOptions, type RelayAccess } from './engine-access.ts';

const LOCALHOST = '127.0.0.1';
const READY_LIMIT: Millis = 60_000;

/** An address in the relay's namespace, and where it leads on this machine. */
interface Forward {
  readonly inside: Address;
  readonly outside: Address;
}

/** The names of a server, and the address to which they lead in the instance. */
interface HostEntry {
  readonly hostNames: readonly string[];
  readonly host: string;
}

/**
 * Whether the instance may itself listen on the server's port. Applications keep off the port of a
 * known product, such as PostgreSQL, unless the compose file or the user says otherwise. They may
 * use any other port without saying so, for example for metrics.
 */
const mayNeedPortOf = (stack: Stack, server: StackServer, options: InstanceOptions): boolean => {
  const { ports = [] } = stack.application.find(({ name }) => name === options.role) ?? {};
  return !server.product || [...ports, options.entrance?.inside].includes(portOf(stack, server));
};

/**
 * A setting of the service as a list for the engine's API. Compose writes `extra_hosts` as
 * `name=address`, and the engine expects `name:address`.
 */
const listOf = (service: Service, key: string): string[] =>
  [service[key] ?? []].flat().map((item) => String(item).replace(/^([^:=]+)=/, '$1:'));

const containerOptionsOf = (
  engine: RelayAccess,
  name: string,
  hostConfig: ContainerCreateOptions['HostConfig'] = {},
): ContainerCreateOptions => ({
  ...nodeScriptOptions(engine, readFileSync(relayScriptPath(), 'utf8'), {
    NetworkMode: closedNetworkOf(engine.run),
    CapAdd: ['NET_BIND_SERVICE'],
    ...hostConfig,
  }),
  name: `${engine.run}-${name}-relay`,
  // The relay ends with our connection to it, even if this process is killed.
  OpenStdin: true,
  StdinOnce: true,
});

/** The relay whose namespace the instance joins has the network settings of its service. */
const namespaceOptionsOf = (
  engine: RelayAccess,
  { project }: Stack,
  { role, number }: InstanceOptions,
  hosts: readonly HostEntry[],
): ContainerCreateOptions => {
  const service = project.services[role] as Service;
  const serverHosts = hosts.flatMap(({ host, hostNames }) =>
    hostNames.map((name) => `${name}:${host}`),
  );
  const isOpen = hasOpenNetwork(service);
  // On the closed network these lead nowhere, and they would hide the lookup from the relay.
  const ownHosts = listOf(service, 'extra_hosts').filter(
    (entry) => isOpen || !entry.endsWith(':host-gateway'),
  );
  return {
    ...containerOptionsOf(engine, `${role}-${number}`, {
      ExtraHosts: [...serverHosts, ...ownHosts],
      Dns: listOf(service, 'dns'),
      // With this machine's search domains, each name would be looked up in several forms.
      DnsSearch: isOpen ? listOf(service, 'dns_search') : ['.'],
    }),
    // Workers tell each other apart by their host names, so each instance needs its own.
    Hostname: `${role}-${number}`.replaceAll('_', '-'),
    NetworkingConfig: {
      EndpointsConfig: { [closedNetworkOf(engine.run)]: { Aliases: hostNamesOf(project, role) } },
    },
  };
};

const relayError = (failure: string): InfrastructureError =>
  new InfrastructureError(`the relay of an instance has failed: ${failure}`);

export class RelayContainer implements Disposable {
  readonly container: Container;
  readonly #stream: Duplex;
  readonly #forwards: readonly Forward[];
  readonly #tunnel: Tunnel<FromRelay, ToRelay>;
  readonly #ready = Promise.withResolvers<void>();
  /** Takes the test's requests. It listens only while the instance does. */
  readonly #entrance: Server;
  /** Undefined while the instance does not run, and if it gets no requests. */
  #entrancePorts: InstanceOptions['entrance'];
  #lastConnectionId = 0;
  #onLookup: ((name: string) => void) | undefined;
  readonly #hops: readonly Hop[];
  /** Each awaits a message `switched`, and the relay sends those in order. */
  readonly #switches: ((failure?: string) => void)[] = [];

  private constructor(container: Container, stream: Duplex, forwards: readonly Forward[]) {
    this.container = container;
    this.#stream = stream;
    this.#forwards = forwards;
    this.#tunnel = new Tunnel(
      (frame) => stream.writable && stream.write(frame),
      (message) => this.#receive(message),
    );
    this.#hops = forwards.map(({ outside }, index) => {
      const vanish = () => this.#switchPort({ type: 'vanish', index, droppers: allDroppers() });
      const reappear = () => this.#switchPort({ type: 'reappear', index });
      return new Hop({ target: async () => outside, port: { vanish, reappear } });
    });
    this.#entrance = createServer({ allowHalfOpen: true }, (socket) => {
      // Both ends of the tunnel number their new connections. To avoid clashes, this end uses even
      // numbers, and the relay odd ones.
      this.#lastConnectionId += 2;
      this.#tunnel.tell({ type: 'connect', connection: this.#lastConnectionId });
      this.#tunnel.join(this.#lastConnectionId, socket);
    });
    // The test has reserved the port. If listening fails all the same, that shows as a timeout
    // while waiting for the instance.
    this.#entrance.on('error', () => {});
    this.#ready.promise.catch(() => {}); // it may reject before anybody awaits it
    let stderr = '';
    void followOutput(container, stream, (name, chunk) => {
      if (name === 'stdout') this.#tunnel.receive(chunk);
      else stderr += String(chunk);
    }).then(() => {
      this.#ready.reject(relayError(lastLineOf(stderr)));
      this[Symbol.dispose]();
    });
  }

  /**
   * Starts the relays of an instance, and returns the one whose namespace it joins.
   * @param onStart gets each relay, of which the caller must dispose
   * @throws InfrastructureError
   */
  static async startFor(
    engine: RelayAccess,
    stack: Stack,
    options: InstanceOptions,
    { signal, onStart }: { signal: AbortSignal; onStart: (relay: RelayContainer) => void },
  ): Promise<RelayContainer> {
    const { role, number, servers, sharedPorts } = options;
    const name = `the relay of ${role}-${number}`;
    const start = async (
      container: Container,
      forwards: readonly Forward[],
      onLookup?: (name: string) => void,
    ) => {
      const relay = new RelayContainer(container, await attach(container, name, true), forwards);
      onStart(relay);
      await engine.start(name, container);
      relay.#onLookup = onLookup;
      if (onLookup) relay.#tunnel.tell({ type: 'watch-lookups' });
      relay.#tunnel.tell({ type: 'listen', addresses: forwards.map(({ inside }) => inside) });
      await within(READY_LIMIT, name, relay.#ready.promise, signal);
      return relay;
    };
    const forwards: Forward[] = sharedPorts.map((port) => ({
      inside: { host: LOCALHOST, port },
      outside: { host: LOCALHOST, port },
    }));
    /** Resolves to the IP address of a further relay. */
    const startApart = async (label: string, its: readonly Forward[]): Promise<string> => {
      const settings = containerOptionsOf(engine, `${role}-${number}-${label}`);
      const container = await engine.create(`${role}-relay`, settings);
      await start(container, its);
      const { NetworkSettings } = await inspect(name, container);
      return NetworkSettings.Networks[closedNetworkOf(engine.run)]?.IPAddress ?? '';
    };
    const forwardAllowed = async ([hostName, ports]: [string, readonly number[]]) => {
      const host = THIS_MACHINE.test(hostName) ? 'localhost' : hostName;
      const its = ports.map((port) => ({
        inside: { host: '0.0.0.0', port },
        outside: { host, port },
      }));
      return { hostNames: [hostName], host: await startApart(hostName, its) };
    };
    const forwardServer = async (server: StackServer, index: number): Promise<HostEntry> => {
      const { hostNames } = server;
      const forwardFrom = (host: string): Forward => ({
        inside: { host, port: portOf(stack, server) },
        outside: servers.get(server.name) as Address,
      });
      if (!mayNeedPortOf(stack, server, options)) {
        // Each server gets a loopback address of its own, since two of them may have the same port.
        const host = `127.0.1.${index + 1}`;
        forwards.push(forwardFrom(host));
        return { hostNames, host };
      }
      return { hostNames, host: await startApart(server.name, [forwardFrom('0.0.0.0')]) };
    };
    const proxiedServers = stack.servers.filter((server) => servers.has(server.name));
    const hosts = await Promise.all([
      ...proxiedServers.map(forwardServer),
      ...[...options.allowedHosts].map(forwardAllowed),
    ]);
    const container = await engine.create(
      `${role}-relay`,
      namespaceOptionsOf(engine, stack, options, hosts),
    );
    // The user lets this role reach the outside, so it also joins the run's ordinary network.
    const isOpen = hasOpenNetwork(stack.project.services[role] as Service);
    if (isOpen) {
      await call(`connecting ${name}`, () =>
        engine.docker.getNetwork(engine.run).connect({ Container: container.id }),
      );
    }
    return start(container, forwards, isOpen ? undefined : options.onRefusedHost);
  }

  async #switchPort(message: ToRelay): Promise<void> {
    this.#tunnel.tell(message);
    const failure = await new Promise<string | undefined>((resolve) =>
      this.#switches.push(resolve),
    );
    if (failure !== undefined) throw new InfrastructureError(`in a container, ${failure}`);
  }

  #receive(message: FromRelay): void {
    switch (message.type) {
      case 'switched':
        this.#switches.shift()?.(message.failure);
        break;
      case 'looked-up':
        this.#onLookup?.(message.name);
        break;
      case 'ready':
        this.#ready.resolve();
        break;
      case 'failed':
        this.#ready.reject(relayError(message.reason));
        break;
      case 'accepted': {
        const { host, port } = (this.#forwards[message.index] as Forward).outside;
        this.#tunnel.join(message.connection, connect({ host, port, allowHalfOpen: true }));
        break;
      }
      case 'open':
        if (this.#entrancePorts && !this.#entrance.listening) {
          this.#entrance.listen(this.#entrancePorts.port, LOCALHOST);
        }
        break;
      case 'closed':
        // The instance has refused a connection, so we wait until it listens again.
        this.resetEntrance(this.#entrancePorts);
        break;
    }
  }

  /**
   * Closes the entrance, and has the relay report when the instance accepts connections, which
   * opens it again. Without `ports`, the entrance stays closed.
   */
  resetEntrance(ports: InstanceOptions['entrance']): void {
    this.#entrancePorts = ports;
    if (this.#entrance.listening) this.#entrance.close();
    if (ports) this.#tunnel.tell({ type: 'await-port', port: ports.inside });
  }

  [Symbol.dispose](): void {
    for (const hop of this.#hops) hop[Symbol.dispose]();
    for (const settle of this.#switches.splice(0)) settle();
    this.resetEntrance(undefined);
    this.#tunnel.close();
    this.#stream.destroy();
  }
}
