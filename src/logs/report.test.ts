/** What the report on logs says beside its verdict. */
import { expect, it } from 'vitest';
import { millisToNanos } from '../model/time.ts';
import { answerOn, START_TIME, verdictOnLines, WRITERS } from './logs.fixture.ts';

const hold = (who: string, from: number, to: number): string[] => [
  WRITERS.text({ who, did: 'acquired', key: 'orders', at: START_TIME + 1_000 * from }),
  WRITERS.text({ who, did: 'released', key: 'orders', at: START_TIME + 1_000 * to }),
];

it('says on what a pass rests', async () => {
  const lines = [...hold('w1', 0, 1), ...hold('w2', 2, 3)];
  expect(await answerOn([lines])).toMatch(/^0: .*clocks differ by at most 50 ms/);
  expect(await answerOn([lines.map((line) => line.slice(25))])).toMatch(/^0: .*order of the lines/);
});

it('says that a lease had not run out', async () => {
  expect(
    await answerOn([hold('w1', 0, 5), hold('w2', 2, 3)], { ttl: millisToNanos(30_000) }),
  ).toMatch(/lease of w1 ran until 10:15:30\.000/);
});

it('classifies all overlaps, also beyond the quoted ones', async () => {
  const lines = Array.from({ length: 150 }, (_, turn) => [
    ...hold('w1', 9 * turn, 9 * turn + 5),
    ...hold('w2', 9 * turn + 2, 9 * turn + 3),
  ]);
  const { checks } = await verdictOnLines(lines.flat(), { ttl: millisToNanos(1_000) });
  expect(checks[0]?.values).toMatchObject({ overrun: 150, 'split-brain': 0 });
});
