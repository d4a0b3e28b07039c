/**
 * A deliberately broken lock that grants every acquire, without asking any server. It tests
 * redlock-chaos itself: this is the simplest mistake that a scenario must catch.
 */

import { randomBytes } from 'node:crypto';
import type { LockDefinition } from '../../model/lock.ts';

export const alwaysGranted: LockDefinition = {
  name: 'always-granted',
  sentence: 'No lock at all: everybody is told yes, and nobody is asked.',
  broken: 'everybody is told yes',
  topologies: ['single', 'sentinel', 'independent'],
  lease: true,
  options: {},
  keys: (resource) => [`lock:${resource}`],
  async connect() {
    return {
      acquire: async () => ({
        outcome: 'granted',
        token: randomBytes(16).toString('hex'),
        answers: [],
      }),
      release: async () => ({ outcome: 'done', answers: [] }),
      extend: async () => ({ outcome: 'done', answers: [] }),
      async [Symbol.asyncDispose]() {},
    };
  },
};
