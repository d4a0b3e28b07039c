/**
 * Implements Redlock: a lock is held if a majority of independent Redis servers have set its key,
 * and some of the lease is left afterwards. `RedlockRules` has a setting for each point in which
 * known implementations differ. So the same code gives the published algorithm and the deliberately
 * broken variants.
 *
 * https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#the-redlock-algorithm
 */

import { randomBytes } from 'node:crypto';
import { Redis } from 'ioredis';
import { InfrastructureError } from '../../../model/errors.ts';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
} from '../../../model/lock.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { choiceOption, numberOption, timeOption } from '../options.ts';
import { connectCluster } from './cluster.ts';
import { counterOf, nextToken } from './quorum-counter.ts';
import { LOCK_CONNECTION, RedisNode } from './redis-node.ts';

export interface RedlockRules {
  /** The number of grants that a lock needs. Published: more than half of all nodes. */
  readonly quorum: (nodes: number) => number;
  /**
   * The nodes in use: all that are configured, or only the ones that were reachable at the start.
   * `all connected`: it starts only when it reaches each of them. `one cluster`: a Redis Cluster as the only node.
   */
  readonly nodes: 'configured' | 'reachable' | 'all connected' | 'one cluster';
  /**
   * The clock with which the lock checks that some of the lease is left once a quorum has granted
   * it. `unchecked` skips that check.
   */
  readonly validity: 'monotonic' | 'wall' | 'unchecked';
  /** On which nodes a failed attempt deletes its keys; `blindly`: without checking their owner. */
  readonly rollback: 'everywhere' | 'everywhere, blindly' | 'where granted' | 'nowhere';
  /** Whether a release checks the owner of the key. */
  readonly release: 'compared' | 'blind';
  /**
   * Whether an extension checks the owner of the key; `reacquiring`: it also sets missing keys
   * again.
   */
  readonly extension: 'compared' | 'blind' | 'reacquiring';
  /** The number of nodes that must extend the lock. Published: the same as for a grant. */
  readonly extendedBy?: number;
  /** Each grant comes with a fencing token, which the published algorithm does not have. */
  readonly isFenced?: true;
}

export const PUBLISHED_RULES: RedlockRules = {
  quorum: (nodes) => Math.floor(nodes / 2) + 1,
  nodes: 'configured',
  validity: 'monotonic',
  rollback: 'everywhere',
  release: 'compared',
  extension: 'compared',
};

/** The fixed part of the allowance for clock drift. */
const DRIFT_CONSTANT: Millis = 2;
/** How long the first look for reachable nodes waits. */
const REACHABLE_LIMIT: Millis = 2_000;
/** Without a quorum the run cannot begin, so a busy machine gets this much more time. */
const QUORUM_LIMIT: Millis = 10_000;

const OPTIONS = {
  order: choiceOption('order', ['parallel', 'sequential'], 'how the nodes are asked'),
  nodeTimeout: timeOption('nodeTimeout', 50, 'milliseconds to wait for each node'),
  driftFactor: numberOption('driftFactor', 0.01, 'share of the ttl not counted on, beside 2 ms'),
};

/** The part of the ttl that is not used, since clocks may drift. */
const driftOf = (ttl: Millis, options: LockContext['options']): Millis =>
  ttl * OPTIONS.driftFactor.read(options) + DRIFT_CONSTANT;

const connectEach = ({ servers, clock }: LockContext, timeout: Millis): RedisNode[] =>
  servers.nodes.map(
    ({ name, address }) =>
      new RedisNode(new Redis({ ...address, ...LOCK_CONNECTION }), {
        clock,
        timeout,
        currentServerName: () => name,
      }),
  );

const connectNodes = async (
  rules: RedlockRules,
  context: LockContext,
  timeout: Millis,
): Promise<RedisNode[]> => {
  const nodes =
    rules.nodes === 'one cluster'
      ? [connectCluster(context, timeout)]
      : connectEach(context, timeout);
  const reachedWithin = async (limit: Millis): Promise<RedisNode[]> => {
    const reachable = await Promise.all(nodes.map((node) => node.reachable(limit)));
    return nodes.filter((_, index) => reachable[index]);
  };
  const reached = await reachedWithin(REACHABLE_LIMIT);
  if (rules.nodes !== 'reachable') {
    // A minority may be down at the start. ioredis connects to it later.
    const quorum = rules.nodes === 'all connected' ? nodes.length : rules.quorum(nodes.length);
    if (reached.length >= quorum || (await reachedWithin(QUORUM_LIMIT)).length >= quorum) {
      return nodes;
    }
    for (const node of nodes) node.close();
    throw new InfrastructureError(
      `only ${reached.length} of ${nodes.length} nodes could be reached`,
    );
  }
  for (const node of nodes) {
    if (!reached.includes(node)) node.close();
  }
  return reached;
};

const count = (answers: readonly NodeAnswer[], said: NodeAnswer['said']): number =>
  answers.filter((answer) => answer.said === said).length;

class Redlock implements Lock {
  readonly #rules: RedlockRules;
  readonly #nodes: readonly RedisNode[];
  readonly #context: LockContext;
  readonly #sequential: boolean;
  /** The ttl without the allowance for clock drift. */
  readonly #usableTtl: Nanos;

  constructor(rules: RedlockRules, nodes: readonly RedisNode[], context: LockContext) {
    this.#rules = rules;
    this.#nodes = nodes;
    this.#context = context;
    this.#sequential = OPTIONS.order.read(context.options) === 'sequential';
    this.#usableTtl = millisToNanos(context.ttl - driftOf(context.ttl, context.options));
  }

  async acquire(key: string): Promise<Granted | Refused> {
    const { ttl } = this.#context;
    const token = randomBytes(16).toString('hex');
    const lease = this.#startLease();
    const answers = await this.#askNodes(this.#nodes, (node) => node.set(key, token, ttl));
    const grants = count(answers, 'granted');
    const needed = this.#rules.quorum(this.#nodes.length);
    const { isFenced } = this.#rules;
    // The token comes before the check of the lease. Otherwise a holder that is paused in between
    // would get a higher token than its successor.
    const fencing =
      isFenced && grants >= needed ? await nextToken(this.#nodes, key, needed) : undefined;
    const reason =
      (grants < needed && `${grants} of ${this.#nodes.length} granted, ${needed} needed`) ||
      (isFenced && !fencing && 'no majority has stored its fencing token') ||
      (lease.timeLeft() <= 0 && 'no validity left after the quorum');
    if (!reason) {
      const { start, reportedEnd } = lease;
      return {
        outcome: 'granted',
        token,
        start,
        ...reportedEnd,
        ...(fencing && { fencing }),
        answers,
      };
    }
    await this.#askNodes(this.#nodesToRollBack(answers), (node) =>
      this.#rollBack(node, key, token),
    );
    return { outcome: 'refused', reason, answers };
  }

  async release(key: string, token: string): Promise<ReleaseOrExtension> {
    // On all nodes: a SET may have been applied even if its answer was lost.
    const answers = await this.#askNodes(this.#nodes, (node) => this.#release(node, key, token));
    if (count(answers, '1') > 0) return { outcome: 'done', answers };
    const confirmationsNeeded = 1;
    return unconfirmedOutcome(answers, confirmationsNeeded, 'no longer held');
  }

  async extend(key: string, token: string): Promise<ReleaseOrExtension> {
    const { ttl } = this.#context;
    const lease = this.#startLease();
    const answers = await this.#askNodes(this.#nodes, (node) =>
      this.#extend(node, key, token, ttl),
    );
    const needed = this.#rules.extendedBy ?? this.#rules.quorum(this.#nodes.length);
    if (count(answers, '1') < needed) {
      return unconfirmedOutcome(answers, needed, 'a majority no longer has it');
    }
    // A majority extended the lock, but too late. So it is lost, whatever the other nodes did.
    if (lease.timeLeft() <= 0) {
      return { outcome: 'refused', reason: 'no validity left after the quorum', answers };
    }
    return { outcome: 'done', ...lease.reportedEnd, answers };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.#nodes) node.close();
  }

  /**
   * Starts to measure the lease, and must be called before the first query. `reportedEnd` has the
   * end of the lease for the history, if the lock measures it with the monotonic clock.
   */
  #startLease(): {
    readonly start: Nanos;
    readonly timeLeft: () => number;
    readonly reportedEnd: { readonly until?: Nanos };
  } {
    const { clock } = this.#context;
    const { validity } = this.#rules;
    const start = clock.now();
    if (validity === 'unchecked') {
      return { start, timeLeft: () => Number.POSITIVE_INFINITY, reportedEnd: {} };
    }
    if (validity === 'wall') {
      const end = clock.wall() + nanosToMillis(this.#usableTtl);
      return { start, timeLeft: () => end - clock.wall(), reportedEnd: {} };
    }
    const until = start + this.#usableTtl;
    return { start, timeLeft: () => until - clock.now(), reportedEnd: { until } };
  }

  async #askNodes(
    nodes: readonly RedisNode[],
    query: (node: RedisNode) => Promise<NodeAnswer>,
  ): Promise<NodeAnswer[]> {
    if (!this.#sequential) return Promise.all(nodes.map(query));
    const answers: NodeAnswer[] = [];
    for (const node of nodes) answers.push(await query(node));
    return answers;
  }

  #nodesToRollBack(answers: readonly NodeAnswer[]): readonly RedisNode[] {
    if (this.#rules.rollback === 'nowhere') return [];
    if (this.#rules.rollback === 'where granted') {
      return this.#nodes.filter((_, index) => answers[index]?.said === 'granted');
    }
    return this.#nodes;
  }

  #rollBack(node: RedisNode, key: string, token: string): Promise<NodeAnswer> {
    return this.#rules.rollback === 'everywhere, blindly'
      ? node.delete(key)
      : node.compareAndDelete(key, token);
  }

  #release(node: RedisNode, key: string, token: string): Promise<NodeAnswer> {
    return this.#rules.release === 'blind' ? node.delete(key) : node.compareAndDelete(key, token);
  }

  #extend(node: RedisNode, key: string, token: string, ttl: Millis): Promise<NodeAnswer> {
    if (this.#rules.extension === 'blind') return node.expire(key, ttl);
    return this.#rules.extension === 'reacquiring'
      ? node.extendOrSet(key, token, ttl)
      : node.compareAndExpire(key, token, ttl);
  }
}

/**
 * The outcome of a release or an extension that too few nodes confirmed. It is unknown only if the
 * silent nodes could have made up the `needed` number.
 */
const unconfirmedOutcome = (
  answers: readonly NodeAnswer[],
  needed: number,
  reason: string,
): ReleaseOrExtension => {
  const unanswered = count(answers, 'timeout') + count(answers, 'error');
  return unanswered > 0 && count(answers, '1') + unanswered >= needed
    ? { outcome: 'unknown', reason: `${unanswered} nodes did not answer`, answers }
    : { outcome: 'refused', reason, answers };
};

export const defineRedlock = (
  about: Pick<LockDefinition, 'name' | 'sentence' | 'broken'>,
  differences: Partial<RedlockRules> = {},
): LockDefinition => ({
  ...about,
  topologies: ['independent'],
  lease: true,
  options: OPTIONS,
  // With a shorter ttl, the allowance for drift would use up the whole lease.
  leastTtl: (options) => DRIFT_CONSTANT / (1 - OPTIONS.driftFactor.read(options)),
  keys: (resource) => [`lock:${resource}`],
  ...(differences.isFenced && { fenced: true, permanentKeys: (key) => [counterOf(key)] }),
  async connect(context) {
    const rules = { ...PUBLISHED_RULES, ...differences };
    const nodes = await connectNodes(rules, context, OPTIONS.nodeTimeout.read(context.options));
    return new Redlock(rules, nodes, context);
  },
});
