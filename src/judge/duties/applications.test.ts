import { describe, expect, it } from 'vitest';
import { KEY } from '../../history/history-builder.fixture.ts';
import type { FoundLock } from '../../model/stored/found-lock.ts';
import { waitedOutLease } from '../checkers/availability/left-lease.ts';
import { CREATED, DELETED, RENEWED, Talk } from './talk.fixture.ts';

const ENDLESS = { what: 'created' } as const;

/** Its work is called `report`, and its lock has another name. */
class Application extends Talk {
  constructor(lock: Partial<FoundLock> = {}, begin: object = {}) {
    super({ work: true, witness: 'work', ttl: null });
    const foundLock = { keys: [['report', KEY]], acquires: ['SET'], tenure: 'work', ...lock };
    Object.assign(this.events[0] ?? {}, {
      keys: [],
      session: 1_000,
      unseen: true,
      application: { interval: 100 },
      foundLock,
      ...begin,
    });
  }

  work(instance: string, during: (talk: this) => unknown = (talk) => talk.wait(200)): this {
    const hold = { op: this.events.length, key: 'report' };
    during(this.line(`${instance}/1`, { type: 'enter', ...hold }));
    return this.line(`${instance}/1`, { type: 'exit', ...hold });
  }

  job(instance: string): this {
    return this.send(instance, 'SET', 'OK', CREATED)
      .work(instance)
      .send(instance, 'DEL', '1', DELETED)
      .wait(200);
  }

  repeat(times: number, happen: (talk: this) => unknown): this {
    for (let time = 0; time < times; time += 1) happen(this);
    return this;
  }

  poll(times: number, pause = 500): this {
    return this.repeat(times, (talk) => talk.wait(pause).send('c2', 'SET', 'nil'));
  }

  expire(): this {
    return this.wait(800).change({ what: 'expired' });
  }
}

describe('entering without a grant', () => {
  it('is a breach after an error', () => {
    expect(new Application().job('c1').send('c1', 'SET', 'LOADING').work('c1').breaches).toEqual([
      'grant:no-grant',
    ]);
  });

  it('is none for further work under a lease that has run out, while another thread is refused', () => {
    const talk = new Application().job('c1').send('c1', 'SET', 'OK', CREATED).work('c1').expire();
    talk
      .send('c2', 'SET', 'OK', CREATED)
      .work('c2', () => talk.send('c1', 'SET', 'nil').work('c1'));
    expect(talk.send('c1', 'DEL', '0').breaches).toEqual([]);
  });

  it('is none if a sender took the lock for the worker', () => {
    expect(
      new Application()
        .job('c1')
        .send('c2', 'SET', 'OK', CREATED)
        .send('c1', 'SET', 'nil')
        .work('c1').breaches,
    ).toEqual([]);
  });

  it('is not judged in a queue', () => {
    expect(
      new Application({ isQueue: true }).job('c1').send('c1', 'SET', 'LOADING').work('c1').breaches,
    ).toEqual([]);
  });
});

describe('a key that stays after the work', () => {
  it('is a breach without an expiry, however seldom the rival asks', () => {
    expect(
      new Application().job('c1').send('c1', 'SET', 'OK', ENDLESS).poll(4, 3_000).breaches,
    ).toEqual(['residue:no-expiry']);
  });

  it('is none if its holder releases it after other work', () => {
    const talk = new Application().job('c1').send('c1', 'SET', 'OK', ENDLESS).work('c1').poll(30);
    expect(talk.send('c1', 'DEL', '1', DELETED).breaches).toEqual([]);
  });

  it.each([
    ['work', ['residue:never-released']],
    ['period', []],
  ] as const)('and expires unreleased, with the tenure %s, gives %j', (tenure, breaches) => {
    const talk = new Application({ tenure })
      .job('c1')
      .send('c1', 'SET', 'OK', CREATED)
      .work('c1')
      .expire();
    expect(talk.wait(6_000).breaches).toEqual(breaches);
  });

  it.each([
    [1, []],
    [2, ['residue:still-held']],
  ])('after %i refused releases gives %j', (times, breaches) => {
    const job = (talk: Application) =>
      talk
        .send('c1', 'SET', 'OK', CREATED)
        .work('c1')
        .send('c1', 'EVAL', '0', undefined, { unlocks: true })
        .expire();
    expect(new Application({ tenure: 'period' }).repeat(times, job).breaches).toEqual(breaches);
  });

  it('is a breach if it is renewed after a failed release, while its instance asks again', () => {
    const talk = new Application()
      .job('c1')
      .send('c1', 'SET', 'OK', CREATED)
      .work('c1')
      .send('c1', 'DEL', 'LOADING');
    talk.repeat(6, () =>
      talk.wait(150).send('c1', 'SET', 'nil').wait(150).send('c1', 'PEXPIRE', '1', RENEWED),
    );
    expect(talk.breaches).toEqual(['residue:still-renewed']);
  });
});

describe('a leader', () => {
  const elected = () =>
    new Application({ tenure: 'term' }, { contract: { leader: true } })
      .send('c1', 'SET', 'OK', CREATED)
      .work('c1');
  const renew = (talk: Application) => talk.wait(300).send('c1', 'PEXPIRE', '1', RENEWED);

  it('may renew its lock between its jobs', () => {
    expect(
      elected()
        .repeat(30, (talk) => renew(talk).poll(1, 10))
        .work('c1').breaches,
    ).toEqual([]);
  });

  it.each([
    [2, []],
    [30, ['continuity:ignored-refusal']],
  ])('that does %i jobs after a refused renewal gives %j', (jobs, breaches) => {
    const talk = renew(elected()).wait(200).expire().send('c1', 'PEXPIRE', '0');
    expect(talk.repeat(jobs, () => talk.work('c1')).breaches).toEqual(breaches);
  });
});

it.each([
  ['result', 'HSET', []],
  ['lock', 'SET', ['release:foreign-delete']],
])(
  "a rival that deletes the field %s of the lock's hash, written by %s, gives %j",
  (entry, shape, breaches) => {
    const talk = new Application({ isField: true }).send('c1', shape, '1', { ...ENDLESS, entry });
    if (entry !== 'lock') {
      talk
        .send('c1', 'SET', '1', { ...ENDLESS, entry: 'lock' })
        .send('c1', shape, '1', { ...ENDLESS, entry });
    }
    expect(
      talk.work('c1', () => talk.send('c2', 'HDEL', '1', { ...DELETED, entry }).wait(100)).breaches,
    ).toEqual(breaches);
  },
);

describe("a write over a rival's record of a period", () => {
  const RESULT = { what: 'overwritten', ttl: 5_000 } as const;
  const afterWork = () =>
    new Application({ tenure: 'period' }).send('c1', 'SET', 'OK', CREATED).work('c1');
  const overwriting = (talk: Application) =>
    talk
      .expire()
      .send('c2', 'SET', 'OK', CREATED)
      .work('c2', () => talk.wait(50).send('c1', 'SETEX', 'OK', RESULT).wait(100)).breaches;

  it('is no breach if it stores the result of the last work', () => {
    expect(overwriting(afterWork())).toEqual([]);
  });

  it('is a breach once that result is stored', () => {
    expect(overwriting(afterWork().send('c1', 'SETEX', 'OK', { ...RESULT, ttl: 800 }))).toEqual([
      'release:foreign-overwrite',
    ]);
  });
});

describe('after SIGTERM', () => {
  const DROPPED = ['continuity:dropped-at-shutdown'];

  it.each<[string, object, (talk: Application) => unknown, string[]]>([
    [
      'a release during the work',
      {},
      (talk) => talk.send('c1', 'DEL', '1', DELETED).wait(1_000),
      DROPPED,
    ],
    [
      'a release just before its end',
      {},
      (talk) => talk.send('c1', 'DEL', '1', DELETED).wait(300),
      [],
    ],
    [
      'the expiry of a lease that is renewed otherwise',
      { renewed: true },
      (talk) => talk.expire().wait(1_000),
      DROPPED,
    ],
    ['the expiry of a lease that is never renewed', {}, (talk) => talk.expire().wait(1_000), []],
  ])('%s is judged', (_, begin, shutDown, breaches) => {
    const talk = new Application({}, begin).job('c1').send('c1', 'SET', 'OK', CREATED);
    expect(
      talk.work('c1', () => talk.wait(50).during('c1', shutDown, 'terminate-contender')).breaches,
    ).toEqual(breaches);
  });
});

it.each([
  [30, []],
  [65, ['residue:kept-after-failure']],
])('a lock that is renewed for %i s after failed work gives %j', (seconds, breaches) => {
  const hold = { op: 99, key: 'report' };
  const talk = new Application()
    .job('c1')
    .send('c1', 'SET', 'OK', CREATED)
    .line('c1/1', { type: 'enter', ...hold });
  talk.wait(50).line('c1/1', { type: 'exit', ...hold, rejected: 'failed' });
  expect(
    talk.repeat(2 * seconds, () => talk.wait(500).send('c1', 'PEXPIRE', '1', RENEWED)).breaches,
  ).toEqual(breaches);
  expect(waitedOutLease(talk.run)).toBeUndefined();
});

it('counts a grant whose key was deleted by the late release of a job that had lost its own', () => {
  const talk = new Application().job('c1').send('c1', 'SET', 'OK', CREATED);
  talk.work('c1', () => talk.expire());
  talk.send('c1', 'SET', 'OK', CREATED).send('c1', 'DEL', '1', DELETED).wait(300);
  expect(talk.send('c1', 'SET', 'LOADING').work('c1').breaches).toEqual([]);
});
