// @module-tag long
// @module-tag nightly
// @sample finds the mistake repeated-write
/** Each mistake of the hotel's service is found and named, and its remedy passes. */
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { answerOf, type Form, stopAtProof, testOf } from './hotel.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent('fails a stale holder, and finds no other bug in its lock', async () => {
  using command = new RunningCommand(testOf('stale-holder'));
  const { code, bugs, said } = await answerOf(command);
  expect({ code, bugs }, said).toEqual({ code: 1, bugs: ['data:stale-holder'] });
});

it.concurrent.each<[Form, string, RegExp]>([
  ['check-then-insert', 'data:race', /^INSERT INTO upgrades .*the conflicting write$/],
  ['check-in-statement', 'data:race', /^INSERT INTO upgrades .*the conflicting write$/],
  ['shared-connection', 'data:race', /^BEGIN: .*on the same connection/],
  ['different-keys', 'data:race', /^SET NX hotel:.*another key$/],
  ['early-job', 'data:race', /^RPUSH confirmations.*enqueues too early$/],
  ['repeated-write', 'data:lost-reply', /^INSERT INTO tips .*the same write again$/],
  ['revived-booking', 'data:slow-call', /^UPDATE bookings .*comes too late$/],
])('finds the mistake %s as %s', async (form, bug, markedLine) => {
  // A failover also loses the early job, and its proof may come first.
  const more = bug === 'data:race' ? ['--races-only'] : [];
  using command = new RunningCommand(testOf(form, { more }));
  const proof = await stopAtProof(command);
  expect(proof.bug).toBe(bug);
  expect(proof.lines).toContainEqual(expect.stringMatching(markedLine));
});

// Neither a repeat after a lost reply nor a background writer may cause a false alarm.
it.concurrent.each<Form>(['repeated-write', 'revived-booking'])(
  'passes %s once it is mended',
  async (form) => {
    using command = new RunningCommand(testOf(form, { isMended: true }));
    const { code, bugs, said } = await answerOf(command);
    expect({ code, bugs }, said).toEqual({ code: 0, bugs: [] });
  },
);
