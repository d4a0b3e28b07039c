/** Waits with a limit. Every call to something outside this process needs one. */

import { InfrastructureError, messageOf, TooLateError } from './errors.ts';
import { clockFrom, type Millis, millis } from './time.ts';

/** Resolves after the duration, or rejects as soon as `signal` aborts. */
export const pause = (duration: Millis, signal?: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const stop = (): void => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', stop);
      resolve();
    }, duration);
    signal?.addEventListener('abort', stop, { once: true });
  });

/**
 * Aborts after the limit, or with `signal`. `AbortSignal.timeout` would not do: `AbortSignal.any`
 * does not keep its sources alive, so the timeout could be garbage-collected, and the result would
 * never abort.
 */
export const abortedAfter = (limit: Millis, signal?: AbortSignal): AbortSignal => {
  const late = new AbortController();
  setTimeout(() => late.abort(new TooLateError(`not within ${limit} ms`)), limit).unref();
  return signal ? AbortSignal.any([late.signal, signal]) : late.signal;
};

/**
 * The result of `work`, or an InfrastructureError naming `what` after `limit`. The work itself is
 * not stopped. In place of a name, `what` may make that error.
 */
export const within = <T>(
  limit: Millis,
  what: string | ((limit: Millis) => Error),
  work: Promise<T>,
  signal?: AbortSignal,
): Promise<T> =>
  new Promise((resolve, reject) => {
    const cleanUp = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', stop);
    };
    const fail = (error: unknown): void => {
      cleanUp();
      reject(error);
    };
    const stop = (): void => fail(signal?.reason);
    const expire = (): void =>
      fail(
        typeof what === 'string'
          ? new InfrastructureError(`${what}: no answer within ${limit} ms`)
          : what(limit),
      );
    // If this process was stopped for a while, the answer may have arrived unread. `setImmediate`
    // lets it be read first.
    const timer = setTimeout(() => setImmediate(expire), limit);
    work.then((result) => {
      cleanUp();
      resolve(result);
    }, fail);
    if (signal?.aborted) stop();
    else signal?.addEventListener('abort', stop);
  });

/**
 * Like `within`. Any other error of `work` becomes an InfrastructureError that names `what` too.
 */
export const namedWithin = async <T>(limit: Millis, what: string, work: Promise<T>): Promise<T> => {
  try {
    return await within(limit, what, work);
  } catch (cause) {
    if (cause instanceof InfrastructureError) throw cause;
    throw new InfrastructureError(`${what}: ${messageOf(cause)}`, { cause });
  }
};

const { now } = clockFrom('0');
const LONGEST_REST: Millis = 500;

/**
 * Asks until the answer is not `undefined`, for states that nothing announces. Between two
 * questions it rests as long as the answer took, so that the questions do not slow down a busy
 * machine.
 * @throws TooLateError naming `what` after `limit`.
 */
export const until = async <T>(
  limit: Millis,
  what: string,
  ask: () => Promise<T | undefined>,
  signal?: AbortSignal,
  every: Millis = 10,
): Promise<T> => {
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
  }, limit);
  try {
    for (;;) {
      const askedAt = now();
      const answer = await ask();
      if (answer !== undefined) return answer;
      if (isLate) throw new TooLateError(`${what}: not within ${limit} ms`);
      await pause(Math.max(every, Math.min(LONGEST_REST, millis(now() - askedAt))), signal);
    }
  } finally {
    clearTimeout(timer);
  }
};
