import { describe, expect, it } from 'vitest';
import type { DataFaultFacts, TestFacts } from '../model/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';
import { documentSchema } from './formats/document-schema.ts';
import { renderGithub } from './formats/github.ts';
import { renderJson } from './formats/json.ts';
import { renderJunit } from './formats/junit.ts';
import { renderMarkdown } from './formats/markdown.ts';
import { mergeParts } from './outcome/merge-parts.ts';
import { verdictInWords } from './outcome/verdict-in-words.ts';
import type { Reported } from './report.ts';
import { check, result } from './result.fixture.ts';
import { headlineInWords } from './scorecard/headline.ts';
import { scorecardOf } from './scorecard/scorecard.ts';
import { renderConclusion } from './terminal/conclusion.ts';

const lock = 'python worker.py';
const run = (scenario: string, more: Partial<RunResult>) =>
  result({
    scenario,
    lock,
    topology: 'single',
    expected: 'holds',
    asExpected: false,
    exitCode: 1,
    ...more,
  });
const passed = (scenario: string) =>
  run(scenario, { verdict: 'holds', asExpected: true, exitCode: 0, checks: [] });

const LIMIT = run('pause-holder', { mistakes: [] });
const PRECAUTION = run('long-work', {
  mistakes: ['mutual-exclusion:overrun'],
  precaution: 'no-renewal',
});
const BUG = run('sweep/acquiring-1-close-after', { mistakes: ['mutual-exclusion:split-brain'] });
const STALL = run('aftermath', {
  verdict: 'unavailable',
  exitCode: 2,
  mistakes: ['liveness'],
  checks: [],
});
const REPEAT = run('cut-off-holder', {
  mistakes: ['once-per'],
  causeUnknown: true,
  checks: [check('once-per', 'fail', '', '')],
});
const UNPROVED = run('latency', { verdict: 'inconclusive', exitCode: 3, checks: [] });
const CORRECT = [passed('kill-holder'), LIMIT, PRECAUTION];

const sweep = { requests: 4, trials: 60, tried: 60 };
const made = (runs: RunResult[], facts: Partial<TestFacts> = {}): Reported => ({
  version: '0',
  runs,
  skipped: [],
  test: {
    required: [],
    ignored: [],
    occasional: [],
    unfinished: [],
    isOutOfTime: false,
    sweep,
    ...facts,
  },
  historyOf: async function* () {},
  display: { width: 100, color: false, unicode: true, cwd: '/' },
});

describe.each<[string, RunResult[], Partial<TestFacts>, number]>([
  ['only limits and missing precautions', [], {}, 0],
  ['a required question that is survived', [], { required: ['holder-dies'] }, 0],
  ['an ignored bug', [BUG], { ignored: ['mutual-exclusion:split-brain'] }, 0],
  [
    'a sweep that does not apply',
    [],
    { sweep: { requests: 0, trials: 0, tried: 0, skipped: 'no links' } },
    0,
  ],
  ['a bug', [BUG, STALL], {}, 1],
  ['a stall beside an overlap that is a limit', [{ ...LIMIT, mistakes: ['liveness'] }], {}, 2],
  ['a bug that its scenario tolerates', [{ ...BUG, asExpected: true, exitCode: 0 }], {}, 1],
  ['a tolerated failure of unknown cause', [{ ...REPEAT, asExpected: true, exitCode: 0 }], {}, 1],
  ['a limit that its scenario tolerates', [{ ...LIMIT, asExpected: true, exitCode: 0 }], {}, 0],
  ['a bug beside an ignored one', [BUG, STALL], { ignored: ['mutual-exclusion:split-brain'] }, 2],
  ['a failure of unknown cause', [REPEAT], { ignored: ['once-per'] }, 1],
  ['an overlap that proves no bug', [{ ...BUG, causeUnknown: true }], {}, 0],
  ['a required question that is not survived', [], { required: ['long-work'] }, 1],
  ['a stall, and a run without proof', [STALL, UNPROVED], {}, 2],
  ['a run without proof', [UNPROVED], {}, 3],
  ['a required question that was not asked', [], { required: ['failover'] }, 3],
  ['a scenario that is left', [], { unfinished: ['latency'], isOutOfTime: true }, 3],
  ['a fault that is left', [], { sweep: { ...sweep, tried: 59 } }, 3],
  ['a sweep that did not begin', [], { sweep: { requests: 0, trials: 0, tried: 0 } }, 3],
  ['a server that ended', [BUG, { ...UNPROVED, exitCode: 4, failure: 'redis-1 has ended' }], {}, 4],
])('a test with %s', (_, runs, facts, exitCode) => {
  const reported = made([...CORRECT, ...runs], facts);

  it(`ends with ${exitCode}, and every format agrees`, () => {
    expect(documentSchema.parse(JSON.parse(renderJson(reported))).answer?.exitCode).toBe(exitCode);
    const isGreen = [
      !/<failure|<error/.test(renderJunit(reported)),
      !renderGithub(reported).includes('::error'),
      renderMarkdown(reported).startsWith('## ✅'),
    ];
    expect(isGreen).toEqual(Array(3).fill(exitCode === 0));
  });
});

it('states in the headline of a pass what the lock does not promise', () => {
  expect(headlineInWords(scorecardOf(made(CORRECT)).headline)).toMatch(
    /^No bugs found, but work can run twice in 2 of 3 tested situations$/,
  );
});

describe('the printed answer', () => {
  const printed = (reported: Reported, verbose = false) =>
    renderConclusion(reported, { verbose }, { ...reported.display, width: 80 });

  it('does not call slow queries untested without naming the trials that were made', () => {
    const textOf = (reported: Reported) => printed(reported).replaceAll(/\s+/g, ' ');
    const skipped = { requests: 0, trials: 0, tried: 0, skipped: 'no links' };
    expect(textOf(made(CORRECT))).toContain(
      'slow or lost in other ways than the 60 that were tried',
    );
    expect(textOf(made(CORRECT, { sweep: skipped }))).not.toContain('in other ways');
  });

  it('fits on one screen, and names scenarios only on demand', () => {
    const reported = made([...CORRECT, { ...passed('baseline'), witness: 'work' }], {
      sweep: { ...sweep, leftOut: 2 },
    });
    expect(printed(reported).trimEnd().split('\n').length).toBeLessThan(30);
    expect(printed(reported)).toMatch(
      /paused +limit: work can run twice at once\n.*Not tested\n.*fail over \(needs --on sentinel\)\n – your data/s,
    );
    expect(
      [false, true].map((verbose) => /pause-holder|baseline/.test(printed(reported, verbose))),
    ).toEqual([false, true]);
  });

  it('begins with a bug, and tells it once', () => {
    const text = printed(made([...CORRECT, BUG, { ...BUG, scenario: 'late-release' }]));
    expect(text.match(/It lets two instances|what if|sweep/g)).toEqual([
      'It lets two instances',
      'what if',
    ]);
  });

  it('does not speak of bugs if nothing was tested to the end', () => {
    const textOf = (...runs: RunResult[]) => printed(made(runs, { isOutOfTime: true }));
    expect(textOf(UNPROVED)).not.toMatch(/No\s+bugs/);
    expect(textOf(UNPROVED, ...CORRECT)).toMatch(/No\s+bugs\s+found\s+so\s+far/);
  });

  it.each([[[]], [[UNPROVED]]])('does not deny an ignored bug (%#)', (more) => {
    expect(printed(made([BUG, ...more], { ignored: ['mutual-exclusion:split-brain'] }))).toMatch(
      /except\s+the\s+ignored\s+mutual/,
    );
  });

  it('names the built-in MariaDB', () => {
    expect(
      printed(
        made([
          { ...LIMIT, topology: 'other', on: 'mysql' },
          { ...BUG, topology: 'other' },
        ]),
      ),
    ).toContain('on MariaDB: what if');
  });

  it('knows a semaphore by its count of users', () => {
    const checks = [
      check('mutual-exclusion', 'fail', '', ''),
      { ...check('ledger', 'fail', '', ''), values: { mostUsers: 4 } },
    ];
    expect(printed(made([passed('baseline'), { ...LIMIT, checks }]))).toContain(
      'limit: too many workers run at once',
    );
  });

  it('gives the short reason of a skip, or the whole one of an older version', () => {
    const skipped = [
      { scenario: 'deploy', lock, reason: 'deploy sends SIGTERM', inShort: 'needs a program' },
      { scenario: 'cut-off-holder', lock, reason: 'cut-off-holder needs renewal' },
    ];
    const runs = [
      ...CORRECT,
      ...['lost-connection', 'refused-holder', 'deploy-timeout'].map(passed),
    ];
    expect(printed({ ...made(runs), skipped })).toMatch(
      /cut off \(cut-off-holder needs renewal\)\n.*the holder \(needs a program\)\n/s,
    );
  });

  it('explains the row of other scenarios, if there is one', () => {
    const note = 'The row "other scenarios" has the runs';
    expect(printed(made([...CORRECT, { ...STALL, scenario: 'waiter-dies' }]))).toContain(note);
    expect(printed(made(CORRECT))).not.toContain(note);
  });

  it('has the same rows and words in Markdown', () => {
    const text = renderMarkdown(
      made([...CORRECT, passed('baseline'), { ...BUG, scenario: 'late-release' }]),
    );
    expect(text).not.toMatch(/other scenarios|\| safe|Safe|NOT SAFE/);
  });

  it('names a find by its situation in Markdown, and by its step in JUnit', () => {
    const reported = made([{ ...BUG, asked: { question: 'slow-request' } }]);
    expect(renderMarkdown(reported)).toContain('| a run where a request is slow or lost |');
    expect(
      [renderMarkdown, renderJunit].map((render) => render(reported).includes('sweep/')),
    ).toEqual([false, true]);
  });

  it("takes a job's note from the row that it labels, and names that row", () => {
    const checksWith = (caveat: string, text: string) => [
      check('delivery', 'info', '', '', [
        {
          check: 'delivery',
          text,
          why: 'no promise',
          caveat,
          counts: false,
          contenders: [],
          lines: [],
        },
      ]),
    ];
    const paused = { ...LIMIT, checks: checksWith('limit', 'Job 1 was lost.') };
    const killed = {
      ...passed('kill-holder'),
      checks: checksWith('job repeated', 'Job 8e2dbc08-4c50-4748-b5b3-1eef8c66434e ran twice.'),
    };
    expect(printed(made([paused, killed]))).toMatch(
      /a job +job repeated.*When a worker dies during a job: Job 8e2dbc08… ran twice/s,
    );
    expect(printed(made([paused]))).toContain('When a worker is paused: Job 1 was lost.');
  });

  it('calls a limit a limit in every row', () => {
    expect(printed(made(CORRECT), true) + renderMarkdown(made(CORRECT))).not.toContain('NOT SAFE');
  });
});

it('pins what the lock survives, unless that is by chance or pinned already', () => {
  const pinOf = (facts: Partial<TestFacts>) =>
    scorecardOf(made([...CORRECT, passed('clock-jump'), passed('clock-skew')], facts)).test?.pin;
  expect(pinOf({})).toBe('--require holder-dies,clock-jump');
  expect(pinOf({ occasional: ['clock-jump'] })).toBe('--require holder-dies');
  expect(pinOf({ required: ['clock-jump', 'holder-dies'] })).toBeUndefined();
});

describe('the parts of a test', () => {
  const runs = [
    { scenario: 'kill-holder', lock, shard: 1 },
    { scenario: 'pause-holder', lock, shard: 2 },
  ];
  const part = (index: number, own: RunResult[], facts: Partial<TestFacts> = {}) => ({
    ...made(own, { required: ['holder-dies'], ...facts }),
    file: `${index}.json`,
    shard: { index, total: 2, options: {}, runs },
  });
  const first = part(1, [passed('kill-holder')]);

  it('leave a required question to the part that asks it', () => {
    expect(scorecardOf(part(2, [LIMIT])).test?.exitCode).toBe(0);
  });

  it.each([
    [part(2, [LIMIT]), 0],
    [part(2, [LIMIT, BUG]), 1],
    [part(2, [], { unfinished: ['pause-holder'], isOutOfTime: true }), 3],
    [part(2, [LIMIT], { sweep: { requests: 0, trials: 0, tried: 0 } }), 3],
  ])('merge into one answer (%#)', (second, exitCode) => {
    const merged = mergeParts([first, second]);
    expect([merged.troubles, scorecardOf(merged).test?.exitCode]).toEqual([[], exitCode]);
  });

  it('keep the largest count of left-out queries', () => {
    const parts = [3, 1].map((leftOut, index) =>
      part(index + 1, [], { sweep: { ...sweep, leftOut } }),
    );
    expect(mergeParts(parts).test?.sweep.leftOut).toBe(3);
  });
});

it('says how many queries the sweep has left out', () => {
  const { test } = scorecardOf(made(CORRECT, { sweep: { ...sweep, leftOut: 3 } }));
  expect(test?.untested).toContain(
    'delays and errors in 3 further queries (the command `hunt` tries more)',
  );
});

it('says what an early end has left untested', () => {
  const { test, scope } = scorecardOf(
    made([BUG], { endedBy: 'baseline', unfinished: ['latency'] }),
  );
  expect([test?.exitCode, scope.questions[0]]).toEqual([
    1,
    expect.stringMatching(/ended early\. .*Not finished: .*what happens if the holder dies/),
  ]);
});

it.each([
  [LIMIT, 'limits', 'a limit'],
  [PRECAUTION, 'precautions', 'a missing precaution'],
  [BUG, 'bugs', 'a bug'],
  [{ ...BUG, asExpected: true, exitCode: 0 }, 'bugs', 'a bug'],
])('gives a run the same class in test, report and check (%#)', (one, group, words) => {
  const cards = [made([one]), { runs: [one], skipped: [] }].map(scorecardOf);
  expect(cards.map(({ groups }) => groups[0]?.name)).toEqual([group, group]);
  expect(verdictInWords(one)).toEqual({ word: 'NOT SAFE', remark: expect.stringContaining(words) });
});

it('says that it cannot see jobs that never began, unless it has submitted them', () => {
  const gapsWith = (submitted: number) => {
    const checks = [{ ...check('delivery', 'pass', '', ''), values: { jobs: 9, submitted } }];
    return scorecardOf(made([{ ...passed('deploy'), checks }]))
      .test?.untested.join()
      .includes('{job}');
  };
  expect([gapsWith(0), gapsWith(9)]).toEqual([true, false]);
});

describe('with an invariant', () => {
  const overlap = {
    name: 'mutual-exclusion',
    verdict: 'fail',
    measured: { what: '', value: '' },
    values: {},
    findings: [],
  } as const;
  const theft = {
    name: 'release',
    verdict: 'fail',
    measured: { what: '', value: '' },
    values: {},
    findings: [],
  } as const;
  const paused = run('pause-holder', {
    mistakes: [],
    asked: { question: 'holder-paused' },
    checks: [overlap],
  });
  const cardOf = (pause: DataFaultFacts, runs = [paused]) =>
    scorecardOf(
      made([passed('calls-in-turn'), ...runs], {
        required: ['holder-paused'],
        data: { requests: 6, faults: { pause } },
      }),
    );

  it('takes an overlap that the data survives for a pass, and asks for no fence', () => {
    const { test, answers, groups } = cardOf({ trials: 5, held: 5 });
    expect([
      test?.exitCode,
      answers.find(({ question }) => question === 'the holder is paused')?.label,
    ]).toEqual([0, 'the data survives']);
    expect(groups.flatMap(({ advice }) => advice ?? [])).toEqual([]);
  });

  it('gives the same answer in JSON', () => {
    const json = renderJson(
      made([paused], { data: { requests: 6, faults: { pause: { trials: 5, held: 5 } } } }),
    );
    expect(JSON.parse(json).questions).toContainEqual(
      expect.objectContaining({ id: 'holder-paused', outcome: 'survives' }),
    );
  });

  it('has no answer while a trial has none', () => {
    expect(cardOf({ trials: 5, held: 4 }, []).test?.exitCode).toBe(3);
  });

  it('blames the race if a pause was harmless only at the queries without it', () => {
    const faults = {
      race: { trials: 6, held: 1, isBroken: true },
      pause: { trials: 1, held: 1 },
    } as const;
    const { answers } = scorecardOf(
      made([passed('calls-in-turn')], { data: { requests: 6, faults, withoutLock: 'a race' } }),
    );
    expect(answers.find(({ question }) => question === 'the holder is paused')?.effect).toContain(
      'a race',
    );
  });

  it.each([renderMarkdown, renderJunit, renderGithub])(
    'gives the replay of an earlier release its variables in every format (%#)',
    (render) => {
      const data = {
        requests: 6,
        faults: {},
        replayOptions: ['--env', 'A=…', '--env', 'PORT={listen}'],
      };
      expect(render(made([BUG], { data }))).toMatch(/--replay \S+ --env A --env 'PORT=\{listen\}'/);
    },
  );

  it('replays the bug that is not ignored', () => {
    const findOf = (bug: string) =>
      run(`data/${bug}`, { mistakes: [bug], folder: bug, checks: [] });
    const runs = [findOf('ledger'), findOf('release')];
    expect(scorecardOf(made(runs, { ignored: ['ledger'] })).test?.replay).toMatch(/\/release$/);
  });

  describe('the headline', () => {
    const verified = (scenario: string) => ({
      ...passed(scenario),
      checks: [check('data', 'pass', '', '')],
    });
    const held = { trials: 5, held: 5 };
    const ofCalls = { requests: 6, faults: { race: held, pause: held } };
    const afterRuns = { requests: 0, faults: {} };
    const lateJob = {
      check: 'delivery',
      text: '',
      contenders: [],
      lines: [],
      counts: false,
    } as const;
    const overdue = {
      ...passed('pause-holder'),
      checks: [
        { ...check('delivery', 'pass', '', ''), findings: [{ ...lateJob, caveat: 'job overdue' }] },
      ],
    };
    const gap = 'your data when a deploy stops an instance';

    it.each([
      ['. Your data survives the 2 tested situations', ofCalls, [], false],
      [
        '. Your data survives 2 situations, and your lock 1 more',
        ofCalls,
        [passed('deploy')],
        true,
      ],
      [
        ', but work can run twice in 1 of 3 tested situations',
        ofCalls,
        [{ ...PRECAUTION, asked: { question: 'long-work' as const } }],
        false,
      ],
      [
        ', but there are warnings for 1 of 2 tested situations',
        { requests: 6, faults: { race: { ...held, warned: 1 }, pause: held } },
        [],
        false,
      ],
      [', but work can be lost in 1 of 2 tested situations', ofCalls, [overdue], false],
      ['. Your lock survives the 1 tested situation', afterRuns, [passed('deploy')], true],
      [
        '. Your service survives the 1 tested situation, and your invariants held',
        afterRuns,
        [verified('deploy')],
        false,
      ],
    ])('counts the rows above it: No bugs found%s', (words, data, runs, hasGap) => {
      const { headline, test } = scorecardOf(made([verified('calls-in-turn'), ...runs], { data }));
      expect([headlineInWords(headline), test?.untested.join().includes(gap)]).toEqual([
        `No bugs found${words}`,
        hasGap,
      ]);
    });
  });

  it('excuses no broken duty', () => {
    expect(
      cardOf({ trials: 5, held: 5 }, [
        { ...paused, mistakes: ['release'], checks: [overlap, theft] },
      ]).test?.exitCode,
    ).toBe(1);
  });

  it('says of an application, and only of that, that its data was not checked', () => {
    const notes = (more: object) =>
      scorecardOf(made([{ ...passed('baseline'), ...more }])).scope.questions.join();
    expect(
      [{ witness: 'work' }, {}].map((more) => notes(more).includes('Not tested: your data')),
    ).toEqual([true, false]);
  });
});
