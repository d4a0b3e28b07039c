import { expect, it } from 'vitest';
import { findDecidingFamilies, type KeyFamily } from './forgotten-keys.ts';

const family = (name: string, lifetime: number): KeyFamily => ({
  name,
  lifetime,
  isRemoved: false,
});
const SESSION = family('session:*', 14 * 86_400_000);
const PAID = family('paid:*', 86_400_000);
const THROTTLE = family('sent:*', 600_000);
const RATE = family('rate:*', 60_000);

/** The harm comes if all of `needed` are undone. */
const decidingAmong = async (families: KeyFamily[], ...needed: KeyFamily[]) =>
  findDecidingFamilies(families, async (undone) => needed.every((one) => undone.includes(one)));

it('blames the key that does the harm, and not the session before it', async () => {
  expect(await decidingAmong([SESSION, RATE, PAID], PAID)).toEqual([PAID]);
});

it('blames throttles together, also beside a lasting key', async () => {
  expect(await decidingAmong([SESSION, RATE, THROTTLE], RATE, THROTTLE)).toEqual([RATE, THROTTLE]);
});

it('blames nothing if the harm needs a lasting key and a throttle', async () => {
  expect(await decidingAmong([PAID, THROTTLE], PAID, THROTTLE)).toEqual([]);
});

it('makes one experiment if forgetting everything does no harm', async () => {
  const tried: unknown[] = [];
  const harms = async (undone: readonly KeyFamily[]) => tried.push(undone) < 0;
  expect(await findDecidingFamilies([SESSION, RATE, PAID], harms)).toEqual([]);
  expect(tried).toHaveLength(1);
});
