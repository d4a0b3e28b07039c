import { expect, it } from 'vitest';
import type { VerifyLine } from '../../model/stored/data-lines.ts';
import { RENEWED, Talk } from '../duties/talk.fixture.ts';
import { DataCheck } from './data-check.ts';

type Send = (talk: Talk) => Talk;

const verdictOf = (before: readonly Send[], underFault: readonly Send[]) => {
  const play = (requests: readonly Send[], talk: Talk): Talk =>
    requests.reduce((sofar, send) => send(sofar), talk);
  const { run } = play(before, new Talk({ work: true }))
    .wait(100)
    .during('c1>redis-1', (talk) => play(underFault, talk));
  const check = new DataCheck(run);
  const line = { writer: 'conductor', incarnation: 1, seq: 1, at: 0 };
  check.on.verify?.(
    {
      ...line,
      type: 'verify',
      step: 'end',
      after: 'run',
      invariant: 'sum',
      result: 'holds',
      output: '',
    },
    99,
  );
  return check.conclude(0, []).verdict;
};

const redis =
  (command: string, topic: 'lock' | 'other' = 'other'): Send =>
  (talk) =>
    talk.send('c2', command, '1', undefined, { topic });
/** The proxy gives every statement the topic `lock`, unless it knows that the lock is elsewhere. */
const sql =
  (shape: string, rows = 1, effect?: typeof RENEWED): Send =>
  (talk) =>
    talk.send('c2', `${shape} 3f2a1b`, `${rows}`, effect, { text: '' });

const SALE = sql('UPDATE stock');
const LEASE = sql('UPDATE leases');
const WATCHED_LEASE = sql('UPDATE leases', 1, RENEWED);

it.each<[string, Send[], Send[], Send]>([
  ['in Redis', [], [redis('SET NX', 'lock'), redis('GET')], redis('INCR')],
  [
    'in SQL',
    [],
    [sql('SELECT pg_advisory_lock'), sql('SELECT stock'), sql('UPDATE stock', 0)],
    SALE,
  ],
  ['beside a watched table of leases', [WATCHED_LEASE], [WATCHED_LEASE], SALE],
  ['after the stock has sold out', [WATCHED_LEASE, sql('UPDATE stock', 0)], [WATCHED_LEASE], SALE],
  ['beside a table that refused a rival', [LEASE, sql('UPDATE leases', 0)], [LEASE], SALE],
  [
    'in the table of the lock',
    [sql('UPDATE jobs', 0)],
    [sql('UPDATE jobs', 0)],
    sql('UPDATE jobs'),
  ],
])(
  'passes a scenario only if the instances still wrote data under its fault: %s',
  (_, before, idling, write) => {
    expect(
      [[...idling, write], idling].map((underFault) => verdictOf([...before, write], underFault)),
    ).toEqual(['pass', 'info']);
  },
);

const judged = (answers: readonly Partial<VerifyLine>[]) => {
  const check = new DataCheck(new Talk({ work: true }).run);
  const stamp = { writer: 'conductor', incarnation: 1, seq: 1, at: 0 };
  const failure = { step: 's', after: 'run', invariant: 'sum', output: 'false' } as const;
  for (const [index, answer] of answers.entries()) {
    check.on.verify?.({ ...stamp, type: 'verify', result: 'broken', ...failure, ...answer }, index);
  }
  return check.conclude(0, []);
};

const HOLDS = { result: 'holds', output: 'true' } as const;
const BROKEN = { result: 'broken', output: 'false' } as const;

it('passes a loop whose invariant holds between its rounds, and shows the failure', () => {
  expect(judged([{ after: 'turns', betweenRounds: [HOLDS, HOLDS] }])).toMatchObject({
    verdict: 'pass',
    measured: { value: '0 of 1 passed, 1 discounted' },
    findings: [{ counts: false, text: expect.stringContaining('held in 2 checks between') }],
  });
});

it.each([[[]], [[HOLDS, BROKEN]]])('discounts no failure for the answers %j', (betweenRounds) => {
  expect(judged([{ after: 'turns', betweenRounds }]).verdict).toBe('fail');
});

it.each(['broken', 'error'] as const)(
  'neither passes nor fails the data if a check is %s while instances are at work',
  (result) => {
    const atWork = ['c1', 'c2'];
    expect(
      judged([
        { result, atWork },
        { ...HOLDS, invariant: 'count', atWork },
      ]),
    ).toMatchObject({
      verdict: 'info',
      findings: [{ counts: false, text: expect.stringContaining('c1 and c2 did not come') }],
    });
  },
);
