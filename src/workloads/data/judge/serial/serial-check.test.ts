/** The verdicts of the serial check on small models of correct and of racy applications. */

import { describe, expect, it, vi } from 'vitest';
import { AS_IN_TURN } from '../../../../model/data.ts';
import {
  Application,
  type Database,
  type Handler,
  NEXT_HTTP_REQUEST,
} from './application.fixture.ts';
import { UNFINISHED } from './serial-words.ts';

const PASSES = { result: 'holds', output: AS_IN_TURN };

type Work = (database: Database) => void;

/** Reads the stock, and writes it back less one. Only the racy form is held back in between. */
const buying = (isRacy: boolean, more?: Work): Handler =>
  function* buy(database) {
    const stock = database.read('stock');
    yield;
    database.update({ stock: (isRacy ? stock : database.read('stock')) - 1 });
    more?.(database);
    return 200;
  };

/** Takes the whole stock. If that has gone in the meantime, `onConflict` gives the status. */
const claiming = (onConflict: (database: Database) => number): Handler =>
  function* claim(database) {
    if (database.read('stock') === 0) return 409;
    yield;
    if (database.read('stock') === 0) return onConflict(database);
    database.update({ stock: 0 });
    return 200;
  };

const raceOf = (...handlers: Handler[]) => new Application({ handlers }).race();

/** Returns 1, 2, 3 and so on. It stands for state in memory, which no restore resets. */
const counter = (): (() => number) => {
  let count = 0;
  return () => {
    count += 1;
    return count;
  };
};

describe('a lost update', () => {
  it('is a bug, whose difference names the column and has no value', async () => {
    const answer = await raceOf(buying(true, ({ insert }) => insert('orders', { buyer: 'ann' })));
    expect(answer).toEqual({
      result: 'broken',
      output: 'it found a difference in shop.stock',
      tables: ['shop'],
      harm: ['shop.stock'],
      harmByOrder: expect.arrayContaining([['shop.stock']]),
      dependentData: ['shop.stock'],
      difference: {
        rows: [
          { what: 'replies', inTurn: '200, 200', atOnce: '200, 200' },
          { what: 'shop.stock', inTurn: 'one value', atOnce: 'another value' },
          { what: 'orders', inTurn: '2 new rows', atOnce: '2 new rows' },
        ],
        order: ['buy', 'buy'],
        traits: {
          timestamps: [],
          counters: [{ what: 'shop.stock', change: '- 1' }],
          writtenBack: [],
          contested: ['shop.stock'],
        },
        ignorable: ['column:shop.stock'],
      },
    });
  });

  it.each([
    [true, 'broken'],
    [false, 'holds'],
  ])('counts in a request that is refused afterwards (racy: %s)', async (isRacy, result) => {
    const answer = await raceOf(function* attempt(database) {
      yield* buying(isRacy)(database);
      if (database.read('views') > 0) return 429;
      database.update({ views: 1 });
      return 200;
    });
    expect(answer.result).toBe(result);
  });

  it('has its values in the difference with --show-values, and none in the output', async () => {
    const shop = new Application({ handlers: [buying(true)], options: { showValues: true } });
    const { difference, output } = await shop.race();
    expect(difference?.rows[1]).toEqual({ what: 'shop.stock', inTurn: '8', atOnce: '9' });
    expect(output).not.toMatch(/\d/);
  });

  it('is found between two different requests', async () => {
    const restock: Handler = function* restock({ read, update }) {
      yield;
      update({ stock: read('stock') * 2 });
      return 201;
    };
    expect(await raceOf(buying(true), restock)).toMatchObject({ result: 'broken' });
    expect(await raceOf(buying(false), restock)).toEqual(PASSES);
  });

  it('is only a warning after a kill', async () => {
    expect(
      await new Application({ handlers: [buying(true)] }).race({ fault: 'kill' }),
    ).toMatchObject({
      result: 'holds',
      warnings: [
        expect.objectContaining({
          text: expect.stringMatching(/^When an instance dies during "buy".*shop\.stock/),
        }),
      ],
    });
  });
});

it('plays each order twice, and not again for later trials that pass', async () => {
  const shop = new Application({ handlers: [buying(false)] });
  expect([await shop.race(), await shop.race(), shop.played]).toEqual([PASSES, PASSES, 4]);
});

describe('a request that meets a conflict', () => {
  it.each([409, 500])('may end with %i if it leaves nothing', async (status) => {
    expect(await raceOf(claiming(() => status))).toEqual(PASSES);
  });

  it('may be refused although it never is one after the other', async () => {
    const optimistic: Handler = function* buy({ read, update }) {
      const stock = read('stock');
      yield;
      if (read('stock') !== stock) return 409;
      update({ stock: stock - 1 });
      return 200;
    };
    expect(await raceOf(optimistic)).toEqual(PASSES);
  });

  it('may decline with a status that it never has one after the other', async () => {
    expect(await raceOf(claiming(() => 202))).toEqual(PASSES);
  });

  it('must not be accepted, even if the rows are right', async () => {
    expect(await raceOf(claiming(() => 200))).toMatchObject({
      result: 'broken',
      output: expect.stringMatching(/in the replies$/),
      difference: { rows: [{ inTurn: '200, 409', atOnce: '200, 200' }], ignorable: [] },
    });
  });

  it('may be accepted with a warning if it is a repeated DELETE', async () => {
    const shop = new Application({ handlers: [claiming(() => 200)], method: 'DELETE' });
    expect(await shop.race()).toMatchObject({
      result: 'holds',
      warnings: [
        expect.objectContaining({
          text: expect.stringContaining('Two clients can both succeed'),
        }),
      ],
    });
  });

  it.each([
    [409, 'be refused'],
    [500, 'fail (500)'],
  ])('gets only a warning if it ends with %i and leaves a row', async (status, words) => {
    const claim = claiming(({ insert }) => {
      insert('orders', { state: 'cancelled' });
      return status;
    });
    expect(await raceOf(claim)).toMatchObject({
      result: 'holds',
      warnings: [
        expect.objectContaining({
          text: expect.stringContaining(
            `can ${words} after some of its writes. That shows in orders`,
          ),
        }),
      ],
    });
  });
});

describe('a 500 after all writes', () => {
  const failingAfterWrites = (isRacy: boolean): Handler =>
    function* buy({ read, update, insert }) {
      const stock = read('stock');
      yield;
      const current = read('stock');
      update({ stock: (isRacy ? stock : current) - 1 });
      insert('orders');
      return current === stock ? 200 : 500;
    };

  it('may have had its full effect', async () => {
    expect(await raceOf(failingAfterWrites(false))).toEqual(PASSES);
  });

  it('does not excuse a lost update', async () => {
    expect(await raceOf(failingAfterWrites(true))).toMatchObject({ result: 'broken' });
  });
});

describe.each<[string, () => Work, string]>([
  [
    'a generated id',
    () =>
      ({ insert }) =>
        insert('orders'),
    'orders.id',
  ],
  [
    'a random token in the same row',
    () => {
      const next = counter();
      return ({ update }) => update({ note: `token-${next()}` });
    },
    'shop.note',
  ],
  [
    'a time in whole seconds',
    () =>
      ({ insert, now }) =>
        insert('orders', { made: Math.floor(now() / 1_000) }),
    'orders.made',
  ],
  [
    'the name of its instance',
    () =>
      ({ insert, instance }) =>
        insert('orders', { by: instance }),
    'orders.by',
  ],
])('a request that also writes %s', (_, workOf, column) => {
  /** All samples fall into one second, and the trial into a later one. */
  const lateRaceOf = async (isRacy: boolean) => {
    const shop = new Application({ handlers: [buying(isRacy, workOf())] });
    await shop.prepare();
    shop.now += 5_000;
    return { answer: await shop.race(), ...shop.check.factsFor(shop.pair) };
  };

  it('passes, and that column is listed as not compared', async () => {
    const { answer, columns } = await lateRaceOf(false);
    expect(answer).toEqual(PASSES);
    expect(columns).toContain(column);
  });

  it('still has its lost update found', async () => {
    const { answer } = await lateRaceOf(true);
    expect(answer.difference?.ignorable).toEqual(['column:shop.stock']);
  });
});

it('samples again before it blames a value that has changed since the samples', async () => {
  let day = 'Monday';
  const shop = new Application({
    handlers: [buying(false, ({ update }) => update({ note: day }))],
  });
  await shop.prepare();
  day = 'Tuesday';
  expect(await shop.race()).toEqual(PASSES);
});

describe('a background job', () => {
  const job: Work = ({ insert, update, read }) => {
    insert('entries', { account: 'fees' });
    update({ views: read('views') + 1 });
  };
  const booking: Work = ({ insert }) => insert('entries', { account: 'ann' });

  it('raises no alarm, and its tables are listed', async () => {
    const shop = new Application({ handlers: [buying(false, booking)], job });
    expect(await shop.race({ afterCalls: job })).toEqual(PASSES);
    expect(shop.check.factsFor(shop.pair).tablesOfJobs).toEqual(['shop', 'entries']);
  });

  it('hides no lost update in the row that it changes', async () => {
    const { difference } = await new Application({ handlers: [buying(true)], job }).race();
    expect(difference?.ignorable).toEqual(['column:shop.stock']);
  });

  it('hides no extra row in the table that it fills', async () => {
    const shop = new Application({ handlers: [buying(false, booking)], job });
    expect(await shop.race({ afterCalls: booking })).toMatchObject({
      result: 'broken',
      tables: ['entries'],
    });
  });

  it('is suspected if only a table differs that the requests never write', async () => {
    const afterCalls: Work = ({ insert }) => insert('heartbeats');
    const raceWith = (isRacy: boolean) =>
      new Application({ handlers: [buying(isRacy)] }).race({ afterCalls });
    expect(await raceWith(false)).toMatchObject({ result: 'broken', mayBeStray: true });
    expect(await raceWith(true)).not.toHaveProperty('mayBeStray');
  });
});

describe('work after the reply', () => {
  it('may put the data right within --settle', async () => {
    const shop = new Application({ handlers: [buying(true)] });
    expect(await shop.race({ whileSettling: ({ update }) => update({ stock: 8 }) })).toEqual(
      PASSES,
    );
  });

  it('leaves the trial without an answer if it does not end', async () => {
    const shop = new Application({ handlers: [buying(true)] });
    expect(await shop.race({ isUnfinished: true })).toEqual({
      result: 'error',
      output: UNFINISHED,
    });
  });
});

describe('serial orders that do not repeat', () => {
  /** Only every third request leaves a row. */
  const sampling = (): Work => {
    const next = counter();
    return ({ insert }) => (next() % 3 === 0 ? insert('traces') : undefined);
  };

  it('give no pass, and name the option that accepts their table', async () => {
    expect(await raceOf(buying(false, sampling()))).toMatchObject({
      result: 'error',
      unjudged: expect.stringMatching(/the rows of traces vary.*--ignore table:traces\.$/),
    });
  });

  it('pass with that option', async () => {
    const options = { ignoredData: ['table:traces'] };
    const shop = new Application({ handlers: [buying(false, sampling())], options });
    expect(await shop.race()).toEqual(PASSES);
  });

  it('hide no lost update in another table', async () => {
    expect(await raceOf(buying(true, sampling()))).toMatchObject({ result: 'broken' });
  });

  it('give no verdict if their replies vary, as under a rate limit', async () => {
    const next = counter();
    const limited: Handler = function* buy(database) {
      return next() % 3 === 0 ? 429 : yield* buying(true)(database);
    };
    expect(await raceOf(limited)).toMatchObject({
      result: 'error',
      unjudged: expect.stringContaining('rate limit'),
    });
  });

  it('are not suspected after a single odd sample', async () => {
    const next = counter();
    const once: Work = ({ insert }) => (next() === 1 ? insert('traces') : undefined);
    expect(await raceOf(buying(false, once))).toEqual(PASSES);
  });
});

describe('--ignore of a column', () => {
  /** It loses updates of `views`, and of `stock` too if it is racy. */
  const raceIgnoringViews = (isRacy: boolean) => {
    const counting: Handler = function* buy(database) {
      const views = database.read('views');
      const status = yield* buying(isRacy)(database);
      database.update({ views: views + 1 });
      return status;
    };
    const options = { ignoredData: ['column:shop.views'] };
    return new Application({ handlers: [counting], options }).race();
  };

  it('accepts a lost update of that column', async () => {
    expect(await raceIgnoringViews(false)).toEqual(PASSES);
  });

  it('hides no other column of the same row', async () => {
    expect((await raceIgnoringViews(true)).difference?.ignorable).toEqual(['column:shop.stock']);
  });
});

describe('a request that changes no row', () => {
  const elsewhere: Handler = function* vote() {
    yield;
    return 200;
  };

  it.each([
    ['is named as one without data', {}, ['vote']],
    ['stays so with an unrelated --ignore', { ignoredData: ['column:orders.views'] }, ['vote']],
    ['is left to an invariant if there is one', { verify: ['./check'] }, []],
  ])('%s', async (_, options, names) => {
    const shop = new Application({ handlers: [elsewhere], options });
    await shop.race();
    expect(shop.check.factsFor(shop.pair)).toMatchObject({ uncompared: names, withoutData: names });
  });
});

describe('a command with several HTTP requests', () => {
  it('gets only a warning if whole HTTP requests in turn give the same result', async () => {
    const readThenWrite: Handler = function* edit({ read, update }) {
      const stock = read('stock');
      yield NEXT_HTTP_REQUEST;
      update({ stock: stock - 1 });
      return 200;
    };
    expect(await new Application({ handlers: [readThenWrite], areCommands: true }).race()).toEqual({
      ...PASSES,
      warnings: [
        expect.objectContaining({
          text: expect.stringMatching(
            /HTTP requests of two clients alternate\. The difference is in shop\.stock/,
          ),
        }),
      ],
    });
  });

  it('has a bug if one of them is not atomic', async () => {
    const buyThenLook: Handler = function* buy(database) {
      yield* buying(true)(database);
      yield NEXT_HTTP_REQUEST;
      return 200;
    };
    const shop = new Application({ handlers: [buyThenLook], areCommands: true });
    expect(await shop.race()).toMatchObject({ result: 'broken', tables: ['shop'] });
  });
});

it('names a request whose only write is ignored', async () => {
  const options = { ignoredData: ['column:shop.stock'] };
  const shop = new Application({ handlers: [buying(true)], options });
  await shop.race();
  expect(shop.check.factsFor(shop.pair)).toMatchObject({ uncompared: ['buy'], withoutData: [] });
});

it('blames no flag on which the first repeats agree by chance', async () => {
  const next = counter();
  // The ninth request is in the trial, and the nineteenth in the sixth repeat of an order.
  const flagging: Work = ({ insert }) => insert('orders', { flag: `${[9, 19].includes(next())}` });
  expect(await raceOf(buying(false, flagging))).toEqual(PASSES);
});

it('blames no token that only the next second changes', async () => {
  let isHeld = false;
  const signing: Work = ({ insert, now }) =>
    insert('logins', { token: `jwt-${Math.floor(now() / 1_000) + Number(isHeld)}` });
  const shop = new Application({ handlers: [buying(false, signing)] });
  await shop.prepare();
  isHeld = true;
  expect(
    await shop.race({
      afterCalls: () => {
        isHeld = false;
      },
    }),
  ).toEqual(PASSES);
});

it('finds a lost update of a deadline that lies within a day', async () => {
  const shop = new Application({
    handlers: [
      function* extend({ read, update, insert }) {
        const until = read('note') || 1893456000;
        yield;
        update({ note: until + 3600 });
        insert('payments');
        return 200;
      },
    ],
  });
  expect((await shop.race()).result).toBe('broken');
});

it('finds a lost update of an amount that has as many digits as a Unix time', async () => {
  const charge: Handler = function* charge({ read, update }) {
    const cents = read('note') || 2_500_000_000;
    yield;
    update({ note: cents - 25 });
    return 200;
  };
  expect((await raceOf(charge)).result).toBe('broken');
});

it('plays more orders if a difference took many rounds to show again', async () => {
  let calls = 0;
  // Which calls are picked for a review. The third comes only after many more samples.
  const picked = new Set<number>();
  const shop = new Application({
    handlers: [
      buying(false, ({ insert }) => {
        calls += 1;
        insert('orders', { review: String(picked.has(calls)) });
      }),
    ],
  });
  await shop.prepare();
  picked.add(calls + 1);
  expect((await shop.race()).result).toBe('broken');
  for (let round = 0; round < 8; round += 1) await shop.race();
  picked.add(calls + 1).add(calls + 60);
  expect((await shop.race()).result).toBe('holds');
});

it.each([
  ['shop', 'other rows in their queue'],
  ['jobs', 'other data than usual'],
])("words a difference in shop after a worker's death, if it polls %s", async (polled, words) => {
  const shop = new Application({ handlers: [buying(true)] });
  expect((await shop.race({ fault: 'kill', polled })).warnings?.[0]?.text).toContain(words);
});

describe('what other pairs have shown', () => {
  const withToken = (): Work => {
    const next = counter();
    return ({ insert }) => insert('orders', { token: `t${next()}` });
  };
  /** Races each request with itself, and counts only the orders that are played afterwards. */
  const afterSelfPairs = async (handlers: Handler[], job?: Work) => {
    const shop = new Application({ handlers, ...(job && { job }) });
    for (const index of [0, 1]) {
      shop.pair = [index, index];
      await shop.prepare();
    }
    return Object.assign(shop, { pair: [0, 1], played: 0 });
  };

  it('saves the repeats of both orders, although the requests generate tokens', async () => {
    const shop = await afterSelfPairs([buying(false, withToken()), buying(false)]);
    expect([await shop.race(), shop.played]).toEqual([PASSES, 2]);
  });

  it('hides no lost update', async () => {
    const shop = await afterSelfPairs([buying(true, withToken()), buying(false)]);
    expect(await shop.race()).toMatchObject({ result: 'broken', harm: ['shop.stock'] });
  });

  it('makes no bug of a value that varies only when both requests have run', async () => {
    const next = counter();
    const noting = buying(false, ({ read, update }) =>
      update({ note: read('stock') === 8 ? `n${next()}` : 'first' }),
    );
    const shop = await afterSelfPairs([noting, buying(false)]);
    expect(await shop.race()).toEqual(PASSES);
  });

  it('saves nothing if one request makes the other fail', async () => {
    const shop = await afterSelfPairs([claiming(() => 409), claiming(() => 409)]);
    await shop.prepare();
    expect(shop.played).toBe(4);
  });

  it('saves nothing if a background job writes', async () => {
    const shop = await afterSelfPairs([buying(false), buying(false)], ({ insert }) =>
      insert('fees'),
    );
    await shop.prepare();
    expect(shop.played).toBe(4);
  });

  it.each([
    [['shop.stock'], false],
    [['shop.views'], true],
  ])('with the proved harm %j, waits for late work: %s', async (provedHarm, waits) => {
    const whileSettling = vi.fn();
    const answer = await new Application({ handlers: [buying(true)] }).race({
      provedHarm,
      whileSettling,
    });
    expect([answer.result, whileSettling.mock.calls.length > 0]).toEqual(['broken', waits]);
  });
});

it.each([
  [false, 'holds'],
  [true, 'broken'],
])('plays only one order of a recorded request with itself (racy: %s)', async (isRacy, result) => {
  const shop = new Application({ handlers: [buying(isRacy)], options: { client: 'curl' } });
  await shop.prepare();
  expect(shop.played).toBe(2);
  expect(await shop.race()).toMatchObject({ result });
});

describe('the search for a rare value', () => {
  /** Each status is that of the held request in one race. 0 passes, 200 fails, and 500 warns. */
  const ordersPlayedFor = async (...statuses: number[]): Promise<number> => {
    let status = 0;
    const claim: Handler = function* claim({ read, update, insert }) {
      const views = read('views');
      yield;
      const hasMetOther = read('views') !== views;
      update({ views: read('views') + 1 });
      if (hasMetOther && status !== 0) insert('orders');
      return (hasMetOther && status) || 200;
    };
    const shop = new Application({ handlers: [claim] });
    for (status of statuses) await shop.race();
    return shop.played;
  };

  it('grows with the rounds between two failures', async () => {
    expect(await ordersPlayedFor(200, 0, 0, 0, 0, 200)).toBeGreaterThanOrEqual(30);
  });

  it('does not count the rounds since a warning', async () => {
    expect(await ordersPlayedFor(500, 0, 0, 0, 0, 200, 200)).toBeLessThan(20);
  });
});
