/**
 * Tests that a lock which the user has written as a module is reentrant. It wraps the lock's
 * driver, so that each acquire takes the lock twice, as a function does that calls another which
 * locks the same thing. After the inner release, the outer hold must still keep everybody else out.
 */

import { messageOf } from '../../model/errors.ts';
import type { AskerDriver, DriverGrant, DriverRefusal } from './driver.ts';

/**
 * When the inner hold is released: before the holder enters the critical section, or after it has
 * left. The preflight releases late. Otherwise it would miss the key of a lock whose inner release
 * wrongly frees it.
 */
export type InnerRelease = 'before-enter' | 'after-exit';

/** `outer` and `inner` call the same lock object. */
export const reentering = (
  outer: AskerDriver,
  inner: AskerDriver,
  innerRelease: InnerRelease,
): AskerDriver => ({
  wantsLock: (signal) => outer.wantsLock(signal),
  ...(outer.extend && { extend: outer.extend }),

  async acquire(cancel): Promise<DriverGrant | DriverRefusal> {
    const grant = await outer.acquire(cancel);
    if ('refused' in grant) return grant;
    try {
      const again = await inner.acquire();
      if ('refused' in again) throw new Error(`it refused its own holder (${again.refused})`);
      if (innerRelease === 'before-enter') await inner.release();
      return grant;
    } catch (error) {
      await outer.release().catch(() => {}); // the refusal reports the first error
      return { refused: messageOf(error) };
    }
  },

  async release(cancel) {
    if (innerRelease === 'after-exit') await inner.release();
    return outer.release(cancel);
  },
});
