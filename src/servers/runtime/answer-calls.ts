/** Answers the calls of the process that has started this one as a ChildProgram. */
import { messageOf, RedlockChaosError, UsageError } from '../../model/errors.ts';
import type { ChildCall, FromChild } from './child-program.ts';

const send = (message: FromChild): void => {
  // the parent may have just ended
  if (process.connected) process.send?.(message, undefined, undefined, () => {});
};

/** Reports a line to the user of the parent. */
export const sayToParent = (say: string): void => send({ say });

/** A test runner shows nothing but the message, so it has the hint and the choices too. */
const completeMessage = (error: unknown): string =>
  error instanceof RedlockChaosError
    ? [error.sentence, ...error.choices.map((choice) => `  ${choice}`)].join('\n')
    : messageOf(error);

export const answerCalls = (answerTo: (request: never) => Promise<unknown>): void => {
  process.on('message', async ({ id, request }: ChildCall) => {
    try {
      send({ id, answer: await answerTo(request as never) });
    } catch (error) {
      send({
        id,
        error: { isUsage: error instanceof UsageError, message: completeMessage(error) },
      });
    }
  });
};
