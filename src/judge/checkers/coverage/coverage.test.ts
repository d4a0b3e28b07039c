import { describe, expect, it } from 'vitest';
import { HistoryBuilder, HOLDS, KEY } from '../../../history/history-builder.fixture.ts';
import { type Expectation, mayViolate, violates } from '../../../model/expectation.ts';
import { millisToNanos } from '../../../model/time.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { MutualExclusion } from '../overlap/mutual-exclusion.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { coverageCheck } from './coverage.ts';

const NODES = ['redis-1', 'redis-2', 'redis-3'];

const check = (story: HistoryBuilder, faultsMeetLiveLock: boolean | readonly string[] = true) =>
  runChecker(coverageCheck, story.finish(), {
    coverage: { faultsMeetLiveLock },
    topology: 'independent',
    nodes: NODES,
  });

describe('coverage', () => {
  it('passes with a grant, contention, and a fault that met a live lock', () => {
    const story = new HistoryBuilder()
      .acquire('c1', { nodes: ['redis-1'] })
      .enter('c1')
      .fault('kill', 'inject')
      .refused('c2')
      .exitAndRelease('c1');
    expect(check(story)).toMatchObject({ verdict: 'pass', measured: { value: '1 of 1' } });
  });

  it('is inconclusive without any grant', () => {
    const result = check(new HistoryBuilder().refused('c1'));
    expect(result.verdict).toBe('inconclusive');
    expect(result.findings[0]?.text).toContain('Nobody was ever granted');
  });

  it('is inconclusive where nobody wanted it while another was inside', () => {
    expect(check(new HistoryBuilder().turn('c1').turn('c2')).verdict).toBe('inconclusive');
  });

  it('passes where two got the lock before either was inside, and then overlapped', () => {
    const story = new HistoryBuilder().acquire('c1').acquire('c2').enter('c1').enter('c2');
    const events = story.exitAndRelease('c1').exitAndRelease('c2').finish();
    const overlap = runChecker(MutualExclusion, events);
    expect(overlap.verdict).toBe('fail');
    expect(runChecker(coverageCheck, events, {}, [overlap])).toMatchObject({
      verdict: 'pass',
      values: { contended: 0 },
    });
  });

  describe('where a version is compared, and nobody is inside', () => {
    /** Each reads, in this order; the first is granted its change. */
    const reads = (...all: readonly (readonly [writer: string, value: string])[]) => {
      const story = new HistoryBuilder();
      for (const [writer, value] of all) story.read(writer, value);
      const begin = {
        coverage: { faultsMeetLiveLock: false },
        topology: 'postgresql-single',
        nodes: NODES,
        stores: 'compare',
      } as const;
      return runChecker(coverageCheck, story.acquire('c1').finish(), begin);
    };

    it('two contend who have read the same', () => {
      expect(reads(['c1', 'a'], ['c2', 'a'], ['c2', 'b'])).toMatchObject({
        verdict: 'pass',
        values: { contended: 1 },
      });
    });

    it('nobody does who reads the same again, or something else', () => {
      expect(reads(['c1', 'a'], ['c1', 'a'], ['c2', 'b'])).toMatchObject({
        verdict: 'inconclusive',
        values: { contended: 0 },
      });
    });
  });

  it('is inconclusive where a contender wanted it only while it was inside itself', () => {
    expect(
      check(new HistoryBuilder().acquireAndEnter('c1').refused('c1').exitAndRelease('c1')).verdict,
    ).toBe('inconclusive');
    const unanswered = new HistoryBuilder().acquireAndEnter('c1');
    unanswered.invoke('c1', 'acquire');
    expect(check(unanswered)).toMatchObject({ verdict: 'inconclusive', values: { contended: 0 } });
    const grantedNext = new HistoryBuilder().acquireAndEnter('c1');
    const op = grantedNext.invoke('c1', 'acquire');
    grantedNext
      .exitAndRelease('c1')
      .line('c1', { type: 'ok', op, f: 'acquire', key: KEY, token: 'c1' });
    expect(check(grantedNext.enter('c1').exitAndRelease('c1')).verdict).toBe('inconclusive');
  });

  it('remembers that another was inside, also where the contender itself was later', () => {
    const story = new HistoryBuilder().acquireAndEnter('c2').acquireAndEnter('c1');
    const op = story.invoke('c1', 'acquire');
    story
      .exitAndRelease('c2')
      .exit('c1')
      .line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'held' });
    expect(check(story)).toMatchObject({ verdict: 'pass', values: { contended: 2 } });
  });

  it('takes nobody for a rival of one that had been killed', () => {
    expect(
      check(new HistoryBuilder().acquireAndEnter('c1').kill('c1').refused('c2').death('c1'))
        .verdict,
    ).toBe('inconclusive');
    expect(
      check(
        new HistoryBuilder()
          .acquireAndEnter('c1')
          .refused('c2')
          .kill('c1')
          .refused('c2')
          .death('c1'),
      ),
    ).toMatchObject({
      verdict: 'pass',
      values: { contended: 1 },
    });
  });

  it('is inconclusive where a fault came after the lock was released, or on another node', () => {
    const story = () =>
      new HistoryBuilder()
        .acquire('c1', { nodes: ['redis-1'] })
        .enter('c1')
        .refused('c2');
    expect(
      check(story().exitAndRelease('c1').fault('kill', 'inject').fault('kill', 'healed')).verdict,
    ).toBe('inconclusive');
    expect(
      check(
        story()
          .fault('kill', 'inject', { nodes: ['redis-2'] })
          .exitAndRelease('c1'),
      ).verdict,
    ).toBe('inconclusive');
  });

  it('is inconclusive where the lease had ended by then', () => {
    const story = new HistoryBuilder({ ttl: 100 })
      .acquire('c1', { nodes: ['redis-1'] })
      .enter('c1')
      .refused('c2')
      .wait(200)
      .fault('kill', 'inject');
    expect(check(story).verdict).toBe('inconclusive');
  });

  it('lets a grant meet a fault that is already there', () => {
    const story = new HistoryBuilder()
      .fault('cut', 'inject')
      .acquire('c1', { nodes: ['redis-1'] })
      .enter('c1')
      .refused('c2')
      .exitAndRelease('c1');
    expect(check(story).verdict).toBe('pass');
  });

  it('is passed by a holder that was told after a fault that its lock may be lost, and left', () => {
    const leaves = (lost: boolean) => {
      const story = new HistoryBuilder().acquire('c1', { nodes: ['redis-1'] }).enter('c1');
      story.fault('kill', 'inject').fault('kill', 'proved').wait(50);
      return story
        .line('c1', { type: 'exit', op: 1, key: KEY, ...(lost && { lost }) })
        .fault('kill', 'healed');
    };
    expect(check(leaves(true)).verdict).toBe('pass');
    expect(check(leaves(false)).verdict).toBe('inconclusive');
  });

  it('needs no live lock where everybody was refused while it could have been lost', () => {
    const historyWith = (what: 'refused' | 'missed') =>
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .refused('c2')
        .exitAndRelease('c1')
        .fault('cut', 'inject')
        .line('nemesis', {
          type: 'milestone',
          step: 'kill',
          what,
          detail: 'the lock refused everybody 5 times',
        })
        .fault('kill', 'inject');
    expect(check(historyWith('refused'))).toMatchObject({
      verdict: 'pass',
      measured: { value: 'none: it was refused' },
    });
    expect(check(historyWith('missed')).verdict).toBe('inconclusive');
  });

  it('is missed where work was to outlast the lease, and the lock gave it up long before', () => {
    const works = (length: number) => {
      const story = new HistoryBuilder({ ttl: 3_000 })
        .acquireAndEnter('c1')
        .refused('c2')
        .wait(length);
      const begin = {
        coverage: { faultsMeetLiveLock: false },
        topology: 'single',
        nodes: ['redis-1'],
        ttl: 3_000,
        longWork: true,
      } as const;
      return runChecker(
        coverageCheck,
        story.line('c1', { type: 'exit', op: 1, key: KEY, lost: true }).finish(),
        begin,
      );
    };
    expect(works(1_000).findings.map(({ text }) => text)).toEqual([
      'c1 had to stop its work after 1.0 s: its lock said that it had lost lock:orders, and still had it. So no work outlasted a lease. Check how the lock renews its lease.',
    ]);
    // A holder that does not renew its lease has to leave when it ends.
    expect(works(2_700).verdict).toBe('pass');
  });

  it('lets a fault meet any of the locks that one contender has', () => {
    const story = new HistoryBuilder({ ttl: 9_000 })
      .acquireAndEnter('c1')
      .turn('c1', 'lock:b')
      .fault('slow', 'inject')
      .refused('c2')
      .exitAndRelease('c1');
    expect(check(story)).toMatchObject({ verdict: 'pass', values: { met: 1 } });
  });

  it('asks for no such meeting where the scenario does not', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .refused('c2')
      .exitAndRelease('c1')
      .fault('kill', 'inject');
    expect(check(story, false).verdict).toBe('pass');
  });

  it('is inconclusive where a fault that was to meet a live lock never came', () => {
    const story = () =>
      new HistoryBuilder().acquireAndEnter('c1').refused('c2').exitAndRelease('c1');
    expect(check(story(), ['crash'])).toMatchObject({
      verdict: 'inconclusive',
      findings: [{ text: expect.stringContaining('"crash"') }],
    });
    expect(check(story(), []).verdict).toBe('pass');
  });

  describe('where the work is to last longer than the lease', () => {
    const working = (longWork?: true, expectation: Expectation = HOLDS) => {
      const begin = {
        coverage: { faultsMeetLiveLock: false },
        topology: 'single' as const,
        nodes: ['redis-1'],
        ttl: 3_000,
        expectation,
      };
      return (story: HistoryBuilder) =>
        runChecker(coverageCheck, story.finish(), { ...begin, ...(longWork && { longWork }) });
    };
    const outlived = (): HistoryBuilder =>
      new HistoryBuilder({ ttl: 3_000 })
        .acquireAndEnter('c1')
        .refused('c2')
        .wait(5_000)
        .exitAndRelease('c1')
        .turn('c2');

    it('is inconclusive where nothing renewed the lease, and nobody came', () => {
      const result = working(true)(outlived());
      expect(result).toMatchObject({ verdict: 'inconclusive', values: { lostUnmet: 1 } });
      expect(result.findings.map(({ text }) => text)).toEqual([
        'c1 worked for 5.0 s, and its lease of lock:orders had ended 2.0 s before: nothing renewed it, and only luck kept everybody else out. Renew the lease, and stop the work when it ends.',
      ]);
    });

    it('is also inconclusive where the holder was to leave before its lease ended', () => {
      const expecting = (avoidable: boolean) => {
        const reference = {
          lock: 'single',
          expectation: { ...violates('mutual-exclusion:overrun', ''), avoidable },
        };
        const begin = {
          coverage: { faultsMeetLiveLock: false },
          topology: 'single',
          nodes: ['redis-1'],
          ttl: 3_000,
          reference,
        };
        return runChecker(coverageCheck, outlived().finish(), begin).verdict;
      };
      expect([expecting(true), expecting(false)]).toEqual(['inconclusive', 'pass']);
    });

    it('takes the word of the servers where they were asked at the end of the work', () => {
      const attemptBegunLate = (late: number): HistoryBuilder => {
        const story = new HistoryBuilder({ ttl: 3_000 })
          .acquireAndEnter('c1')
          .refused('c2')
          .wait(3_300);
        return story
          .line('c1', { type: 'exit', op: 1, key: KEY, leaseEnd: story.now - millisToNanos(late) })
          .turn('c2');
      };
      expect(working(true)(attemptBegunLate(200)).findings.map(({ text }) => text)).toEqual([
        'c1 worked for 3.3 s, and its lease of lock:orders had ended at least 201 ms before: nothing renewed it, and only luck kept everybody else out. Renew the lease, and stop the work when it ends.',
      ]);
      expect(working(true)(attemptBegunLate(-200)).verdict).toBe('pass');
    });

    it('is no finding in other runs, where somebody came in, or where that is accepted', () => {
      expect(working()(outlived()).verdict).toBe('pass');
      expect(
        working(true)(
          new HistoryBuilder({ ttl: 3_000 })
            .acquireAndEnter('c1')
            .refused('c2')
            .wait(5_000)
            .acquireAndEnter('c2')
            .exitAndRelease('c1'),
        ).verdict,
      ).toBe('pass');
      expect(working(true, mayViolate('mutual-exclusion:overrun', ''))(outlived()).verdict).toBe(
        'pass',
      );
    });
  });

  describe('where a lock is lost while its holder is inside', () => {
    const losing = (): HistoryBuilder =>
      new HistoryBuilder({ ttl: 10_000, topology: 'single' })
        .acquireAndEnter('c1', { nodes: ['redis-1'] })
        .observed({ 'redis-1': 'c1' })
        .refused('c2')
        .observed({ 'redis-1': null })
        .wait(2_000);
    const checkLoss = (
      story: HistoryBuilder,
      expectation: Expectation = HOLDS,
      before: readonly CheckResult[] = [],
    ) =>
      runChecker(
        coverageCheck,
        story.finish(),
        {
          coverage: { faultsMeetLiveLock: false },
          topology: 'single',
          nodes: ['redis-1'],
          expectation,
        },
        before,
      );

    it('is inconclusive where nobody met the holder', () => {
      const result = checkLoss(losing().exitAndRelease('c1').turn('c2'));
      expect(result).toMatchObject({ verdict: 'inconclusive', values: { lostUnmet: 1 } });
      expect(result.findings.map(({ text }) => text)).toEqual([
        'c1 lost lock:orders while its lease ran: its key was gone from redis-1. It was inside for another 2.0 s, and only luck kept everybody else out. Treat it as an overlap.',
      ]);
    });

    it('leaves it to the other checks where somebody did, whoever else was lucky', () => {
      const overlap: Finding = {
        check: 'mutual-exclusion',
        class: 'split-brain',
        text: '',
        contenders: [],
        lines: [],
        counts: true,
      };
      const failedBy = (finding: Finding): CheckResult[] => [
        {
          name: 'mutual-exclusion',
          verdict: 'fail',
          measured: { what: '', value: '' },
          values: {},
          findings: [finding],
        },
      ];
      expect(checkLoss(losing().exitAndRelease('c1'), HOLDS, failedBy(overlap)).verdict).toBe(
        'pass',
      );
      expect(
        checkLoss(losing().exitAndRelease('c1'), HOLDS, failedBy({ ...overlap, class: 'overrun' }))
          .verdict,
      ).toBe('inconclusive');
      // It counts only if it is the loser that was met.
      const met = losing().acquireAndEnter('c2').exitAndRelease('c1').exitAndRelease('c2');
      const overrunIn = (story: HistoryBuilder): CheckResult[] =>
        runChecker(MutualExclusion, story.finish()).findings.flatMap((finding) =>
          failedBy({ ...finding, class: 'overrun' }),
        );
      const later = losing()
        .exitAndRelease('c1')
        .acquireAndEnter('c2')
        .acquireAndEnter('c3')
        .exitAndRelease('c2')
        .exitAndRelease('c3');
      expect(
        [met, later].map((story) => checkLoss(story, HOLDS, overrunIn(story)).verdict),
      ).toEqual(['pass', 'inconclusive']);
    });

    it('accepts it where two may be inside at once, and not where they must', () => {
      expect(
        checkLoss(losing().exitAndRelease('c1'), mayViolate('mutual-exclusion:split-brain', ''))
          .verdict,
      ).toBe('pass');
      expect(
        checkLoss(losing().exitAndRelease('c1'), mayViolate('mutual-exclusion:overrun', ''))
          .verdict,
      ).toBe('inconclusive');
      expect(
        checkLoss(losing().exitAndRelease('c1'), violates('mutual-exclusion:split-brain', ''))
          .verdict,
      ).toBe('inconclusive');
    });

    it('finds nothing wrong where the holder leaves in time because it was told', () => {
      const leaves = (after: number): HistoryBuilder =>
        new HistoryBuilder({ ttl: 10_000, topology: 'single' })
          .acquireAndEnter('c1', { nodes: ['redis-1'] })
          .observed({ 'redis-1': 'c1' })
          .refused('c2')
          .observed({ 'redis-1': null })
          .wait(after)
          .line('c1', { type: 'exit', op: 1, key: KEY, lost: true });
      expect(checkLoss(leaves(300)).verdict).toBe('pass');
      expect(checkLoss(leaves(3_000)).verdict).toBe('inconclusive');
    });

    it('finds nothing wrong where a program may have left before', () => {
      const story = new HistoryBuilder({ ttl: 10_000, topology: 'single' })
        .acquire('c1', { nodes: ['redis-1'] })
        .line('c1', { type: 'enter', op: 1, key: KEY, program: true })
        .observed({ 'redis-1': 'c1' })
        .refused('c2')
        .observed({ 'redis-1': null })
        .line('c1', { type: 'exit', op: 1, key: KEY, left: true });
      expect(checkLoss(story).verdict).toBe('pass');
    });
  });

  it('remembers who had which of thousands of locks', () => {
    const had = (...contenders: readonly string[]): HistoryBuilder => {
      const story = new HistoryBuilder({ ttl: null });
      for (const contender of contenders) {
        for (let key = 0; key < 2_500; key += 1) {
          story
            .line(contender, { type: 'enter', op: key, key: `k${key}` })
            .line(contender, { type: 'exit', op: key, key: `k${key}` });
        }
      }
      return story;
    };
    expect(check(had('a', 'b')).verdict).toBe('pass');
    expect(check(had('a', 'a')).verdict).toBe('inconclusive');
  });
});
