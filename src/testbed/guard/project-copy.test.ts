import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, type TestContext, vi } from 'vitest';
import { ProjectCopy } from './project-copy.ts';

const FILES = [
  'repo/.git/HEAD',
  'repo/api/storage/1.pdf',
  'repo/api/dist/a.js',
  'repo/lib/b.js',
  'uploads/c.png',
];
let top = '';
const pathOf = (file: string): string => join(top, file);
const start = process.cwd();

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'rlc-test-a b,c:'));
  for (const file of FILES) {
    mkdirSync(dirname(pathOf(file)), { recursive: true });
    writeFileSync(pathOf(file), 'mine');
  }
  writeFileSync(pathOf('repo/.env'), 'UPLOADS=../uploads\nROUTE=/api');
  process.chdir(pathOf('repo/api'));
});

afterEach(() => {
  vi.unstubAllEnvs();
  process.chdir(start);
  rmSync(top, { recursive: true });
});

const openCopy = async ({ skip }: TestContext): Promise<ProjectCopy> => {
  const copy =
    process.platform === 'linux' ? await ProjectCopy.open([]) : { obstacle: 'namespace' };
  if (copy instanceof ProjectCopy) return copy;
  expect(copy.obstacle).toMatch(/namespace|_map|setgroups/);
  return skip(copy.obstacle);
};

const run = ({ command: [program, ...words] }: ProjectCopy, script: string): string =>
  execFileSync(program, [...words, 'sh', '-ec', script], { encoding: 'utf8' });

it('keeps all changes to the repository, and to a folder that .env names, in the copy', async (test) => {
  await using copy = await openCopy(test);
  run(
    copy,
    `echo 1 >storage/1.pdf; echo 2 >storage/2.pdf; rm -r dist; mkdir dist; mv ../lib ../old
    echo 3 >>"${pathOf('uploads/c.png')}"; rm ../.git/HEAD`,
  );
  expect(run(copy, 'cat storage/* ../../uploads/*; ls dist; ls ..')).toBe(
    '1\n2\nmine3\napi\nold\n',
  );
  expect(readFileSync(copy.locate(pathOf('repo/api/storage/2.pdf')), 'utf8')).toBe('2\n');
  for (const file of FILES) expect(readFileSync(pathOf(file), 'utf8')).toBe('mine');
  expect(existsSync('storage/2.pdf')).toBe(false);
});

it('shares the run folders and a temporary folder in the project, and leaves nothing there', async (test) => {
  mkdirSync('tmp');
  vi.stubEnv('TMPDIR', pathOf('repo/api/tmp'));
  {
    await using copy = await openCopy(test);
    run(copy, 'touch .redlock-chaos/events tmp/socket; mkdir -p read/only; chmod 555 read');
  }
  expect(existsSync('.redlock-chaos/events')).toBe(true);
  expect(readdirSync('tmp')).toEqual(['socket']);
});

it('keeps what is new in the working folder, and restores nothing', async (test) => {
  for (const name of ['shop.db', 'deleted.txt']) writeFileSync(name, 'mine');
  utimesSync('shop.db', 0, 0);
  await using copy = await openCopy(test);
  run(
    copy,
    'mkdir report; for f in report/a shop.db shop.db-wal deleted.txt both.txt storage/2.pdf; do echo test >$f; done',
  );
  rmSync('deleted.txt');
  writeFileSync('both.txt', 'mine');
  expect(await copy.keepNewFiles()).toEqual(['shop.db']);
  expect(readdirSync('.').sort()).toEqual([
    '.redlock-chaos',
    'both.txt',
    'dist',
    'report',
    'shop.db',
    'storage',
  ]);
  expect(['report/a', 'shop.db', 'both.txt'].map((file) => readFileSync(file, 'utf8'))).toEqual([
    'test\n',
    'mine',
    'mine',
  ]);
  expect(readdirSync('storage')).toEqual(['1.pdf']);
});
