import { describe, expect } from 'vitest';
import { bytesOf } from '../../history/history-builder.fixture.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { itForSeeds } from '../../model/seeds.fixture.ts';
import { checkHistory } from '../check-history.ts';
import { randomFaults } from './random-faults.fixture.ts';

/** Times are given in hundredths of a second, counted from the first attempt. */
const inHundredths = (events: readonly HistoryEvent[]) => {
  const start = events.find(({ type }) => type === 'invoke')?.at ?? 0;
  return (at: number): string => ((at - start) / 1e9).toFixed(2);
};

const granted = ({ answers = [] }: EventOf<'ok'>): string[] =>
  answers.flatMap(({ node, said }) => (said === 'granted' ? node : []));

/** Each grant that the text names exists, at that node and time, and the grants are in order. */
const expectNamedGrants = (
  text: string,
  events: readonly HistoryEvent[],
  context: string,
): void => {
  const time = inHundredths(events);
  const grants = events.filter(
    (event): event is EventOf<'ok'> => event.type === 'ok' && event.f === 'acquire',
  );
  let before = Number.NEGATIVE_INFINITY;
  for (const [, who, at] of text.matchAll(
    /(?:\b(?=c\d (?:got|rightly got))|gave the lock to |So )(c\d)\b[^.]*? at ([\d.]+) s/g,
  )) {
    const grant = grants.find(
      (one) => one.writer === who && time(one.at) === at && one.at >= before,
    );
    expect(grant, `${who} at ${at}; ${context}`).toBeDefined();
    before = grant?.at ?? before;
  }
  for (const [, node, who, at] of text.matchAll(
    /(redis-\d)(?:(?!redis)[^.])* gave the lock to (c\d) at ([\d.]+) s/g,
  )) {
    expect(
      grants.some(
        (one) => one.writer === who && time(one.at) === at && granted(one).includes(node ?? ''),
      ),
      context,
    ).toBe(true);
  }
};

/** A node that is said to have ended had been killed by then, and one that came back was healed. */
const expectNamedKills = (text: string, events: readonly HistoryEvent[], context: string): void => {
  const time = inHundredths(events);
  for (const [, node, at] of text.matchAll(/(redis-\d) went down at ([\d.]+) s/g)) {
    const kills = events.filter(
      (one): one is EventOf<'fault'> =>
        one.type === 'fault' && one.fault === 'kill' && one.nodes.includes(node ?? ''),
    );
    expect(
      kills.some((one) => one.phase === 'inject' && Number(time(one.at)) <= Number(at)),
      context,
    ).toBe(true);
    if (text.includes('came back')) {
      expect(
        kills.some(({ phase }) => phase === 'heal'),
        context,
      ).toBe(true);
    }
  }
};

const SEEDS = 200;

describe.each([
  ['independent', ['jumped at', 'disappeared from', 'that is no majority']],
  ['sentinel', ['became the primary without the key', 'still acted as one']],
] as const)('on %s servers', (topology, ways) => {
  itForSeeds(
    'every statement is backed by a line of the history',
    { quick: 10, full: SEEDS },
    async (seeds) => {
      let all = '';
      for (const seed of seeds) {
        const events = randomFaults(seed, topology);
        const { outcome } = await checkHistory(bytesOf(events));
        const text = outcome.join(' ');
        all += text;
        const context = `seed ${seed}: ${text}`;

        // Every sentence has a subject, and no time is negative.
        for (const sentence of outcome) {
          expect(sentence, context).toMatch(/^(c\d|redis-\d|[A-Z]|\d+ )/);
        }
        expect(text, context).not.toMatch(/undefined|NaN|Infinity|(?<!redis)-\d| {2}| [.,]/);
        expectNamedGrants(text, events, context);
        expectNamedKills(text, events, context);
      }
      // Some causes are too rare for the first seeds.
      const shown = ways.filter((way) => all.includes(way));
      if (seeds.length === SEEDS) expect(shown).toEqual(ways);
      else expect(shown).not.toEqual([]);
    },
  );
});
