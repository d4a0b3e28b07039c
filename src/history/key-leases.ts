/** Follows the leases of a service's keys by the changes that Redis reports, and finds the lease under which each hold began. */
import type { Begin, EventOf, HistoryEvent } from '../model/event.ts';
import { processOf } from '../model/life.ts';
import { type Nanos, nanos } from '../model/time.ts';
import { RECORDING_LAG } from '../model/tolerances.ts';
import type { Hold } from './grant.ts';
import { grantsNeeded } from './quorum.ts';

export interface KeyLease {
  readonly copy: string;
  readonly value: string | undefined;
  readonly grantedAt: Nanos;
  /** When it ends unless it is renewed. */
  end: Nanos;
  isRenewed: boolean;
  readonly nodes: Set<string>;
  /** How it went from too many servers. `by`: the copy whose request did it. */
  removal?: { readonly at: Nanos; readonly line: number; readonly by: string | undefined };
  /** The number of times that a server's changes had gone unreported, as of its last change. */
  blindSpots: number;
  isTaken: boolean;
}

export class KeyLeases {
  readonly #quorum: number;
  /** By node and key. */
  readonly #live = new Map<string, KeyLease>();
  /** By copy and key. */
  readonly #latest = new Map<string, KeyLease>();
  readonly #ofHolds = new WeakMap<Hold, KeyLease>();
  #blindSpots = 0;

  constructor(begin: Begin) {
    this.#quorum = grantsNeeded(begin);
  }

  /** `open`: the open holds of a key. */
  observe(event: HistoryEvent, line: number, open: (key: string) => readonly Hold[] = () => []): void {
    if (event.type === 'watch' && event.state === 'off') this.#blindSpots += 1;
    if (event.type !== 'change' || event.replicated) return;
    const { node = '', key, what, by, at, ttl } = event;
    const place = `${node} ${key}`;
    const lease = this.#live.get(place);
    if (what === 'created' && by !== undefined) this.#granted(event, by, open(key));
    else if (lease && (what === 'renewed' || (what === 'overwritten' && by === lease.copy))) {
      if (ttl !== undefined) lease.end = at + nanos(ttl);
      lease.isRenewed ||= at - lease.grantedAt > RECORDING_LAG;
      lease.blindSpots = this.#blindSpots;
    } else if (lease && what !== 'created') {
      this.#live.delete(place);
      lease.nodes.delete(node);
      if (lease.nodes.size < this.#quorum) lease.removal ??= { at, line, by: what === 'expired' ? undefined : by };
      if (what === 'overwritten' && by !== undefined) this.#granted(event, by, open(key));
    }
  }

  #granted({ node = '', key, value, at, ttl }: EventOf<'change'>, copy: string, holds: readonly Hold[]): void {
    const earlier = this.latest(copy, key);
    const end = ttl === undefined ? Number.POSITIVE_INFINITY : at + nanos(ttl);
    const isFurtherVote = this.#quorum > 1 && earlier && !earlier.removal && earlier.value === value && !earlier.nodes.has(node);
    const lease: KeyLease = isFurtherVote
      ? earlier
      : { copy, value, grantedAt: at, end, isRenewed: false, nodes: new Set(), blindSpots: this.#blindSpots, isTaken: false };
    lease.nodes.add(node);
    this.#live.set(`${node} ${key}`, lease);
    this.#latest.set(`${copy} ${key}`, lease);
    const hold = holds.findLast(({ contender, enterAt }) => processOf(contender) === copy && at - enterAt < RECORDING_LAG);
    const bound = hold && this.of(hold);
    if (hold && !lease.isTaken && (!bound || Math.min(bound.end, bound.removal?.at ?? bound.end) <= hold.enterAt)) this.#bind(hold, lease);
  }

  opened(hold: Hold): void {
    const lease = this.latest(processOf(hold.contender), hold.key);
    if (!lease || lease.isTaken) return;
    // A lease that its copy has released is this hold's only if it was granted just now.
    if (lease.removal?.by !== lease.copy || hold.enterAt - lease.grantedAt < RECORDING_LAG) this.#bind(hold, lease);
  }

  #bind(hold: Hold, lease: KeyLease): void {
    lease.isTaken = true;
    this.#ofHolds.set(hold, lease);
  }

  latest(copy: string, key: string): KeyLease | undefined {
    return this.#latest.get(`${copy} ${key}`);
  }

  /** Undefined if no grant was seen for the hold. */
  of(hold: Hold): KeyLease | undefined {
    return this.#ofHolds.get(hold);
  }

  /** Whether a renewal may have gone unreported. */
  mayBeRenewed(lease: KeyLease): boolean {
    return lease.blindSpots !== this.#blindSpots && !lease.removal;
  }
}
