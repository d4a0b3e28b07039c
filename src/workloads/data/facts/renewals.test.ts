import { expect, it } from 'vitest';
import { agreementOf, differingFacts, listOfFacts } from './facts.ts';

const START = Date.UTC(2030, 0, 1);
const IN_A_WEEK = START + 7 * 86_400_000;

const movedBy = (millis: number) => ({
  changes: [
    {
      table: 'leases',
      kind: 'changed' as const,
      id: { id: '1' },
      before: { ends: new Date(IN_A_WEEK).toISOString() },
      values: { ends: new Date(IN_A_WEEK + millis).toISOString() },
    },
  ],
});

it.each([
  ['a sliding deadline, minutes after its samples', [20_100, 20_900], 200_300, false],
  ['a sliding deadline that is suddenly a day later', [20_100, 20_900], 86_400_000, true],
  ['a fixed extension, of which one is lost', [240_000, 240_000], 120_000, true],
])('compares %s', (_, moves, inTrial, differs) => {
  const samples = moves.map(movedBy);
  const { factsOf } = agreementOf([samples], { from: START, to: START + 21_000 });
  const now = { from: START, to: START + 201_000 };
  const difference = differingFacts(
    factsOf(samples[0] as never, now),
    factsOf(movedBy(inTrial), now),
  );
  expect(listOfFacts(difference).length > 0).toBe(differs);
});
