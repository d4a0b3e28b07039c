/** The test of the data, from the command line: a racy, a stale and a correct service. */
// @module-tag long
// @module-tag nightly
// @sample proves a lost update, and its proof replays
// @sample passes a service that locks the row
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand, redlockChaos } from '../../../src/cli/command.fixture.ts';
import { answerOf, proofOf, stopAtProof, testOf } from './hotel.fixture.ts';

// The commands run side by side, so the check for leftovers waits until all have ended.
afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent('proves a lost update, and its proof replays', async () => {
  using command = new RunningCommand(testOf('lost-update'));
  const { code, bugs, said } = await answerOf(command);
  expect({ code, bugs }, said).toEqual({ code: 1, bugs: ['data:race'] });
  const { lines, folder } = await proofOf(command);
  expect(lines).toContainEqual(expect.stringMatching(/^UPDATE hotels .*the conflicting write$/));

  const replay = await redlockChaos('run', '--replay', folder, '--env', 'PORT={listen}');
  expect(replay.code, replay.stderr + replay.stdout).toBe(1);
  expect(replay.stdout).toContain('Two requests at once break the data');
});

it.concurrent('proves the write of a stale holder, and keeps it after Ctrl-C', async () => {
  using command = new RunningCommand(testOf('stale-holder'));
  // The scenarios of the lock would go on for a minute. mistakes.e2e.test.ts waits for them.
  const { bug, lines, folder } = await stopAtProof(command);
  expect(bug).toBe('data:stale-holder');
  expect(lines).toContainEqual(expect.stringMatching(/^UPDATE hotels .*its lock has ended$/));
  expect((await command.finished).code).toBe(130);
  expect((await redlockChaos('check', folder)).code).toBe(1);
});

it.concurrent('proves a lost update without an invariant, and shows its values', async () => {
  const instead = ['--on', 'postgresql-single', '--verify-serial', '--show-values'];
  using command = new RunningCommand(testOf('lost-update', { instead }));
  // serial-check.e2e.test.ts waits for whole tests.
  const { bug, difference } = await stopAtProof(command);
  expect(bug).toBe('data:race');
  expect(difference?.rows).toEqual([
    { what: 'replies', inTurn: '200, 200', atOnce: '200, 200' },
    { what: 'hotels.vacant', inTurn: '98', atOnce: '99' },
    { what: 'bookings', inTurn: '2 new rows', atOnce: '2 new rows' },
  ]);
});

it.concurrent('passes a service that locks the row that it reads', async () => {
  using command = new RunningCommand(testOf('lost-update', { isMended: true }));
  const { code, bugs, said } = await answerOf(command);
  expect({ code, bugs }, said).toEqual({ code: 0, bugs: [] });
});
