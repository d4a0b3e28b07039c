/**
 * Lets one command at a time change a baseline. The lock is a symbolic link beside the file, since
 * that is made in one step together with its text, which names its owner.
 */

import { mkdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { InfrastructureError, unwritable } from '../../model/errors.ts';
import { orUndefined } from '../../model/or-undefined.ts';
import { targetOf } from '../../model/replace-file.ts';
import type { Millis } from '../../model/time.ts';
import { ownerInWords, ownerState, thisOwner } from '../../servers/runtime/owner.ts';

const RETRY_INTERVAL: Millis = 20;
/** An update takes milliseconds. Its owner may have been killed in another container. */
const LONGEST_WAIT: Millis = 30_000;

const tryToTake = (lock: string): boolean => {
  try {
    symlinkSync(thisOwner(), lock);
    return true;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw cause;
  }
};

/** Empty if the lock has just been released. */
const ownerOf = (lock: string): string => orUndefined(() => readlinkSync(lock)) ?? '';

const take = (file: string): string => {
  mkdirSync(dirname(file), { recursive: true });
  const lock = `${targetOf(file)}.lock`;
  for (let waited = 0; !tryToTake(lock); waited += RETRY_INTERVAL) {
    const owner = ownerOf(lock);
    if (waited >= LONGEST_WAIT) {
      throw new InfrastructureError(`${file} is being changed by ${ownerInWords(owner)}`, {
        hint: `If that has ended, remove ${lock}.`,
      });
    }
    // An owner that ends normally has released the lock before, and another may have it by now.
    if (ownerState(owner) === 'dead' && ownerOf(lock) === owner) rmSync(lock, { force: true });
    else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_INTERVAL);
  }
  return lock;
};

/** @throws UsageError or InfrastructureError if the lock cannot be taken */
export const lockBaseline = (file: string): Disposable => {
  try {
    const lock = take(file);
    return { [Symbol.dispose]: () => rmSync(lock, { force: true }) };
  } catch (cause) {
    throw cause instanceof InfrastructureError ? cause : unwritable(file, cause);
  }
};
