/**
 * Directs the contenders during trials, one action at a time, and follows the history to know what
 * each is doing. A trial needs exact situations, such as "c1 has the lock and c2 is waiting". That
 * is `await cast.take('c1', limit)` and `await cast.ask('c2')`.
 *
 * Gates and activities belong to threads, such as `c1/2`. Queries and counts belong to whole
 * processes, since the servers cannot tell threads apart.
 */

import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';
import type { Watch } from '../../../testbed/watch.ts';

/**
 * - `idle`: it waits at its acquire gate.
 * - `asking`: it is acquiring the lock.
 * - `inside`: it is in its critical section.
 * - `busy`: it is starting, is releasing the lock, or is between two attempts.
 */
type Activity = 'idle' | 'asking' | 'inside' | 'busy';

/**
 * - `enters`: entries into the critical section.
 * - `renewals`: signs that a holder has renewed its lock. There are three: the holder reports an
 *   extension, it sends a heartbeat for its session, or a server shows that it has rewritten its
 *   key. One renewal may give several signs, so the count only shows whether there was another.
 * - `queries`: queries about the lock.
 * - `heartbeats`: heartbeats of a session that holds the lock.
 */
type Counted = 'enters' | 'renewals' | 'queries' | 'heartbeats';

export class Cast {
  /** Who entered last, with its thread or job, as in `c1/2`. */
  lastHold: string | undefined;
  readonly #contenders: ContenderControl;
  readonly #watch: Watch;
  readonly #signal: AbortSignal;
  /** Is aborted to end all pending calls of `until`. */
  #waits = new AbortController();
  readonly #activities = new Map<string, Activity>();
  /**
   * The contenders whose acquire gate `ask` has opened. `see` closes it again, at their first
   * attempt (`once`) or when they enter.
   */
  readonly #openGates = new Map<string, 'once' | 'until-inside'>();
  readonly #lastQueryAt = new Map<string, Nanos>();
  /** By process: how many holds there had been in all when it last entered. */
  readonly #holdsAtLastEnter = new Map<string, number>();
  /** How often each thing has happened, by the name of the process. */
  readonly #counts: Record<Counted, Map<string, number>> = {
    enters: new Map(),
    renewals: new Map(),
    queries: new Map(),
    heartbeats: new Map(),
  };

  constructor(contenders: ContenderControl, watch: Watch, signal: AbortSignal) {
    this.#contenders = contenders;
    this.#watch = watch;
    this.#signal = signal;
  }

  get lastHolder(): string | undefined {
    return this.lastHold && processOf(this.lastHold);
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    // For the events of a contender, `writer` is the name of its thread.
    const { writer } = event;
    switch (event.type) {
      case 'gate':
        if (event.gate === 'acquire') {
          this.#activities.set(writer, event.state === 'waiting' ? 'idle' : 'asking');
        }
        return;
      case 'invoke':
        if (event.f === 'acquire') this.#seeAttempt(writer);
        return;
      case 'enter':
        this.#seeEnter(writer);
        return;
      case 'exit':
        this.#activities.set(writer, 'busy');
        return;
      case 'death':
        this.#seeDeath(event.contender);
        return;
      case 'ok':
        if (event.f === 'extend') this.#increment('renewals', processOf(writer));
        return;
      case 'request':
        this.#seeQuery(event);
        return;
      case 'change':
        this.#seeChangeOfKey(event);
    }
  }

  #seeAttempt(name: string): void {
    this.#activities.set(name, 'asking');
    if (this.#openGates.get(name) === 'once') this.#closeGate(name);
  }

  #seeEnter(name: string): void {
    this.#activities.set(name, 'inside');
    this.lastHold = name;
    this.#increment('enters', processOf(name));
    this.#holdsAtLastEnter.set(processOf(name), this.count('enters'));
    if (this.#openGates.has(name)) this.#closeGate(name);
  }

  #seeDeath(contender: string): void {
    // `holdsMissedBy` must not count the holds that pass while the process starts again.
    this.#holdsAtLastEnter.delete(contender);
    for (const name of this.#activities.keys()) {
      if (processOf(name) === contender) this.#activities.set(name, 'busy');
    }
  }

  #seeQuery({ by, at, topic }: EventOf<'request'>): void {
    this.#lastQueryAt.set(by, at);
    if (topic === 'lock') this.#increment('queries', by);
    if (topic !== 'heartbeat' || !this.#holdsBySession(by)) return;
    this.#increment('heartbeats', by);
    this.#increment('renewals', by);
  }

  #seeChangeOfKey({ what, replicated, by }: EventOf<'change'>): void {
    // A replica only repeats a change of its primary, which has already been counted.
    const isRewrite = (what === 'renewed' || what === 'overwritten') && !replicated;
    if (isRewrite && by && this.#isHolder(by)) this.#increment('renewals', by);
  }

  /**
   * Whether this process is in its critical section. An application numbers its holds within the
   * process, so there the holder is called `c1/1`.
   */
  #isHolder(process: string): boolean {
    return this.is(process, 'inside') || this.is(`${process}/1`, 'inside');
  }

  /**
   * Whether the process holds the lock by an ephemeral entry, which a server keeps only while its
   * owner's session lives.
   */
  #holdsBySession(process: string): boolean {
    return (
      this.#isHolder(process) &&
      this.#watch.run.entries.open.some(
        ({ owner, created }) => owner === process && created.ephemeral,
      )
    );
  }

  #increment(what: Counted, process: string): void {
    this.#counts[what].set(process, this.count(what, process) + 1);
  }

  /** How often this has happened to the named process, or to all of them together. */
  count(what: Counted, name?: string): number {
    const counts = this.#counts[what];
    return name === undefined
      ? [...counts.values()].reduce((sum, count) => sum + count, 0)
      : (counts.get(name) ?? 0);
  }

  /** How many holds other processes have had since this one last entered. 0 if it never has. */
  holdsMissedBy(process: string): number {
    const total = this.count('enters');
    return total - (this.#holdsAtLastEnter.get(process) ?? total);
  }

  #closeGate(name: string): void {
    this.#openGates.delete(name);
    // The contender may have died meanwhile. Once restarted, it finds the gate closed.
    this.#contenders.gate(name, 'acquire', 'closed').catch(() => {});
  }

  /**
   * Whether the thread is doing one of these things. A thread that was not seen yet is starting.
   */
  is(name: string, ...activities: readonly Activity[]): boolean {
    return activities.includes(this.#activities.get(name) ?? 'busy');
  }

  /** The time of this process's latest query, or 0 if it has sent none. */
  lastQueryOf(name: string): Nanos {
    return this.#lastQueryAt.get(name) ?? 0;
  }

  /** Whether the thread is acquiring the lock, or has been allowed to. */
  wantsLock(name: string): boolean {
    return this.#openGates.has(name) || this.is(name, 'asking');
  }

  hasEntry(name: string): boolean {
    return this.#watch.run.entries.open.some(({ owner }) => owner === processOf(name));
  }

  /**
   * Lets the contender ask for the lock, once or until it gets it. Once inside, it stays until
   * `leave`, or for `atMost`.
   */
  async ask(
    name: string,
    openFor: 'once' | 'until-inside' = 'until-inside',
    atMost?: Millis,
  ): Promise<void> {
    if (this.is(name, 'inside')) return;
    this.#openGates.set(name, openFor);
    await this.#contenders.gate(name, 'exit', 'closed', atMost);
    // If it has entered meanwhile, `see` has closed its acquire gate, which must stay closed.
    if (!this.#openGates.has(name)) return;
    await this.#contenders.gate(name, 'acquire', 'open');
  }

  /** Lets the contender release the lock: now, or as soon as it has entered. */
  leave(name: string): Promise<void> {
    return this.#contenders.gate(name, 'exit', 'open');
  }

  /** Keeps the contender from beginning another attempt. */
  stopAsking(name: string): Promise<void> {
    this.#openGates.delete(name);
    return this.#contenders.gate(name, 'acquire', 'closed');
  }

  /**
   * Lets the contender ask for the lock, and waits for it to enter.
   * @returns whether it is inside within the limit
   */
  async take(name: string, limit: Millis): Promise<boolean> {
    await this.ask(name);
    return this.until(() => this.is(name, 'inside'), limit);
  }

  /** Makes all pending calls of `until` reject. */
  endWaits(): void {
    this.#waits.abort();
    this.#waits = new AbortController();
  }

  /**
   * Waits for the condition, which is checked after each event of the history.
   * @returns whether it has come true within the limit
   */
  async until(condition: () => boolean, limit: Millis): Promise<boolean> {
    const signal = AbortSignal.any([this.#signal, this.#waits.signal]);
    // This catches up with the history, and makes `next` wait for later events only.
    this.#watch.mark();
    if (condition()) return true;
    const event = await unlessLate(
      this.#watch.next(condition, limit, signal),
      undefined,
      this.#signal,
    );
    return event !== undefined;
  }
}
