import { mkdirSync, readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { RunResult } from '../../model/verdict.ts';
import { result } from '../../report/result.fixture.ts';
import { DEFAULTS, type RunFlags } from '../run-flags.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { cellsOf } from './cells.ts';
import { onlyRuns, repeatFailed } from './last-failed.ts';

useWorkingFolder();
beforeEach(() => void mkdirSync('.redlock-chaos'));

const passed = (scenario: string, lock: string): RunResult =>
  result({ scenario, lock, asExpected: true, exitCode: 0 });
const failed = (scenario: string, lock: string): RunResult =>
  result({ scenario, lock, asExpected: false, exitCode: 1 });

const last = (
  runs: readonly RunResult[],
  flags: Partial<RunFlags> = {},
  command: readonly string[] = [],
): void =>
  writeLastCommand(
    command,
    { ...DEFAULTS, ...flags },
    { seed: 'abc', runs, skipped: [], say: () => {} },
  );

it('makes only the runs again that failed, with the same options and seed', async () => {
  last([passed('latency', 'redlock'), failed('latency', 'single'), failed('baseline', 'redlock')], {
    scenario: ['all'],
    ttl: 2_000,
    jobs: 1,
  });
  const { flags } = repeatFailed({ jobs: 3 }, []);
  expect(flags).toMatchObject({ scenario: ['all'], ttl: 2_000, jobs: 3, seed: 'abc' });
  const { cells, skipped } = onlyRuns(
    await cellsOf({ ...DEFAULTS, ...flags }, SCENARIOS),
    flags.lastFailed ?? [],
  );
  expect(
    cells.map(({ plan, seed }) => [
      plan.scenario.name,
      plan.workload.name,
      plan.story.workload.ttl,
      seed,
    ]),
  ).toEqual([
    ['baseline', 'redlock', 2_000, 'abc'],
    ['latency', 'single', 2_000, 'abc'],
  ]);
  expect(skipped).toEqual([]);
});

it('refuses to pass without a failed run that no longer fits', async () => {
  const selection = await cellsOf({ ...DEFAULTS, scenario: ['all'], lock: ['single'] }, SCENARIOS);
  const runs = ['latency', 'failover'].map((scenario) => ({ scenario, lock: 'single' }));
  expect(() => onlyRuns(selection, runs)).toThrow(
    '--last-failed: failover on single cannot run any more',
  );
});

it('repeats a replay by the folder that it made', () => {
  last([{ ...failed('latency', 'single'), folder: '/elsewhere/.redlock-chaos/second' }], {
    replay: 'last',
  });
  expect(repeatFailed({}, []).flags).toMatchObject({ replay: '.redlock-chaos/second' });
  expect(repeatFailed({}, []).flags).not.toHaveProperty('seed');
});

it('stores no secret, and asks for the variables again', () => {
  last(
    [failed('latency', 'worker')],
    { ownRedis: ['redis://:secret@host'], env: { TOKEN: 'secret' } },
    ['./worker'],
  );
  expect(readFileSync('.redlock-chaos/last.json', 'utf8')).not.toContain('secret');
  expect(() => repeatFailed({}, [])).toThrow(
    /your program needs TOKEN, and values of --env are not stored/,
  );
  expect(repeatFailed({ env: { TOKEN: 'new' } }, [])).toMatchObject({
    command: ['./worker'],
    flags: { env: { TOKEN: 'new' } },
  });
});

it('refuses what it cannot repeat', () => {
  last([passed('latency', 'single')]);
  const refusal = (sentence: RegExp) =>
    expect.objectContaining({ exitCode: 64, sentence: expect.stringMatching(sentence) });
  expect(() => repeatFailed({}, [])).toThrow(
    refusal(/^nothing to run: all runs of the last command came out as expected$/),
  );
  expect(() => repeatFailed({ lock: ['redlock'] }, [])).toThrow(refusal(/Leave out --lock\.$/));
  expect(() => repeatFailed({}, ['./worker'])).toThrow(
    refusal(/Leave out the program after --\.$/),
  );
});
