/**
 * A model of an application in memory, on which the serial check can be tested without servers.
 *
 * A request is a generator. At its `yield`, a race holds it back while the other request runs, and
 * it returns its HTTP status. A command yields `NEXT_HTTP_REQUEST` between its HTTP requests. As on
 * real servers, a restore resets neither the ids nor the clock.
 */

import type { Pair, Side } from '../../../../model/app-request.ts';
import type { DataFault } from '../../../../model/data.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { TableChanges, TableRow } from '../../../../model/table-changes.ts';
import type { Millis } from '../../../../model/time.ts';
import { HOMES } from '../../service/clients/clients.ts';
import { type HttpStep, replyOfSteps } from '../../service/clients/reply.ts';
import type {
  Observation,
  ObservedCall,
  ObservedWrite,
  PlannedCall,
  PlayOrder,
} from '../../service/rows/observation.ts';
import { profileOf } from '../../service/service.fixture.ts';
import type { SerialAnswer } from './serial-answer.ts';
import { SerialCheck } from './serial-check.ts';

export const NEXT_HTTP_REQUEST = 'next HTTP request';

type Values = Readonly<Record<string, string | number | null>>;
type Tables = Record<string, readonly TableRow[]>;

/** What a request or a background job can use. */
export interface Database {
  readonly instance: string;
  /** In milliseconds since 1970. */
  now(): number;
  /** Reads the only row of `shop`, which begins with a `stock` of 10, no `views` and no `note`. */
  read(column: string): number;
  update(values: Values): void;
  /** The row gets a new `id`. */
  insert(table: string, values?: Values): void;
}

type Handling = Generator<typeof NEXT_HTTP_REQUEST | undefined, number>;
export type Handler = (database: Database) => Handling;

interface Model {
  /** With one handler, its request races with itself. */
  readonly handlers: readonly Handler[];
  readonly options?: ServiceOptions;
  /** Default: `POST`. */
  readonly method?: string;
  readonly areCommands?: boolean;
  /** It runs once in every 100 ms. */
  readonly job?: (database: Database) => void;
}

interface Trial {
  readonly fault?: DataFault;
  /** The fault has hit a worker that polls this table for its jobs. */
  readonly polled?: string;
  /** Runs when both calls have ended. */
  readonly afterCalls?: (database: Database) => void;
  /** Runs while the check waits for `--settle`. */
  readonly whileSettling?: (database: Database) => void;
  readonly isUnfinished?: boolean;
  readonly provedHarm?: readonly string[];
}

const SETUP: Tables = { shop: [{ id: '1', stock: '10', views: '0', note: null }] };
const JOB_PERIOD: Millis = 100;
const CALLS = ([1, 2] as const).map((side) => ({ side, instance: HOMES[side] }));

const asRow = (values: Values): TableRow =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, value === null ? null : String(value)]),
  );

interface RunningCall {
  /** Runs to the next `yield`, and says whether the call is still within its HTTP request. */
  advance(): boolean;
  finish(): ObservedCall;
}

export class Application {
  readonly check: SerialCheck;
  pair: Pair;
  /** How many serial orders and watches have been played. */
  played = 0;
  /** In milliseconds since 1970. */
  now = Date.UTC(2030, 0, 1);
  readonly #model: Model;
  #tables = SETUP;
  #lastId = 1;
  #events = 0;

  constructor(model: Model) {
    const { handlers, options, method = 'POST', areCommands } = model;
    const requests = handlers.map(({ name }) =>
      areCommands ? { name, command: name } : { name, http: { method, path: '/' } },
    );
    this.#model = model;
    this.pair = [0, handlers.length - 1];
    this.check = new SerialCheck(
      { requests, verifySerial: true, ...options },
      { data: 'overwritten', ofBackground: [] },
      () => this.now,
    );
  }

  #databaseFor(instance: string, writes: ObservedWrite[] = []): Database {
    const write = (verb: string, table: string, rows: readonly TableRow[]): void => {
      writes.push({ shape: `${verb} ${table}`, table });
      this.#tables = { ...this.#tables, [table]: rows };
    };
    const shop = () => this.#tables['shop']?.[0];
    return {
      instance,
      now: () => this.now,
      read: (column) => Number(shop()?.[column]),
      update: (values) => write('UPDATE', 'shop', [{ ...shop(), ...asRow(values) }]),
      insert: (table, values) => {
        this.#lastId += 1;
        const row = asRow({ id: this.#lastId, ...values });
        write('INSERT', table, [...(this.#tables[table] ?? []), row]);
      },
    };
  }

  #pass(time: Millis): void {
    const rounds = Math.floor((this.now + time) / JOB_PERIOD) - Math.floor(this.now / JOB_PERIOD);
    this.now += time;
    for (let round = 0; round < rounds; round += 1) this.#model.job?.(this.#databaseFor('job'));
  }

  #handlerOf(side: Side): Handler {
    return this.#model.handlers[this.pair[side - 1] as number] as Handler;
  }

  #begin({ side, instance }: PlannedCall): RunningCall {
    const writes: ObservedWrite[] = [];
    const handling = this.#handlerOf(side)(this.#databaseFor(instance, writes));
    const steps: HttpStep[] = [];
    let from: number | undefined;
    let isDone = false;
    const advance = (): boolean => {
      if (isDone) return false;
      this.#events += 2;
      from ??= this.#events;
      const { done = false, value } = handling.next();
      if (value === undefined) return true;
      const status = value === NEXT_HTTP_REQUEST ? 200 : value;
      steps.push({ from, to: this.#events + 1, answer: { status, body: '' } });
      from = undefined;
      isDone = done;
      return false;
    };
    const finish = (): ObservedCall => {
      while (!isDone) advance();
      this.#pass(40);
      return { side, instance, writes, reads: ['shop'], ...replyOfSteps(steps) };
    };
    return { advance, finish };
  }

  #observe(calls: readonly ObservedCall[]): Observation {
    const changes = Object.entries(this.#tables).flatMap(([table, rows]): TableChanges[] => {
      const before = SETUP[table] ?? [];
      const added = rows.filter((row) => !before.includes(row));
      const removed = before.filter((row) => !rows.includes(row));
      return added.length > 0 ? [{ table, key: ['id'], added, removed }] : [];
    });
    return { calls: [...calls], changes };
  }

  readonly #play: PlayOrder = async ({ calls, turns, idleFor, isIdleAtEnd, delay = 0 }) => {
    this.played += 1;
    this.#tables = SETUP;
    this.#pass(delay);
    if (idleFor !== undefined && calls.length === 0) {
      this.#pass(idleFor);
      return [this.#observe([])];
    }
    const running = calls.map((call) => this.#begin(call));
    if (turns) {
      for (const turn of turns) {
        while (running[turn]?.advance());
      }
      return [this.#observe(running.map(({ finish }) => finish()))];
    }
    const ended: ObservedCall[] = [];
    const observations = running.map(({ finish }) => {
      ended.push(finish());
      if (ended.length === 1 && !isIdleAtEnd) this.#pass(idleFor ?? 0);
      return this.#observe(ended);
    });
    if (!isIdleAtEnd) return observations;
    this.#pass(idleFor ?? 0);
    return [...observations, this.#observe(ended)];
  };

  get #profile() {
    return profileOf([], this.#model.job && { writesEvery: JOB_PERIOD });
  }

  /** Takes the samples. `race` does that too, unless it has been done. */
  prepare(): Promise<void> {
    return this.check.prepare({ pair: this.pair }, CALLS, this.#profile, this.#play);
  }

  /** Holds side 1 back at its first `yield` while side 2 runs, and has the result judged. */
  async race(trial: Trial = {}): Promise<SerialAnswer> {
    const { fault = 'race', afterCalls, whileSettling, polled, isUnfinished = false } = trial;
    await this.prepare();
    this.#tables = SETUP;
    const beganAt = this.now;
    const [held, rival] = CALLS.map((call) => this.#begin(call)) as [RunningCall, RunningCall];
    held.advance();
    const calls = [rival.finish(), held.finish()].toReversed();
    afterCalls?.(this.#databaseFor('job'));
    const settle = async (passes: () => Promise<boolean>) => {
      whileSettling?.(this.#databaseFor('job'));
      await passes();
    };
    const observe = async () => this.#observe(calls);
    const ended = {
      provedHarm: trial.provedHarm,
      pair: this.pair,
      fault,
      beganAt,
      isUnfinished,
      observe,
      settle,
    };
    if (polled === undefined) return await this.check.judge(ended, this.#profile, this.#play);
    const background = [`read data SELECT ${polled} 0a0a0a: empty`];
    const profile = { ...this.#profile, background, isAsync: true };
    return await this.check.judge({ ...ended, worker: 'worker' }, profile, this.#play);
  }
}
