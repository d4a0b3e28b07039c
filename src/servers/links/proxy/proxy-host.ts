/**
 * The proxy of one run, inside the proxy's thread. `ProxyHost` owns the listeners, the connections,
 * the watches and the traps. The main thread calls its methods through a message port, and
 * `messages.ts` documents them.
 */

import type { Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import type { ClientTraffic } from '../../../model/client-traffic.ts';
import { isBlockingRead } from '../../../model/conversation.ts';
import { within } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import { type Clock, clockFrom, type Millis } from '../../../model/time.ts';
import type { Address, NodeRole } from '../../../model/topology.ts';
import type {
  ConnectionChange,
  ConnectionState,
  Poller,
  ServerError,
  TrapSpec,
} from '../../../model/trap.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import type { LinkState } from '../links.ts';
import type { TlsSign } from '../tls-watch.ts';
import { Answers } from './answers.ts';
import type { CommandSign } from './command-sign.ts';
import { Listener } from './listener.ts';
import { LockKeys } from './lock-keys.ts';
import type { FromProxy, ProxyCall, ProxyCalls, ProxyPlan, Route } from './messages.ts';
import type { KeyWatch, KindProxy, OpenKindProxy, ProxiedServer, Query } from './protocol.ts';
import { ProxiedConnection } from './proxied-connection.ts';
import { ProxyLog } from './proxy-log.ts';
import { Traps } from './traps.ts';
import { workProtocol } from './work-protocol.ts';

/** A run goes on without a watch that is not attached by then. */
const ATTACH_LIMIT: Millis = 5_000;
const CATCH_UP_LIMIT: Millis = 500;

export type KindProxies = Readonly<Partial<Record<NodeRole, OpenKindProxy>>>;

class ProxyHost implements ProxyCalls {
  readonly #kinds: KindProxies;
  readonly #post: (message: FromProxy) => void;
  readonly #listeners: (Route & { readonly listener: Listener })[] = [];
  readonly #connections = new Set<ProxiedConnection>();
  /**
   * For each link that is down, the connections that have begun since, and wait to be connected.
   */
  readonly #dialing = new Map<string, ProxiedConnection[]>();
  readonly #traps = new Traps(this.#connections);
  /** By node. */
  readonly #silencedPollers = new Map<string, readonly Poller[]>();
  readonly #watches: KeyWatch[] = [];
  readonly #lastIds = { connection: 0, query: 0 };
  readonly #bytesSentOnClosedConnections = new Map<string, number>();
  /** The signs of TLS and of commands that the main thread has already got, as JSON. */
  readonly #postedSigns = new Set<string>();
  #servers: readonly ProxiedServer[] = [];
  #answers: Answers | undefined;
  #log: ProxyLog | undefined;
  #clock: Clock | undefined;

  constructor(kinds: KindProxies, post: (message: FromProxy) => void) {
    this.#kinds = kinds;
    this.#post = post;
  }

  async open(plan: ProxyPlan): Promise<readonly Address[]> {
    const clock = clockFrom(plan.origin);
    const log = new ProxyLog({
      file: plan.history,
      clock,
      keys: plan.keys,
      mostBytes: plan.mostBytes,
      onWrite: () => this.#post({ type: 'wrote' }),
      onFailure: (error) => this.#post({ type: 'failed', error: messageOf(error) }),
    });
    this.#log = log;
    this.#clock = clock;
    this.#servers = plan.servers;
    if (plan.keys.mode === 'data') this.#answers = new Answers();
    const protocols = this.#openKinds(plan, log, clock);
    for (const route of plan.routes) {
      const protocol = route.isEncrypted ? undefined : protocols.get(route.node);
      await this.#listen(route, protocol);
    }
    await within(
      ATTACH_LIMIT,
      'the watches',
      Promise.all(this.#watches.map(({ attached }) => attached)),
    ).catch(() => {});
    return this.#listeners.map(({ listener }) => listener.address);
  }

  proxyWork(by: string, server: Address, call: string | undefined): Promise<Address> {
    // This link exists only as a name. The calls bypass Toxiproxy, so no network fault reaches
    // them.
    const link = `${by}>${WORK_NODE}`;
    return this.#listen(
      { by, node: WORK_NODE, link, linkAddress: server, host: server.host, isEncrypted: false },
      (connection) => workProtocol(connection, call),
    );
  }

  async #listen(route: Route, protocol: KindProxy['protocol']): Promise<Address> {
    const log = this.#log;
    const clock = this.#clock;
    if (!log || !clock) throw new Error('it has not been opened');
    const listener = await Listener.open(route.host, (client) =>
      this.#accept(client, route, { protocol, log, clock }),
    );
    this.#listeners.push({ ...route, listener });
    return listener.address;
  }

  /**
   * Sets up each kind of server once, which starts its watch.
   * @returns the protocol of each server that has one, by the server's name
   */
  #openKinds(
    { servers: allServers, keys }: ProxyPlan,
    log: ProxyLog,
    clock: Clock,
  ): ReadonlyMap<string, KindProxy['protocol']> {
    const protocols = new Map<string, KindProxy['protocol']>();
    // A Redis primary and its replicas, for example, share one function to open their kind.
    const openers = new Set(allServers.flatMap(({ role }) => this.#kinds[role] ?? []));
    for (const open of openers) {
      const servers = allServers.filter(({ role }) => this.#kinds[role] === open);
      const kind = open({
        servers,
        keys: new LockKeys(keys),
        clock,
        onCommandSign: (sign: CommandSign) => this.#postOnce({ type: 'command', sign }),
        write: (line) => log.add(line),
      });
      if (kind.watch) this.#watches.push(kind.watch);
      for (const { name } of servers) protocols.set(name, kind.protocol?.bind(kind));
    }
    return protocols;
  }

  #accept(
    client: Socket,
    route: Route,
    shared: { protocol: KindProxy['protocol']; log: ProxyLog; clock: Clock },
  ): void {
    this.#lastIds.connection += 1;
    const connection = new ProxiedConnection({
      ...shared,
      name: { by: route.by, node: route.node, connection: this.#lastIds.connection },
      client,
      link: route.linkAddress,
      newId: () => ++this.#lastIds.query,
      answers: this.#answers,
      traps: this.#traps,
      goesSilentAt: (query) => this.#isSilencedFetch(route, query),
      onTlsSign: (sign) => this.#onTlsSign(connection, sign),
      onGone: () => {
        this.#connections.delete(connection);
        this.#bytesSentOnClosedConnections.set(
          route.by,
          (this.#bytesSentOnClosedConnections.get(route.by) ?? 0) + connection.bytesSent,
        );
      },
    });
    this.#connections.add(connection);
    const dialing = this.#dialing.get(route.link); // defined only while the link is down
    const isCutOffByFault = this.#traps.closes(route);
    if (isCutOffByFault) connection.close();
    else if (dialing) dialing.push(connection);
    else connection.connect();
  }

  #postOnce(message: FromProxy): void {
    const text = JSON.stringify(message);
    if (!this.#postedSigns.has(text)) this.#post(message);
    this.#postedSigns.add(text);
  }

  #onTlsSign(connection: ProxiedConnection, sign: TlsSign): void {
    const { node } = connection.name;
    this.#postOnce({ type: 'tls', node, sign });
    const server = this.#servers.find(({ name }) => name === node);
    const beginsWithHandshake = sign === 'hello';
    if (beginsWithHandshake && server?.ignoresHandshakes) connection.close();
  }

  /**
   * Makes new connections behave as on a real network. TCP repeats its handshake, so a connection
   * that begins while the link is down is established afterwards, if its client still waits. A link
   * that is `closed`, unlike one that is `down`, refuses connections.
   */
  async switchLink(name: string, state: LinkState): Promise<void> {
    const dialing = this.#dialing.get(name) ?? [];
    if (state === 'down') this.#dialing.set(name, dialing);
    else this.#dialing.delete(name);
    if (state === 'up') {
      for (const connection of dialing) connection.connect();
    }
    if (state === 'closed') {
      for (const connection of dialing) connection.close();
    }
    for (const { listener } of this.#listeners.filter(({ link }) => link === name)) {
      if (state === 'closed') listener.refuse();
      else await listener.accept();
    }
  }

  async switchConnections(
    nodes: readonly string[],
    state: ConnectionState,
  ): Promise<ConnectionChange> {
    if (state === 'open') for (const node of nodes) this.#silencedPollers.delete(node);
    const listeners = this.#listeners.flatMap(({ node, listener }) =>
      nodes.includes(node) ? listener : [],
    );
    for (const listener of listeners) await this.#switchListener(listener, state);
    const connections = [...this.#connections].filter(
      ({ name, isSilent }) => nodes.includes(name.node) && (state !== 'open' || isSilent),
    );
    for (const connection of connections) {
      if (state === 'silent' || state === 'vanished') connection.silence();
      else connection.close();
    }
    return { count: connections.length, addresses: listeners.map(({ address }) => address) };
  }

  async #switchListener(listener: Listener, state: ConnectionState): Promise<void> {
    const connectionOf = (client: Socket) => [...this.#connections].find((one) => one.isOf(client));
    if (state === 'closed') listener.refuse();
    if (state === 'vanished') {
      listener.packets.vanish({
        onLostData: (client, byteCount) => connectionOf(client)?.recordLostQuery(byteCount),
        onGivenUp: (client) => connectionOf(client)?.recordLostClose(),
      });
    }
    if (state === 'open') {
      listener.packets.reappear();
      await listener.accept();
    }
  }

  /** A worker may rest between two blocking reads, or send the next one on a new connection. */
  #isSilencedFetch({ node, by }: { node: string; by: string }, query: Query): boolean {
    const pollers = this.#silencedPollers.get(node);
    if (!pollers) return false;
    return (
      isBlockingRead(query) ||
      pollers.some(({ instance, polls }) => instance === by && polls.includes(query.shape))
    );
  }

  async silenceJobFetches(nodes: readonly string[], pollers: readonly Poller[]): Promise<number> {
    for (const node of nodes) this.#silencedPollers.set(node, pollers);
    const hasUnknownPolls = (by: string): boolean =>
      pollers.some(({ instance, polls }) => instance === by && polls.length === 0);
    const connections = [...this.#connections].filter(
      ({ name, awaitsJobs }) =>
        nodes.includes(name.node) && (awaitsJobs || hasUnknownPolls(name.by)),
    );
    for (const connection of connections) connection.silence();
    return connections.length;
  }

  async watchKeys(keys: readonly string[]): Promise<void> {
    await within(
      ATTACH_LIMIT,
      'the watches',
      Promise.all(this.#watches.map((watch) => watch.add?.(keys))),
    ).catch(() => {});
  }

  /**
   * Waits briefly until the watches have reported all changes so far, and writes them to the
   * history.
   */
  async catchUp(): Promise<void> {
    await within(
      CATCH_UP_LIMIT,
      'the last changes',
      Promise.all(this.#watches.map((watch) => watch.caughtUp?.())),
    ).catch(() => {});
    this.#log?.flush();
  }

  renewSizeLimit(): void {
    this.#log?.renewSizeLimit();
  }

  trafficOf(contender: string): ClientTraffic {
    const ownConnections = [...this.#connections].filter(({ name }) => name.by === contender);
    return {
      openConnections: ownConnections.filter(({ hasClient }) => hasClient).length,
      sent: ownConnections.reduce(
        (sum, { bytesSent }) => sum + bytesSent,
        this.#bytesSentOnClosedConnections.get(contender) ?? 0,
      ),
    };
  }

  setTrap(trap: number, spec: TrapSpec): void {
    this.#traps.set(trap, spec, (query) => {
      // The query must be in the history before anything that a fault does about it.
      this.#log?.flush();
      this.#post({ type: 'sprung', trap, query });
    });
  }

  closeTrap(trap: number): void {
    this.#traps.close(trap);
  }

  failTrap(trap: number, error: ServerError): void {
    this.#traps.fail(trap, error);
  }

  rejectTrap(trap: number, message: string): void {
    this.#traps.reject(trap, message);
  }

  liftTrap(trap: number): void {
    this.#traps.lift(trap);
  }

  async close(): Promise<number> {
    for (const { listener } of this.#listeners.splice(0)) listener.close();
    await this.catchUp();
    const lineCount = this.#log?.close() ?? 0;
    for (const watch of this.#watches.splice(0)) watch.close();
    for (const connection of this.#connections) connection.close();
    this.#traps.liftAll();
    return lineCount;
  }
}

/** Serves one run until its port closes. */
export const hostProxy = (port: MessagePort, kinds: KindProxies): void => {
  const post = (message: FromProxy): void => port.postMessage(message);
  const host = new ProxyHost(kinds, post);
  port.on('message', async ({ id, method, parameters }: ProxyCall) => {
    try {
      post({ type: 'answer', id, value: await Reflect.apply(host[method], host, parameters) });
    } catch (error) {
      post({ type: 'answer', id, error: messageOf(error) });
    }
  });
  port.once('close', () => void host.close());
};
