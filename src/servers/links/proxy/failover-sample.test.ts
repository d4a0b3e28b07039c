import { expect, it } from 'vitest';
import type { ConversationLine } from '../../../model/stored/conversation.ts';
import { millisToNanos } from '../../../model/time.ts';
import { FailoverSample } from './failover-sample.ts';

const open = (isLockKnown: boolean) => {
  const lines: ConversationLine[] = [];
  const name = { by: 'c1', node: 'redis-6', connection: 0 };
  let now = 0;
  let id = 0;
  const sample = new FailoverSample({
    clock: { now: () => millisToNanos(now) },
    isLockKnown,
    write: (line) => lines.push(line),
  });
  const client = {
    lines,
    connect() {
      name.connection += 1;
      sample.add({ type: 'connection', ...name, state: 'open' });
    },
    close: () => sample.add({ type: 'connection', ...name, state: 'closed' }),
    /** Without `text`, the query gets no reply. */
    ask(text?: string, query = {}) {
      id += 1;
      sample.add({
        type: 'request',
        ...name,
        id,
        topic: 'lock',
        text: 'SET',
        shape: 'SET NX',
        ...query,
      });
      if (text === undefined) return;
      const facts = text === 'OK' ? {} : ({ error: true } as const);
      sample.add({ type: 'reply', ...name, request: id, text, ...facts });
    },
    wait(time: number) {
      now += time;
      sample.tick();
    },
  };
  client.connect();
  return client;
};

it('samples a failing query, and writes its first success at once', () => {
  const { ask, lines } = open(true);
  for (let count = 0; count < 1_000; count += 1) ask('READONLY');
  ask('OK');
  expect(lines.length).toBeLessThan(50);
  expect(lines.slice(-2)).toMatchObject([{ id: 1_001 }, { request: 1_001, text: 'OK' }]);
});

it('keeps each query of a known lock that works', () => {
  const { ask, lines } = open(true);
  for (let count = 0; count < 1_000; count += 1) ask('OK');
  expect(lines).toHaveLength(2_001);
});

it('keeps each query of a steady stream of requests', () => {
  const { ask, wait, lines } = open(false);
  for (let count = 0; count < 1_000; count += 1) {
    ask('OK');
    wait(100);
  }
  expect(lines).toHaveLength(2_001);
});

it('samples the chatter of such a stream', () => {
  const { ask, wait, lines } = open(false);
  for (let count = 0; count < 1_000; count += 1) {
    ask('OK', { shape: 'prepare', traits: { use: 'chatter', verb: 'prepare' } });
    wait(100);
  }
  expect(lines.length).toBeLessThan(500);
});

it('samples reconnections, and writes the last one with its hanging query', () => {
  const { ask, close, connect, wait, lines } = open(true);
  for (let count = 0; count < 1_000; count += 1) {
    ask();
    close();
    connect();
  }
  ask();
  wait(1_000);
  expect(lines.length).toBeLessThan(70);
  expect(lines.slice(-2)).toMatchObject([{ connection: 1_001, state: 'open' }, { id: 1_001 }]);
});

it.each(['OK', 'MOVED'])('ends with %s if that is the last of alternating replies', (last) => {
  const { ask, wait, lines } = open(false);
  for (let count = 0; count < 1_000; count += 1) ask(count % 2 === 0 ? 'OK' : 'MOVED');
  ask(last);
  wait(1_000);
  expect(lines.length).toBeLessThan(250);
  expect(lines.at(-1)).toMatchObject({ text: last });
});
