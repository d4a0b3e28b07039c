/** What bin/quickstart says and does, mostly on a machine without Docker. Scripts take the place of its programs. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

/** Ubuntu 24.04 as an ordinary user finds it. */
const UBUNTU = {
  'apt-get': 'echo apt-get',
  dirname: '/usr/bin/dirname "$@"',
  id: 'echo 1000',
  node: 'case "$*" in *engineAnswers*) exit 1 ;; dist/*) echo "$2" ;; esac',
  npm: '',
  setpriv: '',
  sysctl: 'echo 1',
  touch: '',
  uname: 'echo Linux',
  unshare: 'exit 1',
};

const quickstart = (changes: Record<string, string>, ...words: string[]) => {
  const clone = mkdtempSync(join(tmpdir(), 'rlc-quickstart-'));
  onTestFinished(() => rmSync(clone, { recursive: true }));
  cpSync(join(import.meta.dirname, '../../bin'), join(clone, 'bin'), { recursive: true });
  const programs = join(clone, 'programs');
  mkdirSync(programs);
  for (const [name, script] of Object.entries({ ...UBUNTU, ...changes })) {
    writeFileSync(join(programs, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  return spawnSync('/bin/bash', [join(clone, 'bin/quickstart'), ...words], {
    env: { PATH: programs, HOME: clone },
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
};

it('names the missing program and the ban on user namespaces together, before it builds', () => {
  const { status, stderr } = quickstart({});
  expect(stderr).toMatch(/apt-get install redis-server\n.*restrict_unprivileged_userns=0/);
  expect(stderr).not.toContain('Building');
  expect(status).toBe(4);
});

it('downloads nothing first with --infra local', () => {
  expect(quickstart({}, '--infra', 'local').stderr).toMatch(/^redlock-chaos: /);
});

it.each([
  ['only Redis', { unshare: '' }, /redis-server/, /namespaces/],
  ['only the ban', { 'redis-server': '' }, /userns=0/, /redis-server/],
  ['no setting that is off', { sysctl: 'echo 0' }, /user namespaces/, /userns=0/],
  ['no package on a Mac', { uname: 'echo Darwin' }, /Start Docker/, /redis-server/],
])('names %s', (_, changes, named, unnamed) => {
  const { stderr } = quickstart(changes);
  expect(stderr).toMatch(named);
  expect(stderr).not.toMatch(unnamed);
});

it('starts the run if nothing is missing', () => {
  const result = quickstart({ unshare: '', 'redis-server': '' });
  expect(result).toMatchObject({ status: 0, stdout: 'run\n' });
});

it('asks only for the images of Redis and Toxiproxy, also where it has to build them', () => {
  const node = 'case "$*" in dist/*images*) shift; echo "$*"; [ "$2" = build ] ;; esac';
  const programs = { node, 'redis-server': '', 'toxiproxy-server': '' };
  const { status, stderr } = quickstart(programs, '--infra', 'docker');
  expect(stderr.match(/^images .*/gm)).toEqual([
    'images pull redis toxiproxy',
    'images build redis toxiproxy',
  ]);
  expect(status).toBe(0);
});
