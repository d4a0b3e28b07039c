/** Common mistakes in custom locks: the verdict names each of them. */
// @module-tag nightly
// @sample releases the lock of another holder
// @sample past its link is refused in the preflight
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { RENEWING_LOCK } from './renewing-lock.fixture.ts';

const REDIS = 'redis-cli -u "$REDIS_URL"';
const SET = `${REDIS} set orders "$CONTENDER-$turn" NX PX "$LOCK_TTL_MS"`;
const FREE = `${REDIS} del orders >/dev/null`;
const FREE_OWN = `[ "$(${REDIS} get orders)" = "$CONTENDER-$turn" ] && ${FREE}`;
const UNTIL_OURS = `until ${SET} | grep -q OK; do sleep 0.01; done`;
const loop = (acquire: string, release: string): string =>
  `while true; do turn=$((turn + 1)); echo "try orders"; read x; ${acquire}; echo "enter orders"; read x; ${release}; done`;

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

it.concurrent.each([
  [
    'ignores a refusal',
    'baseline',
    loop(`${SET} >/dev/null`, FREE_OWN),
    'split-brain',
    /entered, and no server had granted it the lock/,
  ],
  [
    'releases the lock of another holder',
    'late-release',
    loop(UNTIL_OURS, FREE),
    'chained',
    /c\d deleted orders on redis-1, and the key was c\d's/,
  ],
])('a lock that %s', async (_, scenario, script, overlap, why) => {
  const words = [
    'run',
    scenario,
    '--on',
    'single',
    '--ttl',
    '5000',
    '--infra',
    'local',
    '--json',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': script });
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs } = JSON.parse(stdout) as { runs: RunResult[] };
  expectRuns(runs, [{ verdict: 'violated', asExpected: false }]);
  const overlaps = runs.flatMap(({ checks }) =>
    checks.flatMap(({ findings }) => findings.map((finding) => finding.class)),
  );
  expect(overlaps).toContain(overlap);
  expect(runs[0]?.outcome.join(' ')).toMatch(why);
  expect(code).toBe(1);
});

it.concurrent('a lock that takes an error for a grant', async () => {
  // Redis refuses with an empty line.
  const script = loop(`until ${SET} 2>&1 | grep -q .; do sleep 0.01; done`, FREE_OWN);
  // So many that two of them meet while the server is down.
  const words = [
    'run',
    'node-crash-majority',
    '--contenders',
    '8',
    '--on',
    'single',
    '--infra',
    'local',
    '--json',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': script });
  const { runs } = JSON.parse((await command.finished).stdout) as { runs: RunResult[] };
  expectRuns(runs, [{ verdict: 'violated', exitCode: 1 }]);
  expect(runs[0]?.outcome.join(' ')).toMatch(
    /entered while too few servers were running to grant the lock/,
  );
});

it.concurrent('a lock whose fencing counter expires grants a token twice, and the counter is not taken for its key', async () => {
  const count = `fencing=$(${REDIS} incr fence); ${REDIS} pexpire fence 300 >/dev/null`;
  const script = `while true; do turn=$((turn + 1)); echo "try orders"; read x; ${UNTIL_OURS}; ${count}; echo "enter orders fencing=$fencing"; read x; sleep 0.4; ${FREE_OWN}; done`;
  const words = [
    'run',
    'baseline',
    '--on',
    'single',
    '--infra',
    'local',
    '--json',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': script });
  const { runs } = JSON.parse((await command.finished).stdout) as { runs: RunResult[] };
  expectRuns(runs, [{ verdict: 'violated', exitCode: 1 }]);
  expect(runs[0]?.outcome.join(' ')).toMatch(/were both given the fencing token 1 of orders/);
});

/** A Redlock on the first three of its servers. */
const ON_THREE = `
each() { yes=0; for url in $(echo "$REDIS_URLS" | cut -d, -f1-3 | tr , ' '); do redis-cli -u "$url" "$@" | grep -qx 'OK\\|1' && yes=$((yes + 1)); done; }
free() { each eval "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0" 1 orders "$CONTENDER-$turn"; }
take() { each set orders "$CONTENDER-$turn" NX PX "$LOCK_TTL_MS"; [ $yes -gt 1 ] && return 0; free; sleep 0.1; return 1; }
${loop('until take; do :; done', 'free')}`;

it.concurrent('a lock that uses three of five servers is tested on three, where one of them is the minority', async () => {
  const words = [
    'run',
    'clock-jump-minority',
    '--on',
    'independent',
    '--ttl',
    '8000',
    '--infra',
    'local',
    '--json',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': ON_THREE });
  const { stdout, stderr } = await command.finished;
  expect(stderr).toMatch(/sh worker\.sh uses 3 of 5 independent Redis: it is tested on 3/);
  expectRuns(JSON.parse(stdout).runs, [{ verdict: 'holds', exitCode: 0 }]);
});

it.concurrent('a lock that uses one of five independent servers is refused', async () => {
  const words = [
    'run',
    'baseline',
    '--on',
    'independent',
    '--infra',
    'local',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(
    words,
    {},
    { 'worker.sh': `REDIS_URL=\${REDIS_URLS%%,*}\n${loop(UNTIL_OURS, FREE_OWN)}` },
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(
    /keeps its key only on redis-1, out of 5 independent Redis servers, and that is no majority.*--on single/,
  );
  expect(code).toBe(64);
});

it.concurrent('a program that connects past its link is refused in the preflight', async () => {
  // The server has the same host as its link.
  const script = `address=\${REDIS_URL#redis://}
exec 3<>"/dev/tcp/\${address%:*}/$(redis-cli -u "$REDIS_URL" config get port | tail -n 1)"
${loop(UNTIL_OURS, FREE_OWN)}`;
  const words = [
    'run',
    'baseline',
    '--on',
    'single',
    '--infra',
    'local',
    '--',
    'bash',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': script });
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(/is connected to redis-1, but not by the address that it was given/);
  expect(code).toBe(64);
});

const CUT_OFF = `
name: cut-off
locks: [single]
stories:
  single:
    workload: { contenders: 2, ttl: 6000, hold: [60, 120], roles: { c1: { attempts: 1, hold: [4000, 4000] } } }
    steps:
      - name: cut
        when: { on: event, type: enter, by: c1 }
        inject: { kind: cut, nodes: all, from: [c1], direction: both }
      - name: back
        when: { on: event, type: exit, by: c1 }
        limit: 30000
        heal: [cut]
    recovery: { grants: 1, within: 30000 }
    coverage: { faultsMeetLiveLock: true }
    expect: holds
`;

it.concurrent('a program that connects past its link after a cut ends the command, and is not run again', async () => {
  const words = [
    'run',
    'baseline,./cut-off.yaml',
    '--on',
    'single',
    '--infra',
    'local',
    '--env',
    'SILENT=another-way',
  ];
  using command = new RunningCommand(
    [...words, '--', 'node', 'worker.mjs'],
    {},
    { 'worker.mjs': RENEWING_LOCK, 'cut-off.yaml': CUT_OFF },
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(/c1 is connected to redis-1 past its link/);
  expect(command.results.filter(({ scenario }) => scenario === 'cut-off')).toMatchObject([
    { asExpected: false, exitCode: 64 },
  ]);
  expect(code).toBe(64);
});

it.concurrent.each([
  ['keeps working', [], 'violated'],
  ['stops in time', ['--env', 'SILENT=tells'], 'holds'],
] as const)('a program that cannot renew its lease, and %s', async (_, env, verdict) => {
  const words = [
    'run',
    'cut-off-holder',
    '--on',
    'single',
    '--ttl',
    '6000',
    '--infra',
    'local',
    '--json',
    ...env,
    '--',
    'node',
    'worker.mjs',
  ];
  using command = new RunningCommand(words, {}, { 'worker.mjs': RENEWING_LOCK });
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs } = JSON.parse(stdout) as { runs: RunResult[] };
  expectRuns(runs, [{ verdict, asExpected: verdict === 'holds' }]);
  expect(code).toBe(verdict === 'holds' ? 0 : 1);
});

/** Overwrites the key of another holder. It uses etcd's JSON API. */
const OVERWRITING_LOCK = `
  export const on = 'etcd-single';
  const base64 = (text) => Buffer.from(text).toString('base64');
  export default ({ url, ttl, contender }) => {
    const ask = async (path, body) => (await fetch(url + '/v3/' + path, { method: 'POST', body: JSON.stringify(body) })).json();
    return {
      async acquire(key) {
        const { ID: lease } = await ask('lease/grant', { TTL: ttl / 1000 });
        await ask('kv/put', { key: base64(key), value: base64(contender), lease });
        return lease;
      },
      release: (lease) => ask('lease/revoke', { ID: lease }),
    };
  };`;

it.concurrent('a module on etcd that takes the lock from its holder', async () => {
  const words = ['run', 'baseline', '--infra', 'local', '--json', '--lock', './lock.mjs'];
  using command = new RunningCommand(words, {}, { 'lock.mjs': OVERWRITING_LOCK });
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs } = JSON.parse(stdout) as { runs: RunResult[] };
  expectRuns(runs, [{ verdict: 'violated', asExpected: false }]);
  expect(runs[0]?.topology).toBe('etcd-single');
  expect(
    runs[0]?.checks.flatMap(({ findings }) => findings.map((finding) => finding.class)),
  ).toContain('split-brain');
  expect(code).toBe(1);
});

it.concurrent('a lock that halves the lease that it is given has the same lease in every run', async () => {
  const script = loop(UNTIL_OURS, FREE_OWN).replace('"$LOCK_TTL_MS"', '$((LOCK_TTL_MS / 2))');
  using command = new RunningCommand(
    ['run', 'baseline', '--on', 'single', '--infra', 'local', '--', 'sh', 'worker.sh'],
    {},
    { 'worker.sh': script },
  );
  const { code, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  const history = readFileSync(join(command.runs[0] ?? '', 'history.jsonl'), 'utf8');
  const [begin = ''] = history.split('\n');
  const { ttl } = JSON.parse(begin) as { ttl: number };
  const left = [...history.matchAll(/"pttl":(\d+)/g)].map(([, millis]) => Number(millis));
  expect(Math.max(...left)).toBeLessThanOrEqual(ttl);
  expect(Math.max(...left)).toBeGreaterThan(0.75 * ttl);
});
