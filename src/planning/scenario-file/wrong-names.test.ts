import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { readComposeFile } from '../../infra/compose/file.ts';
import { composePath } from '../../infra/package-root.ts';
import { LOCKS } from '../../locks/catalogue.ts';
import { wrongNamesIn } from './wrong-names.ts';

const KNOWN = { locks: LOCKS.map(({ name }) => name), compose: readComposeFile(composePath()) };

it('finds no wrong name in the catalogue', () => {
  expect(SCENARIOS.flatMap((scenario) => wrongNamesIn(scenario, KNOWN).map((mistake) => ({ in: scenario.name, ...mistake })))).toEqual([]);
});

it('checks only the kinds of names that it knows', () => {
  const scenario = { locks: ['mine'], stories: { single: { random: { faults: [{ kind: 'kill', nodes: 'db' }] } } } };
  const wrong = (known: object): unknown[] => wrongNamesIn(scenario, known).map(({ path }) => path.join('.'));
  expect(wrong({ locks: KNOWN.locks })).toEqual(['locks.0']);
  expect(wrong({ compose: KNOWN.compose })).toEqual(['stories.single.random.faults.0.nodes']);
});

it('knows the words of `inTurn` only with it', () => {
  const steps = [{ inject: { kind: 'kill', nodes: 'this server' } }];
  expect(wrongNamesIn({ stories: { etcd: { steps, inTurn: true } } }, KNOWN)).toEqual([]);
  expect(wrongNamesIn({ stories: { etcd: { steps } } }, KNOWN)).toMatchObject([
    { message: expect.stringContaining('needs `inTurn: true`') },
  ]);
});

it.each([{ locks: [{ a: 'b' }] }, null, 7, { locks: 7, broken: [null], stories: { single: null, sentinel: { steps: 7, servers: [] } } }])(
  'takes any form: %j',
  (value) => {
    expect(wrongNamesIn(value, KNOWN)).toEqual([]);
  },
);
