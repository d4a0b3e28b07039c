// @module-tag long
// @module-tag nightly
// @sample finds the bugs of each role
/** The test of a web process and its worker, on the forms of the bicycle rental (stores.mjs). */
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand, redlockChaos } from '../../../src/cli/command.fixture.ts';
import { bugTitlesIn, failuresIn } from '../../../src/cli/problems.fixture.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';
import { pathOf } from '../service.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const commandOf = (script: string): string => `node '${pathOf(`roles/${script}.mjs`)}'`;

const testOf = (form: string, options: readonly string[] = []): RunningCommand =>
  new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--on', 'single', '--data', 'postgresql'],
    ...['--process', `web=${commandOf('web')}`, '--process', `worker=${commandOf('worker')}`],
    ...['--setup', commandOf('migrate'), '--env', `FORM=${form}`, '--request', 'POST /rentals'],
    ...['--verify-sql', 'SELECT bicycles + (SELECT count(*) FROM rentals) = 100 FROM stations'],
    ...['--verify-sql', 'SELECT (SELECT count(*) FROM bills) = (SELECT count(*) FROM rentals)'],
    ...['--settle', '1s', '--ttl', '1000', ...options],
  ]);

const answerOf = async (command: RunningCommand) => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const document: JsonDocument = JSON.parse(stdout);
  const { questions, runs } = document;
  const rows = questions.flatMap(({ roles = [] }) => roles);
  return {
    code,
    runs,
    failures: failuresIn(document),
    said: stderr,
    bugs: bugTitlesIn(document),
    outcomes: Object.fromEntries(rows.map(({ question, outcome }) => [question, outcome])),
  };
};

it('finds the bugs of each role, and replays that of the worker', async () => {
  // The worker also loses its job if the database goes away during it, but only by chance.
  // Without a deadline, the test would give each kind of missing job 130 s to be done late.
  using command = testOf('careless', ['--skip', 'recovery', '--job-deadline', '3s']);
  const { code, bugs, outcomes, runs, said } = await answerOf(command);
  expect({ code, bugs }, said).toEqual({
    code: 1,
    bugs: [
      'POST /rentals: a job is lost when its worker dies',
      'POST /rentals: it writes after its lock has ended',
      'POST /rentals: the job is not enqueued if the request is interrupted after its commit',
    ],
  });
  expect(outcomes).toMatchObject({
    'a web instance dies': 'bug',
    'a worker dies': 'bug',
    'a web instance is paused': 'bug',
    'a worker is paused': 'survives',
    'a deploy stops a worker': 'not-tested',
  });

  const folder = runs.find(({ asked }) => asked?.worker)?.folder ?? '';
  const replay = await redlockChaos('run', '--replay', folder);
  expect(replay.code, replay.stderr + replay.stdout).toBe(1);
  expect(replay.stdout).toContain('a job is lost when its worker dies');
});

it('finds no bug in a queue that keeps each job until it is done', async () => {
  using command = testOf('reliable-queue');
  const { code, failures, outcomes, said } = await answerOf(command);
  // The pool has no timeout, so a worker waits for a frozen primary for ever.
  expect({ code, failures }, said).toEqual({ code: 2, failures: ['old-connection:postgresql'] });
  expect(Object.values(outcomes), said).toEqual(Array(8).fill('survives'));
});
