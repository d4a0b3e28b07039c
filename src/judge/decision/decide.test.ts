import { expect, it } from 'vitest';
import type { Harm } from '../../model/harm.ts';
import type { BaselineEntry, Problem, Sighting } from '../../model/problem.ts';
import { withAccepted } from './baseline-changes.ts';
import { decide, type Rules } from './decide.ts';

const NO_RULES: Rules = { entries: [], ignored: [], failsOnWarnings: false };

const problemWith = (...sightings: Sighting[]): Problem => ({ id: 'p', title: 'P', sightings });

const accepting = (problem: Problem, entries: readonly BaselineEntry[] = []): Rules => ({
  ...NO_RULES,
  entries: withAccepted(entries, [{ ...problem, ...decide(problem, { ...NO_RULES, entries }) }], {
    date: '2027-01-01',
    reason: 'known',
  }),
});

it.each<[Harm, string, number]>([
  ['wrong-data', 'fails', 1],
  ['lost', 'fails', 1],
  ['overlap', 'fails', 1],
  ['outage', 'fails', 2],
  ['hanging', 'fails', 2],
  ['seen-once', 'open', 3],
  ['cut-short', 'open', 3],
  ['error', 'open', 4],
  ['warning', 'note', 0],
  ['slow', 'note', 0],
])('decides that the harm %s %s, with the exit code %i', (harm, state, exitCode) => {
  expect(decide(problemWith({ where: 'a', harm }), NO_RULES)).toMatchObject({ state, exitCode });
});

it('fails on a warning only with --fail-on-warnings', () => {
  const warning = problemWith({ where: 'a', harm: 'warning' });
  const strict = { failsOnWarnings: true };
  expect(decide(warning, { ...NO_RULES, ...strict }).exitCode).toBe(1);
  expect(decide(warning, { ...accepting(warning), ...strict }).state).toBe('accepted');
});

it('accepts the bug that --ignore names', () => {
  const bug = {
    ...problemWith({ where: 'a', harm: 'broken-rule' }),
    name: 'release:foreign-delete',
  };
  expect(decide(bug, { ...NO_RULES, ignored: [bug.name] }).state).toBe('accepted');
  expect(decide(bug, { ...NO_RULES, ignored: ['data:race'] }).state).toBe('fails');
});

const HANGS = { where: 'recovery/frozen', harm: 'hanging', columns: ['a.x'] } as const;

it.each<[string, Problem, string]>([
  ['the same', problemWith(HANGS), 'accepted'],
  ['a milder harm', problemWith({ ...HANGS, harm: 'too-slow' }), 'accepted'],
  ['a further note', problemWith(HANGS, { where: 'recovery/killed', harm: 'slow' }), 'accepted'],
  ['a further place', problemWith(HANGS, { ...HANGS, where: 'recovery/silent' }), 'fails'],
  ['a worse harm', problemWith({ ...HANGS, harm: 'outage' }), 'fails'],
  ['a further column', problemWith({ ...HANGS, columns: ['a.x', 'a.y'] }), 'fails'],
  ['another cause', { ...problemWith(HANGS), id: 'q' }, 'fails'],
])('with an accepted problem, and then %s', (_, later, state) => {
  const rules = accepting(problemWith(HANGS));
  expect(decide(later, rules).state).toBe(state);
  expect(decide(later, accepting(later, rules.entries)).state).toBe('accepted');
});

it('knows a problem again whose client one of two tests has not recognised', () => {
  const general = { ...problemWith(HANGS), id: 'old-connection:redis' };
  const ofClient = (name: string) => ({
    ...general,
    id: `${general.id}:${name}`,
    alias: general.id,
  });
  expect(decide(general, accepting(ofClient('ioredis'))).state).toBe('accepted');
  expect(decide(ofClient('ioredis'), accepting(general)).state).toBe('accepted');
  expect(decide(ofClient('bullmq'), accepting(ofClient('ioredis'))).state).toBe('fails');
});

it.each<Harm>(['cut-short', 'error'])('never accepts the harm %s', (harm) => {
  const problem = problemWith({ where: 'test', harm });
  const written = { problem: 'p', in: ['test'], reason: 'by hand', date: '' };
  expect(accepting(problem).entries).toEqual([]);
  expect(decide(problem, { ...NO_RULES, entries: [written] }).state).toBe('open');
});

it('accepts a limit for its own lock alone, and with it those that show only in some runs', () => {
  const limit = (where: string, lock: string, isOccasional = false): Problem => {
    const run = { scenario: where, lock, topology: 'single', outcomes: [], isOccasional };
    return { ...problemWith({ where, harm: 'overlap', run }), id: `limit:${where}` };
  };
  const rules = accepting(limit('holder-paused', 'python a.py'));
  expect(decide(limit('holder-paused', 'python b.py'), rules).state).toBe('fails');
  expect(decide(limit('clock-jump', 'python a.py'), rules).state).toBe('fails');
  expect(decide(limit('clock-jump', 'python a.py', true), rules).state).toBe('accepted');
  expect(decide(limit('clock-jump', 'python b.py', true), rules).state).toBe('fails');
});
