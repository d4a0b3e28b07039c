import { expect, it } from 'vitest';
import { result } from '../result.fixture.ts';
import { renderJson } from './json.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must not get through
const HEEDED = /[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]/;
const EVIL =
  '\u001b]0;owned\u0007\u001b[2J\u009b31m\r\n\t\u202e\u2066\u200b\u2028\ufeff\u{e0041}\ud800';

it('keeps a JSON document on a terminal harmless, and whole', () => {
  const text = renderJson({ version: '1.0.0', runs: [result({ lock: EVIL })], skipped: [] });
  expect(text.replaceAll('\n', '')).not.toMatch(HEEDED);
  expect(JSON.parse(text).runs[0].lock).toBe(EVIL);
});
