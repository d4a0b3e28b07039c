/**
 * Detects thefts. It uses only the servers' answers that the lock has reported, so it also works
 * where the test cannot watch the servers. For example, if redis-1 has granted the key to c2, and
 * then answers 1 to c1's release while c2's lease is running, c1 has deleted c2's key.
 */

import type { EventOf, Outcome } from '../model/event.ts';
import { processOf } from '../model/incarnation.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant, Theft } from './grant.ts';

/**
 * An acquire with any outcome. Even one that failed, or whose outcome is unknown, may have set its
 * key on some nodes.
 */
type Attempt = Grant | EventOf<'fail' | 'info'>;

const isGrant = (attempt: Attempt): attempt is Grant => 'thefts' in attempt;

type SharesKey = (nodeA: string, nodeB: string) => boolean;

/** When the node answered this attempt; `Infinity` if it did not. */
const answeredAt = ({ answers = [] }: Attempt, node: string, sharesKey: SharesKey): Nanos =>
  answers.find((answer) => sharesKey(answer.node, node))?.at ?? Number.POSITIVE_INFINITY;

/** Tracks who owns one key on each node. */
export class Owners {
  /** The last attempt that each node has granted. The keys come from `#slotOf`. */
  readonly #byNode = new Map<string, Attempt>();
  /** By contender: when the proxy last saw it delete the key. */
  readonly #deletions = new Map<string, Nanos>();
  readonly #isReplicatedQuorum: boolean;
  readonly #sharesKey: SharesKey;

  constructor(isReplicatedQuorum: boolean) {
    this.#isReplicatedQuorum = isReplicatedQuorum;
    this.#sharesKey = (nodeA, nodeB) => isReplicatedQuorum || nodeA === nodeB;
  }

  #primary: { readonly node: string; readonly at: Nanos } | undefined;

  /**
   * Records that the node has become the primary. If it was a primary before, its old grant may be
   * void. For example, redis-1 grants the key, redis-2 is promoted, and later redis-1 is promoted
   * again. As a replica, redis-1 has replaced its keys with those of redis-2.
   */
  promoted(node: string, at: Nanos): void {
    const previousPrimary = this.#primary;
    const owner = this.#byNode.get(this.#slotOf(node));
    const isOutdated =
      previousPrimary &&
      previousPrimary.node !== node &&
      owner &&
      answeredAt(owner, node, this.#sharesKey) < previousPrimary.at;
    if (isOutdated) this.#byNode.delete(this.#slotOf(node));
    this.#primary = { node, at };
  }

  /** The nodes of a replicated quorum share one key, and so one slot. */
  #slotOf(node: string): string {
    return this.#isReplicatedQuorum ? '' : node;
  }

  /**
   * Makes the attempt the owner on each node that granted it. Two contenders may write their lines
   * in either order, so the later answer decides.
   */
  attempted(attempt: Attempt): void {
    for (const { node, said, at } of attempt.answers ?? []) {
      if (said !== 'granted') continue;
      const previousOwner = this.#byNode.get(this.#slotOf(node));
      if (!previousOwner || answeredAt(previousOwner, node, this.#sharesKey) <= at) {
        this.#byNode.set(this.#slotOf(node), attempt);
      }
    }
  }

  changed({ what, by, at }: EventOf<'change'>): void {
    if (what === 'deleted' && by !== undefined) this.#deletions.set(by, at);
  }

  /**
   * Whether the proxy saw only other contenders delete the key during this release. For a custom
   * lock, the answer to a release only says that the key disappeared meanwhile, and not who removed
   * it.
   */
  #wasDeletedByOthers({ f, writer }: Outcome, since: Nanos): boolean {
    const deleters = [...this.#deletions].flatMap(([by, at]) => (at >= since ? by : []));
    return f === 'release' && deleters.length > 0 && !deleters.includes(processOf(writer));
  }

  /**
   * Finds stolen keys: the nodes that answered 1 to a release or extension while they had another
   * contender's key. That is certain only if the owner had the node's grant before the query was
   * sent, and if the owner's lease was running and not being released when the answer came.
   */
  stolenBy(event: Outcome, sentAt: Nanos, line: number): readonly Theft[] {
    const stolen: Theft[] = [];
    for (const { node, said, at } of event.answers ?? []) {
      const owner = this.#byNode.get(this.#slotOf(node));
      const hasTakenEffect = said === '1';
      if (!hasTakenEffect || !owner || !isGrant(owner)) continue;
      // A restarted process has a new `incarnation`, and does not own the keys of its predecessor.
      const isOwnKey = owner.contender === event.writer && owner.incarnation === event.incarnation;
      if (isOwnKey) continue;
      const grantedAt = answeredAt(owner, node, this.#sharesKey);
      const leaseEnd = leaseEndOn(node, owner, this.#sharesKey);
      const heldThroughout =
        grantedAt < sentAt &&
        leaseEnd > at &&
        (owner.releaseInvokedAt ?? Number.POSITIVE_INFINITY) > at;
      if (!heldThroughout || this.#wasDeletedByOthers(event, sentAt)) continue;
      stolen.push({ owner, node, thief: event.writer, extended: event.f === 'extend', at, line });
    }
    return stolen;
  }
}

/**
 * The end of the lease on one node. An extension counts there only if that node confirmed it. If
 * the lock reports no answers, its own confirmation counts for all nodes.
 */
const leaseEndOn = (
  node: string,
  { extensions, firstLeaseEnd }: Grant,
  sharesKey: SharesKey,
): Nanos =>
  extensions.findLast(({ confirmed, answers }) =>
    answers.length > 0
      ? answers.some((answer) => sharesKey(answer.node, node) && answer.said === '1')
      : confirmed,
  )?.end ?? firstLeaseEnd;
