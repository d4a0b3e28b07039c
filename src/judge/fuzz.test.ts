import { describe, expect, it } from 'vitest';
import { HistoryBuilder } from '../history/history-builder.fixture.ts';
import { randomHistory } from '../history/random-history.fixture.ts';
import type { HistoryEvent } from '../model/event.ts';
import { drawOne, randomFrom } from '../model/random.ts';
import { itForSeeds } from '../model/seeds.fixture.ts';
import { checkHistory, type Judged } from './check-history.ts';

const linesOf = (events: readonly HistoryEvent[]): string[] =>
  events.map((event) => `${JSON.stringify(event)}\n`);

/** In pieces, as a file comes. */
async function* inPieces(bytes: Buffer, length = 1_000): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < bytes.length; from += length) yield bytes.subarray(from, from + length);
}

/** A check that had to be kept from ending the others has a mistake, whatever it was given. */
const judge = async (bytes: Buffer): Promise<Judged> => {
  const judged = await checkHistory(inPieces(bytes));
  expect(
    judged.checks.filter(({ measured }) => measured.what === 'the check itself failed'),
  ).toEqual([]);
  return judged;
};

const undamagedLines = linesOf(
  new HistoryBuilder({ nodes: ['redis-1', 'redis-2', 'redis-3'] })
    .acquireAndEnter('c1', { nodes: ['redis-1', 'redis-2'], fencing: '7' })
    .refused('c2')
    .extend('c1')
    .exitAndRelease('c1')
    .fault('kill', 'inject')
    .fault('kill', 'proved')
    .fault('kill', 'healed')
    .acquireAndEnter('c2', { fencing: '8' })
    .observed({ 'redis-1': 'c2', 'redis-2': null })
    .exitAndRelease('c2')
    .turn('c3')
    .finish(),
);

type Mutation = (lines: string[], at: number, random: () => number) => unknown;

describe('whatever the bytes', () => {
  itForSeeds(
    'nothing fails where some of them are others, are gone, or stand elsewhere',
    { quick: 40, full: 300 },
    async (turns) => {
      const random = randomFrom('fuzz', 'bytes');
      const below = (most: number): number => Math.floor(random() * most);
      const verdicts = new Set<string>();
      for (const turn of turns) {
        const lines =
          turn % 2 === 0
            ? undamagedLines
            : linesOf(randomHistory(turn % 40, { early: 0.2, deaths: true }).events);
        let bytes = Buffer.from(lines.join(''));
        for (let times = below(4); times >= 0; times -= 1) {
          const from = below(bytes.length);
          const to = below(bytes.length);
          const piece = bytes.subarray(from, from + below(300));
          const changes = [
            () => void bytes.subarray(to, to + 1 + below(3)).fill(below(256)),
            () => void bytes.copy(bytes, to, from, from + below(40)),
            () => (bytes = Buffer.concat([bytes.subarray(0, to), piece, bytes.subarray(to)])),
            () => (bytes = Buffer.concat([bytes.subarray(0, to), bytes.subarray(to + below(300))])),
            // A digit becomes another: the line stays readable, and says something else.
            () =>
              (bytes = Buffer.from(
                bytes
                  .toString('latin1')
                  .replace(/\d/g, (digit) => (random() < 0.01 ? String(below(10)) : digit)),
                'latin1',
              )),
          ];
          drawOne(random, changes)();
        }
        verdicts.add((await judge(bytes)).verdict);
      }
      expect(verdicts).toContain('unknown');
      expect(verdicts).toContain('violated');
    },
  );

  it.each<[string, Mutation]>([
    ['a line is gone', (lines, at) => lines.splice(at, 1)],
    ['a line stands twice', (lines, at) => lines.splice(at, 0, lines[at] ?? '')],
    ['all are shuffled', (lines, _, random) => lines.sort(() => random() - 0.5)],
    [
      'a line is cut',
      (lines, at, random) =>
        lines.splice(at, 1, `${lines[at]?.slice(0, Math.floor(random() * 60))}\n`),
    ],
    ['two lines have run together', (lines, at) => lines.splice(at, 1, lines[at]?.trimEnd() ?? '')],
    [
      'the file ends too early',
      (lines, at, random) =>
        lines.splice(at, Infinity, lines[at]?.slice(0, Math.floor(random() * 60)) ?? ''),
    ],
    ['there is more than one beginning', (lines) => lines.splice(1, 0, lines[0] ?? '')],
  ])('it does not hold where %s', async (_, damage) => {
    const random = randomFrom('fuzz', 'lines');
    expect((await judge(Buffer.from(undamagedLines.join('')))).verdict).toBe('holds');
    for (let turn = 0; turn < 60; turn += 1) {
      const lines = [...undamagedLines];
      // Of two lines that run together the second must be there.
      damage(lines, Math.floor(random() * (lines.length - 1)), random);
      const { verdict, exitCode, damage: found } = await judge(Buffer.from(lines.join('')));
      expect(verdict, lines.join('')).not.toBe('holds');
      expect(exitCode).not.toBe(0);
      expect(found).not.toEqual([]);
    }
  });

  it.each<[string, string | Buffer]>([
    ['bytes that are no UTF-8', Buffer.from([0x7b, 0xff, 0xfe, 0x80, 0x7d, 0x0a])],
    [
      'a number beyond all',
      '{"writer":"c1","incarnation":1,"seq":1e400,"at":1,"type":"enter","op":1,"key":"k"}\n',
    ],
    [
      'a number that is no longer exact',
      `{"writer":"c1","incarnation":${2 ** 60},"seq":1,"at":1,"type":"enter","op":1,"key":"k"}\n`,
    ],
    [
      'a hole of a billion lines',
      '{"writer":"c1","incarnation":1,"seq":1000000000,"at":1,"type":"enter","op":1,"key":"k"}\n',
    ],
    [
      'a writer named __proto__',
      '{"writer":"__proto__","incarnation":1,"seq":1,"at":1,"type":"enter","op":1,"key":"__proto__"}\n',
    ],
    [
      'a field named __proto__',
      '{"__proto__":{"type":"enter"},"writer":"c1","incarnation":1,"seq":1,"at":1,"op":1,"key":"k"}\n',
    ],
    ['a line that is very long', `{"writer":"${'x'.repeat(20_000_000)}\n`],
    ['brackets without end', `${'['.repeat(1_000_000)}\n`],
  ])('it does not hold where there is %s', async (_, bytes) => {
    const [begin = '', ...lines] = undamagedLines;
    const judged = await judge(
      Buffer.concat([Buffer.from(begin), Buffer.from(bytes), Buffer.from(lines.join(''))]),
    );
    expect(judged.verdict).toBe('unknown');
  });

  it('a beginning that asks for what nobody knows is no beginning', async () => {
    const lines = undamagedLines.join('').replace('"thresholds":[]', '"thresholds":["speed < 3"]');
    expect((await judge(Buffer.from(lines))).verdict).toBe('unknown');
  });

  it.each<[string, (text: string) => string | Buffer]>([
    [
      'carriage returns, and a lost last newline',
      (text) => text.replaceAll('\n', '\r\n').trimEnd(),
    ],
    ['a byte-order mark', (text) => `\ufeff${text}`],
    ['two bytes for a character', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['the same the other way round', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('%s change nothing', async (_, saved) => {
    const text = undamagedLines.join('');
    expect(await judge(Buffer.from(saved(text)))).toEqual(await judge(Buffer.from(text)));
  });

  it('empty lines change nothing but the numbers of lines', async () => {
    const judged = await judge(Buffer.from(`\n\n${undamagedLines.join('\n \n')}\n\n`));
    expect(judged).toMatchObject({ verdict: 'holds', damage: [] });
  });
});
