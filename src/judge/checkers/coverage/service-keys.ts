/**
 * Finds contention in a service from its recorded queries to the servers. A hold is contended if
 * another instance asked for its key meanwhile, and got an answer.
 *
 * For the report, it also measures how near the holds came to the end of their leases.
 */

import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';

/** A query of another instance for the key of an open hold. */
export interface RivalQuery {
  readonly hold: Hold;
  readonly at: Nanos;
}

export interface AnsweredRival extends RivalQuery {
  readonly answeredAt: Nanos;
}

/** An id that matches no query. */
const UNKNOWN_QUERY = -1;

const countKeys = (holds: readonly Hold[]): number => new Set(holds.map(({ key }) => key)).size;

export class ServiceKeys {
  readonly #run: RunState;
  /** By the id of the query. */
  readonly #rivalQueries = new Map<number, RivalQuery>();
  readonly #contendedHolds = new Set<Hold>();
  /** For each hold whose key another instance has taken over: when that instance sent the query. */
  readonly #takenAt = new WeakMap<Hold, Nanos>();

  constructor(run: RunState) {
    this.#run = run;
  }

  queried({ id, by, keys = [], at }: EventOf<'request'>): void {
    const holds = keys.flatMap((key) => this.#run.holds.open(key));
    const hold = holds.find(({ contender }) => processOf(contender) !== by);
    if (hold) this.#rivalQueries.set(id, { hold, at });
  }

  /** @returns the answered query, if it was a rival's and the hold still lasts */
  answered({
    request: queryId = UNKNOWN_QUERY,
    error,
    at,
  }: EventOf<'reply'>): AnsweredRival | undefined {
    const rival = this.#rivalQueries.get(queryId);
    if (!rival || error || rival.hold.end !== 'open') return undefined;
    this.#contendedHolds.add(rival.hold);
    return { ...rival, answeredAt: at };
  }

  /** If a rival's query created the held key, the holder had lost it. */
  changed({ what, key, request: queryId = UNKNOWN_QUERY }: EventOf<'change'>): void {
    const rival = this.#rivalQueries.get(queryId);
    // A lock that needs several servers is not granted by one of them.
    if (what !== 'created' || rival?.hold.key !== key || this.#run.servers.grantsNeeded > 1) return;
    this.#takenAt.set(rival.hold, Math.min(rival.at, this.#takenAt.get(rival.hold) ?? rival.at));
  }

  /**
   * Whether the rival was answered while the holder still had its key, and so must have been
   * refused. The end of a hold may be read late, so ask after the last line.
   */
  wasKeptOut({ hold, answeredAt }: AnsweredRival): boolean {
    return answeredAt < Math.min(hold.endAt, this.#takenAt.get(hold) ?? hold.endAt);
  }

  /** Holds during which a server answered another instance's query for their key. */
  get contended(): number {
    return this.#contendedHolds.size;
  }

  /** The figures for the report: the keys, and the longest hold that was not renewed. */
  get values(): Readonly<Record<string, number>> {
    const { begin, faults, holds } = this.#run;
    const { ttl } = begin;
    // From the grant to the exit. 0 unless the hold ended regularly, and the servers showed a lease
    // without renewals.
    const unrenewedLength = (hold: Hold): Nanos => {
      const lease = hold.end === 'exit' && !hold.abandoned ? leaseOf(hold, this.#run) : undefined;
      return lease?.renewals.length === 0 ? hold.certainAt - lease.grantedAt : 0;
    };
    // In a run with faults, the test makes holds longer, so their length says nothing about the
    // service.
    const longest =
      faults.all.length > 0
        ? 0
        : holds.all.reduce((max, hold) => Math.max(max, unrenewedLength(hold)), 0);
    return {
      keys: countKeys(holds.all),
      contendedKeys: countKeys([...this.#contendedHolds]),
      ...(ttl !== undefined &&
        longest > 0 && { longestHoldMillis: Math.round(nanosToMillis(longest)), leaseMillis: ttl }),
    };
  }
}
