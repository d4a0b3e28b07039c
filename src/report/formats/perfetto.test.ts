import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { RECORDED } from '../recorded.fixture.ts';
import { HOSTILE, reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { renderPerfetto } from './perfetto.ts';

interface ParsedEvent {
  readonly ph: string;
  readonly name: string;
  readonly pid: number;
  readonly ts: number;
  readonly id?: string;
  readonly args: { readonly name?: string };
}

const traceOf = async (bytes: () => AsyncIterable<Uint8Array>, runs = 1) => {
  const { checks } = await checkHistory(bytes());
  const pieces: string[] = [];
  for await (const piece of renderPerfetto(
    reported({ runs: Array.from({ length: runs }, () => result({ checks })), historyOf: bytes }),
  )) {
    pieces.push(piece);
  }
  const { traceEvents } = JSON.parse(pieces.join('')) as { traceEvents: ParsedEvent[] };
  const tracks = new Map(
    traceEvents.flatMap(({ name, pid, args }) =>
      name === 'process_name' ? [[pid, args.name ?? '']] : [],
    ),
  );
  /** Each stretch as `track: name from to`, in milliseconds. */
  const stretches = traceEvents.flatMap((begin) => {
    if (begin.ph !== 'b') return [];
    const end = traceEvents.find(
      ({ ph, id, ts }) => ph === 'e' && id === begin.id && ts >= begin.ts,
    );
    return [
      `${tracks.get(begin.pid)}: ${begin.name} ${Math.round(begin.ts / 1_000)} ${end ? Math.round(end.ts / 1_000) : 'open'}`,
    ];
  });
  return { traceEvents, tracks: [...tracks.values()], stretches, pieces };
};

it('shows who was inside when, what the nemesis did meanwhile, and where two were', async () => {
  const { tracks, stretches, traceEvents } = await traceOf(() =>
    createReadStream(join(RECORDED, 'history.jsonl')),
  );
  expect(tracks).toEqual(['overlaps', 'nemesis', 'c1', 'c2']);
  expect(stretches).toEqual(
    expect.arrayContaining([
      'overlaps: split-brain 629 720',
      'nemesis: step the clock of redis-3 by +60 s 624 727',
      'c1: inside lock:orders 617 725',
      'c2: inside lock:orders 629 720',
      'c1: acquire lock:orders 613 617',
    ]),
  );
  expect(traceEvents.filter(({ ph }) => ph === 'b')).toHaveLength(
    traceEvents.filter(({ ph }) => ph === 'e').length,
  );
});

it('ends with a process what it had begun, and leaves open what nobody ended', async () => {
  const story = new HistoryBuilder()
    .acquireAndEnter('c1')
    .wait(10)
    .death('c1')
    .restart('c1')
    .acquireAndEnter('c1')
    .finish();
  const { stretches } = await traceOf(() => bytesOf(story));
  expect(stretches.filter((one) => one.includes('inside'))).toEqual([
    `c1: inside ${KEY} 4 15`,
    `c1: inside ${KEY} 18 open`,
  ]);
});

it('keeps runs apart', async () => {
  const { tracks } = await traceOf(() => bytesOf(new HistoryBuilder().turn('c1').finish()), 2);
  expect(tracks).toEqual(['1. failover on sentinel: c1', '2. failover on sentinel: c1']);
});

it('writes while it reads, so that no history is too long', async () => {
  const lines = new HistoryBuilder().turn('c1').turn('c2').turn('c1').finish();
  let read = 0;
  async function* oneByOne(): AsyncGenerator<Uint8Array> {
    for (const line of lines) {
      read += 1;
      yield* bytesOf([line]);
    }
  }
  const ahead: number[] = [];
  let written = 0;
  for await (const _ of renderPerfetto(
    reported({ runs: [result({ checks: [] })], historyOf: oneByOne }),
  )) {
    ahead.push(read - written);
    written += 1;
  }
  expect(written).toBeGreaterThan(lines.length);
  expect(Math.max(...ahead)).toBeLessThanOrEqual(1);
});

it('is JSON whatever things are called', async () => {
  const { stretches } = await traceOf(() =>
    bytesOf(new HistoryBuilder().turn('c1', HOSTILE).finish()),
  );
  expect(stretches.join()).toContain(`inside ${HOSTILE.slice(0, 20)}`);
});
