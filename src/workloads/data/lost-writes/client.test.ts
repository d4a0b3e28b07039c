import { expect, it } from 'vitest';
import type { Exchange } from '../../../history/traffic.ts';
import type { CallProfile } from '../../../model/data.ts';
import {
  hasFailedAfterWrite,
  hasMissedOtherReplica,
  hasResentWrite,
  hasStoppedForOtherReason,
} from './client.ts';

const PROFILE = {
  requests: [
    { shape: 'INCR', writes: true },
    { shape: 'LPUSH', writes: true },
    { shape: 'INSERT', writes: true, worker: 'worker' },
  ],
} as unknown as CallProfile;

const query = (shape: string, reply: object | null = {}) =>
  ({ node: 'redis-6', shape, ...(reply && { reply }) }) as unknown as Exchange;

it.for([
  ['only its rate limit', [query('INCR')], true],
  ['all its usual writes', [query('INCR'), query('LPUSH')], false],
  ['a WAIT', [query('INCR'), query('WAIT')], false],
  ['a write that the server refused', [query('INCR', { error: 'NOREPLICAS' })], false],
  ['a write without a reply', [query('INCR', null)], false],
] as const)('says why a refused request that sent %s has stopped', ([, queries, expected]) => {
  expect(hasStoppedForOtherReason(queries, PROFILE, ({ node }) => node !== 'data')).toBe(expected);
});

it.for([
  [1, 0, true],
  [1, 1, false],
  [2, 0, false],
] as const)('knows whether a WAIT for %i that got %i has missed the other replica', (row) => {
  const [asked, confirmed, expected] = row;
  const wait = { ...query('WAIT', { replicas: confirmed }), replicas: asked };
  expect(hasMissedOtherReplica([query('INCR'), wait])).toBe(expected);
});

const sent = (at: number, connection: number, reply: object | null = {}) => ({
  ...query('INCR', reply),
  at,
  connection,
});

it.for([
  ['lost its reply, and came again on a new connection', [sent(1, 7, null), sent(2, 8)], true],
  ['was answered both times', [sent(1, 7), sent(2, 8)], false],
  ['is still under way', [sent(1, 7), sent(2, 8, null)], false],
] as const)('knows whether a write that %s was sent again', ([, queries, expected]) => {
  expect(hasResentWrite(queries, ['INCR'])).toBe(expected);
  expect(hasResentWrite(queries, ['SET'])).toBe(false);
});

const waitWith = (reply: object | null) => ({ ...query('WAIT', reply), replicas: 1 });

it.for([
  ['lost its connection at its WAIT', 'unknown', [query('INCR'), waitWith(null)], true],
  ['was refused for its WAIT', 'refused', [query('INCR'), waitWith({ replicas: 0 })], true],
  ['was refused as a duplicate', 'refused', [query('INCR')], false],
  ['has succeeded', 'accepted', [query('INCR'), waitWith({ replicas: 0 })], false],
  ['had its write rejected', 'unknown', [query('INCR', { error: 'READONLY' })], false],
  ['has failed before its write', 'unknown', [query('GET')], false],
] as const)('knows whether a try that %s has written in vain', ([, outcome, queries, expected]) => {
  expect(hasFailedAfterWrite({ outcome, queries }, ['INCR'])).toBe(expected);
});
