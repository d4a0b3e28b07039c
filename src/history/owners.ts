/**
 * Finds contenders that removed or extended another's key, from the nodes' answers alone. So it
 * also works where nothing watches the servers.
 */
import type { EventOf, Outcome } from '../model/event.ts';
import { processOf } from '../model/life.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant, Theft } from './grant.ts';

/** An acquire attempt. One that failed may still have set its key on the nodes that granted it. */
type Attempt = Grant | EventOf<'fail' | 'info'>;

const isGrant = (attempt: Attempt): attempt is Grant => 'thefts' in attempt;

/** Whether two nodes share one key, as all nodes of a replicated quorum do. */
type SharesKey = (one: string, other: string) => boolean;

const answeredAt = ({ answers = [] }: Attempt, node: string, sharesKey: SharesKey): Nanos =>
  answers.find((answer) => sharesKey(answer.node, node))?.at ?? Number.POSITIVE_INFINITY;

export class Owners {
  readonly #byNode = new Map<string, Attempt>();
  /** By contender: when the tap last saw it delete the key. */
  readonly #deletions = new Map<string, Nanos>();
  readonly #isReplicatedQuorum: boolean;
  readonly #sharesKey: SharesKey;

  constructor(isReplicatedQuorum: boolean) {
    this.#isReplicatedQuorum = isReplicatedQuorum;
    this.#sharesKey = (one, other) => isReplicatedQuorum || one === other;
  }

  /** The primary, and when it became one. */
  #promoted: { readonly node: string; readonly at: Nanos } | undefined;

  /**
   * While another server was the primary, this one had its keys from there. So what it had granted
   * before is over.
   */
  promoted(node: string, at: Nanos): void {
    const since = this.#promoted;
    const before = this.#byNode.get(this.#slotOf(node));
    if (
      since &&
      since.node !== node &&
      before &&
      answeredAt(before, node, this.#sharesKey) < since.at
    ) {
      this.#byNode.delete(this.#slotOf(node));
    }
    this.#promoted = { node, at };
  }

  #slotOf(node: string): string {
    return this.#isReplicatedQuorum ? '' : node;
  }

  /**
   * Two contenders may write their lines in either order, so the later answer decides who owns the
   * key.
   */
  attempted(attempt: Attempt): void {
    for (const { node, said, at } of attempt.answers ?? []) {
      if (said !== 'granted') continue;
      const before = this.#byNode.get(this.#slotOf(node));
      if (!before || answeredAt(before, node, this.#sharesKey) <= at) {
        this.#byNode.set(this.#slotOf(node), attempt);
      }
    }
  }

  changed({ what, by, at }: EventOf<'change'>): void {
    if (what === 'deleted' && by !== undefined) this.#deletions.set(by, at);
  }

  /**
   * The answer to a custom lock's release only says that the key went meanwhile. The tap may have
   * seen another contender delete it.
   */
  #wasDeletedByOthers({ f, writer }: Outcome, since: Nanos): boolean {
    const deleters = [...this.#deletions].flatMap(([by, at]) => (at >= since ? by : []));
    return f === 'release' && deleters.length > 0 && !deleters.includes(processOf(writer));
  }

  /**
   * Finds stolen keys: the nodes that answered 1 to a release or extension while they had another
   * contender's key. That is certain only if the owner had the node's grant before the request was
   * sent, and if the owner's lease was running and not being released when the answer came.
   */
  stolenBy(event: Outcome, sentAt: Nanos, line: number): readonly Theft[] {
    const stolen: Theft[] = [];
    for (const { node, said, at } of event.answers ?? []) {
      const owner = this.#byNode.get(this.#slotOf(node));
      if (
        said !== '1' ||
        !owner ||
        !isGrant(owner) ||
        (owner.contender === event.writer && owner.incarnation === event.incarnation)
      ) {
        continue;
      }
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

/** An extension counts only on the nodes that confirmed it. */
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
