/**
 * Creates and controls links, each of which is what Toxiproxy calls a proxy. Several faults may act
 * on one link at once, and each removes only its own toxic.
 */

import type {
  ICreateToxicBody,
  Proxy as ToxiproxyProxy,
  Toxic as ToxiproxyToxic,
} from 'toxiproxy-node-client';
import { until } from '../../model/deadline.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { isContenderName } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { Address, Endpoint } from '../../model/topology.ts';
import {
  CONTROL_PORT,
  type ForwardPlan,
  type LinkPlan,
  type NamespacePlan,
} from '../runtime/plan.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { addBuffer, isBuffer } from './buffer-toxic.ts';
import {
  closesLate,
  type Direction,
  isDown,
  isOutageToxicName,
  type ListedToxic,
  Outage,
} from './outage.ts';
import { answerTo, toxiproxyAt } from './toxiproxy.ts';

/**
 * How long the removal of a toxic may take. Toxiproxy first delivers the data that the toxic held,
 * and waits five seconds for a receiver that has left.
 */
const REMOVAL_LIMIT: Millis = 12_000;
const START_LIMIT: Millis = 10_000;

export type { Direction } from './outage.ts';

/**
 * The types and attributes are Toxiproxy's: times in milliseconds, rates in KB/s. `outage` is our
 * own: the link is down in that direction. `outage` and `slow_close` work on contenders' links
 * only.
 */
export type Toxic = { readonly name: string; readonly direction: Direction } & (
  | { readonly type: 'outage' }
  | { readonly type: 'timeout'; readonly attributes: { readonly timeout: Millis } }
  | {
      readonly type: 'latency';
      readonly attributes: { readonly latency: Millis; readonly jitter: Millis };
    }
  | { readonly type: 'bandwidth'; readonly attributes: { readonly rate: number } }
  | { readonly type: 'slow_close'; readonly attributes: { readonly delay: Millis } }
  | { readonly type: 'reset_peer'; readonly attributes: { readonly timeout: Millis } }
);

/** What we read of Toxiproxy's answer. */
interface ToxiproxyState {
  readonly enabled: boolean;
  readonly toxics: readonly ListedToxic[];
}

/**
 * These two types are not added to Toxiproxy one by one. Each contenders' link has a fixed set of
 * toxics for them, which the class `Outage` switches on and off.
 */
type OutageToxic = Extract<Toxic, { readonly type: 'outage' | 'slow_close' }>;
const isOutageToxic = (toxic: Toxic): toxic is OutageToxic =>
  toxic.type === 'outage' || toxic.type === 'slow_close';

/**
 * What happens to a new connection: a link that is `down` does not answer it, and a `closed` link
 * refuses it.
 */
export type LinkState = 'up' | 'down' | 'closed';

/** The way from contenders to a server. It is a `Link`, unless it is direct. */
export type ClientLink = Pick<Link, 'name' | 'from' | 'to' | 'address'> &
  Partial<Pick<Link, 'onSwitch'>>;

const NO_DELAY = { latency: 0, jitter: 0 };

export class Link {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  /** True if it leads from one contender or from all to a server, and not from server to server. */
  readonly ofContenders: boolean;
  /**
   * The address for clients on this machine. Only contenders' links are meant to be reached from
   * here.
   */
  readonly address: Endpoint;
  readonly #toxiproxyLink: ToxiproxyProxy;
  /** The toxics that faults currently want on this link, by name. */
  readonly #wanted = new Map<string, Toxic>();
  /**
   * The toxics that exist in Toxiproxy, by name. A `latency` is never deleted, but set to 0 ms and
   * reused. To delete it, Toxiproxy would wait five seconds for each piece of data whose receiver
   * has left, and answer no request about the link meanwhile.
   */
  readonly #inToxiproxy = new Map<string, ToxiproxyToxic<unknown>>();
  readonly #outage: Outage;
  readonly #switchListeners: ((state: LinkState) => Promise<void>)[] = [];
  #isEnabled = true;
  #refusesWhileDead = false;
  #isServerDead = false;
  #upstream: string;

  constructor(plan: LinkPlan, address: Address, toxiproxyLink: ToxiproxyProxy) {
    this.name = plan.name;
    this.from = plan.from;
    this.to = plan.to;
    this.ofContenders = plan.from === 'contenders' || isContenderName(plan.from);
    this.address = { ...address, ...plan.access };
    this.#toxiproxyLink = toxiproxyLink;
    this.#upstream = plan.upstream;
    this.#outage = new Outage(toxiproxyLink);
  }

  /**
   * Installs the fixed toxics that `outage` and `slow_close` need. start-cluster.ts calls it once,
   * before the first connection.
   */
  async prepareOutages(): Promise<void> {
    if (this.ofContenders) await this.#outage.install();
  }

  /**
   * Puts a toxic into effect. If another fault uses its name already, a number is appended.
   * @returns the name to pass to `remove`
   */
  async add(toxic: Toxic): Promise<string> {
    if (isOutageToxic(toxic)) {
      const name = this.#unusedName(toxic.name);
      this.#wanted.set(name, toxic);
      await this.#updateOutage();
      return name;
    }
    const { type, direction: stream, attributes } = toxic;
    // Reuse a latency that an earlier fault has left at 0 ms (see `#inToxiproxy`).
    const idle = [...this.#inToxiproxy.values()].find(
      (placed) => this.#isIdle(placed) && placed.type === type && placed.stream === stream,
    );
    const name = idle?.name ?? this.#unusedName(toxic.name);
    this.#wanted.set(name, toxic);
    // A toxicity of 1 applies the toxic to all connections.
    const body = { name, type, stream, toxicity: 1, attributes };
    if (type === 'latency') {
      const latency = idle ?? (await this.#placeIdleLatency(body));
      await answerTo(`changing ${type} on ${this.name}`, latency.update(body));
    } else {
      await this.#place(body);
    }
    return name;
  }

  async #place(body: ICreateToxicBody<unknown>): Promise<ToxiproxyToxic<unknown>> {
    const placed = await answerTo(
      `adding ${body.type} to ${this.name}`,
      this.#toxiproxyLink.addToxic(body),
    );
    this.#inToxiproxy.set(body.name, placed);
    return placed;
  }

  /**
   * Adds a latency of 0 ms, and behind it a toxic that only buffers. Without that buffer, an update
   * of the latency can deadlock Toxiproxy. The buffer must be added before the latency holds data.
   */
  async #placeIdleLatency(body: ICreateToxicBody<unknown>): Promise<ToxiproxyToxic<unknown>> {
    const placed = await this.#place({ ...body, attributes: NO_DELAY });
    await addBuffer(this.#toxiproxyLink, body.stream);
    return placed;
  }

  #unusedName(preferred: string): string {
    let name = preferred;
    for (let number = 2; this.#wanted.has(name) || this.#inToxiproxy.has(name); number += 1) {
      name = `${preferred}-${number}`;
    }
    return name;
  }

  /** Whether a toxic exists in Toxiproxy although no fault wants it: a latency of 0 ms. */
  #isIdle({ name }: Pick<ListedToxic, 'name'>): boolean {
    return this.#inToxiproxy.has(name) && !this.#wanted.has(name);
  }

  /** Applies all wanted outages. A direction is down as long as at least one fault requires it. */
  async #updateOutage(): Promise<void> {
    const combinedEffect = (stream: Direction) => {
      const toxics = [...this.#wanted.values()].filter(({ direction }) => direction === stream);
      const closeDelay = toxics.reduce(
        (sum, toxic) => sum + (toxic.type === 'slow_close' ? toxic.attributes.delay : 0),
        0,
      );
      return { down: toxics.some(({ type }) => type === 'outage'), closeDelay };
    };
    // Listeners hear of an outage before it begins, and of its end only after it has ended.
    if (this.#wantedState !== 'up') await this.#notifyListeners();
    await this.#outage.change(() => ({
      upstream: combinedEffect('upstream'),
      downstream: combinedEffect('downstream'),
    }));
    if (this.#wantedState === 'up') await this.#notifyListeners();
  }

  /** Ends a toxic. Removing a `timeout` closes the connections that it affected. */
  async remove(name: string): Promise<void> {
    const toxic = this.#wanted.get(name);
    if (!toxic) return;
    if (isOutageToxic(toxic)) {
      this.#wanted.delete(name);
      await this.#updateOutage().catch((cause: unknown) => {
        this.#wanted.set(name, toxic);
        throw cause;
      });
      return;
    }
    const placed = this.#inToxiproxy.get(name);
    if (placed) await this.#deactivate(placed);
    this.#wanted.delete(name);
  }

  async #deactivate(toxic: ToxiproxyToxic<unknown>): Promise<void> {
    const { name, type } = toxic;
    const isKeptIdle = type === 'latency';
    const removal = isKeptIdle
      ? answerTo(
          `changing latency on ${this.name}`,
          toxic.update({ ...toxic.toJson(), attributes: NO_DELAY }),
        )
      : answerTo(`healing ${this.name}`, toxic.remove(), REMOVAL_LIMIT);
    try {
      await removal;
      if (isKeptIdle) return;
    } catch (cause) {
      // The toxic may be gone despite the error: the removal took longer than we waited, or another
      // process removed it.
      if ((await this.toxics()).includes(name)) throw cause;
    }
    this.#inToxiproxy.delete(name);
  }

  /** The names of the toxics that are in effect, as Toxiproxy reports them. */
  async toxics(): Promise<string[]> {
    const { toxics } = await this.#fetchState();
    // An outage has no toxic under its own name, so the state of the fixed toxics answers for it.
    const isInEffect = ({ type, direction }: OutageToxic): boolean =>
      (type === 'outage' ? isDown : closesLate)(direction, toxics);
    const outageNames = [...this.#wanted]
      .filter(([, toxic]) => isOutageToxic(toxic) && isInEffect(toxic))
      .map(([name]) => name);
    // Leave out the toxics that are no fault's own: the fixed ones, buffers and idle latencies.
    const ordinary = toxics.filter(
      (toxic) => !isOutageToxicName(toxic) && !isBuffer(toxic) && !this.#isIdle(toxic),
    );
    return [...ordinary.map(({ name }) => name), ...outageNames];
  }

  /** Whether it refuses connections, as Toxiproxy reports it. */
  async isClosed(): Promise<boolean> {
    return !(await this.#fetchState()).enabled;
  }

  /**
   * Reads the link's state from Toxiproxy's API, because the client package's `Proxy` omits the
   * toxics.
   */
  async #fetchState(): Promise<ToxiproxyState> {
    const { data } = await answerTo(
      `looking at ${this.name}`,
      this.#toxiproxyLink.api.get<ToxiproxyState>(this.#toxiproxyLink.getPath()),
    );
    return data;
  }

  /** Closes all connections, and refuses new ones. */
  disable(): Promise<void> {
    return this.#updateEnabledAndUpstream('closing', false);
  }

  enable(): Promise<void> {
    return this.#updateEnabledAndUpstream('opening', true);
  }

  /** Points the link to another server address. That closes its connections. */
  leadTo({ host, port }: Address): Promise<void> {
    this.#upstream = `${host}:${port}`;
    return this.#updateEnabledAndUpstream('redirecting', true);
  }

  /** `listener` is awaited before the link goes down or closes, and after it has come back. */
  onSwitch(listener: (state: LinkState) => Promise<void>): void {
    this.#switchListeners.push(listener);
  }

  /**
   * From now on the link counts as `closed` while its server is dead. Toxiproxy itself would accept
   * a connection and then close it, whereas a real host refuses it.
   */
  refuseWhileDead(): void {
    this.#refusesWhileDead = true;
  }

  async setServerState(state: 'dead' | 'alive'): Promise<void> {
    if (!this.#refusesWhileDead) return;
    this.#isServerDead = state === 'dead';
    await this.#notifyListeners();
  }

  get #wantedState(): LinkState {
    if (!this.#isEnabled || this.#isServerDead) return 'closed';
    return [...this.#wanted.values()].some(({ type }) => type === 'outage') ? 'down' : 'up';
  }

  async #notifyListeners(): Promise<void> {
    await Promise.all(this.#switchListeners.map((listener) => listener(this.#wantedState)));
  }

  async #updateEnabledAndUpstream(action: string, enabled: boolean): Promise<void> {
    this.#isEnabled = enabled;
    if (!enabled) await this.#notifyListeners();
    const { listen } = this.#toxiproxyLink;
    const upstream = this.#upstream;
    await answerTo(
      `${action} ${this.name}`,
      this.#toxiproxyLink.update({ enabled, listen, upstream }),
    );
    if (enabled) await this.#notifyListeners();
  }
}

/** Reads Toxiproxy's version from its answer, which is JSON since 2.6, and plain text before. */
const versionIn = (answer: string): string =>
  /"version":\s*"([^"]+)"/.exec(answer)?.[1] ?? answer.trim();

/** The links of one network namespace, and its Toxiproxy. */
export interface NamespaceLinks {
  readonly links: readonly Link[];
  readonly version: string;
  /**
   * @throws InfrastructureError if Toxiproxy does not answer, or was restarted and has lost its
   *   links
   */
  check(limit: Millis): Promise<void>;
  /** Does nothing if this namespace has no forward of that name. */
  redirectForward(name: string, upstream: string): Promise<void>;
}

/** Waits until the Toxiproxy of a network namespace answers, and creates its links. */
export const openLinks = async (
  runtime: Runtime,
  namespace: NamespacePlan,
  signal: AbortSignal,
): Promise<NamespaceLinks> => {
  const toxiproxy = toxiproxyAt(runtime.address(namespace.name, CONTROL_PORT));
  const version = await until(
    START_LIMIT,
    `toxiproxy of ${namespace.name}`,
    () => answerTo('its version', toxiproxy.getVersion()).catch(() => undefined),
    signal,
  );
  signal.throwIfAborted();
  const listen = runtime.listenAddress(namespace.name);
  // Forwards carry our own admin links through Toxiproxy. No fault acts on them, so they get no
  // `Link`.
  const bodies = [...namespace.links, ...(namespace.forwards ?? [])].map(
    ({ name, port, upstream, startsClosed }: ForwardPlan) => ({
      name,
      listen: `${listen}:${port}`,
      upstream,
      enabled: !startsClosed,
    }),
  );
  // The client package cannot read Toxiproxy's answer to an empty list.
  const toxiproxyLinks =
    bodies.length === 0
      ? {}
      : await answerTo(`creating the links of ${namespace.name}`, toxiproxy.populate(bodies));
  const links = namespace.links.map(
    (plan) =>
      new Link(
        plan,
        runtime.address(namespace.name, plan.port),
        toxiproxyLinks[plan.name] as ToxiproxyProxy,
      ),
  );
  const check = async (limit: Millis): Promise<void> => {
    const found = await answerTo(
      `listing the links of ${namespace.name}`,
      toxiproxy.getAll(),
      limit,
    );
    if (links.some(({ name }) => !(name in found))) {
      throw new InfrastructureError(
        `toxiproxy of ${namespace.name}: it was restarted, and has lost its links`,
      );
    }
  };
  const redirectForward = async (name: string, upstream: string): Promise<void> => {
    const forward = toxiproxyLinks[name];
    if (!forward) return;
    const settings = { enabled: true, listen: forward.listen, upstream };
    await answerTo(`redirecting ${name}`, forward.update(settings));
  };
  return { links, version: versionIn(version), check, redirectForward };
};
