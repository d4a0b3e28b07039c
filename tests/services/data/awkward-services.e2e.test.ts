/** Services and invariants that could mislead the test of the data. */
// @module-tag nightly
// @sample a failure that was seen once
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';
import { answerOf, proofOf, ROOMS_ADD_UP, testOf } from './hotel.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent('neither passes nor fails a failure that was seen once, and keeps it', async () => {
  // The stream of a failover would meet the same failure.
  using command = new RunningCommand(testOf('one-off', { more: ['--skip', 'recovery'] }));
  const { code, bugs, said } = await answerOf(command);
  expect({ code, bugs }, said).toEqual({ code: 3, bugs: [] });

  const { answer }: JsonDocument = JSON.parse((await command.finished).stdout);
  expect(answer.problems, said).toMatchObject([{ state: 'open', harm: 'seen-once' }]);
  using report = new RunningCommand(['report', '1'], {}, {}, ['env', '-C', command.folder]);
  expect((await report.finished).stdout).toMatch(/It was seen once.*UPDATE hotels/s);
});

it.concurrent('only warns of a further column that is false, on MySQL', async () => {
  const invariant = ROOMS_ADD_UP.replace(' from hotels', ', vacant = 0 as is_full from hotels');
  // The hotel's pool would stay with a demoted primary, which is not the subject here.
  const instead = ['--on', 'mysql', '--skip', 'recovery', '--verify-sql', invariant];
  using command = new RunningCommand(testOf('lost-update', { isMended: true, instead }));
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr + stdout).toBe(0);
  expect(stdout).toMatch(/is_full\\" of --verify-sql was false, but only the first column decides/);
});

it.concurrent('passes instances that reserve their ids in blocks from a table', async () => {
  using command = new RunningCommand(testOf('id-blocks', { isMended: true }));
  const { code, bugs, said } = await answerOf(command);
  expect({ code, bugs }, said).toEqual({ code: 0, bugs: [] });
});

it.concurrent.each(['id-blocks', 'slow-start'] as const)(
  'proves a race in spite of %s, by the requests of the two calls alone',
  async (form) => {
    using command = new RunningCommand(testOf(form));
    const { code, bugs, said } = await answerOf(command);
    expect({ code, bugs }, said).toEqual({ code: 1, bugs: ['data:race'] });
    const { lines } = await proofOf(command);
    expect(lines).toContainEqual(expect.stringMatching(/^UPDATE hotels .*the conflicting write$/));
    expect(lines.join('\n')).not.toContain('INSERT INTO starts');
  },
);

it.concurrent('names the port, the output and the option if an instance never listens', async () => {
  // On a busy machine, Node.js needs several seconds before the service can print anything.
  const more = ['--start-timeout', '15s'];
  using command = new RunningCommand(testOf('never-listens', { more }));
  const { code, stderr } = await command.finished;
  expect(code, stderr).toBe(64);
  expect(stderr).toMatch(/c\d did not listen on port \d+ within 15 s/);
  expect(stderr).toContain('waiting for the licence server');
  expect(stderr).toContain('raise --start-timeout');
});
