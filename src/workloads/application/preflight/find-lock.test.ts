import { describe, expect, it } from 'vitest';
import { CREATED, DELETED, Talk } from '../../../judge/duties/talk.fixture.ts';
import { findLock } from './find-lock.ts';

class Instances extends Talk {
  create(instance: string, key: string, shape = 'SET NX'): this {
    return this.send(instance, shape, 'OK', { ...CREATED, key });
  }

  work(instance: string, key = 'report'): this {
    const hold = { op: this.events.length, key };
    return this.line(`${instance}/1`, { type: 'enter', ...hold })
      .wait(200)
      .line(`${instance}/1`, { type: 'exit', ...hold });
  }

  remove(instance: string, key: string): this {
    return this.send(instance, 'DEL', '1', { ...DELETED, key }).wait(100);
  }
}

const lockOf = (
  turn: (talk: Instances, instance: string, round: number) => unknown,
  instances = ['c1', 'c2', 'c1', 'c2'],
) => {
  const talk = new Instances({ work: true });
  for (const [round, instance] of instances.entries()) turn(talk, instance, round);
  // These records have no experiment, so only the choice among the keys is tested.
  return findLock(talk.run, { isAlone: true });
};
const job = (talk: Instances, instance: string, key: string, work?: string) =>
  talk.create(instance, key).work(instance, work).remove(instance, key);

it('finds a key that is not named after the work, beside a status that is', () => {
  const seen = lockOf((talk, instance) =>
    job(talk.create(instance, 'status:report', 'SET'), instance, 'mutex').remove(
      instance,
      'status:report',
    ),
  );
  expect(seen).toMatchObject({
    lock: { keys: [['report', 'mutex']], acquires: ['SET NX'], tenure: 'work' },
    lease: 1_000,
  });
});

it('finds a lock that a rival has once overwritten before the work began', () => {
  const race = (talk: Instances) =>
    talk
      .create('c1', 'mutex')
      .send('c2', 'SET', 'OK', { ...CREATED, what: 'overwritten', key: 'mutex' })
      .wait(20)
      .work('c1')
      .remove('c2', 'mutex');
  const seen = lockOf((talk, instance, round) =>
    round === 2 ? race(talk) : job(talk, instance, 'mutex'),
  );
  expect(seen?.name).toBe('mutex');
});

it.each([
  ['one work', 'wwwww', 'brief'],
  ['many jobs', 'xyzww', undefined],
])(
  'takes a key that ends early for the lock of %s only if it explains an overlap of most',
  (_, jobs, name) => {
    const turn = (talk: Instances, instance: string, op: number) => {
      const hold = { op, key: `job-${jobs[op]}` };
      talk
        .create(instance, 'brief')
        .line(`${instance}/1`, { type: 'enter', ...hold })
        .wait(10)
        .remove(instance, 'brief')
        .wait(200);
      if (op < 3) talk.line(`${instance}/1`, { type: 'exit', ...hold });
    };
    expect(lockOf(turn, ['c1', 'c2', 'c1', 'c2', 'c1'])?.name).toBe(name);
  },
);

it('needs two holds', () => {
  expect(lockOf((talk, instance) => job(talk, instance, 'mutex'), ['c1'])).toBeUndefined();
});

it("takes no instance's own key for the lock", () => {
  expect(lockOf((talk, instance) => job(talk, instance, `worker:${instance}`))).toBeUndefined();
});

it('finds none if one instance works under the key of another', () => {
  expect(
    lockOf((talk, instance, round) =>
      talk
        .create(round < 3 ? instance : 'c1', 'once')
        .work(instance)
        .remove(instance, 'once'),
    ),
  ).toBeUndefined();
});

it('finds the pattern of a queue whose keys are numbered', () => {
  const seen = lockOf((talk, instance, round) =>
    job(talk, instance, `jobs:${round}:lock`, `invoice-${'wxyz'[round]}`),
  );
  expect(seen?.lock).toMatchObject({ keys: [], pattern: 'jobs:*:lock', isQueue: true });
});

it('tells a term from a period', () => {
  const leader = lockOf(
    (talk, instance, round) =>
      (round === 0 ? talk.create(instance, 'leader') : talk).work(instance),
    ['c1', 'c1', 'c1'],
  );
  const period = lockOf((talk, instance) =>
    talk.create(instance, 'done').work(instance).wait(800).change({ what: 'expired', key: 'done' }),
  );
  expect([leader?.lock.tenure, period?.lock.tenure]).toEqual(['term', 'period']);
});

it.each([[['c1-0']], [['c1-0', 'c1-1']]])(
  "derives the keys of other instances from one instance's work on %s",
  (orders) => {
    const talk = new Instances({ work: true });
    for (const order of orders) job(talk, 'c1', `lock:${order}`, order);
    expect(findLock(talk.run, { isAlone: true, trustsNames: true })?.lock).toMatchObject({
      pattern: 'lock:*',
      tenure: 'work',
    });
  },
);

it('takes no signal for the lock, which a holder sets and a rival consumes at once', () => {
  const signal = (talk: Instances, instance: string, round: number) => {
    const hold = { op: round, key: `invoice-${round}` };
    talk.create(instance, 'marker').line(`${instance}/1`, { type: 'enter', ...hold });
    talk
      .remove(instance === 'c1' ? 'c2' : 'c1', 'marker')
      .line(`${instance}/1`, { type: 'exit', ...hold });
  };
  expect(lockOf(signal)).toBeUndefined();
});

it("takes no queue's timer for the lock of one instance", () => {
  const talk = new Instances({ work: true });
  for (const order of ['a', 'b']) {
    talk
      .create('c1', 'check')
      .work('c1', order)
      .change({ what: 'expired', key: 'check' })
      .wait(100);
  }
  expect(findLock(talk.run, { isAlone: true, trustsNames: true })).toBeUndefined();
});

it.each<[string, (talk: Instances, instance: string) => Instances]>([
  ['a second call', (talk, instance) => talk.work(instance)],
  ['slow work after its call', (talk) => talk.wait(2_500)],
])('expects a release after %s', (_, more) => {
  expect(
    lockOf((talk, instance) =>
      more(talk.create(instance, 'mutex').work(instance), instance).remove(instance, 'mutex'),
    )?.lock.tenure,
  ).toBe('work');
});

it('prefers the lock to a marker that is set under it, and is named after the work', () => {
  const talk = new Instances({ work: true });
  for (const order of ['o-1', 'o-2']) {
    talk
      .create('c1', 'mutex')
      .create('c1', `seen:${order}`)
      .work('c1', order)
      .remove('c1', 'mutex');
  }
  expect(findLock(talk.run, { isAlone: true, trustsNames: true })?.name).toBe('mutex');
});

it("takes no finished job's record for the lock of later jobs", () => {
  const record = (talk: Instances, instance: string, round: number) => {
    const key = `job:mail-${round}-eu`;
    talk
      .send(instance, 'SET NX', 'OK', { what: 'created', key })
      .work(instance, `mail-${round}-eu`)
      .wait(5);
    talk.send(instance, 'EXPIRE', '1', { what: 'renewed', ttl: 600_000, key }).wait(400);
  };
  expect(lockOf(record, Array(6).fill('c1'))).toBeUndefined();
});

it("takes no job's record for its lock", () => {
  const record = (talk: Instances, instance: string, round: number) => {
    const key = `job:${round}`;
    talk
      .send(instance, 'SET NX', 'OK', { what: 'created', key })
      .work(instance, `${round}`)
      .wait(5);
    talk.send(instance, 'SETEX', 'OK', { what: 'overwritten', ttl: 600_000, key });
  };
  expect(lockOf(record)).toBeUndefined();
});

describe('with two instances', () => {
  class Experiment extends Instances {
    /** The instance begins the work, and is killed. */
    killAt(instance: string, key: string): this {
      this.line(`${instance}/1`, { type: 'enter', op: this.events.length, key }).wait(50);
      return this.line('conductor', {
        type: 'death',
        contender: instance,
        of: 1,
        code: null,
        signal: 'SIGKILL',
      }).wait(900);
    }

    /** A query about the key that changes nothing. */
    askFor(instance: string, key: string, shape = 'SET NX'): this {
      return this.send(instance, shape, 'nil', undefined, { text: `${shape} ${key}` });
    }
  }
  const found = (play: (talk: Experiment) => unknown) => {
    const talk = new Experiment({ work: true });
    play(talk);
    return findLock(talk.run);
  };

  it('takes no key of a clean-up task for the lock, under which the last instance goes on', () => {
    const seen = found((talk) =>
      talk.killAt('c2', 'a').create('c1', 'cleanup').work('c1', 'b').work('c1', 'c'),
    );
    expect(seen).toBeUndefined();
  });

  it('takes no key for the lock that nobody had to wait for', () => {
    expect(found((talk) => job(job(talk, 'c1', 'mutex'), 'c2', 'mutex'))).toBeUndefined();
  });

  it.each(['SET NX', 'EXISTS'])(
    'finds a key that a rival asked for with %s, and awaited',
    (shape) => {
      const seen = found((talk) => {
        talk.create('c1', 'mutex').askFor('c2', 'mutex', shape).work('c1').remove('c1', 'mutex');
        job(talk, 'c2', 'mutex');
      });
      expect(seen).toMatchObject({ name: 'mutex', guardsWork: true });
    },
  );

  it('finds a key of a dead holder that keeps the rival out for ever', () => {
    const seen = found((talk) => {
      job(talk, 'c1', 'mutex');
      talk.create('c1', 'mutex').killAt('c1', 'report').askFor('c2', 'mutex');
    });
    expect(seen?.name).toBe('mutex');
  });

  it.each([
    ['has expired', 'job:*'],
    ['is written over', undefined],
  ])("names the key of a dead worker's job only if the job waited: the key %s", (end, name) => {
    const seen = found((talk) => {
      job(talk, 'c2', 'job:1', 'a');
      talk.create('c1', 'job:2', 'script 3f').killAt('c1', 'b');
      if (end === 'has expired') {
        talk.change({ what: 'expired', key: 'job:2' }).create('c2', 'job:2', 'script 3f');
      } else {
        talk.askFor('c2', 'job:2', 'GET');
        talk.send('c2', 'script 3f', 'OK', { ...CREATED, what: 'overwritten', key: 'job:2' });
      }
      talk.work('c2', 'b').remove('c2', 'job:2');
    });
    expect(seen?.name).toBe(name);
  });

  it.each([
    ['SET NX', 'mutex'],
    ['GET', undefined],
  ])("judges a dead holder's key under which a rival entered after its %s", (shape, name) => {
    const seen = found((talk) => {
      talk.create('c1', 'mutex').askFor('c2', 'mutex').work('c1').remove('c1', 'mutex');
      job(talk, 'c2', 'mutex');
      talk.create('c1', 'mutex').killAt('c1', 'report').askFor('c2', 'mutex', shape).work('c2');
    });
    expect(seen?.name).toBe(name);
  });

  it('keeps a key that is released too early, without saying that it guards the work', () => {
    const seen = found((talk) => {
      for (const [op, instance] of ['c1', 'c2'].entries()) {
        talk.create(instance, 'mutex').line(`${instance}/1`, { type: 'enter', op, key: 'report' });
        talk.wait(10).remove(instance, 'mutex');
      }
      for (const [op, instance] of ['c1', 'c2'].entries()) {
        talk.line(`${instance}/1`, { type: 'exit', op, key: 'report' });
      }
    });
    expect(seen).toMatchObject({ name: 'mutex', guardsWork: false });
  });
});
