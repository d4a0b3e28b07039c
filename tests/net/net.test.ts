/** Every recorded history is judged as its pin says. See README.md. */
import { expect, it } from 'vitest';
import { BREACH_NAMES, classOf } from '../../src/model/failures.ts';
import { historyNames, judgeHistory, pinPath, readPin, storedSize } from './histories.ts';
import { readIndex } from './index-page.ts';
import { missingPairs, nameOf } from './pairs.ts';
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

const isOld = (name: string): boolean => name.startsWith('before-the-tap/');
const isOfPair = (name: string): boolean => name.startsWith('built-in/') || isOld(name);

/** In compressed bytes. A few long runs would take much of the default check's time. */
const LONG = 50_000;
const isOnlyInFullCheck = (name: string): boolean => isOld(name) || (isOfPair(name) && storedSize(name) > LONG);

const isJudgedAsPinned = async (name: string): Promise<void> => {
  const judged = await judgeHistory(name);
  await expect(pinOf(judged)).toMatchFileSnapshot(pinPath(name));
  // Holds and causes stay inside the judge.
  const fields = judged.checks.flatMap(({ findings }) => findings.flatMap(Object.keys));
  expect(fields.filter((field) => !FIELDS.includes(field))).toEqual([]);
  // A scenario states its outcome, so `-u` cannot pin another one.
  if (isOfPair(name)) expect(judged.asExpected).toBe(true);
};

it.each(names.filter((name) => !isOnlyInFullCheck(name)))('%s is judged as pinned', isJudgedAsPinned);
it.each(names.filter(isOnlyInFullCheck))('%s is judged as pinned', { tags: ['full'] }, isJudgedAsPinned);

it('every built-in pair has a history', () => {
  expect(missingPairs(names).map(nameOf)).toEqual([]);
});

it('the index describes every history of a custom lock or a mended verdict', () => {
  expect([...readIndex().keys()].sort()).toEqual(names.filter((name) => !isOfPair(name)));
});

it('every breach appears in some pin', () => {
  const pins = names
    .filter((name) => !isOnlyInFullCheck(name))
    .map(readPin)
    .join('');
  expect(BREACH_NAMES.filter((breach) => !pins.match(`× ${classOf(breach)}[,\n]`))).toEqual([]);
});
