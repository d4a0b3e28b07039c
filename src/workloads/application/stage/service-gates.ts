/**
 * Lets the usual stories run on an unmodified service. Their steps are written for contenders that
 * report each attempt and wait at gates. This class imitates both for one key:
 *
 * - A closed acquire gate stops `--load`. An instance with work of its own is held back by a trap
 *   on its first query.
 * - A closed exit gate detains a holder by stopping its processes, which looks like slow work. They
 *   are resumed in time to finish within their leases.
 * - The queries for the key are *shown* to the steps as the events of a contender: `invoke`, `ok`,
 *   `fail`, `enter` and `exit`. These are never written to the history.
 */

import { join } from 'node:path';
import { expiryOf } from '../../../history/entries.ts';
import { namesKey } from '../../../model/conversation.ts';
import { pause, until, within } from '../../../model/deadline.ts';
import type { Body, EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { matchesPattern, type ServiceTraits, serviceOutputOf } from '../../../model/service.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import type { GateName } from '../../../model/stored/contender-lines.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import type { ProxyControl, Trap } from '../../../model/trap.ts';
import type { ContenderControl, GateState } from '../../../testbed/contender-control.ts';
import { lateStartError, showStart } from '../../../testbed/drivers/slow-start.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';
import { Watch } from '../../../testbed/watch.ts';
import { isRelease } from '../witness/query-witness.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';

const STOP_LIMIT: Millis = 1_000;
/** A query that was sent before a stop is in the history after this time. */
const IN_FLIGHT: Millis = 15;
/** A detained holder is resumed so that this share of its lease is left when its work is done. */
const SPARE_LEASE = 0.1;
/**
 * A holder may be stopped for this share of its session's timeout, however long ago its last
 * heartbeat was.
 */
const SESSION_SHARE = 0.3;
/**
 * If a fault has stopped a holder and another instance enters, the steps learn of that only after
 * this time. So they resume the first holder later, which makes the overlap long enough for a log
 * to prove it.
 */
const OVERLAP_TIME: Millis = 120;

export interface ServiceGatesOptions {
  readonly service: ServiceTraits;
  readonly usualHold: Millis;
  /** The scenario holds back the reply that grants a key, until another instance has that key. */
  readonly withholdsGrants: boolean;
  readonly begin: Begin;
  readonly history: LiveHistory;
  readonly witness: ServiceWitness;
  readonly contenders: ContenderControl;
  readonly signal: AbortSignal;
}

interface StartWait {
  readonly limit: Millis;
  /** The folder of the instances' output. */
  readonly logs: string;
  /** Shows the wait to the user. */
  readonly doing: (text: string) => void;
}

export class ServiceGates implements Disposable {
  readonly #options: ServiceGatesOptions;
  readonly #unread: HistoryEvent[] = [];
  /** The events that the steps wait for: the real ones, and the imitated ones. */
  readonly watch: Watch;
  /** The key that the scenario is about. */
  key: string;
  readonly #traps = new Map<string, Trap>();
  /** Closed exit gates, and how long each keeps a holder at most. */
  readonly #exitGates = new Map<string, Millis>();
  /** The instances that an exit gate has stopped, each with the timer that resumes it. */
  readonly #detained = new Map<string, NodeJS.Timeout>();
  readonly #stoppedByFault = new Set<string>();
  /** For each instance, the number (`op`) of its open hold that the steps have been shown. */
  readonly #shownHolds = new Map<string, number>();
  /** The operation of each query that the steps have been shown, by the query's ID. */
  readonly #operationByQuery = new Map<number, 'acquire' | 'release'>();
  /** The IDs of the queries whose reply has been delivered. */
  readonly #answered = new Set<number>();
  /** The creation of each key whose reply has not been delivered yet, by the ID of its query. */
  readonly #withheldGrants = new Map<number, EventOf<'change'>>();

  constructor(options: ServiceGatesOptions) {
    this.#options = options;
    this.watch = new Watch(() => this.#unread.splice(0), options.begin);
    this.key = options.service.busiestKey ?? '';
    options.history.watch.onEvent((event) => this.#see(event));
  }

  /**
   * Traps each instance's first query about a lock. Call it before the instances start, if they
   * have work of their own.
   */
  async holdFirstQueries(proxy: ProxyControl): Promise<void> {
    for (const contender of this.#options.begin.contenders) {
      this.#traps.set(
        contender,
        await proxy.setTrap({
          contender,
          topics: ['lock'],
          count: 1,
          holds: 'request',
          scope: 'contender',
        }),
      );
    }
  }

  /**
   * Resolves when every instance has asked for a lock.
   * @returns the key that the first instance asks for
   */
  async firstQueries({ limit, logs, doing }: StartWait): Promise<string | undefined> {
    const { service, signal } = this.#options;
    const starting = new Set(this.#traps.keys());
    using _ = starting.size > 0 ? showStart(doing, logs, () => [...starting][0] ?? '') : undefined;
    const caughtQueries = [...this.#traps].map(([instance, trap]) => {
      const late = (): Error =>
        lateStartError({
          instance,
          goal: 'ask for its lock',
          limit,
          output: join(logs, serviceOutputOf(instance)),
        });
      return within(limit, late, trap.sprung, signal).finally(() => starting.delete(instance));
    });
    const [first] = await Promise.all(caughtQueries);
    // A key that ends in an ellipsis was cut short when it was recorded.
    return first?.keys.find(
      (key) => !key.endsWith('…') && matchesPattern(service.locks?.pattern ?? '', key),
    );
  }

  async #liftTraps(instances: readonly string[]): Promise<void> {
    const traps = instances.flatMap((instance) => this.#traps.get(instance) ?? []);
    for (const instance of instances) this.#traps.delete(instance);
    await Promise.all(traps.map((trap) => trap.lift()));
  }

  /** Lets the trapped queries through, except those of the instances that are to wait. */
  go(waiting: readonly string[]): Promise<void> {
    return this.#liftTraps(
      [...this.#traps.keys()].filter((instance) => !waiting.includes(instance)),
    );
  }

  /**
   * The control of the instances for steps and faults, with the imitated gates in place of real
   * ones.
   */
  get contenders(): ContenderControl {
    const { contenders } = this.#options;
    const overrides: Partial<ContenderControl> = {
      gate: (instance, gate, state, atMost) => this.#gate(instance, gate, state, atMost),
      recover: () => {
        this[Symbol.dispose]();
        contenders.recover();
      },
      // A detained holder is stopped (process state T), but must count as being at work (S).
      states: (instance) =>
        contenders
          .states(instance)
          .map((state) => (state === 'T' && !this.#stoppedByFault.has(instance) ? 'S' : state)),
      stop: (instance) => {
        this.#stoppedByFault.add(instance);
        contenders.stop(instance);
      },
      resume: (instance) => {
        this.#stoppedByFault.delete(instance);
        if (!this.#detained.has(instance)) contenders.resume(instance);
      },
    };
    return new Proxy(contenders, {
      get: (target, name: keyof ContenderControl) => {
        const member = overrides[name] ?? target[name];
        return typeof member === 'function' ? member.bind(target) : member;
      },
    });
  }

  async #gate(
    instance: string,
    gate: GateName,
    state: GateState,
    atMost = Number.POSITIVE_INFINITY,
  ): Promise<void> {
    if (gate === 'acquire') {
      await Promise.all([
        this.#options.contenders.gate(instance, gate, state),
        state === 'open' && this.#liftTraps([instance]),
      ]);
    } else if (state === 'closed') {
      this.#exitGates.set(instance, atMost);
    } else {
      this.#exitGates.delete(instance);
      this.#endDetention(instance);
    }
  }

  #see(event: HistoryEvent): void {
    if (this.#options.withholdsGrants) this.#followWithheldGrants(event);
    if (event.type === 'enter') {
      if (event.key === this.key) void this.#entered(event);
    } else if (event.type === 'exit') {
      this.#exited(event);
    } else {
      if (event.type === 'death') this.#shownHolds.delete(event.contender);
      this.#show(event);
      if (event.type === 'request' || event.type === 'reply') this.#showAsOperation(event);
    }
  }

  /**
   * Several threads of an instance may each be waiting for a withheld grant. The first of their
   * keys that another instance takes becomes the key that the scenario is about.
   */
  #followWithheldGrants(event: HistoryEvent): void {
    if (event.type === 'reply' && event.request !== undefined) {
      this.#answered.add(event.request);
      this.#withheldGrants.delete(event.request);
    } else if (event.type === 'change' && event.what === 'created' && event.request !== undefined) {
      if (!this.#answered.has(event.request)) this.#withheldGrants.set(event.request, event);
    } else if (
      event.type === 'enter' &&
      this.#exitGates.has(processOf(event.writer)) &&
      this.#shownHolds.size + this.#detained.size === 0
    ) {
      // This instance is to be detained, and no holder has been chosen yet, so the key may still
      // change.
      const isWithheldFromOther = [...this.#withheldGrants.values()].some(
        ({ key, by }) => key === event.key && by !== processOf(event.writer),
      );
      if (isWithheldFromOther) this.key = event.key;
    }
  }

  #show(event: HistoryEvent): void {
    this.#unread.push(event);
    this.watch.look();
  }

  #showAs(instance: string, body: Body): void {
    this.#show({
      writer: instance,
      incarnation: 1,
      seq: 0,
      at: this.#options.history.clock.now(),
      ...body,
    });
  }

  /**
   * Shows a query or reply as the start or end of an acquire or a release. Every reply to an
   * attempt is shown as `fail`. If it was a grant, `#entered` shows an `ok` too.
   */
  #showAsOperation(event: EventOf<'request' | 'reply'>): void {
    const { key } = this;
    if (event.type === 'request') {
      // `locks` is undefined on other servers than Redis.
      const { locks } = this.#options.service;
      const f = locks && isRelease(locks, event, key) ? 'release' : 'acquire';
      // Queries for any key of a detained instance count too, since a rival's threads may all be
      // waiting for those.
      const heldKeys = [...this.#detained.keys()].flatMap((instance) =>
        this.#options.witness.holds.of(instance).map((hold) => hold.key),
      );
      // On other servers than Redis, `--load` causes every query, and it asks for this key.
      const isAboutKey = locks
        ? [key, ...heldKeys].some((heldKey) => namesKey(event, heldKey))
        : event.topic !== 'heartbeat';
      // A holder's further queries are renewals, or come from its other threads. They are no
      // attempts.
      const isFromHolder = f === 'acquire' && this.#shownHolds.has(event.by);
      if (!isAboutKey || isFromHolder) return;
      this.#operationByQuery.set(event.id, f);
      this.#showAs(event.by, { type: 'invoke', op: event.id, f, key });
      return;
    }
    const op = event.request ?? -1;
    const f = this.#operationByQuery.get(op);
    if (f === 'release' && !event.error) this.#showAs(event.by, { type: 'ok', op, f, key });
    if (f === 'acquire') this.#showAs(event.by, { type: 'fail', op, f, key, reason: 'answered' });
  }

  /** Detains the new holder if its exit gate is closed, and then shows its grant to the steps. */
  async #entered({ writer, op, key }: EventOf<'enter'>): Promise<void> {
    const instance = processOf(writer);
    if (this.#shownHolds.has(instance) || this.#detained.has(instance)) return;
    const atMost = this.#exitGates.get(instance);
    if (atMost !== undefined && !(await this.#detain(instance, writer, atMost))) return;
    const mustProlongOverlap =
      this.#options.service.log && this.#stoppedByFault.size > 0 && this.#detained.has(instance);
    if (mustProlongOverlap) await pause(OVERLAP_TIME);
    this.#shownHolds.set(instance, op);
    this.#showAs(instance, { type: 'ok', op, f: 'acquire', key });
    this.#showAs(instance, { type: 'enter', op, key });
  }

  #exited({ writer, op, key }: EventOf<'exit'>): void {
    const instance = processOf(writer);
    if (this.#shownHolds.get(instance) !== op) return;
    this.#shownHolds.delete(instance);
    this.#showAs(instance, { type: 'exit', op, key });
  }

  /**
   * Stops the holder's processes, unless too little of its lease is left for that.
   * @returns whether the holder is still inside, stopped or not. If it has left, its next hold is
   * tried.
   */
  async #detain(instance: string, writer: string, atMost: Millis): Promise<boolean> {
    const { contenders, witness } = this.#options;
    const hold = witness.holds
      .of(instance)
      .find(({ key, lane }) => key === this.key && writer === `${instance}/${lane}`);
    if (!hold) return false;
    const limit = Math.min(atMost, this.#timeLeft(instance));
    if (limit <= IN_FLIGHT) return true;
    contenders.stop(instance);
    const timer = setTimeout(() => this.#endDetention(instance), limit);
    this.#detained.set(instance, timer);
    const standsStill = async (): Promise<true | undefined> =>
      contenders.states(instance).every((state) => state === 'T') || undefined;
    await until(STOP_LIMIT, instance, standsStill).catch(() => {});
    await pause(IN_FLIGHT);
    // The holder may have left just before it stopped, so the record of holds is brought up to
    // date.
    witness.look();
    const isInside = witness.holds.of(instance).includes(hold);
    if (!isInside) this.#endDetention(instance);
    return isInside;
  }

  /** How long the instance may stand still, and yet finish all its holds within their leases. */
  #timeLeft(instance: string): Millis {
    const { witness, history, usualHold, begin } = this.#options;
    if (begin.session !== undefined) return SESSION_SHARE * begin.session;
    const lease = begin.ttl ?? Number.POSITIVE_INFINITY;
    const now = history.clock.now();
    const keys = witness.holds.of(instance).map(({ key }) => key);
    // When each of these keys expires on the servers.
    const ends = history.watch.run.entries.open
      .filter(({ owner, key }) => owner === instance && keys.includes(key))
      .map(expiryOf);
    const left = Math.min(
      lease,
      ...ends.filter((end) => end > now).map((end) => nanosToMillis(end - now)),
    );
    // A holder that renews its lease needs only the time to do so, not the time to finish its work.
    const timeToFinish = this.watch.run.lock.renews ? SPARE_LEASE * lease : usualHold;
    return Number.isFinite(lease) ? left - SPARE_LEASE * lease - timeToFinish : left;
  }

  #endDetention(instance: string): void {
    clearTimeout(this.#detained.get(instance));
    if (!this.#detained.delete(instance)) return;
    if (this.#shownHolds.has(instance)) {
      this.#showAs(instance, { type: 'gate', gate: 'exit', state: 'passed' });
    }
    if (!this.#stoppedByFault.has(instance)) this.#options.contenders.resume(instance);
  }

  /** Opens all gates. */
  [Symbol.dispose](): void {
    this.#exitGates.clear();
    for (const instance of [...this.#detained.keys()]) this.#endDetention(instance);
    // This fails if the proxy has already been closed, and nothing is held back then.
    this.go([]).catch(() => {});
  }
}
