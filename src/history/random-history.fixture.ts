/**
 * Generates a random history from a seed, for property tests. Several contenders take the lock,
 * fail, pause and die. Each is a generator that yields between its lines, and a scheduler
 * interleaves them at random. The result says how many overlaps were planted, so that a test can
 * compare that with what the judge finds.
 */

import type { HistoryEvent } from '../model/event.ts';
import { drawOne, randomFrom } from '../model/random.ts';
import type { NodeAnswer } from '../model/stored/contender-lines.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { HistoryBuilder, KEY } from './history-builder.fixture.ts';

export interface RandomHistory {
  readonly events: readonly HistoryEvent[];
  /** The number of planted overlaps, without those of killed contenders. */
  readonly overlaps: number;
}

interface RandomHistoryOptions {
  /** The probability that a contender enters while another is inside. */
  readonly early: number;
  /** Whether contenders die and restart. */
  readonly deaths: boolean;
  /**
   * Whether contenders also behave as our own never do: release before `exit`, number each `exit`
   * by itself, or fail although nodes have granted.
   */
  readonly unusual?: boolean;
}

/** The next line of a contender. Before an `enter` it waits for the current holder. */
interface NextLine {
  readonly line: 'enter' | 'exit' | 'other';
  readonly key: string;
}
type LineGenerator = Generator<NextLine, void, void>;

interface RandomContender {
  readonly name: string;
  lines: LineGenerator;
  next: NextLine;
}

const NODES = ['redis-1', 'redis-2', 'redis-3'];
const STOCK = 'lock:stock';
const TTLS = [null, 20, 100, 10_000];
const OTHER_LINE: NextLine = { line: 'other', key: '' };

export const randomHistory = (
  seed: string | number,
  { early, deaths, unusual = false }: RandomHistoryOptions,
): RandomHistory => {
  const random = randomFrom('story', seed);
  const chance = (probability: number): boolean => random() < probability;
  const builder = new HistoryBuilder({ ttl: drawOne(random, TTLS), nodes: NODES });
  let turnsLeft = 4 + Math.floor(random() * 30);

  /** The answers of some nodes, at random times since the query. */
  const answers = (said: NodeAnswer['said'], since: Nanos): NodeAnswer[] =>
    NODES.filter(() => chance(0.7)).map((node) => ({
      node,
      said,
      at: since + random() * (builder.now - since),
    }));
  /** The lease end that some locks report. */
  const reportedLeaseEnd = (): { readonly until?: Nanos } =>
    chance(0.2) ? { until: builder.now + millisToNanos(100 * random()) } : {};
  const addPause = (name: string): void => {
    const from = builder.now;
    builder.wait(60 + 60 * random()).line(name, { type: 'gap', from, to: builder.now, cpu: 0 });
  };

  /** An operation of a holder, with a random outcome or none. */
  function* operation(name: string, f: 'extend' | 'release' | 'read', key: string): LineGenerator {
    const op = builder.invoke(name, f, { key, token: name });
    const sent = builder.now;
    yield OTHER_LINE;
    if (chance(0.1)) return;
    if (chance(0.7)) {
      builder.line(name, {
        type: 'ok',
        op,
        f,
        key,
        ...reportedLeaseEnd(),
        answers: answers('1', sent),
      });
    } else {
      builder.line(name, {
        type: chance(0.5) ? 'fail' : 'info',
        op,
        f,
        key,
        reason: 'test',
        answers: answers('0', sent),
      });
    }
    yield OTHER_LINE;
  }

  /**
   * An acquire that is refused or has an unknown outcome, although some nodes may have granted it.
   */
  const failAcquire = (name: string, op: number, key: string, granted: NodeAnswer[]): void => {
    builder.line(name, {
      type: chance(0.8) ? 'fail' : 'info',
      op,
      f: 'acquire',
      key,
      reason: 'held by another',
      ...(unusual && chance(0.3) && { answers: granted }),
    });
  };

  function* turn(name: string, key: string): LineGenerator {
    const op = builder.invoke(name, 'acquire', { key });
    const start = chance(0.3) ? { start: builder.now } : {};
    yield OTHER_LINE;
    if (chance(0.03)) addPause(name);
    const granted = answers('granted', builder.now);
    if (chance(0.03)) addPause(name);
    if (chance(0.2)) {
      failAcquire(name, op, key, granted);
      yield OTHER_LINE;
      return;
    }
    builder.line(name, {
      type: 'ok',
      op,
      f: 'acquire',
      key,
      token: name,
      ...start,
      ...reportedLeaseEnd(),
      answers: granted,
    });
    yield* holdAndRelease(name, op, key);
  }

  function* holdAndRelease(name: string, op: number, key: string): LineGenerator {
    yield { line: 'enter', key };
    builder.line(name, { type: 'enter', op, key });
    yield OTHER_LINE;
    for (const f of ['read', 'extend'] as const) {
      if (chance(0.3)) yield* operation(name, f, key);
    }
    if (key === KEY && chance(0.1)) yield* turn(name, STOCK);
    if (unusual && chance(0.1)) yield* operation(name, 'release', key);
    yield { line: 'exit', key };
    builder.line(name, { type: 'exit', op: unusual && chance(0.2) ? op + 1_000 : op, key });
    yield OTHER_LINE;
    yield* operation(name, 'release', key);
  }
  function* life(name: string): LineGenerator {
    while (turnsLeft-- > 0) yield* turn(name, chance(0.8) ? KEY : STOCK);
  }

  const names = ['c1', 'c2', 'c3', 'c4', 'c5'].slice(0, 2 + Math.floor(random() * 4));
  const alive = new Set(
    names.map((name): RandomContender => ({ name, lines: life(name), next: OTHER_LINE })),
  );
  const dying: RandomContender[] = [];
  const inside = new Map([KEY, STOCK].map((key) => [key, new Set<RandomContender>()]));
  const holderCountAhead = ({ next }: RandomContender): number => inside.get(next.key)?.size ?? 0;
  let planted = 0;

  const advance = (contender: RandomContender): void => {
    const { line, key } = contender.next;
    if (line === 'enter') {
      planted += holderCountAhead(contender);
      inside.get(key)?.add(contender);
    }
    if (line === 'exit') inside.get(key)?.delete(contender);
    builder.wait(chance(0.05) ? 150 * random() : random());
    const { value, done } = contender.lines.next();
    if (done) alive.delete(contender);
    else contender.next = value;
  };
  const die = (contender: RandomContender): void => {
    for (const holders of inside.values()) holders.delete(contender);
    if (chance(0.5)) builder.kill(contender.name);
    alive.delete(contender);
    dying.push(contender);
  };
  const restart = (contender: RandomContender): void => {
    builder.death(contender.name).restart(contender.name);
    alive.add({ ...contender, lines: life(contender.name), next: OTHER_LINE });
  };

  while (alive.size + dying.length > 0) {
    const runnable = [...alive].filter(
      (contender) =>
        contender.next.line !== 'enter' || holderCountAhead(contender) === 0 || chance(early),
    );
    const [dead] = dying;
    if (dead && (runnable.length === 0 || chance(0.2))) restart(dying.shift() as RandomContender);
    else if (runnable.length === 0) continue;
    else if (deaths && chance(0.02)) die(drawOne(random, runnable));
    else advance(drawOne(random, runnable));
  }
  return { events: builder.finish(), overlaps: planted };
};
