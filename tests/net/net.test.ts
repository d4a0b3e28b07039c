/** Every recorded history is judged as its pin says. See README.md. */
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../src/judge/check-history.ts';
import { historyNames, pinPath, readHistory } from './histories.ts';
import { readIndex } from './index-page.ts';
import { pinOf } from './pin.ts';

/** The released fields of a finding. */
const FIELDS = [
  'check',
  'class',
  'text',
  'key',
  'contenders',
  'from',
  'to',
  'lines',
  'counts',
  'why',
  'ofOverlap',
  'withoutFault',
  'breach',
];

const names = historyNames();

it.each(names)('%s is judged as pinned', async (name) => {
  const judged = await checkHistory(Readable.from([readHistory(name)]));
  await expect(pinOf(judged)).toMatchFileSnapshot(pinPath(name));
  // Holds and causes stay inside the judge.
  const fields = judged.checks.flatMap(({ findings }) => findings.flatMap(Object.keys));
  expect(fields.filter((field) => !FIELDS.includes(field))).toEqual([]);
  // A scenario states its outcome, so `-u` cannot pin another one.
  if (name.startsWith('built-in/')) expect(judged.asExpected).toBe(true);
});

it('the index describes every history of a custom lock or a mended verdict', () => {
  expect([...readIndex().keys()].sort()).toEqual(names.filter((name) => !name.startsWith('built-in/')));
});
