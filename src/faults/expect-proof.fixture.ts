/** Expects a fault to be proved, or not to be. A failure shows the detail of the proof. */
import { expect } from 'vitest';
import type { Proof } from './fault.ts';

export const expectProof = ({ proved, detail }: Proof, wanted = true): void => {
  expect(proved, detail).toBe(wanted);
};
