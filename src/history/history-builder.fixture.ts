/**
 * Builds a history for a unit test, line by line in file order. It fills in sequence numbers, times
 * and the `end` line. For example, two holders at once are `new
 * HistoryBuilder().acquireAndEnter('c1').acquireAndEnter('c2').exit('c1').finish()`.
 */

import type { Body, HistoryEvent } from '../model/event.ts';
import type { Expectation } from '../model/expectation.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { NodeAnswer, OperationKind } from '../model/stored/contender-lines.ts';
import { type Millis, millisToNanos, type Nanos } from '../model/time.ts';
import { arrangementOf } from '../model/topology.ts';

export const KEY = 'lock:orders';
/** The expectation that nothing is violated. */
export const HOLDS: Expectation = { kind: 'violations', required: [], allowed: [] };

/** Fields of the `begin` line, which `Begin` explains. `ttl: null` is a lock without a lease. */
interface HistoryBuilderOptions {
  readonly thresholds?: readonly string[];
  readonly topology?: Begin['topology'];
  readonly nodes?: readonly string[];
  readonly ttl?: Millis | null;
  readonly expectation?: Expectation;
  readonly faultsMeetLiveLock?: boolean;
  readonly work?: true;
  readonly lockPer?: Begin['lockPer'];
  readonly witness?: Begin['witness'];
  readonly unwatched?: true;
  readonly allGaps?: true;
  readonly longWork?: true;
  readonly isOwnScenario?: true;
  readonly renewed?: true;
  readonly session?: Millis;
  readonly application?: Begin['application'];
  readonly askedTtl?: Millis;
  readonly reference?: Begin['reference'];
}

export class HistoryBuilder {
  readonly events: HistoryEvent[] = [];
  readonly #seqs = new Map<string, number>();
  readonly #ops = new Map<string, number>();
  readonly #incarnations = new Map<string, number>();
  #now: Nanos = 0;

  constructor({
    ttl = 1_000,
    expectation = HOLDS,
    faultsMeetLiveLock = false,
    thresholds = [],
    topology = 'independent',
    nodes = ['redis-1'],
    work,
    lockPer,
    witness,
    unwatched,
    allGaps,
    longWork,
    isOwnScenario,
    renewed,
    session,
    application,
    askedTtl,
    reference,
  }: HistoryBuilderOptions = {}) {
    const begin: Begin = {
      type: 'begin',
      // Tests state a query by its text, from which the migration derives its fields.
      version: 1,
      scenario: 'test',
      lock: 'test',
      topology,
      deciding: arrangementOf(topology) ?? { grants: 'one', needs: 'one' },
      infra: 'none',
      seed: '0',
      keys: [KEY],
      ...(ttl !== null && { ttl }),
      contenders: ['c1', 'c2', 'c3'],
      ...(work && { work }),
      ...(lockPer && { lockPer }),
      ...(witness && { witness }),
      ...(unwatched && { unwatched }),
      ...(allGaps && { allGaps }),
      ...(longWork && { longWork }),
      ...(isOwnScenario && { isOwnScenario }),
      ...(renewed && { renewed }),
      ...(session && { session }),
      ...(application && { application }),
      ...(askedTtl && { askedTtl }),
      nodes,
      expectation,
      ...(reference && { reference }),
      thresholds,
      coverage: { faultsMeetLiveLock },
      origin: '0',
      startedAt: '2026-01-01T00:00:00.000Z',
    };
    this.line('conductor', begin);
  }

  /** Advances the clock. Each line advances it by 1 ms more. */
  wait(duration: Millis): this {
    this.#now += millisToNanos(duration);
    return this;
  }

  get now(): Nanos {
    return this.#now;
  }

  /** Appends any line. `at` defaults to the builder's clock. */
  line(writer: string, body: Body, at?: Nanos): this {
    const incarnation = this.#incarnations.get(writer) ?? 1;
    const name = `${writer}#${incarnation}`;
    const seq = (this.#seqs.get(name) ?? 0) + 1;
    this.#seqs.set(name, seq);
    this.#now += millisToNanos(1);
    this.events.push({ writer, incarnation, seq, at: at ?? this.#now, ...body });
    return this;
  }

  /** Starts the contender again, as another process of the same name. */
  restart(writer: string): this {
    this.#incarnations.set(writer, (this.#incarnations.get(writer) ?? 1) + 1);
    this.#ops.delete(writer);
    return this;
  }

  #op(writer: string): number {
    const op = (this.#ops.get(writer) ?? 0) + 1;
    this.#ops.set(writer, op);
    return op;
  }

  invoke(
    writer: string,
    f: OperationKind,
    more: { token?: string; value?: string; basis?: string; key?: string } = {},
  ): number {
    const { key = KEY, ...rest } = more;
    const op = this.#op(writer);
    this.line(writer, { type: 'invoke', op, f, key, ...rest });
    return op;
  }

  /** `invoke` and `ok` of an acquire. The token defaults to the contender's name. */
  acquire(
    writer: string,
    more: {
      token?: string;
      until?: Nanos;
      start?: Nanos;
      fencing?: string;
      nodes?: readonly string[];
      key?: string;
      took?: Millis;
    } = {},
  ): this {
    const { key = KEY, nodes = [], took = 0, token = writer, ...rest } = more;
    const op = this.invoke(writer, 'acquire', { key });
    this.wait(took);
    const answers: NodeAnswer[] = nodes.map((node) => ({ node, said: 'granted', at: this.#now }));
    return this.line(writer, {
      type: 'ok',
      op,
      f: 'acquire',
      key,
      token,
      ...rest,
      ...(nodes.length > 0 && { answers }),
    });
  }

  refused(writer: string): this {
    const op = this.invoke(writer, 'acquire');
    return this.line(writer, {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'held by another',
    });
  }

  /** The `op` number of the writer's last successful acquire, or 0. */
  #acquireOf(writer: string): number {
    const incarnation = this.#incarnations.get(writer) ?? 1;
    const ok = this.events.findLast(
      (event) =>
        event.type === 'ok' &&
        event.f === 'acquire' &&
        event.writer === writer &&
        event.incarnation === incarnation,
    );
    return ok?.type === 'ok' ? ok.op : 0;
  }

  enter(writer: string, key = KEY): this {
    return this.line(writer, { type: 'enter', op: this.#acquireOf(writer), key });
  }

  exit(writer: string, key = KEY): this {
    return this.line(writer, { type: 'exit', op: this.#acquireOf(writer), key });
  }

  acquireAndEnter(writer: string, more: Parameters<HistoryBuilder['acquire']>[1] = {}): this {
    return this.acquire(writer, more).enter(writer, more.key);
  }

  exitAndRelease(writer: string, key = KEY): this {
    this.exit(writer, key);
    const op = this.invoke(writer, 'release', { token: writer, key });
    return this.line(writer, { type: 'ok', op, f: 'release', key });
  }

  extend(
    writer: string,
    outcome: 'ok' | 'fail' | 'info' = 'ok',
    more: { readonly reported?: true } = {},
  ): this {
    const op = this.invoke(writer, 'extend', { token: writer, ...more });
    if (outcome === 'ok') return this.line(writer, { type: 'ok', op, f: 'extend', key: KEY });
    return this.line(writer, { type: outcome, op, f: 'extend', key: KEY, reason: 'test' });
  }

  /**
   * What the servers had for the lock's key: its value by node, or `null`. Its time to live
   * defaults to one second.
   */
  observed(
    nodes: Readonly<Record<string, string | null | { readonly error: string }>>,
    pttl = 1_000,
  ): this {
    const keys = Object.entries(nodes).map(
      ([node, key]) => [node, typeof key === 'string' ? { value: key, pttl } : key] as const,
    );
    const from = this.#now + millisToNanos(1);
    return this.line('conductor', {
      type: 'observed',
      on: 'test',
      key: KEY,
      from,
      nodes: Object.fromEntries(keys),
    });
  }

  /** The lock is free, but its queue still has an entry of this dead contender. */
  leftInQueue(contender: string, entry: string): this {
    const deadInQueue = [{ contender, node: 'redis-1', entry }];
    return this.line('conductor', {
      type: 'observed',
      on: 'test',
      key: KEY,
      from: this.#now,
      nodes: { 'redis-1': null },
      deadInQueue,
    });
  }

  /** Acquire, enter, exit and release, so that the history has contention and grants. */
  turn(writer: string, key = KEY): this {
    return this.acquireAndEnter(writer, { key }).exitAndRelease(writer, key);
  }

  read(writer: string, value: string): this {
    const op = this.invoke(writer, 'read');
    return this.line(writer, { type: 'ok', op, f: 'read', key: KEY, value });
  }

  write(writer: string, value: string, basis: string, replaced: string): this {
    const op = this.invoke(writer, 'write', { value, basis });
    return this.line(writer, { type: 'ok', op, f: 'write', key: KEY, replaced });
  }

  fault(
    step: string,
    phase: 'inject' | 'proved' | 'unproved' | 'heal' | 'healed' | 'unhealed',
    more: {
      fault?: string;
      nodes?: readonly string[];
      targets?: readonly string[];
      detail?: string;
    } = {},
  ): this {
    const {
      fault = 'kill',
      nodes = ['redis-1'],
      targets = nodes,
      detail = `${fault} ${targets.join(', ')}`,
    } = more;
    return this.line('nemesis', { type: 'fault', step, phase, fault, targets, nodes, detail });
  }

  kill(contender: string): this {
    return this.line('nemesis', {
      type: 'kill',
      contender,
      of: this.#incarnations.get(contender) ?? 1,
      reason: 'test',
    });
  }

  death(contender: string): this {
    return this.line('conductor', {
      type: 'death',
      contender,
      of: this.#incarnations.get(contender) ?? 1,
      code: null,
      signal: 'SIGKILL',
    });
  }

  finish(): HistoryEvent[] {
    const counts = {
      ...Object.fromEntries(this.#seqs),
      'conductor#1': (this.#seqs.get('conductor#1') ?? 0) + 1,
    };
    this.line('conductor', { type: 'end', counts });
    return this.events;
  }
}

/** The bytes of a history file with these lines. */
export async function* bytesOf(
  lines: readonly (HistoryEvent | string)[],
  tail = '\n',
): AsyncGenerator<Uint8Array> {
  yield Buffer.from(
    lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n') + tail,
  );
}
