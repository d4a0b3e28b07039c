/**
 * Timeouts, pauses and polling that can be aborted. Every call to something outside this process
 * needs a time limit, because the servers and programs under test are often broken on purpose.
 */

import { InfrastructureError, messageOf, TooLateError } from './errors.ts';
import { clockFrom, LONGEST_TIMER, type Millis, nanosToMillis } from './time.ts';

/** A limit may be a multiple of a time that the user has written, and so be very long. */
const startTimer = (fire: () => void, delay: Millis): NodeJS.Timeout =>
  setTimeout(fire, Math.min(delay, LONGEST_TIMER));

/** Resolves after the duration, or rejects as soon as `signal` aborts. */
export const pause = (duration: Millis, signal?: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const stop = (): void => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = startTimer(() => {
      signal?.removeEventListener('abort', stop);
      resolve();
    }, duration);
    signal?.addEventListener('abort', stop, { once: true });
  });

/**
 * Returns a signal that aborts after the limit, or with `signal`. `AbortSignal.timeout` would not
 * do: `AbortSignal.any` does not keep its sources alive, so the timeout could be garbage-collected,
 * and the result would never abort.
 */
export const abortedAfter = (limit: Millis, signal?: AbortSignal): AbortSignal => {
  const late = new AbortController();
  startTimer(() => late.abort(new TooLateError(`not within ${limit} ms`)), limit).unref();
  return signal ? AbortSignal.any([late.signal, signal]) : late.signal;
};

/** Declare it with `using`, and it ends the waits that have lost a race when its block ends. */
export class ScopedAbort extends AbortController implements Disposable {
  [Symbol.dispose](): void {
    this.abort();
  }
}

/**
 * Resolves with the result of `work`, or rejects after `limit` with an InfrastructureError that
 * names `what`. The work itself is not stopped. `what` may also be a function that creates the
 * error.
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
    const timer = startTimer(() => setImmediate(expire), limit);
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

/** Whether `work` resolves. It is for probes, whose failure is an answer and not an error. */
export const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );

// Only differences between readings are used, so the clock's origin does not matter.
const { now } = clockFrom('0');
const MAX_POLL_PAUSE: Millis = 500;

/**
 * Polls `ask` until its answer is not `undefined`. This is for states that no event announces.
 * Between two polls it pauses for as long as the last one took, and at least for `every`, so that
 * polling does not slow down a busy machine.
 * @throws TooLateError naming `what` after `limit`
 */
export const until = async <T>(
  limit: Millis,
  what: string,
  ask: () => Promise<T | undefined>,
  signal?: AbortSignal,
  every: Millis = 10,
): Promise<T> => {
  let isLate = false;
  const timer = startTimer(() => {
    isLate = true;
  }, limit);
  try {
    for (;;) {
      const askedAt = now();
      const answer = await ask();
      if (answer !== undefined) return answer;
      if (isLate) throw new TooLateError(`${what}: not within ${limit} ms`);
      await pause(
        Math.max(every, Math.min(MAX_POLL_PAUSE, nanosToMillis(now() - askedAt))),
        signal,
      );
    }
  } finally {
    clearTimeout(timer);
  }
};
