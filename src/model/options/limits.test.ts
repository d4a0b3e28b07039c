import { expect, it } from 'vitest';
import { OPTIONS } from './table.ts';

it.each([
  ['trials', 10_000],
  ['contenders', 200],
] as const)('refuses more --%s than its help states', (name, most) => {
  const { parse, description } = OPTIONS[name];
  expect(description).toContain(`at most ${most}`);
  expect(parse?.(String(most), undefined as never)).toBe(most);
  expect(() => parse?.(String(most + 1), undefined as never)).toThrow('too many');
});
