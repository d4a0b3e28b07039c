/**
 * Sends recorded requests as a client would send them now: with the cookies and tokens that the
 * application has handed out in this session, in place of the recorded ones.
 */

import type { Field } from '../../../../../servers/http-passing.ts';
import {
  cookiesSentIn,
  cookiesSetIn,
  withCookies,
  withToken,
} from '../../../learn/recording/carried-tokens.ts';
import {
  type Handout,
  type TokenOrigin,
  tokenIn,
  type Visit,
} from '../../../learn/recording/visits.ts';
import type { RawAnswer, RawRequest } from '../../../service/clients/raw-request.ts';
import { percentDecoded } from '../../../service/decode.ts';

/** A token may lead to a page, whose own token leads to the login, and that to its form. */
const DEEPEST_FETCH = 4;
const DELETED = /^(?:""|deleted)?$/;

/** Sends a request to one instance. Resolves to undefined if no whole reply comes. */
export type Transport = (request: RawRequest) => Promise<RawAnswer | undefined>;

/** The requests with which a new session begins. Those that only hand out a token are implied. */
export type Login = readonly Visit[];

const pagesOf = ({ tokens }: Visit): Visit[] => [
  ...new Set(
    tokens.flatMap(({ origin }) =>
      'source' in origin && origin.source.isSafe ? origin.source : [],
    ),
  ),
];

export const hasTokenOfPage = (visit: Visit): boolean => pagesOf(visit).length > 0;

/** The request without any cookie, and without the tokens that the application has handed out. */
export const loggedOut = ({ message, tokens }: Visit): RawRequest =>
  tokens
    .filter(({ place }) => place === 'header')
    .reduce((request, token) => withToken(request, token, 'x'), withCookies(message, []));

export class ClientSession {
  /** The requests that it has sent so far. */
  readonly sent = new Set<Visit>();
  readonly #isNew: boolean;
  readonly #cookies = new Map<string, string>();
  readonly #tokens = new Map<Handout, string>();

  private constructor(isNew: boolean) {
    this.#isNew = isNew;
  }

  /** Goes on with the session of the recorded client. */
  static asRecorded(): ClientSession {
    return new ClientSession(false);
  }

  /** Whether it has worked shows only in the next request. */
  static async after(login: Login, transport: Transport): Promise<ClientSession> {
    const session = new ClientSession(true);
    for (const step of login) if (!session.sent.has(step)) await session.send(step, transport);
    return session;
  }

  /**
   * The requests that hand out what this one carries. One that may write counts only for a token in
   * a header, since a token in a body may be the id of an order, which must not be made anew.
   */
  #sourcesOf(visit: Visit): Visit[] {
    const ofCookies = cookiesSentIn(visit.message)
      .flatMap(([name]) =>
        this.#cookies.has(name) ? [] : (visit.user.cookieSources.get(name) ?? []),
      )
      .filter(({ isSafe }) => isSafe);
    const ofHeaders = visit.tokens.flatMap(({ place, origin }) =>
      place === 'header' && 'source' in origin ? origin.source : [],
    );
    return [...ofCookies, ...ofHeaders, ...pagesOf(visit)];
  }

  #valueOf(origin: TokenOrigin): string | undefined {
    if ('source' in origin) return this.#tokens.get(origin);
    const cookie = this.#cookies.get(origin.cookie);
    return cookie && percentDecoded(cookie);
  }

  /** Further cookies are not sent, or unread messages would pile up in them. */
  #cookiesFor({ message, user }: Visit): Field[] {
    return cookiesSentIn(message).flatMap(([name, recorded]): Field[] => {
      const isOfOldSession = this.#isNew && user.cookieSources.has(name);
      const value = this.#cookies.get(name) ?? (isOfOldSession ? undefined : recorded);
      return value === undefined ? [] : [[name, value]];
    });
  }

  #messageOf(visit: Visit): RawRequest {
    return visit.tokens.reduce(
      (request, token) => withToken(request, token, this.#valueOf(token.origin) ?? token.value),
      withCookies(visit.message, this.#cookiesFor(visit)),
    );
  }

  /** Loads the pages that have the request's tokens, as a user does who opens a form again. */
  async reloadPagesOf(visit: Visit, transport: Transport): Promise<void> {
    for (const page of pagesOf(visit)) await this.send(page, transport);
  }

  /** A new session first needs the replies from which the request has its cookies and tokens. */
  async fetchTokensOf(visit: Visit, transport: Transport, depth = 0): Promise<void> {
    if (!this.#isNew || depth >= DEEPEST_FETCH) return;
    for (const source of this.#sourcesOf(visit)) {
      if (!this.sent.has(source)) await this.send(source, transport, depth + 1);
    }
  }

  async send(visit: Visit, transport: Transport, depth = 0): Promise<RawAnswer | undefined> {
    this.sent.add(visit);
    await this.fetchTokensOf(visit, transport, depth);
    const answer = await transport(this.#messageOf(visit));
    if (!answer) return undefined;
    // An application that cannot reach its sessions may delete the cookie. Without a login to
    // repeat, that would end a session which works again after the failover.
    const cookies = cookiesSetIn(answer.fields).filter(([, value]) => !DELETED.test(value));
    for (const [name, value] of cookies) this.#cookies.set(name, value);
    for (const handout of visit.handouts) {
      const token = tokenIn(answer, handout);
      if (token !== undefined) this.#tokens.set(handout, token);
    }
    return answer;
  }
}

/** The logins to try for a request, the shortest first. */
export const possibleLoginsOf = (visit: Visit): Login[] => {
  const { openers } = visit.user;
  const earlier = openers.includes(visit) ? openers.slice(0, openers.indexOf(visit)) : openers;
  const setters = visit.cookieSetters.filter(({ isSafe }) => !isSafe);
  const singles = [...new Set([...setters, ...earlier])].map((step) => [step]);
  const series = earlier.map((_, index) => earlier.slice(0, index + 1)).slice(1);
  return [[], ...singles, ...series];
};
