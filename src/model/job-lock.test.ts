import { expect, it } from 'vitest';
import { namingsIn } from './job-lock.ts';

it.each([
  ['c1/thread-3', 'order:7', ['order:17', 'lock:order:7'], 'lock:*'],
  ['c1/6', 'c1-5', ['bull:orders:stalled-check', 'bull:orders:6:lock'], 'bull:orders:*:lock'],
  ['c1/job-6', 'c1-5', ['bull:orders:6:lock'], 'bull:orders:*:lock'],
  ['c1/work', 'order-7', ['{shop}:7'], '{shop}:*'],
])('finds the key of %s on %s, and derives those of other jobs', (writer, key, keys, pattern) => {
  const [naming] = namingsIn(keys, { writer, key });
  expect(`${naming?.prefix}*${naming?.suffix}`).toBe(pattern);
});

it('takes no part of a word for a name', () => {
  expect(namingsIn(['lock:17', 'lock:7a'], { writer: 'c1/work', key: '7' })).toEqual([]);
});
