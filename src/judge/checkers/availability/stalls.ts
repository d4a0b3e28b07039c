/**
 * Finds stalls for the liveness check: times in which contenders waited too long for a free lock.
 * There are three kinds.
 * - A standstill: nobody was granted the lock for longer than a waiter may sleep, although enough
 *   servers were running.
 * - An unused primary: after a failover, the contenders did not turn to the new primary in time.
 *   That counts as a standstill too.
 * - A hanging attempt: one acquire stayed pending for several leases.
 *
 * The class follows the events of the history. Whenever an attempt ends, it checks how long that
 * contender has waited since the last legitimate reason to refuse it was gone.
 */

import { type InvokedOperation, possibleLeaseEnd } from '../../../history/holds.ts';
import type { PendingAcquire } from '../../../history/pending-acquires.ts';
import { missedRecovery } from '../../../history/recovery.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { list, span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../../model/tolerances.ts';
import type { Finding } from '../../../model/verdict.ts';
import { type Handlers, inOrder } from '../checker.ts';
import type { StallFinding } from '../hold-findings.ts';
import type { BlockingKeys } from './blocking-keys.ts';
import { DeadWaiters } from './dead-waiters.ts';
import { NewPrimary, type UnusedPrimary } from './new-primary.ts';
import type { SilentServers } from './silent-servers.ts';
import type { SlowWait } from './slow-recovery.ts';

/** An attempt hangs if it is pending for more than this many leases while the lock is free. */
export const HANGING_LEASES = 3;

const SERVERS_NEEDED = {
  majority: 'a majority of servers was up',
  primary: 'a primary was up',
  one: 'the server was up',
} as const;

interface Stall {
  readonly key: string;
  readonly from: Nanos;
  readonly to: Nanos;
  readonly contenders: ReadonlySet<string>;
  readonly firstLine: number;
  readonly lastLine: number;
}

/** Starts or extends a stall, because this contender has waited in vain from `from` until `to`. */
const extendedStall = (
  stall: Stall | undefined,
  { contender, key }: PendingAcquire,
  from: Nanos,
  to: Nanos,
  line: number,
): Stall => ({
  key,
  from: Math.min(stall?.from ?? from, from),
  to,
  contenders: new Set(stall?.contenders).add(contender),
  firstLine: stall?.firstLine ?? line,
  lastLine: line,
});

/**
 * A step of the scenario whose trigger never came. `step` is undefined for the final wait for
 * recovery.
 */
interface MissedStep {
  readonly step: string | undefined;
  readonly at: Nanos;
  readonly line: number;
}

/**
 * `circumstances`: why the lock should have been granted. `missed`: the steps that the stall
 * explains.
 */
const findingOf = (stall: Stall, circumstances: string, missed: readonly MissedStep[]) => {
  const { key, from, to, contenders, firstLine, lastLine } = stall;
  const lines = [...new Set([firstLine, ...missed.map(({ line }) => line), lastLine])].toSorted(
    (one, other) => one - other,
  );
  const text = `Nobody was granted ${key} for ${span(from, to)}, though ${circumstances}`;
  return {
    check: 'liveness',
    text,
    key,
    contenders: [...contenders].toSorted(),
    from,
    to,
    lines,
    counts: true,
  } as const;
};

const waitersIn = ({ contenders }: Stall): string => list([...contenders].toSorted());

type Standstill = StallFinding & { readonly from: Nanos; readonly to: Nanos };

export interface StallSummary {
  readonly hanging: readonly Finding[];
  /** A standstill that a slow machine may have caused does not count. */
  readonly standstills: readonly Standstill[];
  /** The stalls that ended before the test gave up on them. They are in neither list above. */
  readonly slow: readonly SlowWait[];
}

export class Stalls {
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #silentServers: SilentServers;
  readonly #blockingKeys: BlockingKeys;
  readonly #deadWaiters: DeadWaiters;
  readonly #newPrimary: NewPrimary;
  /**
   * By key: when a lease last began or may have been extended. That also matters after a release,
   * which may not have reached every node.
   */
  readonly #leasedAt = new Map<string, Nanos>();
  /** By key: since when every attempt found the key on no server. */
  readonly #unheldSince = new Map<string, Nanos>();
  /**
   * The stalls that have not ended: a standstill by its key, and a wait for a new primary by that
   * primary.
   */
  readonly #openStalls = new Map<string | UnusedPrimary, Stall>();
  readonly #standstills: Standstill[] = [];
  readonly #slow: SlowWait[] = [];
  readonly #hanging: Finding[] = [];
  /** The acquires that had no outcome when the history ended. */
  readonly #unanswered: InvokedOperation[] = [];
  readonly #missed: MissedStep[] = [];

  constructor(run: RunState, silentServers: SilentServers, blockingKeys: BlockingKeys) {
    this.#run = run;
    this.#silentServers = silentServers;
    this.#blockingKeys = blockingKeys;
    this.#deadWaiters = new DeadWaiters(run);
    this.#newPrimary = new NewPrimary(run);
    this.on = inOrder(this.#newPrimary.on, {
      observed: (event) => this.#deadWaiters.observed(event),
      milestone: (event, line) => this.#milestone(event, line),
      'fail acquire': (event, line) => this.#refused(event, line),
      'info acquire': (event, line) => this.#refused(event, line),
      // A wait that ends with a grant may still have been too long.
      waited: (wait, line) => {
        if (wait.granted) this.#checkStandstill(wait, wait.to, line);
      },
      'ok acquire': ({ key, at }, line) => {
        this.#answered(key, at, line);
        this.#unheldSince.delete(key);
        this.#leasedAt.set(key, at);
        this.#endStandstill(key);
      },
      unanswered: (invoked) => {
        if (invoked.event.f === 'acquire') this.#unanswered.push(invoked);
      },
      // Locks may extend a lease without reporting that, as long as their holder is inside.
      closed: ({ key, certainAt }) => this.#leasedAt.set(key, certainAt),
      'invoke extend': ({ key, at }) => this.#leasedAt.set(key, at),
      'ok extend': ({ key, at }) => this.#leasedAt.set(key, at),
      'info extend': ({ key, at }) => this.#leasedAt.set(key, at),
    });
  }

  #milestone(event: EventOf<'milestone'>, line: number): void {
    // The scenario has given up waiting for some event, perhaps because of a standstill.
    if (event.what !== 'missed') return;
    this.#missed.push({ step: missedRecovery(event) ? undefined : event.step, at: event.at, line });
    for (const pending of this.#run.acquires.all) {
      this.#checkStandstill(pending, pending.answeredAt ?? event.at, line);
    }
  }

  #refused(event: EventOf<'fail' | 'info'>, line: number): void {
    const { key, at, answers } = event;
    this.#answered(key, at, line);
    // An empty list of answers means that the servers were checked, and none had a blocking key.
    const foundNoKey = answers?.length === 0;
    if (!foundNoKey) this.#unheldSince.delete(key);
    else if (!this.#unheldSince.has(key)) this.#unheldSince.set(key, at);
    const pending = this.#run.acquires.of(event);
    if (!pending) return;
    this.#checkStandstill(pending, at, line);
    this.#checkUnusedPrimary(pending, at, line);
  }

  #answered(key: string, at: Nanos, line: number): void {
    const { holds } = this.#run;
    if (holds.endedOperation && holds.isFree(key)) {
      this.#checkHanging(holds.endedOperation, at, line);
    }
  }

  /**
   * Starts or extends the key's standstill, if this contender has waited too long for a free lock.
   */
  #checkStandstill(pending: PendingAcquire, at: Nanos, line: number): void {
    const { key, since } = pending;
    const { lock, servers, holds } = this.#run;
    // Without a lease, nothing shows when a released lock is free.
    if (lock.lease === undefined) return;
    // `longestWait` allows for one leftover lease, and for the sleep between two attempts.
    if (at - since <= lock.longestWait) return;
    // A fault is acting on servers that the lock needs, so it may refuse everybody.
    if (servers.enoughSince === undefined) return;
    // A holder keeps others out, unless its lease has ended and no server has its key.
    const unheldSince =
      holds.open(key).length > 0 ? (this.#unheldSince.get(key) ?? Number.POSITIVE_INFINITY) : 0;
    const leaseEnd = this.#blockedAfter(this.#leasedAt.get(key) ?? Number.NEGATIVE_INFINITY);
    // The stall begins when the last reason to refuse the contender is gone.
    const from = Math.max(
      since,
      servers.enoughSince,
      unheldSince,
      this.#blockingKeys.until,
      leaseEnd,
    );
    if (at - from <= lock.longestWait) return;
    const isSeparateStall = (this.#openStalls.get(key)?.to ?? from) < from;
    if (isSeparateStall) this.#endStandstill(key);
    const standstill = this.#openStalls.get(key);
    this.#openStalls.set(
      key,
      extendedStall(standstill, pending, standstill?.from ?? from, at, line),
    );
  }

  /**
   * Until when a lease that began at `leasedAt` may keep others out. Work that is due once in each
   * period keeps the lock for the rest of that period, and its timers may fire at any time in the
   * next. So only the period after that counts.
   */
  #blockedAfter(leasedAt: Nanos): Nanos {
    const { periods } = this.#run.holds;
    const leaseEnd = this.#blockingKeys.endAfter(leasedAt);
    return periods ? periods.startOf(periods.numberAt(leaseEnd) + 2) : leaseEnd;
  }

  /** Turns the key's open standstill into a finding. `lasts` is true if no grant has ended it. */
  #endStandstill(key: string, lasts = false): void {
    const stall = this.#openStalls.get(key);
    if (!stall) return;
    this.#openStalls.delete(key);
    const missed = this.#missed.filter(({ at }) => at >= stall.from && at <= stall.to);
    const sentences = [
      `${waitersIn(stall)} wanted it and ${SERVERS_NEEDED[this.#run.servers.needs]}.`,
      this.#deadWaiters.inWords,
      missed.some(({ step }) => step) && 'Because of that, the scenario could not go on.',
    ];
    const why = this.#silentServers.excuse(stall.from, stall.to);
    const { from, to, contenders, firstLine, lastLine } = stall;
    // The test may wait beyond its deadlines. If it gave up on none of these waiters, they were at
    // worst slow, which fails nothing.
    if ([...contenders].every((waiter) => this.#run.stallWaits.mayBeSlow(waiter, from))) {
      const text = `${waitersIn(stall)} left the free lock alone for ${span(from, to)}.`;
      const lines = [firstLine, lastLine];
      if (!lasts && !why) this.#slow.push({ text, contenders: [...contenders], from, to, lines });
      return;
    }
    this.#standstills.push({
      ...findingOf(stall, sentences.filter(Boolean).join(' '), missed),
      lasts,
      ...(why && { counts: false, why }),
    });
  }

  /**
   * Starts or extends the wait for a new primary, if that has been reachable for longer than
   * clients need to find it.
   */
  #checkUnusedPrimary(pending: PendingAcquire, at: Nanos, line: number): void {
    const { unused } = this.#newPrimary;
    const from = Math.max(pending.since, unused?.servesSince ?? at);
    if (unused && at - from > TIME_TO_FOLLOW) {
      this.#openStalls.set(
        unused,
        extendedStall(this.#openStalls.get(unused), pending, from, at, line),
      );
    }
  }

  #unusedPrimaryFinding(): Standstill | undefined {
    const { unused } = this.#newPrimary;
    const stall = unused && this.#openStalls.get(unused);
    // The primary must have been seen without the key (`freeAt`) after the clients' time to find it
    // was over.
    if (!stall || unused.freeAt - stall.from <= TIME_TO_FOLLOW) return undefined;
    const { node, old = 'the old one', line } = unused;
    const circumstances = `${node} had become the primary and was free: ${waitersIn(stall)} did not take it there, and may still be connected to ${old}.`;
    return findingOf(
      { ...stall, firstLine: line },
      circumstances,
      this.#missed.filter((step) => step.line > line),
    );
  }

  /**
   * Reports an acquire that was pending until `until`, if the lock was free for too much of that
   * time. For an acquire without an answer, `lastLine` is the line of its start.
   */
  #checkHanging(
    { event: { writer, key, at }, line }: InvokedOperation,
    until: Nanos,
    lastLine: number,
  ): void {
    const { lock, holds, pauses } = this.#run;
    const limit = HANGING_LEASES * (lock.lease ?? Number.POSITIVE_INFINITY);
    // Time in which the contender's own process did not run is not the lock's delay.
    const isTooLong = (since: Nanos): boolean =>
      until - since > limit && until - since - pauses.total(writer, since, until) > limit;
    // The start of the free time is moved forward in two steps: past the last lease of another
    // attempt, and past the last holder. Both need a search, so the cheap test comes first.
    if (!isTooLong(at)) return;
    const grant = holds.grants.findLast((other) => other.key === key && other.invokeLine !== line);
    // An unanswered extension may have been applied.
    const leasedUntil = Math.max(
      at,
      grant ? Math.min(grant.releasedAt ?? until, possibleLeaseEnd(grant, until)) : at,
    );
    if (!isTooLong(leasedUntil)) return;
    const freeSince = holds.all.reduce(
      (since, hold) => (hold.key === key ? Math.max(since, hold.certainAt) : since),
      leasedUntil,
    );
    if (!isTooLong(freeSince)) return;
    const text = `${writer}'s attempt on ${key} took ${span(at, until)}, ${span(freeSince, until)} of it while nobody else held it.`;
    // An attempt on which the test never gave up was at worst slow.
    if (this.#run.stallWaits.mayBeSlow(writer, freeSince)) {
      // An attempt that is still pending at the end is left to the roll call.
      const wasAnswered = lastLine !== line;
      const lines = [line, lastLine];
      if (wasAnswered)
        this.#slow.push({ text, contenders: [writer], from: freeSince, to: until, lines });
      return;
    }
    this.#hanging.push({
      check: 'liveness',
      text,
      key,
      contenders: [writer],
      from: at,
      to: until,
      lines: [line, lastLine],
      counts: true,
    });
  }

  /** Call it after the last line. */
  conclude(lastAt: Nanos): StallSummary {
    for (const invoked of this.#unanswered) this.#checkHanging(invoked, lastAt, invoked.line);
    for (const key of [...this.#openStalls.keys()]) {
      const isStandstill = typeof key === 'string';
      if (isStandstill) this.#endStandstill(key, true);
    }
    const unused = this.#unusedPrimaryFinding();
    // An unused primary explains the standstills of its time.
    const standstills = unused
      ? [unused, ...this.#standstills.filter(({ to }) => to < unused.from)]
      : this.#standstills;
    return { hanging: this.#hanging, standstills, slow: this.#slow };
  }
}
