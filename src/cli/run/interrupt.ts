/**
 * Turns Ctrl-C, SIGTERM and a closed terminal into an AbortSignal, so that a command can heal its
 * faults and remove its servers before it exits.
 */

import {
  InfrastructureError,
  InternalError,
  InterruptedError,
  sentenceOf,
} from '../../model/errors.ts';
import { withEvidentCause } from '../../testbed/failure-causes.ts';
import { OUTLIVES_TERMINAL } from './follow-caller.ts';

const SIGNALS = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

export interface Interrupt extends Disposable {
  readonly signal: AbortSignal;
}

/**
 * The first signal aborts, and later ones only print a message. With `catchesErrors`, an uncaught
 * error aborts too. Otherwise Node would end the process at once with exit code 1, which here means
 * that the lock is not safe.
 */
export const listenForInterrupt = (
  say: (line: string) => void,
  { catchesErrors = false } = {},
): Interrupt => {
  const controller = new AbortController();
  const onSignal = (name: (typeof SIGNALS)[number]): void => {
    if (name === 'SIGHUP' && OUTLIVES_TERMINAL) return;
    if (controller.signal.aborted) {
      say(
        'Already stopping: healing, then removing what this run started. It takes a few seconds.',
      );
    } else {
      say(`${name}: stopping, and removing what this run started.`);
    }
    controller.abort(new InterruptedError(name));
  };
  const onError = (cause: unknown): void => {
    if (controller.signal.aborted && cause instanceof InfrastructureError) return;
    // A full disk also fails the writes that nobody awaits, and that is no bug of ours.
    const error =
      cause instanceof InfrastructureError ? withEvidentCause(cause) : new InternalError(cause);
    // No run may be going on whose report would give the reason.
    say(`Stopping: ${sentenceOf(error)}`);
    if (error instanceof InternalError) for (const frame of error.frames) say(frame);
    controller.abort(error);
  };
  for (const name of SIGNALS) process.on(name, onSignal);
  if (catchesErrors) process.on('uncaughtException', onError);
  return {
    signal: controller.signal,
    [Symbol.dispose]: () => {
      for (const name of SIGNALS) process.off(name, onSignal);
      process.off('uncaughtException', onError);
    },
  };
};
