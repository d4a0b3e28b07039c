// @module-tag nightly
// @sample stores no secret of a lock
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { starterFile } from '../servers/runtime/package-root.ts';
import { RunningCommand, redlockChaos } from './command.fixture.ts';

const ENV = { API_KEY: 'Zq9MARK7b6c5d4eXw31', DEBUG: '1', PGPASSWORD: 'postgres' };
const OPTIONS = ['--infra', 'local', '--retries', '0'];
const PATIENCE = { timeout: 60_000 };

/** It prints the secret, and has it in its key, and in a value that the history cuts. */
const WORKER = `echo "starting with $API_KEY" >&2; LOCK_KEY="$LOCK_KEY:$API_KEY"
${readFileSync(starterFile('shell', 'worker.sh'), 'utf8').replace(/token=.*/, '$&:padded-to-the-limit:$API_KEY')}`;

const start = (worker: string, ...words: string[]): RunningCommand => {
  const variables = Object.keys(ENV).flatMap((name) => ['--env', name]);
  return new RunningCommand(
    [
      'run',
      'baseline',
      '--on',
      'single',
      ...OPTIONS,
      ...variables,
      ...words,
      '--',
      'sh',
      'worker.sh',
    ],
    ENV,
    { 'worker.sh': worker },
  );
};

const filesWith = (text: string, { folder }: RunningCommand): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => {
    const path = join(folder, name);
    return statSync(path).isFile() && readFileSync(path).includes(text);
  });

it('stores no secret of a lock, and can still check and replay its run', async () => {
  const reports = ['html', 'junit', 'markdown'].flatMap((name) => ['--report', `${name}=${name}`]);
  using command = start(WORKER, '--json', ...reports);
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  expect(filesWith('MARK', command)).toEqual([]);
  expect(JSON.stringify(JSON.parse(stdout)) + stderr).not.toContain('MARK');

  const [run = ''] = command.runs;
  expect(await redlockChaos('check', run)).toMatchObject({ code: 0 });
  const files = { 'worker.sh': WORKER };
  using replay = new RunningCommand(['run', '--replay', run, ...OPTIONS], ENV, files);
  expect(await replay.finished).toMatchObject({ code: 0 });
  expect(filesWith('MARK', replay)).toEqual([]);
  const history = readFileSync(join(replay.runs[0] ?? '', 'history.jsonl'), 'utf8');
  expect(history).toContain('SET orders:[secret-API_KEY-1]');
});

it('hides a secret in the error and the output of a program that it refuses', async () => {
  using command = start('echo "wrong key $API_KEY" >&2; exit 1');
  expect((await command.finished).stderr).toContain('wrong key [secret-API_KEY-1]');
  expect(filesWith('MARK', command)).toEqual([]);
});

it('hides the secrets of a command that is killed', async () => {
  using command = start(WORKER);
  await vi.waitFor(() => expect(filesWith('MARK', command).join()).toContain('history'), PATIENCE);
  command.child.kill('SIGKILL');
  await vi.waitFor(() => expect(filesWith('MARK', command)).toEqual([]), PATIENCE);
});
