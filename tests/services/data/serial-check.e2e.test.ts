// @module-tag long
// @module-tag nightly
// @sample finds the one pair that races
/**
 * The serial check, from the command line, on the routes of front-desk.mjs and without an
 * invariant.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand, redlockChaos } from '../../../src/cli/command.fixture.ts';
import { bugTitlesIn, warningsIn } from '../../../src/cli/problems.fixture.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';
import { pathOf } from '../service.fixture.ts';
import { proofOf, stopAtProof } from './hotel.fixture.ts';

const DESK = pathOf('data/front-desk.mjs');
const MIGRATION = ['--setup', `node '${DESK}' migrate`];
const POSTGRESQL = ['--on', 'postgresql-single', ...MIGRATION];
/** The pool would stay with a demoted primary, which is not the subject here. */
const MYSQL = ['--on', 'mysql', '--skip', 'recovery', ...MIGRATION];
const MENDED = ['--env', 'MENDED=1'];
/** The front desk begins every stored text and every token with this. */
const MARKER = 'private-';

const withLogin = (send: string) => ({
  send,
  prepare: 'curl -sf -c "$COOKIES" -X POST "http://127.0.0.1:$PORT/login"',
  headers: { 'x-csrf-token': '${csrf}' },
});
const EDITS = { rename: withLogin('POST /rename'), move: withLogin('POST /move') };
const EDITS_AND_REVIEW = { ...EDITS, review: 'POST /review' };

/** @param request the requests of its configuration file */
const start = (options: readonly string[], request?: object): RunningCommand =>
  new RunningCommand(
    [
      'test',
      '--json',
      '--infra',
      'local',
      '--settle',
      '100ms',
      '--ttl',
      '1000',
      ...options,
      '--',
      'node',
      DESK,
    ],
    {},
    request && { 'redlock-chaos.yaml': JSON.stringify({ request }) },
  );

const answerOf = async (command: RunningCommand) => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const report: JsonDocument = JSON.parse(stdout);
  return {
    verdict: { code, bugs: bugTitlesIn(report) },
    data: report.test?.data,
    warnings: warningsIn(report),
    said: `${stderr}${JSON.stringify(report.answer)}`,
  };
};

/** The output and the files of a command, as far as they have a value of the data. */
const leaksOf = async (command: RunningCommand): Promise<string[]> => {
  const { stdout, stderr } = await command.finished;
  const files = readdirSync(command.folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  const texts = {
    stdout,
    stderr,
    ...Object.fromEntries(files.map((file) => [file, readFileSync(file, 'utf8')])),
  };
  return Object.entries(texts).flatMap(([name, text]) => (text.includes(MARKER) ? name : []));
};

// The commands run side by side, so the check for leftovers waits until all have ended.
afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent('finds the one pair that races, shows no value, and replays it until it is mended', async () => {
  const reports = ['html', 'markdown', 'junit'];
  using command = start(
    [...POSTGRESQL, ...reports.flatMap((name) => ['--report', `${name}=${name}`])],
    EDITS_AND_REVIEW,
  );
  const { verdict, data, said } = await answerOf(command);
  expect(verdict, said).toEqual({
    code: 1,
    // Each of the two saves the other's column.
    bugs: ['move races with rename', 'rename races with move'],
  });
  expect(data?.pairs).toEqual({ requests: 3, raced: 4, skipped: 2 });
  for (const file of reports) {
    expect(readFileSync(join(command.folder, file), 'utf8'), file).toMatch(/stays\.(?:room|guest)/);
  }
  expect(await leaksOf(command)).toEqual([]);

  const { folder } = await proofOf(command);
  using replay = new RunningCommand(['run', '--replay', folder]);
  const { code, stdout, stderr } = await replay.finished;
  expect(code, stderr + stdout).toBe(1);
  expect(stdout).toMatch(/stays\.(?:room|guest)/);
  expect(await leaksOf(replay)).toEqual([]);

  const mended = await redlockChaos('run', '--replay', folder, ...MENDED);
  expect(mended.code, mended.stderr + mended.stdout).toBe(0);
});

it.concurrent('passes the mended requests, and lists the columns that it could not compare', async () => {
  using command = start([...POSTGRESQL, ...MENDED], EDITS_AND_REVIEW);
  const { verdict, data, said } = await answerOf(command);
  expect(verdict, said).toEqual({ code: 0, bugs: [] });
  expect(data?.serial?.columns).toEqual(['reviews.id', 'reviews.token']);
});

it.concurrent('races a request that writes only through a stored function in a SELECT', async () => {
  using command = start(POSTGRESQL, { bill: 'POST /bill', review: 'POST /review' });
  const { verdict, data, said } = await answerOf(command);
  expect({ code: verdict.code, pairs: data?.pairs }, said).toEqual({
    code: 1,
    pairs: { requests: 2, raced: 3, skipped: 0 },
  });
  expect((await proofOf(command)).difference?.ignorable).toEqual(['table:bills']);
});

it.concurrent('finds the same race on MySQL, and shows no value', async () => {
  using command = start(MYSQL, EDITS);
  const { difference } = await stopAtProof(command);
  expect(difference?.ignorable).toEqual([expect.stringMatching(/^column:stays\.(?:room|guest)$/)]);
  expect(await leaksOf(command)).toEqual([]);
});

it.concurrent('races each repeated --load on MySQL, and sees the 409 that curl -s hides', async () => {
  const loads = ['ann', 'bob'].flatMap((guest) => [
    '--load',
    `curl -s -X POST http://127.0.0.1:{listen}/claim/${guest}`,
  ]);
  using command = start([...MYSQL, ...loads, '--env', 'PORT={listen}', '--verify-serial']);
  const { verdict, data, said } = await answerOf(command);
  expect(verdict, said).toEqual({ code: 0, bugs: [] });
  expect(data?.pairs).toEqual({ requests: 2, raced: 3, skipped: 0 });
});

const STATE = `printf '{"votes": "%s"}' "$(redis-cli -u "$REDIS_URL" get votes)"`;
const VOTES = ['--on', 'single', '--request', 'POST /vote', '--state', STATE];

it.concurrent('finds a lost update on Redis in what --state prints', async () => {
  using command = start([...VOTES, '--show-values']);
  const { difference } = await stopAtProof(command);
  expect(difference?.rows).toContainEqual({ what: 'state.votes', inTurn: '2', atOnce: '1' });
});

it.concurrent('passes the mended service on Redis', async () => {
  using command = start([...VOTES, ...MENDED]);
  const { verdict, said } = await answerOf(command);
  expect(verdict, said).toEqual({ code: 0, bugs: [] });
});

it.concurrent('only warns of a deadlock, with the error of the server', async () => {
  using command = start([
    ...POSTGRESQL,
    '--request',
    'POST /cash/in',
    '--request',
    'POST /cash/out',
  ]);
  const { verdict, warnings, said } = await answerOf(command);
  expect(verdict, said).toEqual({ code: 0, bugs: [] });
  expect(warnings).toContainEqual(
    expect.stringMatching(/can fail \(500\) when it overlaps another request: .*deadlock/),
  );
});

it.concurrent('gives no verdict if the orders do not repeat, and passes with the option that it names', async () => {
  const tips = [...POSTGRESQL, '--request', 'POST /tip'];
  using command = start(tips);
  const { verdict, said } = await answerOf(command);
  expect(verdict, said).toEqual({ code: 3, bugs: [] });
  expect(said).toContain(
    'the rows of traces vary. If that is harmless, add --ignore table:traces.',
  );

  using ignoring = start([...tips, '--ignore', 'table:traces,column:stays.gest']);
  const second = await answerOf(ignoring);
  expect(second.verdict, second.said).toEqual({ code: 0, bugs: [] });
  expect(second.warnings.filter((warning) => warning.startsWith('--ignore'))).toEqual([
    expect.stringMatching(/^--ignore column:stays\.gest .* is column:stays\.guest\.$/),
  ]);
});
