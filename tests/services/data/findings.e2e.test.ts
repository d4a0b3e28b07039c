// @module-tag long
// @module-tag nightly
// @sample makes one finding of a mistake in three pairs
/** Findings, their ids and their baseline, on the routes of club.mjs. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { BIN, leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';

const CLUB = pathOf('data/club.mjs');

const start = (routes: readonly string[], ...options: string[]) =>
  new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--races-only', ...options],
    ...['--on', 'postgresql-single', '--setup', `node '${CLUB}' migrate`],
    ...routes.flatMap((route) => ['--request', `POST /${route}`]),
    ...['--', 'node', CLUB],
  ]);

const answerOf = async (command: RunningCommand) => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  return { code, findings: JSON.parse(stdout).findings ?? [], stderr };
};

afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent('makes one finding of a mistake in three pairs, and notices a lock in memory', async () => {
  using command = start(['coach', 'coach/0']);
  const { findings } = await answerOf(command);
  expect(findings).toMatchObject([
    {
      // Baselines depend on these, so they must never change.
      id: 'race-77a4',
      alias: 'race-0517',
      title: 'An update of members.points is lost',
      notes: [expect.stringContaining('only across two instances')],
    },
  ]);
  expect(findings[0].pairs).toHaveLength(3);
});

it.concurrent('accepts a finding, fails for a new one in its pair, and removes it once it is mended', async () => {
  using first = start(
    ['train'],
    '--baseline',
    'known.yaml',
    '--update-baseline',
    '--reason',
    'rare',
  );
  expect(await answerOf(first)).toMatchObject({
    code: 0,
    findings: [{ accepted: 'rare', notes: [] }],
  });
  const file = join(first.folder, 'known.yaml');

  using same = start(['train'], '--baseline', file);
  expect(await answerOf(same)).toMatchObject({
    code: 0,
    stderr: expect.not.stringMatching(/Seen|Bug/),
  });

  using worse = start(['train'], '--baseline', file, '--env', 'SECOND_MISTAKE=1');
  expect(await answerOf(worse)).toMatchObject({
    code: 1,
    findings: [{ title: 'A second row is inserted into notices' }, { accepted: 'rare' }],
  });

  using mended = start(['train'], '--baseline', file, '--update-baseline', '--env', 'MENDED=1');
  expect(await answerOf(mended)).toMatchObject({ code: 0, findings: [] });
  expect(readFileSync(file, 'utf8')).not.toContain('race-');
});

it.concurrent('lets a warning fail the test, and shows and replays it by its id', async () => {
  using command = start(['queue'], '--fail-on-warnings');
  const { code, findings } = await answerOf(command);
  expect({ code, findings }).toMatchObject({ code: 1, findings: [{ level: 'warning' }] });
  const [{ id }] = findings;
  for (const words of [
    ['report', id],
    ['run', '--replay', id],
    ['report', id],
  ]) {
    const { stdout } = await promisify(execFile)(process.execPath, [BIN, ...words], {
      cwd: command.folder,
    });
    expect(stdout, words.join()).toMatch(/The replies differ in the field place .*SELECT points/s);
  }
});
