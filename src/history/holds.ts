/**
 * Follows grants and holds through a history, line by line: who was granted which key, until when,
 * and how long each holder was certainly in the critical section. The checks for mutual exclusion
 * are built on this.
 *
 * An `enter` opens a hold. It is closed in one of five ways:
 * - `#exit`: its contender writes `exit`. This is the only regular end.
 * - `#death`: the test records the death of its contender.
 * - `#closeAfterMissingLine`: a line of its contender is missing, which may have been the `exit`.
 * - `#closeSuperseded`: its contender enters the same key again, so the `exit` is missing.
 * - `#abandonAll`: the roll call begins its experiment, and the judge reads no further.
 *
 * A hold whose `exit` is missing gets the end `death` too, even if its contender lives on.
 */

import { blockersOf, type Claim, type Contract, hasOneHolder, MUTEX } from '../model/contract.ts';
import type { EventOf, HistoryEvent, Outcome } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { endedIncarnation, incarnationName } from '../model/incarnation.ts';
import { type Millis, millisToNanos, type Nanos } from '../model/time.ts';
import { CLOCK_ERROR } from '../model/tolerances.ts';
import type { FaultSpans } from './fault-spans.ts';
import {
  type Grant,
  type Hold,
  isPausedBy,
  type LeaseExtension,
  possibleLeaseEnd,
  replyTimesOf,
  type Theft,
} from './grant.ts';
import { type KeyReading, keysWith } from './key-readings.ts';
import { LastSign, OpenHold } from './open-hold.ts';
import { Owners } from './owners.ts';
import { type InvokedOperation, PendingOperations } from './pending-operations.ts';
import type { RunDescription } from './run-description.ts';
import { RunPeriods } from './run-periods.ts';
import type { ServerState } from './server-state.ts';
import { type Moment, NEVER } from './time-span.ts';

export {
  decisionOf,
  type Grant,
  type GrantDecision,
  type Hold,
  type LeaseExtension,
  leaseEndAt,
  leaseEndWith,
  possibleLeaseEnd,
  type Theft,
} from './grant.ts';

export type { InvokedOperation } from './pending-operations.ts';

export interface HoldChange {
  readonly granted?: Grant;
  readonly opened?: Hold;
  readonly closed?: readonly Hold[];
}

/** What is known about one process of a contender. A restart begins a new state. */
interface ContenderState {
  readonly pending: PendingOperations;
  readonly gaps: EventOf<'gap'>[];
  /** Its grants, the latest last. */
  readonly grants: Grant[];
  /** By key. */
  readonly latestGrants: Map<string, Grant>;
  /** Its open holds by key. A second `enter` of a key ends the first hold. */
  readonly holds: Map<string, OpenHold>;
  /**
   * The last hold that a second `enter` ended. A late `exit` with its `op` must not end the new
   * hold.
   */
  supersededHold: OpenHold | undefined;
  /**
   * Its last sign of life. All its open holds, of which it may have thousands, share this object.
   */
  readonly sign: LastSign;
  lastSeq: number | undefined;
  /** When it began to acquire the lock that it still waits for. */
  acquiringSince: Nanos | undefined;
  /** Its last acquire with an unknown outcome (`info`). A program may enter all the same. */
  uncertainAttempt: EventOf<'info'> | undefined;
  /** The key of its last `enter`, if it may have had a grant that the history does not show. */
  unownedKey: string | undefined;
}

/** The holds of one key, and the owners of that key on each node. */
interface KeyState {
  readonly open: OpenHold[];
  readonly owners: Owners;
  lastGrant: Grant | undefined;
  /** The contender that was last granted each token. */
  readonly tokens: Map<string, string>;
}

const NONE: readonly Hold[] = [];

/** The items that end at or after `moment`. `items` must be sorted by their ends. */
const endingAfter = <T>(items: readonly T[], moment: Nanos, endOf: (item: T) => Nanos): T[] =>
  items.slice(items.findLastIndex((item) => endOf(item) < moment) + 1);

export class Holds {
  /** In the order of their `enter` lines. */
  readonly all: Hold[] = [];
  /** In the order of their `ok` lines. */
  readonly grants: Grant[] = [];
  /** In the order of their lines. */
  readonly thefts: Theft[] = [];
  /** Undefined if grants do not expire. */
  readonly #ttl: Millis | undefined;
  readonly #contenders = new Map<string, ContenderState>();
  readonly #keys = new Map<string, KeyState>();
  /** Whether the lines have sequence numbers. The logs of other tools have none. */
  #hasSequenceNumbers = false;
  #now: Nanos = 0;

  /** If the last line was an outcome: the operation that it ended. */
  endedOperation: InvokedOperation | undefined;

  /**
   * The line from which on the lock is known to store its tokens: the first reading in which a key
   * had the token of its grant as its value.
   */
  storesTokensSince = NEVER;

  /** Undefined unless the work is due once in each period. */
  readonly periods: RunPeriods | undefined;

  readonly #contract: Contract;
  readonly #selfDriven: boolean;
  readonly #faults: FaultSpans;
  readonly #servers: ServerState;
  /** Each hold is a call to the work address, and the lock may end with its connection. */
  readonly #isCallUnderConnectionLock: boolean;

  constructor({ begin, subject, lock }: RunDescription, faults: FaultSpans, servers: ServerState) {
    this.#isCallUnderConnectionLock = subject.holdsAreCalls && lock.mayEndWithConnection;
    this.#ttl = begin.ttl;
    this.#contract = begin.contract ?? MUTEX;
    this.periods = this.#contract.oncePer && new RunPeriods(this.#contract.oncePer, begin);
    this.#selfDriven = subject.isSelfDriven;
    this.#faults = faults;
    this.#servers = servers;
  }

  open(key: string): readonly Hold[] {
    return this.#keys.get(key)?.open ?? NONE;
  }

  /** The latest grant of this key to the writer of the line. */
  latestGrantOf({ writer, incarnation, key }: Outcome): Grant | undefined {
    return this.#contenders.get(incarnationName(writer, incarnation))?.latestGrants.get(key);
  }

  /** The open holds that must not coexist with this one, by what the lock promises. */
  rivalsOf(hold: Hold): readonly Hold[] {
    return blockersOf(this.#contract, hold, this.open(hold.key));
  }

  /**
   * Whether the open holds of a key leave room for one more hold, which by default is exclusive.
   */
  isFree(key: string, { shared }: Pick<Claim, 'shared'> = {}): boolean {
    const open = this.open(key);
    if (open.length === 0) return true;
    return (
      blockersOf(
        this.#contract,
        { shared, permits: open[0]?.permits, period: this.periods?.numberAt(this.#now) },
        open,
      ).length === 0
    );
  }

  /** Whether another contender was granted this value of the hold's key. */
  isRivalToken(value: string, { key, contender }: Hold): boolean {
    return (this.#keys.get(key)?.tokens.get(value) ?? contender) !== contender;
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

  /** Holds without an end and operations without an outcome, as of the last line. */
  unfinished(): {
    readonly holds: readonly Hold[];
    readonly operations: readonly InvokedOperation[];
  } {
    const contenders = [...this.#contenders.values()];
    return {
      holds: contenders.flatMap(({ holds }) => [...holds.values()]),
      operations: contenders.flatMap(({ pending }) => pending.all),
    };
  }

  observe(event: HistoryEvent, line: number): HoldChange | undefined {
    const { type, writer, incarnation, seq, at } = event;
    this.endedOperation = undefined;
    this.#hasSequenceNumbers ||= seq !== 0;
    this.#now = at;
    if (type === 'kill') return this.#kill(event, line);
    if (type === 'death') return this.#death(event, line);
    const state = this.#contender(writer, incarnation);
    // Without sequence numbers, a missing line cannot be noticed.
    const followsLastLine = state.lastSeq === undefined || seq === 0 || seq === state.lastSeq + 1;
    state.lastSeq = seq;
    const closed = followsLastLine
      ? this.#closeSuperseded(state, event)
      : this.#closeAfterMissingLine(state);
    state.sign.markAlive(line, at);
    // A contender may run the user's program as a separate process. Its lines prove that the
    // program is still inside, except for a pause (`gap`), a wait at a `gate` and an `exit`. It can
    // write those after the program has left.
    if (type !== 'gap' && type !== 'gate' && type !== 'exit') state.sign.markInside(line, at);
    const change = this.#change(state, event, line);
    return closed.length > 0 ? { ...change, closed } : change;
  }

  /** The holds end at the contender's previous line. */
  #closeAfterMissingLine(state: ContenderState): readonly Hold[] {
    return this.#closeAll(state, state.sign);
  }

  /** The old hold ends at the contender's previous line. */
  #closeSuperseded(state: ContenderState, event: HistoryEvent): readonly Hold[] {
    const hold = event.type === 'enter' ? state.holds.get(event.key) : undefined;
    if (!hold) return NONE;
    this.#close(state, hold, 'death', state.sign);
    state.supersededHold = hold;
    return [hold];
  }

  #closeAll(state: ContenderState, where: Moment): readonly Hold[] {
    const holds = [...state.holds.values()];
    for (const hold of holds) this.#close(state, hold, 'death', where);
    return holds;
  }

  #change(state: ContenderState, event: HistoryEvent, line: number): HoldChange | undefined {
    switch (event.type) {
      case 'invoke':
        this.#invoke(state, event, line);
        return undefined;
      case 'ok':
      case 'fail':
      case 'info':
        return this.#outcome(state, event, line);
      case 'enter':
        return { opened: this.#enter(state, event, line) };
      case 'inside':
        this.#inside(state, event);
        return undefined;
      case 'exit':
        return this.#exit(state, event, line);
      case 'gap':
        // A pause of the program itself does not delay its contender, which talks to the servers.
        if (!event.program) this.#gap(state, event);
        return undefined;
      case 'roll-call':
        return event.step === 'experiment' ? this.#abandonAll({ at: event.at, line }) : undefined;
      case 'change':
        this.#keys.get(event.key)?.owners.changed(event);
        return undefined;
      case 'milestone':
        if (event.what === 'promoted' && event.node !== undefined) {
          for (const { owners } of this.#keys.values()) owners.promoted(event.node, event.at);
        }
        return undefined;
      default:
        return undefined;
    }
  }

  #contender(writer: string, incarnation: number): ContenderState {
    const name = incarnationName(writer, incarnation);
    const known = this.#contenders.get(name);
    if (known) return known;
    const state: ContenderState = {
      pending: new PendingOperations(),
      gaps: [],
      grants: [],
      latestGrants: new Map(),
      holds: new Map(),
      supersededHold: undefined,
      sign: new LastSign(),
      lastSeq: undefined,
      acquiringSince: undefined,
      uncertainAttempt: undefined,
      unownedKey: undefined,
    };
    this.#contenders.set(name, state);
    return state;
  }

  #key(key: string): KeyState {
    return this.#keys.getOrInsertComputed(key, () => ({
      open: [],
      owners: new Owners(this.#servers.isReplicatedQuorum),
      lastGrant: undefined,
      tokens: new Map(),
    }));
  }

  #invoke(state: ContenderState, event: EventOf<'invoke'>, line: number): void {
    state.pending.begin({ event, line });
    if (event.f === 'acquire') state.acquiringSince ??= event.at;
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

  #outcome(state: ContenderState, event: Outcome, line: number): HoldChange | undefined {
    const invoked = state.pending.end(event);
    this.endedOperation = invoked;
    if (event.f === 'acquire') {
      if (event.type === 'ok') {
        const granted = this.#granted(state, event, invoked, line);
        state.acquiringSince = undefined;
        return { granted };
      }
      if (event.type === 'info') state.uncertainAttempt = event;
      // With `waits`, the lock keeps trying, so the same wait goes on.
      else if (!event.waits) state.acquiringSince = undefined;
      this.#keys.get(event.key)?.owners.attempted(event);
    } else if (event.f === 'extend' || event.f === 'release') {
      if (event.f === 'extend') this.#extended(state, event);
      else this.#released(state, event);
      this.#findThefts(state, event, invoked, line);
    }
    return undefined;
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
      askedAt: state.acquiringSince ?? start,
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
      thefts: [],
      readings: [],
      hold: undefined,
      releaseInvokedAt: undefined,
      releaseConfirmedAt: NEVER,
      releasedAt: undefined,
    };
    grant.pausedInAcquire = endingAfter(state.gaps, grant.invokedAt, ({ at }) => at).some((gap) =>
      isPausedBy(grant, gap),
    );
    this.grants.push(grant);
    state.grants.push(grant);
    state.latestGrants.set(grant.key, grant);
    const keyState = this.#key(grant.key);
    keyState.lastGrant = grant;
    keyState.tokens.set(grant.token, grant.contender);
    keyState.owners.attempted(grant);
    return grant;
  }

  /** The end of a lease that was requested at `start`. */
  #leaseEndFrom(start: Nanos): Nanos {
    return this.#ttl === undefined ? NEVER : start + millisToNanos(this.#ttl);
  }

  #extended(state: ContenderState, event: Outcome): void {
    const grant = state.latestGrants.get(event.key);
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

  #released(state: ContenderState, { type, key, at }: Outcome): void {
    const grant = state.latestGrants.get(key);
    if (!grant) return;
    grant.releasedAt = at;
    if (type !== 'ok') return;
    grant.releaseConfirmedAt = Math.min(grant.releaseConfirmedAt, at);
    if (state.holds.has(key)) grant.leaseEnd = Math.min(grant.leaseEnd, at);
  }

  /** Records the keys of other contenders that this release or extension has changed. */
  #findThefts(
    state: ContenderState,
    event: Outcome,
    invoked: InvokedOperation | undefined,
    line: number,
  ): void {
    // A key with several holders has no one owner to steal it from.
    const owners = hasOneHolder(this.#contract) ? this.#keys.get(event.key)?.owners : undefined;
    // After an `enter` without a known grant, the key may be the contender's own.
    const stolen =
      invoked && event.answers && owners && event.key !== state.unownedKey
        ? owners.stolenBy(event, invoked.event.at, line)
        : [];
    for (const theft of stolen) theft.owner.thefts.push(theft);
    this.thefts.push(...stolen);
  }

  /**
   * Whether the holders are programs that report their own `enter` and `exit`, and nothing else.
   * They may fail unnoticed in the middle of their work, so only an `exit` proves that they were
   * inside until then.
   */
  get #isSelfReported(): boolean {
    return this.#selfDriven || !this.#hasSequenceNumbers;
  }

  /**
   * When the contender began to acquire, if too few servers have been running since then to grant a
   * lock. Otherwise undefined.
   */
  #acquiringWithoutServers({ acquiringSince }: ContenderState): Nanos | undefined {
    const since = this.#servers.tooFewSince;
    return acquiringSince !== undefined && since !== undefined && acquiringSince > since
      ? acquiringSince
      : undefined;
  }

  #enter(state: ContenderState, event: EventOf<'enter'>, line: number): Hold {
    const grant = state.latestGrants.get(event.key);
    const { uncertainAttempt } = state;
    const uncertain = uncertainAttempt?.op === event.op ? uncertainAttempt : undefined;
    // The contender enters after an acquire with an unknown outcome. It certainly has no key if its
    // lease was already over (the line then has `since`), or if too few servers ran to grant one.
    // Otherwise it may have a key that we do not know of.
    const keylessSince = uncertain && (uncertain.since ?? this.#acquiringWithoutServers(state));
    state.unownedKey = uncertain && keylessSince === undefined ? event.key : undefined;
    state.acquiringSince = undefined;
    const context = {
      grant: grant?.op === event.op ? grant : undefined,
      keylessSince,
      selfReported: this.#isSelfReported,
      period: this.periods?.numberOf(event),
    };
    const hold = new OpenHold(event, line, state.sign, context);
    state.holds.set(event.key, hold);
    this.#key(event.key).open.push(hold);
    this.all.push(hold);
    if (context.grant) context.grant.hold = hold;
    return hold;
  }

  /** An `inside` line confirms that a program is still in the critical section. */
  #inside({ holds, sign }: ContenderState, { key, op }: EventOf<'inside'>): void {
    const hold = holds.get(key);
    if (hold?.op === op) hold.provenUntil(sign);
  }

  /**
   * Ends the contender's hold of this key. The line's `op` need not match, since logs in the style
   * of Jepsen number each `exit` by itself. But the late `exit` of a superseded hold is recognised
   * by its `op`, and ignored.
   */
  #exit(state: ContenderState, event: EventOf<'exit'>, line: number): HoldChange | undefined {
    const hold = state.holds.get(event.key);
    if (!hold) return undefined;
    const { supersededHold } = state;
    const belongsToSupersededHold =
      supersededHold?.key === event.key && supersededHold.op === event.op && hold.op !== event.op;
    if (belongsToSupersededHold) return undefined;
    hold.lossReported = event.lost === true;
    // The lease end in the `exit` line is ignored after a renewal that only the servers showed,
    // because the contender does not know of that renewal.
    const hasUnreportedRenewal = hold.grant?.extensions.some(({ op }) => op === undefined);
    if (!hasUnreportedRenewal) hold.leaseEnd = event.leaseEnd;
    // `left`: the program had left earlier, at an unknown time. Such a line does not prove that it
    // was inside until now.
    if (event.left) hold.abandoned = this.#isBeingKilled(event) ? 'killed' : 'left';
    if (!event.left || this.#hungUpAfterItsLock(hold, event)) {
      hold.provenUntil(
        this.#isSelfReported ? { insideLine: line, insideAt: event.at } : state.sign,
      );
    }
    this.#close(state, hold, 'exit', { at: event.at, line });
    return { closed: [hold] };
  }

  /**
   * Whether a holder that hung up on the work address still counts as inside until then. Usually it
   * does not, because the hang-up may be seen after the release that followed it. But if a fault
   * closes the connection that holds the lock, the lock is free before its holder can know. The
   * work address then has two calls open at once, as a real API would.
   */
  #hungUpAfterItsLock({ enterAt }: OpenHold, { writer, at }: EventOf<'exit'>): boolean {
    return (
      this.#isCallUnderConnectionLock &&
      this.#faults
        .disturbing(writer, 'links', enterAt, at)
        .some(({ kind }) => effectsOf(kind).closesConnections)
    );
  }

  /** Whether a fault had begun to kill the contender, and its death was not confirmed yet. */
  #isBeingKilled({ writer, at }: EventOf<'exit'>): boolean {
    return this.#faults
      .disturbing(writer, 'process', at, at)
      .some(({ kind, provedAt }) => effectsOf(kind).killsContender && at <= provedAt);
  }

  #close(state: ContenderState, hold: OpenHold, how: 'exit' | 'death', where: Moment): void {
    hold.close(how, where);
    state.holds.delete(hold.key);
    const keyState = this.#key(hold.key);
    // Search from the end: holds without an `exit` pile up at the beginning.
    keyState.open.splice(keyState.open.lastIndexOf(hold), 1);
  }

  /**
   * Ends the holds of self-driven programs as the end of a run does: at an unknown time. Such a
   * hold may last for the whole run, as the term of a leader does.
   */
  #abandonAll(where: Moment): HoldChange {
    const closed: Hold[] = [];
    for (const state of this.#selfDriven ? this.#contenders.values() : []) {
      for (const hold of state.holds.values()) {
        hold.abandoned = 'left';
        this.#close(state, hold, 'exit', where);
        closed.push(hold);
      }
    }
    return { closed };
  }

  /**
   * A killed contender was certainly alive until this line, which is written before the signal is
   * sent.
   */
  #kill(event: EventOf<'kill'>, line: number): HoldChange | undefined {
    this.#contenders.get(endedIncarnation(event))?.sign.markAlive(line, event.at);
    return undefined;
  }

  #death(event: EventOf<'death'>, line: number): HoldChange | undefined {
    const name = endedIncarnation(event);
    const state = this.#contenders.get(name);
    this.#contenders.delete(name);
    return state && { closed: this.#closeAll(state, { at: event.at, line }) };
  }

  /**
   * Adds a reading to the grants whose key it may show, and corrects their start by it. The last
   * grant is included, since its holder may have left before the reading was written.
   */
  attach(reading: KeyReading): void {
    const { open = [], lastGrant } = this.#keys.get(reading.key) ?? {};
    for (const grant of new Set([lastGrant, ...open.map((hold) => hold.grant)])) {
      if (!grant || reading.from < grant.okAt) continue;
      grant.readings.push(reading);
      const own = grant.token === '' ? [] : keysWith(reading, grant.token);
      if (own.length > 0) this.storesTokensSince = Math.min(this.storesTokensSince, reading.line);
      // Infinite if no server showed the key with a time to live (`pttl`).
      const shortestTtl = Math.min(...own.flatMap(({ pttl }) => pttl ?? []));
      this.#dateByExpiry(grant, reading.from + millisToNanos(shortestTtl));
    }
    // A self-driven program has no grants. The key is that of its latest hold, if any.
    const latest = open.at(-1);
    if (this.#selfDriven && latest && reading.from >= latest.enterAt) {
      latest.readings.push(reading);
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
