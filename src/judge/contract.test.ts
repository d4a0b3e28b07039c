/** Histories of locks that promise more than a mutex, judged whole. */
import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../history/history-builder.fixture.ts';
import { ALL_PERMITS, missedInWords, RECOVERY } from '../history/recovery.ts';
import type { HistoryEvent } from '../model/event.ts';
import { parsePeriod } from '../model/period.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { Contract } from '../model/stored/contract.ts';
import type { Millis } from '../model/time.ts';
import { checkHistory, type Judged } from './check-history.ts';

const newStory = (): HistoryBuilder =>
  new HistoryBuilder({ ttl: null, topology: 'single', allGaps: true });

/** `readers`: the contenders whose attempts and holds are shared. */
const judged = (
  contract: Contract,
  story: HistoryBuilder,
  readers: readonly string[] = [],
  begin: Partial<Begin> = {},
): Promise<Judged> => {
  const lines = story.finish().map((event): HistoryEvent => {
    if (event.type === 'begin') {
      return { ...event, ...begin, contract, unseen: true, session: 1_000 };
    }
    const isClaim = event.type === 'enter' || (event.type === 'invoke' && event.f === 'acquire');
    return isClaim && readers.includes(event.writer) ? { ...event, shared: true } : event;
  });
  return checkHistory(bytesOf(lines));
};

const enter = (story: HistoryBuilder, ...names: readonly string[]): HistoryBuilder =>
  names.reduce((all, name) => all.acquireAndEnter(name), story);
const leave = (story: HistoryBuilder, ...names: readonly string[]): HistoryBuilder =>
  names.reduce((all, name) => all.exitAndRelease(name), story);

describe('a semaphore of two permits', () => {
  const TWO = { permits: 2 };

  it('holds if a third contender is kept out', async () => {
    expect(
      (await judged(TWO, leave(enter(newStory(), 'c1', 'c2').refused('c3'), 'c1', 'c2'))).verdict,
    ).toBe('holds');
  });

  it('proves nothing if it was never full', async () => {
    const { verdict, doubts } = await judged(
      TWO,
      leave(enter(newStory(), 'c1').refused('c2'), 'c1'),
    );
    expect([verdict, doubts[0]]).toEqual([
      'inconclusive',
      expect.stringContaining('never all taken'),
    ]);
  });

  it('is violated by a third holder, and the resource sees three users', async () => {
    const story = enter(newStory(), 'c1', 'c2', 'c3').read('c3', 'c1#1 c2#1 c3#1 c4#1');
    const { violations, outcome } = await judged(TWO, leave(story, 'c1', 'c2', 'c3'));
    expect(violations).toEqual(['mutual-exclusion:split-brain', 'ledger']);
    expect(outcome[0]).toBe(`c3 entered ${KEY} while c1 and c2 were inside, and it has 2 permits.`);
    expect(outcome.at(-1)).toContain('3 users at once');
  });

  it('is not violated if one of the holders was dying', async () => {
    const story = enter(enter(newStory(), 'c1', 'c2').kill('c1'), 'c3').death('c1');
    expect((await judged(TWO, leave(story, 'c2', 'c3'))).violations).toEqual([]);
  });

  const afterStop = (...names: readonly string[]): HistoryBuilder => {
    const stop = { fault: 'stop-contender', targets: ['c1'], nodes: [] };
    const story = enter(newStory(), 'c1')
      .fault('stop', 'inject', stop)
      .fault('stop', 'proved', stop)
      .wait(1_200);
    return leave(enter(story, ...names).fault('stop', 'healed', stop), 'c1', ...names);
  };

  it('blames the holder whose lease had ended', async () => {
    const { unexpected } = await judged(TWO, afterStop('c2', 'c3'));
    expect(unexpected).toMatchObject([{ class: 'overrun', contenders: ['c1', 'c3'] }]);
  });

  it('lets one ended lease excuse only one more holder', async () => {
    const { violations } = await judged(TWO, afterStop('c2', 'c3', 'c4'));
    expect(violations).toEqual(['mutual-exclusion:overrun', 'mutual-exclusion:split-brain']);
  });

  it.each([
    ['unavailable', 'contenders are refused to the end', 9_000],
    ['inconclusive', 'they are refused only while the lease of the dead may last', 100],
  ])('that does not fill again is %s if %s', async (verdict, _, refusedAfter) => {
    const story = leave(enter(newStory(), 'c1', 'c2').refused('c3').kill('c1').death('c1'), 'c2');
    story.line('nemesis', { type: 'milestone', step: ALL_PERMITS, what: 'triggered', detail: '' });
    enter(story, 'c2').wait(refusedAfter).refused('c3').exitAndRelease('c2');
    story.line('nemesis', { type: 'milestone', step: ALL_PERMITS, what: 'missed', detail: '' });
    expect((await judged(TWO, story)).verdict).toBe(verdict);
  });
});

describe('a self-driven semaphore of two permits that does not fill again', () => {
  it.each([
    [
      'unavailable',
      'repeats its acquire, and each job follows right on the last',
      'script take',
      10,
    ],
    ['inconclusive', 'only reads the key', 'ZCARD', 10],
    ['inconclusive', 'may be polling for work', 'script take', 400],
  ])('is %s if an idle instance %s', async (verdict, _, idleShape, betweenJobs) => {
    const story = newStory();
    let id = 0;
    const send = (by: string, shape: string): HistoryBuilder =>
      story.line('tap', {
        type: 'request',
        by,
        node: 'redis-1',
        connection: 1,
        id: ++id,
        topic: 'other',
        shape,
        text: shape,
      });
    story.line('nemesis', { type: 'milestone', step: ALL_PERMITS, what: 'triggered', detail: '' });
    for (let op = 1; op <= 20; op += 1) {
      const instance = `c${1 + (op % 2)}`;
      send(instance, 'script take')
        .line(`${instance}/job`, { type: 'enter', op, key: KEY })
        .wait(500);
      send('c3', idleShape)
        .line(`${instance}/job`, { type: 'exit', op, key: KEY })
        .wait(betweenJobs);
    }
    story.line('nemesis', { type: 'milestone', step: ALL_PERMITS, what: 'missed', detail: '' });
    expect((await judged({ permits: 2 }, story, [], { work: true })).verdict).toBe(verdict);
  });
});

describe('a read-write lock', () => {
  const READ_WRITE = { readWrite: true } as const;

  it('lets readers be inside together', async () => {
    const story = leave(enter(newStory(), 'c1', 'c2').refused('c3'), 'c1', 'c2').turn('c3');
    expect((await judged(READ_WRITE, story, ['c1', 'c2'])).verdict).toBe('holds');
  });

  it('proves nothing if only readers met', async () => {
    const story = leave(enter(newStory(), 'c1', 'c2'), 'c1', 'c2').turn('c3');
    expect((await judged(READ_WRITE, story, ['c1', 'c2'])).verdict).toBe('inconclusive');
  });

  it('is violated by a writer beside a reader, whose data changes', async () => {
    const story = enter(newStory(), 'c1')
      .read('c1', '')
      .acquireAndEnter('c2')
      .read('c2', '')
      .write('c2', 'new', '', '')
      .read('c1', 'new');
    const { violations, outcome } = await judged(READ_WRITE, leave(story, 'c2', 'c1'), ['c1']);
    expect(violations).toEqual(['mutual-exclusion:split-brain', 'ledger']);
    expect(outcome[0]).toContain('c1 (reading) and c2 (writing)');
  });
});

describe('work that is due once a second', () => {
  const EACH_SECOND = { oncePer: parsePeriod('1s') };
  const until = (story: HistoryBuilder, time: Millis): HistoryBuilder =>
    story.wait(time - story.now / 1e6);
  const firstPeriod = (): HistoryBuilder => until(newStory(), 300).turn('c1').refused('c2');

  it('holds with one job in each period, also if two of them overlap', async () => {
    const story = until(until(firstPeriod(), 1_300).acquireAndEnter('c1'), 2_300)
      .turn('c2')
      .exitAndRelease('c1');
    expect((await judged(EACH_SECOND, story)).verdict).toBe('holds');
  });

  it('is violated by two jobs that never met', async () => {
    const { violations, outcome } = await judged(EACH_SECOND, until(firstPeriod(), 600).turn('c3'));
    expect([violations, outcome[0]]).toEqual([
      ['once-per'],
      expect.stringContaining('done twice in one second, by c1 and c3'),
    ]);
  });

  it('does not count a job that was killed as done, or its period as left out', async () => {
    const killed = (): HistoryBuilder =>
      until(firstPeriod(), 1_300).acquireAndEnter('c1').kill('c1').death('c1');
    expect((await judged(EACH_SECOND, until(killed(), 1_600).turn('c2'))).verdict).toBe('holds');
    expect(
      (await judged(EACH_SECOND, until(killed().refused('c2'), 2_300).turn('c2'))).verdict,
    ).toBe('holds');
  });

  it('is violated by a period in which every instance was refused', async () => {
    const story = until(until(firstPeriod(), 1_300).refused('c1'), 2_300).turn('c1');
    expect((await judged(EACH_SECOND, story)).outcome[0]).toContain('No instance did the work');
  });

  it('counts a job in the period of its grant, if it began just after that had ended', async () => {
    const story = until(until(firstPeriod(), 1_950).acquire('c1'), 2_010)
      .enter('c1')
      .exitAndRelease('c1');
    expect((await judged(EACH_SECOND, until(story, 2_300).turn('c2'))).verdict).toBe('holds');
  });

  it.each([
    ['holds', 3],
    ['violated', 4],
  ])('%s if %i jobs of three periods are read at once', async (verdict, jobs) => {
    const story = until(firstPeriod(), 3_500);
    for (let op = 1; op <= jobs; op += 1) {
      story
        .line('c3', { type: 'enter', op, key: KEY, since: 1.2e9 })
        .line('c3', { type: 'exit', op, key: KEY });
    }
    expect((await judged(EACH_SECOND, story)).verdict).toBe(verdict);
  });

  it.each([
    ['holds', 'in the period of the lost job', 1_600],
    ['inconclusive', 'only in the next period', 2_100],
  ])('%s if the new primary is asked %s', async (verdict, _, askedAt) => {
    const cut = { fault: 'cut-replication', targets: ['redis-2'], nodes: [] };
    const story = until(
      firstPeriod().fault('cut', 'inject', cut).fault('cut', 'proved', cut),
      1_100,
    ).turn('c1');
    story.line('nemesis', { type: 'milestone', step: 'promotion', what: 'promoted', detail: '' });
    until(until(story, askedAt).refused('c2'), 2_300)
      .turn('c1')
      .fault('cut', 'heal', cut)
      .fault('cut', 'healed', cut);
    expect(
      (await judged(EACH_SECOND, story, [], { coverage: { faultsMeetLiveLock: true } })).verdict,
    ).toBe(verdict);
  });

  it('proves nothing if the instance that was to die in its job had finished it', async () => {
    const kill = { fault: 'kill-contender', targets: ['c1'], nodes: [] };
    const story = firstPeriod()
      .fault('dead', 'inject', kill)
      .kill('c1')
      .death('c1')
      .fault('dead', 'proved', kill);
    const { doubts } = await judged(EACH_SECOND, until(story, 1_300).turn('c2'), [], {
      coverage: { faultsMeetLiveLock: true },
    });
    expect(doubts).toEqual([expect.stringContaining('came while no instance was working')]);
  });

  it('is unavailable if no instance gets an answer after the first job', async () => {
    const story = until(until(newStory(), 300).turn('c1'), 9_000);
    story.line('nemesis', {
      type: 'milestone',
      step: RECOVERY,
      what: 'missed',
      detail: missedInWords({ seen: 0, wanted: 2, within: 6_000 }),
    });
    expect((await judged(EACH_SECOND, story)).verdict).toBe('unavailable');
  });

  it('proves nothing if only one instance asks', async () => {
    expect(
      (await judged(EACH_SECOND, until(until(newStory(), 300).turn('c1'), 1_300).turn('c1')))
        .verdict,
    ).toBe('inconclusive');
  });
});
