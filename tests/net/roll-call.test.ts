/**
 * A hung instance is reported only if each part of the experiment supports that. These tests take a
 * recorded run with a hung worker, c2, and change one part at a time.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { checkHistory } from '../../src/judge/check-history.ts';

const file = join(import.meta.dirname, 'mended/saq-0.16.3.hung-after-lost-connection.jsonl.br');
const recorded = brotliDecompressSync(readFileSync(file))
  .toString()
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line));
const stepsNamed = (name: string) =>
  recorded.filter(({ type, step }) => type === 'roll-call' && step === name);
const [otherStart, restart] = stepsNamed('fresh');
const [firstChance] = stepsNamed('alone');

// biome-ignore lint/suspicious/noExplicitAny: these are raw lines of a history
type Line = any;

const livenessAfter = async (change: (line: Line) => Line) => {
  const text = recorded.map((line) => `${JSON.stringify(change(line))}\n`).join('');
  const { checks, verdict, damage } = await checkHistory(Readable.from([Buffer.from(text)]));
  expect(damage).toEqual([]);
  const liveness = checks.find(({ name }) => name === 'liveness');
  return { verdict, values: liveness?.values, findings: liveness?.findings };
};

/** Turns the holds between these times into lines that show no work, and keeps their numbers. */
const withoutWork = (from: number, to: number) => (line: Line) => {
  const isHold = ['enter', 'exit'].includes(line.type) && line.at > from && line.at < to;
  const { writer, incarnation, seq, at } = line;
  return isHold ? { writer, incarnation, seq, at, type: 'discovery' } : line;
};

it('reports the recorded worker as hung, with the fault that it met', async () => {
  const { verdict, findings } = await livenessAfter((line) => line);
  expect(verdict).toBe('unavailable');
  expect(findings).toMatchObject([
    { class: 'hung-instance', contenders: ['c2'], text: expect.stringContaining('refuse conn') },
  ]);
});

it.each([
  ['the other fresh instance gets no work', withoutWork(otherStart.at, restart.at)],
  ['the restarted instance gets no work', withoutWork(restart.at, Number.POSITIVE_INFINITY)],
  [
    'the restarted instance works only at its start',
    withoutWork(restart.at + 4e9, Number.POSITIVE_INFINITY),
  ],
  [
    'the survivor had less time than a takeover needs',
    (line: Line) => (line === firstChance ? { ...line, at: otherStart.at - 5e9 } : line),
  ],
])('accuses nobody, and says that it does not know, if %s', async (_, change) => {
  const { verdict, values, findings } = await livenessAfter(change);
  expect({ verdict, findings }).toEqual({ verdict: 'holds', findings: [] });
  expect(values?.['whyNotAllAtWork']).toContain('c2 stayed idle');
});

it('accuses no instance that exits by itself', async () => {
  const { verdict, values } = await livenessAfter((line) =>
    line.type === 'kill' && line.contender === 'c2' ? { ...line, contender: 'c1' } : line,
  );
  expect(verdict).toBe('holds');
  expect(values?.['instancesAtWork']).toBe(2);
});
