/**
 * Follows the operations that a lock reports, and so the lease of each grant: when it began, how
 * far its extensions reach, and when it was released. turns.ts gives each grant to its turn.
 */

import type { EventOf, HistoryEvent, Outcome } from '../model/event.ts';
import { endedIncarnation, incarnationOf } from '../model/incarnation.ts';
import { type Millis, millisToNanos, type Nanos } from '../model/time.ts';
import { CLOCK_ERROR } from '../model/tolerances.ts';
import {
  type Grant,
  isPausedBy,
  type LeaseExtension,
  possibleLeaseEnd,
  replyTimesOf,
} from './grant.ts';
import type { Hold } from './hold.ts';
import { type KeyReading, keysWith } from './key-readings.ts';
import {
  type EndedOperation,
  type InvokedOperation,
  PendingOperations,
} from './pending-operations.ts';
import { type Moment, NEVER } from './time-span.ts';

/** What is known about one process of a contender. A restart begins a new state. */
interface ContenderState {
  readonly pending: PendingOperations;
  readonly gaps: EventOf<'gap'>[];
  /** Its grants, the latest last. */
  readonly grants: Grant[];
  /** By key. */
  readonly latestGrants: Map<string, Grant>;
  lastRead?: EndedOperation<EventOf<'ok'>>;
}

/** A write of the protected data. */
export interface DataWrite extends InvokedOperation {
  /** The last successful read of its writer. */
  readonly read: EndedOperation<EventOf<'ok'>> | undefined;
  /** A write whose outcome was unknown may still get an answer. */
  readonly outcomes: EndedOperation[];
}

const newState = (): ContenderState => ({
  pending: new PendingOperations(),
  gaps: [],
  grants: [],
  latestGrants: new Map(),
});

/** The items that end at or after `moment`. `items` must be sorted by their ends. */
const endingAfter = <T>(items: readonly T[], moment: Nanos, endOf: (item: T) => Nanos): T[] =>
  items.slice(items.findLastIndex((item) => endOf(item) < moment) + 1);

export class Grants {
  /** In the order of their `ok` lines. */
  readonly all: Grant[] = [];
  /** In the order of their outcomes. A turn has several if its lock goes on trying. */
  readonly acquires: EndedOperation[] = [];
  /** The successful reads of the protected data. */
  readonly reads: EndedOperation<EventOf<'ok'>>[] = [];
  /** By value, since each write has its own. */
  readonly writes = new Map<string, DataWrite>();
  /** How many reads and writes of the protected data have failed. */
  rejections = 0;
  /** If the last line was an outcome: the operation that it ended. */
  endedOperation: InvokedOperation | undefined;
  /**
   * The line from which on the lock is known to store its tokens: the first reading in which a key
   * had the token of its grant as its value.
   */
  storesTokensSince = NEVER;
  /** Two contenders were granted the same value of one key. */
  sharesTokens = false;
  /** Undefined if grants do not expire. */
  readonly #ttl: Millis | undefined;
  readonly #contenders = new Map<string, ContenderState>();
  readonly #latestByKey = new Map<string, Grant>();
  /** By key and token: its latest grant. */
  readonly #tokens = new Map<string, Map<string, Grant>>();

  constructor(ttl: Millis | undefined) {
    this.#ttl = ttl;
  }

  /** The latest grant of this key to the writer of the line. */
  latestOf(event: Outcome | EventOf<'enter'>): Grant | undefined {
    return this.#contenders.get(incarnationOf(event))?.latestGrants.get(event.key);
  }

  /** The latest grant of this value of the key. */
  withToken(key: string, value: string): Grant | undefined {
    return this.#tokens.get(key)?.get(value);
  }

  /** The operations that have no outcome, as of the last line. */
  get unanswered(): InvokedOperation[] {
    return [...this.#contenders.values()].flatMap(({ pending }) => pending.all);
  }

  /** Adds a renewal that was seen on the servers, unless the lock has reported it already. */
  renewed(
    grant: Grant,
    renewal: Required<Pick<LeaseExtension, 'sentAt' | 'answeredAt' | 'end'>>,
  ): void {
    const end = Math.min(renewal.end, this.#leaseEndFrom(renewal.sentAt));
    const isAlreadyKnown = end <= possibleLeaseEnd(grant, NEVER) + CLOCK_ERROR;
    if (isAlreadyKnown) return;
    grant.extensions.push({ ...renewal, end, confirmed: true, answers: [] });
    grant.leaseEnd = Math.min(end, grant.releaseConfirmedAt);
  }

  /** @returns the grant that this line reports, if any */
  see(event: HistoryEvent, line: number): Grant | undefined {
    this.endedOperation = undefined;
    switch (event.type) {
      case 'invoke':
        this.#invoke(this.#stateOf(event), event, line);
        break;
      case 'ok':
      case 'fail':
      case 'info':
        return this.#outcome(this.#stateOf(event), event, line);
      case 'gap':
        // A pause of the program itself does not delay its contender, which talks to the servers.
        if (!event.program) this.#gap(this.#stateOf(event), event);
        break;
      case 'death':
        this.#contenders.delete(endedIncarnation(event));
    }
    return undefined;
  }

  #stateOf(event: HistoryEvent): ContenderState {
    return this.#contenders.getOrInsertComputed(incarnationOf(event), newState);
  }

  #invoke(state: ContenderState, event: EventOf<'invoke'>, line: number): void {
    state.pending.begin({ event, line });
    if (event.f === 'write') {
      this.writes.set(event.value ?? '', { event, line, read: state.lastRead, outcomes: [] });
    }
    const grant = state.latestGrants.get(event.key);
    if (!grant) return;
    if (event.f === 'release') grant.releaseInvokedAt ??= event.at;
    // An extension may have been applied unless it was refused, even if its sender dies before the
    // answer. A renewal that a program has merely `reported` afterwards has no known start, and
    // proves no lease.
    if (event.f === 'extend' && !event.reported) {
      grant.extensions.push({
        op: event.op,
        sentAt: event.at,
        end: this.#leaseEndFrom(event.at),
        confirmed: false,
        answers: [],
      });
    }
  }

  #outcome(state: ContenderState, event: Outcome, line: number): Grant | undefined {
    this.endedOperation = state.pending.end(event);
    const ended = { invoked: this.endedOperation, outcome: event, line };
    if (event.f === 'acquire') this.acquires.push(ended);
    if (event.f === 'read' && event.type === 'ok') {
      state.lastRead = { ...ended, outcome: event };
      this.reads.push(state.lastRead);
    }
    if (event.f === 'write')
      this.writes.get(ended.invoked?.event.value ?? '')?.outcomes.push(ended);
    if (event.type === 'fail' && (event.f === 'read' || event.f === 'write')) this.rejections += 1;
    if (event.f === 'extend') this.#extended(state, event, line);
    if (event.f === 'release') this.#released(state, event);
    return event.f === 'acquire' && event.type === 'ok'
      ? this.#granted(state, event, this.endedOperation, line)
      : undefined;
  }

  #granted(
    state: ContenderState,
    event: EventOf<'ok'>,
    invoked: InvokedOperation | undefined,
    line: number,
  ): Grant {
    const start = event.start ?? invoked?.event.at ?? event.at;
    const firstLeaseEnd = Math.min(this.#leaseEndFrom(start), event.until ?? NEVER);
    const grant: Grant = {
      contender: event.writer,
      incarnation: event.incarnation,
      op: event.op,
      key: event.key,
      token: event.token ?? '',
      fencing: event.fencing,
      askedAt: invoked?.event.at ?? start,
      invokedAt: invoked?.event.at ?? start,
      invokeLine: invoked?.line ?? line,
      okAt: event.at,
      okLine: line,
      answers: event.answers ?? [],
      until: event.until,
      start,
      startReported: event.start !== undefined,
      firstLeaseEnd,
      leaseEnd: firstLeaseEnd,
      extensions: [],
      pausedInAcquire: false,
      confirmations: [],
      failedExtensions: [],
      readings: [],
      hold: undefined,
      releaseInvokedAt: undefined,
      releaseConfirmedAt: NEVER,
      releasedAt: undefined,
    };
    grant.pausedInAcquire = endingAfter(state.gaps, grant.invokedAt, ({ at }) => at).some((gap) =>
      isPausedBy(grant, gap),
    );
    this.all.push(grant);
    state.grants.push(grant);
    state.latestGrants.set(grant.key, grant);
    this.#latestByKey.set(grant.key, grant);
    const previous = this.withToken(grant.key, grant.token);
    this.sharesTokens ||= previous !== undefined && previous.contender !== grant.contender;
    this.#tokens.getOrInsertComputed(grant.key, () => new Map()).set(grant.token, grant);
    return grant;
  }

  /** The end of a lease that was requested at `start`. */
  #leaseEndFrom(start: Nanos): Nanos {
    return this.#ttl === undefined ? NEVER : start + millisToNanos(this.#ttl);
  }

  #extended(state: ContenderState, event: Outcome, line: number): void {
    const grant = state.latestGrants.get(event.key);
    if (grant && event.type === 'ok') this.#confirmed(grant, { at: event.at, line });
    else grant?.failedExtensions.push({ ...event, line });
    const index = grant?.extensions.findLastIndex(({ op }) => op === event.op) ?? -1;
    const extension = grant?.extensions[index];
    if (!grant || !extension) return;
    if (event.type === 'fail') grant.extensions.splice(index, 1);
    extension.answers = event.answers ?? [];
    if (event.type !== 'ok') return;
    extension.confirmed = true;
    extension.answeredAt = event.at;
    extension.end = Math.min(extension.end, event.until ?? NEVER);
    // Answers may arrive out of order. The extension that was sent last decides.
    const { end = grant.leaseEnd } = grant.extensions.findLast(({ confirmed }) => confirmed) ?? {};
    grant.leaseEnd = Math.min(end, grant.releaseConfirmedAt);
  }

  #confirmed({ confirmations, okLine }: Grant, moment: Moment): void {
    const invoked = this.endedOperation;
    // If a program only reports its renewals, one began after its previous report. The present
    // report may be much later than the renewal, if the program was paused in between.
    const beganAfter = invoked?.event.reported
      ? (confirmations.findLast(({ isReported }) => isReported)?.line ?? okLine)
      : (invoked?.line ?? 0);
    confirmations.push({ ...moment, beganAfter, isReported: invoked?.event.reported === true });
  }

  #released(state: ContenderState, { type, key, at }: Outcome): void {
    const grant = state.latestGrants.get(key);
    if (!grant) return;
    grant.releasedAt = at;
    if (type !== 'ok') return;
    grant.releaseConfirmedAt = Math.min(grant.releaseConfirmedAt, at);
    if (grant.hold?.end === 'open') grant.leaseEnd = Math.min(grant.leaseEnd, at);
  }

  /**
   * Adds a reading to the grants whose key it may show, and corrects their start by it. The last
   * grant is included, since its holder may have left before the reading was written.
   * @param open the open holds of its key
   */
  attach(reading: KeyReading, open: readonly Hold[]): void {
    const lastGrant = this.#latestByKey.get(reading.key);
    for (const grant of new Set([lastGrant, ...open.map((hold) => hold.grant)])) {
      if (!grant || reading.from < grant.okAt) continue;
      grant.readings.push(reading);
      const own = grant.token === '' ? [] : keysWith(reading, grant.token);
      if (own.length > 0) this.storesTokensSince = Math.min(this.storesTokensSince, reading.line);
      // Infinite if no server showed the key with a time to live (`pttl`).
      const shortestTtl = Math.min(...own.flatMap(({ pttl }) => pttl ?? []));
      this.#dateByExpiry(grant, reading.from + millisToNanos(shortestTtl));
    }
  }

  /**
   * Corrects the start of a grant from the expiry of its key. A lock that retries internally may
   * not report which attempt won. Unless its key was extended, it was set one ttl before it
   * expires.
   */
  #dateByExpiry(grant: Grant, expiry: Nanos): void {
    if (
      this.#ttl === undefined ||
      grant.startReported ||
      grant.extensions.length > 0 ||
      expiry === NEVER
    ) {
      return;
    }
    grant.start = Math.max(
      grant.start,
      Math.min(expiry - millisToNanos(this.#ttl), replyTimesOf(grant).first),
    );
    grant.firstLeaseEnd = Math.min(this.#leaseEndFrom(grant.start), grant.until ?? NEVER);
    grant.leaseEnd = Math.min(grant.firstLeaseEnd, grant.releaseConfirmedAt);
  }

  #gap(state: ContenderState, gap: EventOf<'gap'>): void {
    state.gaps.push(gap);
    for (const grant of endingAfter(state.grants, gap.from, ({ okAt }) => okAt)) {
      if (isPausedBy(grant, gap)) grant.pausedInAcquire = true;
    }
  }
}
