/** Real logs are mostly about other things than locks, and each program has its own words. */
import { describe, expect, it } from 'vitest';
import { isoDate } from '../model/time.ts';
import { answerOn, START_TIME } from './logs.fixture.ts';

const ORDERS = { lock: 'orders' };
const text = (second: number, message: string): string =>
  `${isoDate(START_TIME + 1_000 * second)} INFO ${message}`;
const json = (second: number, hostname: string, fields: object): string =>
  JSON.stringify({ time: START_TIME + 1_000 * second, hostname, ...fields });
const hold = (
  who: string,
  from: number,
  to: number,
  fields: object = ORDERS,
  message = 'msg',
): [string, string] => [
  json(from, who, { ...fields, [message]: 'lock acquired' }),
  json(to, who, { ...fields, [message]: 'lock released' }),
];
/** w0 and w1 take turns: one enters every 10 s, for 8 s. */
const turns = (count: number, fields: object = ORDERS): string[] =>
  Array.from({ length: count }, (_, turn) =>
    hold(`w${turn % 2}`, 10 * turn, 10 * turn + 8, fields),
  ).flat();

describe('lines about other things', () => {
  it.each([
    ['got request', 'returned response', {}],
    ['connection acquired', 'connection released', {}],
    ['connection acquired', 'connection released', { request: { id: 1 } }],
    ['got 5 rows', '3 rows left', ORDERS],
  ])('are no holds: %s, %s, %j', async (begin, end, fields) => {
    const noise = [begin, begin, end, end].map((msg, index) =>
      json(1 + index, `w${index % 2}`, { ...fields, msg }),
    );
    expect(await answerOn([[...turns(2), ...noise].toSorted()])).toMatch(/^0: 2 holds/);
  });

  it('may be out of order', async () => {
    expect(await answerOn([[...turns(2), json(1, 'w0', { ...ORDERS, msg: 'got reply' })]])).toMatch(
      /^0/,
    );
  });

  it('do not hide the lock, however many come first', { tags: ['full'] }, async () => {
    const noise = Array.from({ length: 30_000 }, (_, index) =>
      text(
        index,
        `w${Math.floor(index / 2) % 2} ${index % 2 === 0 ? 'acquired' : 'released'} connection`,
      ),
    );
    const overlap = ['w0 acquired', 'w1 acquired', 'w0 released', 'w1 released'].map((did, index) =>
      text(40_000 + index, `${did} lock orders`),
    );
    expect(await answerOn([[...noise, ...overlap]])).toMatch(
      /^1: w0 and w1 were both in the critical section of orders/,
    );
  });

  it('do not include a vague line with the name of a known lock', async () => {
    expect(
      await answerOn([turns(2), [text(2, 'w2 acquired orders'), text(4, 'w2 released orders')]]),
    ).toMatch(/^1: w0 and w2/);
  });
});

describe('what was not understood prevents a pass', () => {
  it('a whole log, unless the user has said which lines count', async () => {
    const logs = [turns(2), [text(2, 'w2 BEGIN orders'), text(4, 'w2 END orders')]];
    expect(await answerOn(logs)).toMatch(/^3: No line of b\.log was read as a lock event/);
    expect(await answerOn(logs, { enter: 'acquired', exit: 'released' })).toMatch(/^0/);
  });

  it.each([
    ['a worker that joins late, with other fields', hold('w2', 2, 4, ORDERS, 'message')],
    [
      'a worker with other words',
      [
        json(2, 'w2', { ...ORDERS, msg: 'entered job' }),
        json(4, 'w2', { ...ORDERS, msg: 'left job' }),
      ],
    ],
    ['a line that is cut', [hold('w1', 2, 4)[0].slice(0, -3)]],
  ])('%s', async (_, lines) => {
    expect(await answerOn([[...turns(300), ...lines]])).toMatch(/^3: Line 601 may be a lock event/);
  });
});

describe('the name of a lock', () => {
  it.each([2, 20])('may be in another field in each log (%i holds in the first)', async (count) => {
    expect(await answerOn([turns(count), hold('w2', 2, 4, { resource: 'orders' })])).toMatch(
      /^1: w0 and w2 .* of orders/,
    );
    expect(await answerOn([turns(count), hold('w2', 2, 4, { resource: 'invoices' })])).toMatch(
      /^0/,
    );
  });

  it('is asked for where one log has it in several fields', async () => {
    expect(await answerOn([[...turns(2), ...hold('w2', 2, 4, { resource: 'invoices' })]])).toMatch(
      /^3: .*lock may name it/,
    );
  });

  it('is asked for where one worker leaves it out', async () => {
    expect(await answerOn([[...turns(20), ...hold('w2', 2, 4, {})]])).toMatch(
      /^3: Some lines name their lock, and line 41 does not/,
    );
  });

  it('is asked for where two holds differ in an unknown field', async () => {
    expect(
      await answerOn([hold('a', 1, 3, { orderId: 11 }), hold('b', 2, 4, { orderId: 12 })]),
    ).toMatch(/^3: .*orderId may name it/);
    expect(
      await answerOn([hold('a', 1, 3, { worker: 'x' }), hold('b', 2, 4, { worker: 'y' })]),
    ).toMatch(/^1/);
  });

  it('may be a list, as Redlock takes several resources at once', async () => {
    const logs = [
      turns(2, { resources: ['orders'] }),
      hold('w2', 2, 4, { resources: ['stock', 'orders'] }),
    ];
    expect(await answerOn(logs)).toMatch(/^1: w0 and w2 .* of orders /);
    expect(await answerOn(logs, { key: 'resources' })).toMatch(/^1/);
  });
});

it.each([
  [{ success: false }, /^0: 300 holds/],
  [{ OK: 0 }, /^0: 300 holds/],
  [{ 'event.outcome': 'failure' }, /^0: 300 holds/],
  [{ msg: 'lock acquired success=false' }, /^0: 300 holds/],
  [{ success: true }, /^1/],
  [{ webhook: false }, /^1/],
])('reads %j although no sampled line has it', async (fields, answer) => {
  const attempt = json(2_992, 'w0', { ...ORDERS, msg: 'lock acquired', ...fields });
  expect(await answerOn([[...turns(300), attempt].toSorted()])).toMatch(answer);
});

describe.each([
  ['text', (second: number, who: string, did: string) => text(second, `${who} ${did} lock orders`)],
  [
    'JSON',
    (second: number, who: string, did: string) =>
      json(second, who, { ...ORDERS, msg: `${did} lock` }),
  ],
])('releasing and released in %s', (_, write) => {
  it.each([
    [
      'w0 acquired, w0 releasing, w1 acquired, w0 released, w1 releasing, w1 released',
      /^0: 2 holds/,
    ],
    ['w0 acquired, w1 acquired, w0 releasing, w0 released, w1 releasing, w1 released', /^1/],
    ['w0 acquired, w0 releasing, w1 acquired, w0 releasing, w1 releasing', /^3: w0 left/],
    [
      'w0 acquired, w0 releasing, w0 released, w1 acquired, w0 released, w1 released',
      /^3: w0 left/,
    ],
  ])('%s', async (steps, answer) => {
    const lines = steps
      .split(', ')
      .map((step, second) => write(second, step.slice(0, 2), step.slice(3)));
    expect(await answerOn([lines])).toMatch(answer);
  });
});

describe.each([2, 300])('a known worker with other words, after %i holds', (count) => {
  const last = 10 * (count - 1);
  const sentences = Array.from({ length: count }, (_, turn) => [
    text(10 * turn, `w${turn % 2} acquired lock orders`),
    text(10 * turn + 8, `w${turn % 2} released lock orders`),
  ]).flat();

  it.each([
    ['text', sentences, (at: number, who: string, did: string) => text(at, `${who} ${did} orders`)],
    [
      'JSON',
      turns(count),
      (at: number, who: string, did: string) => json(at, who, { ...ORDERS, msg: `${did} job` }),
    ],
    [
      'a long message',
      turns(count),
      (at: number, who: string, did: string) =>
        json(at, who, { ...ORDERS, msg: `the nightly import ${did} its slot` }),
    ],
    [
      'another field',
      turns(count),
      (at: number, who: string, did: string) => json(at, who, { ...ORDERS, message: `${did} job` }),
    ],
  ])(
    'prevents a pass only where it would overlap: %s',
    { tags: count > 2 ? ['full'] : [] },
    async (_, lines, write) => {
      const log = (who: string, from: number, to: number) => [
        [...lines, write(last + from, who, 'took'), write(last + to, who, 'freed')].toSorted(),
      ];
      expect(await answerOn(log('w0', 2, 4))).toMatch(/^3: .*in other words: then w0 had orders/);
      expect(await answerOn(log('w0', -1, 9))).toMatch(/^3: .*in other words/);
      expect(await answerOn(log('w1', 2, 4))).toMatch(/^0/);
      expect(await answerOn(log('w0', 12, 14))).toMatch(/^0/);
      expect(
        await answerOn(log('w0', 2, 4), { enter: 'acquired|took', exit: 'released|freed' }),
      ).toMatch(/^1/);
      expect(await answerOn(log('w0', 2, 4), { enter: 'acquired', exit: 'released' })).toMatch(
        /^0/,
      );
    },
  );
});

describe('the habits of common loggers', () => {
  it.each(["# Lock('$').", "Lock('$') #"])(
    'Celery has the same process names on each host: %s',
    async (form) => {
      const task = (process: number, key: string, from: number) =>
        ['acquired', 'released'].map((did, index) =>
          text(
            from + 4 * index,
            `ForkPoolWorker-${process} ${form.replace('#', did).replace('$', key)}`,
          ),
        );
      expect(
        await answerOn([task(1, 'stock', 0), [...task(2, 'mail', 1), ...task(1, 'stock', 6)]]),
      ).toMatch(/^0: 3 holds.*b.log.ForkPoolWorker-1 entered stock/);
    },
  );

  it.each([
    [{ MachineName: 'refund' }, 'refund'],
    [{}, 'b.log'],
  ])('async code releases on another thread: %j', async (fields, name) => {
    const serilog = [
      [-9, 4],
      [-8, 9],
      [30, 7],
      [31, 4],
    ].map(([second = 0, ThreadId], index) =>
      JSON.stringify({
        '@t': isoDate(START_TIME + 1_000 * second),
        '@mt': `Lock ${index % 2 ? 'released' : 'acquired'}`,
        Resource: 'orders',
        ThreadId,
        ...fields,
      }),
    );
    expect(await answerOn([hold('w0', 0, 8), serilog])).toMatch(
      new RegExp(`^0: 3 holds.*after ${name} had left`),
    );
  });

  it('a locked account is no lock', async () => {
    const log = (who: string, from: number) =>
      ['acquired lock orders', 'released lock orders', 'Account locked for user bob'].map(
        (did, index) => text(from + index, `${who} ${did}`),
      );
    expect(await answerOn([log('w0', 0), log('w1', 5)])).toMatch(/^0: 2 holds/);
  });
});
