/**
 * The main thread's handle on the proxy of one run. The proxy works in a thread of its own, so that
 * a busy main thread delays no traffic. This class only sends calls to that thread, where
 * `proxy-host.ts` runs them.
 */

import type { MessagePort } from 'node:worker_threads';
import type { ClientTraffic } from '../../../model/client-traffic.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import {
  type Address,
  type Endpoint,
  type LockServers,
  mapReplicatedData,
} from '../../../model/topology.ts';
import type {
  ConnectionChange,
  ConnectionState,
  Poller,
  ProxyControl,
  Trap,
  TrappedQuery,
  TrapSpec,
} from '../../../model/trap.ts';
import type { Refusal } from '../../refusing-forwarder.ts';
import type { ClientLink, LinkState } from '../links.ts';
import type { TlsSign, TlsSigns } from '../tls-watch.ts';
import type { CommandSign } from './command-sign.ts';
import type { FromProxy, ProxyCall, ProxyCalls, ProxyPlan, Route } from './messages.ts';

export interface ProxyOptions extends Omit<ProxyPlan, 'routes'> {
  readonly contenders: readonly string[];
  readonly links: readonly ClientLink[];
  /**
   * Makes the proxy listen on 127.0.0.1. By default it listens on the host of each link if that is
   * a loopback address. A program that takes only the port, and assumes localhost, then reaches no
   * server.
   */
  readonly onLocalhost?: boolean | undefined;
  /** Called with the state of all its addresses when a link changes, and once at the start. */
  readonly onRefusals?: ((refusals: readonly Refusal[]) => void) | undefined;
  /** Called once for each different sign. */
  readonly onCommandSign?: ((sign: CommandSign) => void) | undefined;
  /** Called soon after the proxy has written lines to the history. */
  readonly onWrite: () => void;
  /** Called if it cannot write, or its thread has ended. */
  readonly onFailure: (error: InfrastructureError) => void;
}

const LOCALHOST = '127.0.0.1';

/** One route for each contender and server. A contender without own links uses the shared ones. */
const routesOf = ({ contenders, links, servers, onLocalhost }: ProxyOptions): Route[] =>
  contenders.flatMap((by) => {
    // A shared link has the word `contenders` as its `from`.
    const from = links.some((link) => link.from === by) ? by : 'contenders';
    return links
      .filter((link) => link.from === from && servers.some(({ name }) => name === link.to))
      .map(({ name, to, address: { host, port, tls } }) => ({
        by,
        node: to,
        link: name,
        linkAddress: { host, port },
        host: host.startsWith('127.') && !onLocalhost ? host : LOCALHOST,
        isEncrypted: tls !== undefined,
      }));
  });

export class QueryProxy implements ProxyControl, AsyncDisposable {
  readonly #port: MessagePort;
  readonly #onRefusals: ProxyOptions['onRefusals'];
  readonly #linkStates = new Map<string, LinkState>();
  readonly #closedNodes = new Set<string>();
  readonly #routes: readonly Route[];
  /** The callbacks of the calls that await their answer, by id. */
  readonly #calls = new Map<
    number,
    (answer: { readonly value?: unknown; readonly error?: string }) => void
  >();
  /** For each trap that has not sprung, the function that resolves its `sprung` promise. */
  readonly #unsprung = new Map<number, (query: TrappedQuery | undefined) => void>();
  readonly #tlsSigns = new Map<string, ReadonlySet<TlsSign>>();
  /** The proxy's address for each of `#routes`. */
  #addresses: readonly Address[] = [];
  #lastId = 0;
  /** Set once `close` has been called. */
  #closed: Promise<number> | undefined;
  /** Whether the port to the thread has closed, on purpose or not. */
  #hasEnded = false;

  private constructor(port: MessagePort, options: ProxyOptions) {
    this.#port = port;
    this.#routes = routesOf(options);
    this.#onRefusals = options.onRefusals;
    port.on('message', (message: FromProxy) => {
      if (message.type === 'answer') this.#calls.get(message.id)?.(message);
      else if (message.type === 'sprung') this.#resolveSprung(message.trap, message.query);
      else if (message.type === 'tls') this.#addTlsSign(message.node, message.sign);
      else if (message.type === 'command') options.onCommandSign?.(message.sign);
      else if (message.type === 'failed') options.onFailure(new InfrastructureError(message.error));
      else if (!this.#closed) options.onWrite(); // the message is `wrote`
    });
    port.once('close', () => {
      this.#hasEnded = true;
      for (const answer of this.#calls.values()) answer({ error: 'its thread has ended' });
      for (const trap of this.#unsprung.keys()) this.#resolveSprung(trap, undefined);
      if (!this.#closed) {
        options.onFailure(new InfrastructureError('the proxy: its thread has ended'));
      }
    });
  }

  /**
   * `port` leads to a `hostProxy`. Resolves when the proxy listens and watches.
   * @throws InfrastructureError
   */
  static async open(port: MessagePort, options: ProxyOptions): Promise<QueryProxy> {
    const proxy = new QueryProxy(port, options);
    const { history, origin, keys, servers, mostBytes } = options;
    try {
      proxy.#addresses = await proxy.#call('open', {
        history,
        origin,
        keys,
        servers,
        mostBytes,
        routes: proxy.#routes,
      });
    } catch (error) {
      await proxy[Symbol.asyncDispose]();
      throw error;
    }
    // The proxy must know when a fault takes a link down, to keep new connections waiting or refuse
    // them.
    for (const link of options.links) {
      link.onSwitch?.(async (state) => {
        await proxy.#callIfOpen('switchLink', link.name, state);
        proxy.#linkStates.set(link.name, state);
        proxy.#reportRefusals();
      });
    }
    proxy.#reportRefusals();
    return proxy;
  }

  #reportRefusals(): void {
    this.#onRefusals?.(
      this.#routes.map(({ link, node }, index) => ({
        address: this.#addresses[index] as Address,
        isRefused: this.#linkStates.get(link) === 'closed' || this.#closedNodes.has(node),
      })),
    );
  }

  #call<Method extends keyof ProxyCalls>(
    method: Method,
    ...parameters: Parameters<ProxyCalls[Method]>
  ): Promise<Awaited<ReturnType<ProxyCalls[Method]>>> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      if (this.#hasEnded) return reject(new InfrastructureError('the proxy: its thread has ended'));
      this.#calls.set(id, ({ value, error }) => {
        this.#calls.delete(id);
        if (error === undefined) resolve(value as Awaited<ReturnType<ProxyCalls[Method]>>);
        else reject(new InfrastructureError(`the proxy: ${error}`));
      });
      this.#port.postMessage({ id, method, parameters } satisfies ProxyCall);
    });
  }

  /**
   * Like `#call`, but does nothing once the proxy is closed, when there is nothing left to act on.
   */
  async #callIfOpen<Method extends keyof ProxyCalls>(
    method: Method,
    ...parameters: Parameters<ProxyCalls[Method]>
  ): Promise<void> {
    if (!this.#closed) await this.#call(method, ...parameters);
  }

  /** `query` is undefined if the trap has ended without catching one. */
  #resolveSprung(trap: number, query: TrappedQuery | undefined): void {
    this.#unsprung.get(trap)?.(query);
    this.#unsprung.delete(trap);
  }

  #addTlsSign(node: string, sign: TlsSign): void {
    this.#tlsSigns.set(node, new Set(this.#tlsSigns.get(node)).add(sign));
  }

  /** What all connections so far have shown of TLS. It can still be read after `close`. */
  get tlsSigns(): TlsSigns {
    return this.#tlsSigns;
  }

  /**
   * Replaces the addresses of a contender's links in `servers` by those of the proxy, so that the
   * contender's traffic is recorded.
   */
  proxied(contender: string, servers: LockServers): LockServers {
    const proxyOf = (address: Endpoint): Endpoint => {
      const isItsRoute = ({ by, linkAddress: { host, port } }: Route) =>
        by === contender && host === address.host && port === address.port;
      // Without a route, the index is -1, and nothing overrides the address.
      return { ...address, ...this.#addresses[this.#routes.findIndex(isItsRoute)] };
    };
    return {
      ...servers,
      nodes: servers.nodes.map(({ name, address }) => ({
        name,
        address: proxyOf(address),
        unproxied: address,
      })),
      sentinels: servers.sentinels.map(proxyOf),
      unproxiedSentinels: servers.sentinels,
      ...(servers.data && { data: proxyOf(servers.data) }),
      ...mapReplicatedData(servers, (data) => this.proxied(contender, data)),
      // Some servers announce addresses to their clients, as Sentinel does. These two fields say
      // where the client must connect instead.
      natMap: Object.fromEntries(
        Object.entries(servers.natMap).map(([announced, address]) => [announced, proxyOf(address)]),
      ),
      announced: (servers.announced ?? []).map((announced) => ({
        ...announced,
        link: proxyOf(announced.link),
      })),
    };
  }

  /** Puts the proxy in front of a contender's work address, and returns the address to call. */
  proxyWork(contender: string, server: Address, call: string | undefined): Promise<Address> {
    return this.#call('proxyWork', contender, server, call);
  }

  switchConnections(nodes: readonly string[], state: ConnectionState): Promise<ConnectionChange> {
    for (const node of nodes) {
      if (state === 'closed') this.#closedNodes.add(node);
      if (state === 'open') this.#closedNodes.delete(node);
    }
    this.#reportRefusals();
    return this.#call('switchConnections', nodes, state);
  }

  silenceJobFetches(nodes: readonly string[], pollers: readonly Poller[]): Promise<number> {
    return this.#call('silenceJobFetches', nodes, pollers);
  }

  watchKeys(keys: readonly string[]): Promise<void> {
    return this.#callIfOpen('watchKeys', keys);
  }

  catchUp(): Promise<void> {
    return this.#callIfOpen('catchUp');
  }

  renewSizeLimit(): Promise<void> {
    return this.#callIfOpen('renewSizeLimit');
  }

  async trafficOf(contender: string): Promise<ClientTraffic> {
    return this.#closed ? { openConnections: 0, sent: 0 } : this.#call('trafficOf', contender);
  }

  async setTrap(spec: TrapSpec): Promise<Trap> {
    const trap = ++this.#lastId;
    const sprung = new Promise<TrappedQuery | undefined>((resolve) =>
      this.#unsprung.set(trap, resolve),
    );
    await this.#call('setTrap', trap, spec);
    return {
      sprung,
      close: () => this.#callIfOpen('closeTrap', trap),
      fail: (error) => this.#callIfOpen('failTrap', trap, error),
      reject: (message) => this.#callIfOpen('rejectTrap', trap, message),
      lift: () =>
        this.#callIfOpen('liftTrap', trap).finally(() => this.#resolveSprung(trap, undefined)),
    };
  }

  /**
   * Closes the proxy's connections. It writes nothing after that.
   * @returns the number of lines that it has written
   */
  close(): Promise<number> {
    this.#closed ??= this.#call('close').finally(() => this.#port.close());
    return this.#closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close().catch(() => {}); // `onFailure` has reported it
  }
}
