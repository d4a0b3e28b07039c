/** A login is repeated only if a restore of the data does not bring its session back. */
// @module-tag nightly
// @sample sessions expire during the test
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { findingsOf, POSTGRESQL, raceOf } from './library.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

/** Only a slow login lets the test run for long enough to reuse it. */
const visit = {
  send: 'POST /visit',
  prepare:
    'printf $SIDE >> logins; sleep 0.2; curl -sf -c "$COOKIES" -X POST "http://127.0.0.1:$PORT/login"',
};

const preparationsWith = async (sessions: string): Promise<number> => {
  using command = new RunningCommand(
    raceOf([], [...POSTGRESQL, '--env', `SESSIONS=${sessions}`]),
    {},
    { 'redlock-chaos.yaml': JSON.stringify({ request: { visit } }) },
  );
  const { code, said } = await findingsOf(command);
  expect(code, said).toBe(0);
  return readFileSync(join(command.folder, 'logins'), 'utf8').replaceAll('2', '').length;
};

it.concurrent('logs in less often if the database has the session', async () => {
  expect(await preparationsWith('lasting')).toBeLessThan(await preparationsWith('single-use'));
});

it.concurrent('passes a correct service whose sessions expire during the test', async () => {
  expect(await preparationsWith('short')).toBeGreaterThan(1);
});
