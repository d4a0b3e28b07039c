/**
 * Every command in the README and the docs does what it is for, up to the point where it would
 * start servers: there are none here to start. What comes after that is tested where the servers
 * are.
 */
// @module-tag full

import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { main } from '../../src/cli/main.ts';
import { STARTERS } from '../../src/cli/starters.ts';
import { DEFAULT_BASELINE } from '../../src/model/problem.ts';
import { renderJson } from '../../src/report/formats/json.ts';
import { RECORDED } from '../../src/report/recorded.fixture.ts';
import { reported } from '../../src/report/reported.fixture.ts';
import { result } from '../../src/report/result.fixture.ts';
import { commandsIn, examplesIn, PAGES, ROOT } from './pages.fixture.ts';

/**
 * `down` and `clean` would remove what somebody has left running, `setup` downloads, `completion`
 * is written to files of the user, `--open` and `--watch` need a desktop and a terminal, and the
 * libraries have to be installed. The id of a finding, and the number of a problem, need the test
 * that has found it. All have tests of their own.
 */
const ELSEWHERE =
  /redlock-chaos (down|clean|setup|completion)| --(open|watch)\b| tests\/libraries\/| race-[\da-f]{4}\b| report \d+$|chaos accept /;

const COMMANDS = [...new Set(PAGES.flatMap(commandsIn))].filter(
  (command) => !ELSEWHERE.test(command),
);

/**
 * The default check loads this file and runs none of its hooks, so only a hook may create the
 * folder.
 */
const folder = join(tmpdir(), `rlc-test-${randomUUID()}`);
const place = (...path: readonly string[]): string => join(folder, ...path);

/** Somebody's server, which hangs up on whoever comes. */
const stranger = createServer((socket) => socket.destroy());
const strangersAddress = (): string => `127.0.0.1:${(stranger.address() as AddressInfo).port}`;

const before = { folder: process.cwd(), title: process.title, exitCode: process.exitCode };

beforeAll(async () => {
  mkdirSync(folder);
  await once(stranger.listen(0, '127.0.0.1'), 'listening');
  for (const name of ['programs', 'parts', 'reports', '.redlock-chaos', 'node_modules']) {
    mkdirSync(place(name));
  }
  for (const name of ['python', 'node', 'uvicorn']) {
    writeFileSync(place('programs', name), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  }
  // contenders run from source here
  symlinkSync(join(ROOT, 'node_modules', 'tsx'), place('node_modules', 'tsx'));
  cpSync(RECORDED, place('.redlock-chaos', 'failover'), { recursive: true });
  const run = { scenario: 'failover', lock: 'sentinel', shard: 1 };
  const report = reported({
    runs: [result()],
    skipped: [],
    shard: { index: 1, total: 1, options: {}, runs: [run] },
  });
  for (const name of [
    'yesterday.json',
    'today.json',
    'last-night.json',
    'parts/1.json',
    'reports/part.json',
  ]) {
    writeFileSync(place(name), renderJson(report));
  }
  writeFileSync(
    place('locks.jsonl'),
    examplesIn('docs/guides/judge-your-logs.md', 'jsonl')[0] ?? '',
  );
  // The logs that the page quotes, with lines for its other examples.
  const quoted = examplesIn('docs/guides/judge-your-logs.md', '').join('\n');
  for (const log of ['billing.log', 'shipping.log']) {
    const minute = log === 'billing.log' ? 20 : 30;
    const others = ['acquired', 'released'].map(
      (event) =>
        `{"time":"2026-12-22T03:${minute}:00+01:00","hostname":"${log}","lock":"k","event":"${event}"}`,
    );
    const jobs = ['BEGIN', 'END'].map(
      (word) => `2026-12-22T03:${minute}:00.000+01:00 [${log}] ${word} job 7`,
    );
    const lines = [...quoted.matchAll(/^ +(\S+\.log):\d+ +(\S.*)$/gm)].flatMap(([, name, line]) =>
      name === log ? line : [],
    );
    writeFileSync(place(log), [...lines, ...others, ...jobs].join('\n'));
    writeFileSync(
      place(
        log.replace(/^billing|^shipping/, log === 'billing.log' ? 'scheduler-1' : 'scheduler-2'),
      ),
      lines.join('\n'),
    );
  }
  const scenarios = examplesIn('docs/reference/scenario-file.md', 'yaml');
  const [scenario = ''] = scenarios;
  writeFileSync(place('worker'), '', { mode: 0o755 });
  cpSync(join(ROOT, 'starters/kubernetes/woken-leader.yaml'), place('woken-leader.yaml'));
  writeFileSync(place('kubeconfig.yml'), 'server: https://{server}');
  writeFileSync(place('compose.yml'), '');
  cpSync(join(ROOT, 'docker-compose.yml'), place('topology.yml'));
  writeFileSync(place('mine.yaml'), scenario);
  writeFileSync(
    place('one-redis-dies.yaml'),
    scenarios.find((one) => one.includes('one-redis-dies')) ?? '',
  );
  const recipe = {
    recipe: 1,
    version: '1.0.0',
    infra: 'local',
    seed: '7',
    lock: 'redlock',
    lockOptions: {},
    scenario: parse(scenario),
  };
  writeFileSync(place('.redlock-chaos', 'failover', 'run.json'), JSON.stringify(recipe));
  const last = {
    options: { scenario: ['failover'] },
    runs: [{ scenario: 'failover', lock: 'sentinel', passed: false, folder: 'failover' }],
  };
  writeFileSync(place('.redlock-chaos', 'last.json'), JSON.stringify(last));
  // Every `run` and `test` reads the page's example of a baseline.
  writeFileSync(place(DEFAULT_BASELINE), examplesIn('docs/guides/findings.md', 'yaml')[0] ?? '');
  writeFileSync(place('report.mjs'), examplesIn('docs/reference/reports.md', 'js')[0] ?? '');
  writeFileSync(place('lock.mjs'), examplesIn('docs/reference/lock-interface.md', 'js')[0] ?? '');
  process.chdir(folder);
  const environment = {
    PATH: place('programs'),
    HOME: folder,
    XDG_CACHE_HOME: folder,
    DOCKER_HOST: `unix://${place('no-engine.sock')}`,
    GITHUB_STEP_SUMMARY: undefined,
  };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
});

afterAll(() => {
  vi.unstubAllEnvs();
  process.chdir(before.folder);
  process.title = before.title;
  process.exitCode = before.exitCode;
  stranger.close();
  rmSync(folder, { recursive: true });
});

/** What a reader puts in the place of what is not meant word for word. */
const filledIn = (command: string): string =>
  command
    .replaceAll('<run>', 'failover')
    .replaceAll(/\$\{\{.*?\}\}/g, '1')
    .replaceAll('/reports/', 'reports/')
    // Whatever listens on the documented port of this machine is none of the test's business.
    .replaceAll(/127\.0\.0\.1:\d+/g, strangersAddress());

/** The words that a shell makes of a command; first the addresses that stand before it. */
const wordsOf = (command: string): string[] => {
  const parts = {
    JOB_COMPLETION_INDEX: '0',
    JOB: 'night',
    CI_NODE_INDEX: '1',
    CI_NODE_TOTAL: '4',
    CI_PIPELINE_ID: 'night',
  };
  const env = {
    STAGING_REDIS: `redis://${strangersAddress()}`,
    MONGOD: 'mongod --bind_ip {host} --port {port}',
    ...parts,
  };
  const script = `npx() { printf '%s\\0' "$REDLOCK_CHAOS_NODES" "$@"; }\n${filledIn(command)}`;
  return execFileSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);
};

/** In the place of a stream's `write`. */
const written =
  (take: (text: string) => void) =>
  (chunk: string | Uint8Array, ...rest: readonly unknown[]): boolean => {
    take(String(chunk));
    const done = rest.at(-1);
    if (typeof done === 'function') done();
    return true;
  };

/**
 * All that may be missing: servers, an engine, Compose, and the packages that the page says to
 * install before.
 */
const MISSING =
  /is not on the PATH|no Docker engine answers|needs Docker Compose|Connection is closed|does not answer within|the package \S+ is not installed/;

/** Runs the command, which may fail only because something is missing here. */
const expectAccepted = async (words: readonly string[]): Promise<void> => {
  using _printed = vi.spyOn(process.stdout, 'write').mockImplementation(written(() => {}));
  let stderr = '';
  using _said = vi.spyOn(process.stderr, 'write').mockImplementation(
    written((text) => {
      stderr += text;
    }),
  );
  process.exitCode = 0;
  await main([process.execPath, 'redlock-chaos', ...words], SCENARIOS);
  // 1: it has found what it looks for.
  if (process.exitCode !== 0 && process.exitCode !== 1) expect(stderr).toMatch(MISSING);
};

const TYPESCRIPT_LOCK = `import Redlock from 'redlock';
export const withLock = (key, work) => redlock.using([key], 5000, work);
export class LockService {
  withLock(key, work) { return redlock.using([key], 5000, work); }
}
`;
const PYTHON_LOCK = `import redis
def acquire(name): return client.set(name, "1", nx=True)
def release(name): client.delete(name)
`;

it.each(COMMANDS)('%s', async (documented) => {
  const [nodes = '', , ...words] = wordsOf(documented);
  vi.stubEnv('REDLOCK_CHAOS_NODES', nodes);
  // Several write a file of the same name, and nobody does that in one folder.
  const [command, language = ''] = words;
  if (command === 'init') {
    for (const file of STARTERS[language]?.files ?? []) rmSync(file, { force: true });
  }
  // Only a bare `run` relies on the `init` before it. Others may be from another page, and must not
  // inherit a starter's options.
  if (words.length > 1 || command === 'init') rmSync('redlock-chaos.yaml', { force: true });
  // A test that names only requests or a client follows a bare `init`, which cannot write its file
  // without Compose.
  if (
    / test(?: --record| --(?:request|client|route|skip-route) '[^']*')+\s*(?:#.*)?$/.test(
      documented,
    )
  ) {
    writeFileSync('redlock-chaos.yaml', 'stack: compose.yml\n');
  }
  // These need the configuration of a project, which their page has written.
  if (
    /chaos (?:test(?: --allow-unguarded| --races-only| --(?:for|seed) \S+| --shard .*\}\}\/4| --report \S+)*|run --scenario failover(?: --on managed| --(?:only|recover-within) \S+)?)$/.test(
      documented,
    )
  ) {
    writeFileSync(
      'redlock-chaos.yaml',
      'command: python app.py\non: managed\nrequest: POST /buy\n',
    );
  }
  if (documented.includes('--lock mine')) {
    writeFileSync('redlock-chaos.yaml', 'command: python lock.py\non: single\n');
  }
  // `init --function` reads the project's file.
  const [, lockFile] = /--function ([^:]+):/.exec(documented) ?? [];
  if (lockFile) {
    mkdirSync(dirname(lockFile), { recursive: true });
    writeFileSync(lockFile, lockFile.endsWith('.py') ? PYTHON_LOCK : TYPESCRIPT_LOCK);
    onTestFinished(() => {
      for (const written of [dirname(lockFile), 'lock-test']) rmSync(written, { recursive: true });
    });
  }
  // These commands vary the options that `init wallet` has written.
  if (documented.includes('--env DEFENCE=')) {
    cpSync(join(ROOT, 'starters/wallet'), '.', { recursive: true });
    // An import of another page's `lock.mjs` would resolve to this file.
    onTestFinished(() => rmSync('lock.mts'));
  }
  await expectAccepted(words);
});

const CONFIGURATIONS = [
  'guides/requests',
  'concepts/find-races',
  'guides/invariants',
  'guides/jobs',
  'guides/recipes',
].flatMap((page) => examplesIn(`docs/${page}.md`, 'yaml'));

it.each(CONFIGURATIONS)('the configuration %j', async (example) => {
  // Most examples show only the options that they explain.
  const given = parse(example);
  const usual = {
    on: 'postgresql-single',
    ...(!('processes' in given) && { command: 'python app.py' }),
  };
  const request = 'request' in given || 'requests' in given ? {} : { request: 'POST /buy' };
  const missing = Object.entries({ ...usual, ...request }).filter(([name]) => !(name in given));
  const lines = missing.map(([name, value]) => `${name}: ${value}\n`);
  writeFileSync('redlock-chaos.yaml', lines.join('') + example);
  vi.stubEnv('REDLOCK_CHAOS_NODES', '');
  await expectAccepted(['test']);
});
