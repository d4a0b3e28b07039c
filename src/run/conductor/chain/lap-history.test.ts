import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../model/event.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { HistoryIndex } from '../history-index.ts';
import { LapHistory } from './lap-history.ts';

const BEGIN = { type: 'begin', scenario: 'the present lap' } as unknown as Begin;

const opens = (connection: number) => ({ type: 'connection', connection, state: 'open' });
const closes = (connection: number) => ({ type: 'connection', connection, state: 'closed' });
const asks = (connection: number, id: number, shape = 'GET stock') => ({
  type: 'request',
  connection,
  id,
  shape,
});
const answers = (connection: number, request: number) => ({ type: 'reply', connection, request });

/** Gives the lines that the history of each lap has after its `begin`. */
const play = (...laps: readonly object[][]): object[][] => {
  const events = [{ type: 'begin' }, ...laps.flat()].map(
    (line) => ({ writer: 'proxy', at: 0, ...line }) as HistoryEvent,
  );
  const index = new HistoryIndex((from, to) => events.slice(from, to));
  const history = new LapHistory();
  return laps.map((lap) => {
    const end = Math.max(1, index.lineCount) + lap.length;
    index.add(events.slice(index.lineCount, end), end);
    const [first, ...lines] = history.linesIn(index, BEGIN).map(({ event }) => event);
    expect(first).toMatchObject(BEGIN);
    history.turn(index);
    return lines;
  });
};

it('keeps the subscription of a connection until a later lap closes that', () => {
  const subscription = [opens(1), asks(1, 1, 'SUBSCRIBE'), answers(1, 1)];
  const work = [asks(1, 2), answers(1, 2)];
  expect(play(subscription, work, [closes(1)], [opens(2)])).toMatchObject([
    subscription,
    [...subscription, ...work],
    [...subscription, closes(1)],
    [opens(2)],
  ]);
});

it('keeps a command only for as long as it awaits its reply', () => {
  const [, second, third, fourth] = play([opens(1), asks(1, 1)], [], [answers(1, 1)], []);
  expect(second).toMatchObject([opens(1), asks(1, 1)]);
  expect(third).toMatchObject([opens(1), asks(1, 1), answers(1, 1)]);
  expect(fourth).toMatchObject([opens(1)]);
});
