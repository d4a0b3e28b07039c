/**
 * Asserts that a fault was proved, or that it was not. If the assertion fails, its message says
 * what was seen.
 */

import { expect } from 'vitest';
import type { Proof } from './fault.ts';

export const expectProof = ({ proved, detail }: Proof, wanted = true): void => {
  expect(proved, detail).toBe(wanted);
};
