/**
 * Wraps each call to the Docker engine with a deadline and a readable error. For example,
 * `call('starting redis-1', …)` fails with `Docker, starting redis-1: …` and the engine's reason.
 */
import type Docker from 'dockerode';
import { within } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';

const DEFAULT_LIMIT: Millis = 10_000;

/** Status codes for a removal, kill or unpause that is no longer necessary. */
const ALREADY_DONE_STATUSES: readonly (number | undefined)[] = [304, 404, 409];

/** The engine's message, without dockerode's prefix `(HTTP code 500) server error - `. */
const engineMessageOf = (cause: unknown): string => {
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
  [
    /address pool/,
    'Remove unused networks with `docker network prune`. If other tests share this engine, lower --jobs.',
  ],
  [
    /no space left on device/,
    'The disk of the engine is full: `docker system df` shows what uses it.',
  ],
];

const adviceOn = (message: string): { readonly hint?: string } => {
  const hint = ADVICE.find(([pattern]) => pattern.test(message))?.[1];
  return hint === undefined ? {} : { hint };
};

export const statusOf = (cause: unknown): number | undefined =>
  (cause as { statusCode?: number }).statusCode;

/**
 * Runs `request`, which must pass the signal on to dockerode. The signal aborts the request at the
 * deadline, so that an engine that never answers does not keep this process alive.
 * @throws InfrastructureError whose `cause` is the engine's answer
 */
export const call = async <T>(
  what: string,
  request: (abortSignal: AbortSignal) => Promise<T>,
  limit: Millis = DEFAULT_LIMIT,
): Promise<T> => {
  const timeout = new AbortController();
  try {
    return await within(limit, `Docker, ${what}`, request(timeout.signal));
  } catch (cause) {
    timeout.abort();
    if (cause instanceof InfrastructureError) throw cause;
    const message = engineMessageOf(cause);
    throw new InfrastructureError(`Docker, ${what}: ${message}`, { ...adviceOn(message), cause });
  }
};

/** Like `call`, but an object that is already gone is no error. */
export const callUnlessGone = async (
  what: string,
  request: (abortSignal: AbortSignal) => Promise<unknown>,
): Promise<void> => {
  await call(what, (abortSignal) =>
    request(abortSignal).catch((cause: unknown) => {
      if (!ALREADY_DONE_STATUSES.includes(statusOf(cause))) throw cause;
    }),
  );
};

export const inspect = (
  name: string,
  container: Docker.Container,
): Promise<Docker.ContainerInspectInfo> =>
  call(`looking at ${name}`, (abortSignal) => container.inspect({ abortSignal }));

export const inspectImage = (docker: Docker, name: string): Promise<Docker.ImageInspectInfo> =>
  call(`looking at the image ${name}`, () => docker.getImage(name).inspect());
