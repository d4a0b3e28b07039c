/**
 * Defines the sound Redlocks among the built-in locks: the algorithm as it is published, a variant
 * with fencing tokens, and one whose extension sets missing keys again.
 */

import { defineRedlock } from './redlock-algorithm.ts';

export const redlock = defineRedlock({
  name: 'redlock',
  sentence:
    'Redlock as published, on independent Redis: a majority of grants, time left after the quorum, release on all.',
});

export const redlockFenced = defineRedlock(
  {
    name: 'redlock-fenced',
    sentence:
      'As redlock, and each grant comes with a fencing token: the next number of a counter that a majority of the nodes stores.',
  },
  { isFenced: true },
);

export const redlockReacquire = defineRedlock(
  {
    name: 'redlock-reacquire',
    sentence: 'Redlock whose extension sets the key again on nodes that have lost it.',
  },
  { extension: 'reacquiring' },
);
