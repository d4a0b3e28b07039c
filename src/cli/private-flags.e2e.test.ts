// @module-tag nightly
// @sample stores no secret of a lock

import { globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { starterFile } from '../servers/runtime/package-root.ts';
import { listTempFolders } from '../servers/runtime/temp-folder.ts';
import { leftBehind, RunningCommand, redlockChaos } from './command.fixture.ts';

const ENV = { API_KEY: 'Zq9MARK7b6c5d4eXw31', DEBUG: '1', PGPASSWORD: 'postgres' };
const OPTIONS = ['--infra', 'local', '--retries', '0'];
const PATIENCE = { timeout: 60_000 };

/** It prints the secret in two writes, and has it in its key, and in a value that the history cuts. */
const WORKER = `printf 'starting with %.6s' "$API_KEY" >&2; sleep 0.1; echo "\${API_KEY#??????}" >&2
LOCK_KEY="$LOCK_KEY:$API_KEY"
${readFileSync(starterFile('shell', 'worker.sh'), 'utf8').replace(/token=.*/, '$&:padded-to-the-limit:$API_KEY')}`;

const start = (worker: string, words: string[] = [], wrapper: string[] = []): RunningCommand => {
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
    { 'worker.sh': worker, 'package.json': '{ "scripts": { "test": "env" } }' },
    wrapper,
  );
};

const filesWith = (text: string, { folder }: RunningCommand): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => {
    const path = join(folder, name);
    return statSync(path).isFile() && readFileSync(path).includes(text);
  });

/** Looks for the secret every few milliseconds. */
const scanning = (command: RunningCommand): Disposable & { readonly found: Set<string> } => {
  const found = new Set<string>();
  const timer = setInterval(() => {
    try {
      for (const file of filesWith('MARK', command)) found.add(file);
    } catch {
      // A file has just been renamed, and the next look sees it.
    }
  }, 10);
  return { found, [Symbol.dispose]: () => clearInterval(timer) };
};

it('stores no secret of a lock, and can still check and replay its run', async () => {
  const reports = ['html', 'junit', 'markdown'].flatMap((name) => ['--report', `${name}=${name}`]);
  using command = start(WORKER, ['--json', ...reports]);
  using scan = scanning(command);
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  expect([...scan.found, ...filesWith('MARK', command)]).toEqual([]);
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

/** The history of a run that is still going on. */
const liveHistory = (): string =>
  listTempFolders()
    .flatMap(({ path }) => globSync(join(path, '[0-9]*', 'history.jsonl')))
    .map((file) => readFileSync(file, 'utf8'))
    .join('');

it('has no secret in its folder at any moment, and stores the evidence after a kill', async () => {
  using command = start(WORKER);
  using scan = scanning(command);
  await vi.waitFor(() => expect(liveHistory()).toContain(`SET orders:${ENV.API_KEY}`), PATIENCE);
  command.child.kill('SIGKILL');
  await vi.waitFor(async () => expect(await leftBehind()).toEqual([]), PATIENCE);
  expect(filesWith('[secret-API_KEY-1]', command).map((file) => basename(file))).toEqual(
    expect.arrayContaining(['history.jsonl', expect.stringMatching(/^c\d\.log$/)]),
  );
  expect([...scan.found, ...filesWith('MARK', command)]).toEqual([]);
});

it('ends when the runner of a CI job signals only its shell', async () => {
  // `npm run` puts npm and a second shell between the step's shell and the command.
  const step = ['bash', '-c', 'npm run --silent test -- "$@"; echo done', 'step'];
  using command = start(WORKER, [], step);
  using scan = scanning(command);
  await vi.waitFor(() => expect(liveHistory()).toContain(`SET orders:${ENV.API_KEY}`), PATIENCE);
  command.child.kill('SIGINT');
  command.child.kill('SIGTERM');
  await command.finished;
  expect(command.results).toMatchObject([{ exitCode: 143 }]);
  expect([...scan.found, ...filesWith('MARK', command)]).toEqual([]);
  await vi.waitFor(async () => expect(await leftBehind()).toEqual([]), PATIENCE);
});
