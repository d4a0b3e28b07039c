/** Waits until a server answers. All connections of the conductor use it. */
import { abortedAfter, pause } from '../model/deadline.ts';
import { InfrastructureError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';

/**
 * The pause grows with each try, since a JVM takes seconds to start, and the tries slow it down.
 */
const [FIRST_PAUSE, LONGEST_PAUSE] = [20, 100] as const satisfies Millis[];
/** The limit for "does it answer now?": a busy machine may take that long. */
export const PROBE_TIMEOUT: Millis = 2_000;

interface AnswerCheck {
  /** The server, for the error. */
  readonly name: string;
  answers(limit: Millis, signal: AbortSignal): Promise<boolean>;
  /** Waits between two tries. Default: a short pause. */
  rest?(signal: AbortSignal): Promise<void>;
}

/** @throws InfrastructureError after `limit`, or the signal's reason */
export const untilAnswered = async (
  { name, answers, rest }: AnswerCheck,
  limit: Millis,
  signal?: AbortSignal,
): Promise<void> => {
  const late = abortedAfter(limit, signal);
  // Each try may use the whole limit: on a busy machine one answer may take long.
  for (
    let time: Millis = FIRST_PAUSE;
    !(await answers(limit, late));
    time = Math.min(1.1 * time, LONGEST_PAUSE)
  ) {
    signal?.throwIfAborted();
    if (late.aborted) throw new InfrastructureError(`${name} does not answer within ${limit} ms`);
    await (rest?.(late) ?? pause(time, late)).catch(() => {});
  }
};
