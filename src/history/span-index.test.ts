import { expect, it } from 'vitest';
import { SpanIndex } from './span-index.ts';
import { NEVER } from './time-span.ts';

it('finds what a scan finds, while spans arrive out of order and end later', () => {
  const index = new SpanIndex<{ from: number; to: number }>();
  const spans: { from: number; to: number }[] = [];
  for (let now = 0; now < 400; now += 1) {
    const span = { from: now - ((now * 7) % 45), to: NEVER };
    spans.push(span);
    index.add('a', span);
    const ending = spans[now - 3];
    if (ending && now % 50 !== 0) ending.to = now;
    const from = (now * 13) % (now + 1);
    const touching = spans.filter((one) => one.to >= from && one.from <= from + 5);
    expect(index.touching('a', from, from + 5)).toEqual(
      touching.toSorted((one, other) => one.from - other.from),
    );
  }
  expect(index.touching('b', 0, NEVER)).toEqual([]);
});
