// @module-tag long
// @module-tag nightly
// @sample races an aged write once
/** `test --client`, with the habits of applications that make a recording hard. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';
import { answerOf, BOX_OFFICE, raced, testOf } from './box-office.fixture.ts';

const REFUND = 'POST /orders/{id}/refund';
const ONLY_REFUND = ['--route', '/orders/:id/refund'];

afterAll(async () => expect(await leftBehind()).toEqual([]));

it('races a refund on the data that the payment has left, and stores no password', {
  tags: ['quick'],
}, async () => {
  using command = new RunningCommand([...testOf('refund'), '--races-only', ...ONLY_REFUND]);
  const { code, failingPairs, recording, said } = await answerOf(command);
  expect({ code, failingPairs }, said).toEqual({
    code: 1,
    failingPairs: [`${REFUND} with itself`],
  });
  expect(recording).toMatchObject({ requests: 4, writing: 4, routes: [REFUND] });
  const isStored = (text: string) => spawnSync('grep', ['-rqF', text, command.folder]).status === 0;
  expect([REFUND, 'open-sesame', 'session='].filter(isStored)).toEqual([REFUND]);
});

it.for([
  ['postgresql-single', 'not-played:postgresql'],
  ['mysql', 'not-played:mysql'],
] as const)('finds no bug in the mended refund on %s, also under faults', async ([on, failure]) => {
  using command = new RunningCommand([...testOf('refund', { mode: 'mended', on }), ...ONLY_REFUND]);
  const { code, failures, faults, said } = await answerOf(command);
  // An order is refunded only once, so no stream of requests can meet a failover.
  expect({ code, failures }, said).toEqual({ code: 3, failures: [failure] });
  expect(faults.kill.held).toBeGreaterThan(0);
});

it('races a session in memory within its instance, and still names the cause', async () => {
  const { findings, recording, said } = await raced(
    testOf('refund'),
    ...ONLY_REFUND,
    '--env',
    'SESSIONS=memory',
  );
  expect(findings, said).toMatchObject([{ alias: 'race-efb3' }]);
  expect(recording.sticky).toEqual([REFUND]);
});

it('races a refused request with the one that came before it', async () => {
  const { failingPairs, said } = await raced(testOf('cancel'), '--route', '/orders/*');
  expect(failingPairs, said).toEqual(['POST /orders/{id}/cancel with POST /orders/{id}/pay']);
});

it('races the request of a route whose double click meets a limit', async () => {
  const { failingPairs, said } = await raced(testOf('limit'));
  expect(failingPairs, said).toEqual(['POST /views/{id} with itself']);
});

it('races what a request does only when it is repeated', async () => {
  const { failingPairs, said } = await raced(testOf('reprint'));
  expect(failingPairs, said).toEqual(['POST /reprint with itself']);
});

it('races two users, and learns which pages are refusals', async () => {
  const { failingPairs, recording, said } = await raced(testOf('two-users edit'));
  expect(recording.routes).toEqual(['POST /front-row', 'POST /edit']);
  expect(failingPairs, said).toEqual(['POST /front-row with itself']);
});

it('only warns if a redirect may hide a refusal in the session', async () => {
  const { code, findings, said } = await raced(testOf('message'));
  expect({ code, findings }, said).toMatchObject({ code: 0, findings: [{ level: 'warning' }] });
});

it('passes streams, a long poll, an upload and a call to its own address', async () => {
  const { code, recording, warnings, said } = await raced(testOf('protocols'));
  expect({ code, warnings }, said).toEqual({ code: 0, warnings: [] });
  expect(recording.routes).toEqual(['PUT /poster', 'POST /letters']);
  expect(recording.leftOut.map(({ route }: { route: string }) => route).sort()).toEqual([
    'GET /events',
    'GET /poll',
    'GET /socket',
    'POST /login',
  ]);
});

it('races a GET that writes, although its client has failed', async () => {
  const { failingPairs, warnings } = await raced(testOf('view fail'));
  expect(failingPairs).toEqual(['GET /shows/{id} with itself']);
  expect(warnings).toEqual([expect.stringContaining('Your client failed (exit code 1)')]);
});

it.for([
  ['job', 'POST /jobs', ['--process', `worker=${BOX_OFFICE} worker`]],
  ['later', 'POST /later', []],
] as const)('follows the work after a reply: %s', async ([journey, route, options]) => {
  const { failingPairs, said } = await raced(testOf(journey), '--settle', '1s', ...options);
  expect(failingPairs, said).toEqual([`${route} with itself`]);
});

it('finds the request whose job has run during a later turn', async () => {
  const { failingPairs, recording, said } = await raced(
    testOf('later slow-page'),
    '--settle',
    '1s',
  );
  expect(recording.routes, said).toEqual(['POST /later']);
  expect(failingPairs, said).toEqual(['POST /later with itself']);
});

it('does not pass if a request is silently refused in its replay', async () => {
  const { code, recording, said } = await raced(testOf('code edit'));
  expect(code, said).toBe(3);
  expect(recording.leftOut).toContainEqual({
    route: 'POST /codes/{id}',
    why: expect.stringContaining('did not write shows again'),
    isBroken: true,
  });
});

it('does not pass if the session keeps ending in the middle of the races', async () => {
  const { code, recording, said } = await raced(testOf('edit'), '--env', 'SESSION_USES=6');
  expect(code, said).toBe(3);
  expect(recording.leftOut).toContainEqual({
    route: 'POST /edit',
    why: expect.stringMatching(/^later in the test, .* to \/login/),
    isBroken: true,
  });
});

it('records again when the session has ended', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sessions-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { code, said } = await raced(
    testOf('edit'),
    ...['--env', 'SESSION_USES=6', '--env', `SESSION_LOG=${join(folder, 'log')}`],
  );
  expect(said).toContain('POST /edit no longer replays, so the test runs your client again');
  expect(code, said).toBe(0);
});

it('refuses a client that sends nothing', async () => {
  using command = new RunningCommand([...testOf(''), '--client', 'true']);
  const { code, stderr } = await command.finished;
  expect(code).toBe(64);
  expect(stderr).toMatch(/sent no request.*inside the application's process/s);
});

it('tells a page that fills a cache once from requests that an instance only remembers', async () => {
  const { recording, said } = await raced(testOf('once'));
  expect(recording.leftOut, said).toEqual(
    expect.arrayContaining([
      { route: 'GET /preview', why: expect.stringContaining('only fills a cache in previews') },
      ...['POST /preview', 'GET /first-view', 'GET /welcome', 'GET /stamp'].map((route) =>
        expect.objectContaining({ route, isBroken: true }),
      ),
    ]),
  );
});

it('goes by the data if a Redis script returns nil', async () => {
  const { failingPairs, recording, said } = await raced([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--on', 'single'],
    ...['--process', `web=node '${pathOf('recording/tally.mjs')}'`],
    ...['--client', 'curl -fsS -X POST {url}/stale {url}/atomic {url}/look {url}/copy'],
  ]);
  expect(recording.routes, said).toEqual(['POST /stale', 'POST /atomic']);
  expect(failingPairs).toContain('POST /stale with itself');
  expect(failingPairs).not.toContain('POST /atomic with itself');
  expect(recording.leftOut).toEqual([
    { route: 'POST /look', why: 'no data changed' },
    { route: 'POST /copy', why: expect.stringContaining('returns nil'), isBroken: true },
  ]);
});

it('pairs no requests for the times that they write, and races an aged write once', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sessions-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const notebook = `node '${pathOf('recording/notebook.mjs')}'`;
  const { failingPairs, pairs, said } = await raced([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--on', 'postgresql-single'],
    ...['--setup', `${notebook} migrate`, '--process', `web=${notebook}`, '--jobs', '1'],
    ...['--env', `OLD_SESSION=${join(folder, 'old')}`],
    ...['--client', 'curl -fsS -X POST {url}/title {url}/copy {url}/clear'],
  ]);
  expect(failingPairs, said).toEqual(['POST /clear with POST /copy']);
  // The others are each request with itself, and one of those again with the aged write.
  expect(pairs.raced, said).toBe(5);
});
