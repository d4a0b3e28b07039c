/** Each query has a stack of lines in one small file. The tests read what a finding would print. */

import { expect, it } from 'vitest';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { codeInWords } from '../../../../report/answer/code-in-words.ts';
import { CUT_OFF, WRITE_NOT_FOUND } from './hints.ts';
import { locateCode, type QueryOfTrial } from './locate-code.ts';

const source = `async function send(text) { return await pool.query(text); }
async function findSeat() { return await send(READ); }
async function save(seat) { await send(WRITE); }
async function book() {
  const seat = await findSeat();
  await send(AUDIT);
  await save(seat);
}
async function hold() {
  const seat = await findSeat();
  return seats.save(seat);
}
async function serve(req) {
  await findSeat(req);
  await book(req);
  for (const step of steps) await step();
}
app.use(async (req) => {
  req.seat = await send(READ);
});
app.post('/book', async (req) => {
  if (await send(READ)) {
    await send(WRITE);
  }
});`.split('\n');

const frameAt = (line: number) => {
  const header = source.slice(0, line).findLast((text) => /^\w/.test(text));
  const name = header?.match(/function (\w+)/)?.[1];
  return { file: 'a.js', line, source, ...(name && { function: name }) };
};

const places: CallQuery[] = [
  { node: 'data', count: 1, shape: 'SELECT', touches: ['seats'] },
  { node: 'data', count: 1, shape: 'INSERT', touches: ['audit'], writes: true },
  { node: 'data', count: 1, shape: 'UPDATE', touches: ['seats'], writes: true },
];

interface Stacks {
  readonly read: number[];
  readonly audit?: number[];
  readonly write: number[];
  readonly isCutOff?: boolean;
}

const locate = async (
  { read, audit = [], write, isCutOff = false }: Stacks,
  query: Omit<QueryOfTrial, 'side'> = { position: 0, write: 2 },
) => {
  const failed = new Set<CallQuery>();
  const locateQuery = async (at: CallQuery) => {
    failed.add(at);
    return { frames: [read, audit, write][places.indexOf(at)]?.map(frameAt) ?? [], isCutOff };
  };
  const code = await locateCode({ side: 1, ...query }, { places, locate: locateQuery });
  const lines = code?.edit?.map(({ line }) => line);
  return { code, lines, words: codeInWords(code, []), failures: failed.size };
};

const BOOKING = { read: [1, 2, 5, 15], audit: [1, 6, 15], write: [1, 3, 7, 15] };

it('leads with the function that both queries share, after two failures', async () => {
  const { words, failures, code } = await locate(BOOKING);
  expect(words).toEqual([
    'Code: a.js:5 and :7 in book, called from a.js:15 in serve',
    'Read: a.js:2 in findSeat',
    'Write: a.js:3 in save',
  ]);
  expect(failures).toBe(2);
  expect(JSON.stringify(code)).not.toContain('await');
});

it.each<[string, Stacks, number[]]>([
  ['one stack is cut off', { ...BOOKING, write: [1, 3, 7] }, [5, 7]],
  ['they share only a dispatcher', { ...BOOKING, read: [1, 2, 14] }, [7]],
  ['they share only a loop over handlers', { read: [1, 2, 16], write: [1, 6, 16] }, [6]],
  ['they are in two nameless functions', { read: [1, 19], write: [1, 23] }, [23]],
  ['they are in one nameless function', { read: [1, 22], write: [1, 23] }, [22, 23]],
  ['a function has returned its promise', { read: [1, 2, 10, 16], write: [1, 3, 16] }, [10]],
  ['only a later function returns that promise', { read: [1, 2, 5], write: [1, 3] }, [3]],
  ['one line sends both', { ...BOOKING, write: BOOKING.read }, [2]],
  ['the error of the read is swallowed', { ...BOOKING, read: [] }, [7]],
  ['the error of the write is swallowed', { ...BOOKING, write: [] }, [5]],
])('finds the line to edit if %s', async (_, stacks, expected) => {
  expect((await locate(stacks)).lines).toEqual(expected);
});

it('leads from a failed write to the function that has checked its table', async () => {
  const { words } = await locate({ read: [1, 2, 10], write: [1, 3] }, { position: 2 });
  expect(words).toEqual(['Code: a.js:10 in hold', 'Query: a.js:3 in save']);
});

it('shows no write that the proof does not mark', async () => {
  const { lines, code } = await locate(BOOKING, { position: 0 });
  expect([lines, code?.write]).toEqual([[5], undefined]);
});

it('has a hint only if the shared function is missing', async () => {
  const hintOf = async (stacks: Stacks) => (await locate(stacks)).code?.hint;
  expect(await hintOf({ ...BOOKING, isCutOff: true })).toBeUndefined();
  expect(await hintOf({ read: [1, 2], write: [1, 3], isCutOff: true })).toBe(CUT_OFF);
  expect(await hintOf({ read: [2], write: [] })).toBe(WRITE_NOT_FOUND);
});

it('draws the location in the run of an older version', () => {
  expect(codeInWords({ frames: [2, 5].map(frameAt) }, [])).toEqual([
    'Code: a.js:2 in findSeat, called from a.js:5 in book',
  ]);
});
