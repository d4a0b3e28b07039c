/** `run --replay`: what a run folder holds, again. */
// @module-tag nightly
// @sample takes what the run was
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { composePath } from '../../servers/runtime/package-root.ts';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const STORY = {
  workload: { contenders: 2, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps: [],
  recovery: { grants: 1, within: 5_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: { kind: 'any' },
};
const SCENARIO = {
  name: 'mine',
  sentence: 'One.',
  story: 'Two.',
  sources: [],
  locks: ['single'],
  stories: { single: STORY },
};
const RECIPE = {
  recipe: 1,
  version: '0.1.0',
  infra: 'local',
  seed: 'abc',
  lock: 'single',
  lockOptions: {},
  scenario: SCENARIO,
};

describe('refuses what the run was not', () => {
  it.each([
    [['--scenario', 'failover'], '--scenario failover: . is a run with --scenario mine'],
    [['failover'], '--scenario failover: . is a run with --scenario mine'],
    [['--lock', 'single,redlock'], '--lock redlock: . is a run with --lock single'],
    [['--seed', 'abd'], '--seed abd: . is a run with --seed abc'],
  ])('%j', async (more, line) => {
    using command = new RunningCommand(
      ['run', '--replay', '.', ...more],
      {},
      { 'run.json': JSON.stringify(RECIPE) },
    );
    const { code, stdout, stderr } = await command.finished;
    expect(stderr).toBe(
      `redlock-chaos: ${line}, and --replay runs the same again. Leave out ${line.split(' ')[0]}, or --replay.\n`,
    );
    expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
  });
});

it('takes what the run was, with the servers that it had', async () => {
  const nodesOf = (folder: string): unknown =>
    JSON.parse(readFileSync(join(folder, 'history.jsonl'), 'utf8').split('\n')[0] ?? '').nodes;
  const own = readFileSync(composePath(), 'utf8').replaceAll('redis-1', 'node-1');
  const words = ['run', 'baseline', '--lock', 'single', '--infra', 'local'];
  using command = new RunningCommand(
    [...words, '--seed', 'abc', '--topology-file', 'own.yml'],
    {},
    { 'own.yml': own },
  );
  await command.finished;
  expectRuns(command.results, [{ verdict: 'holds' }]);
  rmSync(join(command.folder, 'own.yml'));
  const [folder = ''] = command.runs;
  using again = new RunningCommand([...words, '--seed', 'abc', '--replay', folder]);
  await again.finished;
  expectRuns(again.results, [{ verdict: 'holds' }]);
  expect([nodesOf(folder), nodesOf(again.runs[0] ?? '')]).toEqual([['node-1'], ['node-1']]);
});
