/**
 * Contenders inside this process, with a fake clock: real loops, gates and events, but lock and
 * resource are in memory.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { HistoryWriter } from '../../history/writer.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Lock } from '../../model/lock.ts';
import { randomFrom } from '../../model/random.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import { type Clock, clockFrom, type Millis, millisToNanos } from '../../model/time.ts';
import type { Ledger } from '../../servers/ledger.ts';
import { behaviourOf } from './behaviour.ts';
import { Gates } from './gates.ts';
import { Loop } from './loop.ts';
import { Recorder } from './recorder.ts';
import { Suspension } from './suspension.ts';

/** Everything takes a while, so that nothing happens at the same time as something else. */
export const WORKLOAD: ContenderSettings = {
  contenders: 3,
  ttl: 1_000,
  hold: [20, 20],
  think: [7, 13],
  retry: [3, 5],
};

/** A correct lock in memory. */
const lockInMemory = (): Lock => {
  let held: string | undefined;
  let tokens = 0;
  return {
    async acquire() {
      if (held !== undefined) return { outcome: 'refused', reason: 'held by another', answers: [] };
      tokens += 1;
      held = `token ${tokens}`;
      return {
        outcome: 'granted',
        token: held,
        answers: [{ node: 'redis-1', said: 'granted', at: 0 }],
      };
    },
    async release(_, token) {
      if (held !== token) return { outcome: 'refused', reason: 'no longer held', answers: [] };
      held = undefined;
      return { outcome: 'done', answers: [] };
    },
    extend: async (_, token) =>
      held === token
        ? { outcome: 'done', answers: [] }
        : { outcome: 'refused', reason: 'no longer held', answers: [] },
    async [Symbol.asyncDispose]() {},
  };
};

const ledgerInMemory = (): Pick<Ledger, 'read' | 'write'> => {
  let value = '';
  return {
    read: async () => ({ value }),
    async write(_, next) {
      const replaced = value;
      value = next;
      return { value: replaced };
    },
  };
};

const fakeClock = clockFrom('0');

export interface Actor {
  readonly gates: Gates;
  /** Runs the contender's loop until `stop`. */
  live(): Promise<void>;
  readonly suspension: Suspension;
  readonly stop: AbortController;
  /** Tells it that the faults are healed. */
  recover(): void;
}

export class Stage implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  readonly file = join(this.#folder, 'history.jsonl');
  /** The fake clock. Wall clock and monotonic clock agree. */
  readonly clock: Clock = { ...fakeClock, now: () => millisToNanos(fakeClock.wall()) };
  readonly lock = lockInMemory();
  readonly #ledger = ledgerInMemory() as Ledger;
  readonly #open: Disposable[] = [];
  readonly #runningLoops: Promise<void>[] = [];
  readonly #ends: (() => void)[] = [];

  constructor() {
    vi.useFakeTimers({
      now: 0,
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'],
    });
  }

  writer(name: string): HistoryWriter {
    const writer = new HistoryWriter({
      file: this.file,
      writer: name,
      incarnation: 1,
      clock: this.clock,
    });
    this.#open.push(writer);
    return writer;
  }

  /** Creates a contender. `wrote` is called after each event. */
  actor(
    name: string,
    {
      workload = WORKLOAD,
      lock = this.lock,
      wrote = () => {},
    }: { workload?: ContenderSettings; lock?: Lock; wrote?: () => void } = {},
  ): Actor {
    const recorder = new Recorder(this.writer(name), this.clock, wrote);
    const suspension = new Suspension();
    recorder.watchGaps({ every: suspension.every });
    const gates = new Gates((line) => recorder.record(line), suspension.over);
    const stop = new AbortController();
    let recover = (): void => {};
    const recovery = new Promise<void>((resolve) => {
      recover = resolve;
    });
    const loop = new Loop({
      who: `${name}#1`,
      key: 'lock:orders',
      resource: 'orders',
      ttl: workload.ttl,
      clock: this.clock,
      lock,
      ledger: this.#ledger,
      behaviour: behaviourOf(workload, name),
      fenced: false,
      random: randomFrom(name),
      gates,
      recovery,
      recorder,
      whenUnpaused: suspension.over,
      stop: stop.signal,
    });
    const live = (): Promise<void> => {
      const life = loop.run();
      this.#runningLoops.push(life);
      return life;
    };
    this.#open.push(recorder);
    this.#ends.push(() => {
      suspension.end();
      stop.abort();
      gates.openAll();
      recover();
    });
    return { gates, suspension, stop, recover, live };
  }

  /** Advances the fake clock, and runs all timers that are due. */
  async wait(duration: Millis): Promise<void> {
    await vi.advanceTimersByTimeAsync(duration);
  }

  get history(): HistoryEvent[] {
    return readFileSync(this.file, 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as HistoryEvent);
  }

  /** The events of these types in order, such as `c1 enter`. */
  eventsOf(...types: readonly HistoryEvent['type'][]): string[] {
    return this.history
      .filter(({ type }) => types.includes(type))
      .map(({ writer, type }) => `${writer} ${type}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const end of this.#ends) end();
    await this.wait(10_000);
    await Promise.all(this.#runningLoops);
    for (const one of this.#open) one[Symbol.dispose]();
    vi.useRealTimers();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
