import { expect, it } from 'vitest';
import { CAUSES, idOf, isReported } from './cause.ts';

const THEFT = 'release:foreign-delete';
const coveredBy = () => CAUSES.filter((cause) => isReported(cause, new Set([THEFT]))).map(idOf);

it('takes an overlap for the effect of a reported theft', () => {
  expect(coveredBy()).toContain('split-brain');
});
