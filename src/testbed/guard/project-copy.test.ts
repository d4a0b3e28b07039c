import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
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

it('keeps a commit in a worktree off the real branch', async (test) => {
  const git = 'git -c user.name=a -c user.email=a@example.test -c commit.gpgSign=false';
  const commit = `${git} commit -q --allow-empty -m a; git rev-list --count HEAD`;
  const script = `git init -q main; cd main; ${commit}; git worktree add -q ../tree`;
  execFileSync('sh', ['-ec', script], { cwd: top });
  process.chdir(pathOf('tree'));
  await using copy = await openCopy(test);
  expect(run(copy, commit)).toBe('2\n');
  expect(String(execFileSync('git', ['rev-list', '--count', '--all']))).toBe('1\n');
});

it('copies the targets of links, but neither the home folder nor a system folder', async (test) => {
  const files = ['shared/a', 'further/b', 'settings/c', 'home/d', 'committed/e'];
  for (const file of files) {
    mkdirSync(dirname(pathOf(file)));
    writeFileSync(pathOf(file), 'mine');
  }
  vi.stubEnv('HOME', pathOf('home'));
  mkdirSync('vendor');
  const links = {
    'storage/shared': pathOf('shared'),
    'storage/shared/further': '../further',
    '../lib/c': '../../settings/c',
    d: pathOf('home/d'),
    'vendor/e': pathOf('committed/e'),
    home: pathOf('home'),
    system: '/usr/lib',
    null: '/dev/null',
    loop: 'loop',
    broken: 'missing',
  };
  for (const [link, target] of Object.entries(links)) symlinkSync(target, link);
  execFileSync('sh', ['-ec', 'rm -r ../.git; git init -q ..; git add -f vendor']);
  await using copy = await openCopy(test);
  const paths = 'storage/shared/a storage/shared/further/b ../lib/c d vendor/e';
  expect(run(copy, `for f in ${paths}; do echo 1 >>$f; cat $f; done`)).toBe('mine1\n'.repeat(5));
  for (const file of files) expect(readFileSync(pathOf(file), 'utf8')).toBe('mine');
  expect([pathOf('home'), '/usr/lib', '/dev/null'].filter((path) => copy.covers(path))).toEqual([]);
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
