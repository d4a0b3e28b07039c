import { expect, it } from 'vitest';
import type { Phase } from '../../model/verdict.ts';
import { check, result } from '../../report/result.fixture.ts';
import { whyNotOnOneRedis } from './choose-test-runs.ts';

const SERVERS_UP: Phase[] = [{ name: 'topology', ok: true, summary: 'one Redis', took: 100 }];
const CRASH = 'instance c1: it ended with code 1; its last line: no sentinels';

const runWith = (grants: number, phases: Phase[], failure?: string) =>
  result({
    phases,
    checks: [{ ...check('coverage', 'pass', '', ''), values: { grants } }],
    ...(failure !== undefined && { failure }),
  });

it.each([
  ['a crash before any grant', runWith(0, SERVERS_UP, CRASH), CRASH],
  ['a whole run without a grant', runWith(0, SERVERS_UP), 'no attempt succeeded'],
  ['a crash after a grant', runWith(3, SERVERS_UP, CRASH), undefined],
  ['a server that did not start', runWith(0, [], 'redis-1 did not start'), undefined],
])('leaves out the scenarios for one Redis only for what it saw: %s', (_, run, why) => {
  expect(whyNotOnOneRedis(run)).toBe(why);
});
