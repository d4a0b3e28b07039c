/** Calls the engine with a deadline. An error names the call and its object. */
import { within } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';

const LIMIT: Millis = 10_000;

/** Status codes for a removal, kill or unpause that is no longer necessary. */
const GONE: readonly (number | undefined)[] = [304, 404, 409];

/** The engine's message, without dockerode's prefix `(HTTP code 500) server error - `. */
const inWords = (cause: unknown): string => {
  const {
    json,
    message = String(cause),
    statusCode,
  } = cause as { json?: { message?: string }; message?: string; statusCode?: number };
  return (
    json?.message ??
    (message.replace(/^\(HTTP code \d+\) [^-]* - /, '').trim() || `HTTP code ${statusCode}`)
  );
};

/** Hints for common limits of the engine. */
const ADVICE: readonly (readonly [words: RegExp, hint: string])[] = [
  [/address pool/, 'Remove unused networks with `docker network prune`.'],
  [
    /no space left on device/,
    'The disk of the engine is full: `docker system df` shows what uses it.',
  ],
];

const adviceOn = (words: string): { readonly hint?: string } => {
  const hint = ADVICE.find(([pattern]) => pattern.test(words))?.[1];
  return hint === undefined ? {} : { hint };
};

export const statusOf = (cause: unknown): number | undefined =>
  (cause as { statusCode?: number }).statusCode;

/**
 * `ask` passes the signal to dockerode. It aborts the request at the deadline, so that a silent
 * engine keeps no process alive.
 * @throws InfrastructureError; its `cause` is the engine's answer.
 */
export const call = async <T>(
  what: string,
  ask: (abortSignal: AbortSignal) => Promise<T>,
  limit: Millis = LIMIT,
): Promise<T> => {
  const late = new AbortController();
  try {
    return await within(limit, `Docker, ${what}`, ask(late.signal));
  } catch (cause) {
    late.abort();
    if (cause instanceof InfrastructureError) throw cause;
    const words = inWords(cause);
    throw new InfrastructureError(`Docker, ${what}: ${words}`, { ...adviceOn(words), cause });
  }
};

/** The same, but no error if the object is gone already. */
export const callUnlessGone = async (
  what: string,
  ask: (abortSignal: AbortSignal) => Promise<unknown>,
): Promise<void> => {
  await call(what, (abortSignal) =>
    ask(abortSignal).catch((cause: unknown) => {
      if (!GONE.includes(statusOf(cause))) throw cause;
    }),
  );
};
