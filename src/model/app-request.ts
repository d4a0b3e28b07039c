/**
 * The requests that a test of the data sends to the user's service. Each side of a trial has its
 * own client, so a request that races with itself can come from two different users.
 */

/** Every request is raced against every other, so 20 requests make 210 pairs. */
export const MOST_APP_REQUESTS = 20;

export type Side = 1 | 2;
export const SIDES = [1, 2] as const;

/** The positions of two requests in the list of all requests: first side 1's, and then side 2's. */
export type Pair = readonly [number, number];
/** The only pair of a test with one request. */
export const ONLY_PAIR: Pair = [0, 0];

/** Its texts may contain `${NAME}`, for a value from a preparation or from the environment. */
export interface HttpRequest {
  /** In upper case. */
  readonly method: string;
  /** With its query string, such as `/orders?page=2`. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /**
   * The path of a file that is sent in place of `body`. Only the path is stored with a run, since
   * the file may be large or private.
   */
  readonly bodyFile?: string;
}

export type AppRequest = {
  /** What reports call it. It is unique among the requests of a test. */
  readonly name: string;
  /** A shell command that runs before the request, once for each side, and is not raced. */
  readonly prepare?: string;
  /** A regular expression. A reply whose body matches it is a refusal, whatever its status. */
  readonly refusedIf?: string;
} & ({ readonly http: HttpRequest } | { readonly command: string });

/**
 * What a side sends after its first request of a round. Without a follow-up, each sending gets a new
 * number for `{job}`, and keeps the rest.
 * - `retry`: the same bytes again, including the number.
 * - `new`: a new number, and a new idempotency key even if the user's is fixed.
 */
export const FOLLOW_UPS = ['retry', 'new'] as const;
export type FollowUp = (typeof FOLLOW_UPS)[number];

/** What tells a request from a new one: its `{job}`, or else only a fixed idempotency key. */
export const REQUEST_IDENTITIES = ['job', 'key'] as const;
export type RequestIdentity = (typeof REQUEST_IDENTITIES)[number];

/**
 * How a request has ended for its client.
 * - `accepted`: with a status below 400.
 * - `refused`: with a status of 400 to 499, or with a body that the user calls a refusal.
 * - `unknown`: with a server error or a broken connection. It may or may not have had its effect.
 */
export type RequestOutcome = 'accepted' | 'refused' | 'unknown';
