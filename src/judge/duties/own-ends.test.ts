import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { caveatsIn, GIVES_UP, RESTARTED } from '../../model/verdict.ts';
import { checkHistory } from '../check-history.ts';

const service = (leads: boolean): HistoryBuilder =>
  new HistoryBuilder({
    ...{ topology: 'single', ttl: null, session: 4_000, work: true, witness: 'log' },
    application: { interval: 1_000, ...(leads && { leads: true }) },
  })
    .line('c1', { type: 'enter', op: 1, key: 'leader' })
    .wait(6_000);

const ends = (history: HistoryBuilder, name: string, programEnd: { code?: number }) =>
  history.line(name, { type: 'error', message: 'it ended', programEnd }).death(name);

const restarts = (history: HistoryBuilder, name: string, programEnd: { code?: number }) =>
  ends(history, name, programEnd).restart(name).line(name, { type: 'started', pid: 2 });

const reruns = (history: HistoryBuilder) => history.line('c2', { type: 'rerun', code: 0 });

const cutOff = (name: string) =>
  service(true).fault('cut', 'inject', { fault: 'cut', targets: [`${name}>redis-1`] });

it.each([
  ['a standby that exits with 0', restarts(service(true), 'c2', { code: 0 }), [GIVES_UP]],
  ['a standby that exits with an error', restarts(service(true), 'c2', { code: 1 }), [GIVES_UP]],
  ['a standby that exits so soon that it is rerun', reruns(service(true)), [GIVES_UP]],
  ['a standby that a signal ends', restarts(service(true), 'c2', {}), [RESTARTED]],
  ['a standby that was cut off', restarts(cutOff('c2'), 'c2', { code: 1 }), [RESTARTED]],
  [
    'a leader that exits when it is cut off',
    restarts(cutOff('c1'), 'c1', { code: 1 }),
    [RESTARTED],
  ],
  ['a worker that exits beside another', restarts(service(false), 'c2', { code: 1 }), [RESTARTED]],
  ['a command that ends after each job', reruns(service(false)), []],
  ['an end that ends the run', ends(service(true), 'c1', { code: 1 }), []],
])('reports %s', async (_, history, expected) => {
  const { checks } = await checkHistory(bytesOf(history.finish()));
  expect(caveatsIn(checks).map(({ caveat }) => caveat)).toEqual(expected);
});
