import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../model/event.ts';
import type { LeaseBounds, Lock, ReleaseOrExtension } from '../../model/lock.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { Stage, WORKLOAD } from './stage.fixture.ts';

let stage: Stage;
beforeEach(() => {
  stage = new Stage();
});
afterEach(() => stage[Symbol.asyncDispose]());

const inWords = (event: HistoryEvent): string =>
  'f' in event ? `${event.type} ${event.f}` : event.type;

it('`enter` comes after the grant, `exit` after the resource has answered and before the release is sent', async () => {
  const c1 = stage.actor('c1');
  void c1.live();
  await stage.wait(22);
  expect(stage.history.map(inWords)).toEqual([
    'invoke acquire',
    'ok acquire',
    'enter',
    'invoke read',
    'ok read',
    'invoke write',
    'ok write',
    'exit',
    'invoke release',
    'ok release',
  ]);
});

describe('where the lock has the resource in its own database', () => {
  const withResource = (lock: Lock, released: ReleaseOrExtension): Lock => ({
    ...lock,
    release: async () => released,
    resource: {
      read: async () => ({ outcome: 'done', value: 'a' }),
      write: async () => ({ outcome: 'done', value: 'b' }),
    },
    [Symbol.asyncDispose]: lock[Symbol.asyncDispose],
  });

  it.each<[string, ReleaseOrExtension, object]>([
    ['stored', { outcome: 'done', answers: [] }, { type: 'ok', replaced: 'b' }],
    [
      'not stored',
      { outcome: 'refused', reason: 'rolled back', answers: [] },
      { type: 'fail', reason: 'rolled back' },
    ],
    [
      'perhaps stored',
      { outcome: 'unknown', reason: 'no answer', answers: [] },
      { type: 'info', reason: 'no answer' },
    ],
  ])('what was written is %s as the release says, after `exit`', async (_, released, line) => {
    void stage.actor('c1', { lock: withResource(stage.lock, released) }).live();
    await stage.wait(22);
    const history = stage.history;
    expect(history.map(inWords).slice(3, 8)).toEqual([
      'invoke read',
      'ok read',
      'invoke write',
      'exit',
      'invoke release',
    ]);
    expect(history[8]).toMatchObject({ f: 'write', ...line });
    expect(history[9]).toMatchObject({ f: 'release' });
  });
});

describe('where a version is compared, and nobody is kept out', () => {
  const versioned = (lock: Lock, written: 'done' | 'refused'): Lock => ({
    ...lock,
    acquire: async () => ({ outcome: 'granted', token: '3', answers: [] }),
    resource: {
      compares: true,
      read: async () => ({ outcome: 'done', value: 'a' }),
      write: async () =>
        written === 'done'
          ? { outcome: written, value: 'a' }
          : { outcome: written, reason: 'version 4', answers: [] },
    },
    [Symbol.asyncDispose]: lock[Symbol.asyncDispose],
  });

  it.each([
    ['done', ['ok write', 'ok acquire']],
    ['refused', ['fail write', 'fail acquire']],
  ] as const)(
    'nobody enters, and an attempt is from the read to the write: %s',
    async (written, outcome) => {
      void stage.actor('c1', { lock: versioned(stage.lock, written) }).live();
      await stage.wait(22);
      expect(stage.history.map(inWords).slice(0, 6)).toEqual([
        'invoke acquire',
        'invoke read',
        'ok read',
        'invoke write',
        ...outcome,
      ]);
    },
  );
});

it('nothing is written for a program that has left by itself', async () => {
  const leaves = new AbortController();
  const holder = { program: true, leaveSignal: leaves.signal, hasLeft: async () => true };
  const left: Lock = {
    ...stage.lock,
    acquire: async () => ({ outcome: 'granted', token: '1', answers: [], holder }),
    [Symbol.asyncDispose]: async () => {},
  };
  void stage.actor('c1', { lock: left }).live();
  await stage.wait(22);
  expect(stage.history.map(inWords).slice(2, 6)).toEqual([
    'enter',
    'invoke read',
    'ok read',
    'exit',
  ]);
  expect(stage.history[5]).toMatchObject({ left: true });
});

it('a program that says that its lock is lost is still inside then', async () => {
  const leaves = new AbortController();
  const holder = { program: true, leaveSignal: leaves.signal, hasLeft: async () => false };
  const losing: Lock = {
    ...stage.lock,
    acquire: async () => ({ outcome: 'granted', token: '1', answers: [], holder }),
    [Symbol.asyncDispose]: async () => {},
  };
  void stage.actor('c1', { lock: losing }).live();
  await stage.wait(12);
  leaves.abort();
  await stage.wait(1);
  expect(stage.history.map(inWords).slice(2, 7)).toEqual([
    'enter',
    'invoke read',
    'ok read',
    'inside',
    'exit',
  ]);
  expect(stage.history.slice(5, 7)).toMatchObject([
    { at: millisToNanos(12) },
    { at: millisToNanos(12), lost: true },
  ]);
});

it('a value is written once, and names what its writer had read before', async () => {
  for (const name of ['c1', 'c2']) void stage.actor(name).live();
  await stage.wait(1_000);
  const writes = stage.history.flatMap((event) =>
    event.type === 'invoke' && event.f === 'write' ? [event] : [],
  );
  expect(writes.length).toBeGreaterThan(20);
  expect(new Set(writes.map(({ value }) => value)).size).toBe(writes.length);
  expect(writes.slice(1).map(({ basis }) => basis)).toEqual(
    writes.slice(0, -1).map(({ value }) => value),
  );
});

it('who has made all attempts rests, and goes on when the faults are over, inside for no longer than others', async () => {
  const c1 = stage.actor('c1', {
    workload: { ...WORKLOAD, roles: { c1: { attempts: 2, hold: [500, 500] } } },
  });
  void c1.live();
  await stage.wait(5_000);
  expect(stage.eventsOf('enter', 'gate')).toEqual(['c1 enter', 'c1 enter', 'c1 gate']);
  c1.recover();
  await stage.wait(100);
  expect(stage.eventsOf('enter', 'gate').slice(3, 5)).toEqual(['c1 gate', 'c1 enter']);
  const times = stage.history.flatMap(({ type, at }) =>
    type === 'enter' || type === 'exit' ? [at / 1e6] : [],
  );
  expect([1, 3, 5].map((exit) => (times[exit] ?? 0) - (times[exit - 1] ?? 0))).toEqual([
    500, 500, 20,
  ]);
});

it('who is told to stop at the gate makes no further attempt', async () => {
  const c1 = stage.actor('c1');
  c1.gates.close('acquire');
  const living = c1.live();
  await stage.wait(100);
  c1.stop.abort();
  c1.gates.openAll();
  await living;
  expect(stage.history.map(inWords)).toEqual(['gate', 'gate']);
});

it('who is inside when it is told to stop leaves in order first', async () => {
  const c1 = stage.actor('c1');
  const living = c1.live();
  await stage.wait(10);
  c1.stop.abort();
  await stage.wait(15);
  await living;
  expect(stage.history.map(inWords).slice(-3)).toEqual(['exit', 'invoke release', 'ok release']);
});

describe('a holder that extends', () => {
  const refusing = (lock: Lock): Lock => ({
    ...lock,
    extend: async () => ({ outcome: 'refused', reason: 'no longer held', answers: [] }),
    [Symbol.asyncDispose]: lock[Symbol.asyncDispose],
  });
  const hold = [100, 100] as const;
  const stay = async (
    onRefusal: 'leave' | 'stay',
    lock = refusing(stage.lock),
  ): Promise<[left: number, extensions: number]> => {
    void stage
      .actor('c1', { workload: { ...WORKLOAD, hold, extend: { every: 30, onRefusal } }, lock })
      .live();
    await stage.wait(105);
    const left = stage.history.findIndex(({ type }) => type === 'exit');
    const extensions = stage.history
      .slice(0, left)
      .filter((event) => event.type === 'invoke' && event.f === 'extend');
    return [(stage.history[left]?.at ?? 0) / 1e6, extensions.length];
  };

  it('leaves at once where it is refused and told to', async () => {
    expect(await stay('leave')).toEqual([30, 1]);
  });

  it('leaves then even if the test keeps it inside', async () => {
    const workload = {
      ...WORKLOAD,
      hold: [0, 0],
      extend: { every: 30, onRefusal: 'leave' },
    } as const;
    const actor = stage.actor('c1', { workload, lock: refusing(stage.lock) });
    actor.gates.close('exit');
    void actor.live();
    await stage.wait(35);
    expect(stage.history.find(({ type }) => type === 'exit')?.at).toBe(30e6);
  });

  it('works on where it does not care', async () => {
    expect(await stay('stay')).toEqual([100, 3]);
  });

  it('has left when its work is over, also while an extension waits for its answer; the release comes after that', async () => {
    const slow: Lock = {
      ...stage.lock,
      extend: () =>
        new Promise((answer) =>
          setTimeout(() => answer({ outcome: 'unknown', reason: 'no answer', answers: [] }), 300),
        ),
      [Symbol.asyncDispose]: stage.lock[Symbol.asyncDispose],
    };
    expect(await stay('stay', slow)).toEqual([100, 1]);
    await stage.wait(300);
    const after = stage.history.slice(stage.history.findIndex(({ type }) => type === 'exit'));
    expect(after.slice(0, 3).map(inWords)).toEqual(['exit', 'info extend', 'invoke release']);
  });

  it('stays as long as it likes where it is granted', async () => {
    expect(await stay('leave', stage.lock)).toEqual([100, 3]);
  });
});

it('a lock that throws has given no answer: nobody knows what became of the attempt', async () => {
  const throwing: Lock = {
    ...stage.lock,
    acquire: async () => {
      throw new Error('out of luck');
    },
    [Symbol.asyncDispose]: async () => {},
  };
  void stage.actor('c1', { lock: throwing }).live();
  await stage.wait(1);
  expect(stage.history[1]).toMatchObject({
    type: 'info',
    f: 'acquire',
    reason: 'the lock threw: out of luck',
  });
});

it('a lease that its lock renews by itself is told when the servers surely show it, however they round', async () => {
  const { lock } = stage;
  const seconds = (at: number): number =>
    Math.floor(at / millisToNanos(1_000)) * millisToNanos(1_000);
  let end = 0;
  const look = (): { until: number; latestEnd: number } => {
    const until = stage.clock.now() + seconds(end - stage.clock.now());
    return { until, latestEnd: until + millisToNanos(1_000) };
  };
  const renewing: Lock = {
    ...lock,
    async acquire(...given) {
      const granted = await lock.acquire(...given);
      end = stage.clock.now() + millisToNanos(6_000);
      return granted.outcome === 'granted' ? { ...granted, ...look() } : granted;
    },
    currentLease: async () => look(),
  };
  void stage
    .actor('c1', { workload: { ...WORKLOAD, ttl: 6_000, hold: [20_000, 20_000] }, lock: renewing })
    .live();
  const renewals = (): readonly number[] =>
    stage.history.flatMap((event) =>
      event.type === 'ok' && event.f === 'extend' ? [event.until ?? 0] : [],
    );
  await stage.wait(5_000);
  expect(renewals()).toEqual([]);
  for (let time = 0; time < 5; time += 1) {
    end += millisToNanos(1_200);
    await stage.wait(1_500);
  }
  expect(renewals().length).toBeGreaterThan(0);
  for (const until of renewals()) expect(until).toBeLessThanOrEqual(end);
});

describe('the end of a lease that its lock may renew by itself', () => {
  const HOLD = 1_300;
  const endAtExit = async (
    lease: (now: Nanos) => LeaseBounds | undefined,
    hold = HOLD,
  ): Promise<Nanos | undefined> => {
    const observed: Lock = {
      ...stage.lock,
      acquire: async () => ({
        outcome: 'granted',
        token: '1',
        answers: [],
        latestEnd: millisToNanos(1_000),
      }),
      currentLease: async () => lease(stage.clock.now()),
      [Symbol.asyncDispose]: async () => {},
    };
    void stage
      .actor('c1', { workload: { ...WORKLOAD, hold: [hold, hold] }, lock: observed })
      .live();
    await stage.wait(hold + 1);
    const exit = stage.history.find((event) => event.type === 'exit');
    return exit?.leaseEnd;
  };

  it('is recorded at the exit if the work took longer', async () => {
    expect(
      await endAtExit((now) => ({
        until: millisToNanos(1_000),
        latestEnd: Math.max(now, millisToNanos(1_000)),
      })),
    ).toBe(millisToNanos(1_000));
  });

  it('does not move while etcd still has the key of a lease that is over', async () => {
    expect(
      await endAtExit((now) => ({
        until: Math.max(now, millisToNanos(1_000)),
        latestEnd: now + millisToNanos(1_000),
      })),
    ).toBe(millisToNanos(1_000));
    expect(stage.history.filter((event) => 'f' in event && event.f === 'extend')).toEqual([]);
  });

  it('moves with each renewal', async () => {
    expect(
      await endAtExit((now) => ({
        until: now + millisToNanos(900),
        latestEnd: now + millisToNanos(900),
      })),
    ).toBe(millisToNanos(HOLD + 900));
  });

  it('is not recorded if no server answers, or the work was short', async () => {
    expect(await endAtExit(() => undefined)).toBeUndefined();
    expect(await endAtExit((now) => ({ until: now, latestEnd: now }), 900)).toBeUndefined();
  });
});
