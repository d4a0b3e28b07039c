/**
 * Finds the errors that a server kept returning during a stall, or while a job was stuck. Such an
 * error is often the whole explanation: after a restart of Redis, a worker that does not load its
 * scripts again gets NOSCRIPT for ever.
 *
 * A streak is a series of errors that one instance got for one kind of query, without a success in
 * between. So a client that answers each NOSCRIPT by sending the script has no streak.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { EventOf } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import type { RepeatedError } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';

/** Fewer errors than this are an ordinary retry. */
const FEWEST_ERRORS = 3;
const ERRORS_SHOWN = 2;

interface ErrorReply {
  readonly reply: EventOf<'reply'>;
  readonly line: number;
  /** Undefined if the server has refused the connection itself. */
  readonly query: Exchange | undefined;
  readonly streak: Streak;
}

interface Streak {
  readonly from: Nanos;
  /** When the same kind of query first succeeded again. */
  endedAt?: Nanos;
}

/**
 * Whether a success ended the streak only after a long time. A short streak, such as a burst of
 * pipelined queries, did no harm.
 */
const wasLong = ({ from, endedAt = from }: Streak): boolean => endedAt - from > BUSY_DELAY;

const kindOf = ({ text }: EventOf<'reply'>, query: Exchange | undefined): string =>
  `${query?.shape} ${text}`;

/** Sums up errors with the same text. The example is of the shape that got the error most often. */
const summaryOf = (errors: readonly [ErrorReply, ...ErrorReply[]]): RepeatedError => {
  const [{ reply: first }] = errors;
  const byShape = [...grouped(errors, ({ query }) => query?.shape).values()];
  const [{ query, reply, line }] = byShape.reduce((largestGroup, ofShape) =>
    ofShape.length > largestGroup.length ? ofShape : largestGroup,
  );
  return {
    error: first.text,
    count: errors.length,
    // The test records only a sample of frequent queries that do not concern the lock.
    ...(errors.some(({ query }) => query?.omitted) && { isSample: true }),
    contenders: [...new Set(errors.map(({ reply }) => reply.by))],
    from: first.at,
    to: errors.at(-1)?.reply.at ?? first.at,
    example: {
      at: query?.at ?? reply.at,
      line: query?.line ?? line,
      actor: reply.by,
      node: reply.node,
      text: query?.text ?? 'connects',
    },
  };
};

export class RepeatedErrors {
  readonly on: Handlers = { reply: (reply, line) => this.#recordReply(reply, line) };
  readonly #run: RunState;
  readonly #errors: ErrorReply[] = [];
  /** The streaks that have not ended, by instance, server and shape of the query. */
  readonly #streaks = new Map<string, Streak>();

  constructor(run: RunState) {
    this.#run = run;
  }

  #recordReply(reply: EventOf<'reply'>, line: number): void {
    // With some errors a server only says that the lock is taken (`refused`).
    const isError = reply.error && !reply.refused;
    // An injected error comes from the proxy, and says nothing about the server.
    if (reply.injected) return;
    const mayEndStreak = this.#streaks.size > 0;
    if (!isError && !mayEndStreak) return;
    const { traffic, rollCall } = this.#run;
    const queryId = reply.request;
    const query = traffic.exchange(queryId) ?? rollCall.traffic.exchange(queryId);
    const streakName = `${reply.by} ${reply.node} ${query?.shape}`;
    const streak = this.#streaks.get(streakName) ?? { from: reply.at };
    if (isError) {
      this.#streaks.set(streakName, streak);
      this.#errors.push({ reply, line, query, streak });
    } else {
      streak.endedAt = reply.at;
      this.#streaks.delete(streakName);
    }
  }

  /**
   * The kinds of error that a healthy client gets whenever it connects, such as that of a command
   * which only newer servers know. They came before the first hold, never gave way to a success,
   * and do not recur on one connection.
   */
  #handshakeErrorKinds(): Set<string> {
    const firstHoldAt = this.#run.holds.all[0]?.enterAt ?? Number.POSITIVE_INFINITY;
    const byKind = grouped(this.#errors, ({ reply, query }) => kindOf(reply, query));
    const isOfHandshake = (errors: readonly [ErrorReply, ...ErrorReply[]]): boolean =>
      errors[0].reply.at < firstHoldAt &&
      errors[0].streak.endedAt === undefined &&
      [...grouped(errors, ({ reply }) => reply.connection).values()].every(
        ({ length }) => length < FEWEST_ERRORS,
      );
    return new Set([...byKind].filter(([, errors]) => isOfHandshake(errors)).map(([kind]) => kind));
  }

  /**
   * The errors that came again and again in this time. The errors that lasted to its end come
   * first, and then the most frequent.
   */
  between(from: Nanos, to: Nanos): RepeatedError[] {
    const lastsToEnd = ({ streak }: ErrorReply): boolean => (streak.endedAt ?? to) >= to;
    const handshakeKinds = this.#handshakeErrorKinds();
    const errors = this.#errors
      .filter(({ reply: { at } }) => from <= at && at <= to)
      .filter(({ reply, query }) => !handshakeKinds.has(kindOf(reply, query)))
      .filter((error) => lastsToEnd(error) || wasLong(error.streak));
    return [...grouped(errors, ({ reply }) => reply.text).values()]
      .filter(({ length }) => length >= FEWEST_ERRORS)
      .toSorted(
        (one, other) =>
          Number(other.some(lastsToEnd)) - Number(one.some(lastsToEnd)) ||
          other.length - one.length,
      )
      .slice(0, ERRORS_SHOWN)
      .map(summaryOf);
  }
}
