import { expect, it } from 'vitest';
import type { DataFaultFacts } from './stored/data-facts.ts';
import { joinedFaults, trialsLeftIn } from './test-facts.ts';

const joined = (...shares: DataFaultFacts[]) =>
  shares.map((race) => ({ race })).reduce(joinedFaults, {})['race'] as DataFaultFacts;

const PASSED = { trials: 2, held: 2, warned: 1 };
const OPEN = { trials: 3, held: 1 };
const BROKEN = { trials: 5, held: 1, isBroken: true } as const;
const IGNORED = { trials: 5, held: 1, isBroken: true, left: 1 } as const;
const SKIPPED = { trials: 0, held: 0, skipped: 'it does not apply' };
const UNPREPARED = { trials: 4, held: 0, skipped: 'its measurement failed' };
const SHARES: DataFaultFacts[] = [PASSED, OPEN, BROKEN, IGNORED, SKIPPED, UNPREPARED];

it('adds up the trials of a fault, and keeps the faults that only one share has', () => {
  expect(joinedFaults({ race: PASSED, kill: OPEN }, { race: PASSED, pause: BROKEN })).toEqual({
    race: { trials: 4, held: 4, warned: 2 },
    kill: OPEN,
    pause: BROKEN,
  });
});

it('loses neither a bug nor a trial without an answer, in any order of three shares', () => {
  const triples = SHARES.flatMap((first) =>
    SHARES.flatMap((second) => SHARES.map((third) => [first, second, third])),
  );
  for (const shares of triples) {
    const sum = joined(...shares);
    expect([trialsLeftIn(sum), sum.isBroken], JSON.stringify(shares)).toEqual([
      shares.reduce((left, share) => left + trialsLeftIn(share), 0),
      shares.find(({ isBroken }) => isBroken)?.isBroken,
    ]);
  }
});

it('calls a fault skipped only if no share has tried it', () => {
  expect([joined(SKIPPED, PASSED), joined(PASSED, SKIPPED)]).toEqual([PASSED, PASSED]);
  expect(joined({ trials: 0, held: 0 }, SKIPPED)).toEqual(SKIPPED);
});
