/**
 * Plays the provider of a managed Redis, such as ElastiCache. It promotes the replica when the
 * primary is dead or frozen, moves the address there, and makes a returning primary a replica.
 */

import pLimit from 'p-limit';
import { pause } from '../../../../model/deadline.ts';
import { InfrastructureError } from '../../../../model/errors.ts';
import {
  clockFrom,
  type Millis,
  type Nanos,
  nanosToMillis,
  newOrigin,
} from '../../../../model/time.ts';
import type { OldConnections, Succession } from '../../../server.ts';
import type { Member } from './member.ts';

const USUAL_PROMOTION_DELAY: Millis = 2_000;
const CHECK_INTERVAL: Millis = 200;
/** A connection that set out just before the address moved has arrived after this time. */
const STRAGGLER_TIME: Millis = 1_000;

interface ProviderOptions {
  readonly primary: Member;
  readonly replica: Member;
  /** Lets new connections reach this server. */
  readonly moveAddress: (primary: string) => Promise<void>;
  /** How long the primary must be down before the replica is promoted. */
  readonly promoteAfter: Millis | undefined;
}

export class Provider implements Succession {
  readonly title = 'primary';
  readonly followsProof = 'its ROLE is slave, and it is in sync';
  readonly #moveAddress: ProviderOptions['moveAddress'];
  #promoteAfter = USUAL_PROMOTION_DELAY;
  readonly #clock = clockFrom(newOrigin());
  readonly #stopped = new AbortController();
  #primary: Member;
  #replica: Member;
  /** Undefined while the primary runs. */
  #downSince: Nanos | undefined;
  /** Changes of roles run one at a time, so each must check again that it is still needed. */
  readonly #change = pLimit(1);

  constructor({ primary, replica, moveAddress, promoteAfter }: ProviderOptions) {
    this.#primary = primary;
    this.#replica = replica;
    this.#moveAddress = moveAddress;
    this.promoteAfter(promoteAfter);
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
    if (await primary.isDown()) return undefined;
    return (await primary.state()) === 'primary' ? primary.name : undefined;
  }

  proof(primary: string): string {
    return `the address leads to ${primary}, and its ROLE is master`;
  }

  async follows(node: string): Promise<boolean> {
    return node === this.#replica.name && (await this.#replica.state()) === 'replica';
  }

  async whyNoPromotion(): Promise<string> {
    if (await this.#replica.isDown()) return `: ${this.#replica.name} does not run`;
    return (await this.#primary.isDown()) ? '' : `: ${this.#primary.name} still runs`;
  }

  /** A running primary loses no write, because its writes wait until the roles are swapped. */
  handOver(connections: OldConnections = 'close'): Promise<void> {
    const oldPrimary = this.#primary;
    return this.#change(async () => {
      if (oldPrimary !== this.#primary) return;
      if (await this.#replica.isDown()) {
        throw new InfrastructureError('there is no replica to promote');
      }
      if (await oldPrimary.isDown()) return this.#promote();
      await using _ = await oldPrimary.pauseWrites();
      await this.#replica.catchUpWith(oldPrimary);
      await this.#promote();
      await this.#demote(oldPrimary, connections);
    });
  }

  /** The provider looks at the processes, so no fault of the network hides a server from it. */
  async isIsolated(): Promise<boolean> {
    return false;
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
    if (!(await primary.isDown()) || primary !== this.#primary) {
      this.#downSince = undefined;
      return;
    }
    this.#downSince ??= this.#clock.now();
    if (nanosToMillis(this.#clock.now() - this.#downSince) < this.#promoteAfter) return;
    await this.#change(async () => {
      if (primary === this.#primary && !(await this.#replica.isDown())) await this.#promote();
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
    await this.#moveAddress(promoted.name);
    this.#replica = this.#primary;
    this.#primary = promoted;
    this.#downSince = undefined;
  }

  async #demote(member: Member, connections: OldConnections): Promise<void> {
    await member.follow(this.#primary);
    if (connections === 'keep') return;
    pause(STRAGGLER_TIME, this.#stopped.signal)
      .then(() => (member === this.#replica ? member.closeClients() : undefined))
      .catch(() => {});
    await member.closeClients();
  }
}
