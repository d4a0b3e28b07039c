/**
 * Which lock a line is about. Two locks that are taken for one look like an overlap, and one that
 * is taken for two hides it.
 */
import { expect, it } from 'vitest';
import { isoDate } from '../model/time.ts';
import { START_TIME, verdictOnLines } from './logs.fixture.ts';

type Write = (did: 'acquired' | 'released', order: number) => string;

const ORDERS = [4_711, 4_712, 4_711, 4_713, 4_712, 4_711];

/** Two workers take turns, and each is inside while the other has another order. */
const logOf = (write: Write, orders: readonly number[] = ORDERS): readonly string[] =>
  orders
    .flatMap((order, turn) => [
      { at: START_TIME + 1_000 * turn, who: turn % 2, text: write('acquired', order) },
      { at: START_TIME + 1_000 * turn + 1_500, who: turn % 2, text: write('released', order) },
    ])
    .toSorted((one, other) => one.at - other.at)
    .map(({ at, who, text }) => `${isoDate(at)} INFO worker-${who} ${text}`);

it.each<[string, Write]>([
  ['after it', (did, order) => `lock ${did} for order ${order}`],
  ['after a #', (did, order) => `${did} lock for order #${order}`],
  ['after a verb', (did, order) => `${did === 'acquired' ? 'Locked' : 'Unlocked'} order ${order}`],
  ["after a logger's name", (did, order) => `shop.locks: ${did} lock order:${order}`],
  ['before other words', (did, order) => `${did} the lock for order ${order} after 12 ms`],
])('the number of an order counts %s', async (_, write) => {
  expect(await verdictOnLines(logOf(write))).toMatchObject({ verdict: 'holds', exitCode: 0 });
  const { outcome } = await verdictOnLines(logOf(write, [4_711, 4_712, 4_711, 4_713, 4_713]));
  expect(outcome[0]).toMatch(
    /^worker-1 and worker-0 were both in the critical section of order.4713 for 500 ms/,
  );
});

it.each<[string, Write, RegExp]>([
  [
    'stands before the sentence',
    (did, order) => `Order ${order}: lock ${did}`,
    /the word before its sentence may name it/,
  ],
  [
    'may be a token',
    (did, order) => `${did} lock orders ${order}`,
    /the whole name in its sentence may name it/,
  ],
])('asks which lock it was if its number %s', async (_, write, question) => {
  const { verdict, checks } = await verdictOnLines(logOf(write, [11, 12, 13, 14, 15, 16]));
  expect(verdict).toBe('inconclusive');
  expect(checks[0]?.findings[0]?.text).toMatch(question);
});

it('asks which lock it was if a field tells apart what a vague sentence does not', async () => {
  const lines = logOf((did, order) =>
    JSON.stringify({ orderId: order, msg: `${did} shipping lock` }),
  );
  const { verdict, checks } = await verdictOnLines(lines);
  expect(verdict).toBe('inconclusive');
  expect(checks[0]?.findings[0]?.text).toMatch(/orderId may name it/);
  expect(await verdictOnLines(lines, { key: '' })).toMatchObject({ verdict: 'violated' });
  expect(await verdictOnLines(lines, { key: 'orderId' })).toMatchObject({ verdict: 'holds' });
});

it('refuses a field that no line has', async () => {
  await expect(
    verdictOnLines(
      logOf((did, order) => `lock ${did} for order ${order}`),
      { key: 'order' },
    ),
  ).rejects.toThrow('--key order: found in no lock event');
});

it('takes a release that failed for the end of the work', async () => {
  const log = [
    [0, 'worker-1 acquired lock orders'],
    [30_000, 'worker-2 acquired lock orders'],
    [31_000, 'worker-1 Could not release lock orders: not held by this instance'],
    [32_000, 'worker-2 released lock orders'],
  ] as const;
  const { outcome } = await verdictOnLines(
    log.map(([at, text]) => `${isoDate(START_TIME + at)} INFO ${text}`),
  );
  expect(outcome[0]).toMatch(
    /^worker-1 and worker-2 were both in the critical section of orders for 1.0 s/,
  );
});

/** One line each, a second apart. */
const judged = async (...lines: readonly string[]) => {
  const { verdict, exitCode } = await verdictOnLines(
    lines.map((text, at) => `${isoDate(START_TIME + 1_000 * at)} ${text}`),
  );
  return exitCode === 3 ? 'open' : verdict;
};

it.each([
  [
    'a name of two words',
    'open',
    [
      'w1 Acquired lock for job import',
      'w2 Acquired lock for job export',
      'w1 Released lock for job import',
      'w2 Released lock for job export',
    ],
  ],
  [
    'a count of turns',
    'open',
    [
      'w1 got lock for run 1',
      'w1 released lock for run 1',
      'w1 got lock for run 2',
      'w2 got lock for run 1',
      'w1 released lock for run 2',
      'w2 released lock for run 1',
    ],
  ],
  [
    'whom the work is for',
    'violated',
    [
      'w1 Lock billing acquired for tenant 7',
      'w2 Lock billing acquired for tenant 8',
      'w1 Lock billing released for tenant 7',
      'w2 Lock billing released for tenant 8',
    ],
  ],
  [
    'a job whose title has a word such as timeout',
    'violated',
    [
      'w1 acquired lock orders',
      'w2 timeout check acquired lock orders',
      'w1 released lock orders',
      'w2 timeout check released lock orders',
    ],
  ],
  [
    'a lock that somebody else has',
    'open',
    [
      "w1 Lock 'import' acquired",
      "w2 Lock 'import' acquired by another instance, skipping...",
      "w1 Lock 'import' released",
    ],
  ],
  [
    'a loss after which the work went on',
    'violated',
    [
      'w1 acquired lock orders',
      'w1 lost lock orders',
      'w2 acquired lock orders',
      'w1 could not release lock orders',
      'w2 released lock orders',
    ],
  ],
  [
    'locks of readers',
    'open',
    [
      'w1 acquired read lock on orders',
      'w2 acquired read lock on orders',
      'w1 released read lock on orders',
      'w2 released read lock on orders',
    ],
  ],
  [
    'the address of an object',
    'violated',
    [
      'w1 Lock 140001234567 acquired on /tmp/a.lock',
      'w2 Lock 140007654321 acquired on /tmp/a.lock',
      'w1 Lock 140001234567 released on /tmp/a.lock',
      'w2 Lock 140007654321 released on /tmp/a.lock',
    ],
  ],
  [
    'leaders of different leases, whose rivals are missing',
    'open',
    [
      'w1 successfully acquired lease kube-system/a',
      'w1 became leader, starting',
      'w2 successfully acquired lease kube-system/b',
      'w2 became leader, starting',
      'w1 stopped leading',
      'w2 stopped leading',
    ],
  ],
  [
    'a lock that will be released now',
    'violated',
    [
      "w1 Locked 'invoices', lock will be held at most until 12:00",
      "w2 Locked 'invoices', lock will be held at most until 12:00",
      "w1 Task finished, lock 'invoices' will be released at 12:00",
      "w2 Task finished, lock 'invoices' will be released at 12:00",
    ],
  ],
] as const)('is not misled by %s', async (_, verdict, lines) => {
  expect(await judged(...lines)).toBe(verdict);
});

it.each(['lock_acquire_error', 'lock_acquire_requested', 'lock.acquire.retry'])(
  'does not take %s for a grant',
  async (event) => {
    const write = (worker: string, did: string) =>
      JSON.stringify({ worker, lock: 'orders', event: did });
    expect(
      await judged(write('w1', 'lock_acquired'), write('w2', event), write('w1', 'lock_released')),
    ).toBe('open');
  },
);

it('reads a message that says more than the others', async () => {
  const write = (worker: string, msg: string) => JSON.stringify({ worker, lock: 'orders', msg });
  const lines = [
    write('w1', 'lock acquired'),
    write('w2', 'lock acquired (waited 3000 ms)'),
    write('w1', 'lock released'),
  ];
  expect(await judged(...lines, write('w2', 'lock released'))).toBe('violated');
});
