import { expect, it } from 'vitest';
import { plainStatementIn } from './plain-wording.ts';

const read = (message: string): string => {
  const { change, key = '', isVague } = plainStatementIn(message) ?? {};
  return change === undefined || isVague ? 'nothing' : `${change} ${key}`.trim();
};

it.each([
  ['acquired lock orders', 'enter orders'],
  [
    'Successfully obtained the distributed lock for "daily report" after waiting 2 s',
    'enter daily report',
  ],
  ["Lock 'orders' has been released", 'exit orders'],
  ["Acquired Lock('lock:orders').", 'enter lock:orders'],
  ['Singleton lock acquired (shop/Monthly)', 'enter shop/Monthly'],
  ['Lock acquired 118 Dispatcher-worker-46', 'enter'],
  ['acquired lock in 12 ms, error=null', 'enter'],
  ['acquire lock orders succeeded', 'enter orders'],
  ['released the migration lock', 'exit migration'],
  ['"Lock acquired" name="orders"', 'enter'],
  ['LOCK_ACQUIRED orders', 'enter orders'],
  ['[lock] released orders', 'exit orders'],
  ['lost leadership', 'exit'],
  ['renewed lock orders', 'inside orders'],
])('reads %s', (message, meaning) => {
  expect(read(message)).toBe(meaning);
});

it.each([
  'Got LockTimeout',
  'got lock timeout',
  'got lock request from web-2',
  'Acquired locks for stock (0a2) in 0/3 instances',
  'lock not acquired',
  'lock acquired: false',
  'Lock acquired? no',
  'lock orders is locked',
  'lock is taken',
  'another instance acquired the lock',
  'acquired lock orders failed',
  'waiting until the lock is released',
  'lock will be released in 5 s',
  'Not releasing lock orders',
  'releasing stale lock orders',
  'acquired read lock on orders',
  'acquire lock orders',
  'Currently locked by web-1',
])('leaves %s to the user', (message) => {
  expect(read(message)).toBe('nothing');
});
