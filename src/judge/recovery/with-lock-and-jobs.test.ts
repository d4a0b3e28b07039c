import { describe, expect, it } from 'vitest';
import type { Delivery } from '../../model/delivery.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { FailoverHistory, WORKER } from './failover-history.fixture.ts';

const working = (subject: Partial<Begin>): FailoverHistory => {
  const history = new FailoverHistory({ ...WORKER, unseen: true, ...subject });
  work(history, 'old');
  return history;
};

const work = (history: FailoverHistory, node: string): void =>
  history.during(3, (instance) => {
    history.command(instance, node);
    history.hold(instance);
  });

describe('an overlap in a run of recovery', () => {
  const LEADER = { contract: { leader: true } } as const;

  it('is a limit between two instances after a failover, even during the experiment', async () => {
    const history = working({});
    history.failOver('kill');
    history.step('experiment');
    history.overlap('c1', 'c2');
    work(history, 'new');
    const { recovery, exitCode } = await history.judge();
    expect([recovery?.outcome, recovery?.overlap?.class, exitCode]).toEqual([
      'recovered',
      'limit',
      0,
    ]);
  });

  it('is no limit within one leader', async () => {
    const history = working(LEADER);
    history.failOver('kill');
    history.overlap('c1', 'c1');
    work(history, 'new');
    const { recovery, exitCode } = await history.judge();
    expect([recovery?.overlap?.class, exitCode]).toEqual(['cause-unknown', 0]);
  });

  it('is not reported of a program without a lock that overlaps before the fault too', async () => {
    const history = working({});
    history.overlap('c1', 'c2');
    history.failOver('kill');
    history.overlap('c1', 'c2');
    work(history, 'new');
    expect((await history.judge()).recovery?.overlap).toBeUndefined();
  });

  it('is a bug if the former leader goes on beside its successor', async () => {
    const history = new FailoverHistory({ ...WORKER, ...LEADER, unseen: true, session: 2_000 });
    history.during(3, (instance) => {
      history.command(instance, 'old');
      if (instance === 'c1') history.hold(instance, 'report');
    });
    history.failOver('kill');
    history.during(20, (instance) => {
      history.command(instance, 'new');
      history.overlap('c1', 'c2');
    });
    const { recovery, exitCode, mistakes } = await history.judge();
    expect([recovery?.overlap?.class, exitCode]).toEqual(['bug', 1]);
    expect(mistakes).toEqual(['continuity:stale-leader']);
  });
});

describe('the count of jobs', () => {
  const countAfter = async (play: (history: FailoverHistory) => void, promise?: Delivery) => {
    const history = working({ jobs: { deadline: 5_000, ...(promise && { promise }) } });
    history.failOver('kill');
    submit(history, 'first', 'c1');
    play(history);
    work(history, 'new');
    history.seconds += 6;
    history.write('conductor', { type: 'milestone', step: 'jobs', what: 'drained', detail: '' });
    const { recovery, exitCode } = await history.judge();
    expect(exitCode).toBe(0);
    const count = recovery?.work;
    return count?.kind === 'counted' && [count.sent, count.confirmed, count.measures[0]?.stored];
  };
  const submit = (history: FailoverHistory, job: string, ...workers: string[]): void => {
    history.write('c1', { type: 'offer', job, state: 'begun' });
    history.write('c1', { type: 'submit', job });
    for (const worker of workers) history.hold(worker, job);
  };

  it('does not let a repeat make up for a lost job', async () => {
    const count = await countAfter((history) => {
      submit(history, 'lost');
      submit(history, 'twice', 'c1', 'c2');
    });
    expect(count).toEqual([3, 3, 2]);
  });

  it('counts a repeat unless --delivery allows it', async () => {
    const repeat = (history: FailoverHistory) => submit(history, 'twice', 'c1', 'c2');
    expect(await countAfter(repeat)).toEqual([2, 2, 3]);
    expect(await countAfter(repeat, 'at-least-once')).toEqual([2, 2, 2]);
  });

  it('leaves out a job that may have died with an instance that the test has killed', async () => {
    const count = await countAfter((history) => {
      submit(history, 'lost');
      submit(history, 'later', 'c1');
      submit(history, 'fetched');
      work(history, 'new');
      history.write('conductor', { type: 'kill', contender: 'c1', of: 1, reason: 'the roll call' });
    });
    expect(count).toEqual([3, 3, 2]);
  });
});
