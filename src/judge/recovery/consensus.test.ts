import { describe, expect, it } from 'vitest';
import type { Begin } from '../../model/stored/begin-line.ts';
import { BOTH, FailoverHistory, SERVICE, WORKER } from './failover-history.fixture.ts';

const ON_ETCD: Partial<Begin> = { topology: 'etcd', failover: 'leader-killed' };
const REGISTRATIONS = '/services/prices/*';

const serve = (history: FailoverHistory, seconds: number, node: string, instances = BOTH) =>
  history.during(
    seconds,
    (instance) => history.request(instance, 201, () => history.command(instance, node)),
    instances,
  );

const renew = (history: FailoverHistory, instance: string, node: string, session = instance) =>
  history.command(instance, node, { shape: 'LeaseKeepAlive', topic: 'heartbeat', session });

/** Each instance has registered itself, and the leader of the servers has then died. */
const registered = (): FailoverHistory => {
  const history = new FailoverHistory({ ...SERVICE, ...ON_ETCD });
  for (const instance of BOTH) renew(history, instance, 'old');
  history.ephemeralKeys(REGISTRATIONS, BOTH);
  serve(history, 8, 'old');
  history.failOver('kill');
  return history;
};

it('lets an instance come back on a server that is not the new leader', async () => {
  const history = registered();
  serve(history, 4, 'other');
  expect((await history.judge()).recovery).toMatchObject({ outcome: 'recovered' });
});

it('takes the heartbeats of a leader that stays in office for its reconnection', async () => {
  const history = new FailoverHistory({ ...WORKER, ...ON_ETCD });
  const lead = (node: string) => (instance: string) => {
    renew(history, instance, node);
    history.hold(instance);
  };
  history.during(8, lead('old'));
  history.failOver('kill');
  history.during(4, lead('other'));
  expect((await history.judge()).recovery).toMatchObject({ outcome: 'recovered' });
});

describe('an instance whose key expires after it has seemed to work', () => {
  const relapsed = (): FailoverHistory => {
    const history = registered();
    serve(history, 10, 'other');
    history.ephemeralKeys(REGISTRATIONS, ['c2']);
    serve(history, 3, 'other');
    history.step('relapse', ['c1']);
    return history;
  };

  it('has not recovered, although its requests succeed', async () => {
    const history = relapsed();
    serve(history, 40, 'other');
    const { recovery } = await history.judge({ isCutShort: true });
    expect(recovery?.outcome).toBe('open');
    expect(recovery?.text).toContain(`c1 has lost its ephemeral key ${REGISTRATIONS}`);
  });

  it('recovers when it has the key again, with a new session', async () => {
    const history = relapsed();
    serve(history, 5, 'other');
    renew(history, 'c1', 'other', 'second');
    history.ephemeralKeys(REGISTRATIONS, ['c2', 'second']);
    serve(history, 4, 'other');
    const { recovery } = await history.judge();
    expect(recovery?.outcome).toBe('recovered');
    expect(recovery?.instances[0]?.afterMillis).toBeGreaterThan(18_000);
  });
});

it.each([
  ['its peer has taken its key over', ['c1', 'c2'], '/shards/asia/*', ['c2', 'c2'], 'recovered'],
  ['the keys have other names', ['c1', 'c2'], '/shards/europe/*', ['c1', 'c2'], 'recovered'],
  ['the keys are of another kind', ['c1', 'c2'], '/locks/asia/*', ['c1', 'c2'], 'open'],
  ['each has only one of its two keys', [...BOTH, ...BOTH], '/shards/asia/*', BOTH, 'open'],
])('counts the keys of a role, if %s', async (_, ownersBefore, family, owners, outcome) => {
  const history = new FailoverHistory({ ...SERVICE, ...ON_ETCD });
  for (const instance of BOTH) renew(history, instance, 'old');
  history.ephemeralKeys('/shards/asia/*', ownersBefore);
  serve(history, 8, 'old');
  history.failOver('kill');
  history.ephemeralKeys(family, owners);
  serve(history, 6, 'other');
  expect((await history.judge({ isCutShort: true })).recovery?.outcome).toBe(outcome);
});

it('does not ask for the key of a single job', async () => {
  const history = new FailoverHistory({ ...SERVICE, ...ON_ETCD });
  renew(history, 'c1', 'old');
  serve(history, 5, 'old');
  history.ephemeralKeys('/jobs/*', ['c1']);
  serve(history, 3, 'old');
  history.failOver('kill');
  history.ephemeralKeys('/jobs/*', []);
  serve(history, 4, 'other');
  expect((await history.judge()).recovery).toMatchObject({ outcome: 'recovered' });
});

it('says that an instance knows only the dead server', async () => {
  const history = registered();
  history.during(40, (instance) => history.request(instance, 500));
  const { recovery } = await history.judge({ isCutShort: true });
  expect(recovery?.text).toContain('c1 has only ever connected to old, and tries no other server');
});

describe('if nobody leads when the time ends', () => {
  const textIfKeyIsWith = async (sessions: string[]) => {
    const begin = { ...WORKER, ...ON_ETCD, contract: { leader: true } } as const;
    const history = new FailoverHistory(begin);
    for (const instance of BOTH) renew(history, instance, 'old');
    history.ephemeralKeys('report/*', ['c1']);
    history.during(8, () => history.hold('c1', 'report'), ['c1']);
    history.failOver('kill');
    history.ephemeralKeys('report/*', sessions);
    history.during(60, (instance) => renew(history, instance, 'other'));
    return (await history.judge({ isCutShort: true })).recovery?.text;
  };

  it('says for how long', async () => {
    const text = await textIfKeyIsWith([]);
    expect(text).toMatch(/no instance has worked as the leader for 6\d s/);
    expect(text).toContain('c1 no longer has its ephemeral key report/*');
  });

  it('names the instance that still has the lock', async () => {
    expect(await textIfKeyIsWith(['c1'])).toContain("c1 holds the leader's key report/*");
  });
});

describe('a leader that exits during the failover', () => {
  /** Its key stays until `keyEndsAfter` seconds after the fault, and then its peer leads. */
  const quitting = async (exitsAfter: number, keyEndsAfter: number) => {
    const history = new FailoverHistory({ ...WORKER, ...ON_ETCD, contract: { leader: true } });
    const lead = (node: string, leader: string) => (instance: string) => {
      renew(history, instance, node, `${instance} on ${node}`);
      if (instance === leader) history.hold(instance);
    };
    history.during(8, lead('old', 'c1'));
    history.ephemeralKeys('/leader', ['c1 on old']);
    history.failOver('kill');
    history.seconds += exitsAfter;
    history.write('conductor', { type: 'death', contender: 'c1', of: 1, code: 1, signal: null });
    history.write('conductor', { type: 'death', contender: 'c1', of: 2, code: 1, signal: null });
    history.write('conductor', { type: 'printed', instance: 'c1', text: 'Error: cannot start' });
    history.during(keyEndsAfter - exitsAfter, lead('other', 'nobody'));
    history.ephemeralKeys('/leader', []);
    history.during(4, (instance) => lead('other', instance)(instance));
    return history.judge();
  };

  it('lacks a precaution if its lock was valid, and its key stops the work for long', async () => {
    const { precaution, recovery } = await quitting(0.1, 30);
    expect(precaution).toBe('no-retry-while-valid');
    expect(recovery?.text).toMatch(/^c1 quit .* although its lock was still valid.* \/leader/);
  });

  it('passes if its key ends soon', async () => {
    expect((await quitting(0.1, 8)).recovery?.outcome).toBe('recovered');
  });

  it('is right to stop when its session may be over', async () => {
    const { recovery } = await quitting(9, 30);
    expect([recovery?.outcome, recovery?.isSlow]).toEqual(['recovered', true]);
  });

  it('is not quoted with the error of a later start', async () => {
    expect((await quitting(9, 30)).recovery?.instances[0]?.crashError).toBeUndefined();
  });
});

it('passes a service whose only command on a silent connection is a heartbeat', async () => {
  const history = new FailoverHistory({ ...SERVICE, ...ON_ETCD, failover: 'silent' });
  const stayRegistered = (node: string) => (instance: string) => {
    renew(history, instance, node);
    history.request(instance, 200);
  };
  history.ephemeralKeys(REGISTRATIONS, BOTH);
  history.during(8, stayRegistered('old'));
  history.interrupt('silence-connections');
  history.command('c1', 'old', { shape: 'LeaseKeepAlive', topic: 'heartbeat', reply: null });
  history.during(4, stayRegistered('other'));
  expect((await history.judge()).recovery).toMatchObject({ outcome: 'recovered' });
});
