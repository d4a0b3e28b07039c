import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { expect, it } from 'vitest';
import { filesInFolder } from '../../../../testbed/project-files.ts';
import { projectFramesAmong } from './choose-frames.ts';
import { ProjectCode } from './project-code.ts';
import { locationIn, locationOfOwnError, type Reaction } from './read-location.ts';

type Sources = Readonly<Record<string, string>>;

const marker = 'redlock-chaos failed query 1 to find its line of code';
const SOURCE = `package shop;${'\n'.repeat(50)}`;
const SOURCES: Sources = Object.fromEntries(
  [
    'shop/urls.py',
    'main.py',
    'server.js',
    'app/models/voucher.rb',
    'src/shop/VoucherService.java',
  ].map((path) => [path, SOURCE]),
);

const recorded = (name: string): string =>
  readFileSync(new URL(`recorded/${name}.txt`, import.meta.url), 'utf8');

const codeOf = (sources: Sources): ProjectCode => {
  const read = (path: string): string => sources[path.replace(/^\/app\//, '')] ?? '';
  return new ProjectCode(
    {
      ...filesInFolder('/app'),
      read,
      has: (path) => read(path) !== '',
      locate: (path) => posix.resolve('/app', path),
      list: () => Object.keys(sources),
    },
    '/app',
  );
};

const locate = (text: string, reaction: Partial<Reaction> = {}, sources = SOURCES) =>
  locationIn(
    {
      marker,
      texts: [text],
      comments: [],
      failed: 'alone',
      isSwallowed: false,
      hasReadableTraces: true,
      ...reaction,
    },
    codeOf(sources),
  );

const lineIn = (...given: Parameters<typeof locate>): string | undefined =>
  projectFramesAmong(locate(...given).frames).map(({ file, line }) => `${file}:${line}`)[0];

it.each([
  ['django', 'shop/urls.py:7'],
  ['fastapi', 'main.py:24'],
  ['rails', 'app/models/voucher.rb:3'],
  ['spring', 'src/shop/VoucherService.java:7'],
  ['pino', 'server.js:6'],
])('reads the trace of %s, however it is logged', (name, expected) => {
  const text = recorded(name);
  expect(lineIn(text)).toBe(expected);
  expect(lineIn(text.replaceAll(/^.+/gm, '12:00:01 web.1 | \u001B[31m$&\u001B[0m'))).toBe(expected);
  if (name !== 'pino') expect(lineIn(JSON.stringify({ exception: text }))).toBe(expected);
  expect(lineIn(text.replaceAll('query 1', 'query 2'))).toBeUndefined();
});

it('reads an error page', () => {
  const page = `<!DOCTYPE html><pre>error: ${marker}<br> &nbsp; &nbsp;at async file:///app/server.js:6:3</pre>`;
  expect(lineIn(page)).toBe('server.js:6');
});

it('names the option that Knex needs', () => {
  expect(locate(recorded('knex'))).toEqual({
    frames: [],
    hint: expect.stringContaining('asyncStackTraces'),
  });
});

it.each([
  'TypeError: row is undefined\n    at redeem (/app/server.js:9:3)',
  "  ↳ app/models/voucher.rb:9:in `redeem'",
  'Traceback (most recent call last):\n  File "/app/main.py", line 9, in redeem\nKeyError: 1',
])('takes no line from what follows an error that was only logged: %j', (later) => {
  expect(locate(`${marker}\n${later}`)).toEqual({
    frames: [],
    hint: expect.stringContaining('without a stack trace'),
  });
});

it('does not name the line that has wrapped the error', () => {
  const sources = { 'server.js': 'throw new Error(error.message);' };
  expect(
    lineIn(`Error: ${marker}\n    at redeem (/app/server.js:1:7)`, {}, sources),
  ).toBeUndefined();
});

it('accepts a trace without the message only if no other query has failed', () => {
  const text =
    'Error\n    at Query.run (/app/node_modules/sequelize/lib/query.js:50:25)\n    at async /app/server.js:4:10';
  expect(lineIn(text)).toBe('server.js:4');
  expect(lineIn(text, { failed: 'with-others' })).toBeUndefined();
});

it('does not choose between two files of one class', () => {
  expect(
    lineIn(recorded('spring'), {}, { ...SOURCES, 'old/shop/VoucherService.java': SOURCE }),
  ).toBeUndefined();
});

it('marks the frames of an installed application, and skips its framework', () => {
  const text = recorded('django').replace('/app/shop/', '/app/venv/site-packages/shop/');
  expect(locate(text).frames).toMatchObject([
    { file: 'shop/urls.py', line: 7, function: 'redeem', isOutside: true },
  ]);
});

it.each([
  "/*application:Shop,line:/app/models/voucher.rb:3:in `redeem'*/",
  "/*action='create',source_location='app%2Fmodels%2Fvoucher.rb%3A3%3Ain%20%60redeem%27'*/",
  "/*file='%2Fapp%2Fapp%2Fmodels%2Fvoucher.rb%3A3%3A7'*/",
])('reads the comment %s', (comment) => {
  expect(lineIn('', { comments: [comment] })).toBe('app/models/voucher.rb:3');
  expect(locate('', { comments: [comment] }, {}).frames).toEqual([]);
});

const traceAt = (message: string, ...lines: number[]): string =>
  [`Error: ${message}`, ...lines.map((line) => `    at async /app/server.js:${line}:3`), ''].join(
    '\n',
  );

it('takes the longer of two traces of one error', () => {
  expect(locate(traceAt(marker, 4, 9) + traceAt(marker, 4)).frames).toHaveLength(2);
});

it('names the limit of Node.js if a library has used up all frames', () => {
  const frame = '\n    at async load (/app/node_modules/typeorm/loader.js:8:2)';
  expect(locate(`Error: ${marker}${frame.repeat(10)}`).hint).toContain('--stack-trace-limit');
});

it.each([
  '',
  `pq: ${marker}`,
  `Npgsql.PostgresException: ${marker}\n   at Shop.Seats.Book() in /app/Seats.cs:line 9`,
])('asks for no trace that it could not read: %j', (text) => {
  expect(locate(text, { hasReadableTraces: false }).hint).toContain('in a comment');
});

it('names the line of an error of the application, unless there are different ones', () => {
  const code = codeOf({ 'server.js': 'throw new Error("gone");\n' });
  expect(locationOfOwnError([traceAt('gone', 1, 2)], code)?.edit).toEqual([
    { file: 'server.js', line: 1 },
  ]);
  expect(locationOfOwnError([traceAt('gone', 1) + traceAt('other', 2)], code)).toBeUndefined();
});
