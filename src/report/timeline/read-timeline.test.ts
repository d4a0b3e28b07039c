import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { CREATED, Talk } from '../../judge/duties/talk.fixture.ts';
import { nanosToMillis } from '../../model/time.ts';
import { result } from '../result.fixture.ts';
import { timelineOf } from './read-timeline.ts';

const MOST_LINES = 5_000;

/** More lines than are drawn, with `between` in their middle. */
const long = (between: (story: HistoryBuilder) => void): HistoryBuilder => {
  const story = new HistoryBuilder({ ttl: 10_000 });
  const turns = (): void => {
    for (let turn = 0; turn < 450; turn += 1) {
      story.turn(turn % 2 === 0 ? 'c1' : 'c2').refused('c3');
    }
  };
  story
    .wait(2_000)
    .refused('c3')
    .fault('cut', 'inject', { fault: 'cut', detail: 'cut it' })
    .fault('old', 'inject', { fault: 'cut', detail: 'an old one' });
  story.fault('old', 'healed', { fault: 'cut' });
  turns();
  between(story);
  turns();
  return story;
};

const draw = async (story: HistoryBuilder) => {
  const events = story.finish();
  const { checks, events: lines } = await checkHistory(bytesOf(events));
  return {
    events,
    timeline: await timelineOf(result({ checks, events: lines }), bytesOf(events), MOST_LINES),
  };
};

describe('of a long history', () => {
  it('only what stands around the overlap is drawn, with the times of the whole', async () => {
    const { events, timeline } = await draw(
      long((story) =>
        story
          .acquireAndEnter('c1')
          .wait(50)
          .acquireAndEnter('c2')
          .wait(50)
          .exitAndRelease('c1')
          .exitAndRelease('c2'),
      ),
    );
    expect(events.length).toBeGreaterThan(MOST_LINES);
    const [{ key, lanes, overlaps } = { key: '', lanes: [], overlaps: [] }, ...more] =
      timeline?.keys ?? [];
    expect([key, more]).toEqual([KEY, []]);
    expect(overlaps).toMatchObject([{ contenders: ['c1', 'c2'], certain: true }]);
    expect(lanes.map(({ contender }) => contender)).toEqual(['c1', 'c2', 'c3']);
    expect(lanes.flatMap(({ segments }) => segments).length).toBeLessThan(1_000);
    const invoked = events.find(({ type }) => type === 'invoke')?.at ?? 0;
    expect(timeline?.zero).toBe(invoked);
    expect(nanosToMillis((timeline?.from ?? 0) - invoked)).toBeGreaterThan(2_000);
    // What was healed long before is not there, and what still lasts is.
    expect(timeline?.nemesis.map(({ label }) => label)).toEqual(['cut it']);
  });

  it('nothing is drawn where nothing overlapped', async () => {
    expect((await draw(long(() => {}))).timeline).toBeUndefined();
  });
});

it('a short one is drawn whole', async () => {
  const { timeline } = await draw(new HistoryBuilder().turn('c1').turn('c2'));
  expect(timeline?.keys[0]?.lanes.map(({ segments }) => segments.length)).toEqual([2, 2, 0]);
});

it("the proxy's lines do not make a history long", async () => {
  const story = new HistoryBuilder().turn('c1');
  for (let line = 0; line < 200; line += 1) story.line('tap', { type: 'watch', state: 'on' });
  const events = story.turn('c2').finish();
  const timeline = await timelineOf(result({ events: events.length }), bytesOf(events), 100);
  expect(timeline?.keys[0]?.lanes.map(({ segments }) => segments.length)).toEqual([2, 2, 0]);
});

it('what would fill the memory is not drawn', { tags: ['full'] }, async () => {
  const story = new HistoryBuilder()
    .turn('c1')
    .line('c2', { type: 'error', message: 'x'.repeat(10 << 20) });
  for (let more = 0; more < 3; more += 1) {
    story.line('c2', { type: 'error', message: 'x'.repeat(10 << 20) });
  }
  expect((await draw(story)).timeline).toBeUndefined();
});

it.each([
  ['its holder', 'c1', false],
  ['a rival', 'c2', true],
])('a new value from %s decides whether a hold is past its lease', async (_, writer, isPast) => {
  const story = new Talk({ ttl: 1_000 })
    .send('c1', 'SET', 'OK', CREATED)
    .acquireAndEnter('c1')
    .wait(700);
  story
    .send(writer, 'renew', '1', { what: 'overwritten', value: 'next', ttl: 1_000 })
    .wait(700)
    .exitAndRelease('c1');
  const { timeline } = await draw(story);
  expect(timeline?.keys[0]?.lanes[0]?.segments.some(({ kind }) => kind === 'past-lease')).toBe(
    isPast,
  );
});
