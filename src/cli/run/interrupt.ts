/** Stops a run cleanly after a signal or an internal error. */
import { InternalError, InterruptedError } from '../../model/errors.ts';

const SIGNALS = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

export interface Interrupt extends Disposable {
  readonly signal: AbortSignal;
}

/**
 * Ctrl-C, SIGTERM and a closed terminal: the first signal ends the run and cleans up; later ones
 * only print a message. `catchesErrors`: an uncaught error does the same. Otherwise Node would end
 * the process at once, with the exit code of a violation.
 */
export const listenForInterrupt = (
  say: (line: string) => void,
  { catchesErrors = false } = {},
): Interrupt => {
  const controller = new AbortController();
  const onSignal = (name: (typeof SIGNALS)[number]): void => {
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
    say(cause instanceof Error ? (cause.stack ?? cause.message) : String(cause));
    controller.abort(new InternalError(cause));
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
