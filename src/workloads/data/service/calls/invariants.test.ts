import { expect, it } from 'vitest';
import { readExit, readRows, warningOn } from './invariants.ts';

it.each([
  [[{ ok: true }], 'holds', 'true'],
  [[{ ok: false, sold: 3 }], 'broken', 'false, sold = 3'],
  [[{ ok: true, paid: false }], 'holds', 'true, paid = false'],
  [[{ ok: null }], 'broken', 'null'],
  [[], 'broken', 'no row'],
  [[{ count: '0' }], 'error', 'its first value is neither true nor false'],
  [[{ ok: true }, { ok: false }], 'error', 'it returns 2 rows, and must return one'],
])('reads the rows %j', (rows, result, output) => {
  expect(readRows(rows.map(Object.entries))).toEqual({ result, output });
});

it('takes a verifier that could not run for no answer', () => {
  expect(
    [0, 1, 126, 127, 137, 'SIGSEGV'].map((end) => readExit({ end, output: '' }).result).join(),
  ).toBe('holds,broken,error,error,error,error');
});

it.each([
  ["NameError: name 'totl' is not defined", 'error'],
  ['psql: error: connection to server failed: Connection refused', 'error'],
  ['AssertionError: 2 orders for 1 unit', 'broken'],
])('takes exit code 1 with "%s" for %s', (output, result) => {
  expect(readExit({ end: 1, output }).result).toBe(result);
});

it("keeps a verifier's last lines", () => {
  expect(readExit({ end: 1, output: 'a\nb\r\nc\n\nd\n' }).output).toBe('exit code 1: b | c | d');
});

it('warns of a further false column only where the first is true', () => {
  const warningFor = (row: object) => warningOn([Object.entries(row)]);
  expect(warningFor({ ok: true, sold: 0, paid: false })).toContain('"paid"');
  expect(warningFor({ ok: false, paid: false })).toBeUndefined();
  expect(warningFor({ ok: true, sold: 0 })).toBeUndefined();
});
