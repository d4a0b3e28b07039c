import { describe, expect, it } from 'vitest';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import { namesOf, profileOf, SERVICE } from '../../service/service.fixture.ts';
import type { SafePlace } from './plan-faults.ts';
import { planTakeover, type TimingOutcome } from './takeover.ts';

type Met = Omit<SafePlace, 'at'>;

const LOCK: Met = { keptOut: 'refused' };
const CLAIM: Met = { keptOut: 'refused', foundDone: true };
const played = (race: Partial<RaceLine>): TimingOutcome => ({
  kind: 'played',
  race: race as RaceLine,
});
const FAILED: TimingOutcome = { kind: 'failed', cause: 'no server' };
const STAYS_OUT = played({ keptOut: 'refused' });
const entersAfter = (enteredAfter: number) => played({ keptOut: 'refused', enteredAfter });

/**
 * @param met what the second call met in the races at a call's two writes
 * @param outcomes of the kills, in their order
 */
const measure = (met: Met[], outcomes: TimingOutcome[], details?: Partial<CallProfile>) => {
  const profile = profileOf(['command', 'command'], details);
  const safePlaces = profile.requests
    .slice(0, met.length)
    .map((at, index) => ({ at, ...met[index] }));
  const { cases, takeoverFrom } = planTakeover(safePlaces, profile, SERVICE);
  const kills = namesOf(cases);
  return { ...takeoverFrom(({ name }) => outcomes[kills.indexOf(name)] ?? FAILED), kills };
};

it('times a lock with a new request, which no idempotency key keeps out', () => {
  expect(measure([LOCK], [], { identity: 'job' }).kills).toEqual([
    expect.stringContaining('with-a-new-request'),
  ]);
});

describe('no instance is killed', () => {
  it.each<[string, Met]>([
    ['nothing kept the second call out', {}],
    ['the database did, whose locks end with their connection', { keptOut: 'blocked' }],
  ])('if %s', (_, met) => {
    expect(measure([met, met], [])).toEqual({ kind: 'after', delay: 0, kills: [] });
  });

  it.each([
    [5_000, { kind: 'after', delay: 5_000 }],
    [600_000, { kind: 'never' }],
  ])('if a server shows a lease of %i ms', async (lease, takeover) => {
    expect(measure([LOCK, LOCK], [], { lease })).toEqual({ ...takeover, kills: [] });
  });
});

it.each<[string, TimingOutcome, object]>([
  ['gets in later', entersAfter(1_000), { kind: 'after', delay: 1_750 }],
  ['gets in at once', played({}), { kind: 'after', delay: 0 }],
  ['stays out', STAYS_OUT, { kind: 'never' }],
  ['is never made', FAILED, { kind: 'unmeasured', cause: 'no server' }],
])('times a lock with one kill, after which the second call %s', (_, outcome, takeover) => {
  const kills = ['kill-at-1-command'];
  expect(measure([LOCK, LOCK], [outcome])).toEqual({ ...takeover, kills });
});

it.each<[string, TimingOutcome, object]>([
  ['ends later', entersAfter(9_000), { kind: 'after', delay: 9_750 }],
  ['ends sooner', entersAfter(10), { kind: 'after', delay: 1_750 }],
  ['stays for good', STAYS_OUT, { kind: 'after', delay: 1_750, claimKeptFor: 35_000 }],
  ['gets no answer', FAILED, { kind: 'unmeasured' }],
])('times a lock, and a claim that %s', (_, ofClaim, takeover) => {
  expect(measure([LOCK, CLAIM], [entersAfter(1_000), ofClaim])).toMatchObject(takeover);
});
