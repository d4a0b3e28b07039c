import { expect, it } from 'vitest';
import { agreementOf, differingFacts, listOfFacts } from './facts.ts';
import { rowChangesOf } from './row-changes.ts';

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

it.each([
  ['00:00:10.123456', '00:00:10.123', ['renewal']],
  ['00:00:10.120456+00', '00:00:10.12+00', ['renewal']],
  ['00:00:10.000456', '00:00:10', ['renewal']],
  ['00:00:10.123456', '00:00:10.123000', ['renewal']],
  ['00:00:10.123456', '00:10:20.123', []],
])('judges a change from %s to %s alike on young and old data', (old, written, missing) => {
  const rowWith = (time: string) => [{ id: '1', updated_at: `2030-01-01 ${time}` }];
  const setTo = (time: string) => ({
    changes: rowChangesOf([
      { table: 'users', key: ['id'], removed: rowWith(old), added: rowWith(time) },
    ]),
  });
  const sample = setTo('00:10:01.500001');
  for (const age of [20_000, 600_000]) {
    const now = { from: START + age, to: START + 630_000 };
    const { factsOf } = agreementOf([[sample, setTo('00:10:02.700002')]], now);
    const difference = differingFacts(factsOf(sample, now), factsOf(setTo(written), now));
    expect(listOfFacts(difference).map(({ kind }) => kind)).toEqual(missing);
  }
});
