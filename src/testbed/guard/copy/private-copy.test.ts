// @module-tag repository
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { canRunAsOrdinaryUser, ordinaryUser } from '../../ordinary-user.fixture.ts';

const PROGRAM = join(import.meta.dirname, 'in-copy.fixture.ts');
const isRoot = process.getuid?.() === 0;
const hasNamespaces = spawnSync('unshare', ['-rm', 'true']).status === 0;

let top = '';
const pathOf = (file: string): string => join(top, file);
const read = (file: string): string => readFileSync(pathOf(file), 'utf8');
const namesIn = (folder: string): string[] => readdirSync(pathOf(folder)).sort();
const make = (...files: string[]): void => {
  for (const file of files) {
    mkdirSync(dirname(pathOf(file)), { recursive: true });
    writeFileSync(pathOf(file), 'mine');
  }
};

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'rlc-test-a b,c:[d]'));
  make('repo/.git/HEAD', 'repo/api/app.js', 'home/.profile', 'tmp/other');
});

afterEach(() => rmSync(top, { recursive: true }));

interface Setting {
  readonly allow?: readonly string[];
  /** Commands for root, in a mount namespace, once the files belong to the user. */
  readonly before?: string;
  readonly variables?: readonly string[];
}

describe.each([
  { who: 'root', isPossible: isRoot && hasNamespaces },
  { who: 'an ordinary user', isPossible: hasNamespaces && canRunAsOrdinaryUser() },
])('the copy of $who', ({ who, isPossible }) => {
  const test = it.runIf(isPossible);
  const testWithRoot = it.runIf(isPossible && isRoot);

  const run = (script: string, { allow = [], before = '', variables = [] }: Setting = {}) => {
    using user = ordinaryUser(before);
    const asRoot = ['unshare', '--mount', 'sh', '-ec', `${before}\nexec "$@"`, 'as-root'];
    const [program = '', ...words] = [
      ...(who === 'root' ? asRoot : user.wrapper),
      ...['env', '-C', 'repo/api', `HOME=${pathOf('home')}`, 'XDG_STATE_HOME='],
      ...[`TMPDIR=${pathOf('tmp')}`, ...variables],
      ...[process.execPath, PROGRAM, script, ...allow],
    ];
    return JSON.parse(execFileSync(program, words, { cwd: top, encoding: 'utf8' }));
  };

  test('lets no command destroy a file, wherever that is', () => {
    const files = [
      'repo/lib/b.js',
      'media/1.jpg',
      'home/.local/share/shop/1.pdf',
      'home/.cache/shop/a',
    ];
    make(...files);
    const script = `rm -r ../lib ../../media ~/.local/share/shop ~/.cache ../.git; mkdir ../../media
      echo 1 >~/.profile; echo 2 >>app.js; cat ~/.profile app.js; ls -A ../../media ..`;
    expect(run(script)).toMatchObject({
      stdout: '1\nmine2\n..:\napi\n\n../../media:\n',
      stderr: '',
    });
    for (const file of [...files, 'repo/.git/HEAD', 'repo/api/app.js', 'home/.profile']) {
      expect(read(file)).toBe('mine');
    }
  });

  test('keeps each new file, and says where the changed ones are', () => {
    make('repo/api/reports/index.html', 'repo/api/same.txt', 'repo/api/shop.db', 'out/old');
    const { changedFiles, errors } = run(`rm -r reports; mkdir reports new; printf mine >same.txt
      for f in reports/index.html reports/2.xml new/a shop.db-wal ../../out/b ~/.profile "$(printf 'caf\\351')"
      do echo test >"$f"; done`);
    expect(errors).toEqual([]);
    expect(namesIn('repo/api')).toEqual([
      '.redlock-chaos',
      'app.js',
      'caf\ufffd',
      'new',
      'reports',
      'same.txt',
      'shop.db',
    ]);
    const added = ['repo/api/reports/2.xml', 'repo/api/new/a', 'out/b'];
    expect(added.map(read)).toEqual(['test\n', 'test\n', 'test\n']);
    expect(read('repo/api/reports/index.html')).toBe('mine');
    expect(changedFiles).toEqual({
      folder: expect.stringContaining(pathOf('home/.local/state/redlock-chaos/changed/api-')),
      count: 3,
      examples: ['reports/index.html', 'shop.db-wal', pathOf('home/.profile')],
    });
    for (const name of ['reports/index.html', join('outside', pathOf('home/.profile'))]) {
      expect(readFileSync(join(changedFiles.folder, name), 'utf8')).toBe('test\n');
    }
  });

  test("lets a command replace its output in the test's folder, but remove no run", () => {
    make('repo/api/.redlock-chaos/run/history.jsonl', 'repo/api/.redlock-chaos/report.xml');
    const script = 'rm -r .redlock-chaos; mkdir .redlock-chaos; echo 2 >.redlock-chaos/report.xml';
    expect(run(script)).toEqual({ stdout: '', stderr: '', inRun: [], errors: [] });
    expect(read('repo/api/.redlock-chaos/report.xml')).toBe('2\n');
    expect(read('repo/api/.redlock-chaos/run/history.jsonl')).toBe('mine');
  });

  test('adds no half of an upgrade, or of a change to an embedded database', () => {
    const packages = 'repo/api/env/lib/site-packages';
    make(
      `${packages}/redis-5.dist-info/RECORD`,
      'repo/api/db/MANIFEST-01',
      'repo/api/node_modules/a',
    );
    const { changedFiles } = run(`touch node_modules/cached db/07.log; echo 1 >>db/MANIFEST-01
      cd env/lib/site-packages; rm -r redis-5.dist-info; mkdir redis-6.dist-info`);
    expect([packages, 'repo/api/db', 'repo/api/node_modules'].map(namesIn)).toEqual([
      ['redis-5.dist-info'],
      ['MANIFEST-01'],
      ['a', 'cached'],
    ]);
    expect(existsSync(join(changedFiles.folder, 'db/07.log'))).toBe(true);
  });

  test("shares the caches of packages, an allowed folder and the run's own", () => {
    const files = ['home/.npm/_cacache/index', 'home/go/pkg/mod/list', 'repo/api/storage/a'];
    make(...files, 'repo/api/tmp/b');
    const script = `for f in ~/.npm/_cacache/index ~/go/pkg/mod/list storage/a tmp/b "$RUN/log"; do echo 1 >>"$f"; done`;
    const variables = [`TMPDIR=${pathOf('repo/api/tmp')}`];
    expect(run(script, { allow: ['storage'], variables })).toMatchObject({ inRun: ['log'] });
    expect(files.map(read)).toEqual(['mine1\n', 'mine1\n', 'mine1\n']);
    expect([namesIn('repo/api/tmp'), read('repo/api/tmp/b')]).toEqual([['b'], 'mine']);
  });

  testWithRoot('protects a volume, and the folders above its mount point', () => {
    make('volume/a', 'home/disk/hidden', 'home/photos/b');
    const before = 'mount --bind volume home/disk';
    const script = `rm -f ~/disk/a ~/photos/b ~/.profile 2>/dev/null; touch ~/new ~/disk/new; ls ~/disk ~/photos | wc -l`;
    expect(run(script, { before })).toMatchObject({ stdout: '4\n', stderr: '' });
    expect(['volume/a', 'home/photos/b', 'home/.profile'].map(read)).toEqual([
      'mine',
      'mine',
      'mine',
    ]);
    expect(['home/new', 'volume/new'].map(read)).toEqual(['', '']);
  });

  testWithRoot('lets a command write below a folder of another owner or group', () => {
    make('repo/api/storage/logs/old', 'srv/shop/uploads/old');
    const before = 'chgrp -R 50 repo/api/storage; chown 0:0 . srv srv/shop; chmod 755 .';
    const script = 'echo 1 >storage/logs/new; cd ../../srv/shop/uploads; rm old; echo 2 >new';
    expect(run(script, { before })).toMatchObject({ stderr: '', errors: [] });
    expect(read('repo/api/storage/logs/new')).toBe('1\n');
    expect(namesIn('srv/shop/uploads')).toEqual(['new', 'old']);
  });
});
