import { expect, it } from 'vitest';
import { EMPTY, recorded, redis, type Sent } from '../../../../history/exchanges.fixture.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { RaceTrace } from '../../play/rounds/trace.ts';
import { place, profileOf } from '../../service/service.fixture.ts';
import { withoutFalseRefusal } from './false-refusals.ts';
import type { Walk } from './walk.ts';

const CLAIM = place('command', { shape: 'SET NX' });
const ENQUEUE = place('command', { shape: 'LPUSH' });
const JOB = place('statement', { worker: 'worker' });
const PROFILE = profileOf([CLAIM, ENQUEUE, JOB]);
const WHOLE_REQUEST = [redis('SET NX', 'order:1'), redis('LPUSH', 'jobs')];

const keptOutOf = (rival: Sent[], at: CallQuery, profile: CallProfile) => {
  const trace = { meanwhile: recorded(...rival.map((query) => ({ ...query, by: 'c2' }))) };
  const outcome = {
    result: 'holds',
    race: { keptOut: 'refused' } as RaceLine,
    trace: trace as unknown as RaceTrace,
  } as const;
  const walk = { outcomeAt: () => undefined } as unknown as Walk;
  return withoutFalseRefusal({ place: at, outcome }, walk, profile).race?.keptOut;
};

it('takes no rival for kept out that lacks only the writes of its job', () => {
  expect(keptOutOf(WHOLE_REQUEST, ENQUEUE, PROFILE)).toBeUndefined();
});

it.each([
  ['its own write was refused', [redis('SET NX', 'order:1', EMPTY)], ENQUEUE, PROFILE],
  ['a job is held', WHOLE_REQUEST, JOB, PROFILE],
  ['the application takes a lock', WHOLE_REQUEST, ENQUEUE, { ...PROFILE, locks: true } as const],
])('keeps the refusal if %s', (_, rival, at, profile) => {
  expect(keptOutOf(rival, at, profile)).toBe('refused');
});
