/** Locks on a server whose protocol is not known: only its address is given. */
// @module-tag nightly
// @sample finds a store that lets two in
// @sample starts, kills and restarts a server that
import { expect, it } from 'vitest';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { SILENT_SERVER, SILENT_SERVER_LOCK } from './silent-server.fixture.ts';
import { STORE_LOCK, Store } from './store.fixture.ts';

const runsOn = async (store: Store, scenarios: string, ...more: readonly string[]) => {
  const words = [
    'run',
    scenarios,
    '--server',
    store.address,
    '--env',
    'STORE={server}',
    ...more,
    '--',
    'node',
    'lock.mjs',
  ];
  using command = new RunningCommand(words, {}, { 'lock.mjs': STORE_LOCK });
  const { code, stderr } = await command.finished;
  return {
    code,
    stderr,
    runs: command.results.toSorted((one, other) => one.scenario.localeCompare(other.scenario)),
  };
};

it('finds a store that lets two in', async () => {
  await using store = await Store.start({ race: true });
  const { code, runs } = await runsOn(store, 'baseline', '--trials', '5', '--until-violation');
  expect(runs.at(-1)).toMatchObject({
    scenario: 'baseline',
    topology: 'other',
    infra: 'external',
    verdict: 'violated',
  });
  expect(code).toBe(1);
});

it('finds nothing wrong with one that does not', async () => {
  await using store = await Store.start();
  const { code, runs } = await runsOn(store, 'baseline');
  expectRuns(runs, [{ scenario: 'baseline', verdict: 'holds', doubts: [] }]);
  expect(code).toBe(0);
});

it('learns a lease that is not renewed', async () => {
  await using store = await Store.start();
  const { stderr, runs } = await runsOn(store, 'long-work,pause-holder', '--env', 'LEASE=1');
  expect(stderr).toMatch(
    /The lock of node lock\.mjs ends within \d(\.\d)? s, and its holder does not renew it/,
  );
  expectRuns(runs, [
    { scenario: 'long-work', verdict: 'violated', doubts: [] },
    { scenario: 'pause-holder', verdict: 'violated', doubts: [] },
  ]);
});

it('learns a lease that is renewed', async () => {
  await using store = await Store.start();
  const { stderr, runs } = await runsOn(
    store,
    'cut-off-holder,long-work',
    '--env',
    'LEASE=1',
    '--env',
    'RENEW=1',
  );
  expect(stderr).toMatch(/without a sign of its holder, which renews it/);
  expectRuns(runs, [
    { scenario: 'cut-off-holder', verdict: 'violated', doubts: [] },
    { scenario: 'long-work', verdict: 'holds', doubts: [] },
  ]);
});

it('learns that a lock belongs to a connection', async () => {
  await using store = await Store.start({ ofConnection: true });
  const { stderr, runs } = await runsOn(store, 'lost-connection,pause-holder');
  expect(stderr).toMatch(/it belongs to a connection/);
  expectRuns(runs, [
    { scenario: 'lost-connection', verdict: 'violated', doubts: [] },
    { scenario: 'pause-holder', verdict: 'holds', doubts: [] },
  ]);
});

it('proves a fault on a server that answers no probe, and that drops its privileges', async () => {
  const server = ['--server', 'node server.mjs {host} {port} {folder}', '--env', 'SERVER={server}'];
  const files = { 'server.mjs': SILENT_SERVER, 'lock.mjs': SILENT_SERVER_LOCK };
  using command = new RunningCommand(
    ['run', 'latency', ...server, '--', 'node', 'lock.mjs'],
    {},
    files,
  );
  await command.finished;
  expectRuns(command.results, [{ scenario: 'latency', verdict: 'holds', doubts: [] }]);
});

/** It connects for each query, so a look at its sockets finds none. */
const SHORT_CONNECTIONS = STORE_LOCK.replace('keepAlive: true', 'keepAlive: false');

it('refuses a program that never uses its link', async () => {
  await using store = await Store.start();
  const words = [
    'run',
    'baseline',
    '--server',
    store.address,
    '--env',
    'STROE={server}',
    '--env',
    `STORE=${store.address}`,
  ];
  using command = new RunningCommand(
    [...words, '--', 'node', 'lock.mjs'],
    {},
    { 'lock.mjs': SHORT_CONNECTIONS },
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(
    /got its lock without sending a byte to the test's servers.*Does it read STROE/,
  );
  expect(code).toBe(64);
});

it.each([
  ['accepts a program that never needs one of its servers', false, 0],
  ['refuses a program that uses one link, and has its lock past another', true, 64],
])('%s', async (_, bypasses, expectedCode) => {
  await using a = await Store.start();
  await using b = await Store.start();
  const lock = `await new Promise((done) => request('http://' + process.env.FIRST, done).on('error', done).end());${SHORT_CONNECTIONS}`;
  const servers = ['--server', `a=${a.address}`, '--server', `b=${b.address}`];
  const variables = ['--env', 'FIRST={a}', '--env', `STORE=${bypasses ? b.address : '{a}'}`];
  using command = new RunningCommand(
    ['run', 'baseline', ...servers, ...variables, '--', 'node', 'lock.mjs'],
    {},
    { 'lock.mjs': lock },
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(
    bypasses ? /while its routes to a were closed/ : /sent nothing to b in the preflight/,
  );
  expect(code).toBe(expectedCode);
});

/** It connects for each query, and so survives a restart. */
const REDIS = 'redis-cli -u "$REDIS_URL"';
const REDIS_LOCK = `
while true; do
  turn=$((turn + 1))
  echo "try orders"; read x
  until ${REDIS} set orders "$CONTENDER-$turn" NX PX "$LOCK_TTL_MS" | grep -q OK; do sleep 0.05; done
  echo "enter orders"; read x
  [ "$(${REDIS} get orders)" = "$CONTENDER-$turn" ] && ${REDIS} del orders >/dev/null
done`;

it.concurrent.each([
  ['keeps its locks on disk', 'yes', 'holds'],
  ['forgets its locks', 'no', 'violated'],
] as const)('starts, kills and restarts a server that %s', async (_, persists, verdict) => {
  const server = `redis-server --bind {host} --port {port} --dir {folder} --save "" --appendonly ${persists}`;
  const words = [
    'run',
    'crash-restart',
    '--server',
    server,
    '--env',
    'REDIS_URL=redis://{server}',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': REDIS_LOCK });
  await command.finished;
  expectRuns(command.results, [
    { scenario: 'crash-restart', topology: 'other', infra: 'local', verdict, doubts: [] },
  ]);
  if (verdict === 'violated') {
    expect(command.results[0]?.outcome.join(' ')).toMatch(
      /server went down at .* and came back. Afterwards the lock was free/,
    );
  }
});
