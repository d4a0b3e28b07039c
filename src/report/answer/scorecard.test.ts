import { describe, expect, it } from 'vitest';
import { QUESTION_IDS, QUESTIONS } from '../../model/question.ts';
import type { RunResult } from '../../model/verdict.ts';
import { breachedRun, FOREIGN_DELETE } from '../breach.fixture.ts';
import { REPORTS } from '../catalogue.ts';
import { reported } from '../reported.fixture.ts';
import { check, result } from '../result.fixture.ts';
import { headlineInWords } from './headline.ts';
import { scorecardOf } from './scorecard.ts';

const own = (scenario: string, more: Partial<RunResult>): RunResult =>
  result({
    lock: 'python worker.py',
    scenario,
    expected: 'holds',
    checks: [],
    outcome: [],
    ...more,
  });
const FAILED = { asExpected: false, exitCode: 1 } as const;
const UNPROVED = { verdict: 'inconclusive', asExpected: false, exitCode: 3 } as const;
const threshold = {
  check: 'thresholds',
  text: 'too slow',
  contenders: [],
  lines: [],
  counts: true,
} as const;

const SAFE = own('baseline', { verdict: 'holds' });
const BUG = own('late-release', { ...FAILED, mistakes: ['release'] });
const LIMIT = own('failover', { ...FAILED, mistakes: [] });
const STALL = own('latency', {
  verdict: 'unavailable',
  asExpected: false,
  exitCode: 2,
  mistakes: ['liveness'],
});
const SLOW = {
  ...STALL,
  mistakes: ['thresholds'],
  checks: [check('thresholds', 'fail', '', '', [threshold])],
};
const ACCEPTED_BUG = own('long-work', {
  accepted: 'jobs are short',
  mistakes: ['mutual-exclusion:overrun'],
});
const ACCEPTED_LIMIT = own('pause-holder', { accepted: 'jobs are idempotent', mistakes: [] });
const LAPSE = own('long-work', {
  ...FAILED,
  mistakes: ['mutual-exclusion:overrun'],
  precaution: 'no-renewal',
});
const OPEN = own('clock-jump', UNPROVED);
const LOST = own('crash-restart', {
  ...UNPROVED,
  checks: [{ ...check('coverage', 'fail', '', ''), values: { lostUnmet: 1 } }],
});
const NO_MAJORITY = own('node-crash-majority', {
  verdict: 'unavailable',
  expected: 'unavailable',
  mistakes: [],
});

const UNEXPLAINED = own('split-brain', {
  ...FAILED,
  mistakes: ['mutual-exclusion:split-brain'],
  causeUnknown: true,
});
const SURVIVALS = QUESTION_IDS.map((question) =>
  own(`my-${question}`, { verdict: 'holds', asked: { question } }),
);

const headline = (runs: readonly RunResult[], failure?: string): string => {
  const card = scorecardOf({ runs, skipped: [], ...(failure !== undefined && { failure }) });
  return `${card.headline.colour}: ${headlineInWords(card.headline)}`;
};

describe('the headline', () => {
  it.each([
    [
      'yellow: Your lock passed all 2 runs, but 9 of 9 situations were not tested',
      [SAFE, NO_MAJORITY],
    ],
    [
      'yellow: Your lock passed all 9 runs, but 1 of 10 situations was not tested',
      SURVIVALS.slice(1),
    ],
    ['green: Your lock passed all 10 runs. All 10 situations were tested', SURVIVALS],
    ['red: 1 of 2 runs failed for an unknown cause', [UNEXPLAINED, SAFE]],
    [
      'red: Your lock is not safe: a bug shows in 1 of 2 runs, and 1 more failed for an unknown cause',
      [UNEXPLAINED, BUG],
    ],
    [
      'yellow: Your lock has accepted failures of unknown cause, in long-work',
      [{ ...ACCEPTED_BUG, causeUnknown: true as const }, SAFE],
    ],
    // The exit code of the next three is 3 or 4.
    [
      'red: Your lock can stop working: a bug shows in 1 of 2 runs, and 1 run proved nothing',
      [STALL, OPEN],
    ],
    [
      'yellow: Your lock may have failed in latency, but that is not proved',
      [{ ...STALL, exitCode: 4, failure: 'redis-1 ended' }, SAFE],
    ],
    [
      'yellow: No answer: no run proved anything',
      [{ ...LIMIT, exitCode: 3, expected: 'violated:fencing' }, OPEN],
    ],
    [
      'red: Your lock is not safe: a bug shows in 2 of 3 runs',
      [BUG, { ...BUG, scenario: 'late-extend' }, LIMIT],
    ],
    ['red: Your lock is not safe: bugs show in 2 of 2 runs', [STALL, BUG]],
    ['red: Your lock can stop working: a bug shows in 1 of 2 runs', [STALL, SAFE]],
    ['yellow: Your lock is too slow in 1 of 2 runs', [SLOW, SAFE]],
    ['yellow: Your lock has accepted bugs, in long-work', [ACCEPTED_BUG, ACCEPTED_LIMIT, SAFE]],
    [
      'yellow: Your lock has accepted bugs, in mine',
      [own('mine', { accepted: 'no reference says whose fault it is' }), SAFE],
    ],
    ['yellow: Your lock may have failed in crash-restart, but that is not proved', [LOST, SAFE]],
    [
      'yellow: No bug found in your lock, but 2 of 3 runs hit a limit of this kind of lock, and 7 of 9 situations were not tested',
      [LIMIT, ACCEPTED_LIMIT, SAFE],
    ],
    [
      'yellow: No bug found in your lock, but 1 run proved nothing, and 9 of 9 situations were not tested',
      [OPEN, SAFE],
    ],
    [
      'yellow: No bug found in your lock, but it lacks 1 precaution, and 7 of 9 situations were not tested',
      [LAPSE, { ...LAPSE, scenario: 'latency' }, SAFE],
    ],
    [
      'yellow: No bug found in your lock, but it lacks 1 precaution, and 8 of 9 situations were not tested',
      [{ ...ACCEPTED_BUG, precaution: 'no-renewal' as const }, SAFE],
    ],
    ['yellow: No answer: no run proved anything', [OPEN, OPEN]],
    [
      'green: 2 of 2 runs came out as expected (1 known unsafe)',
      [result(), result({ lock: 'redlock', verdict: 'holds' })],
    ],
    ['red: 1 of 2 runs failed', [result(FAILED), result({ lock: 'redlock', verdict: 'holds' })]],
    ['red: late-release on python worker.py: NOT SAFE', [BUG]],
    ['red: No run was made', []],
  ])('%s', (words, runs) => {
    expect(headline(runs)).toBe(words);
  });

  it('is not green when runs are missing', () => {
    expect(headline([SAFE], 'interrupted')).toBe(
      'yellow: No bug found in your lock, but not all runs could be made, and 9 of 9 situations were not tested',
    );
  });

  it.each([
    ['yellow: 2 of 2 runs passed, but 9 of 9 situations were not tested', [SAFE, SAFE]],
    [
      'yellow: No bug found in these runs, but 1 of 2 runs hit a limit of this kind of lock, and 8 of 9 situations were not tested',
      [SAFE, LIMIT],
    ],
    ['red: Your lock is not safe: a bug shows in 1 of 2 runs', [SAFE, BUG]],
  ])('does not clear the lock after --last-failed: %s', (words, runs) => {
    const { headline } = scorecardOf({ runs, skipped: [], isRepeat: true });
    expect(`${headline.colour}: ${headlineInWords(headline)}`).toBe(
      `${words}. Only earlier failures were repeated: run everything for the full answer`,
    );
  });

  it('denies no mistake, whatever other runs there are', () => {
    const others = [SAFE, LIMIT, SLOW, ACCEPTED_LIMIT, OPEN, NO_MAJORITY];
    const expectedBug = own('late-release', { expected: 'violated', mistakes: ['release'] });
    for (const mistake of [
      BUG,
      STALL,
      UNEXPLAINED,
      ACCEPTED_BUG,
      { ...ACCEPTED_BUG, exitCode: 4, failure: 'redis-1 ended' },
      expectedBug,
      LOST,
    ]) {
      for (const other of others) {
        expect(headline([other, mistake])).not.toMatch(/^green|No bug|No answer|passed/);
      }
    }
  });
});

it('puts each run into one group, the bugs first, and says a bug once', () => {
  const runs = [
    SAFE,
    NO_MAJORITY,
    ACCEPTED_BUG,
    LIMIT,
    OPEN,
    SLOW,
    LAPSE,
    STALL,
    BUG,
    { ...BUG, scenario: 'late-extend' },
  ];
  const { groups } = scorecardOf({ runs, skipped: [] });
  expect(
    groups.map(({ title, entries }) => [
      title,
      ...entries.map((entry) => entry.runs.map((run) => run.result.scenario).join()),
    ]),
  ).toEqual([
    ['Bugs in your lock', 'late-release,late-extend', 'latency'],
    ['Missing precautions', 'long-work'],
    ['Too slow', 'latency'],
    ['Runs without a result', 'clock-jump'],
    ['Limits of every lock on Sentinel', 'failover'],
    ['Accepted', 'long-work'],
    ['Unavailable, as expected', 'node-crash-majority'],
    ['Safe', 'baseline'],
  ]);
});

it('does not call a run safe whose expected violation did not appear', () => {
  const [group] = scorecardOf({
    runs: [own('failover', { ...UNPROVED, verdict: 'holds', expected: 'violated' })],
    skipped: [],
  }).groups;
  expect(group).toMatchObject({
    name: 'unproved',
    runs: [{ why: 'The expected failure did not occur: violated.' }],
  });
});

const renderedAs = async (format: string, runs: readonly RunResult[]): Promise<string> => {
  const all = reported({ runs, skipped: [] });
  const text = await (await REPORTS[format]?.())?.({
    ...all,
    display: { ...all.display, verbose: true },
  });
  if (text === undefined || typeof text === 'string') return text ?? '';
  let joined = '';
  for await (const piece of text) joined += piece;
  return joined;
};

it.each(['terminal', 'html', 'markdown', 'junit', 'github', 'json'])(
  'shows bugs, precautions and limits in the %s report',
  async (format) => {
    const text = await renderedAs(format, [
      LIMIT,
      { ...LAPSE, advice: 'Renew the lease.' },
      breachedRun('late-release', FOREIGN_DELETE),
    ]);
    for (const words of [
      'It deletes another holder',
      'DEL orders',
      'DELEX',
      'It does not renew its lease',
      'Renew the lease.',
    ]) {
      expect(text).toContain(words);
    }
    expect(text).toMatch(
      /Limits of every lock on Sentinel|"limits": \[\s+\{\s+"scenarios": \[\s+"failover"/,
    );
  },
);

/** The text of a report, without the page's styles and scripts, and without line breaks. */
const wordsOf = async (format: string, runs: readonly RunResult[]): Promise<string> =>
  (await renderedAs(format, runs))
    .replaceAll(/<(style|script)>.*?<\/\1>/gs, '')
    .replaceAll(/\s+/g, ' ');

describe.each(['terminal', 'html', 'markdown', 'junit', 'github'])('the %s report', (format) => {
  it.each([1, 2])(
    'of %i runs calls a failure of unknown cause no bug, and gives no advice',
    async (count) => {
      const text = await wordsOf(
        format,
        [{ ...UNEXPLAINED, advice: 'Renew.' }, SAFE].slice(0, count),
      );
      expect(text).toMatch(/cause unknown/i);
      expect(text).not.toMatch(/\bbugs?\b|It admits|Renew\.|To change|Which lock/i);
    },
  );

  it.each([1, 2])('of %i runs says if only the key was judged', async (count) => {
    const runs = (witness: 'log' | 'requests') =>
      [LIMIT, SAFE].slice(0, count).map((run) => ({ ...run, witness }));
    expect(await wordsOf(format, runs('requests'))).toContain(
      'Only the key was judged, not the work',
    );
    expect(await wordsOf(format, runs('log'))).not.toContain('Only the key');
  });
});

it.each(['terminal', 'html', 'markdown', 'json'])(
  'has the questions in the %s report',
  async (format) => {
    const text = await wordsOf(format, [LIMIT, SAFE]);
    // The test does the work under this lock itself, so that cannot fail.
    const { 'work-fails': _, ...applicable } = QUESTIONS;
    for (const words of [...Object.values(applicable), 'not tested', 'needs --on single']) {
      expect(text).toContain(words);
    }
  },
);

it('marks a failure of unknown cause among the bugs of the JSON document', async () => {
  const { groups, questions } = JSON.parse(await renderedAs('json', [UNEXPLAINED, BUG]));
  expect(groups.bugs).toEqual([
    {
      name: 'release',
      title: expect.any(String),
      advice: [],
      scenarios: ['late-release'],
      runs: [1],
    },
    {
      name: 'mutual-exclusion:split-brain',
      title: 'Work can run twice at once',
      advice: [],
      causeUnknown: true,
      scenarios: ['split-brain'],
      runs: [0],
    },
  ]);
  expect(questions).toContainEqual(
    expect.objectContaining({
      lock: 'python worker.py',
      id: 'failover',
      outcome: 'cause-unknown',
      runs: [0],
    }),
  );
});

it('draws nothing red for a limit or a missing precaution, on a page of one run too', async () => {
  for (const runs of [[LIMIT, LAPSE], [LIMIT], [LAPSE]]) {
    expect(await wordsOf('html', runs)).not.toMatch(/class="[^"]*\bred\b/);
  }
  expect(await wordsOf('html', [BUG, LIMIT])).toMatch(/class="word red">NOT SAFE/);
});

it('shortens a long command for people, and not for programs', async () => {
  const lock = 'sh -c ./app migrate --url postgres://localhost/app; exec ./app serve';
  const runs = [BUG, SAFE].map((run) => ({ ...run, lock }));
  for (const format of ['terminal', 'markdown', 'github']) {
    expect(await wordsOf(format, runs)).not.toContain('migrate');
  }
  expect(await wordsOf('junit', runs)).toContain(`name="baseline on ${lock}"`);
  expect(await wordsOf('json', runs)).toContain(`"lock": "${lock}"`);
});

describe.each(['terminal', 'html', 'markdown', 'junit'])('the %s report', (format) => {
  it.each([
    [NO_MAJORITY, 'UNAVAILABLE'],
    [SLOW, 'TOO SLOW'],
    [ACCEPTED_BUG, 'ACCEPTED'],
    [LIMIT, 'NOT SAFE'],
  ])('has the same word for a run as the others: case %#', async (run, word) => {
    const words = (await renderedAs(format, [run, { ...run, scenario: 'other' }])).match(
      /\b(NOT SAFE|SAFE|Safe|UNAVAILABLE|TOO SLOW|ACCEPTED)\b/g,
    );
    expect(new Set(words)).toEqual(new Set([word]));
  });
});
