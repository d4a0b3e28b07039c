import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../../chaos/catalogue.ts';
import { LOCKS } from '../../../locks/built-in/catalogue.ts';
import { readComposeFile } from '../../../servers/runtime/compose/file.ts';
import { composePath } from '../../../servers/runtime/package-root.ts';
import { wrongNamesIn } from './wrong-names.ts';

const KNOWN = { locks: LOCKS.map(({ name }) => name), compose: readComposeFile(composePath()) };

it('finds no wrong name in the catalogue', () => {
  expect(
    SCENARIOS.flatMap((scenario) =>
      wrongNamesIn(scenario, KNOWN).map((mistake) => ({ in: scenario.name, ...mistake })),
    ),
  ).toEqual([]);
});

it('checks only the kinds of names that it knows', () => {
  const scenario = {
    locks: ['mine'],
    stories: { single: { random: { faults: [{ kind: 'kill', nodes: 'db' }] } } },
  };
  const wrong = (known: object): unknown[] =>
    wrongNamesIn(scenario, known).map(({ path }) => path.join('.'));
  expect(wrong({ locks: KNOWN.locks })).toEqual(['locks.0']);
  expect(wrong({ compose: KNOWN.compose })).toEqual(['stories.single.random.faults.0.nodes']);
});

it.each([
  [{ kind: 'isolate', nodes: 'sentinel-1' }, ['nodes']],
  [{ kind: 'cut-sentinels', nodes: 'sentinels' }, ['nodes']],
  [{ kind: 'cut-replication', to: ['redis-7', 'sentinel-1'] }, ['to.1']],
  [{ kind: 'slow-disk', nodes: ['primary', 'sentinel-2'], delay: 500 }, ['nodes.1']],
  [{ kind: 'step-clock', nodes: 'sentinel-1', by: 5_000 }, ['nodes']],
  [{ kind: 'throttle', nodes: 'sentinel-1', share: 0.1 }, ['nodes']],
  [{ kind: 'bandwidth', nodes: 'sentinel-1', rate: 10 }, ['nodes']],
  [{ kind: 'kill', nodes: 'sentinel-1', lose: 'everything' }, ['nodes']],
  [{ kind: 'kill', nodes: 'sentinel-1' }, []],
  [{ kind: 'latency', nodes: 'sentinels', latency: 100 }, []],
  [{ kind: 'isolat', nodes: 'sentinel-1' }, []],
])('finds a sentinel where the fault needs a server with keys: %j', (inject, paths) => {
  const mistakes = wrongNamesIn({ stories: { sentinel: { steps: [{ inject }] } } }, KNOWN);
  expect(mistakes.map(({ path }) => path.join('.'))).toEqual(
    paths.map((path) => `stories.sentinel.steps.0.inject.${path}`),
  );
  for (const { message } of mistakes) expect(message).toContain('needs a server that stores keys');
});

it('finds each fault that its servers do not support', () => {
  const story = {
    steps: [{ inject: { kind: 'cut-replication' } }],
    random: { faults: [{ kind: 'planned-failover' }] },
  };
  expect(wrongNamesIn({ stories: { single: story, sentinel: story } }, KNOWN)).toEqual([
    {
      path: ['stories', 'single', 'steps', 0, 'inject', 'kind'],
      message: expect.stringMatching(/^cut-replication .* does not replicate$/),
    },
    {
      path: ['stories', 'single', 'random', 'faults', 0, 'kind'],
      message: expect.stringMatching(/^planned-failover does not fit/),
    },
  ]);
});

it('knows the words of `inTurn` only with it', () => {
  const steps = [{ inject: { kind: 'kill', nodes: 'this server' } }];
  expect(wrongNamesIn({ stories: { etcd: { steps, inTurn: true } } }, KNOWN)).toEqual([]);
  expect(wrongNamesIn({ stories: { etcd: { steps } } }, KNOWN)).toMatchObject([
    { message: expect.stringContaining('needs `inTurn: true`') },
  ]);
});

it.each([
  { locks: [{ a: 'b' }] },
  null,
  7,
  { locks: 7, broken: [null], stories: { single: null, sentinel: { steps: 7, servers: [] } } },
])('takes any form: %j', (value) => {
  expect(wrongNamesIn(value, KNOWN)).toEqual([]);
});
