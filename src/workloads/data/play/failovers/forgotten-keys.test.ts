import { expect, it } from 'vitest';
import { findDecidingFamilies, GRAVITY, type KeyFamily } from './forgotten-keys.ts';
import { DAY, familyOf, MINUTE } from './key-family.fixture.ts';

const SESSION = familyOf('session:*', 14 * DAY);
const PAID = familyOf('paid:*', 30 * MINUTE);
const THROTTLE = familyOf('sent:*', 10 * MINUTE);
const RATE = familyOf('rate:*', MINUTE);

/** The harm comes if all of `needed` are undone. */
const decidingAmong = (families: KeyFamily[], ...needed: KeyFamily[]) =>
  findDecidingFamilies(families, async (undone) =>
    needed.every((one) => undone.includes(one)) ? GRAVITY.bug : GRAVITY.none,
  );

it('blames the key that does the harm, and not the session before it', async () => {
  expect(await decidingAmong([SESSION, RATE, PAID], PAID)).toEqual([PAID]);
});

it('blames the keys that do harm only together', async () => {
  expect(await decidingAmong([SESSION, RATE, THROTTLE], RATE, THROTTLE)).toEqual([RATE, THROTTLE]);
});

it('blames the key of a bug, and not a cache that only earns a warning', async () => {
  const cache = familyOf('cache:*', DAY);
  const gravityOf = async (undone: readonly KeyFamily[]) =>
    undone.includes(PAID) ? GRAVITY.bug : GRAVITY.warning;
  expect(await findDecidingFamilies([cache, PAID], gravityOf)).toEqual([PAID]);
});

it('makes one experiment if forgetting everything does no harm', async () => {
  const tried: unknown[] = [];
  const gravityOf = async (undone: readonly KeyFamily[]) => {
    tried.push(undone);
    return GRAVITY.none;
  };
  expect(await findDecidingFamilies([SESSION, RATE, PAID], gravityOf)).toEqual([]);
  expect(tried).toHaveLength(1);
});
