/**
 * The child's side of `ChildProgram`. The parent sends numbered orders over Node's IPC channel, and
 * the child answers each with a result or an error.
 */
import { EXIT, exitCodeOf, messageOf, RedlockChaosError } from '../../model/errors.ts';
import type { ChildCall, FromChild } from './child-program.ts';

const send = (message: FromChild): void => {
  // The parent may have just ended, so an error in sending is ignored.
  if (process.connected) process.send?.(message, undefined, undefined, () => {});
};

/** Sends a line of progress, which the parent shows to the user. */
export const sayToParent = (say: string): void => send({ say });

/**
 * A test runner shows nothing but an error's message, so all advice in our own errors is put into
 * it.
 */
const completeMessage = (error: unknown): string =>
  error instanceof RedlockChaosError
    ? [error.sentence, ...error.choices.map((choice) => `  ${choice}`)].join('\n')
    : messageOf(error);

/**
 * The parameter of `answerTo` is typed `never`, so that a handler for any type of order fits.
 * @param masked hides what is private in the message of an error
 */
export const answerCalls = (
  answerTo: (order: never) => Promise<unknown>,
  masked = (message: string): string => message,
): void => {
  process.on('message', async ({ id, order }: ChildCall) => {
    try {
      send({ id, answer: await answerTo(order as never) });
    } catch (error) {
      send({
        id,
        error: {
          isUsage: exitCodeOf(error) === EXIT.usage,
          message: masked(completeMessage(error)),
        },
      });
    }
  });
};
