import { expect, it } from 'vitest';
import { KEY } from '../../../history/history-builder.fixture.ts';
import { CREATED, DELETED, Talk } from '../../../judge/duties/talk.fixture.ts';
import { commonestLine } from './commonest-line.ts';
import { type KnownWork, WorkProgress } from './work-progress.ts';

type Act = (talk: Talk) => Talk;

const polls: Act = (talk) => talk.send('c1', 'RPOP', 'nil');
const leaks: Act = (talk) =>
  talk
    .send('c1', 'SET NX', 'OK', CREATED)
    .line('c1/1', { type: 'enter', op: 1, key: KEY })
    .line('c1/1', { type: 'exit', op: 1, key: KEY });
const works: Act = (talk) => leaks(talk).send('c1', 'DEL', '1', DELETED);
const asks: Act = (talk) =>
  talk.line('tap', {
    type: 'request',
    by: 'c1',
    node: 'redis-1',
    connection: 1,
    id: talk.events.length,
    topic: 'lock',
    text: `SET ${KEY}`,
    shape: 'SET NX',
    keys: [KEY],
  });
const ends =
  (code: number): Act =>
  (talk) =>
    talk.line('c1', { type: 'rerun', code });

it.each<[string, Act, Act, Partial<KnownWork>, string | undefined]>([
  ['a migration that always fails', polls, ends(1), { worksOnce: true }, 'failing'],
  ['a job that fails after some work', (talk) => ends(0)(works(talk)), ends(1), {}, 'failing'],
  ['a worker that never begins', polls, polls, {}, 'unstarted'],
  ['a worker behind a leaked lock', leaks, asks, {}, 'locked'],
  ['a migration that exits with 0', polls, ends(0), { worksOnce: true }, undefined],
  ['a migration that refuses to run twice', works, ends(1), { worksOnce: true }, undefined],
  ['a drained queue', works, polls, {}, undefined],
  ['a worker on used servers', polls, polls, { hasNewServers: false }, undefined],
  [
    'a job that fails after a fault',
    (talk) => works(talk).disconnect('c1'),
    ends(1),
    {},
    undefined,
  ],
])('knows whether %s has work left', (_, begin, repeat, work, sign) => {
  const talk = begin(new Talk({ work: true }));
  for (let round = 0; round < 6; round += 1) repeat(talk.wait(10_000));
  const now = talk.events.at(-1)?.at ?? 0;
  const foundLock = { keys: [[KEY, KEY]], acquires: ['SET NX'], tenure: 'work' } as const;
  const progress = new WorkProgress(talk.run, {
    instances: ['c1'],
    worksOnce: false,
    hasNewServers: true,
    foundLock,
    ...work,
  });
  for (const event of talk.events) progress.see(event);
  expect(progress.standstillAt(now)?.sign).toBe(sign);
});

it('quotes the error of a command, and not its banner or its stack', () => {
  const start = (second: number) => [
    'Using config',
    `12:00:${second} table is locked`,
    '    at run (a.js:1)',
    '    at run (a.js:2)',
    '',
  ];
  expect(commonestLine([10, 11].flatMap(start))).toEqual({
    line: '12:00:11 table is locked',
    times: 2,
  });
});
