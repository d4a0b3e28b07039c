import { expect, it } from 'vitest';
import { decodeLock, fieldsOf, type StoredFields } from './stored-lock.ts';

const NOW = Date.parse('2026-01-01T00:00:00Z');
const lease = { leaseDurationSeconds: 15, renewTime: '2025-12-31T23:59:58.000000Z' };

it.each<[string, StoredFields, number | undefined]>([
  ['a timestamp', fieldsOf(`${NOW / 1_000 + 2.5}`), 2_500],
  ['the time of a grant, rounded up', fieldsOf(`c1:${NOW / 1_000 + 1}`), undefined],
  ['a short lease in a named field', { owner: 'c1', until: `${NOW + 900}` }, 900],
  [
    'a row',
    { locked_at: '2026-01-01T00:00:00+00:00', lock_until: '2026-01-01T01:00:03.5+01:00' },
    3_500,
  ],
  ['a Kubernetes Lease', { holderIdentity: 'c1', ...lease }, 13_000],
  ['a number that is no time', fieldsOf('{"order":1234567890}'), undefined],
])('finds the end of the lease in %s', (_, fields, ahead) => {
  expect(decodeLock(fields, NOW).end?.ahead).toBe(ahead);
});

it.each<[StoredFields, boolean]>([
  [{ owner: null, expires: '2026-01-01T00:00:03Z' }, true],
  [{ holderIdentity: '', ...lease }, true],
  [{ worker: 'c1', until: '0' }, true],
  [{ owner: 'c1', token: null, expires: 0 }, false],
  [fieldsOf(''), false],
])('says whether %j is free', (fields, isFree) => {
  expect(decodeLock(fields, NOW).isFree).toBe(isFree);
});

it('names an owner by what a renewal leaves alone', () => {
  const ownerOf = (fields: StoredFields): string => decodeLock(fields, NOW).owner;
  expect(ownerOf({ owner: '17', beats: '1', seen: `${NOW}` })).toBe(
    ownerOf({ owner: '17', beats: '2', seen: `${NOW + 500}` }),
  );
  expect(ownerOf({ owner: '17' })).not.toBe(ownerOf({ owner: '18' }));
  expect(ownerOf({ pid: '17' })).not.toBe(ownerOf({ pid: '18' }));
});
