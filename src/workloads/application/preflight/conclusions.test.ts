import { expect, it } from 'vitest';
import { millisToNanos } from '../../../model/time.ts';
import { conclude, type ExperimentResults, measuredInWords } from './conclusions.ts';
import type { SeenLock } from './describe-lock.ts';

const pace = {
  interval: 100,
  usualHold: 200,
  overlaps: false,
  takesTurns: true,
  sharesKeys: true,
  repeatsKeys: true,
};
const takeover = (after: number) => ({ victimAt: 0, heirAt: millisToNanos(after) });
const seen: SeenLock = {
  lock: { keys: [], acquires: [], tenure: 'work' },
  name: 'mutex',
  lease: 2_000,
  expiredAt: millisToNanos(2_000),
  endsWithConnection: false,
  guardsWork: true,
};

it.each<[string, Partial<ExperimentResults>, object]>([
  ['a late takeover shows a lease', {}, { ownTtl: 5_000 }],
  ['a prompt takeover shows none', { kill: takeover(300) }, { ownTtl: null }],
  ['the wait after an expiry is a back-off', { seenLock: seen }, { ownTtl: 2_000, backOff: 3_000 }],
  [
    'a queue counts its takeover',
    { seenLock: { ...seen, lock: { ...seen.lock, isQueue: true } } },
    { ownTtl: 5_000 },
  ],
  [
    'a connection has no lease',
    { seenLock: { ...seen, expiredAt: undefined, endsWithConnection: true } },
    { ownTtl: null, backOff: 5_000 },
  ],
  [
    'a holder that keeps its lock renews',
    { longWork: { wasSilent: false } },
    { ownTtl: 5_000, renews: true },
  ],
  [
    'a silent holder has no lease',
    { longWork: { wasSilent: true } },
    { ownTtl: null, renews: true },
  ],
  [
    'an earlier loss shortens the lease',
    { longWork: { lostAfter: 3_000, alone: 0 } },
    { ownTtl: 3_000 },
  ],
  [
    "a rival's start is no lease",
    { kill: takeover(300), longWork: { lostAfter: 3_000, alone: 2_900 } },
    { ownTtl: null },
  ],
  ['a hang-up shows no renewal', { longWork: { hangsUpAfter: 1_000 } }, { ownTtl: 5_000 }],
  [
    'a lock without a takeover stays',
    { kill: { victimAt: 0, heirAt: undefined } },
    { ownTtl: null, renews: true },
  ],
  [
    'long work shows the lease that a blocked takeover hides',
    { kill: { victimAt: 0, heirAt: undefined }, longWork: { lostAfter: 4_000, alone: 0 } },
    { ownTtl: 4_000 },
  ],
])('%s', (_, results, expected) => {
  const service = { hasOwnWork: true, callsWork: true } as const;
  const { ownTtl, renews, application } = conclude({
    service,
    worksOnce: false,
    pace,
    kill: takeover(5_000),
    ...results,
  });
  expect({ ownTtl, renews, backOff: application.backOff }).toEqual(expected);
});

it.each<[string, Partial<ExperimentResults>, boolean]>([
  ['a lock on the servers', { seenLock: seen }, true],
  ['work whose lock was not seen', {}, false],
  [
    'a queue',
    {
      seenLock: { ...seen, lock: { ...seen.lock, isQueue: true } },
      longWork: { wasSilent: false },
    },
    false,
  ],
  ['work that nobody takes over', { kill: { victimAt: 0, heirAt: undefined } }, false],
])('speaks of a lock only if it has seen one: %s', (_, more, speaksOfLock) => {
  const service = { hasOwnWork: true, callsWork: true } as const;
  const results = { service, worksOnce: false, pace, kill: takeover(5_000), ...more };
  const takeoverLine = measuredInWords(conclude(results), results, 2_000).at(-1) ?? '';
  expect(takeoverLine).toContain('killed');
  expect(/lock|lease|holder/.test(takeoverLine)).toBe(speaksOfLock);
});
