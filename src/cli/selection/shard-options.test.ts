import { afterEach, expect, it, vi } from 'vitest';
import { mergeParts } from '../../report/outcome/merge-parts.ts';
import { DEFAULTS, type RunFlags } from '../run-flags.ts';
import { partWithoutRuns } from './part-of-cells.ts';

type Flags = Partial<RunFlags> & { readonly command?: readonly string[] };

afterEach(() => vi.unstubAllEnvs());

const partOf = ({ command = ['./shop'], ...flags }: Flags, index: number) => ({
  file: `${index}.json`,
  version: '1',
  runs: [],
  skipped: [],
  shard: partWithoutRuns(
    { ...DEFAULTS, ...flags, shard: { index, total: 2 } },
    { kind: 'program', command },
  ),
});

const troublesOf = (first: Flags, second: Flags): string =>
  mergeParts([partOf(first, 1), partOf(second, 2)]).troubles.join(' ');

it.each<[string, Flags, Flags]>([
  ['--delivery is at-most-once', { delivery: 'exactly-once' }, { delivery: 'at-most-once' }],
  ['--settle is 10000, and that of the others not given', {}, { settle: 10_000 }],
  ['--job-deadline', { jobDeadline: '2m' }, { jobDeadline: '5s' }],
  ['--permits', { permits: 2 }, { permits: 3 }],
  ['--setup differs', { setup: './seed 1' }, { setup: './seed 2' }],
  ['--load differs', { load: ['./buy'] }, { load: ['./sell'] }],
  ['--load differs', { load: ['a', 'b'] }, { load: ['b', 'a'] }],
  ['--request differs', { request: 'PUT /a' }, { request: 'PUT /b' }],
  ['--env differs', { env: { LOCKING: 'on' } }, { env: { LOCKING: 'off' } }],
  ['--stack differs', { stack: ['a.yml'] }, { stack: ['b.yml'] }],
  ['--server differs', { server: ['nats -p {port}'] }, { server: ['nats -js -p {port}'] }],
  ['program differs', { command: ['./shop'] }, { command: ['./fixed-shop'] }],
])('refuses a part whose %s', (words, first, second) => {
  expect(troublesOf(first, second)).toContain(`2.json: of another command: its ${words}`);
});

it.each<[Flags, Flags]>([
  [{ jobs: 1, for: 1_000, report: ['json=1.json'] }, { jobs: 8 }],
  [{ request: 'PUT /a b' }, { request: ['put /a b'] }],
  [{ header: 'Authorization: one' }, { header: 'Authorization: two' }],
  [{ env: { TOKEN: 'one', A: '1' } }, { env: { A: '1', TOKEN: 'two' } }],
  [{ server: ['10.0.0.1:4222'] }, { server: ['10.0.0.2:4222'] }],
  [{ skip: ['deploy', 'latency'] }, { skip: ['latency', 'deploy'] }],
  [{ setup: `${process.cwd()}/seed` }, { setup: './seed' }],
])('joins parts with %j and %j', (first, second) => {
  expect(troublesOf(first, second)).toBe('');
});

it('lets each machine pass on a value of its own', () => {
  const parts = [1, 2].map((index) => {
    vi.stubEnv('CI_NODE', `${index}`);
    return partOf({ env: { CI_NODE: `${index}` } }, index);
  });
  expect(mergeParts(parts).troubles).toEqual([]);
});

it('records no text that may hold a secret', () => {
  const command = 'login --password hunter2';
  const { shard } = partOf(
    {
      ...{ request: 'PUT /a hunter2', header: 'A: hunter2', call: 'POST /hunter2' },
      ...{ prepare: command, state: command, setup: command, data: command, callAnswer: command },
      ...{ load: [command], verify: [command], verifySql: [command], server: [command] },
      ...{ process: { web: command }, env: { A: 'hunter2' }, ownRedis: ['redis://:hunter2@host'] },
      command: command.split(' '),
    },
    1,
  );
  expect(JSON.stringify(shard)).not.toContain('hunter2');
});
