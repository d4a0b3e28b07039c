/**
 * Notes which earlier reply has given each recorded request its cookies and tokens. With that, the
 * test can log in again as the client did. For example, a form may lead to these visits:
 *
 *   GET /login    sets the cookie `csrf`, and has token 1 in its page
 *   POST /login   carries `csrf` and token 1, and sets the cookie `session`
 *   GET /notes    carries both cookies, and has token 2 in its page
 *   POST /notes   carries both cookies and token 2
 *
 * A value that no reply has handed out, such as an API key, is the client's own and is not noted.
 */

import type { Field } from '../../../../servers/http-passing.ts';
import type { RawAnswer, RawRequest } from '../../service/clients/raw-request.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import { percentDecoded } from '../../service/decode.ts';
import {
  type CarriedToken,
  cookiesSentIn,
  cookiesSetIn,
  isSetCookieField,
  TOKEN,
  tokensIn,
} from './carried-tokens.ts';

/** A login is among a user's first requests that may write, as after a sign-up or before a code. */
const MOST_OPENERS = 3;
const MOST_KEPT_REPLIES = 100;
const STATIC_TYPE = /^(?:image|font|audio|video)\/|javascript|css/i;
/** The two names before a token, as in `csrf" value="`, and only the last of them. */
const LABELS = [/(?:[a-z_-]{1,30}[^a-z\d_]{1,12}){2}$/i, /[a-z_-]{1,30}[^a-z\d_]{1,12}$/i];
const LONGEST_LABEL = 84;

/** The requests that are joined by their cookies and tokens. */
export interface RecordedUser {
  /** Its first requests with an unsafe method that the application did not refuse. */
  readonly openers: Visit[];
  /** By name: the request whose reply first set each cookie. */
  readonly cookieSources: Map<string, Visit>;
}

/** A token stands in a reply after this text, and after so many other tokens with the same text. */
interface Label {
  readonly text: string;
  readonly position: number;
}

export interface Handout {
  readonly source: Visit;
  /** The most exact comes first. */
  readonly labels: readonly Label[];
}

/** A script may copy a cookie into a header or a form, as is common for a CSRF token. */
export type TokenOrigin = Handout | { readonly cookie: string };

export interface Visit {
  readonly message: RawRequest;
  readonly isSafe: boolean;
  readonly user: RecordedUser;
  readonly tokens: readonly (CarriedToken & { readonly origin: TokenOrigin })[];
  /** The requests whose replies have set the values of its cookies. */
  readonly cookieSetters: readonly Visit[];
  /** The tokens that later requests have taken from its reply. */
  readonly handouts: Handout[];
}

const textOf = ({ fields, body }: RawAnswer): string =>
  [
    ...fields.filter((field) => !isSetCookieField(field)).map((field) => field.join(': ')),
    body,
  ].join('\n');

const tokensAfter = (label: string, text: string): string[] =>
  text.match(new RegExp(`(?<=${RegExp.escape(label)})${TOKEN}`, 'g')) ?? [];

const labelsOf = (token: string, reply: string): Label[] => {
  const start = reply.indexOf(token);
  if (start < 0) return [];
  const before = reply.slice(Math.max(0, start - LONGEST_LABEL), start);
  return LABELS.flatMap((pattern) => {
    const [text] = pattern.exec(before) ?? [];
    const position = text === undefined ? -1 : tokensAfter(text, reply).indexOf(token);
    return text === undefined || position < 0 ? [] : { text, position };
  });
};

/** The token that a new reply has in the place of a recorded one. */
export const tokenIn = (answer: RawAnswer, { labels }: Handout): string | undefined =>
  labels.map(({ text, position }) => tokensAfter(text, textOf(answer))[position]).find(Boolean);

const isStaticFile = (fields: readonly Field[]): boolean =>
  fields.some(([name, value]) => /^content-type$/i.test(name) && STATIC_TYPE.test(value));

/** Give it all requests of the client, in the order in which they ended. */
export class Visits {
  readonly #replies: { readonly visit: Visit; readonly text: string }[] = [];
  /** By `name=value`. */
  readonly #cookieSetters = new Map<string, Visit>();
  /** A value that the client has sent first stays its own, even if a later reply repeats it. */
  readonly #handouts = new Map<string, Handout | 'own'>();

  #findHandout(token: string): Handout | 'own' {
    for (const { visit: source, text } of this.#replies) {
      const labels = labelsOf(token, text);
      if (labels.length === 0) continue;
      const handout = { source, labels };
      source.handouts.push(handout);
      return handout;
    }
    return 'own';
  }

  #originOf(token: string, cookies: readonly Field[]): TokenOrigin | undefined {
    const [cookie] = cookies.find(([, value]) => percentDecoded(value) === token) ?? [];
    if (cookie !== undefined) return { cookie };
    const handout = this.#handouts.getOrInsertComputed(token, () => this.#findHandout(token));
    return handout === 'own' ? undefined : handout;
  }

  #noteReply(visit: Visit, answer: RawAnswer): void {
    const { openers, cookieSources } = visit.user;
    if (!visit.isSafe && answer.status < 400 && openers.length < MOST_OPENERS) openers.push(visit);
    for (const cookie of cookiesSetIn(answer.fields)) {
      const [name] = cookie;
      if (!cookieSources.has(name)) cookieSources.set(name, visit);
      if (!this.#cookieSetters.has(cookie.join('=')))
        this.#cookieSetters.set(cookie.join('='), visit);
    }
    if (isStaticFile(answer.fields)) return;
    this.#replies.push({ visit, text: textOf(answer) });
    if (this.#replies.length > MOST_KEPT_REPLIES) this.#replies.shift();
  }

  add(message: RawRequest, answer: RawAnswer | undefined): Visit {
    const cookies = cookiesSentIn(message).filter((one) => this.#cookieSetters.has(one.join('=')));
    const cookieSetters = cookies.flatMap((one) => this.#cookieSetters.get(one.join('=')) ?? []);
    const tokens = tokensIn(message).flatMap((token) => {
      const origin = this.#originOf(token.value, cookies);
      return origin ? { ...token, origin } : [];
    });
    const headerSources = tokens.flatMap(({ place, origin }) =>
      place === 'header' && 'source' in origin ? origin.source : [],
    );
    // A cookie such as `locale=en` may be shared by several users, so the longest decides.
    const [longest] = cookies.toSorted((one, other) => other[1].length - one[1].length);
    const predecessor = this.#cookieSetters.get(longest?.join('=') ?? '') ?? headerSources[0];
    const visit: Visit = {
      message,
      isSafe: isSafeMethod(message.head.method),
      user: predecessor?.user ?? { openers: [], cookieSources: new Map() },
      tokens,
      cookieSetters,
      handouts: [],
    };
    if (answer) this.#noteReply(visit, answer);
    return visit;
  }
}
