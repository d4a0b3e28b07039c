/**
 * Works out how a request to the user's service has ended for its client: it was accepted, it was
 * refused, or that is unknown. The serial check needs this, since a request that was rightly
 * refused would otherwise look like a lost update.
 */

import type { RequestOutcome } from '../../../../model/app-request.ts';
import type { Nanos } from '../../../../model/time.ts';
import type { ShellResult } from '../../../../testbed/shell.ts';
import { readExit } from '../calls/invariants.ts';
import { jsonIn } from '../decode.ts';

export interface HttpAnswer {
  readonly status: number;
  /** The target of a redirect. */
  readonly location?: string | undefined;
  /** The names of the cookies that it sets. */
  readonly cookies?: readonly string[];
  /** Only its start, if it is long. */
  readonly body: string;
  /** The compression, such as `zstd`, if the test could not undo it. The body is then empty. */
  readonly unreadCoding?: string;
}

/** One HTTP request. A command may send several. */
export interface HttpStep {
  readonly from: Nanos;
  readonly to: Nanos;
  /** Undefined if the connection broke before the whole answer had come. */
  readonly answer: HttpAnswer | undefined;
}

/** What may tell a refusal from a success. It has the user's data, and stays in memory. */
export interface ReplyLooks extends Pick<HttpAnswer, 'status' | 'location'> {
  /** The reply is a page or a redirect, as when a form has been submitted. */
  readonly isForBrowser: boolean;
  /** Its status, and the words of its redirect. */
  readonly head: ReadonlySet<string>;
  /** The words of its body. Words with a digit are left out. */
  readonly words: ReadonlySet<string>;
  readonly cookies: ReadonlySet<string>;
}

export interface CallReply {
  readonly outcome: RequestOutcome;
  /** Such as `409` or `exit code 1`. It has none of the user's data. */
  readonly inShort: string;
  /** For an error message. It may quote what the service or the command has printed. */
  readonly inFull: string;
  /** The body of the last reply, if that is JSON. It has the user's data, and stays in memory. */
  readonly json?: string;
  /**
   * The body of a failure, which may have a stack trace. It is a function so that it is left out
   * whenever the reply is stored as JSON.
   */
  readonly errorBody?: () => string;
  /** Only the reply to a recorded request has this. */
  readonly looks?: ReplyLooks;
  /** The cookies of a recorded request, in which the id of its session may be. */
  readonly sentCookies?: string;
  readonly steps: readonly (Omit<HttpStep, 'answer'> & { readonly outcome: RequestOutcome })[];
}

const LONGEST_QUOTE = 200;
const LONGEST_PAGE_START = 20_000;

/** A form often refuses by a redirect, so the pattern is tried on its target too. */
const outcomeOf = (answer: HttpAnswer | undefined, refusedIf?: string): RequestOutcome => {
  if (!answer || answer.status >= 500) return 'unknown';
  const { status, location = '', body, unreadCoding } = answer;
  const isRefusal = (text: string): boolean =>
    refusedIf !== undefined && new RegExp(refusedIf).test(text);
  if (status >= 400 || (location !== '' && isRefusal(location))) return 'refused';
  // A body that the test cannot read may or may not match `--refused-if`.
  if (unreadCoding !== undefined && refusedIf !== undefined) return 'unknown';
  return isRefusal(body) ? 'refused' : 'accepted';
};

const isMarkup = (body: string): boolean => /^\s*</.test(body);

/** The visible text of a body. An error page begins with markup and styles, which say nothing. */
const textOf = (body: string, length = LONGEST_PAGE_START): string =>
  (isMarkup(body)
    ? body.slice(0, length).replaceAll(/<(style|script)\b.*?(?:<\/\1>|$)|<[^<>]*>/gis, ' ')
    : body.slice(0, length)
  )
    .replaceAll(/\s+/g, ' ')
    .trim();

const quotedBodyOf = ({ body, unreadCoding }: HttpAnswer): string =>
  unreadCoding === undefined
    ? textOf(body).slice(0, LONGEST_QUOTE)
    : `the test cannot read this body, which is compressed with ${unreadCoding}`;

const wordsIn = (text: string): string[] =>
  (text.match(/[\p{L}\d_-]+/gu) ?? []).filter((word) => !/\d/.test(word));

export const looksOf = ({ status, location, cookies = [], body }: HttpAnswer): ReplyLooks => ({
  status,
  location,
  isForBrowser: (status >= 300 && status < 400) || isMarkup(body),
  head: new Set([String(status), ...wordsIn(location ?? '')]),
  cookies: new Set(cookies),
  words: new Set([
    ...wordsIn(textOf(body, body.length)),
    // Each flag of a JSON body counts with its name, since a bare `false` could be any field's.
    ...(body.match(/"\w+": ?(?:true|false|null)/g) ?? []),
  ]),
});

/** The last step decides, since the earlier ones may be a login or a try that was repeated. */
export const replyOfSteps = (steps: readonly HttpStep[], refusedIf?: string): CallReply => {
  const answer = steps.at(-1)?.answer;
  const outcome = outcomeOf(answer, refusedIf);
  const isRefusedByPattern = outcome === 'refused' && Number(answer?.status) < 400;
  const inShort = `${answer?.status ?? 'no reply'}${isRefusedByPattern ? ' (refused)' : ''}`;
  const detail = answer && (answer.location ?? quotedBodyOf(answer));
  return {
    outcome,
    inShort,
    inFull: `${answer ? 'status ' : ''}${inShort}${detail ? `: ${detail}` : ''}`,
    ...(answer && jsonIn(answer.body) !== undefined && { json: answer.body }),
    ...(answer?.body && outcome !== 'accepted' && { errorBody: () => answer.body }),
    steps: steps.map(({ from, to, answer }) => ({
      from,
      to,
      outcome: outcomeOf(answer, refusedIf),
    })),
  };
};

/**
 * `curl -s` exits with 0 on a 409, so the HTTP status comes first. A command that fails without
 * such a refusal may have had any effect.
 * @param steps the HTTP requests that the command was seen to send
 */
export const replyOfCommand = (
  result: ShellResult,
  steps: readonly HttpStep[],
  refusedIf?: string,
): CallReply => {
  const { end, output } = result;
  const inFull = readExit(result).output;
  const overHttp = steps.length > 0 ? replyOfSteps(steps, refusedIf) : undefined;
  if (overHttp && (overHttp.outcome !== 'accepted' || end === 0)) {
    return { ...overHttp, inFull: `status ${overHttp.inShort}, ${inFull}` };
  }
  const exit = typeof end === 'number' ? `exit code ${end}` : end;
  const reply = { inShort: exit, inFull, steps: overHttp?.steps ?? [] };
  if (refusedIf !== undefined && new RegExp(refusedIf).test(output)) {
    return { ...reply, outcome: 'refused', inShort: `${exit} (refused)` };
  }
  return { ...reply, outcome: end === 0 ? 'accepted' : 'unknown' };
};

/** The reply of a call that the test has abandoned, or could not make. */
export const noReply = (why: string): CallReply => ({
  outcome: 'unknown',
  inShort: 'no reply',
  inFull: why,
  steps: [],
});
