import { expect, it } from 'vitest';
import { lastErrorIn, withoutQuotedValues } from './last-error.ts';

it.each([
  ['the last of several errors', 'Error: first\nError: second\nretrying\n', 'Error: second'],
  [
    'the message of a stack trace',
    'Error: read ECONNRESET\n    at onError (net.js:1:1)\n',
    'Error: read ECONNRESET',
  ],
  ['an error without its colours', '\u001b[31mfatal: gone\u001b[0m', 'fatal: gone'],
  [
    'an error without its passwords',
    'failed: redis://app:p@ss@db password=hunter2',
    'failed: redis://app:***@db password=***',
  ],
  ['nothing in ordinary output', 'job 7 is done\n0 errors\n', undefined],
])('finds %s', (_, output, error) => {
  expect(lastErrorIn(output)).toBe(error);
});

it.each(['Connection is closed.', "READONLY You can't write against a read only replica."])(
  'finds the bare message "%s", and keeps all of it',
  (message) => {
    expect(withoutQuotedValues(lastErrorIn(`${message}\nretrying\n`) ?? '')).toBe(message);
  },
);

it.each([
  ["error: Duplicate entry 'ann@example.com' for key", 'error: Duplicate entry ? for key'],
  ['error: Key (email)=(ann@example.com) already exists', 'error: Key (email)=?'],
  ['{"user":"ann","error":"Connection is closed."}', '{"user":?,"error":"Connection is closed."}'],
])('leaves the values out of %s', (error, masked) => {
  expect(withoutQuotedValues(error)).toBe(masked);
});
