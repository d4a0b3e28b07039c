/** Derives a broken lock from a sound one. */

import type { LockDefinition } from '../../model/lock.ts';

/**
 * Returns a function that defines variants of `sound`, each with its own `connect`. `what` begins
 * their descriptions, as in "A semaphore with a mistake: it admits one holder too many."
 */
export const withMistake =
  (sound: LockDefinition, what: string) =>
  (name: string, mistake: string, connect: LockDefinition['connect']): LockDefinition => ({
    ...sound,
    name,
    sentence: `${what} with a mistake: ${mistake}.`,
    broken: mistake,
    connect,
  });
