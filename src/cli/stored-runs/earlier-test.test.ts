import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { readEarlierTest, writeEarlierTest } from './earlier-test.ts';

useWorkingFolder();

const fileIn = (folder: string) => `.redlock-chaos/${folder}/test.json`;

const found = (id: string, pair: string, folder: string, more = {}) => {
  mkdirSync(`.redlock-chaos/${folder}`, { recursive: true });
  return { id, level: 'bug', pair, columns: [], folder, ...more };
};

const store = (occurrences: object[], recheck?: object, flags = {}) =>
  writeEarlierTest(
    { data: { occurrences }, recheck } as unknown as TestFacts,
    {
      command: ['node'],
      flags: { client: './journey', yes: true, env: { KEY: 'hunter2' }, ...flags },
    },
    expect.unreachable,
  );

const pairsOf = (id: string) =>
  readEarlierTest(id).occurrences.flatMap((one) => (one.id === id ? one.pair : []));

it('stores the command line without its variables and consents, and finds it by an alias', () => {
  store([found('race-1111', 'a with b', 'one', { alias: 'race-0000' })]);
  expect(readEarlierTest('race-0000').flags).toEqual({ client: './journey' });
  expect(readFileSync(fileIn('one'), 'utf8')).not.toContain('hunter2');
});

it('loses no pair of any finding to a recheck', () => {
  const own = [found('race-1111', 'a with b', 'one'), found('race-1111', 'a with c', 'two')];
  store([...own, found('race-2222', 'd with e', 'three')]);
  for (const folder of ['one', 'two', 'three']) utimesSync(fileIn(folder), 1, 1);
  const again = [found('race-1111', 'a with b', 'four'), found('race-2222', 'a with c', 'five')];
  store(again, { id: 'race-1111', occurrences: own, others: [] });
  expect(pairsOf('race-1111')).toEqual(['a with b', 'a with c']);
  expect(pairsOf('race-2222')).toEqual(['a with c', 'd with e']);
});

it.each([
  ['a part of --shard', { shard: {} }, ['a with c', 'a with b']],
  ['a test of some routes', { route: ['/a'] }, ['a with c', 'a with b']],
  ['a whole test', {}, ['a with c']],
])('knows the pairs of a finding after %s', (_, flags, pairs) => {
  store([found('race-1111', 'a with b', 'one')]);
  utimesSync(fileIn('one'), 1, 1);
  store([found('race-1111', 'a with c', 'two')], undefined, flags);
  expect(pairsOf('race-1111')).toEqual(pairs);
  expect(readEarlierTest('race-1111').flags.route).toBeUndefined();
});

it('refuses a failure that was seen once, and reads past a damaged file', () => {
  store([
    found('race-1111', 'a with b', 'one', { level: 'seen-once' }),
    found('race-2222', 'a with c', 'two'),
  ]);
  expect(() => readEarlierTest('race-1111')).toThrow('has recorded this finding');
  writeFileSync(fileIn('one'), '{');
  expect(pairsOf('race-2222')).toEqual(['a with c']);
});
