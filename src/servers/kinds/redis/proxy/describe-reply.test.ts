import { expect, it } from 'vitest';
import { failoverErrorIn } from './describe-reply.ts';
import { RespReader } from './resp-reader.ts';

it.each([
  ['-MOVED 3300 127.0.0.1:6435', 'MOVED'],
  ["-ERR Error running script (call to f_3f): @user_script:1: -READONLY You can't", 'READONLY'],
  ["-EXECABORT Transaction discarded because of: READONLY You can't", 'READONLY'],
  ['*2\r\n+OK\r\n-NOSCRIPT No matching script.', 'NOSCRIPT'],
  ['$8\r\nREADONLY', undefined],
])('finds the error of a failover in %j', (reply, code) => {
  const pieces = new RespReader('server').push(Buffer.from(`${reply}\r\n`));
  expect(pieces.map(({ value }) => value && failoverErrorIn(value)?.text)).toEqual([code]);
});
