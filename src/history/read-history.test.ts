import { expect, it } from 'vitest';
import { bytesOf } from './history-builder.fixture.ts';
import { HistoryReader } from './read-history.ts';

const read = async (lines: readonly string[], tail = '\n') => {
  const reader = new HistoryReader(bytesOf(lines, tail));
  const seen: string[] = [];
  await reader.read(({ writer, type }, line) => seen.push(`${line} ${writer} ${type}`));
  return { seen, damage: reader.damage };
};

it('a line that has lost its number is damage', async () => {
  const { damage } = await read([
    '{"writer":"c1","incarnation":1,"seq":0,"at":1,"type":"enter","op":1,"key":"k"}',
  ]);
  expect(damage.map(({ kind }) => kind)).toEqual(['doubled', 'no-begin', 'no-end']);
});

it('of what is no history at all, the first hundred lines are told, and how many more there are', async () => {
  const { damage } = await read(Array.from({ length: 1_000 }, () => 'text'));
  expect(damage).toHaveLength(101);
  expect(damage.at(-1)).toEqual({ kind: 'more', line: 0, text: 'and 900 more pieces of damage' });
});
