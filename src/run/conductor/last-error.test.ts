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
  [
    'the message and the error of a record in JSON',
    '{"level":"error","time":1,"user":"ann","msg":"job failed","error":"dial tcp: refused"}\n{"level":"info","msg":"tick"}',
    'job failed: dial tcp: refused',
  ],
  [
    'the message of an error object',
    '{"level":50,"err":{"type":"Error","message":"Connection is closed.","stack":"Error\\n at x"}}',
    'Connection is closed.',
  ],
  [
    'the end of a stack trace in a field',
    '{"event":"tick","exception":"Traceback (most recent call last):\\n  File x\\nTimeoutError: no reply"}',
    'tick: TimeoutError: no reply',
  ],
  ['a record in logfmt', 'ts=1 level=error msg="cannot fetch" err="EOF"', 'cannot fetch: EOF'],
  [
    'nothing in a record with an empty error',
    '{"level":"info","msg":"done","error":null}',
    undefined,
  ],
  [
    'a message on the second line',
    'Error: worker stopped:\n   the server closed the socket\nretrying',
    'Error: worker stopped: the server closed the socket',
  ],
  ['a bare error without its frames', 'TimeoutError\n    at run (a.js:1:1)', 'TimeoutError'],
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
