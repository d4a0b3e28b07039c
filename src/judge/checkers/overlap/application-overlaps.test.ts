import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import type { Hold } from '../../../history/holds.ts';
import { RunState } from '../../../history/run-state.ts';
import type { Begin } from '../../../model/event.ts';
import { nanos } from '../../../model/time.ts';
import { classOfApplication } from './application-overlaps.ts';

it.each([
  ['a pause of the test outlasted the lease', 0, 10_000, 'overrun'],
  ['the pause was short', 8_800, 10_000, 'split-brain'],
  ['the pause was long ago', 0, 6_000, 'split-brain'],
])('classifies two calls that are read together if %s', (_, from, to, expected) => {
  const { events } = new HistoryBuilder({ work: true, ttl: null, witness: 'work', session: 5_000, application: { interval: 500 } })
    .wait(10_000)
    .line('conductor', { type: 'gap', from: nanos(from), to: nanos(to), cpu: 0 })
    .line('c1/1', { type: 'enter', op: 1, key: 'job' })
    .line('c2/1', { type: 'enter', op: 2, key: 'job' });
  const run = new RunState(events[0] as Begin);
  for (const [index, event] of events.entries()) run.observe(event, index + 1);
  expect(classOfApplication(...(run.holds.all as [Hold, Hold]), run)).toBe(expected);
});
