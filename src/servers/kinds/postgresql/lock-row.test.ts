import { expect, it } from 'vitest';
import { decodeLock, fieldsOf, type StoredFields } from '../../../history/stored-lock.ts';
import { clockFrom } from '../../../model/time.ts';
import { readLockRow } from './lock-row.ts';

const now = Math.round(clockFrom('0').wall());
const recorded = (fields: StoredFields): string =>
  readLockRow(fields, { name: 'accounts', known_by: ['id'], types: {} }, false).value;
const decoded = (fields: StoredFields) => decodeLock(fieldsOf(recorded(fields)), now);

it('records the name and the owner of a row, and no other value', () => {
  const value = recorded({ id: 'a7', locked_by: 'c1', api_key: 'secret', phone: '4155550123' });
  expect(JSON.parse(value)).toEqual({
    id: 'a7',
    locked_by: 'c1',
    'other columns': expect.stringMatching(/^#[0-9a-f]{12}$/),
  });
});

it('tells holders apart by a column of any name', () => {
  expect(decoded({ nonce: 'a' }).owner).toBe(decoded({ nonce: 'a' }).owner);
  expect(decoded({ nonce: 'a' }).owner).not.toBe(decoded({ nonce: 'b' }).owner);
});

it('keeps the end of a lease that stands within a value', () => {
  const rowOf = (lease: number) => ({ owner: 'c1', data: { key: 'secret', until: now + lease } });
  expect(recorded(rowOf(5_000))).not.toContain('secret');
  expect(decoded(rowOf(5_000)).end?.ahead).toBeCloseTo(5_000);
  expect(decoded(rowOf(9_000)).owner).toBe(decoded(rowOf(5_000)).owner);
});
