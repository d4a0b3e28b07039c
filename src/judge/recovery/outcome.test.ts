import { describe, expect, it } from 'vitest';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { ControlResult } from '../../model/stored/recovery-lines.ts';
import { BOTH, FailoverHistory, SERVICE, WORKER } from './failover-history.fixture.ts';

type Command = Parameters<FailoverHistory['command']>[2];

const HOUR = 3_600_000;

const service = (begin: Partial<Begin> = {}) => new FailoverHistory({ ...SERVICE, ...begin });

/** Each request sends these commands, and gets this status. */
const serve = (
  history: FailoverHistory,
  seconds: number,
  node: string,
  status: number,
  commands: readonly Command[] = [{}],
): FailoverHistory => {
  history.during(seconds, (instance) =>
    history.request(instance, status, () => {
      for (const command of commands) history.command(instance, node, command);
    }),
  );
  return history;
};

const failedOver = (fault: 'kill' | 'pause', commands?: readonly Command[], begin = {}) => {
  const history = serve(service(begin), 8, 'old', 201, commands);
  history.failOver(fault);
  return history;
};

describe('a refusal that begins after the fault', () => {
  const control = (history: FailoverHistory, found: ControlResult): FailoverHistory => {
    history.step('control', [], { control: { request: 'POST /orders', reply: '409', ...found } });
    return history;
  };
  const refusing = (found: ControlResult, commands?: readonly Command[], begin = {}) => {
    const history = serve(failedOver('kill', undefined, begin), 1, 'new', 201);
    control(serve(history, 25, 'new', 409, commands), found);
    return serve(history, 3, 'new', 409, commands);
  };

  it('is no recovery by itself, although the server has answered', async () => {
    const history = serve(failedOver('kill'), 10, 'new', 409);
    const { recovery } = await history.judge({ isCutShort: true });
    expect(recovery?.outcome).toBe('open');
    expect(recovery?.text).toContain('every request to c1 fails with 409');
  });

  it('costs no time if the control ends in it too', async () => {
    const history = refusing({ result: 'same', needsServer: true }, [{}], { recoverWithin: 5_000 });
    const { exitCode, recovery } = await history.judge();
    expect([exitCode, recovery?.isProvisional]).toEqual([0, undefined]);
    expect(recovery?.text).toMatch(/after \d+ ms; no request failed.*as it does after as many/);
  });

  it.each([
    ['the control does not end in it', { result: 'absent' }, [{}]],
    ['only in the control the server has a part in it', { result: 'same', needsServer: true }, []],
  ] as const)('stays a failure if %s', async (_, found, commands) => {
    const { recovery } = await refusing(found, commands).judge({ isCutShort: true });
    expect(recovery?.outcome).toBe('open');
  });

  it('does not let a restart, which resets a limit in memory, prove a bug', async () => {
    const history = service();
    history.during(8, (instance) => {
      history.request(instance, 201, () => history.command(instance, 'old'));
      history.command(instance, 'old', { shape: 'LPUSH' });
    });
    history.failOver('kill');
    control(serve(serve(history, 20, 'new', 500, []), 3, 'new', 409, []), { result: 'same' });
    history.step('experiment');
    serve(history, 70, 'new', 409, []).step('overdue');
    history.restart('c1');
    serve(history, 20, 'new', 201, [{}, { shape: 'LPUSH' }]);
    expect((await history.judge()).recovery?.outcome).toBe('open');
  });

  it('earns no check mark without a control', async () => {
    const { exitCode, recovery } = await refusing({ result: 'unknown' }).judge();
    expect([exitCode, recovery?.isProvisional]).toEqual([0, true]);
  });

  it('is not excused by a rare one before the fault', async () => {
    const history = serve(service(), 4, 'old', 201);
    history.request('c1', 409, () => history.command('c1', 'old'));
    serve(history, 4, 'old', 201).failOver('kill');
    const { recovery } = await serve(history, 10, 'new', 409).judge({ isCutShort: true });
    expect(recovery?.outcome).toBe('open');
  });
});

describe('a key that stays taken after the fault', () => {
  const key = 'lock:report';
  const acquire = (ttl: number): Command => ({
    shape: 'SET NX',
    key,
    change: { what: 'created', ttl },
  });
  const RELEASE: Command = { shape: 'DEL', key, change: { what: 'deleted' } };
  const REFUSED: Command = { shape: 'SET NX', key, reply: 'nil' };
  const hold = (ttl: number) => [acquire(ttl), RELEASE];

  /** The release of c2 is lost, and its lock then refuses each request for this long. */
  const lockedFor = (seconds: number, usual: readonly Command[], history = service()) => {
    serve(history, 1, 'old', 201, usual).step('calm');
    serve(history, 8, 'old', 201, usual);
    history.request('c2', 500, () => history.command('c2', 'old', usual[0]));
    history.failOver('kill');
    return serve(history, seconds, 'new', 423, [REFUSED]);
  };
  const unlocked = (history: FailoverHistory, status = 201) => {
    history.step('experiment');
    history.step('unlock', BOTH, { locks: [{ key, millisLeft: HOUR - 90_000 }] });
    return serve(history, 4, 'new', status, hold(HOUR)).judge();
  };

  it('is a missing precaution if it is a lock, and the work goes on without it', async () => {
    const { precaution, recovery } = await unlocked(lockedFor(90, hold(HOUR)));
    expect(precaution).toBe('no-short-lease');
    expect(recovery?.leftLocks).toEqual([{ key, holder: 'c2', millisLeft: HOUR - 90_000 }]);
    expect(recovery?.text).toMatch(
      /lock:report, which c2 had taken.*59 min left, so a restart does not/,
    );
    expect(recovery?.instances.map(({ afterMillis }) => afterMillis)).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('gets no advice to shorten a lease that is short already', async () => {
    const history = lockedFor(90, hold(10_000));
    history.step('experiment');
    history.step('unlock', BOTH, { locks: [{ key, millisLeft: 8_000 }] });
    const { precaution } = await serve(history, 4, 'new', 201, hold(10_000)).judge();
    expect(precaution).toBe('no-end-of-renewal');
  });

  it('is not named as the cause if its removal does not help', async () => {
    const { precaution, recovery } = await unlocked(lockedFor(90, hold(HOUR)), 500);
    expect([precaution, recovery?.outcome]).toEqual([undefined, 'open']);
  });

  it('is not said to outlast a restart if each start deletes it', async () => {
    const history = service();
    history.command('c1', 'old', { shape: 'DEL', key });
    const { recovery } = await unlocked(lockedFor(90, hold(HOUR), history));
    expect(recovery?.text).toMatch(/59 min left; /);
  });

  it('blames the missing timeout if its holder hangs', async () => {
    const history = serve(service(), 8, 'old', 201, hold(HOUR));
    history.request('c2', 0, () => {
      history.command('c2', 'old', acquire(HOUR));
      history.command('c2', 'old', { reply: null });
    });
    history.failOver('pause');
    const { precaution, recovery } = await unlocked(serve(history, 90, 'new', 423, [REFUSED]));
    expect([precaution, recovery?.leftLocks?.length]).toEqual(['no-reply-timeout', 1]);
  });

  it.each([
    ['c2', 'no-reply-timeout'],
    ['c1', undefined],
  ])('is renewed by c2 while a query of %s hangs, which proves %s', async (hanging, expected) => {
    const history = serve(service(), 8, 'old', 201, hold(30_000));
    history.request('c2', 0, () => history.command('c2', 'old', acquire(30_000)));
    history.request(hanging, 0, () => history.command(hanging, 'old', { reply: null }));
    history.failOver('pause');
    // Like Redlock, a refused request releases too, and the reply does not say that it was in vain.
    const inVain = [REFUSED, { shape: 'DEL', key }];
    serve(history, 15, 'new', 423, inVain);
    history.command('c2', 'new', { shape: 'PEXPIRE', key });
    serve(history, 75, 'new', 423, inVain).step('overdue');
    history.step('end');
    expect((await history.judge()).precaution).toBe(expected);
  });

  it('does not make a service slow if its lease ends within the wait', async () => {
    const history = serve(lockedFor(55, hold(60_000)), 4, 'new', 201, hold(60_000));
    const { recovery } = await history.judge();
    expect([recovery?.outcome, recovery?.isSlow]).toEqual(['recovered', undefined]);
    expect(recovery?.text).toMatch(/lock:report stayed locked for 5\d s/);
  });

  it('is no lock if only a failed request deletes it, as with an idempotency key', async () => {
    const history = service();
    history.request('c1', 503, () => {
      for (const command of hold(HOUR)) history.command('c1', 'old', command);
    });
    const { recovery } = await unlocked(lockedFor(90, [acquire(HOUR)], history));
    expect(recovery?.leftLocks).toBeUndefined();
    expect(recovery?.text).not.toMatch(/left behind|locked/);
  });
});

describe('work that hangs while new requests succeed', () => {
  const HANGS: Command = { shape: 'UPDATE', reply: null, client: 'pooled' };
  const withHang = (begin: (history: FailoverHistory) => void) => {
    const history = failedOver('pause');
    begin(history);
    return serve(history, 30, 'new', 201);
  };
  const inRequest = (status: number) => (history: FailoverHistory) =>
    history.request('c1', status, () => history.command('c1', 'old', HANGS));

  it('is no recovery if it is a request', async () => {
    const history = serve(withHang(inRequest(0)), 60, 'new', 201);
    history.step('overdue', ['c1']);
    const { precaution, recovery } = await history.judge();
    expect(precaution).toBe('no-reply-timeout');
    expect(recovery?.text).toMatch(
      /^c1 had not .*"POST \/orders" has got no reply.*later requests/,
    );
    expect(recovery?.instances[0]?.afterMillis).toBeUndefined();
  });

  it('earns no check mark if it is a job', async () => {
    const { recovery } = await withHang((history) => history.command('c1', 'old', HANGS)).judge();
    expect([recovery?.outcome, recovery?.isProvisional]).toEqual(['recovered', true]);
  });

  it('is not over because the test stops the instances after its count', async () => {
    const history = withHang((stream) => stream.command('c1', 'old', HANGS));
    const work = { kind: 'uncounted', why: 'nothing is stored', reason: 'nothing-to-count' };
    history.write('conductor', { type: 'count', work, requests: 1 });
    history.close('c1', 'old', 'pooled');
    expect((await history.judge()).recovery?.isProvisional).toBe(true);
  });

  it('is over once the request has got its reply, or the client has closed the connection', async () => {
    const closed = withHang(inRequest(0));
    closed.close('c1', 'old', 'pooled');
    for (const history of [withHang(inRequest(504)), closed]) {
      const { recovery } = await history.judge();
      expect([recovery?.outcome, recovery?.isProvisional]).toEqual(['recovered', undefined]);
    }
  });

  it('counts as a failed request even if it began after the first success', async () => {
    const history = serve(failedOver('kill'), 4, 'new', 201);
    history.request('c1', 0);
    expect((await history.judge()).recovery?.text).toContain('1 request failed');
  });
});

it('does not count the time without a replica against a service that sends WAIT', async () => {
  const waits = (replicas: number): Command[] => [{}, { shape: 'WAIT', replicas }];
  const history = failedOver('kill', waits(1), { recoverWithin: 3_000 });
  serve(history, 2, 'new', 503, waits(0)).step('no-replica');
  serve(history, 12, 'new', 503, waits(0)).step('replica');
  const { exitCode, recovery } = await serve(history, 4, 'new', 201, waits(1)).judge();
  expect(recovery?.text).toMatch(/^works again after \d+ ms.*WAIT.* no replica/);
  expect(exitCode).toBe(0);
});

describe('the words for an instance that is not back', () => {
  it.each([
    [500, 'every request to c1 fails with 500'],
    [201, 'the requests to c1 succeed'],
  ])('say that its requests get %i, and name the option for more time', async (status, words) => {
    const history = failedOver('kill');
    history.step('experiment');
    serve(history, 90, 'new', status, []).step('overdue');
    history.restart('c1');
    const result = await serve(history, 20, 'new', 201).judge();
    expect(result.recovery?.outcome).toBe('stuck');
    expect(result.recovery?.text).toMatch(new RegExp(`${words}.*--recover-within`));
    expect(JSON.stringify(result.checks)).not.toMatch(/never|for good/);
  });

  it.each([
    ['only short connections, as those of --load', true, 'has not replaced its lasting connection'],
    ['a new lasting connection', false, 'has reached'],
  ])('tell whether a worker has reconnected, if it has %s', async (_, closes, words) => {
    const begin = { ...WORKER, failover: 'closed', topology: 'other', nodes: ['old'] } as const;
    const history = new FailoverHistory(begin);
    const send = (instance: string, client: string) => history.command(instance, 'old', { client });
    history.during(8, (instance) => {
      send(instance, 'first');
      history.hold(instance);
    });
    history.interrupt('close-connections');
    history.during(20, (instance) => {
      const client = closes ? `${history.seconds}` : 'second';
      send(instance, client);
      if (closes) history.close(instance, 'old', client);
    });
    expect((await history.judge({ isCutShort: true })).recovery?.text).toContain(words);
  });
});
