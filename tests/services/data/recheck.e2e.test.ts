/** One test of cinema.mjs, and then the check of several attempts to fix one of its findings. */
// @module-tag nightly
// @sample tells apart three mistakes
// @sample judges the fix "atomic"
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BIN, leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';

const CINEMA = pathOf('data/cinema.mjs');

let first: RunningCommand;
let findings: { id: string; alias: string; pairs: string[] }[];

beforeAll(async () => {
  first = new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--races-only'],
    ...['--on', 'postgresql-single', '--setup', `node '${CINEMA}' migrate`],
    ...['--client', 'for path in film marathon gift join; do curl -X POST $BASE_URL/$path; done'],
    ...['--', 'node', CINEMA],
  ]);
  findings = JSON.parse((await first.finished).stdout).findings;
});

afterAll(async () => {
  first[Symbol.dispose]();
  expect(await leftBehind()).toEqual([]);
});

it('tells apart three mistakes whose queries have the same text', () => {
  expect(findings.map(({ pairs }) => pairs.length)).toEqual([3, 1, 1]);
  expect(new Set(findings.map(({ alias }) => alias)).size).toBe(1);
});

it.concurrent.each([
  ['atomic', 'fixed', 0],
  ['half', 'remains', 1],
  ['greets', 'replaced', 1],
  ['refuses', 'undecided', 3],
])('judges the fix "%s" as %s, without the options of the test', async (fix, recheck, exitCode) => {
  const words = ['test', '--recheck', `${findings[0]?.id}`, '--env', `FIX=${fix}`, '--json'];
  const child = spawn(process.execPath, [BIN, ...words], { cwd: first.folder });
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  expect(code, stderr).toBe(exitCode);
  const { answer, test } = JSON.parse(stdout);
  expect(answer).toMatchObject({ recheck, exitCode });
  expect(test.data.recording.routes).not.toContain('POST /gift');
});
