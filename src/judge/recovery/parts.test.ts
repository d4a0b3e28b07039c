import { describe, expect, it } from 'vitest';
import { BOTH, FailoverHistory, SERVICE } from './failover-history.fixture.ts';

/** What an instance does in the half second of this number, on this server. */
type Act = (history: FailoverHistory, instance: string, node: string, tick: number) => void;

const serves =
  (...keys: string[]): Act =>
  (history, instance, node) =>
    history.request(instance, 201, () => {
      for (const key of keys) history.command(instance, node, { key, client: key });
    });
const every =
  (seconds: number, shape: string, key: string, only = BOTH): Act =>
  (history, instance, node, tick) => {
    const isDue = tick % (2 * seconds) === 0 && only.includes(instance);
    if (isDue) history.command(instance, node, { shape, key, reply: 'nil', client: key });
  };

const play = (
  history: FailoverHistory,
  seconds: number,
  node: string,
  acts: Act[],
  instances = BOTH,
) => {
  const ticks = new Map<string, number>();
  history.during(
    seconds,
    (instance) => {
      const tick = ticks.get(instance) ?? 0;
      ticks.set(instance, tick + 1);
      for (const act of acts) act(history, instance, node, tick);
    },
    instances,
  );
  return history;
};

const failedOver = (calm: Act[], { seconds = 12, period = 5_000, subject = SERVICE } = {}) => {
  const history = play(new FailoverHistory(subject, { partPeriod: period }), seconds, 'old', calm);
  history.failOver('kill');
  return history;
};

const playOn = async (history: FailoverHistory, acts: Act[], seconds = 40) =>
  (await play(history, seconds, 'new', acts).judge({ isCutShort: true })).recovery;

const ORDERS = serves('views:7');
const SCHEDULE = every(5, 'ZRANGEBYSCORE', 'schedule:1');

it('takes batches of another size for the same INSERT', async () => {
  const traits = { use: 'write', verb: 'INSERT', target: 'invoices' } as const;
  const inserts =
    (digest: string): Act =>
    (history, instance, node) =>
      history.command(instance, node, {
        shape: `INSERT invoices ${digest}`,
        traits,
        client: 'job',
      });
  const recovery = await playOn(failedOver([ORDERS, inserts('0879cc')]), [
    ORDERS,
    inserts('c90021'),
  ]);
  expect(recovery?.outcome).toBe('recovered');
});

describe('a part that stays away is named', () => {
  it.each([
    ['the same command on other keys', [serves('hits:7', 'views:7')], 'INCR hits:*'],
    [
      'a poll every five seconds that finds nothing',
      [ORDERS, SCHEDULE],
      'ZRANGEBYSCORE schedule:*',
    ],
  ])('if it is %s', async (_, calm, part) => {
    const recovery = await playOn(failedOver(calm), [ORDERS]);
    expect(recovery?.outcome).toBe('open');
    expect(recovery?.text).toContain(`c1 no longer sends ${part}`);
    expect(recovery?.instances.map(({ stoppedParts }) => stoppedParts)).toEqual([[part], [part]]);
  });

  it('if only one instance has lost it', async () => {
    const later = [ORDERS, every(5, 'ZRANGEBYSCORE', 'schedule:1', ['c1'])];
    const recovery = await playOn(failedOver([ORDERS, SCHEDULE]), later);
    expect(recovery?.text).toMatch(/^c2 had not recovered.*no longer sends ZRANGEBYSCORE/);
  });

  it.each([
    [5_000, 'recovered'],
    [15_000, 'open'],
  ])('only if the period of a rare one is stated (%i ms)', async (period, outcome) => {
    const history = failedOver([ORDERS, every(15, 'SET NX', 'report')], { seconds: 17, period });
    expect((await playOn(history, [ORDERS]))?.outcome).toBe(outcome);
  });

  it('if its keys never recur', async () => {
    const name = (tick: number) => 'bdfgklmnprst'.charAt(tick % 12) + 'aeiou'.charAt(tick / 12);
    const lookUp: Act = (history, instance, node, tick) =>
      history.command(instance, node, {
        shape: 'GET',
        key: `user:${name(tick)}${instance === 'c1' ? 'ra' : 'lo'}`,
      });
    expect((await playOn(failedOver([ORDERS, lookUp]), [ORDERS]))?.text).toContain(
      'no longer sends GET',
    );
    const withNewKeys: Act = (history, instance, node, tick) =>
      lookUp(history, instance, node, 24 + tick);
    expect((await playOn(failedOver([ORDERS, lookUp]), [ORDERS, withNewKeys], 5))?.outcome).toBe(
      'recovered',
    );
  });
});

describe('a command that a timer sends only now and then', () => {
  const onceAt =
    (seconds: number): Act =>
    (history, instance, node, tick) => {
      if (tick === 2 * seconds) SCHEDULE(history, instance, node, 0);
    };

  it.each([
    [30, 'recovered'],
    [1, 'open'],
  ])(
    'is back after one sighting only if that cannot have been queued (%i s)',
    async (at, outcome) => {
      const recovery = await playOn(failedOver([ORDERS, SCHEDULE]), [ORDERS, onceAt(at)], 34);
      expect(recovery?.outcome).toBe(outcome);
    },
  );
});

it.each([
  ['its requests succeed, but INCR hits:* has stopped', [serves('hits:7', 'views:7')]],
  [
    'its requests succeed, but ZRANGEBYSCORE schedule:* has stopped',
    [ORDERS, every(1, 'PING', ''), SCHEDULE],
  ],
])('says what has stopped: %s', async (clause, calm) => {
  const recovery = await playOn(failedOver(calm), [ORDERS]);
  expect(recovery?.instances[0]?.stoppedWork).toBe(clause);
});

describe('an instance does not owe', () => {
  const during =
    (from: number, to: number, shape: string): Act =>
    (history, instance, node, tick) => {
      if (from <= tick / 2 && tick / 2 < to)
        history.command(instance, node, { shape, key: 'setup' });
    };
  const subscribesLate: Act = (history, instance, node, tick) => {
    const key = ['progress', 'completed', 'failed'][tick / 5];
    if (key)
      history.command(instance, node, { shape: 'SUBSCRIBE', key, listens: true, client: 'events' });
  };

  it.each([
    ['the end of its start', during(0, 7, 'HSET')],
    ['a burst just before the fault', during(10, 12, 'DEL')],
    ['a chore that came twice', every(7, 'SET', 'alive')],
  ])('%s', async (_, act) => {
    expect((await playOn(failedOver([ORDERS, act]), [ORDERS], 5))?.outcome).toBe('recovered');
  });

  it('a SUBSCRIBE for ever, but each subscription once', async () => {
    const calm = [ORDERS, subscribesLate];
    expect((await playOn(failedOver(calm), calm, 8))?.outcome).toBe('recovered');
    expect((await playOn(failedOver(calm), calm, 4))?.instances[0]?.stoppedParts).toEqual([
      'SUBSCRIBE failed',
    ]);
  });

  it('a command to a server that it used only at its start', async () => {
    const history = new FailoverHistory(SERVICE);
    for (const instance of BOTH) history.command(instance, 'old');
    play(history, 8, 'old', [serves()]).failOver('kill');
    expect((await playOn(history, [serves()], 4))?.outcome).toBe('recovered');
  });
});

it('does not count the wait for the next turn of a rare part', async () => {
  const history = play(failedOver([ORDERS, SCHEDULE]), 4, 'new', [ORDERS]);
  const recovery = await playOn(history, [ORDERS, SCHEDULE], 6);
  expect(recovery?.instances[0]?.afterMillis).toBeLessThan(100);
});

it('does not take one queued command for the return of its loop', async () => {
  const history = play(failedOver([ORDERS, SCHEDULE]), 0.4, 'new', [SCHEDULE]);
  expect((await playOn(history, [ORDERS]))?.text).toContain('no longer sends ZRANGEBYSCORE');
});

it('follows a part to the keys of a new session', async () => {
  const history = failedOver([ORDERS, every(1, 'SET', 'presence:rzqcko')]);
  const recovery = await playOn(history, [ORDERS, every(1, 'SET', 'presence:haftvf')], 5);
  expect(recovery?.outcome).toBe('recovered');
});

it('misses a lasting subscription beside ones that are left without a channel', async () => {
  const waitsBriefly: Act = (history, instance, node, tick) => {
    history.command(instance, node, {
      shape: 'SUBSCRIBE',
      key: `reply:${tick}`,
      listens: true,
      client: 'rpc',
    });
    history.command(instance, node, { shape: 'UNSUBSCRIBE', client: 'rpc' });
  };
  const history = new FailoverHistory(SERVICE);
  history.command('c1', 'old', {
    shape: 'SUBSCRIBE',
    key: 'config',
    listens: true,
    client: 'config',
  });
  play(history, 8, 'old', [ORDERS, waitsBriefly]).failOver('kill');
  const recovery = await playOn(history, [ORDERS, waitsBriefly]);
  expect(recovery?.instances[0]?.stoppedParts).toEqual(['SUBSCRIBE config']);
});

it('does not miss the attempts of an instance that has got the lease', async () => {
  const asks = every(1, 'SET NX', 'lease:1');
  const history = failedOver([ORDERS, asks]);
  history.command('c1', 'new', { shape: 'SET NX', key: 'lease:1' });
  const recovery = await playOn(history, [ORDERS, every(1, 'SET NX', 'lease:1', ['c2'])], 5);
  expect(recovery?.outcome).toBe('recovered');
});

describe("a leader's work", () => {
  const leads = (name: string) => every(0.5, 'RPOP', 'outbox', [name]);
  const standsBy = (name: string) => every(0.5, 'SET NX', 'lease', [name]);
  const calm = [ORDERS, leads('c1'), standsBy('c2')];

  it.each([
    ['stays', [leads('c1'), standsBy('c2')], []],
    ['passes to its peer', [leads('c2'), standsBy('c1')], []],
    ['passes to its peer, and it never asks again', [leads('c2')], ['c1 SET NX lease']],
    ['goes on without a standby', [leads('c1')], ['c2 SET NX lease']],
    ['is done by nobody', [standsBy('c1'), standsBy('c2')], ['c2 RPOP outbox']],
  ])('%s', async (_, later, missing) => {
    const history = failedOver(calm, { subject: { ...SERVICE, recoverWithin: 3_000 } });
    const { instances = [], outcome } = (await playOn(history, [ORDERS, ...later])) ?? {};
    const stopped = instances.flatMap(({ name, stoppedParts = [] }) =>
      stoppedParts.map((part) => `${name} ${part}`),
    );
    expect([outcome, stopped]).toEqual([missing.length > 0 ? 'open' : 'recovered', missing]);
  });

  it.each([
    ['works on as a second leader', [leads('c1')]],
    ['stands by after a last command', [standsBy('c1')]],
    ['does both', [leads('c1'), standsBy('c1')]],
  ])('passes to its peer, and later it %s', async (_, later) => {
    const history = play(failedOver(calm), 1, 'new', [ORDERS, leads('c2')]);
    play(history, 0.5, 'new', [ORDERS, leads('c2'), leads('c1')]);
    expect((await playOn(history, [ORDERS, leads('c2'), ...later]))?.outcome).toBe('recovered');
  });
});

describe('a part of the role that has stopped', () => {
  const refreshes = (name: string) => every(5, 'SET NX', 'lock:price', [name]);
  const outcomeIfFreshOnes = async (act: (name: string) => Act, [peerStart, ownStart] = [0, 0]) => {
    const calm = [ORDERS, refreshes('c1'), every(1, 'HSET', 'other', ['c2'])];
    const history = play(failedOver(calm), 20, 'new', [ORDERS, calm[2] as Act]);
    const alone = (name: string, seconds: number, own: Act[]) =>
      play(history, seconds, 'new', own, [name]);
    history.step('experiment', ['c1']);
    history.write('conductor', { type: 'kill', contender: 'c2', of: 1, reason: 'the roll call' });
    history.step('alone', ['c1']);
    alone('c1', 70, [ORDERS, every(1, 'HSET', 'other')]);
    history.step('overdue', ['c1']);
    history.step('fresh', ['c2']);
    alone('c1', peerStart, [ORDERS]);
    alone('c2', 6, [ORDERS, act('c2')]);
    history.step('alone', ['c1']);
    alone('c1', 10, [ORDERS]);
    history.restart('c1');
    alone('c1', ownStart, []);
    alone('c1', 30, [ORDERS, act('c1')]);
    return (await history.judge()).recovery;
  };

  it('is proved by fresh instances that do it', async () => {
    expect(await outcomeIfFreshOnes(refreshes)).toMatchObject({
      outcome: 'stuck',
      text: expect.stringContaining('no longer sends SET NX lock:price'),
    });
  });

  it.each([
    ['is proved if both fresh instances start slowly', 65, 'stuck'],
    ['is not proved if the successor needs longer than the idle one was alone', 0, 'open'],
  ])('%s', async (_, peerStart, outcome) => {
    expect((await outcomeIfFreshOnes(refreshes, [peerStart, 65]))?.outcome).toBe(outcome);
  });

  it('is not proved by fresh instances that do other work', async () => {
    const recovery = await outcomeIfFreshOnes((name) => every(1, 'HSET', 'other', [name]));
    expect(recovery?.outcome).toBe('open');
  });
});

describe('a connection to the demoted primary that has carried a write', () => {
  const READ = { shape: 'GET', key: 'workers', client: 'cache' };
  const WRITE = { ...READ, shape: 'SET' };
  const reads: Act = (history, instance) => history.command(instance, 'old', READ);
  const demoted = (later: Act[]) => {
    const history = new FailoverHistory({ ...SERVICE, failover: 'demoted' });
    history.command('c1', 'old', WRITE);
    play(history, 8, 'old', [ORDERS, reads]).failOver('planned-failover');
    // The client of the requests has left its old connection.
    for (const instance of BOTH) history.close(instance, 'old', 'views:7');
    return play(history, 10, 'new', [ORDERS, ...later]);
  };

  it('gets no check mark while it is in use', async () => {
    const { recovery } = await demoted([reads]).judge();
    expect(recovery).toMatchObject({ outcome: 'recovered', usesFormerPrimary: true });
    expect(recovery?.text).toContain('c1 still reads from the former primary');
  });

  it('gets it once a peer has left its own connection for the same write', async () => {
    const history = demoted([reads]);
    history.command('c2', 'old', { ...WRITE, reply: 'READONLY' });
    history.close('c2', 'old', 'cache');
    history.command('c2', 'new', WRITE);
    const { recovery } = await history.judge();
    expect(recovery?.outcome).toBe('recovered');
    expect(recovery?.usesFormerPrimary).toBeUndefined();
  });

  it('keeps the instance from working once a write is rejected there', async () => {
    const history = demoted([reads]);
    history.command('c1', 'old', { ...WRITE, reply: 'READONLY' });
    history.step('relapse', ['c1']);
    expect((await playOn(history, [ORDERS, reads], 10))?.text).toMatch(/^c1 had not recovered/);
  });

  it('is forgiven when the client leaves it after that', async () => {
    const history = demoted([reads]);
    history.command('c1', 'old', { ...WRITE, reply: 'READONLY' });
    history.step('relapse', ['c1']);
    history.close('c1', 'old', 'cache');
    const readsAnew: Act = (_, instance) => history.command(instance, 'new', READ);
    const recovery = await playOn(history, [ORDERS, readsAnew], 5);
    expect(recovery?.outcome).toBe('recovered');
    expect(recovery?.instances[0]?.afterMillis).toBeGreaterThan(10_000);
  });
});

it('does not take the end of a test that is cut short for a crash', async () => {
  const history = failedOver([ORDERS]);
  history.during(10, (instance) => history.request(instance, 500));
  history.step('cut-short');
  for (const instance of BOTH) history.write(instance, { type: 'rerun', code: 1 });
  history.write('tap', { type: 'gap', from: 0, to: 1, cpu: 0 });
  const { recovery } = await history.judge({ isCutShort: true });
  expect(recovery?.instances.map(({ crashes }) => crashes)).toEqual([0, 0]);
});
