import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { RunState } from '../../history/run-state.ts';
import { PROXY } from '../../model/conversation.ts';
import type { Body, EventOf } from '../../model/event.ts';
import { millisToNanos } from '../../model/time.ts';
import { whyTriggerMissed } from './missed-trigger.ts';

const WAIT = { key: 'orders', from: 0, to: millisToNanos(10_000) };
const GAP = { type: 'gap', from: 0, to: WAIT.to / 2, cpu: 0 } as const;
const SET = { type: 'change', node: 'redis-1', key: 'orders', what: 'created', by: 'c1' } as const;

it.each<[string, string, Body, unknown]>([
  ['a key without an expiry', PROXY, SET, 'c1 had set orders without an expiry'],
  ['a key with a long lease', PROXY, { ...SET, ttl: 60_000 }, undefined],
  ['a paused contender', 'c1', GAP, undefined],
  ['a starved proxy', PROXY, GAP, expect.stringContaining('The machine was too busy')],
])('says only what the history shows of %s', (_, writer, body, expected) => {
  const { events } = new HistoryBuilder()
    .line(PROXY, { type: 'watch', node: 'redis-1', state: 'on' })
    .line(writer, body);
  const run = new RunState(events[0] as EventOf<'begin'>);
  for (const [index, event] of events.entries()) run.observe(event, index + 1);
  const trigger = { on: 'key', nodes: 'all', state: 'absent' } as const;
  expect(whyTriggerMissed(trigger, WAIT, run)).toEqual(expected);
});
