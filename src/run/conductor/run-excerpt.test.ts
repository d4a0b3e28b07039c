import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { readEvents } from '../../history/read-history.ts';
import { checkHistory } from '../../judge/check-history.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { VerifyLine } from '../../model/stored/data-lines.ts';
import { indexOf } from './history-index.fixture.ts';
import { type ExcerptSubject, endedHistory } from './run-excerpt.ts';

const textOf = (events: readonly HistoryEvent[]): string =>
  events.map((event) => `${JSON.stringify(event)}\n`).join('');

describe('the history of an excerpt', () => {
  const running = () => new HistoryBuilder().refused('c1').restart('c1').refused('c1');
  const { events } = running();
  const text = textOf(events);

  it('keeps every line, and ends with the count of each process and with its subject', () => {
    const ended = endedHistory(indexOf(events), { about: ['race'], isUnconfirmed: true });
    expect(ended.startsWith(text)).toBe(true);
    expect(JSON.parse(ended.slice(text.length))).toEqual({
      ...running().finish().at(-1),
      at: running().now,
      about: ['race'],
      isUnconfirmed: true,
    });
  });

  it('replaces the end of a run that is over', () => {
    const subject = { about: ['race'] };
    expect(endedHistory(indexOf(running().finish()), subject)).toBe(
      endedHistory(indexOf(events), subject),
    );
  });
});

describe('the judge of an excerpt', () => {
  const history = new HistoryBuilder();
  Object.assign(history.events[0] as HistoryEvent, { data: { trials: true } });
  const verify = (step: string, after: VerifyLine['after'], result: VerifyLine['result']) =>
    history.line('conductor', {
      type: 'verify',
      step,
      after,
      result,
      invariant: 'sum',
      output: step,
    });
  const race = (step: string, result: VerifyLine['result']): void => {
    const calls = { first: 'c1', rival: 'c2', from: history.now, releasedAt: history.now };
    history.line('conductor', {
      type: 'race',
      cause: 'unknown',
      step,
      fault: 'race',
      isComplete: true,
      ...calls,
    });
    verify(step, 'trial', result);
  };
  race('passes', 'holds');
  race('fails', 'broken');
  race('fails-too', 'broken');
  verify('failed-control', 'control', 'broken');

  const judge = async (subject: ExcerptSubject) => {
    const ended = endedHistory(indexOf(history.events), subject);
    const { verdict, checks } = await checkHistory(Readable.from([Buffer.from(ended)]));
    return { verdict, findings: checks.find(({ name }) => name === 'data')?.findings };
  };

  it('reports only the failure that it is about', async () => {
    expect(await judge({ about: ['fails'] })).toMatchObject({
      verdict: 'violated',
      findings: [{ text: expect.stringContaining('sum (fails)'), breach: { name: 'data:race' } }],
    });
  });

  it('passes a step beside the failures of others', async () => {
    expect(await judge({ about: ['passes'] })).toEqual({ verdict: 'holds', findings: [] });
  });

  it('neither passes nor names a bug if the failure is not confirmed', async () => {
    const { verdict, findings } = await judge({ about: ['fails'], isUnconfirmed: true });
    expect(verdict).toBe('inconclusive');
    expect(findings).toMatchObject([{ counts: false, text: expect.stringMatching(/^Seen once/) }]);
    expect(findings?.[0]?.breach).toBeUndefined();
  });

  it.each(['failed-control', 'never-played'])('gives no answer about the step %s', async (step) => {
    expect((await judge({ about: [step] })).verdict).toBe('inconclusive');
  });
});

describe('an excerpt', () => {
  const history = new HistoryBuilder();
  const connection = { by: 'c1', node: 'redis-1', connection: 1 };
  const send = (id: number) =>
    history.line('tap', {
      type: 'request',
      ...connection,
      id,
      topic: 'lock',
      text: '',
      shape: '',
      keys: [],
    });
  const answer = (queryId: number) =>
    history.line('tap', { type: 'reply', ...connection, request: queryId, text: '' });
  const write = (key: string, what: 'created' | 'overwritten') =>
    history.line('tap', { type: 'change', key, what });
  const trial = (step: string, play: () => void): void => {
    history.line('conductor', { type: 'call', step, copy: 'c1', state: 'begins' });
    play();
    history.line('conductor', {
      type: 'verify',
      step,
      after: 'trial',
      result: 'holds',
      invariant: '',
      output: '',
    });
  };
  trial('earlier', () => {
    for (const id of [1, 2, 3]) send(id);
    answer(1);
    write('cart', 'created');
    write('stock', 'created');
    for (let id = 100; id < 5_100; id += 1) {
      send(id);
      answer(id);
    }
  });
  trial('chosen', () => {
    answer(2);
    send(4);
    write('stock', 'overwritten');
  });
  trial('later', () => {
    send(5);
    for (const id of [4, 5]) answer(id);
  });
  const excerptOf = (events: readonly HistoryEvent[]) =>
    Readable.from([Buffer.from(endedHistory(indexOf(events), { about: ['chosen'] }))]);

  it('has the traffic that reaches into its step, and counts the rest', async () => {
    const events = await readEvents(excerptOf(history.events));
    expect(events.filter(({ writer }) => writer === 'tap')).toMatchObject([
      { id: 2 },
      { id: 3 },
      { key: 'stock', what: 'created' },
      { request: 2 },
      { id: 4 },
      { key: 'stock', what: 'overwritten' },
      { request: 4 },
    ]);
    expect(events.at(-1)).toMatchObject({ omitted: { 'tap#1': 10_005, 'conductor#1': 4 } });
  });

  it('reads little of the other steps', () => {
    let linesRead = 0;
    const index = indexOf(history.events, (count) => {
      linesRead += count;
    });
    endedHistory(index, { about: ['chosen'] });
    expect(linesRead).toBeLessThan(history.events.length / 10);
  });

  it('is damaged only if its run has lost a line', async () => {
    expect((await checkHistory(excerptOf(history.events))).damage).toEqual([]);
    const damaged = history.events.filter((event) => event.type !== 'request' || event.id !== 4);
    expect((await checkHistory(excerptOf(damaged))).damage).toMatchObject([
      { kind: 'lost' },
      { kind: 'count' },
    ]);
  });
});
