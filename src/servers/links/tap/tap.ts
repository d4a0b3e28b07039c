/**
 * The tap of one run, as the conductor sees it. The tap stands between each contender and its
 * links, records what passes, and holds the nemesis' traps. It works in a thread of its own, so
 * that a busy conductor delays no traffic.
 */

import type { MessagePort } from 'node:worker_threads';
import type { ClientTraffic } from '../../../model/client-traffic.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Address, Endpoint, LockServers } from '../../../model/topology.ts';
import type { TapControl, Trap, TrappedRequest, TrapSpec } from '../../../model/trap.ts';
import type { Link } from '../links.ts';
import type { FromTap, Route, TapCall, TapCalls, TapPlan } from './messages.ts';

export type TappedLink = Pick<Link, 'name' | 'from' | 'to' | 'address' | 'onSwitch'>;

export interface TapOptions extends Omit<TapPlan, 'routes'> {
  readonly contenders: readonly string[];
  readonly links: readonly TappedLink[];
  /**
   * It listens on 127.0.0.1. Default: on the host of each link, so that a program that ignores the
   * host reaches no server.
   */
  readonly onLocalhost?: boolean | undefined;
  /** Called soon after it has written lines. */
  readonly onWrite: () => void;
  /** Called if it cannot write, or its thread has ended. */
  readonly onFailure: (error: InfrastructureError) => void;
}

const LOCALHOST = '127.0.0.1';

const routesOf = ({ contenders, links, servers, onLocalhost }: TapOptions): Route[] =>
  contenders.flatMap((by) => {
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

export class Tap implements TapControl, AsyncDisposable {
  readonly #port: MessagePort;
  readonly #routes: readonly Route[];
  readonly #calls = new Map<
    number,
    (answer: { readonly value?: unknown; readonly error?: string }) => void
  >();
  readonly #unsprung = new Map<number, (request: TrappedRequest | undefined) => void>();
  #addresses: readonly Address[] = [];
  #lastId = 0;
  #closed: Promise<number> | undefined;
  #hasEnded = false;

  private constructor(port: MessagePort, options: TapOptions) {
    this.#port = port;
    this.#routes = routesOf(options);
    port.on('message', (message: FromTap) => {
      if (message.type === 'answer') this.#calls.get(message.id)?.(message);
      else if (message.type === 'sprung') this.#settle(message.trap, message.request);
      else if (message.type === 'failed') options.onFailure(new InfrastructureError(message.error));
      else if (!this.#closed) options.onWrite();
    });
    port.once('close', () => {
      this.#hasEnded = true;
      for (const answer of this.#calls.values()) answer({ error: 'its thread has ended' });
      for (const trap of this.#unsprung.keys()) this.#settle(trap, undefined);
      if (!this.#closed) {
        options.onFailure(new InfrastructureError('the tap: its thread has ended'));
      }
    });
  }

  /**
   * `port` leads to a `hostTap`. Resolves when the tap listens and watches.
   * @throws InfrastructureError
   */
  static async open(port: MessagePort, options: TapOptions): Promise<Tap> {
    const tap = new Tap(port, options);
    const { history, origin, keys, servers, mostBytes } = options;
    try {
      tap.#addresses = await tap.#call('open', {
        history,
        origin,
        keys,
        servers,
        mostBytes,
        routes: tap.#routes,
      });
    } catch (error) {
      await tap[Symbol.asyncDispose]();
      throw error;
    }
    for (const link of options.links) {
      link.onSwitch((state) => tap.#order('switchLink', link.name, state));
    }
    return tap;
  }

  #call<Method extends keyof TapCalls>(
    method: Method,
    ...parameters: Parameters<TapCalls[Method]>
  ): Promise<Awaited<ReturnType<TapCalls[Method]>>> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      if (this.#hasEnded) return reject(new InfrastructureError('the tap: its thread has ended'));
      this.#calls.set(id, ({ value, error }) => {
        this.#calls.delete(id);
        if (error === undefined) resolve(value as Awaited<ReturnType<TapCalls[Method]>>);
        else reject(new InfrastructureError(`the tap: ${error}`));
      });
      this.#port.postMessage({ id, method, parameters } satisfies TapCall);
    });
  }

  /** A closed tap has nothing left to switch or lift. */
  async #order<Method extends keyof TapCalls>(
    method: Method,
    ...parameters: Parameters<TapCalls[Method]>
  ): Promise<void> {
    if (!this.#closed) await this.#call(method, ...parameters);
  }

  #settle(trap: number, request: TrappedRequest | undefined): void {
    this.#unsprung.get(trap)?.(request);
    this.#unsprung.delete(trap);
  }

  /**
   * The same servers, reached through the tap. `servers` has the addresses of this contender's
   * links.
   */
  tapped(contender: string, servers: LockServers): LockServers {
    const tapOf = (address: Endpoint): Endpoint => {
      const isIt = ({ by, linkAddress: { host, port } }: Route) =>
        by === contender && host === address.host && port === address.port;
      return { ...address, ...this.#addresses[this.#routes.findIndex(isIt)] };
    };
    return {
      ...servers,
      nodes: servers.nodes.map(({ name, address }) => ({
        name,
        address: tapOf(address),
        untapped: address,
      })),
      ...(servers.data && { data: tapOf(servers.data) }),
      natMap: Object.fromEntries(
        Object.entries(servers.natMap).map(([announced, address]) => [announced, tapOf(address)]),
      ),
      announced: (servers.announced ?? []).map((announced) => ({
        ...announced,
        link: tapOf(announced.link),
      })),
    };
  }

  watchKeys(keys: readonly string[]): Promise<void> {
    return this.#order('watchKeys', keys);
  }

  catchUp(): Promise<void> {
    return this.#order('catchUp');
  }

  async trafficOf(contender: string): Promise<ClientTraffic> {
    return this.#closed ? { openConnections: 0, sent: 0 } : this.#call('trafficOf', contender);
  }

  async setTrap(spec: TrapSpec): Promise<Trap> {
    const trap = ++this.#lastId;
    const sprung = new Promise<TrappedRequest | undefined>((resolve) =>
      this.#unsprung.set(trap, resolve),
    );
    await this.#call('setTrap', trap, spec);
    return {
      sprung,
      close: () => this.#order('closeTrap', trap),
      fail: (error) => this.#order('failTrap', trap, error),
      lift: () => this.#order('liftTrap', trap).finally(() => this.#settle(trap, undefined)),
    };
  }

  /**
   * Closes its connections. It writes nothing after that.
   * @returns the number of its lines
   */
  close(): Promise<number> {
    this.#closed ??= this.#call('close').finally(() => this.#port.close());
    return this.#closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close().catch(() => {}); // `onFailure` has reported it
  }
}
