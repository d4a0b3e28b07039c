/**
 * Our checker against Porcupine with a mutex as its model: the same answer on many histories, and
 * how long each takes for it. `node bench/against-porcupine.ts [histories]`; needs Go.
 *
 * The mutex' operations are lock = [`invoke` of the acquire, `enter`] and unlock = [`exit`, `ok` of
 * the release], a line's number its time. Overlap and linearizability are then the same question:
 * without an overlap, each lock taking effect at its `enter` and each unlock at its `exit` is an
 * order that a mutex allows; with one, at the second `enter` two locks more have returned than
 * unlocks were called, and a mutex is never ahead by more than one. So every single history must
 * agree.
 */
import { cpus, loadavg } from 'node:os';
import { randomHistory } from '../src/history/random-history.fixture.ts';
import { checkHistory } from '../src/judge/check-history.ts';
import type { HistoryEvent } from '../src/model/event.ts';
import { OVERLAP_CLASSES } from '../src/model/failures.ts';
import { contendedHistory } from './porcupine/contended-history.ts';
import { Porcupine } from './porcupine/judge.ts';

const HISTORIES = Number(process.argv[2] ?? 10_000);
/** Histories that are in memory at once. */
const BATCH = 500;
const TIMEOUT = 60_000;

const textOf = (events: readonly HistoryEvent[]): string =>
  events.map((event) => `${JSON.stringify(event)}\n`).join('');

async function* bytesOf(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
}

/** Of any class, and whether or not it is charged to the lock: Porcupine knows no leases. */
const overlapsIn = async (text: string): Promise<number> => {
  const { checks, damage } = await checkHistory(bytesOf(text));
  const values = checks.find(({ name }) => name === 'mutual-exclusion')?.values;
  if (damage[0] || !values) throw new Error(`a generated history is damaged: ${damage[0]?.text}`);
  return OVERLAP_CLASSES.reduce((sum, name) => sum + Number(values[name]), 0);
};

/**
 * Makes the first `exit` that an `enter` of another follows change places with it, so that the two
 * overlap.
 */
const broken = (events: readonly HistoryEvent[]): HistoryEvent[] => {
  const at = events.findIndex(({ type, writer }, index) => {
    const next = events[index + 1];
    return (
      type === 'exit' &&
      next?.type === 'enter' &&
      next.writer !== writer &&
      next.key === (events[index] as { key?: string }).key
    );
  });
  return at === -1
    ? []
    : [...events.slice(0, at), ...events.slice(at, at + 2).toReversed(), ...events.slice(at + 2)];
};

/**
 * How many of these histories the two see differently; `forUs` and `forPorcupine` are the same, but
 * where that is to be seen.
 */
const differences = async (
  porcupine: Porcupine,
  forUs: readonly string[],
  forPorcupine = forUs,
): Promise<number> => {
  let different = 0;
  for (const [index, { result }] of porcupine.judge(forPorcupine, { timeout: TIMEOUT }).entries()) {
    if (result !== 'Ok' && result !== 'Illegal') {
      throw new Error(`Porcupine came to no end with history ${index}: ${result}`);
    }
    if (((await overlapsIn(forUs[index] ?? '')) === 0) !== (result === 'Ok')) different += 1;
  }
  return different;
};

const agreement = async (porcupine: Porcupine): Promise<void> => {
  let violated = 0;
  let different = 0;
  let brokenOnes = 0;
  let seen = 0;
  for (let from = 0; from < HISTORIES; from += BATCH) {
    const stories = Array.from({ length: Math.min(BATCH, HISTORIES - from) }, (_, index) =>
      randomHistory(`porcupine ${from + index}`, {
        early: index % 2 === 0 ? 0 : 0.05,
        deaths: false,
      }),
    );
    violated += stories.filter(({ overlaps: planted }) => planted > 0).length;
    const texts = stories.map(({ events }) => textOf(events));
    different += await differences(porcupine, texts);
    if (from > 0) continue;
    const pairs = stories.flatMap(({ events, overlaps: planted }, index) => {
      const other = planted === 0 ? broken(events) : [];
      return other.length > 0 ? [{ sound: texts[index] ?? '', other: textOf(other) }] : [];
    });
    const sound = pairs.map((pair) => pair.sound);
    const others = pairs.map((pair) => pair.other);
    brokenOnes += 2 * pairs.length;
    seen +=
      (await differences(porcupine, sound, others)) + (await differences(porcupine, others, sound));
  }
  console.log(
    `${HISTORIES} histories, ${violated} of them with an overlap: ${different} seen differently`,
  );
  console.log(
    `${brokenOnes} times one of the two was given the history broken on purpose: ${seen} seen differently`,
  );
};

/**
 * The least of several: what others do on the machine can only add to it. Reading the lines is in
 * our time, and not in Porcupine's.
 */
const ourMillis = async (text: string): Promise<number> => {
  const times: number[] = [];
  for (let round = 0; round < 5; round += 1) {
    const before = process.cpuUsage();
    await overlapsIn(text);
    times.push(process.cpuUsage(before).user / 1_000);
  }
  return Math.min(...times);
};

const speed = async (porcupine: Porcupine): Promise<void> => {
  for (const waiting of [5, 50, 500]) {
    for (const turns of [500, 5_000, 50_000]) {
      for (const overlap of [false, true]) {
        const text = textOf(contendedHistory({ turns, waiting, overlap }).finish());
        const [theirs] = porcupine.judge([text], { timeout: TIMEOUT, spend: 1_000 });
        const ours = await ourMillis(text);
        const ratio =
          theirs?.result === 'Ok' || theirs?.result === 'Illegal'
            ? `${(theirs.checkMillis / ours).toFixed(1)} times ours`
            : 'no end';
        console.log(
          `${2 * turns} operations, ${waiting} waiting, ${overlap ? 'an overlap' : 'sound'}: ours ${ours.toFixed(1)} ms, Porcupine ${theirs?.result} ${theirs?.checkMillis?.toFixed(1)} ms (${ratio})`,
        );
      }
    }
  }
};

console.log(`${cpus()[0]?.model}, node ${process.version}, load ${loadavg()[0]?.toFixed(1)}`);
using porcupine = new Porcupine();
await agreement(porcupine);
await speed(porcupine);
