import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { limitError, limitInLogs } from './copy-limits.ts';

const failure = (line: string) => ({
  sentence: `--setup failed; its last line: ${line}`,
  choices: [],
});

it.each([
  ["Error: EXDEV: cross-device link not permitted, rename 'src' -> 'src.old'", '.'],
  ["OSError: [Errno 75] Value too large for defined data type: 'src/model/new.log'", 'src/model'],
  ['open src/index.ts: read-only file system', 'src'],
  ["chgrp: changing group of 'src': Invalid argument", '/'],
])('names the copy as the cause of: %s', (line, folder) => {
  const error = limitError(failure(line), undefined);
  expect(error?.exitCode).toBe(64);
  expect(error?.sentence).toContain("The cause is the test's copy of your files");
  expect(error?.sentence.split('add: ')[1]).toBe(`--allow-write ${folder}`);
});

it('blames the temporary folder, and not the user, if the copy has no room', () => {
  const line = 'sh: 1: cannot create package.json: No space left on device';
  expect(limitError(failure(line), undefined)).toMatchObject({
    exitCode: 4,
    sentence: expect.stringContaining(`has run out of room in ${tmpdir()}`),
  });
});

it('only suspects the copy if the error is in a log, since the command may have got over it', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'rlc-test-'));
  const line = "EOVERFLOW: value too large for defined data type, open 'src/app.log'";
  writeFileSync(join(folder.path, 'c1.log'), `${'started\n'.repeat(20_000)}${line}\nstopped\n`);
  mkdirSync(join(folder.path, 'folder.log'));
  expect(limitError(failure('500'), limitInLogs(folder.path))).toMatchObject({
    choices: [line],
    sentence: expect.stringContaining("The cause may be the test's copy"),
  });
});

it.each([
  'relation "orders" does not exist',
  'ENOSPC: System limit for number of file watchers reached',
])('leaves another failure alone: %s', (line) =>
  expect(limitError(failure(line), undefined)).toBeUndefined(),
);
