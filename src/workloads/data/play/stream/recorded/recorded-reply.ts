/**
 * Says how a repeat of a recorded request has ended. A status below 400 is not enough for a
 * success, since an application may turn a user away with a redirect to its login, or with a page.
 */

import type { UsualAnswer } from '../../../../../model/stored/recorded-call.ts';
import { asksForLogin } from '../../../learn/recording/replay.ts';
import { leadsTo } from '../../../learn/recording/routes.ts';
import type { HttpAnswer } from '../../../service/clients/reply.ts';
import {
  type CallReply,
  type HttpStep,
  looksOf,
  replyOfSteps,
} from '../../../service/clients/reply.ts';

export const LOGGED_OUT = ' (logged out)';

export interface KnownAnswers {
  readonly usual: UsualAnswer;
  /** What the request gets without its session. Absent if it then works too. */
  readonly loggedOut?: LoggedOutAnswer | undefined;
}

export interface LoggedOutAnswer {
  readonly answer: Pick<HttpAnswer, 'status' | 'location'>;
  /** The words that a success lacks. They tell the two apart if both have the same status. */
  readonly words: readonly string[];
}

const isSuccess = (status: number): boolean => status >= 200 && status < 300;
const pathIn = (location = ''): string => location.replace(/\?.*/s, '');

/** A repeat may get 200 for an update where the first request got 201. */
export const isUsual = ({ status, location }: HttpAnswer, usual: UsualAnswer): boolean =>
  isSuccess(usual.status)
    ? isSuccess(status)
    : status === usual.status && leadsTo(location, usual.redirect);

export const loggedOutAnswerOf = (answer: HttpAnswer, success: HttpAnswer): LoggedOutAnswer => {
  const { words } = looksOf(success);
  return { answer, words: [...looksOf(answer).words].filter((word) => !words.has(word)) };
};

const isLoggedOut = (answer: HttpAnswer, { usual, loggedOut }: KnownAnswers): boolean => {
  const isLikeLoggedOut =
    answer.status === loggedOut?.answer.status &&
    pathIn(answer.location) === pathIn(loggedOut.answer.location);
  if (!isUsual(answer, usual)) return isLikeLoggedOut || asksForLogin(answer);
  if (!isLikeLoggedOut || loggedOut.words.length === 0) return false;
  const { words } = looksOf(answer);
  return loggedOut.words.every((word) => words.has(word));
};

/**
 * A request without a session has not reached the application's work. So it counts as failed, and
 * not as a refusal, which may show that the instance works.
 */
export const replyOfRepeat = (
  step: HttpStep,
  known: KnownAnswers,
  refusedIf: string | undefined,
): CallReply => {
  const reply = replyOfSteps([step], refusedIf);
  const { answer } = step;
  if (!answer || reply.outcome === 'unknown') return reply;
  if (isLoggedOut(answer, known)) {
    return { ...reply, outcome: 'unknown', inShort: `${answer.status}${LOGGED_OUT}` };
  }
  return reply.outcome === 'accepted' && !isUsual(answer, known.usual)
    ? { ...reply, outcome: 'refused', inShort: `${answer.status} (refused)` }
    : reply;
};
