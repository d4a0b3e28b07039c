import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { type FailoverRun, harmsIn } from './failover-harms.ts';
import { BOTH, FailoverHistory, SERVICE, WORKER } from './failover-history.fixture.ts';

type Act = (history: FailoverHistory, instance: string) => void;

const serves =
  (node: string, status = 201, command = {}): Act =>
  (history, instance) =>
    history.request(instance, status, () => history.command(instance, node, command));
const answers =
  (status: number): Act =>
  (history, instance) =>
    history.request(instance, status);
const takesJob =
  (node: string): Act =>
  (history, instance) => {
    history.command(instance, node, { shape: 'LPOP' });
    history.hold(instance);
  };
const all =
  (...acts: Act[]): Act =>
  (history, instance) => {
    for (const act of acts) act(history, instance);
  };
const sends =
  (node: string, command = {}): Act =>
  (history, instance) =>
    history.command(instance, node, command);
const alsoEnqueues =
  (node: string): Act =>
  (history, instance) =>
    history.request(instance, 201, () => {
      history.command(instance, node);
      history.command(instance, node, { shape: 'LPUSH', client: 'queue' });
    });
const NOTHING = all();

const play = (history: FailoverHistory, seconds: number, act: Act, instances = BOTH) => {
  history.during(seconds, (instance) => act(history, instance), instances);
  return history;
};

const failedOver = (
  fault: 'kill' | 'pause' | 'planned-failover',
  calm = serves('old'),
  subject = SERVICE,
) => {
  const history = play(new FailoverHistory(subject), 3, calm);
  history.failOver(fault);
  return history;
};

/** Both instances act like this for the whole wait. With `successor`, c1 is then restarted. */
const overdue = (history: FailoverHistory, act: Act, successor?: Act) => {
  history.step('experiment');
  play(history, 90, act).step('overdue');
  if (successor) history.restart('c1');
  return play(history, 12, successor ?? NOTHING, ['c1']).judge();
};

/** The outcome if the run ends after 10 s of this. */
const soon = async (history: FailoverHistory, act: Act, instances = BOTH) =>
  (await play(history, 10, act, instances).judge({ isCutShort: true })).recovery;

describe('an instance that works again', () => {
  it.each([
    [1, undefined],
    [70, true],
  ])('after %i s passes, with its time and its failed requests', async (seconds, isSlow) => {
    const history = play(failedOver('kill'), seconds, answers(500));
    const { exitCode, recovery } = await play(history, 3, serves('new')).judge();
    expect([exitCode, recovery?.outcome, recovery?.isSlow]).toEqual([0, 'recovered', isSlow]);
    expect(Math.floor(Number(recovery?.instances[0]?.afterMillis) / 1_000)).toBe(seconds);
    expect(recovery?.text).toContain(`${4 * seconds} requests failed`);
  });

  it('after a crash is named with its last error', async () => {
    const history = failedOver('kill');
    history.write('conductor', { type: 'printed', instance: 'c2', text: 'Error: gone' });
    history.write('c2', { type: 'rerun', code: 1 });
    expect((await soon(history, serves('new')))?.text).toContain('c2 crashed with "Error: gone"');
  });

  it.each([
    [
      'refuses as it did before',
      serves('old', 409, { reply: 'nil' }),
      serves('new', 409, { reply: 'nil' }),
    ],
    ['follows each MOVED', serves('old'), all(sends('old', { reply: 'MOVED' }), serves('new'))],
    [
      'gets an error of its own script',
      serves('old'),
      all(sends('new', { reply: 'ERR' }), serves('new')),
    ],
    ['only reads from the demoted primary', serves('old'), serves('old')],
  ])('passes if it %s', async (_, before, later) => {
    expect((await soon(failedOver('planned-failover', before), later))?.outcome).toBe('recovered');
  });

  it('passes if it has sold out, and the test plays no control', async () => {
    const history = new FailoverHistory(SERVICE, { unwatched: ['outcome'] });
    play(history, 3, alsoEnqueues('old')).failOver('planned-failover');
    expect((await soon(history, serves('new', 409)))?.outcome).toBe('recovered');
  });
});

describe('no check mark is given', () => {
  const withWorker = all(serves('old'), sends('old', { shape: 'BLPOP', listens: true }));

  it.each([
    ['a usual refusal hides the lost Redis', serves('old', 409), answers(409)],
    [
      'a new refusal comes from a blocked lock',
      serves('old'),
      serves('new', 409, { shape: 'SET NX', reply: 'nil' }),
    ],
    ['every other request fails', serves('old'), all(serves('new'), answers(500))],
    ['only another shard is reached', serves('old'), serves('other')],
    ['it swallows the errors of a second client', alsoEnqueues('old'), serves('new')],
    ['the worker inside a service stays away', withWorker, serves('new')],
  ])('if %s', async (_, before, later) => {
    expect((await soon(failedOver('kill', before), later))?.outcome).toBe('open');
  });

  it('if the request was refused from just before the fault on, and no connection is blamed', async () => {
    const history = play(new FailoverHistory(SERVICE), 6, alsoEnqueues('old'));
    play(history, 0.3, answers(400)).failOver('kill');
    expect((await soon(history, answers(400)))?.text).toMatch(
      /^the service began to refuse ".+" with 400 .+ before the fault, .+ can be repeated$/,
    );
  });

  it('if the request is refused later, as it is without a fault', async () => {
    const history = play(failedOver('kill', alsoEnqueues('old')), 1, answers(400));
    history.step('control', [], {
      control: { request: 'POST /orders', reply: '400', result: 'same' },
    });
    expect((await soon(history, answers(400)))?.text).toMatch(
      /^the service began to refuse ".+" with 400, as it does .+ can be repeated$/,
    );
  });

  it('if only one instance works', async () => {
    const recovery = await soon(failedOver('kill'), serves('new'), ['c1']);
    expect(recovery?.text).toMatch(/^c2 had not recovered after 10 s/);
  });

  it('for jobs that were fetched before the fault', async () => {
    const history = failedOver('pause', takesJob('old'), WORKER);
    expect((await soon(history, (_, instance) => history.hold(instance)))?.outcome).toBe('open');
  });
});

it.each([
  ['kill', false, 'open'],
  ['pause', false, 'open'],
  ['planned-failover', false, 'recovered'],
  ['kill', true, 'recovered'],
] as const)(
  'a quiet subscription after %s (renewed: %s) is %s',
  async (fault, isRenewed, outcome) => {
    const history = new FailoverHistory(SERVICE);
    const subscription = { shape: 'SUBSCRIBE', listens: true, client: 'subscriber' } as const;
    history.command('c1', 'old', subscription);
    play(history, 3, serves('old')).failOver(fault);
    if (isRenewed) history.command('c1', 'new', subscription);
    expect((await soon(history, serves('new')))?.outcome).toBe(outcome);
  },
);

describe('a service that answers from its own cache', () => {
  const failedOverWithCache = () => {
    const history = play(new FailoverHistory(SERVICE), 2, serves('old'));
    play(history, 3, answers(201)).failOver('kill');
    return history;
  };

  it('is not slow for asking Redis late', async () => {
    const history = play(failedOverWithCache(), 30, answers(201));
    expect((await soon(history, serves('new')))?.instances[0]?.afterMillis).toBeLessThan(1_000);
  });

  it('is not blamed if it never asks', async () => {
    expect((await overdue(failedOverWithCache(), answers(201))).recovery?.outcome).toBe('open');
  });
});

describe('an instance that does not work again', () => {
  it.each([
    ['planned-failover', 'READONLY', 'no-readonly-reconnect', 'READONLY on its old connection'],
    ['pause', null, 'no-reply-timeout', 'waits for a reply from the frozen old'],
  ] as const)('after %s lacks a precaution', async (fault, reply, precaution, words) => {
    expect(await overdue(failedOver(fault), serves('old', 500, { reply }))).toMatchObject({
      exitCode: 2,
      precaution,
      recovery: { outcome: 'unprepared', text: expect.stringContaining(words) },
    });
  });

  it.each([
    ['keeps getting NOSCRIPT', serves('new', 500, { reply: 'NOSCRIPT' }), undefined],
    ['sends no command to the new primary', answers(500), serves('new')],
    ['sends no command', answers(201), serves('new')],
  ])('has a bug if it %s', async (words, act, successor) => {
    expect(await overdue(failedOver('kill'), act, successor)).toMatchObject({
      exitCode: 2,
      mistakes: ['liveness:hung-instance'],
      recovery: { outcome: 'stuck', text: expect.stringContaining(words) },
    });
  });

  it.each([
    ['a fresh instance fails too', answers(500), answers(500)],
    ['a lock may have ended just before its restart', serves('new', 500), serves('new')],
  ])('is not blamed if %s', async (_, act, successor) => {
    const { exitCode, recovery } = await overdue(failedOver('kill'), act, successor);
    expect([exitCode, recovery?.outcome]).toEqual([3, 'open']);
  });

  it.each([
    [6, 'open'],
    [16, 'stuck'],
  ])('after six jobs, with a successor that does %i, is %s', async (jobCount, outcome) => {
    let jobsLeft = jobCount;
    const successor: Act = (history, instance) => {
      jobsLeft -= 1;
      if (jobsLeft >= 0) takesJob('new')(history, instance);
      history.seconds += jobCount === 6 ? 0.6 : 0;
    };
    const history = failedOver('kill', takesJob('old'), WORKER);
    expect((await overdue(history, NOTHING, successor)).recovery?.outcome).toBe(outcome);
  });

  it('is not blamed for a rate limit that its successor has not had the time to reach', async () => {
    const history = play(failedOver('kill'), 10, answers(500));
    expect((await overdue(history, answers(429), serves('new'))).recovery?.outcome).toBe('open');
  });

  it('has a bug if its new subscription was refused, and a restart cures it', async () => {
    const history = failedOver('kill', takesJob('old'), WORKER);
    history.command('c1', 'other', { shape: 'SSUBSCRIBE', listens: true, reply: 'MOVED' });
    expect((await overdue(history, sends('new'), takesJob('new'))).recovery).toMatchObject({
      outcome: 'stuck',
      text: expect.stringContaining('got MOVED when it subscribed on other'),
    });
  });

  it('is not blamed if the proxy has stopped recording', async () => {
    const history = failedOver('kill');
    history.write('tap', { type: 'tap-full' });
    expect((await overdue(history, answers(500), serves('new'))).recovery?.outcome).toBe('open');
  });
});

describe('a server without a replica', () => {
  const ANEW = { client: 'new connection' };
  const interrupted = (failover: 'closed' | 'silent', calm = serves('old'), subject = SERVICE) => {
    const history = play(
      new FailoverHistory({ ...subject, failover, topology: 'other', nodes: ['old'] }),
      3,
      calm,
    );
    history.interrupt(failover === 'closed' ? 'close-connections' : 'silence-connections');
    return history;
  };

  it.each(['closed', 'silent'] as const)(
    'passes a service that replaces a %s connection',
    async (id) => {
      expect((await soon(interrupted(id), serves('old', 201, ANEW)))?.outcome).toBe('recovered');
    },
  );

  it('says that a pool has left a connection hanging', async () => {
    const history = play(interrupted('silent'), 1, serves('old', 504, { reply: null }));
    const recovery = await soon(history, serves('old', 201, ANEW));
    expect(recovery?.text).toMatch(/^works again.*2 old connections still waited for a reply/);
  });

  it('expects the SQL writes of a job to come back with it', async () => {
    const traits = { use: 'write', verb: 'INSERT', reads: [], writes: ['orders'] };
    const wholeJob = all(takesJob('old'), sends('old', { shape: 'INSERT orders', traits }));
    const outcomeWith = async (act: Act) =>
      (await soon(interrupted('closed', wholeJob, WORKER), act))?.outcome;
    expect(await outcomeWith(takesJob('old'))).toBe('open');
    expect(await outcomeWith(wholeJob)).toBe('recovered');
  });

  it('does not pass a worker that goes on without the server', async () => {
    const history = interrupted('closed', takesJob('old'), WORKER);
    expect((await soon(history, (_, instance) => history.hold(instance)))?.outcome).toBe('open');
  });

  it('finds a bug if a closed connection is never replaced', async () => {
    const { recovery } = await overdue(
      interrupted('closed'),
      answers(500),
      serves('old', 201, ANEW),
    );
    expect(recovery?.outcome).toBe('stuck');
    expect(recovery?.text).toContain('sends no command to old on a new connection');
  });

  it('finds a missing precaution if a silent connection is never given up', async () => {
    const { recovery, precaution } = await overdue(
      interrupted('silent'),
      serves('old', 504, { reply: null }),
    );
    expect(precaution).toBe('no-reply-timeout');
    expect(recovery?.text).toContain('waits for a reply on a silent connection');
  });

  it.each([
    [NOTHING, 'open'],
    [sends('old', { shape: 'LISTEN', listens: true, ...ANEW }), 'recovered'],
  ])('expects a LISTEN to be repeated (%#)', async (listensAgain, outcome) => {
    const listens = sends('old', { shape: 'LISTEN', listens: true, reply: 'nil' });
    const history = interrupted('silent', all(listens, serves('old')));
    expect((await soon(history, all(listensAgain, serves('old', 201, ANEW))))?.outcome).toBe(
      outcome,
    );
  });

  it('passes a leader whose session needs only heartbeats', async () => {
    const leader: Partial<typeof WORKER> = {
      witness: 'log',
      application: { interval: 500, leads: true },
    };
    const history = new FailoverHistory({ ...leader, failover: 'closed', nodes: ['old'] });
    history.write('c1/1', { type: 'enter', op: 1, key: 'leader' });
    history.interrupt('close-connections');
    const recovery = await soon(history, sends('old', { shape: 'ping', topic: 'heartbeat' }));
    expect(recovery?.instances.map(({ afterMillis }) => afterMillis !== undefined)).toEqual([
      true,
      false,
    ]);
  });
});

it('does not wait for the commands that have ended the start of an instance', async () => {
  const history = play(new FailoverHistory(SERVICE), 2, sends('old', { shape: 'DEL' }));
  play(history, 5, serves('old')).failOver('kill');
  expect((await soon(history, serves('new')))?.outcome).toBe('recovered');
});

it('does not name an error from after the restart as the cause of a crash', async () => {
  const history = failedOver('kill');
  history.write('c1', { type: 'rerun', code: 1 });
  for (const text of ['terminated', 'refused']) {
    history.write('conductor', { type: 'printed', instance: 'c1', text });
    play(history, 1, answers(500));
  }
  expect((await soon(history, serves('new')))?.text).toContain('c1 crashed with "terminated"');
});

it("treats PostgreSQL's read-only error like READONLY", async () => {
  const reply = '25006 read_only_sql_transaction';
  const { recovery, precaution } = await overdue(
    failedOver('planned-failover'),
    serves('old', 500, { reply }),
  );
  expect(precaution).toBe('no-readonly-reconnect');
  expect(recovery?.text).toContain(`keeps getting ${reply} on its old connection`);
});

it.each([
  ['BEGIN READ WRITE', 'no-readonly-reconnect'],
  ['SELECT', undefined],
])('takes 0A000 after %s for %s', async (shape, expected) => {
  const reply = '0A000 feature_not_supported';
  const history = failedOver('planned-failover');
  const { precaution } = await overdue(history, serves('old', 500, { shape, reply }));
  expect(precaution).toBe(expected);
});

describe('a limit of 10 s', () => {
  const LIMIT = { recoverWithin: 10_000 };
  const demoted = () => failedOver('planned-failover', serves('old'), { ...SERVICE, ...LIMIT });
  const readOnly = serves('old', 500, { reply: 'READONLY' });

  it.each([
    [9, 0, 'recovered', 'works again after 9'],
    [12, 2, 'late', 'keeps getting READONLY'],
  ])('gives a recovery after %i s the exit code %i', async (seconds, code, outcome, words) => {
    const { exitCode, recovery } = await play(
      play(demoted(), seconds, readOnly),
      3,
      serves('new'),
    ).judge();
    expect([exitCode, recovery?.outcome]).toEqual([code, outcome]);
    expect(recovery?.text).toContain(words);
  });

  const harmsOf = (result: Pick<RunResult, 'recovery'>) =>
    harmsIn(result as FailoverRun).map(({ harm }) => harm);

  it('calls an instance too slow that comes back long after the limit', async () => {
    const result = await play(play(demoted(), 60, readOnly), 3, serves('new')).judge();
    expect(harmsOf(result)).toEqual(['too-slow']);
  });

  it('calls an instance stuck that never comes back, as it does without a limit', async () => {
    const history = play(demoted(), 90, readOnly);
    history.step('overdue');
    const result = await history.judge();
    expect([result.recovery?.outcome, harmsOf(result)]).toEqual(['unprepared', ['outage']]);
  });

  it('sees an outage even if a fresh instance does not work either', async () => {
    const history = play(
      failedOver('kill', serves('old'), { ...SERVICE, ...LIMIT }),
      90,
      answers(500),
    );
    history.step('overdue');
    history.restart('c1');
    const result = await play(history, 20, answers(500)).judge();
    expect(harmsOf(result)).toEqual(['outage']);
    expect(result.recovery?.text).toMatch(/miss the limit of 10.*stopped waiting after 9\d s/);
  });

  it('gives no answer if the test itself has stood still', async () => {
    const history = demoted();
    const from = Math.round(history.seconds * 1e9);
    play(history, 15, NOTHING).write('conductor', { type: 'gap', from, to: from + 15e9, cpu: 0 });
    const { exitCode, recovery } = await play(history, 3, serves('new')).judge();
    expect(exitCode).toBe(3);
    expect(recovery?.text).toContain('the test itself stood still for 15');
  });

  it('does not charge an instance for the time in which it got no request', async () => {
    const history = play(play(demoted(), 9, readOnly), 3, NOTHING);
    expect((await soon(history, serves('new')))?.outcome).toBe('recovered');
  });

  it('is missed by a request that is sent after it and fails, however slow the others were', async () => {
    const history = play(play(demoted(), 4, NOTHING), 6.5, answers(503));
    const recovery = await soon(history, serves('new'));
    expect(recovery?.outcome).toBe('late');
    expect(recovery?.text).toContain(
      'ended "POST /orders" with 503, although that was sent after 10',
    );
  });

  it('allows for the usual pause between two jobs', async () => {
    const history = new FailoverHistory({ ...WORKER, ...LIMIT });
    const jobs = () => {
      for (let count = 0; count < 3; count += 1)
        play(play(history, 0.1, takesJob('new')), 5, NOTHING);
    };
    jobs();
    history.failOver('kill');
    play(history, 14, NOTHING);
    jobs();
    expect((await history.judge()).recovery?.outcome).toBe('recovered');
  });

  it.each([
    [takesJob('new'), 'recovered'],
    [NOTHING, 'late'],
  ])(
    'blames a ready worker without a job only if no other has one (%#)',
    async (ofFirst, outcome) => {
      const history = failedOver('kill', takesJob('old'), { ...WORKER, ...LIMIT });
      play(history, 1, sends('new', { shape: 'LPOP', reply: 'nil' }));
      play(history, 12, ofFirst, ['c1']);
      expect((await soon(history, takesJob('new')))?.outcome).toBe(outcome);
    },
  );
});

it.for([
  ['a query without a reply', true, 'recovered'],
  ['nothing', false, 'open'],
] as const)('judges a freeze that has met %s', async ([, hasQuery, outcome]) => {
  let connections = 0;
  const connectsAnew =
    (node: string): Act =>
    (history, instance) => {
      const client = `${++connections}`;
      serves(node, 201, { client })(history, instance);
      history.close(instance, node, client);
    };
  const subject = { ...SERVICE, failover: 'frozen' } as const;
  const history = play(new FailoverHistory(subject), 3, connectsAnew('old'));
  if (hasQuery) serves('old', 500, { reply: null })(history, 'c1');
  history.failOver('pause');
  const { recovery } = await play(history, 3, connectsAnew('new')).judge();
  expect(recovery?.outcome).toBe(outcome);
});
