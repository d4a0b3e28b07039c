/** A race gets the line of its stale read, whatever the service does when that query fails. */
// @module-tag nightly
// @sample names the line of the handler
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import type { RunResult } from '../../../src/model/verdict.ts';
import { pathOf } from '../service.fixture.ts';
import { POSTGRESQL } from './library.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const TIPS = 'tips.mjs';
const sourceOf = (name: string): string => readFileSync(pathOf(`data/${name}`), 'utf8');
/** Only a file in the command's own folder belongs to the project. */
const FILES = { [TIPS]: sourceOf(TIPS), 'database.mjs': sourceOf('database.mjs') };
const REDIS = [
  ...['--on', 'single', '--data', 'postgresql'],
  ...['--state', `printf '{"tips": "%s"}' "$(redis-cli -u "$REDIS_URL" get tips)"`],
];

const codeOf = async (route: string, servers: readonly string[]) => {
  using command = new RunningCommand(
    [
      ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--races-only', ...servers],
      ...['--setup', `node '${TIPS}' migrate`, '--request', `POST /${route}`, '--', 'node', TIPS],
    ],
    {},
    FILES,
  );
  symlinkSync(pathOf('../../node_modules'), join(command.folder, 'node_modules'));
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr).toBe(1);
  expect(stderr).not.toMatch(/warning/i);
  const { runs }: { runs: RunResult[] } = JSON.parse(stdout);
  const breaches = runs.flatMap(({ checks }) =>
    checks.flatMap(({ findings }) => findings[0]?.breach ?? []),
  );
  expect(JSON.stringify(breaches.map(({ proof }) => proof))).not.toMatch(/error|ERR/);
  return breaches.map((breach) => breach.code);
};

const expectLines = async (route: string, servers: readonly string[]): Promise<void> => {
  const expected = sourceOf(TIPS)
    .split('\n')
    .flatMap((text, index) => (text.endsWith(`// ${route}`) ? index + 1 : []))
    .map((line) => ({ file: TIPS, line }));
  const frames = (await codeOf(route, servers)).flatMap((code) => code?.frames[0] ?? []);
  expect(frames.sort((one, other) => one.line - other.line)).toMatchObject(expected);
};

it('names the line of the handler, and not that of its helper', () =>
  expectLines('logged', POSTGRESQL));

it('names the read and the write in one of two parallel branches', async () => {
  const lines = sourceOf(TIPS)
    .split('\n')
    .flatMap((text, index) => (text.endsWith(' parallel') ? { line: index + 1 } : []));
  expect(await codeOf('parallel', POSTGRESQL)).toMatchObject([{ edit: lines }]);
});

it('names the line on MySQL', () => expectLines('logged', ['--on', 'mysql']));

it('names the line on Redis', () => expectLines('redis', REDIS));

it.each(['postgresql-single', 'mysql'])('reads the comment of a query on %s', (on) =>
  expectLines('commented', ['--on', on]),
);

it.each(['crash', 'stuck', 'unfinished'])('copes with what the error does to /%s', (route) =>
  expectLines(route, POSTGRESQL),
);

it('gives a hint if the service ignores the error', async () => {
  expect(await codeOf('ignored', POSTGRESQL)).toEqual([
    { frames: [], hint: expect.stringContaining('ignored an error') },
  ]);
});
