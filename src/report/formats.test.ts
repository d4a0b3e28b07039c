/** What each format must say of the runs of a custom lock. */

import { describe, expect, it } from 'vitest';
import { QUESTIONS } from '../model/question.ts';
import { breachedRun, FOREIGN_DELETE } from './breach.fixture.ts';
import {
  BUG,
  inOneLine,
  LIMIT,
  LOCK,
  PRECAUTION,
  passed,
  runOf,
  SAFE,
  testOf,
  UNEXPLAINED,
} from './custom-lock.fixture.ts';
import { renderJson } from './formats/json.ts';
import { FORMATS } from './formats.fixture.ts';
import type { Reported } from './report.ts';

/** The text of a report, without the page's styles and scripts, and without line breaks. */
const wordsOf = async (format: string, results: Reported): Promise<string> => {
  const text = await (FORMATS[format] ?? renderJson)(results);
  return inOneLine(text.replaceAll(/<(style|script)>.*?<\/\1>/gs, ''));
};

describe.each(['verbose', 'html', 'markdown', 'junit', 'github'])('%s', (format) => {
  it('shows bugs, missing precautions and limits', async () => {
    const lapse = { ...PRECAUTION, advice: 'Renew the lease.' };
    const runs = [LIMIT, lapse, breachedRun('late-release', FOREIGN_DELETE)];
    const text = await wordsOf(format, runOf(runs));
    for (const words of [
      'It deletes another holder',
      'DEL orders',
      'DELEX',
      'It does not renew its lease',
      'Renew the lease.',
      'not your fault',
    ]) {
      expect(text).toContain(words);
    }
  });

  it('calls a failure of unknown cause no bug, and gives no advice for one', async () => {
    const text = await wordsOf(format, runOf([{ ...UNEXPLAINED, advice: 'Renew.' }, SAFE]));
    expect(text).toMatch(/cause.unknown/i);
    expect(text).not.toMatch(/[^a] \bbugs?\b|It lets two|Renew\./i);
  });

  it('says if only the key was judged', async () => {
    const textWith = (witness: 'log' | 'requests') =>
      wordsOf(format, runOf([LIMIT, SAFE].map((run) => ({ ...run, witness }))));
    expect(await textWith('requests')).toContain('Only the key was judged, not the work');
    expect(await textWith('log')).not.toContain('Only the key');
  });
});

it.each(['answer', 'html', 'markdown', 'json'])('has all situations in %s', async (format) => {
  const text = await wordsOf(format, runOf([LIMIT, SAFE]));
  // The test does the work under this lock itself, so that cannot fail.
  const { 'work-fails': _, eviction: __, ...applicable } = QUESTIONS;
  for (const words of [...Object.values(applicable), 'Not tested', 'needs --on sentinel']) {
    expect(text).toContain(words);
  }
});

it.each(['html', 'markdown'])(
  'says in %s what would let a skipped scenario run',
  async (format) => {
    const skipped = [
      { scenario: 'deploy', lock: LOCK, reason: 'it needs renewal', hint: 'Renew it.' },
    ];
    expect(await wordsOf(format, runOf([SAFE], { skipped }))).toContain('needs renewal. Renew it.');
  },
);

it('shortens a long command for people, and not for programs', async () => {
  const lock = 'sh -c ./app migrate --url postgres://localhost/app; exec ./app serve';
  const results = runOf([BUG, SAFE].map((run) => ({ ...run, lock })));
  for (const format of ['answer', 'markdown', 'github']) {
    expect(await wordsOf(format, results)).not.toContain('migrate');
  }
  expect(await wordsOf('junit', results)).toContain(`name="kill-holder on ${lock}"`);
  expect(await wordsOf('json', results)).toContain(`"lock": "${lock}"`);
});

it('names a run of the sweep by its situation in Markdown, and by its step in JUnit', async () => {
  const scenario = 'sweep/acquiring-1-close-after';
  const results = testOf([{ ...BUG, scenario, asked: { question: 'slow-request' } }]);
  const markdown = await wordsOf('markdown', results);
  expect(markdown).toContain('a run where a query is slow or lost');
  expect(markdown).not.toContain('sweep/');
  expect(await wordsOf('junit', results)).toContain(scenario);
});

describe('the JSON document', () => {
  it('groups the problems by cause, and marks a failure of unknown cause among the bugs', () => {
    const { groups, questions } = JSON.parse(
      renderJson(runOf([UNEXPLAINED, BUG, LIMIT, PRECAUTION])),
    );
    expect(groups).toMatchObject({
      bugs: [
        { name: 'mutual-exclusion:split-brain', scenarios: ['late-release'], runs: [1] },
        { title: expect.stringMatching(/^Work can run twice/), causeUnknown: true, runs: [0] },
      ],
      limits: [{ scenarios: ['pause-holder'] }],
      precautions: [{ scenarios: ['long-work'] }],
    });
    expect(questions).toContainEqual(
      expect.objectContaining({
        lock: LOCK,
        id: 'holder-cut-off',
        outcome: 'cause-unknown',
        runs: [0],
      }),
    );
  });

  it('takes an overlap that the data survives for a pass', () => {
    const data = { requests: 6, faults: { pause: { trials: 5, held: 5 } } };
    const paused = { ...LIMIT, checks: LIMIT.checks.slice(0, 1) };
    const json = renderJson(testOf([passed('calls-in-turn'), paused], { data }));
    expect(JSON.parse(json).questions).toContainEqual(
      expect.objectContaining({ id: 'holder-paused', outcome: 'survives' }),
    );
  });
});
