import { expect, it } from 'vitest';
import type { Command, Result } from '../harness/results.ts';
import { counts, readBugs } from './bugs.ts';
import { outcomeOf } from './outcome.ts';
import { renderResults } from './tables.ts';

const CAUSE = 'release:foreign-delete';
const BUG: Parameters<typeof outcomeOf>[0] = { name: 'bug', causes: [CAUSE], buggy: '1', fixed: '2' };
const METHOD = { options: ['--for', '5m'], on: 'single', worker: '', build: '', date: '', cores: 2, parallel: 1, took: 1 };

const made = (version: string, command: Command, causes: readonly string[], more: Partial<Result> = {}): Result => ({
  ...METHOD,
  subject: `bug@${version}`,
  command,
  finds: causes.map((cause) => ({ cause, scenario: 'find.yaml' })),
  ...more,
});

const among = (results: readonly Result[]) => (subject: string, command: Command) =>
  results.find((one) => one.subject === subject && one.command === command);

it.each([
  ['found', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', ['residue:no-expiry'])]],
  ['found', [made('1', 'hunt', []), made('1', 'run', [CAUSE]), made('2', 'run', [])]],
  ['missed', [made('1', 'hunt', ['grant:no-grant']), made('2', 'hunt', [])]],
  ['also in the fixed version', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', [CAUSE])]],
  ['no control', [made('1', 'hunt', [CAUSE]), made('2', 'run', [])]],
  ['no control', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', [], { error: 'the program ended' })]],
  ['no control', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', [], { options: ['--for', '1s'] })]],
  ['error', [made('1', 'hunt', [], { error: 'the program ended' })]],
  ['found', [made('1', 'test', [CAUSE]), made('2', 'test', [])]],
  ['missed', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', []), made('1', 'test', [])]],
  ['no control', [made('1', 'test', [CAUSE]), made('2', 'hunt', [])]],
  ['found', [made('1', 'test', [CAUSE]), made('1', 'hunt', [CAUSE]), made('2', 'hunt', [])]],
  ['not run', []],
])('case %#: %s', (status, results) => {
  expect(outcomeOf(BUG, among(results)).status).toBe(status);
});

it('takes a workaround as the control of a bug without a fix', () => {
  const bug = { ...BUG, fixed: undefined, controlVariants: ['short-wait'] };
  const buggy = made('1', 'hunt', [CAUSE]);
  expect(outcomeOf(bug, among([buggy])).status).toBe('no control');
  expect(outcomeOf(bug, among([buggy, made('1+short-wait', 'hunt', [])])).status).toBe('found');
});

it('states the median time of the first report, and counts open results apart', () => {
  const bugs = readBugs()
    .slice(0, 4)
    .map((bug, index) => ({ ...bug, ...BUG, name: `bug${index}` }));
  const timed = (subject: string, after: number) => made('', 'test', [], { subject, finds: [{ cause: CAUSE, scenario: '', after }] });
  const results = [
    timed('bug0@1', 9000),
    made('', 'test', [], { subject: 'bug0@2' }),
    timed('bug1@1', 21_000),
    timed('bug2@1', 90_000),
    timed('bug2@2', 1000),
  ];
  const page = renderResults(bugs, among(results));
  expect(page).toContain('1 of 3 found, 1 more without a control, 1 not run');
  expect(page).toContain('a median of 15 s (2 bugs)');
});

it('reads every bug, and does not count a missing precaution', () => {
  const uncounted = readBugs().filter((bug) => !counts(bug));
  expect(uncounted.map(({ name }) => name)).toEqual(['consul-silent-loss']);
});
