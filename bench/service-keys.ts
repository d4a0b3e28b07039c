/**
 * Whether the judge's memory follows what is open: `npx tsx bench/service-keys.ts [keys …]`.
 * It judges the history of a service that takes each key once, and prints the largest live heap above that of the idle process.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { bytesOf } from '../src/history/history-builder.fixture.ts';
import { checkHistory } from '../src/judge/check-history.ts';
import { BusyService } from '../src/judge/duties/busy-service.fixture.ts';

const SAMPLES = 40;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const liveHeap = (): number => {
  collectGarbage();
  return process.memoryUsage().heapUsed;
};

const peakHeap = async (keys: number): Promise<number> => {
  const idle = liveHeap();
  let peak = 0;
  async function* history(): AsyncGenerator<Uint8Array> {
    const service = new BusyService();
    for (let sample = 0; sample < SAMPLES; sample += 1) {
      yield* bytesOf(service.works(keys / SAMPLES).events.splice(0));
      peak = Math.max(peak, liveHeap() - idle);
    }
    yield* bytesOf(service.finish());
  }
  const { verdict, events } = await checkHistory(history());
  console.log(`${keys} keys, ${events} lines, ${verdict}: ${(peak / 2 ** 20).toFixed(1)} MB`);
  return peak;
};

const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1_000, 10_000, 100_000];
const peaks: number[] = [];
for (const keys of counts) peaks.push(await peakHeap(keys));
console.log(`The last is ${((peaks.at(-1) ?? 0) / (peaks[0] ?? 1)).toFixed(1)} times the first.`);
