/**
 * A scenario of the user's own, as YAML and as a module; the same run again from its folder;
 * trials.
 */
// @module-tag nightly
// @sample in YAML runs as any other
// @sample as a TypeScript module
// @sample --threshold that is missed
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const YAML = `
name: mine
sentence: One node dies under a holder.
story: Told by a user.
locks: [redlock]
stories:
  independent:
    workload: { contenders: 3, ttl: 1500, hold: [20, 40], think: [5, 20], retry: [10, 30] }
    options: { nodeTimeout: '300' }
    steps:
      - name: kill
        when: { on: event, type: enter }
        detain: { gate: exit, until: done, atMost: 1200 }
        inject: { kind: kill, nodes: a node }
      - name: back
        when: { on: previous, plus: ttl }
        heal: [kill]
      - name: later
        when: { on: chance, between: [10, 200] }
        inject: { kind: latency, nodes: a node, latency: 250 }
        for: 300
    recovery: { grants: 3, within: 5000 }
    # Who enters first may have the votes of the other nodes only.
    coverage: { faultsMeetLiveLock: false }
    expect: { kind: violations, required: [], allowed: [], why: a majority remembers }
`;

const INDEX = new URL('../../../dist/src/index.js', import.meta.url).href;
const MODULE = `
import { defineScenario, holds, type Story } from '${INDEX}';
const story: Story = {
  workload: { contenders: 2, ttl: 10_000, hold: [5, 10], think: [1, 5], retry: [1, 5] },
  steps: [],
  recovery: { grants: 30, within: 30_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('nothing is done to it'),
};
const one = { sentence: 'One.', story: 'Two.', sources: [], locks: ['single'], stories: { single: story } };
export default [defineScenario({ ...one, name: 'first' }), defineScenario({ ...one, name: 'second' })];
`;

const inFolder = (
  files: Readonly<Record<string, string>>,
  ...words: readonly string[]
): RunningCommand => new RunningCommand(words, {}, files);
const runsOf = (stdout: string): RunResult[] => (JSON.parse(stdout) as { runs: RunResult[] }).runs;

afterEach(async () => {
  expect(await leftBehind()).toEqual([]);
});

interface Recorded {
  readonly step: string;
  readonly targets?: readonly string[];
  readonly at: Readonly<Record<string, number>>;
}
const scheduleOf = (run: string): Recorded[] =>
  JSON.parse(readFileSync(join(run, 'schedule.json'), 'utf8')) as Recorded[];

describe('a scenario file', () => {
  it('in YAML runs as any other, keeps its schedule, and is replayed from its folder: same targets, same moments drawn', async () => {
    using command = inFolder(
      { 'mine.yaml': YAML },
      'run',
      '-s',
      './mine.yaml',
      '--infra',
      'local',
      '--seed',
      'abc',
      '--json',
    );
    const { code, stdout } = await command.finished;
    expectRuns(runsOf(stdout), [
      { scenario: 'mine', verdict: 'holds', asExpected: true, seed: 'abc' },
    ]);
    expect(code).toBe(0);
    const [folder = ''] = command.runs;
    const before = scheduleOf(folder);
    expect(before.map(({ step }) => step)).toEqual(['kill', 'back', 'later', 'recovery']);
    expect(before[0]?.at).toMatchObject({
      triggered: expect.any(Number),
      inject: expect.any(Number),
      proved: expect.any(Number),
      healed: expect.any(Number),
    });

    using again = new RunningCommand(['run', '--replay', folder, '--json']);
    const replayed = await again.finished;
    expectRuns(runsOf(replayed.stdout), [
      {
        scenario: 'mine',
        lock: 'redlock',
        infra: 'local',
        seed: 'abc',
        verdict: 'holds',
        asExpected: true,
      },
    ]);
    const targets = (all: readonly Recorded[]): unknown[] =>
      all.map(({ step, targets: whom }) => [step, whom]);
    expect(targets(scheduleOf(again.runs[0] ?? ''))).toEqual(targets(before));
  });

  it('as a TypeScript module may hold several', async () => {
    using command = inFolder(
      { 'mine.ts': MODULE },
      'run',
      '-s',
      'mine.ts',
      '--infra',
      'local',
      '--json',
    );
    const { code, stdout } = await command.finished;
    expectRuns(runsOf(stdout), [
      { scenario: 'first', verdict: 'holds' },
      { scenario: 'second', verdict: 'holds' },
    ]);
    expect(code).toBe(0);
  });

  it.each([
    ['mine.yaml', 'name: [', /mine\.yaml:1:8: /],
    [
      'mine.yaml',
      YAML.replace('kind: kill', 'kind: kil'),
      /mine\.yaml:14:19: kind: "kil": not known\. Did you mean kill\?/,
    ],
    [
      'mine.yaml',
      YAML.replace('nodes: a node }\n      - name: back', 'node: redis-1 }\n      - name: back'),
      /node: unknown key\. Did you mean nodes\?/,
    ],
    [
      'mine.yaml',
      YAML.replace('type: enter', 'type: entered'),
      /mine\.yaml:12:28: type: "entered": not known\. Did you mean enter\?/,
    ],
    [
      'mine.yaml',
      YAML.replace('locks: [redlock]', 'locks: [redlok]'),
      /mine\.yaml:\d+:9: locks: no lock is called "redlok"\. Did you mean redlock/,
    ],
    [
      'mine.yaml',
      'name: mine\nstories: { sentinel: { expect: holds, steps: [inject: { kind: step-clock, nodes: sentinel-1, by: 5000 }] } }',
      /mine\.yaml:2:\d+: nodes: "sentinel-1": step-clock needs a server that stores keys/,
    ],
    [
      'mine.yaml',
      'name: mine\nstories: { single: { expect: holds, steps: [inject: { kind: cut-replication }] } }',
      /mine\.yaml:2:\d+: kind: cut-replication does not fit: .* one Redis does not replicate/,
    ],
    ['mine.ts', 'export const scenario = 1;', /mine\.ts: holds no scenario/],
    ['mine.ts', 'syntax error here', /mine\.ts: /],
    ['mine.txt', 'x', /no scenario is called "mine\.txt"/],
  ])('%s that is wrong is one line and 64: %#', async (name, content, message) => {
    using command = inFolder({ [name]: content }, 'run', '-s', name, '--infra', 'local');
    const { code, stderr, stdout } = await command.finished;
    expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
    expect(stderr.trim().split('\n')).toHaveLength(1);
    expect(stderr).toMatch(message);
  });

  it.each(['kind: kill, lose: last byte', 'kind: slow-disk, delay: 500'])(
    'with { %s } needs an append-only file',
    async (fault) => {
      const file = `name: mine\nstories: { single: { expect: holds, steps: [inject: { ${fault}, nodes: all }] } }`;
      using command = inFolder({ 'mine.yaml': file }, 'run', 'mine.yaml', '--infra', 'local');
      const { code, stderr } = await command.finished;
      expect(stderr).toContain(
        'redis-1 keeps no append-only file. Add `servers: { redis: { appendonly: yes } }`',
      );
      expect(code).toBe(64);
    },
  );

  it('with `losesKey` proves nothing if the server comes back with the key', async () => {
    const file = `name: mine
stories:
  single:
    expect: holds
    servers: { redis: { appendonly: yes } }
    workload: { ttl: 20000 }
    steps:
      - { name: crash, detain: { gate: exit, until: another-exit, atMost: 4000 }, inject: { kind: kill, nodes: all } }
      - { name: back, heal: [crash], losesKey: true }
`;
    using command = inFolder(
      { 'mine.yaml': file },
      'run',
      'mine.yaml',
      '--infra',
      'local',
      '--retries',
      '0',
      '--json',
    );
    const [run] = JSON.parse((await command.finished).stdout).runs;
    expect(run.verdict).toBe('inconclusive');
    expect(run.doubts.join(' ')).toContain(
      'Step "back": the key was not seen to be gone on redis-1, so its loss was not tested.',
    );
  });

  it('is described by list, which warns of a wrong name', async () => {
    using command = inFolder(
      { 'mine.yaml': YAML.replace('[redlock]', '[redlok]') },
      'list',
      './mine.yaml',
    );
    const { code, stdout, stderr } = await command.finished;
    expect(code).toBe(0);
    expect(stderr).toMatch(/mine\.yaml:\d+:9: locks: no lock is called "redlok"/);
    expect(stdout).toContain('One node dies under a holder.');
  });

  it('to replay that is no run folder is one line and 64', async () => {
    using command = inFolder({ 'run.json': '{}' }, 'run', '--replay', '.');
    expect(await command.finished).toMatchObject({
      code: 64,
      stderr: expect.stringMatching(/run\.json: recipe: /),
    });
  });
});

it('--trials counts how often it came out as expected, each with a seed of its own', async () => {
  using command = new RunningCommand([
    'run',
    '-s',
    'baseline',
    '-l',
    'single,always-granted',
    '--trials',
    '3',
    '--seed',
    'x',
    '--infra',
    'local',
  ]);
  const { code, stdout } = await command.finished;
  expectRuns(command.results, Array(6).fill({ asExpected: true }));
  expect(code).toBe(0);
  expect(stdout).toMatch(/baseline +single +SAFE +3 of 3/);
  expect(stdout).toMatch(/baseline +always-granted +KNOWN UNSAFE +3 of 3/);
  expect(command.runs.map((run) => /x-\d$/.exec(run)?.[0]).sort()).toEqual([
    'x-1',
    'x-1',
    'x-2',
    'x-2',
    'x-3',
    'x-3',
  ]);
});

it('--threshold that is missed ends with 2', async () => {
  using command = new RunningCommand([
    'run',
    '-s',
    'baseline',
    '-l',
    'single',
    '--threshold',
    'wait.max < 1 ms',
    '--infra',
    'local',
    '--json',
  ]);
  const { code, stdout } = await command.finished;
  expectRuns(runsOf(stdout), [{ verdict: 'unavailable', asExpected: false }]);
  expect(code).toBe(2);
});

it('--threshold that no run could measure ends with 3, and says so', async () => {
  using command = new RunningCommand([
    'run',
    '-s',
    'baseline',
    '-l',
    'single',
    '--threshold',
    'recovery.max < 1 s',
    '--infra',
    'local',
  ]);
  const { code, stdout } = await command.finished;
  expect(stdout).toContain('No run could measure "recovery.max < 1 s"');
  expect(code).toBe(3);
});
