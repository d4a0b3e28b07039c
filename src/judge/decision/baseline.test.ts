import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { type Expectation, mayViolate } from '../../model/expectation.ts';
import type { CheckName } from '../../model/failures.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { CheckResult, RunResult } from '../../model/verdict.ts';
import { checkHistory } from '../check-history.ts';
import { judge } from '../verdict/judge.ts';
import {
  type Accepted,
  acceptableFailuresOf,
  acceptingLosses,
  baselineChanges,
  entriesWithUnknownNames,
  failsWithoutFault,
  obsoleteEntries,
  withAccepted,
} from './baseline.ts';

const HOLDS = parseExpect('holds');
const WHICH = { scenario: 'pause-holder', lock: 'redlock', topology: 'independent' };
const TODAY = { date: '2026-12-21', reason: '', isUncovered: () => false };

const entry = (accepts: readonly string[], more: Partial<Accepted> = {}): Accepted => ({
  ...WHICH,
  accepts,
  reason: 'jobs are idempotent',
  date: '2026-01-01',
  ...more,
});

const NODES = { nodes: ['redis-1'] };
const both = (story: HistoryBuilder) =>
  story.acquireAndEnter('c2', NODES).exitAndRelease('c1').exitAndRelease('c2');
/** Both leases run, for the server has lost the first one: a split brain. */
const splitBrain = () =>
  both(
    new HistoryBuilder()
      .acquireAndEnter('c1', NODES)
      .refused('c3')
      .fault('kill', 'inject')
      .fault('kill', 'proved')
      .fault('kill', 'heal')
      .fault('kill', 'healed')
      .wait(100),
  );
const quiet = () =>
  new HistoryBuilder()
    .acquireAndEnter('c1')
    .refused('c3')
    .exitAndRelease('c1')
    .acquireAndEnter('c2')
    .exitAndRelease('c2');

const judged = async (story: HistoryBuilder, expectation: Expectation): Promise<RunResult> => {
  const { verdict, asExpected, accepted, exitCode, checks } = await checkHistory(
    bytesOf(story.finish()),
    expectation,
  );
  return {
    ...WHICH,
    verdict,
    asExpected,
    ...(accepted !== undefined && { accepted }),
    exitCode,
    checks,
  } as RunResult;
};

/** Every such lock loses to this. */
const REFERENCE = { expectation: parseExpect('violated:mutual-exclusion:split-brain') };
const planned = (expectation: Expectation) => ({ expectation, reference: REFERENCE });
const with_ = (own: Expectation, ...accepts: string[]): Expectation =>
  withAccepted(planned(own), WHICH, [entry(accepts)]);

describe('an accepted failure', () => {
  it('is found in the run, and the same run is as expected then', async () => {
    const run = await judged(splitBrain(), HOLDS);
    expect(run).toMatchObject({ verdict: 'violated', exitCode: 1 });
    expect(acceptableFailuresOf(run)).toEqual(['violated:mutual-exclusion:split-brain']);
    expect(await judged(splitBrain(), with_(HOLDS, ...acceptableFailuresOf(run)))).toMatchObject({
      verdict: 'violated',
      exitCode: 0,
      asExpected: true,
    });
  });

  it.each([
    ['violated:mutual-exclusion:overrun', 1],
    ['unavailable', 1],
    ['violated:release', 1],
    ['violated:mutual-exclusion', 0],
    ['violated', 0],
    ['any', 0],
  ])('%s: a split brain ends with %i', async (accepts, exitCode) => {
    expect(await judged(splitBrain(), with_(HOLDS, accepts))).toMatchObject({ exitCode });
  });

  it('may be that a lock stands still, or misses a limit; and then it must be said', () => {
    const failing = (name: CheckName): CheckResult => ({
      name,
      verdict: 'fail',
      measured: { what: '', value: '' },
      values: {},
      findings: [],
    });
    const exitOf = (expectation: Expectation, ...checks: CheckResult[]): number =>
      judge({ checks, damage: [], unproved: [] }, expectation).exitCode;
    const still = failing('liveness');
    const limit = failing('thresholds');
    const release = failing('release');
    expect(exitOf(with_(HOLDS, 'unavailable'), still)).toBe(0);
    expect(exitOf(with_(HOLDS, 'violated:release'), still)).toBe(2);
    const both = acceptableFailuresOf({ verdict: 'violated', checks: [limit, release] });
    expect(both).toEqual(['violated:release', 'unavailable']);
    expect(exitOf(with_(HOLDS, ...both), limit, release)).toBe(0);
    expect(exitOf(with_(HOLDS, 'violated:release'), limit, release)).toBe(2);
  });

  it('must be caused by a fault, whatever the entry says', async () => {
    const restart = (story: HistoryBuilder) =>
      story
        .fault('kill', 'inject')
        .fault('kill', 'proved')
        .fault('kill', 'heal')
        .fault('kill', 'healed');
    const before = () =>
      restart(both(new HistoryBuilder().acquireAndEnter('c1', NODES).refused('c3')));
    for (const accepts of ['any', 'violated', 'violated:mutual-exclusion:split-brain']) {
      const run = await judged(before(), with_(HOLDS, accepts));
      expect(run).toMatchObject({ verdict: 'violated', exitCode: 1 });
      expect([acceptableFailuresOf(run), failsWithoutFault(run)]).toEqual([[], true]);
      expect(baselineChanges([], [run], TODAY)).toEqual([]);
    }
  });

  it('is limited to the failures of every lock of its kind, if the entry names no check', async () => {
    // c1 has another's key deleted, which lets c3 in.
    const chained = (): HistoryBuilder => {
      const story = splitBrain().acquireAndEnter('c2', NODES);
      const op = story.invoke('c1', 'release', { token: 'old' });
      const deleted = [{ node: 'redis-1', said: '1', at: story.now }] as const;
      return story
        .line('c1', { type: 'ok', op, f: 'release', key: KEY, answers: deleted })
        .acquireAndEnter('c3', NODES)
        .exitAndRelease('c2')
        .exitAndRelease('c3');
    };
    for (const accepts of ['any', 'violated']) {
      expect(await judged(chained(), with_(HOLDS, accepts))).toMatchObject({
        verdict: 'violated',
        exitCode: 1,
      });
    }
    const named = ['split-brain', 'chained'].map((name) => `violated:mutual-exclusion:${name}`);
    expect(await judged(chained(), with_(HOLDS, ...named))).toMatchObject({
      verdict: 'violated',
      exitCode: 0,
    });
  });

  it('need not appear, also where the scenario had asked for it', async () => {
    for (const own of ['holds', 'violated:mutual-exclusion', 'unavailable']) {
      expect(await judged(quiet(), with_(parseExpect(own), 'violated:release'))).toMatchObject({
        verdict: 'holds',
        exitCode: 0,
      });
    }
  });

  it('is so on its own servers and with its own lock only, however the names are written', () => {
    const isMet = (more: Partial<Accepted>): boolean =>
      withAccepted(planned(HOLDS), WHICH, [entry(['any'], more)]) !== HOLDS;
    expect([{}, { scenario: 'Pause-Holder', lock: 'REDLOCK' }].map(isMet)).toEqual([true, true]);
    expect(
      [{ lock: 'redlock-2' }, { topology: 'single' }, { scenario: 'failover' }].map(isMet),
    ).toEqual([false, false, false]);
  });
});

it('needs no entry for an occasional failure of every lock of the kind', async () => {
  const reference = { expectation: mayViolate('mutual-exclusion:split-brain', 'it may be lost') };
  const lucky = withAccepted({ expectation: HOLDS, reference }, WHICH, []);
  expect(await judged(splitBrain(), lucky)).toMatchObject({
    verdict: 'violated',
    exitCode: 0,
    accepted: 'it may be lost',
  });
  expect(await judged(quiet(), lucky)).toMatchObject({ verdict: 'holds', exitCode: 0 });
  expect(withAccepted({ expectation: HOLDS, reference: { expectation: HOLDS } }, WHICH, [])).toBe(
    HOLDS,
  );
});

it('gives the reason of an entry only for a failure that it accepts', async () => {
  const reasonOf = async (
    history: HistoryBuilder,
    accepts: string,
    more: Partial<Accepted> = {},
  ): Promise<string | undefined> =>
    (await judged(history, withAccepted(planned(HOLDS), WHICH, [entry([accepts], more)]))).accepted;
  expect(await reasonOf(splitBrain(), 'violated:mutual-exclusion:split-brain')).toBe(
    'jobs are idempotent',
  );
  expect(await reasonOf(splitBrain(), 'any', { reason: '' })).toBe('nobody has said why');
  expect(await reasonOf(splitBrain(), 'violated:release')).toBeUndefined();
  expect(await reasonOf(quiet(), 'any')).toBeUndefined();
});

it('is about a command as it is written, and about a built-in lock in any case', () => {
  const about = (lock: string, written: string): boolean =>
    withAccepted(planned(HOLDS), { ...WHICH, lock }, [entry(['any'], { lock: written })]) !== HOLDS;
  expect([about('redlock', 'Redlock'), about('python worker.py', 'python worker.py')]).toEqual([
    true,
    true,
  ]);
  expect([
    about('python Worker.py', 'python worker.py'),
    about('a/lock.mjs', 'A/lock.mjs'),
  ]).toEqual([false, false]);
});

describe('after the runs', () => {
  it('a new failure is added, with an empty reason', async () => {
    const run = await judged(splitBrain(), HOLDS);
    const other = { ...(await judged(quiet(), HOLDS)), lock: 'single' };
    const after = {
      ...WHICH,
      accepts: ['violated:mutual-exclusion:split-brain'],
      reason: '',
      date: '2026-12-21',
    };
    expect(baselineChanges([], [run, run, other], TODAY)).toEqual([{ after }]);
  });

  it('an entry stays as it is, grows with new failures, and is removed when its runs hold', async () => {
    const before = entry(['violated:mutual-exclusion:split-brain']);
    const same = await judged(splitBrain(), withAccepted(planned(HOLDS), WHICH, [before]));
    expect(baselineChanges([before], [same], TODAY)).toEqual([{ before, after: before }]);

    const milder = entry(['unavailable']);
    const worse = await judged(splitBrain(), withAccepted(planned(HOLDS), WHICH, [milder]));
    const after = {
      ...milder,
      accepts: ['unavailable', 'violated:mutual-exclusion:split-brain'],
      date: '2026-12-21',
    };
    expect(baselineChanges([milder], [worse], TODAY)).toEqual([{ before: milder, after }]);

    const better = await judged(quiet(), withAccepted(planned(HOLDS), WHICH, [before]));
    expect(obsoleteEntries([before], [better])).toEqual([before]);
    expect(baselineChanges([before], [better], TODAY)).toEqual([{ before }]);
  });

  it('an entry stays where nothing was run, or proved', async () => {
    const before = entry(['any']);
    const better = await judged(quiet(), HOLDS);
    const nothing = [
      [],
      [{ ...better, lock: 'other' }],
      [better, { ...better, verdict: 'inconclusive', exitCode: 3, asExpected: false }],
    ];
    for (const runs of nothing) {
      expect(baselineChanges([before], runs as RunResult[], TODAY)).toEqual([
        { before, after: before },
      ]);
    }
  });
});

describe('a scenario with long work', () => {
  it('accepts the overrun that it causes', () => {
    const workload = {
      contenders: 2,
      ttl: 1_000,
      hold: [2_000, 2_000],
      think: [0, 0],
      retry: [0, 0],
    } as const;
    const story = {
      workload,
      steps: [],
      recovery: { grants: 1, within: 1 },
      coverage: { faultsMeetLiveLock: false },
      expect: HOLDS,
    };
    const overrun = { check: 'mutual-exclusion', class: 'overrun' };
    const accepted = (hold: number) =>
      acceptingLosses(
        {
          expectation: HOLDS,
          reference: { expectation: HOLDS },
          story: { ...story, workload: { ...workload, hold: [hold, hold] } },
        },
        'short jobs',
      );
    expect(accepted(2_000)).toMatchObject({ accepted: { violations: [overrun] } });
    expect(accepted(500)).toMatchObject({ accepted: { violations: [] } });
  });
});

describe('an entry whose lock or scenario has another name now', () => {
  const known = {
    scenarios: ['pause-holder', 'failover'],
    locks: ['redlock', 'single'],
    asked: ['pause-holder'],
  };
  const run = { ...WHICH, asExpected: true } as RunResult;
  const failing = { ...run, asExpected: false };
  const own = 'python worker.py';
  const isStray = (
    more: Partial<Accepted>,
    runs: readonly RunResult[],
    asked = known.asked,
    others: readonly Accepted[] = [],
  ): boolean =>
    entriesWithUnknownNames([entry(['any'], more), ...others], runs, {
      ...known,
      requestedScenarios: asked,
    }).length > 0;

  it('is reported if nothing has the old name', () => {
    expect(isStray({ scenario: 'pause-owner' }, [run])).toBe(true);
    expect(isStray({ lock: 'redlok' }, [run])).toBe(true);
    expect(
      isStray({ scenario: 'orders' }, [{ ...failing, scenario: 'orders-2' }], ['orders-2']),
    ).toBe(true);
    expect(isStray({ lock: own }, [{ ...failing, lock: 'python lock_worker.py' }])).toBe(true);
  });

  it('is not taken for one that this command leaves out', () => {
    expect(isStray({}, [run])).toBe(false);
    expect(isStray({ scenario: 'failover' }, [failing])).toBe(false);
    expect(isStray({ lock: 'single' }, [failing])).toBe(false);
    expect(isStray({ topology: 'single', lock: 'redlok' }, [failing])).toBe(false);
    // The entry belongs to another part of the same command.
    expect(
      isStray(
        { scenario: 'orders' },
        [{ ...failing, scenario: 'payments' }],
        ['orders', 'payments'],
      ),
    ).toBe(false);
    // The entry belongs to another scenario file, or another lock, with the same baseline.
    expect(isStray({ scenario: 'orders' }, [{ ...run, scenario: 'payments' }], ['payments'])).toBe(
      false,
    );
    expect(isStray({ lock: own }, [{ ...run, lock: 'python other.py' }])).toBe(false);
    const other = { ...failing, lock: 'python other.py' };
    expect(
      isStray({ lock: own }, [other], known.asked, [entry(['any'], { lock: other.lock })]),
    ).toBe(false);
  });
});
