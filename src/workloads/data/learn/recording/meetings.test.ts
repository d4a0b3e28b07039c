import { expect, it } from 'vitest';
import { digestOfMeeting } from './meetings.ts';

const queryOf = (shape: string, keys?: string[]) => ({
  shape,
  keys,
  traits: keys ? {} : { reads: [] },
  reply: {},
});

const digestWith = ({
  row = {},
  body = 'tea',
  host = 0,
  later = 'INSERT',
  keys = undefined as string[] | undefined,
}) => {
  const added = [{ id: '1', owner: '7', at: '2030-01-01 10:00:00.5', ...row }];
  const changes = [{ table: 'lines', key: ['id'], added, removed: [] }];
  return digestOfMeeting(
    { route: 'POST /pay', queries: '', position: host } as never,
    { route: 'POST /add', message: { head: { url: '/add' }, body: Buffer.from(body) } } as never,
    [
      { queries: [queryOf('INSERT', keys)], changes },
      { queries: [queryOf(later)], changes },
    ] as never,
  );
};

it.each([
  ['another id and time', { row: { id: '2', at: '2030-01-01 10:00:09.1' } }, true],
  ['another owner', { row: { owner: '8' } }, false],
  ['another body', { body: 'coffee' }, false],
  ['another host', { host: 1 }, false],
  ['other queries after the host', { later: 'SELECT' }, false],
  ['a key of Redis', { keys: ['cart:7'] }, false],
])('says whether a guest with %s repeats a pair', (_, setting, repeats) => {
  expect(digestWith(setting) === digestWith({})).toBe(repeats);
});
