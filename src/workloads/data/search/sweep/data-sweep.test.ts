/** What the sweep of the data makes of the outcomes of fake runs, and what `test` then answers. */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RACE_FIRST } from '../../../../model/data.ts';
import { FIXED_CLOCK } from '../../../../model/fixed-clock.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery, QueryPurpose } from '../../../../model/stored/call-query.ts';
import type { DataFacts } from '../../../../model/stored/data-facts.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { joinedFaults, NO_SERIAL_FACTS } from '../../../../model/test-facts.ts';
import { answerOf, needsAction } from '../../../../report/answer/answer.ts';
import { hasResult, resultInWords } from '../../../../report/answer/problem.ts';
import { mergeParts } from '../../../../report/outcome/merge-parts.ts';
import { isInShard } from '../../../../search/planned-trial.ts';
import { Slots } from '../../../../testbed/slots.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { namesOf, place, profileOf, SERVICE, serviceOn } from '../../service/service.fixture.ts';
import { pairNameOf } from '../plan/pairs.ts';
import { DataSweep, type DataSweepOptions } from './data-sweep.ts';
import {
  breaking,
  FakeRuns,
  HOLDS,
  KEPT_OUT,
  type Play,
  PREFLIGHT,
  PROFILE,
  RUN_FAILS,
} from './fake-runs.fixture.ts';
import { LiveRuns } from './live-runs.ts';

/** Makes the whole sweep with one place, and checks that it never has a second run up. */
const sweepWith = async (
  play: Play,
  { tasks = [], ...options }: Partial<DataSweepOptions & Pick<FakeRuns, 'tasks'>> = {},
) => {
  const fakes = new FakeRuns(play);
  fakes.tasks = tasks;
  fakes.service = options.service ?? SERVICE;
  const places = new Slots(1);
  const first = await fakes.start();
  await using runs = new LiveRuns({ first, admit: () => places.take(), start: fakes.start });
  const finds: string[] = [];
  const sweep = new DataSweep({
    service: SERVICE,
    profile: PROFILE,
    runs,
    ignored: [],
    signal: new AbortController().signal,
    onInternalError: (error) => expect.unreachable(error.message),
    onWarning() {},
    onFind: (_, trial) => finds.push(trial),
    ...options,
  });
  await sweep.race();
  if (!options.signal?.aborted && !options.isRacesOnly) {
    await sweep.planFaults();
    await sweep.injectFaults();
  }
  expect(fakes.mostUp).toBe(1);
  const { played, excerpts } = fakes;
  const trialsOf = (fault: string): string[] =>
    namesOf(played.filter(({ trial }) => trial.fault === fault && !trial.inTurn));
  const kept = excerpts.filter(({ folder }) => existsSync(folder));
  return { sweep, facts: sweep.facts, finds, played, trialsOf, kept };
};

/** Merges the parts as `merge` does, after a trip through JSON. */
const verdictOf = (...parts: DataFacts[]) => {
  const reports = parts.map((data, index) => ({
    version: '0',
    file: 'part.json',
    runs: ['calls-in-turn', 'data/another-run'].map((scenario) => ({
      ...PREFLIGHT,
      scenario,
      lock: 'python shop.py',
    })),
    skipped: [],
    shard: { index: index + 1, total: parts.length, options: {}, runs: [] },
    test: {
      required: [],
      ignored: [],
      unfinished: [],
      isOutOfTime: false,
      sweep: { requests: 0, trials: 0, tried: 0, skipped: 'no lock' },
      data: { ...data, withoutLock: 'no lock' },
    },
  }));
  const { exitCode, headline, problems, situations } = answerOf(
    mergeParts(JSON.parse(JSON.stringify(reports))),
  );
  return {
    exitCode,
    headline,
    objections: problems
      .filter(needsAction)
      .map(({ title, effects }) => [`${title}.`, ...effects].join(' '))
      .join('\n'),
    rows: Object.fromEntries(
      situations.rows.map((row) => [
        row.question,
        hasResult(row) ? resultInWords(row) : `not tested: ${row.text}`,
      ]),
    ),
    whenPaused: situations.questions.find(({ name }) => name === 'holder-paused'),
  };
};

const RACE = breaking('data:race');
const SUSPECT = 'race-at-2-second';

/** The trial `name` has these outcomes in turn, and then passes like all others. */
const withOutcomes =
  (name: string, ...outcomes: TrialOutcome[]): Play =>
  (_, played) =>
    (played === name && outcomes.shift()) || HOLDS;
const racy: Play = (_, name) => (name === SUSPECT ? RACE : HOLDS);

it('takes equal values for chance, unless every repeat has them', async () => {
  const equal = { ...RACE, mayBeChance: true } as TrialOutcome;
  const { facts, kept } = await sweepWith(withOutcomes(SUSPECT, equal, equal));
  expect([verdictOf(facts).exitCode, kept]).toEqual([0, []]);
  expect((await sweepWith((_, name) => (name === SUSPECT ? equal : HOLDS))).finds).toEqual([
    SUSPECT,
  ]);
});

describe('a test of nothing but failovers', () => {
  const service = { ...serviceOn('managed', 'postgresql'), isOnlyFailovers: true };
  const options = { service, only: ['failover'], areStartsCostly: true };
  const onRedis = (purpose: QueryPurpose) => place(purpose, { node: 'redis-1' });
  const writes = (details = {}) =>
    ['one', 'two', 'three'].map((shape) => place('statement', { shape, ...details }));
  const profileWith = (places: CallQuery[], details = {}) =>
    profileOf(places, { sqlServers: ['data'], ...details });
  const LOCKED = profileWith(
    [onRedis('lock'), place('read'), ...writes({ isLocked: true }), place('statement')],
    { locks: true },
  );
  const FREE: TrialOutcome = { result: 'holds', race: {} as RaceLine };
  const racesOf = async (profile: CallProfile, outcome: TrialOutcome) =>
    (await sweepWith(() => outcome, { ...options, profile })).trialsOf('race');

  it('races only writes, and first those under a lock that the queries show', async () => {
    const races = await racesOf(LOCKED, HOLDS);
    expect(races).toEqual(['race-at-3-one', 'race-at-5-three', 'race-at-6-statement']);
  });

  it.each([
    ['a lock that the queries show', { isLocked: true as const }, HOLDS, 1, 12],
    ['a claim that they do not show', {}, HOLDS, 2, 12],
    ['nothing', {}, FREE, 1, 0],
  ])('needs few races for 20 writes under %s', async (_, details, outcome, races, failovers) => {
    const inserts = Array.from({ length: 20 }, (_, index) =>
      place('statement', { shape: `INSERT ${index}`, ...details }),
    );
    const profile = profileWith([onRedis('command'), ...inserts], { locks: 'isLocked' in details });
    const { trialsOf } = await sweepWith(() => outcome, { ...options, profile });
    expect([trialsOf('race').length, trialsOf('failover').length]).toEqual([races, failovers]);
  });

  it('races nothing if no failover could take a claim away', async () => {
    expect(await racesOf(profileWith([onRedis('read'), ...writes()]), HOLDS)).toEqual([]);
  });

  it('races the writes that follow a command to Redis, which may be a lock too', async () => {
    const underOtherLock = place('statement', { shape: 'total', isLocked: true });
    const profile = profileWith(
      [onRedis('command'), ...writes(), underOtherLock, { ...onRedis('command'), count: 2 }],
      { locks: true },
    );
    expect(await racesOf(profile, FREE)).toHaveLength(3);
  });

  it('takes its lock from a task, although the request has none', async () => {
    const lock = { node: 'redis-1', shape: 'SET NX', key: 'sweep', isPerRound: true } as const;
    const tasks = [{ lock, at: place('read', { shape: 'due', isShared: true }), places: [] }];
    const profile = profileWith(writes());
    const { trialsOf, facts } = await sweepWith(() => FREE, { ...options, profile, tasks });
    expect([trialsOf('failover'), facts.showsNoLock]).toEqual([
      ['failover-at-due-of-a-task'],
      undefined,
    ]);
  });

  it('does not count its few races as a search for races', async () => {
    const { facts } = await sweepWith(() => HOLDS, { ...options, profile: LOCKED });
    expect(facts.searched?.race).toEqual([]);
  });

  it('takes the lock away in the first run', async () => {
    const { played } = await sweepWith(() => HOLDS, { ...options, profile: LOCKED });
    const inFirstRun = played.filter(({ run }) => run === 1).map(({ trial }) => trial.fault);
    expect([...new Set(inFirstRun)]).toEqual(['race', 'failover']);
  });

  it('blames a race, and not the loss of the lock, for what needs no fault', async () => {
    const play: Play = (_, name) => (name === 'race-at-5-three' ? RACE : HOLDS);
    const { finds, trialsOf } = await sweepWith(play, { ...options, profile: LOCKED });
    expect([finds, trialsOf('failover')]).toEqual([['race-at-5-three'], []]);
  });
});

describe('a correct service', () => {
  it('passes after each trial was played once, and all races on the first run', async () => {
    const { facts, played, kept } = await sweepWith(() => HOLDS);
    expect(verdictOf(facts).exitCode).toBe(0);
    expect(new Set(namesOf(played)).size).toBe(played.length);
    expect(played.filter(({ trial, run }) => trial.fault === 'race' && run > 1)).toEqual([]);
    expect(kept).toEqual([]);
  });

  it('does not pass if no query could be held back', async () => {
    const { facts } = await sweepWith(({ at }) => (at ? { result: 'absent', why: '' } : HOLDS));
    expect(verdictOf(facts).exitCode).toBe(3);
  });

  it('passes without a trial whose query belongs to background work', async () => {
    const { facts } = await sweepWith(withOutcomes(SUSPECT, { result: 'absent', why: '' }));
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('does not pass if a trial gets no answer in three tries', async () => {
    const { facts, played } = await sweepWith((_, name) => (name === SUSPECT ? RUN_FAILS : HOLDS));
    expect(played.filter(({ name }) => name === SUSPECT)).toHaveLength(3);
    expect(verdictOf(facts)).toMatchObject({
      exitCode: 3,
      objections:
        'A part of the test got no result. In the trial race-at-2-second, redis-1 did not start. Not finished: 1 race.',
    });
  });

  it('gets no further trial after the time limit, and does not pass', async () => {
    const limit = new AbortController();
    const play: Play = (_, name) => {
      if (name === SUSPECT) limit.abort();
      return HOLDS;
    };
    const { facts, played } = await sweepWith(play, { signal: limit.signal });
    expect([played.at(-1)?.name, verdictOf(facts).exitCode]).toEqual([SUSPECT, 3]);
  });

  it.each<[Partial<RaceLine>, boolean]>([
    [{ keptOut: 'refused' }, true],
    [{ keptOut: 'refused', foundDone: true }, false],
    [{ keptOut: 'blocked' }, false],
    [{}, false],
  ])('shows a lock if the second call meets %j: %s', async (race, showsLock) => {
    const { sweep } = await sweepWith(() => ({ result: 'holds', race: race as RaceLine }));
    expect(sweep.showsLock).toBe(showsLock);
  });
});

describe('a failure', () => {
  it('is repeated on the same run, and then made in turn', async () => {
    const events: string[] = [];
    const { played } = await sweepWith(
      (trial, name) => {
        events.push(trial.inTurn?.join(' then ') ?? name);
        return racy(trial, name);
      },
      { onFind: () => events.push('proved') },
    );
    expect(events.slice(events.indexOf(SUSPECT), events.indexOf('proved'))).toEqual([
      SUSPECT,
      SUSPECT,
      'c1 then c2',
      'c2 then c1',
    ]);
    expect(played.filter(({ name, run }) => name.startsWith(SUSPECT) && run > 1)).toEqual([]);
  });

  it('leaves only its proof once it is confirmed', async () => {
    const { finds, kept, facts } = await sweepWith(racy);
    const about = ['', '-try2', '-in-turn', '-in-turn-try2'].map((suffix) => SUSPECT + suffix);
    expect(kept).toEqual([{ about, folder: expect.any(String) }]);
    expect([finds, facts.seenOnce]).toEqual([[SUSPECT], undefined]);
  });

  it('gets fresh servers without a restore, and no control that the first run has made', async () => {
    const { played, finds } = await sweepWith(racy, { profile: { ...PROFILE, restores: false } });
    const tries = played.filter(({ name }) => name.startsWith(SUSPECT));
    expect(tries.map(({ trial }) => trial.inTurn)).toEqual([undefined, undefined, ['c2', 'c1']]);
    expect([finds, new Set(tries.map(({ run }) => run)).size]).toEqual([[SUSPECT], 3]);
  });

  it('is a bug even if only a later repeat shows it', async () => {
    const { finds } = await sweepWith(withOutcomes(SUSPECT, RACE, RUN_FAILS, HOLDS, RACE));
    expect(finds).toEqual([SUSPECT]);
  });

  it('of plain calls is repeated for more rounds, since they collide by chance', async () => {
    const { finds, played } = await sweepWith(withOutcomes('race-plain', RACE, RACE));
    const [first = 0, repeat] = played.flatMap(({ trial }) => trial.rounds ?? []);
    expect(repeat).toBeGreaterThan(first);
    expect(finds).toEqual(['race-plain']);
  });
});

it('lets a retry mend the data for long only if the races could not show every claim', async () => {
  const repairTimeAfter = async (play: Play) =>
    (await sweepWith(play)).played.findLast(({ trial }) => trial.fault === 'kill')?.trial
      .repairTime;
  expect(await repairTimeAfter(racy)).toBe(35_000);
  expect(await repairTimeAfter(() => HOLDS)).toBeUndefined();
});

it('repeats a failure on fresh servers if late work may have spoiled the restore', async () => {
  const doubtful = { ...RACE, isRestoreInDoubt: true };
  const { played, finds } = await sweepWith(withOutcomes(SUSPECT, doubtful, RACE));
  const [first, repeat] = played.filter(({ name }) => name === SUSPECT);
  expect(repeat?.run).not.toBe(first?.run);
  expect(finds).toEqual([SUSPECT]);
});

describe('a failure is seen once', () => {
  const expectSeenOnce = async (play: Play, why: string, options?: Partial<DataSweepOptions>) => {
    const { facts, finds, kept } = await sweepWith(play, options);
    expect(finds).toEqual([]);
    expect(kept).toMatchObject(
      (facts.seenOnce ?? []).map(({ trial }) => ({ about: [trial], isUnconfirmed: true })),
    );
    const evidence = basename(kept[0]?.folder ?? '');
    const { facts: clean } = await sweepWith(() => HOLDS);
    // The last has no open trials, so the sighting alone must keep it from passing.
    const merges = [[facts], [clean, facts], [facts, clean], [{ ...facts, faults: clean.faults }]];
    for (const parts of merges) {
      expect(verdictOf(...parts)).toMatchObject({
        exitCode: 3,
        headline: expect.stringContaining('an invariant failed'),
        objections: expect.stringMatching(`orders = 2.*It was seen once.*${why}.*${evidence}`),
      });
    }
  };

  it('if it does not repeat', () => expectSeenOnce(withOutcomes(SUSPECT, RACE), 'not again'));

  it('and its query still gets the faults, which may show why it failed', async () => {
    const { trialsOf } = await sweepWith(withOutcomes(SUSPECT, RACE));
    expect(trialsOf('delay')).toContain('delay-at-2-second');
  });

  it('if its repeats give no answer', () =>
    expectSeenOnce(
      withOutcomes(SUSPECT, RACE, RUN_FAILS, RUN_FAILS, RUN_FAILS),
      'repeats gave no answer',
    ));

  it('but not if its repeat breaks the data in another way', async () => {
    const { facts, finds } = await sweepWith(
      withOutcomes(SUSPECT, RACE, breaking('data:stale-holder')),
    );
    expect({ finds, seenOnce: facts.seenOnce }).toEqual({ finds: [SUSPECT], seenOnce: undefined });
  });

  it.each(['c1', 'c2'])('if its calls also fail in turn, beginning with %s', (instance) =>
    expectSeenOnce(
      (trial, name) => (trial.inTurn?.[0] === instance ? breaking(undefined) : racy(trial, name)),
      'also fails when the same 2 requests run one after the other',
    ),
  );

  it('if its calls give no answer in turn', () =>
    expectSeenOnce(
      (trial, name) => (trial.inTurn ? RUN_FAILS : racy(trial, name)),
      'gave no answer one after the other',
    ));

  it('if the fault of a server gives no answer between two calls', () =>
    expectSeenOnce(({ fault, at }) => {
      if (fault !== 'restart') return HOLDS;
      return at ? breaking('data:stale-holder') : RUN_FAILS;
    }, 'between two requests gave no answer'));

  it.each([
    ['the trial', 1],
    ['its repeat', 2],
    ['its control', 3],
  ])('if the time runs out with %s', (_, lastPlay) => {
    const limit = new AbortController();
    let plays = 0;
    const play: Play = (_trial, name) => {
      if (!name.startsWith(SUSPECT)) return HOLDS;
      plays += 1;
      if (plays === lastPlay) limit.abort();
      return limit.signal.aborted && plays > 1 ? RUN_FAILS : RACE;
    };
    return expectSeenOnce(play, 'the test ended before', { signal: limit.signal });
  });
});

describe('a proved race', () => {
  const everyRace: Play = ({ fault, inTurn }) => (fault === 'race' && !inTurn ? RACE : HOLDS);

  it('completes its walk, and drops the races and faults that could only repeat it', async () => {
    const { sweep, facts, trialsOf } = await sweepWith(everyRace);
    expect(trialsOf('race')).toEqual([
      'race-at-3-third',
      'race-at-3-third',
      'race-at-1-first',
      'race-at-2-second',
    ]);
    expect([sweep.hasRace, facts.faults['delay']?.skipped]).toEqual([true, RACE_FIRST]);
    expect(facts.faults['kill']).toEqual({ trials: 3, held: 3 });
  });

  it('leaves the races under a lock, so that a stale holder is still found', async () => {
    const profile = profileOf(['command', place('command', { isLocked: true })]);
    const play: Play = (trial, name) => {
      if (trial.fault === 'pause') return breaking('data:stale-holder');
      return trial.at?.isLocked ? HOLDS : everyRace(trial, name);
    };
    const { finds } = await sweepWith(play, { profile });
    expect(finds).toEqual(['race-at-1-command', 'pause-at-2-command']);
  });
});

it('lists a clock jump as not tested if the clock of the server stays', async () => {
  const { facts } = await sweepWith(({ fault }) =>
    fault === 'clock-jump' ? { result: 'open', why: FIXED_CLOCK } : HOLDS,
  );
  expect(facts.faults['clock-jump']).toEqual({ trials: 0, held: 0, skipped: FIXED_CLOCK });
  expect(verdictOf(facts).exitCode).toBe(0);
});

describe('the timing of a takeover', () => {
  const isTiming = ({ patience = 0 }: DataTrial): boolean => patience > 30_000;

  it('is tried again if its run fails', async () => {
    const { facts } = await sweepWith(withOutcomes('kill-at-1-first', RUN_FAILS, RUN_FAILS));
    expect(facts.faults['pause']).toEqual({ trials: 3, held: 3 });
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('does not blame the lock or end green if it never gets an answer', async () => {
    const { facts, trialsOf } = await sweepWith((trial) => (isTiming(trial) ? RUN_FAILS : HOLDS));
    const reason = /the test's own measurement of a takeover failed.*redis-1 did not start/i;
    expect(verdictOf(facts)).toMatchObject({
      exitCode: 3,
      objections: expect.stringMatching(reason),
      whenPaused: { result: 'untested', text: expect.stringMatching(reason) },
    });
    expect(trialsOf('pause')).toEqual([]);

    const { facts: complete } = await sweepWith(() => HOLDS);
    expect(verdictOf(facts, complete).exitCode).toBe(3);
    expect(verdictOf(complete, facts).exitCode).toBe(3);
  });

  it('says that the lock outlasts the wait if the second call stays out', async () => {
    const race = { barrier: 'redis-1', keptOut: 'refused' } as RaceLine;
    const profile = { ...PROFILE, locks: true } as const;
    const { facts } = await sweepWith(() => ({ result: 'holds', race }), { profile });
    expect(facts.faults['pause']?.skipped).toContain('lasted longer than the test waits');
    expect(verdictOf(facts).exitCode).toBe(0);
  });
});

describe('a bug', () => {
  const HALF_DONE = breaking('data:half-done');
  const IGNORING = { ignored: ['data:half-done'] };
  const twoBugs: Play = ({ fault, at }) => {
    if (fault !== 'pause') return HOLDS;
    return at?.shape === 'second' ? breaking('data:stale-holder') : HALF_DONE;
  };

  it('makes the other trials of its fault needless', async () => {
    const { finds, trialsOf, facts } = await sweepWith(twoBugs);
    expect([finds, trialsOf('pause').length]).toEqual([['pause-at-3-third'], 2]);
    expect(facts.faults['pause']).toEqual({
      trials: 3,
      held: 0,
      isBroken: true,
      provedBy: ['data/pause-at-3-third'],
    });
  });

  it('has one proof for all the faults that show it', async () => {
    const { finds, facts } = await sweepWith(({ fault }) =>
      fault === 'pause' || fault === 'kill' ? HALF_DONE : HOLDS,
    );
    const proofs = finds.map((trial) => `data/${trial}`);
    expect(proofs).toHaveLength(1);
    expect(['pause', 'kill'].map((fault) => facts.faults[fault]?.provedBy)).toEqual([
      proofs,
      proofs,
    ]);
  });

  it('hides no other if it is ignored, and is confirmed only once', async () => {
    const { finds, trialsOf } = await sweepWith(twoBugs, IGNORING);
    expect(finds).toEqual(['pause-at-3-third', 'pause-at-2-second']);
    expect(trialsOf('pause')).toHaveLength(5);
  });

  it('does not count trials without an answer as done if it is ignored', async () => {
    const withSecond = async (outcome: TrialOutcome) => {
      const play: Play = (trial, name) =>
        name === 'pause-at-2-second' ? outcome : twoBugs(trial, name);
      return (await sweepWith(play, IGNORING)).facts;
    };
    const open = await withSecond(RUN_FAILS);
    const complete = await withSecond(HOLDS);
    expect(verdictOf(open).objections).toContain('A part of the test got no result.');
    expect(verdictOf(complete).exitCode).toBe(0);
    expect(verdictOf(open, complete).objections).toContain('A part of the test got no result.');
  });

  it('is accepted in a trial where it did not repeat, once it is confirmed and ignored', async () => {
    const onlyOnce = withOutcomes('pause-at-1-first', HALF_DONE);
    const play: Play = (trial, name) =>
      name === 'pause-at-2-second' ? HALF_DONE : onlyOnce(trial, name);
    const { facts, finds } = await sweepWith(play, IGNORING);
    expect(finds).toEqual(['pause-at-2-second']);
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('does not end the trials of another fault if it is an ignored race', async () => {
    const { facts, finds } = await sweepWith(withOutcomes('pause-at-1-first', RACE, RACE), {
      ignored: ['data:race'],
    });
    expect(finds).toEqual(['pause-at-1-first']);
    expect(facts.faults['pause']).toMatchObject({ trials: 3, held: 2 });
    expect(verdictOf(facts)).toMatchObject({ exitCode: 0, whenPaused: { text: RACE_FIRST } });
  });

  it('is none if the fault of a server also breaks the data between two calls', async () => {
    const { facts, finds, kept } = await sweepWith(({ fault }) =>
      fault === 'restart' ? breaking('data:stale-holder') : HOLDS,
    );
    expect([finds, kept]).toEqual([[], []]);
    expect(facts.faults['restart']?.skipped).toContain('destroys data on its server');
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('is one if that fault does no harm between two calls', async () => {
    const { finds } = await sweepWith(({ fault, at }) =>
      fault === 'restart' && at ? breaking('data:stale-holder') : HOLDS,
    );
    expect(finds).toEqual(['restart-at-3-third']);
  });

  it('is one if a stale read does more harm than that fault does between two calls', async () => {
    const failing = (...harm: string[]) =>
      ({
        ...breaking('data:stale-holder'),
        harm,
        staleRead: { side: 1, position: 9 },
      }) as TrialOutcome;
    const { finds, facts } = await sweepWith(({ fault, at }) => {
      if (fault !== 'restart') return HOLDS;
      return at?.shape === 'second' ? failing('token', 'balance') : failing('token');
    });
    expect(finds).toEqual(['restart-at-2-second']);
    expect(facts.faults['restart']?.isBroken).toBe(true);
  });

  it.each([[undefined], [['failover']]])(
    'is not missed by a failover, which usually tries two places, with --only %j',
    async (only) => {
      const { facts } = await sweepWith(
        ({ fault, at }) =>
          at?.shape === 'second' && ['pause', 'failover'].includes(fault)
            ? breaking('data:stale-holder')
            : HOLDS,
        { service: serviceOn('sentinel', 'postgresql'), only },
      );
      expect(facts.faults['failover']?.isBroken).toBe(true);
    },
  );

  it('is proved by a failover, although a cut and a jump of the clock show it too', async () => {
    const { finds } = await sweepWith(
      ({ fault, at }) =>
        at && ['cut', 'clock-jump', 'failover'].includes(fault)
          ? breaking('data:stale-holder')
          : HOLDS,
      { service: serviceOn('sentinel', 'postgresql') },
    );
    expect(finds).toEqual(['failover-at-3-third']);
  });
});

describe.each(['race', 'pause', 'clock-jump', 'failover'])(
  'a %s that calls for holding both requests',
  (kind) => {
    const sweepIf = (withBothHeld: TrialOutcome) =>
      sweepWith(
        ({ fault, at, rivalAt }) => {
          if (rivalAt) return withBothHeld;
          return fault === kind && at?.shape === 'third' ? { ...HOLDS, rivalPlaces: [at] } : HOLDS;
        },
        { service: serviceOn('sentinel', 'postgresql') },
      );

    it('gets that trial', async () => {
      const { finds } = await sweepIf(breaking('data:stale-holder'));
      expect(finds).toEqual([`${kind}-at-3-third-and-other-at-third`]);
    });

    it('passes only if that trial does', async () => {
      const { facts, played } = await sweepIf(RUN_FAILS);
      expect(played.filter(({ trial }) => trial.rivalAt)).toHaveLength(3);
      expect(verdictOf(facts).exitCode).toBe(3);
      expect(verdictOf((await sweepIf(HOLDS)).facts).exitCode).toBe(0);
    });
  },
);

describe('the parts of --shard', () => {
  const PARTS = [1, 2].map((index) => ({ index, total: 2 }));

  it('share the faults, and add up to the whole test', async () => {
    const whole = await sweepWith(() => HOLDS);
    const parts = await Promise.all(PARTS.map((shard) => sweepWith(() => HOLDS, { shard })));
    for (const fault of ['pause', 'lost-reply', 'restart']) {
      const shared = parts.flatMap(({ trialsOf }) => trialsOf(fault));
      expect(shared.toSorted()).toEqual(whole.trialsOf(fault).toSorted());
    }
    expect(verdictOf(...parts.map(({ facts }) => facts)).exitCode).toBe(0);
  });

  it('count each race once if no faults follow', async () => {
    const racesOf = (options = {}) => sweepWith(() => HOLDS, { isRacesOnly: true, ...options });
    const whole = await racesOf();
    const parts = await Promise.all(PARTS.map((shard) => racesOf({ shard })));
    expect(parts.map(({ facts }) => facts.faults).reduce(joinedFaults)).toEqual(whole.facts.faults);
    expect(verdictOf(...parts.map(({ facts }) => facts)).exitCode).toBe(0);
  });

  it('each keep the failure that they have seen once', async () => {
    const trials = ['race-at-1-first', SUSPECT];
    const parts = await Promise.all(trials.map((name) => sweepWith(withOutcomes(name, RACE))));
    const { objections } = verdictOf(...parts.map(({ facts }) => facts));
    expect(objections?.match(/race-at-[\w-]+/g)).toEqual(trials);
  });

  it('do not pass if one could not plan its faults for a race of another', async () => {
    const parts = await Promise.all(
      PARTS.map((shard) => {
        const isForeign = !isInShard(SUSPECT, shard);
        return sweepWith((_, name) => (isForeign && name === SUSPECT ? RUN_FAILS : HOLDS), {
          shard,
        });
      }),
    );
    expect(verdictOf(...parts.map(({ facts }) => facts)).exitCode).toBe(3);
  });
});

describe('several requests', () => {
  const writing = (table: string) =>
    profileOf([place('command', { shape: table, touches: [table] })], {
      access: { reads: [], writes: [table] },
    });
  const profile = { ...writing('orders'), others: [writing('orders'), writing('reviews')] };
  const PAIRS = ['1-with-1', '1-with-2', '2-with-2', '3-with-3'];
  const PARTS = [1, 2, 3].map((index) => ({ index, total: 3 }));

  /** Every race of these pairs breaks the data. */
  const racingIn =
    (...pairs: string[]): Play =>
    ({ fault, pair, inTurn }) =>
      fault === 'race' && !inTurn && pairs.includes(pairNameOf(pair)) ? RACE : HOLDS;

  it('are raced in both directions wherever they share a table', async () => {
    const { facts, trialsOf } = await sweepWith(() => HOLDS, { profile });
    expect(
      trialsOf('race')
        .filter((name) => /^race-at-1-\w+-of/.test(name))
        .sort(),
    ).toEqual([
      'race-at-1-orders-of-1-with-1',
      'race-at-1-orders-of-1-with-2',
      'race-at-1-orders-of-2-with-1',
      'race-at-1-orders-of-2-with-2',
      'race-at-1-reviews-of-3-with-3',
    ]);
    expect(facts.pairs).toEqual({ requests: 3, raced: 4, skipped: 2 });
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it.each([true, false])(
    'are each raced with itself, then with the others, and then get faults (restores: %s)',
    async (restores) => {
      const { played } = await sweepWith(() => HOLDS, { profile: { ...profile, restores } });
      const stages = played.map(({ trial: { fault, pair } }) => {
        if (fault !== 'race') return 'faults';
        return pair?.[0] === pair?.[1] ? 'itself' : 'others';
      });
      expect(stages.filter((stage, index) => stage !== stages[index - 1])).toEqual([
        'itself',
        'others',
        'faults',
      ]);
    },
  );

  it('are raced pair by pair, also if a failure interrupts one', async () => {
    const play = withOutcomes('race-at-1-orders-of-1-with-1', RACE);
    const { played } = await sweepWith(play, { profile, isRacesOnly: true });
    const pairs = played.map(({ trial }) => pairNameOf(trial.pair));
    expect(pairs.filter((pair, index) => pair !== pairs[index - 1])).toEqual([
      '1-with-1',
      '2-with-2',
      '3-with-3',
      '1-with-2',
    ]);
    expect(namesOf(played)).toContain('race-plain-of-1-with-1');
  });

  it('give one finding for each pair that races, although the bug has one name', async () => {
    const { finds, kept } = await sweepWith(racingIn(...PAIRS), { profile });
    expect(finds.map((name) => name.split('-of-')[1]).sort()).toEqual(PAIRS);
    expect(kept).toHaveLength(PAIRS.length);
  });

  it('keep all trials of the other pairs after a finding', async () => {
    const trialsWith = async (play: Play) =>
      namesOf(
        (await sweepWith(play, { profile })).played.filter(
          ({ trial }) =>
            pairNameOf(trial.pair) === '3-with-3' &&
            ['race', 'kill', 'delay'].includes(trial.fault),
        ),
      ).sort();
    const usual = await trialsWith(() => HOLDS);
    expect(usual).toContain('delay-at-1-reviews-of-3-with-3');
    expect(await trialsWith(racingIn('1-with-1', '1-with-2'))).toEqual(usual);
  });

  it('confirm a finding with the same two requests in turn', async () => {
    const { played } = await sweepWith(racingIn('1-with-2'), { profile });
    expect(played.flatMap(({ trial }) => (trial.inTurn ? trial : []))).toMatchObject([
      { pair: [0, 1], sides: [1, 2] },
      { pair: [0, 1], sides: [2, 1] },
    ]);
  });

  it("do not let one pair's bug settle what another has left open or seen once", async () => {
    const seenOnce = withOutcomes('race-plain-of-1-with-1', RACE);
    const play: Play = (trial, name) => {
      if (name === 'race-plain-of-3-with-3') return RUN_FAILS;
      return trial.pair?.[1] === 0 ? seenOnce(trial, name) : racingIn('1-with-2')(trial, name);
    };
    const { facts } = await sweepWith(play, { profile });
    expect(facts.faults['race']).toMatchObject({ isBroken: true, left: 2 });
    expect(facts.seenOnce).toMatchObject([{ trial: 'race-plain-of-1-with-1' }]);
  });

  it('are divided by --shard, whose parts add up to the whole test', async () => {
    const play = racingIn('1-with-2', '3-with-3');
    const whole = await sweepWith(play, { profile });
    const parts = await Promise.all(PARTS.map((shard) => sweepWith(play, { profile, shard })));
    expect(parts.filter(({ played }) => played.length > 0).length).toBeGreaterThan(1);
    expect(parts.flatMap(({ played }) => namesOf(played)).sort()).toEqual(
      namesOf(whole.played).sort(),
    );
    expect(parts.flatMap(({ finds }) => finds).sort()).toEqual(whole.finds.toSorted());
    expect(parts.map(({ facts }) => facts.faults).reduce(joinedFaults)).toEqual(whole.facts.faults);
  });

  it.each([
    ['pass if every pair does', [], 0],
    ['do not pass if one pair could not be judged', ['Its orders do not repeat.'], 3],
  ])('in parts of which some have no pair %s', async (_, unjudged, exitCode) => {
    const service = {
      ...SERVICE,
      source: { ...SERVICE.source, service: { verifySerial: true } },
    } as const;
    const play: Play = ({ pair }) =>
      pairNameOf(pair) === '3-with-3'
        ? { ...HOLDS, serial: { ...NO_SERIAL_FACTS, unjudged } }
        : HOLDS;
    const parts = await Promise.all(
      [1, 2, 3, 4, 5].map((index) =>
        sweepWith(play, { profile, service, shard: { index, total: 5 } }),
      ),
    );
    expect(verdictOf(...parts.map(({ facts }) => facts)).exitCode).toBe(exitCode);
  });
});

describe('an application with a worker', () => {
  const service = {
    ...SERVICE,
    source: { ...SERVICE.source, roles: [{ name: 'web' }, { name: 'worker' }] },
  };
  const worker = 'worker';
  const profile = profileOf([
    place('command', { shape: 'enqueue' }),
    place('statement', { shape: 'bill', worker }),
    place('command', { shape: 'acknowledge', worker, isQueue: true }),
  ]);
  const sweepOfRoles = (play: Play, options = {}) =>
    sweepWith(play, { service, profile, ...options });
  const killsWorker = ({ fault, at }: DataTrial): boolean =>
    fault === 'kill' && at?.worker === worker;

  it('reports the same bug for each role, and skips the deploys of both', async () => {
    const { finds, trialsOf } = await sweepOfRoles(({ fault }) =>
      fault === 'kill' ? breaking('data:half-done') : HOLDS,
    );
    expect(finds.toSorted()).toEqual(['kill-at-1-enqueue', 'kill-at-2-bill-in-worker']);
    expect(trialsOf('deploy')).toEqual([]);
  });

  it('gives each role its own row, and its own deploy', async () => {
    const { facts, trialsOf } = await sweepOfRoles((trial) =>
      killsWorker(trial) ? breaking('data:lost-job') : HOLDS,
    );
    expect(verdictOf(facts).rows).toMatchObject({
      'a web instance dies': 'the data survives: checked in 1 trial',
      'a deploy stops a worker': 'not tested: a crash already breaks the data, so fix that first',
    });
    expect(facts.roles?.map(({ faults }) => faults['kill']?.isBroken)).toEqual([undefined, true]);
    expect(trialsOf('deploy')).toEqual(['deploy-at-1-enqueue']);
  });

  it('waits only once for a job that stays stored, and does not call that a pass', async () => {
    const unfinished = {
      result: 'unfinished-job',
      why: 'it is stored',
      job: { storedIn: ['running'] },
    } as const;
    const { facts, trialsOf } = await sweepOfRoles((trial) =>
      killsWorker(trial) ? unfinished : HOLDS,
    );
    expect(trialsOf('kill').filter((name) => name.endsWith(worker))).toHaveLength(1);
    expect(verdictOf(facts)).toMatchObject({
      exitCode: 0,
      rows: { 'a worker dies': 'not tested: it is stored' },
    });
  });

  it('holds a worker past the time after which its queue has recovered a job', async () => {
    const recovered = { ...HOLDS, race: { job: { doneAfter: 5_000 } } as RaceLine };
    const { played } = await sweepOfRoles((trial) => (killsWorker(trial) ? recovered : HOLDS));
    const pause = played.find(({ trial }) => trial.fault === 'pause' && trial.jobDeadline);
    expect(pause?.trial.at?.shape).toBe('bill');
    expect(pause?.trial.jobDeadline).toBeGreaterThan(10_000);
  });

  it('has no answer for a deploy of the whole if one role ignores SIGTERM', async () => {
    const deaf = { ...profile, deafRoles: { worker: 'sh swallows it' } };
    const { facts, trialsOf } = await sweepOfRoles(() => HOLDS, { profile: deaf });
    expect(trialsOf('deploy')).toEqual(['deploy-at-1-enqueue']);
    expect(facts.faults['deploy']?.skipped).toBe('it ignores SIGTERM, because sh swallows it');
  });

  it('leaves no fault of any role open if only races are asked for', async () => {
    const { facts } = await sweepOfRoles(() => HOLDS, { isRacesOnly: true });
    expect(Object.keys(facts.faults)).toEqual(['race']);
    expect(verdictOf(facts).exitCode).toBe(0);
  });

  it('holds a worker only in races of two instances', async () => {
    const { played } = await sweepOfRoles(() => HOLDS);
    const inWorker = played.filter(({ trial }) => trial.fault === 'race' && trial.at?.worker);
    expect(inWorker.map(({ trial }) => trial.oneInstance)).toEqual(Array(3).fill(undefined));
  });
});

it.for([
  ['repeated', false],
  [undefined, true],
] as const)(
  'takes a marker away after the harm %s without a rival: %s',
  async ([harm, isTaken]) => {
    const marker = place('command', { shape: 'SET NX', node: 'redis-1', touches: ['cooldown'] });
    const race = { ...KEPT_OUT, foundDone: true, lostWrites: { harm } } as RaceLine;
    const { trialsOf } = await sweepWith(() => ({ result: 'holds', race }), {
      service: serviceOn('managed', 'postgresql'),
      profile: profileOf([marker, place('statement')]),
      only: ['failover'],
    });
    expect(trialsOf('lost-write')).toHaveLength(1);
    expect(trialsOf('failover').length > 0).toBe(isTaken);
  },
);

describe('the lost locks of an application whose start is costly', () => {
  const COSTLY = {
    service: serviceOn('managed', 'postgresql'),
    only: ['failover'],
    areStartsCostly: true,
  };
  const LATER = 'failover-at-1-first';
  const runsOfFailovers = (played: FakeRuns['played']): number[] =>
    played.filter(({ trial }) => trial.fault === 'failover').map(({ run }) => run);

  it.each([
    ['share a run', {}, [2, 2, 2]],
    ['share none if starts are cheap', { areStartsCostly: false }, [2, 3, 4]],
    ['share none on Redis Cluster', { service: serviceOn('cluster', 'postgresql') }, [2, 3, 4]],
  ])('%s', async (_, options, runs) => {
    const { played, facts } = await sweepWith(() => HOLDS, { ...COSTLY, ...options });
    expect(runsOfFailovers(played)).toEqual(runs);
    expect(facts.faults['failover']).toMatchObject({ trials: 3, held: 3 });
  });

  it('blames no trial for a failure that it shows only after another failover', async () => {
    const play = withOutcomes(LATER, breaking('data:stale-holder'));
    const { played, facts, finds, kept } = await sweepWith(play, COSTLY);
    expect(played.filter(({ name }) => name === LATER).map(({ run }) => run)).toEqual([2, 3]);
    expect(facts.faults['failover']).toMatchObject({ trials: 3, held: 3 });
    expect([finds, kept]).toEqual([[], []]);
  });

  it('proves a bug with a trial and a control on fresh servers', async () => {
    const play: Play = (_, name) => (name === LATER ? breaking('data:stale-holder') : HOLDS);
    const { played, finds } = await sweepWith(play, COSTLY);
    expect(finds).toEqual([LATER]);
    // The first three are the passed trial, the one that has failed after it, and its new try.
    expect(runsOfFailovers(played)).toEqual([2, 2, 3, 4, 4]);
  });

  it('repeats it on fresh servers too, unless it does the same harm after the control', async () => {
    const stale = breaking('data:stale-holder');
    const play = withOutcomes(
      LATER,
      stale,
      stale,
      { ...stale, harm: ['other'] } as TrialOutcome,
      stale,
    );
    const { played, finds } = await sweepWith(play, COSTLY);
    expect(finds).toEqual([LATER]);
    expect(runsOfFailovers(played)).toEqual([2, 2, 3, 4, 4, 5]);
  });

  it('holds no other fault in a run that has failed over', async () => {
    const { played } = await sweepWith(() => HOLDS, { ...COSTLY, only: undefined });
    const failedOver = runsOfFailovers(played);
    const faults = played
      .filter(({ run }) => failedOver.includes(run))
      .map((one) => one.trial.fault);
    expect(new Set(faults)).toEqual(new Set(['failover']));
  });

  it('does not wait for the end of a lease of an hour', async () => {
    const profile = { ...PROFILE, locks: true, lease: 3_600_000 } as const;
    const { played } = await sweepWith(() => HOLDS, { ...COSTLY, profile });
    const patiences = played.flatMap(({ trial }) => trial.patience ?? []);
    expect(patiences).toEqual([1_500, 1_500, 1_500]);
  });
});

describe('the lost writes of an application whose start is costly', () => {
  const enqueue = place('command', { node: 'redis-1', touches: ['jobs'], isQueue: true });
  const result = place('command', { node: 'redis-1', touches: ['done'], worker: 'worker' });
  const COSTLY = {
    service: serviceOn('managed', 'postgresql'),
    profile: profileOf([enqueue, result], { isAsync: true, identity: 'job' }),
    only: ['failover'],
    areStartsCostly: true,
  };
  const LATER = 'lost-write-plain-after-its-job';
  const runsOf = async (play: Play, options: Partial<DataSweepOptions> = {}) => {
    const { played } = await sweepWith(play, { ...COSTLY, ...options });
    const runs = played.filter(({ trial }) => trial.fault === 'lost-write').map(({ run }) => run);
    return runs.map((run) => run - (runs[0] ?? 0));
  };

  it('share a run, which no other trial has used', async () => {
    expect(await runsOf(() => HOLDS)).toEqual([0, 0, 0]);
    expect(await runsOf(() => HOLDS, { areStartsCostly: false })).toEqual([0, 1, 2]);
  });

  it.each([
    ['has failed', breaking('data:lost-write')],
    ['has stored nothing on Redis', { ...HOLDS, hadNothingToForget: true } as TrialOutcome],
  ])('are played again on fresh servers if a later one %s', async (_, outcome) => {
    expect(await runsOf(withOutcomes(LATER, outcome))).toEqual([0, 0, 1, 1]);
  });
});
