/** Whatever a command has found, its exit code follows from its problems, and all formats agree. */

import { expect } from 'vitest';
import { withAccepted } from '../judge/decision/baseline-changes.ts';
import { drawOne, randomFrom } from '../model/random.ts';
import { itForSeeds } from '../model/seeds.fixture.ts';
import type { Occurrence } from '../model/stored/occurrence.ts';
import type { RecoveryResult } from '../model/stored/recovery-result.ts';
import type { RunResult } from '../model/verdict.ts';
import { answerOf } from './answer/answer.ts';
import { breachedRun, CANCEL_RACE, FOREIGN_DELETE, failedRun } from './breach.fixture.ts';
import { runWith, testWith } from './failover.fixture.ts';
import { renderGithub } from './formats/github.ts';
import { renderJson } from './formats/json.ts';
import { renderJunit } from './formats/junit.ts';
import { renderMarkdown } from './formats/markdown.ts';
import { renderHtml } from './html/html.ts';
import type { Reported } from './report.ts';
import { reported } from './reported.fixture.ts';
import { renderConclusion } from './terminal/conclusion.ts';

const [recovered, unprepared, stuck] = await Promise.all([
  runWith('new', 'OK'),
  runWith('old', 'READONLY'),
  runWith('new', 'NOSCRIPT'),
]);

const changed = (run: RunResult, changes: Partial<RecoveryResult>): RunResult => ({
  ...run,
  recovery: { ...(run.recovery as RecoveryResult), ...changes },
});

const stored = (count: number) =>
  ({
    kind: 'counted',
    sent: 9,
    confirmed: 9,
    measures: [{ name: 'orders', stored: count }],
  }) as const;

const PASS = { verdict: 'holds', asExpected: true, exitCode: 0, checks: [] } as const;

const RUNS: readonly RunResult[] = [
  recovered,
  changed(unprepared, { failover: 'demoted' }),
  changed(stuck, { failover: 'frozen' }),
  changed(recovered, { failover: 'planned', work: stored(7) }),
  changed(recovered, { failover: 'twice', work: stored(12) }),
  changed(recovered, { failover: 'slow-election', isSlow: true }),
  changed(recovered, {
    failover: 'closed',
    work: { kind: 'uncounted', why: 'x', reason: 'failed' },
  }),
  breachedRun('late-release', FOREIGN_DELETE),
  failedRun({ scenario: 'pause-holder', asked: { question: 'holder-paused' }, mistakes: [] }),
  failedRun({ scenario: 'long-work', asked: { question: 'long-work' }, precaution: 'no-renewal' }),
  failedRun({ scenario: 'latency', verdict: 'inconclusive', exitCode: 3, checks: [] }),
  failedRun({ scenario: 'partition', verdict: 'inconclusive', exitCode: 4, failure: 'It broke.' }),
  failedRun({ scenario: 'kill-holder', asked: { question: 'holder-dies' }, ...PASS }),
].map((run, index) => ({ ...run, lock: 'node app.js', folder: `/work/run-${index}` }));

const OCCURRENCES = (['bug', 'seen-once', 'warning'] as const).map((level, index): Occurrence => {
  const id = `race-000${index}`;
  const breach = { ...CANCEL_RACE, label: { id, title: `The finding ${index}` } };
  return { id, level, pair: 'a with b', columns: ['a.x'], folder: id, notes: [], breach };
});

const commandOf = (seed: number): Reported => {
  const random = randomFrom(seed);
  const share = drawOne(random, [0.05, 0.15, 0.5]);
  const sometimes = <T>(value: T): T | undefined => (random() < share ? value : undefined);
  const some = <T>(items: readonly T[]): T[] => items.filter(() => random() < share);
  const runs = [...new Set([...some(RUNS), RUNS[0], RUNS.at(-1)])] as RunResult[];
  const { test } = testWith(runs, {
    data: { requests: 2, faults: {}, occurrences: some(OCCURRENCES) },
    required: some(['holder-dies', 'clock-jump', 'recovery']),
    ignored: some(['release:foreign-delete', 'data:race']),
    ...sometimes({ failsOnWarnings: true as const }),
    ...sometimes({ isOutOfTime: true, unfinished: ['deploy'] }),
  });
  const results = reported({
    runs,
    skipped: [],
    ...(random() < 0.7 && { test }),
    ...(random() < 0.1 && {
      failure: 'It was stopped.',
      failureCode: drawOne(random, [4, 64, 130]),
    }),
  });
  const acceptedShare = drawOne(random, [0, 0.5, 1]);
  const chosen = answerOf(results).problems.filter(() => random() < acceptedShare);
  const entries = withAccepted([], chosen, { date: '2027-01-01', reason: 'known' });
  return { ...results, baseline: { file: 'accepted.yaml', entries } };
};

const pageOf = async (results: Reported): Promise<string> => {
  let page = '';
  for await (const chunk of renderHtml(results)) page += chunk;
  return page;
};

const matches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);

const SIGNS = { fails: '✗', open: '?', accepted: '!', note: 'i' };
const EMOJIS = { fails: '❌', open: '⚠️', accepted: '🟡', note: 'ℹ️' };

itForSeeds(
  'exits with 0 exactly if no problem fails or is open, and every format says the same',
  { quick: 40, full: 300 },
  async (seeds) => {
    const exitCodes = new Set<number>();
    for (const seed of seeds) {
      const results = commandOf(seed);
      const { exitCode, headline, problems } = answerOf(results);
      const states = problems.map(({ state }) => state);
      const fails = states.includes('fails');
      const isOpen = states.includes('open');
      const terminal = renderConclusion(results, { verbose: true }, results.display);
      const json = JSON.parse(renderJson(results)).answer;
      const junit = renderJunit(results);
      const markdown = renderMarkdown(results);
      const page = await pageOf(results);
      const unlessFailed = isOpen ? EMOJIS.open : '✅';
      expect({
        seed,
        passes: exitCode === 0,
        headlineAdmits: /fails? the test|^No full answer/.test(headline),
        terminal: [
          terminal.replaceAll(/\s+/g, ' ').includes(headline),
          matches(terminal, /^ ([✗?!i]) \d+ /gm),
        ],
        json: [json.exitCode, json.problems.map(({ state }: { state: string }) => state)],
        junitFails: junit.includes('<failure'),
        junitPasses: !/<failure|<error/.test(junit),
        github: renderGithub(results).includes('::error'),
        markdown: [matches(markdown, /^## (\S+)/gm), matches(markdown, /^#### (\S+)/gm)],
        page: [matches(page, /data-exit-code="(\d+)"/g), matches(page, /data-state="(\w+)"/g)],
      }).toEqual({
        seed,
        passes: !fails && !isOpen,
        headlineAdmits: fails || isOpen,
        terminal: [true, states.map((state) => SIGNS[state])],
        json: [exitCode, states],
        junitFails: fails,
        junitPasses: exitCode === 0,
        github: exitCode !== 0,
        markdown: [[fails ? EMOJIS.fails : unlessFailed], states.map((state) => EMOJIS[state])],
        page: [[String(exitCode)], states],
      });
      exitCodes.add(exitCode);
    }
    expect([...exitCodes]).toEqual(expect.arrayContaining([0, 1, 2, 3, 4]));
  },
);
