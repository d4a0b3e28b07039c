/**
 * Directs the contenders during trials, one action at a time, and follows the history to know what
 * each is doing. A trial tests one fault at one request, so it needs exact situations, such as "c1
 * has the lock and c2 is waiting". That is `await cast.take('c1', limit)` and
 * `await cast.ask('c2')`.
 *
 * Each contender has two gates at which it waits while they are closed: `acquire` before an
 * attempt, and `exit` at the end of its critical section. A name such as `c1/2` stands for one
 * thread or job in the process c1.
 */

import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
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
 * - `renewals`: renewals of the lock or its session by a holder.
 * - `requests`: requests about the lock.
 * - `heartbeats`: heartbeats of a session that holds the lock.
 */
type Counted = 'enters' | 'renewals' | 'requests' | 'heartbeats';

export class Cast {
  /** Who entered last, with its thread or job, as in `c1/2`. */
  lastHold: string | undefined;
  readonly #contenders: ContenderControl;
  readonly #watch: Watch;
  readonly #signal: AbortSignal;
  #waits = new AbortController();
  readonly #activities = new Map<string, Activity>();
  /** Contenders whose acquire gate is open: for one attempt, or until they enter. */
  readonly #openGates = new Map<string, 'once' | 'until-inside'>();
  readonly #requestedAt = new Map<string, Nanos>();
  /** How often each thing has happened, by the name of the process. */
  readonly #counts: Record<Counted, Map<string, number>> = {
    enters: new Map(),
    renewals: new Map(),
    requests: new Map(),
    heartbeats: new Map(),
  };

  constructor(contenders: ContenderControl, watch: Watch, signal: AbortSignal) {
    this.#contenders = contenders;
    this.#watch = watch;
    this.#signal = signal;
  }

  /** The process that entered last. */
  get lastHolder(): string | undefined {
    return this.lastHold && processOf(this.lastHold);
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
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
        if (event.f === 'extend') this.#count('renewals', processOf(writer));
        return;
      case 'request':
        this.#seeRequest(event);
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
    this.#count('enters', processOf(name));
    if (this.#openGates.has(name)) this.#closeGate(name);
  }

  #seeDeath(contender: string): void {
    for (const name of this.#activities.keys()) {
      if (processOf(name) === contender) this.#activities.set(name, 'busy');
    }
  }

  #seeRequest({ by, at, topic }: EventOf<'request'>): void {
    this.#requestedAt.set(by, at);
    if (topic === 'lock') this.#count('requests', by);
    if (topic !== 'heartbeat' || !this.#holdsBySession(by)) return;
    this.#count('heartbeats', by);
    this.#count('renewals', by);
  }

  #seeChangeOfKey({ what, replicated, by }: EventOf<'change'>): void {
    const isRewrite = (what === 'renewed' || what === 'overwritten') && !replicated;
    if (isRewrite && by && this.#isHolder(by)) this.#count('renewals', by);
  }

  /** An application's holds are numbered within their process, so its holder is called `c1/1`. */
  #isHolder(name: string): boolean {
    return this.is(name, 'inside') || this.is(`${name}/1`, 'inside');
  }

  #holdsBySession(name: string): boolean {
    return (
      this.#isHolder(name) &&
      this.#watch.run.entries.open.some(({ owner, created }) => owner === name && created.ephemeral)
    );
  }

  #count(what: Counted, name: string): void {
    this.#counts[what].set(name, this.count(what, name) + 1);
  }

  /** How often this has happened to the named process, or to all of them together. */
  count(what: Counted, name?: string): number {
    const counts = this.#counts[what];
    return name === undefined
      ? [...counts.values()].reduce((sum, count) => sum + count, 0)
      : (counts.get(name) ?? 0);
  }

  #closeGate(name: string): void {
    this.#openGates.delete(name);
    // The contender may have died meanwhile. Once restarted, it finds the gate closed.
    this.#contenders.gate(name, 'acquire', 'closed').catch(() => {});
  }

  is(name: string, ...activities: readonly Activity[]): boolean {
    return activities.includes(this.#activities.get(name) ?? 'busy');
  }

  lastRequestOf(name: string): Nanos {
    return this.#requestedAt.get(name) ?? 0;
  }

  wantsLock(name: string): boolean {
    return this.#openGates.has(name) || this.is(name, 'asking');
  }

  /**
   * Whether a server stores something of this contender's for the lock, such as a key or a place in
   * a queue.
   */
  hasEntry(name: string): boolean {
    return this.#watch.run.entries.open.some(({ owner }) => owner === processOf(name));
  }

  /** Lets the contender ask for the lock. Once inside, it stays until `leave`, or for `atMost`. */
  async ask(
    name: string,
    duration: 'once' | 'until-inside' = 'until-inside',
    atMost?: Millis,
  ): Promise<void> {
    if (this.is(name, 'inside')) return;
    this.#openGates.set(name, duration);
    await this.#contenders.gate(name, 'exit', 'closed', atMost);
    // It may have entered meanwhile.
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
