import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import type { VerifyLine } from '../../model/data.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { endedHistory, type SnapshotSubject } from './snapshot.ts';

const textOf = (events: readonly HistoryEvent[]): string =>
  events.map((event) => `${JSON.stringify(event)}\n`).join('');

describe('the history of a snapshot', () => {
  const running = () => new HistoryBuilder().refused('c1').restart('c1').refused('c1');
  const text = textOf(running().events);

  it('keeps every line, and ends with the count of each process and with its subject', () => {
    const ended = endedHistory(text, { about: ['race'], isUnconfirmed: true });
    expect(ended.startsWith(text)).toBe(true);
    expect(JSON.parse(ended.slice(text.length))).toEqual({
      ...running().finish().at(-1),
      at: running().now,
      about: ['race'],
      isUnconfirmed: true,
    });
  });

  it('leaves out a line that is still being written', () => {
    expect(endedHistory(`${text}{"writer":"c1","se`, {})).toBe(endedHistory(text, {}));
  });

  it('replaces the end of a run that is over', () => {
    const subject = { about: ['race'] };
    expect(endedHistory(textOf(running().finish()), subject)).toBe(endedHistory(text, subject));
  });
});

describe('the judge of a snapshot', () => {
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
    history.line('conductor', { type: 'race', step, fault: 'race', isComplete: true, ...calls });
    verify(step, 'trial', result);
  };
  race('passes', 'holds');
  race('fails', 'broken');
  race('fails-too', 'broken');
  verify('failed-control', 'control', 'broken');

  const judge = async (subject: SnapshotSubject) => {
    const ended = endedHistory(textOf(history.events), subject);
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
