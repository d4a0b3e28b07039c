import { expect, it } from 'vitest';
import { runSubjectOf } from './run-subject.ts';
import type { Begin } from './stored/begin-line.ts';
import type { FoundLock } from './stored/found-lock.ts';

const MEASURED = { work: true, witness: 'work', application: { interval: 500 } } as const;
const LOGGED_LEADER = { ...MEASURED, application: { interval: 500, leads: true } } as const;
const KEPT_LOCK: FoundLock = { keys: [], acquires: [], tenure: 'term' };

it.each<[Partial<Begin>, string]>([
  [{}, 'lock'],
  [{ work: true }, 'reporting-program'],
  [{ work: true, witness: 'log' }, 'observed-service'],
  [MEASURED, 'measured-application'],
  [{ ...MEASURED, data: {} }, 'measured-application'],
  [{ work: true, data: { trials: true } }, 'data'],
])('decodes %j as %s', (flags, kind) => expect(runSubjectOf(flags).kind).toBe(kind));

it.each<[string, Partial<Begin>, string[]]>([
  ['a worker', MEASURED, []],
  ['an election that takes orders', { contract: { leader: true } }, ['isStated']],
  ['an application that keeps its lock', { ...MEASURED, foundLock: KEPT_LOCK }, ['mustStepDown']],
  [
    'a leader that only logs',
    { ...LOGGED_LEADER, witness: 'log' },
    ['isLogged', 'showsOnlyElections', 'isStated', 'mustStepDown'],
  ],
  [
    'a working leader whose lock was found',
    { ...LOGGED_LEADER, foundLock: KEPT_LOCK },
    ['isLogged', 'isStated', 'isConfirmed', 'mustStepDown'],
  ],
])('says in which senses %s leads', (_, flags, senses) => {
  const { leadership } = runSubjectOf(flags);
  expect(Object.entries(leadership).flatMap(([sense, holds]) => (holds ? sense : []))).toEqual(
    senses,
  );
});
