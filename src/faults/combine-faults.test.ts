import { expect, it } from 'vitest';
import { combineProofs } from './combine-faults.ts';

const proof = async (proved: boolean, detail: string) => ({ proved, detail });

it('of several proofs the first that failed is named, and how many more did', async () => {
  expect(await combineProofs([proof(true, 'a'), proof(true, 'b')])).toEqual({
    proved: true,
    detail: 'a; b',
  });
  expect(await combineProofs([proof(true, 'a'), proof(false, 'b')])).toEqual({
    proved: false,
    detail: 'b',
  });
  const five = ['a', 'b', 'c', 'd', 'e'].map((detail) => proof(false, detail));
  expect((await combineProofs(five)).detail).toBe('a; and 4 more like this');
});
