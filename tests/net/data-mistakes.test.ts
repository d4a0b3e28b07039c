/**
 * Checks the title, the advice and the marks in the proof that the report prints for each recorded
 * data bug. The pins hold only the verdict and the name of the bug.
 */
import { expect, it } from 'vitest';
import { BREACHES } from '../../src/model/failures.ts';
import { historyNames, judgeHistory } from './histories.ts';

const PREFIX = 'mended/data-';
const STALE = 'It writes after its lock has ended';

interface Mistake {
  readonly title: string;
  /** A part of the advice. */
  readonly advice: string;
  /** The start of a request and the end of its outcome. The proof may have them in any order. */
  readonly marks: readonly (readonly [string, string])[];
}

const MISTAKES: Readonly<Record<string, Mistake>> = {
  'forgotten-key': {
    title: 'POST /payments: a confirmed request takes effect again after a failover',
    advice: 'under a unique index',
    marks: [
      ['SET NX {shop}:paid:7', 'but the replica never got it'],
      ['INSERT INTO payments', 'takes effect again'],
    ],
  },
  'forgotten-counter': {
    title: 'POST /orders: a number is given out twice after a failover',
    advice: 'from a sequence',
    marks: [['INCR {shop}:order-number', 'but the replica never got it']],
  },
  'old-snapshot': {
    title: 'POST /borrow-locked races with itself: it reads from an old snapshot',
    advice: 'use READ COMMITTED',
    marks: [
      ['SELECT books FROM branches', 'fixes the snapshot of its transaction'],
      ['SELECT sum(weeks)', 'sees that snapshot'],
      ['INSERT INTO loans', 'the conflicting write'],
    ],
  },
  'check-in-statement': {
    title: 'The check inside a statement does not see the other request',
    advice: 'Enforce the condition with a unique index',
    marks: [
      ['INSERT INTO upgrades', 'its commit delayed by the test for 154 ms, the conflicting write'],
    ],
  },
  'shared-connection': {
    title: 'Two requests share one database connection',
    advice: 'a connection of its own',
    marks: [
      ['BEGIN', 'begins a transaction'],
      ['BEGIN', 'on the same connection, before that has ended'],
    ],
  },
  'missing-job': {
    title: 'POST /rentals: the job is not enqueued if the request is interrupted after its commit',
    advice: 'Write the job into an outbox table',
    marks: [
      ['COMMIT', 'no job follows'],
      ['LPUSH billing', 'it never reaches the server'],
    ],
  },
  'lost-job': {
    title: 'POST /rentals: a job is lost when its worker dies',
    advice: 'Keep the job on the server',
    marks: [
      ['BRPOP billing', 'takes the job off the queue'],
      ['COMMIT', 'it never reaches the server'],
    ],
  },
  'repeated-job': {
    title: 'POST /rentals: a job that runs again repeats its writes',
    advice: 'make the job idempotent',
    marks: [['INSERT INTO bills', 'the same write again']],
  },
  'repeated-write': {
    title: 'A write is repeated when its reply is lost',
    advice: 'Store an id of the request',
    marks: [
      ['INSERT INTO tips', 'the server has carried it out'],
      ['INSERT INTO tips', 'the same write again'],
    ],
  },
  'revived-booking': {
    title: 'A slow request still writes after the application has given up on it',
    advice: 'depend on the state that the request expects',
    marks: [
      ['UPDATE bookings SET state = ? WHERE state', 'sent by a background job or a timeout'],
      ['UPDATE bookings SET state = ? WHERE id', 'comes too late'],
    ],
  },
  'slow-race': {
    title: 'A slow request still writes after the application has given up on it',
    advice: 'depend on the state that the request expects',
    marks: [
      ['UPDATE bookings SET state = ? WHERE state', 'sent by a background job or a timeout'],
      ['UPDATE bookings SET state = ? WHERE id', 'comes too late'],
    ],
  },
  'repeated-charge': {
    title: 'After a crash, a retry repeats a request to another service',
    advice: 'Send an idempotency key',
    marks: [
      ['194 bytes', 'no rollback undoes this'],
      ['COMMIT', 'it never reaches the server'],
      ['194 bytes', 'the retry sends it again'],
    ],
  },
  'late-token': {
    title: `POST /withdraw: ${STALE.toLowerCase()}`,
    advice: 'the token is the czxid',
    marks: [
      ['getChildren /account-1', 'is first in the queue, and gets the lock too'],
      ['exists /account-1/lock-0000000065', 'read after its lock has ended'],
      ['UPDATE accounts SET cents', 'the conflicting write'],
    ],
  },
  'advisory-lock-in-restart': {
    title: `POST /withdraw: ${STALE.toLowerCase()}`,
    advice: 'This lock ends with its connection',
    marks: [
      ['SELECT pg_try_advisory_lock', 'gets the lock too'],
      ['SELECT cents FROM accounts', "too early to see c1's write"],
    ],
  },
  'shared-session': {
    title:
      'POST /withdraw races with itself: both requests get the lock, because PgBouncer shares its session',
    advice: 'Take it with pg_advisory_xact_lock',
    marks: [
      ['SELECT pg_try_advisory_lock', 'before it is released'],
      ['SELECT cents FROM accounts', "too early to see c2's write"],
      ['UPDATE accounts', 'the conflicting write'],
    ],
  },
  'stale-holder-on-mysql': {
    title: STALE,
    advice: 'Read it with SELECT … FOR UPDATE',
    marks: [['UPDATE shows', 'its lock has ended']],
  },
  'lease-ends-before-rival': {
    title: STALE,
    advice: 'Read it with SELECT … FOR UPDATE',
    marks: [['UPDATE hotels', 'its lock has ended']],
  },
  'ignored-row-count': {
    title: STALE,
    advice: 'Check how many rows that write has changed',
    marks: [
      ['update wallet', 'refused, but the request goes on'],
      ['insert into payouts', 'its lock has ended'],
    ],
  },
  'half-done': {
    title: 'An interrupted request leaves its work half done',
    advice: 'Make its writes in one transaction',
    marks: [['INSERT INTO tickets', 'it never reaches the server']],
  },
  'resent-command': {
    title: 'POST /vote: a write is repeated when its reply is lost',
    advice: "your Redis client's own retry",
    marks: [
      ['INCR votes', 'the server has carried it out'],
      ['INCR votes', 'the same write again'],
    ],
  },
  'in-turn': {
    title: 'The invariant fails even when requests run one after the other',
    advice: 'This is not a race',
    marks: [['checks select count(*) < 2', 'is violated (result: false, tickets = 3)']],
  },
};

/** These histories have no experiments on the cause of their race. */
const WITHOUT_CAUSE = [
  'check-in-redis',
  'check-then-insert',
  'different-keys',
  'early-job',
  'lost-field',
  'lost-update',
  'lost-update-in-state',
  'race-before-locked-jobs',
  'read-before-lock',
  'release-before-commit',
  'snapshot-before-row-lock',
];

const findingsIn = async (name: string) =>
  (await judgeHistory(PREFIX + name)).checks.find((check) => check.name === 'data')?.findings ?? [];

it.each(Object.entries(MISTAKES))('%s is named and marked', async (name, expected) => {
  const breach = (await findingsIn(name))[0]?.breach;
  if (!breach) throw new Error('the history proves no bug');
  expect(breach.title ?? BREACHES[breach.name].title).toBe(expected.title);
  expect(breach.advice).toContain(expected.advice);
  for (const [request, mark] of expected.marks) {
    const marked = breach.proof.filter(({ outcome }) => outcome?.endsWith(mark));
    const starts = marked.map(({ text }) => text.slice(0, request.length));
    expect(starts, mark).toEqual([request]);
  }
});

it.each([
  ['stale-holder-on-mysql', ['read SELECT seats', 'write UPDATE shows']],
  ['half-done', []],
])('%s marks the queries that decide', async (name, expected) => {
  const proof = (await findingsIn(name))[0]?.breach?.proof ?? [];
  const marked = proof.flatMap(({ decides, text }) =>
    decides ? `${decides} ${text.split(' ', 2).join(' ')}` : [],
  );
  expect(marked).toEqual(expected);
});

it.each(WITHOUT_CAUSE)('%s is a race, and no cause is guessed', async (name) => {
  const breach = (await findingsIn(name))[0]?.breach;
  expect(breach).toMatchObject({ name: 'data:race', advice: '' });
  expect(breach?.proof.filter(({ decides }) => decides)).toEqual([]);
});

it('says that the test has set the lease which expires in a proof', async () => {
  const proof = (await findingsIn('stale-holder-on-mysql'))[0]?.breach?.proof ?? [];
  expect(proof.find(({ text }) => text.endsWith('expires'))?.outcome).toBe(
    'after 2.0 s, the lease that the test has set in LOCK_TTL_MS',
  );
});

it("a job's proof names instances by their roles, and has no idle poll", async () => {
  const proof = (await findingsIn('lost-job'))[0]?.breach?.proof ?? [];
  const lines = proof.map(({ actor, text }) => `${actor} ${text}`);
  expect(lines.filter((line) => /\bc\d\b/.test(line))).toEqual([]);
  expect(lines.filter((line) => line.includes('BRPOP'))).toEqual([
    expect.stringMatching(/^worker-\d BRPOP/),
  ]);
});

it('a failure that was seen once names no bug', async () => {
  const findings = await findingsIn('seen-once');
  expect(findings).toMatchObject([{ counts: false, text: expect.stringMatching(/^Seen once: /) }]);
  expect(findings[0]?.breach).toBeUndefined();
});

it('every recorded history of the data is checked here', () => {
  const checked = [...Object.keys(MISTAKES), ...WITHOUT_CAUSE, 'seen-once'].map(
    (name) => PREFIX + name,
  );
  expect(historyNames().filter((name) => name.startsWith(PREFIX))).toEqual(checked.sort());
});
