import { expect, it } from 'vitest';
import { CAUSES, idOf, isReported } from './cause.ts';

const THEFT = 'release:foreign-delete';
const coveredBy = (accepted: string[]) =>
  CAUSES.filter((cause) => isReported(cause, new Set([THEFT]), accepted)).map(idOf);

it('takes an overlap for the effect of a reported theft', () => {
  expect(coveredBy([])).toContain('split-brain');
});

it('lets an accepted bug hide no other failure', () => {
  expect(coveredBy([THEFT])).toEqual([THEFT]);
});
