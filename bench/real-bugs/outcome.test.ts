import { expect, it } from 'vitest';
import type { Command, Result } from '../harness/results.ts';
import { counts, readBugs } from './bugs.ts';
import { outcomeOf } from './outcome.ts';

const CAUSE = 'release:foreign-delete';
const BUG: Parameters<typeof outcomeOf>[0] = { name: 'bug', causes: [CAUSE], first: 'hunt', buggy: '1', fixed: '2' };
const METHOD = { options: ['--for', '5m'], on: 'single', worker: '', build: '', date: '', cores: 2, parallel: 1, took: 1 };

const made = (version: string, command: Command, causes: readonly string[], more: Partial<Result> = {}): Result => ({
  ...METHOD,
  subject: `bug@${version}`,
  command,
  finds: causes.map((cause) => ({ cause, scenario: 'find.yaml' })),
  ...more,
});

it.each([
  ['found', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', ['residue:no-expiry'])]],
  ['found', [made('1', 'hunt', []), made('1', 'run', [CAUSE]), made('2', 'run', [])]],
  ['missed', [made('1', 'hunt', ['grant:no-grant']), made('2', 'hunt', [])]],
  ['also in the fixed version', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', [CAUSE])]],
  ['no control', [made('1', 'hunt', [CAUSE]), made('2', 'run', [])]],
  ['no control', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', [], { error: 'the program ended' })]],
  ['no control', [made('1', 'hunt', [CAUSE]), made('2', 'hunt', [], { options: ['--for', '1s'] })]],
  ['error', [made('1', 'hunt', [], { error: 'the program ended' })]],
  ['not run', []],
])('case %#: %s', (status, results) => {
  const stored = (subject: string, command: Command) => results.find((one) => one.subject === subject && one.command === command);
  expect(outcomeOf(BUG, stored).status).toBe(status);
});

it('reads every bug, and does not count a missing precaution', () => {
  const uncounted = readBugs().filter((bug) => !counts(bug));
  expect(uncounted.map(({ name }) => name)).toEqual(['consul-silent-loss']);
});
