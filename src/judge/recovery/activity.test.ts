import { expect, it } from 'vitest';
import { MOST_STEPS } from '../../model/recovery-activity.ts';
import { FailoverHistory, SERVICE, WORKER } from './failover-history.fixture.ts';

const LETTERS = {
  works: 'w',
  partly: 'p',
  fails: 'x',
  waits: '~',
  idle: '.',
  crashes: '!',
  stopped: '-',
};

const lanesOf = async (history: FailoverHistory): Promise<string[]> =>
  ((await history.judge()).recovery?.activity?.lanes ?? []).map(({ periods }) =>
    periods.map(({ state, steps }) => LETTERS[state].repeat(steps)).join(''),
  );

const serve = (history: FailoverHistory, node: string) => (name: string) =>
  history.request(name, 201, () => history.command(name, node));

const work = (history: FailoverHistory, node: string) => (name: string) => {
  history.command(name, node);
  history.hold(name);
};

it.each([3, 17, 18, 90, 600])(
  'draws a crash and an outage of %d s in few steps',
  async (seconds) => {
    const history = new FailoverHistory(SERVICE);
    history.during(4, serve(history, 'old'));
    history.failOver('kill');
    history.write('c1', { type: 'rerun', code: 1 });
    history.during(seconds, (name) => history.request(name, 500));
    history.during(4, serve(history, 'new'));
    const [crashed, other] = await lanesOf(history);
    expect(crashed).toMatch(/^w+\.?!x+[pw]w*$/);
    expect(other).toMatch(/^w+\.?x+[pw]w*$/);
    expect(other?.length).toBeLessThanOrEqual(MOST_STEPS);
  },
);

it('shows a stuck worker inside a service whose requests succeed', async () => {
  const history = new FailoverHistory(SERVICE);
  const pop = { shape: 'BRPOP', listens: true, client: 'worker' } as const;
  history.during(4, (name) => {
    serve(history, 'old')(name);
    history.command(name, 'old', pop);
  });
  history.command('c1', 'old', { ...pop, reply: null });
  history.failOver('pause');
  history.during(90, serve(history, 'new'));
  history.step('overdue');
  expect((await lanesOf(history)).join(' ')).toMatch(/^w+ w~+ w+ w\.+$/);
});

it('does not draw a reply that hides an error of the server as full work', async () => {
  const history = new FailoverHistory(SERVICE);
  history.during(4, serve(history, 'old'));
  history.failOver('planned-failover');
  history.during(90, (name) =>
    history.request(name, 201, () => history.command(name, 'old', { reply: 'READONLY' })),
  );
  history.step('overdue');
  expect((await lanesOf(history))[0]).toMatch(/^wp+$/);
});

it("draws neither the test's kill as an outage, nor its restart as a recovery", async () => {
  const history = new FailoverHistory(WORKER);
  history.during(4, work(history, 'old'));
  history.failOver('kill');
  history.during(5, work(history, 'new'), ['c1']);
  history.command('c1', 'new', { reply: null });
  history.write('conductor', { type: 'kill', contender: 'c1', of: 1, reason: 'the roll call' });
  history.command('c2', 'new', { shape: 'BRPOP', listens: true, reply: null });
  history.seconds += 85;
  history.step('overdue', ['c2']);
  history.restart('c2');
  history.during(20, work(history, 'new'), ['c2']);
  expect((await lanesOf(history)).join(' ')).toMatch(/^w+[p~]?-+ w\.+$/);
});

it('draws the commands of a leader as its work, and not those of its standby', async () => {
  const history = new FailoverHistory({
    witness: 'log',
    application: { interval: 500, leads: true },
  });
  history.write('c1/1', { type: 'enter', op: 1, key: 'leader' });
  history.during(4, (name) => history.command(name, 'old'));
  history.failOver('kill');
  history.during(30, (name) => history.command(name, 'new'));
  expect((await lanesOf(history)).join(' ')).toMatch(/^w+ \.+$/);
});

it('marks the failure and the promotion, but not the handover that promotes', async () => {
  const history = new FailoverHistory(SERVICE);
  history.during(4, serve(history, 'old'));
  const kill = { type: 'fault', step: 'kill', fault: 'kill', targets: ['old'], nodes: ['old'] };
  for (const phase of ['inject', 'proved'])
    history.write('nemesis', { ...kill, phase, detail: '' });
  history.seconds += 5;
  history.failOver('planned-failover');
  history.during(4, serve(history, 'new'));
  expect((await history.judge()).recovery?.activity).toMatchObject({
    faultsAtMillis: [expect.closeTo(-5_000, -2)],
    promotionsAtMillis: [expect.closeTo(0, -2)],
  });
});
