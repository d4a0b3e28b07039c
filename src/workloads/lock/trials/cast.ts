/**
 * Directs each contender by its gates, one move at a time, and knows from the history what it is
 * doing.
 */
import type { HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';
import type { Watch } from '../../../testbed/watch.ts';

/**
 * `idle`: it waits at its acquire gate. `busy`: it starts, releases the lock, or is between two
 * attempts.
 */
type Activity = 'idle' | 'asking' | 'inside' | 'busy';

/**
 * `renewals`: of the lock or its session, during a hold. `requests`: about the lock. `heartbeats`:
 * of a session that holds the lock.
 */
type Counted = 'enters' | 'renewals' | 'requests' | 'heartbeats';

export class Cast {
  /** The writer of the last `enter`. */
  lastHold: string | undefined;
  readonly #contenders: ContenderControl;
  readonly #watch: Watch;
  readonly #signal: AbortSignal;
  #waits = new AbortController();
  readonly #activities = new Map<string, Activity>();
  /** Contenders whose acquire gate is open: for one attempt, or until they enter. */
  readonly #openGates = new Map<string, 'once' | 'until-inside'>();
  readonly #requestedAt = new Map<string, Nanos>();
  /** By contender. */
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
        if (event.f !== 'acquire') return;
        this.#activities.set(writer, 'asking');
        if (this.#openGates.get(writer) === 'once') this.#closeGate(writer);
        return;
      case 'enter':
        this.#activities.set(writer, 'inside');
        this.lastHold = writer;
        this.#count('enters', processOf(writer));
        if (this.#openGates.has(writer)) this.#closeGate(writer);
        return;
      case 'exit':
        return void this.#activities.set(writer, 'busy');
      case 'death':
        for (const name of this.#activities.keys()) {
          if (processOf(name) === event.contender) this.#activities.set(name, 'busy');
        }
        return;
      case 'ok':
        if (event.f === 'extend') this.#count('renewals', processOf(writer));
        return;
      case 'request':
        this.#requestedAt.set(event.by, event.at);
        if (event.topic === 'lock') this.#count('requests', event.by);
        if (event.topic !== 'heartbeat' || !this.#holdsBySession(event.by)) return;
        this.#count('heartbeats', event.by);
        this.#count('renewals', event.by);
        return;
      case 'change':
        if (
          (event.what === 'renewed' || event.what === 'overwritten') &&
          !event.replicated &&
          event.by &&
          this.#isHolder(event.by)
        ) {
          this.#count('renewals', event.by);
        }
    }
  }

  /** The holds of an application are named after their lanes. */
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

  /** Without a name: of all contenders. */
  count(what: Counted, name?: string): number {
    const counts = this.#counts[what];
    return name === undefined
      ? [...counts.values()].reduce((sum, count) => sum + count, 0)
      : (counts.get(name) ?? 0);
  }

  #closeGate(name: string): void {
    this.#openGates.delete(name);
    // It may have died since, and its next incarnation finds the gate closed.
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

  hasEntry(name: string): boolean {
    return this.#watch.run.entries.open.some(({ owner }) => owner === processOf(name));
  }

  /** Lets it ask for the lock. Once inside, it stays until `leave`, or for `atMost`. */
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

  /** It leaves now, or as soon as it has entered. */
  leave(name: string): Promise<void> {
    return this.#contenders.gate(name, 'exit', 'open');
  }

  /** It begins no further attempt. */
  keep(name: string): Promise<void> {
    this.#openGates.delete(name);
    return this.#contenders.gate(name, 'acquire', 'closed');
  }

  /** @returns whether it is inside within the limit */
  async take(name: string, limit: Millis): Promise<boolean> {
    await this.ask(name);
    return this.until(() => this.is(name, 'inside'), limit);
  }

  /** Rejects the waits that are under way. */
  endWaits(): void {
    this.#waits.abort();
    this.#waits = new AbortController();
  }

  /** @returns whether the condition has come true within the limit */
  async until(condition: () => boolean, limit: Millis): Promise<boolean> {
    const signal = AbortSignal.any([this.#signal, this.#waits.signal]);
    this.#watch.mark();
    return (
      condition() ||
      (await unlessLate(this.#watch.next(condition, limit, signal), undefined, this.#signal)) !==
        undefined
    );
  }
}
