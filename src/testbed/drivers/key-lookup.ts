/**
 * Reads the key of the user's lock from the servers, to learn who holds it and for how long. The
 * user's code often reports only that it has the lock. For example, if three of five Redis servers
 * have the value `abc` with 900, 800 and 100 ms left, then a lock that needs three servers is held
 * by `abc` for 100 ms more.
 */

import type { OpenServer } from '../../model/custom-lock.ts';
import { within } from '../../model/deadline.ts';
import { FOR_EVER } from '../../model/event.ts';
import type { ObservedKey } from '../../model/stored/conductor-lines.ts';
import type { NodeAnswer } from '../../model/stored/contender-lines.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import { roleDefinition } from '../../model/topology.ts';
import { kindOf } from '../../servers/kinds.ts';
import type { Server } from '../../servers/server.ts';

interface ConnectedServer extends OpenServer {
  readonly server: Server;
}

/**
 * The key on one server: its `value` and its milliseconds left (`pttl`), `null` if it is absent, or
 * an `error`. A `bystander` cannot grant this lock: it is a replica, or belongs to another shard.
 */
type KeyOnNode = ObservedKey | 'bystander';

interface NodeState {
  readonly name: string;
  readonly state: KeyOnNode;
  readonly at: Nanos;
}

/** One value of the key, and the lease that belongs to it. */
export interface HeldKey {
  readonly token: string;
  /**
   * What each server presumably answered to the acquire. A server that has this value counts as
   * having granted it.
   */
  readonly inferredAnswers: readonly NodeAnswer[];
  /** Fewer servers have it than a lock needs. */
  readonly isMinority: boolean;
  /**
   * The lease runs at least until `until`, and at most until `latestEnd`. `Infinity`: it has no
   * end.
   */
  readonly until: Nanos;
  readonly latestEnd: Nanos;
}

export interface LookupResult {
  /**
   * One entry for each value. The value on most servers comes first, and the later end breaks a
   * tie.
   */
  readonly held: readonly HeldKey[];
  /** Every server answered. A silent one may have another value. */
  readonly complete: boolean;
  /** When the lookup began. */
  readonly from: Nanos;
}

export interface KeyLookupOptions {
  /** How many servers must have the key. */
  readonly quorum: number;
  /** How long each server may take to answer. */
  readonly limit: Millis;
  /** Servers round the rest of a lease down to a multiple of this, such as 1000 ms on etcd. */
  readonly leaseStep: Millis;
  /** Keys last as long as a session, whose end no server reports. */
  readonly sessions: boolean;
  /**
   * Set for a lock that keeps its lease in the key's value, and uses the key's ttl only to clean
   * up.
   */
  readonly ignoresTtl?: boolean;
  readonly clock: Clock;
}

export class KeyLookup implements AsyncDisposable {
  readonly #servers: readonly ConnectedServer[];
  readonly #options: KeyLookupOptions;

  constructor(servers: readonly OpenServer[], options: KeyLookupOptions) {
    this.#servers = servers.map((node) => ({
      ...node,
      server: kindOf(node.role).connect(node.name, node.endpoint),
    }));
    this.#options = options;
  }

  /**
   * Waits until all servers answer, or the limit is over. A silent server is no error, and only
   * makes later lookups incomplete.
   */
  async connected(limit: Millis): Promise<void> {
    await Promise.all(this.#servers.map(({ server }) => server.answered(limit).catch(() => {})));
  }

  async find(key: string): Promise<LookupResult> {
    const { clock, quorum, leaseStep, sessions, ignoresTtl } = this.#options;
    const from = clock.now();
    const nodes = (await this.#nodeStates(key)).filter(({ state }) => state !== 'bystander');
    const values = new Set(nodes.flatMap(({ state }) => (hasValue(state) ? [state.value] : [])));
    const held = [...values].map((token): HeldKey & { readonly count: number } => {
      const keysWithValue = nodes.flatMap(({ state }) =>
        hasValue(state) && state.value === token ? [state] : [],
      );
      const leases = keysWithValue.flatMap(({ pttl }) => {
        // The server reports no time to live. A session's key then counts as endless, and any other
        // is skipped.
        if (pttl === undefined) return sessions ? [Number.POSITIVE_INFINITY] : [];
        return [pttl === FOR_EVER || ignoresTtl ? Number.POSITIVE_INFINITY : pttl];
      });
      // The lock is held for as long as a quorum of servers has the key: with a quorum of 3, for
      // the third longest time. If fewer servers report a time, the shortest counts.
      const leaseLeft = millisToNanos(
        leases.toSorted((one, other) => other - one)[Math.min(quorum, leases.length) - 1] ?? 0,
      );
      const inferredAnswers = nodes.map(({ name, state, at }) => answerOf(name, state, token, at));
      // The servers were read between `from` and now, and have rounded down. That gives the two
      // bounds.
      const latestEnd =
        leases.length === 0
          ? Number.POSITIVE_INFINITY
          : clock.now() + leaseLeft + millisToNanos(leaseStep);
      return {
        token,
        inferredAnswers,
        isMinority: keysWithValue.length < quorum,
        until: from + leaseLeft,
        latestEnd,
        count: keysWithValue.length,
      };
    });
    return {
      held: held.toSorted((one, other) => other.count - one.count || other.until - one.until),
      complete: nodes.length > 0 && nodes.every(({ state }) => state === null || hasValue(state)),
      from,
    };
  }

  /**
   * What the servers answer a contender that finds the lock taken. A server without the key refuses
   * nobody.
   */
  async refusals(key: string): Promise<readonly NodeAnswer[]> {
    return (await this.#nodeStates(key)).flatMap(({ name, state, at }) => {
      if (state === null || state === 'bystander') return [];
      return [{ node: name, said: 'error' in state ? 'timeout' : 'refused', at } as const];
    });
  }

  #nodeStates(key: string): Promise<readonly NodeState[]> {
    return Promise.all(
      this.#servers.map(async (server) => ({
        name: server.name,
        state: await this.#stateOn(server, key),
        at: this.#options.clock.now(),
      })),
    );
  }

  async #stateOn({ name, role, server }: ConnectedServer, key: string): Promise<KeyOnNode> {
    const read = async (): Promise<KeyOnNode> => {
      const observed = server.observe(key);
      // Only a server that can be either primary or replica is asked which it is now.
      const follows = roleDefinition(role).canLead ? server.follows?.() : false;
      // Both queries are sent at once. A replica's answer about the key does not matter, and
      // neither does its error.
      const [isReplica] = await Promise.all([follows, observed.catch(() => null)]);
      return isReplica ? 'bystander' : observed;
    };
    return within(this.#options.limit, name, read()).catch((error: unknown) =>
      /\bMOVED \d/.test(String(error)) ? 'bystander' : { error: String(error) },
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#servers.map(({ server }) => server[Symbol.asyncDispose]()));
  }
}

const hasValue = (state: KeyOnNode): state is { readonly value: string; readonly pttl?: Millis } =>
  state !== null && state !== 'bystander' && 'value' in state;

const answerOf = (node: string, state: KeyOnNode, value: string, at: Nanos): NodeAnswer => {
  if (state !== null && !hasValue(state)) return { node, said: 'timeout', at };
  return { node, said: state?.value === value ? 'granted' : 'refused', at };
};
