/**
 * The steps of action.yml, run as GitHub's runner does. Scripts that report their call take the
 * place of Node's versions, npm and the package.
 */
// @module-tag full
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';

interface Step {
  readonly id?: string;
  readonly if?: string;
  readonly uses?: string;
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const ROOT = join(import.meta.dirname, '../..');
const STEPS: readonly Step[] = parse(readFileSync(join(ROOT, 'action.yml'), 'utf8')).runs.steps;
const OWN_WORDS = [
  'run',
  '--report',
  'terminal',
  '--report',
  'github',
  '--report',
  'json=.redlock-chaos/runs.json',
];

const node = (version: string, path: string): string =>
  `case $1 in --version) echo ${version} ;; --print) echo '${path}' ;; *) RUNS_ON=${version} exec sh "$@" ;; esac`;
const COMMAND = `printf '%s\\0' "$RUNS_ON" "$(node --version)" "$@" >called; exit "$EXIT_CODE"`;
const NPM = `prefix=$(dirname "$0")/..; [ "$3" != --prefix ] || prefix=$4
mkdir -p "$prefix/bin"; cp "$GITHUB_ACTION_PATH/command" "$prefix/bin/redlock-chaos"`;

const runAction = (
  input: string,
  { jobNode = 'v26.0.0', exitCode = 0, test = '', uses = 1 } = {},
) => {
  const folder = mkdtempSync(join(tmpdir(), 'action '));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const at = (path: string): string => join(folder, path);
  const script = (path: string, text: string): void => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  };
  cpSync(join(ROOT, 'bin/action'), at('action/bin/action'), { recursive: true });
  script('action/bin/pack', 'echo package.tgz');
  script('action/command', COMMAND);
  for (const [home, version] of Object.entries({ job: jobNode, installed: 'v26.15.1' })) {
    script(`${home}/bin/node`, node(version, at(`${home}/bin/node`)));
    script(`${home}/bin/npm`, NPM);
  }
  for (const file of ['a.yaml', 'b c.yaml']) writeFileSync(at(file), '');

  const path = [at('job/bin'), '/usr/bin', '/bin'];
  const context: Record<string, string> = { 'inputs.run': input, 'inputs.test': test };
  const filled = (text: string): string =>
    text.replace(/\$\{\{ (.*?) \}\}/g, (_, name: string) => context[name] ?? '');
  const shell = ({ id, run = '', env = {} }: Step) => {
    const files = { GITHUB_OUTPUT: at('output'), GITHUB_PATH: at('path') };
    for (const file of Object.values(files)) writeFileSync(file, '');
    const ended = spawnSync('bash', ['-eo', 'pipefail', '-c', filled(run)], {
      cwd: folder,
      encoding: 'utf8',
      env: {
        ...files,
        ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, filled(value)])),
        PATH: path.join(':'),
        HOME: '/home/ci',
        GITHUB_ACTION_PATH: at('action'),
        RUNNER_TEMP: at('temp'),
        EXIT_CODE: String(exitCode),
        TWO: 'two words',
        TITLE: '"; touch ran; $(touch ran)',
      },
    });
    const linesOf = (file: string): string[] =>
      readFileSync(file, 'utf8').split('\n').filter(Boolean);
    path.unshift(...linesOf(files.GITHUB_PATH).reverse());
    for (const [name, value = ''] of linesOf(files.GITHUB_OUTPUT).map((line) => line.split('='))) {
      context[`steps.${id}.outputs.${name}`] = value;
    }
    return ended;
  };

  let last: ReturnType<typeof shell> | undefined;
  for (const step of Array.from({ length: uses }, () => STEPS).flat()) {
    const [, name, value] = /^(\S+) == '(.*)'$/.exec(step.if ?? '') ?? [];
    if (last?.status || (name !== undefined && context[name] !== value)) continue;
    if (step.uses?.startsWith('actions/setup-node')) path.unshift(at('installed/bin'));
    if (step.run !== undefined) last = shell(step);
  }
  const [runsOn, lockNode, ...words] = existsSync(at('called'))
    ? readFileSync(at('called'), 'utf8').split('\0').slice(0, -1)
    : [];
  const later = shell({ run: 'command -v redlock-chaos >/dev/null; node --version' }).stdout.trim();
  return {
    status: last?.status,
    stderr: last?.stderr,
    words,
    ranText: existsSync(at('ran')),
    nodes: { runsOn, lockNode, later },
  };
};

it.each([
  [
    'plain words',
    '--on sentinel  -- python worker.py\n',
    ['--on', 'sentinel', '--', 'python', 'worker.py'],
  ],
  [
    'quotes',
    `--env 'A={a},{b} $TWO' "it's \\"ü\\" \\n" a\\ b ''`,
    ['--env', 'A={a},{b} $TWO', 'it\'s "ü" \\n', 'a b', ''],
  ],
  [
    'repeated requests',
    `--request 'PUT /a/\${id}?b {"n": [1]}' --load 'x {listen}' --load y`,
    ['--request', `PUT /a/\${id}?b {"n": [1]}`, '--load', 'x {listen}', '--load', 'y'],
  ],
  ['continued lines', '--on \\\n  etcd\n', ['--on', 'etcd']],
  [
    'several lines',
    "--on etcd # the lock's\n-- sh -c 'a\nb' c#d\n",
    ['--on', 'etcd', '--', 'sh', '-c', 'a\nb', 'c#d'],
  ],
  [
    'variables',
    `"$TWO" $TWO \${NONE:-3}s $NONE ~/x 5$`,
    ['two words', 'two', 'words', '3s', '/home/ci/x', '5$'],
  ],
  [
    'file patterns',
    `*.yaml '*.yaml' "b "*.yaml none*`,
    ['a.yaml', 'b c.yaml', '*.yaml', 'b c.yaml', 'none*'],
  ],
  ['commands in quotes', '"$(touch ran) `touch ran`; x"', ['$(touch ran) `touch ran`; x']],
  ['commands in a variable', '"$TITLE"', ['"; touch ran; $(touch ran)']],
  ['a command on its own line', 'baseline\ntouch ran', ['baseline', 'touch', 'ran']],
])('passes on %s', (_, input, words) => {
  expect(runAction(input)).toMatchObject({
    status: 0,
    words: [...OWN_WORDS, ...words],
    ranText: false,
  });
});

it('starts `test` without an input', () => {
  expect(runAction('').words).toEqual(['test', ...OWN_WORDS.slice(1)]);
});

it('passes the input `test` to that command, unless `run` is given too', () => {
  expect(runAction('', { test: '--on single' })).toMatchObject({
    status: 0,
    words: ['test', ...OWN_WORDS.slice(1), '--on', 'single'],
  });
  expect(runAction('failover', { test: '--on single' })).toMatchObject({ status: 64, words: [] });
});

it.each([
  'a; touch ran',
  'a && touch ran',
  '$(touch ran)',
  '`touch ran`',
  'a >ran',
  `\${A:-$(touch ran)}`,
  "it's",
  '"a',
])('refuses %s', (input) => {
  const stderr = expect.stringMatching(/^redlock-chaos: the input "run" has .*\n$/);
  expect(runAction(input)).toMatchObject({ status: 64, stderr, words: [], ranText: false });
});

it.each([1, 2, 64])('ends with the exit code %i of the command', (exitCode) => {
  expect(runAction('baseline', { exitCode }).status).toBe(exitCode);
});

it.each([
  ['v26.0.0', 'v26.0.0'],
  ['v24.9.0', 'v26.15.1'],
])("keeps the job's Node %s for its lock and later steps, and runs on %s", (jobNode, runsOn) => {
  expect(runAction('baseline', { jobNode, uses: 2 }).nodes).toEqual({
    runsOn,
    lockNode: jobNode,
    later: jobNode,
  });
});
