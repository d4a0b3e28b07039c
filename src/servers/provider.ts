/**
 * Plays the provider of a primary and its replica, such as ElastiCache or RDS. It promotes the
 * replica, moves the server's one address there, and makes the former primary a replica. It knows a
 * product only through `Member`.
 */

import pLimit from 'p-limit';
import { pause, until } from '../model/deadline.ts';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import { clockFrom, type Millis, type Nanos, nanosToMillis, newOrigin } from '../model/time.ts';
import { moveAddress } from './address-record.ts';
import type { Node } from './cluster.ts';
import type { ReadyServers, StartContext } from './kind.ts';
import { redisOf } from './kinds/redis/server.ts';
import type { OldConnections, Succession } from './server.ts';
import { leadHostNamesTo } from './use-stack.ts';

/** What a provider can see of one node, and do to it. */
export interface Member {
  readonly node: Node;
  state(): Promise<'primary' | 'replica' | 'syncing' | 'silent'>;
  /** Resolves when it takes writes. */
  lead(): Promise<void>;
  /** It may lose its own data and restart for that. */
  follow(primary: this): Promise<void>;
  /** Writes fail, or wait until the result is disposed of. Without this, a handover may lose some. */
  pauseWrites?(): Promise<AsyncDisposable | undefined>;
  /** Not needed if `follow` closes the connections anyway. */
  closeClients?(): Promise<void>;
}

const ANSWER_LIMIT: Millis = 200;
const CATCH_UP_LIMIT: Millis = 3_000;
const LEDGER_LIMIT: Millis = 30_000;
const USUAL_PROMOTION_DELAY: Millis = 2_000;
const CHECK_INTERVAL: Millis = 200;
/** A connection that set out just before the address moved has arrived after this time. */
const STRAGGLER_TIME: Millis = 1_000;

interface ProviderOptions {
  readonly primary: Member;
  readonly replica: Member;
  /** How a report says that a member leads, and that one follows. */
  readonly proofs: { readonly leads: string; readonly follows: string };
  /**
   * Only `handOver` promotes. The former primary is left as it is until `reinstate`, unless it is
   * to be demoted under its open connections.
   */
  readonly needsOperator?: true;
}

interface ProviderSettings extends ProviderOptions {
  moveAddressTo(primary: string): Promise<void>;
}

/**
 * Whether its process is dead or frozen. Silence alone does not count, since a busy machine causes
 * that too. The ping only saves a question to the Docker engine, which is slow.
 */
const isDown = async ({ node }: Member): Promise<boolean> =>
  !(await node.server.answers(ANSWER_LIMIT)) && !(await node.runs());

/** @throws InfrastructureError if the replica lacks a write of the primary after `limit` */
export const catchUp = async (
  replica: Node,
  primary: Node,
  limit: Millis,
  signal?: AbortSignal,
) => {
  const position = (await primary.server.replication?.position()) ?? '';
  const hasAll = async () => (await replica.server.replication?.hasReached(position)) || undefined;
  await until(limit, `${replica.name} catching up`, hasAll, signal);
};

/** Puts a running primary and its replica behind one address. */
export const startProvider = async (
  options: ProviderOptions,
  context: StartContext,
): Promise<ReadyServers> => {
  const { plan, runtime, withRole, signal } = context;
  const pair = { primary: options.primary.node.name, replica: options.replica.node.name };
  const [ledger] = withRole('ledger');
  const place = plan.nodes.find(({ name }) => name === ledger?.name);
  if (!ledger || !place) throw new UsageError(`${plan.file}: a failover needs the ledger`);
  // Each kind starts its own nodes, and the ledger is a Redis.
  await ledger.server.answered(LEDGER_LIMIT, signal);
  await moveAddress(redisOf(ledger), pair.primary, pair.primary);
  const moveAddressTo = async (node: string): Promise<void> => {
    await leadHostNamesTo(node, context);
    await moveAddress(redisOf(ledger), pair.primary, node);
  };
  const provider = new Provider({ ...options, moveAddressTo });
  provider.promoteAfter(plan.settings.promoteAfter);
  const addressRecord = runtime.address(place.namespace, place.port);
  return {
    succession: provider,
    pair: { ...pair, addressRecord },
    ...(!options.needsOperator && { supervise: () => provider.supervise() }),
    lockServers: () => ({ addressRecord }),
  };
};

class Provider implements Succession {
  readonly title = 'primary';
  readonly followsProof: string;
  readonly needsOperator: boolean;
  readonly #options: ProviderSettings;
  #promoteAfter = USUAL_PROMOTION_DELAY;
  readonly #clock = clockFrom(newOrigin());
  readonly #stopped = new AbortController();
  #primary: Member;
  #replica: Member;
  /** Undefined while the primary runs. */
  #downSince: Nanos | undefined;
  /** Changes of roles run one at a time, so each must check again that it is still needed. */
  readonly #change = pLimit(1);

  constructor(options: ProviderSettings) {
    this.followsProof = options.proofs.follows;
    this.needsOperator = options.needsOperator === true;
    this.#options = options;
    this.#primary = options.primary;
    this.#replica = options.replica;
  }

  promoteAfter(time: Millis = USUAL_PROMOTION_DELAY): void {
    this.#promoteAfter = time;
  }

  /** Each check has its own loop, so that one which waits for a frozen server delays no other. */
  supervise(): Disposable {
    void this.#repeat(() => this.#replaceFailedPrimary());
    for (const member of [this.#primary, this.#replica]) {
      void this.#repeat(() => this.#restoreRole(member));
    }
    return { [Symbol.dispose]: () => this.#stopped.abort() };
  }

  async primary(): Promise<string | undefined> {
    const primary = this.#primary;
    if (await isDown(primary)) return undefined;
    return (await primary.state()) === 'primary' ? primary.node.name : undefined;
  }

  proof(primary: string): string {
    return `the address leads to ${primary}, and ${this.#options.proofs.leads}`;
  }

  async follows(node: string): Promise<boolean> {
    return node === this.#replica.node.name && (await this.#replica.state()) === 'replica';
  }

  async whyNoPromotion(): Promise<string> {
    if (await isDown(this.#replica)) return `: ${this.#replica.node.name} does not run`;
    return this.needsOperator || (await isDown(this.#primary))
      ? ''
      : `: ${this.#primary.node.name} still runs`;
  }

  /** A supervised primary loses no write, because its writes wait until the roles are swapped. */
  handOver(connections: OldConnections = 'close'): Promise<void> {
    const oldPrimary = this.#primary;
    return this.#change(async () => {
      if (oldPrimary !== this.#primary) return;
      if (await isDown(this.#replica)) {
        throw new InfrastructureError('there is no replica to promote');
      }
      const leavesOldPrimary = this.needsOperator && connections !== 'keep';
      if (leavesOldPrimary || (await isDown(oldPrimary))) return this.#promote();
      await using _ = await oldPrimary.pauseWrites?.();
      // A scenario may have cut replication in order to lose writes.
      await catchUp(this.#replica.node, oldPrimary.node, CATCH_UP_LIMIT).catch(() => {});
      await this.#promote();
      await this.#demote(oldPrimary, connections);
    });
  }

  async reinstate(): Promise<void> {
    if (this.needsOperator) await this.#change(() => this.#replica.follow(this.#primary));
  }

  /** A provider that supervises looks at the processes, so no fault of the network hides one. */
  async isIsolated(): Promise<boolean> {
    return this.needsOperator;
  }

  /** A fault may hit a server in the middle of a check. The next check then finishes the job. */
  async #repeat(check: () => Promise<void>): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      await pause(CHECK_INTERVAL, signal)
        .then(check)
        .catch(() => {});
    }
  }

  async #replaceFailedPrimary(): Promise<void> {
    const primary = this.#primary;
    if (!(await isDown(primary)) || primary !== this.#primary) {
      this.#downSince = undefined;
      return;
    }
    this.#downSince ??= this.#clock.now();
    if (nanosToMillis(this.#clock.now() - this.#downSince) < this.#promoteAfter) return;
    await this.#change(async () => {
      if (primary === this.#primary && !(await isDown(this.#replica))) await this.#promote();
    });
  }

  /** A server thaws in the role that it had, and restarts in the one that the compose file gives it. */
  async #restoreRole(member: Member): Promise<void> {
    const hasWrongRole = async (): Promise<boolean> => {
      const state = await member.state();
      return state !== 'silent' && (state === 'primary') !== (member === this.#primary);
    };
    if (!(await hasWrongRole())) return;
    await this.#change(async () => {
      if (!(await hasWrongRole())) return;
      await (member === this.#primary ? member.lead() : this.#demote(member, 'close'));
    });
  }

  async #promote(): Promise<void> {
    const promoted = this.#replica;
    await promoted.lead();
    await this.#options.moveAddressTo(promoted.node.name);
    this.#replica = this.#primary;
    this.#primary = promoted;
    this.#downSince = undefined;
  }

  async #demote(member: Member, connections: OldConnections): Promise<void> {
    await member.follow(this.#primary);
    if (connections === 'keep') return;
    pause(STRAGGLER_TIME, this.#stopped.signal)
      .then(() => (member === this.#replica ? member.closeClients?.() : undefined))
      .catch(() => {});
    await member.closeClients?.();
  }
}
