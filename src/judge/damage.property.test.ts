import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../history/history-builder.fixture.ts';
import { randomHistory } from '../history/random-history.fixture.ts';
import type { HistoryEvent } from '../model/event.ts';
import { parseExpect } from '../model/parse-expect.ts';
import { randomFrom } from '../model/random.ts';
import { itForSeeds } from '../model/seeds.fixture.ts';
import { checkHistory } from './check-history.ts';

/** Each finding without its class, which may depend on another contender's line. */
const violations = async (lines: readonly string[]): Promise<Set<string>> => {
  const { checks } = await checkHistory(bytesOf(lines));
  const findings = checks.flatMap(({ verdict, findings }) =>
    verdict === 'fail' ? findings.filter(({ counts }) => counts) : [],
  );
  const safety = ['mutual-exclusion', 'ledger', 'fencing', 'grant', 'continuity', 'release'];
  // If several contenders held the lock meanwhile, the finding names the first.
  const concerned = ({ check, contenders }: (typeof findings)[number]) =>
    check === 'continuity' ? contenders.slice(0, 1) : contenders;
  return new Set(
    findings
      .filter(({ check }) => safety.includes(check))
      .map((one) => `${one.check}: ${concerned(one).join()}`),
  );
};

type Mutation = (lines: string[], at: number, below: (most: number) => number) => unknown;

const DAMAGE: Readonly<Record<string, Mutation>> = {
  'lines are gone': (lines, at, below) => lines.splice(at, 1 + below(6)),
  'a line is cut': (lines, at, below) => lines.splice(at, 1, (lines[at] ?? '').slice(0, below(80))),
  'two lines have run together': (lines, at) => lines.splice(at, 2, `${lines[at]}${lines[at + 1]}`),
  'lines stand again further down': (lines, at, below) =>
    lines.splice(at + below(lines.length - at), 0, ...lines.slice(at, at + 1 + below(4))),
  'a line stands at the end': (lines, at) => lines.splice(-1, 0, ...lines.splice(at, 1)),
};

describe('damage invents nothing', () => {
  it('and hides something only where lines that may say otherwise are missing', async () => {
    const whole = new HistoryBuilder()
      .acquireAndEnter('c1')
      .refused('c3')
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2')
      .turn('c3')
      .finish();
    const without = 'mutual-exclusion: c1,c2';
    const found = async (gone: (event: HistoryEvent) => boolean): Promise<boolean> =>
      (
        await violations(
          whole.filter((event) => !gone(event)).map((event) => JSON.stringify(event)),
        )
      ).has(without);
    expect(await found(() => false)).toBe(true);
    expect(await found(({ writer, type }) => writer === 'c3' && type === 'enter')).toBe(true);
    expect(await found(({ writer, type }) => writer === 'c2' && type === 'invoke')).toBe(false);
  });

  it('of somebody else tells of a class that is expected', async () => {
    const story = new HistoryBuilder({
      ttl: 10_000,
      expectation: parseExpect('violated:mutual-exclusion:chained'),
    })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .refused('c3');
    const op = story.wait(10).invoke('c3', 'release', { token: 'old' });
    story.line('c3', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    const lines = story
      .acquireAndEnter('c2', { nodes: ['redis-1'] })
      .exitAndRelease('c1')
      .exitAndRelease('c2')
      .turn('c3')
      .finish();
    expect(await checkHistory(bytesOf(lines))).toMatchObject({ verdict: 'violated', exitCode: 0 });
    const damaged = lines.filter(
      (event) =>
        !(event.type === 'ok' && event.f === 'release' && event.op === op && event.writer === 'c3'),
    );
    expect(await checkHistory(bytesOf(damaged))).toMatchObject({ verdict: 'unknown', exitCode: 3 });
  });

  itForSeeds('whatever its kind', { quick: 10, full: 150 }, async (seeds) => {
    for (const seed of seeds) {
      const lines = randomHistory(seed, { early: 0.1, deaths: true }).events.map((event) =>
        JSON.stringify(event),
      );
      const whole = await violations(lines);
      for (const [kind, damage] of Object.entries(DAMAGE)) {
        const random = randomFrom('damage', seed);
        const below = (most: number): number => Math.floor(random() * most);
        const damaged = [...lines];
        damage(damaged, 1 + below(damaged.length - 3), below);
        const invented = [...(await violations(damaged))].filter((one) => !whole.has(one));
        expect(invented, `seed ${seed}: ${kind}`).toEqual([]);
      }
    }
  });
});
