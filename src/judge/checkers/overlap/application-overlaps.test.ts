import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import type { Hold } from '../../../history/hold.ts';
import { RunState } from '../../../history/run-state.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { millisToNanos } from '../../../model/time.ts';
import { classOfApplication } from './application-overlaps.ts';

const application = (): HistoryBuilder =>
  new HistoryBuilder({
    work: true,
    ttl: null,
    witness: 'work',
    session: 5_000,
    application: { interval: 500 },
  });

/** The class of the overlap, if these instances now enter one right after the other. */
const classOfEntries = (story: HistoryBuilder, instances: readonly string[]): string => {
  for (const [index, instance] of instances.entries()) {
    story.line(`${instance}/1`, { type: 'enter', op: 10 + index, key: 'job' });
  }
  const run = new RunState(story.events[0] as Begin);
  for (const [index, event] of story.events.entries()) run.observe(event, index + 1);
  return classOfApplication(...(run.holds.all.slice(-2) as [Hold, Hold]), run);
};

it.each([
  ['a pause of the test outlasted the lease', 'conductor', 0, 10_000, 'undetermined'],
  ['the pause was short', 'conductor', 8_800, 10_000, 'split-brain'],
  ['the pause was long ago', 'conductor', 0, 6_000, 'split-brain'],
  ['the first instance was paused for a lease', 'c1', 4_000, 10_000, 'undetermined'],
  ['the second instance was paused for a lease', 'c2', 4_000, 10_000, 'undetermined'],
])('classifies two calls that are read together if %s', (_, paused, from, to, expected) => {
  const story = application()
    .wait(10_000)
    .line(paused, { type: 'gap', from: millisToNanos(from), to: millisToNanos(to), cpu: 0 });
  expect(classOfEntries(story, ['c1', 'c2'])).toBe(expected);
});

const ofC1 = (fault: string) => ({ fault, targets: ['c1>redis-1'] });

it.each([
  ['c1', 'c2', 6_000, 'undetermined'],
  ['c2', 'c1', 6_000, 'undetermined'],
  ['c1', 'c2', 250, 'split-brain'],
  ['c2', 'c3', 6_000, 'split-brain'],
])(
  'classifies entries of %s and %s after a reply to c1 was held back for %i ms',
  (first, second, length, expected) => {
    const fault = ofC1('late-reply');
    const story = application()
      .fault('late', 'inject', fault)
      .fault('late', 'proved', fault)
      .wait(length)
      .fault('late', 'healed', fault);
    expect(classOfEntries(story, [first, second])).toBe(expected);
  },
);

it.each([
  ['no query', false, 'split-brain'],
  ['a query', true, 'undetermined'],
])(
  'classifies the next entry of a holder that was cut off with %s waiting in the server',
  (_, isWaiting, expected) => {
    const story = application().line('c1/1', { type: 'enter', op: 1, key: 'job' });
    const fault = ofC1('cut');
    if (isWaiting) {
      story.line('tap', {
        type: 'request',
        by: 'c1',
        node: 'redis-1',
        connection: 1,
        id: 1,
        topic: 'other',
        text: 'BRPOP',
        shape: 'BRPOP',
      });
    }
    story
      .fault('cut', 'inject', fault)
      .fault('cut', 'proved', fault)
      .line('c1/1', { type: 'exit', op: 1, key: 'job' });
    expect(classOfEntries(story.wait(6_000).fault('cut', 'healed', fault), ['c2', 'c1'])).toBe(
      expected,
    );
  },
);

it('allows that a lock without a lease ends with its connection before the call', () => {
  const story = new HistoryBuilder({
    work: true,
    ttl: null,
    witness: 'work',
    application: { interval: 500 },
  });
  const fault = ofC1('close-after');
  expect(
    classOfEntries(story.fault('lost', 'inject', fault).fault('lost', 'proved', fault).wait(50), [
      'c2',
      'c1',
    ]),
  ).toBe('overrun');
});
