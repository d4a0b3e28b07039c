/**
 * Derives a lock with a known mistake from a sound one. A scenario that does not catch such a lock
 * proves nothing.
 */
import type { LockDefinition } from '../../model/lock.ts';

/** `what`: the sound lock, in words. */
export const withMistake =
  (sound: LockDefinition, what: string) =>
  (name: string, mistake: string, connect: LockDefinition['connect']): LockDefinition => ({
    ...sound,
    name,
    sentence: `${what} with a mistake: ${mistake}.`,
    broken: mistake,
    connect,
  });
