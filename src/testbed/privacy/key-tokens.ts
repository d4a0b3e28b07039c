/**
 * Finds session ids and other random texts in the names of keys, and numbers them. A token that was
 * seen in a key is then replaced in any text, so a log and a history still name the same key.
 */

import { CUT_TOKEN, tokenLabel } from '../../model/hidden-labels.ts';

const SHORTEST_TOKEN = 16;
/** A token is looked up by its first characters. */
const START = 8;

const JWT = /eyJ[\w-]+\.[\w-]+(?:\.[\w-]*)*/g;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** The id of a lease, with which etcd's locks end their keys. The history names it as a lease too. */
const ETCD_LEASE = /\/[\da-f]{16}$/;
/** Django puts no separator between its prefix and the session's id. */
const DJANGO_PREFIX = /sessions\.cache(?:d_db)?/;
const RUN = /[\w+/%-]{16,}(?:==?(?!\w))?/g;
/** Words and numbers around a token, as in `laravel_cache_…` and `…__lock__0000000001`. */
const PLAIN_ENDS = /^(?:[A-Z]?[a-z]{3,}[_-]+)+|(?:[_-]+(?:[a-z]{3,}|\d{3,}))+$/g;
const WORDS = /^[a-z]*(?:[A-Z][a-z]+)*(?:[A-Z]?\d+)?$/;
const SYLLABLE = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g;
const LONG_CODE = /[\da-f]{16}|[\da-z]{24}|[\dA-Z]{24}/;

/** Random text changes between digits, capitals and small letters far more often than names do. */
const looksRandom = (text: string): boolean => {
  const pieces = text.split(/[^a-z\d]+/i);
  if (pieces.some((piece) => LONG_CODE.test(piece) && /\d\D|\D\d/.test(piece))) return true;
  const changes = pieces
    .filter((piece) => !WORDS.test(piece))
    .reduce((sum, piece) => sum + (piece.match(SYLLABLE)?.length ?? 1) - 1, 0);
  return changes >= Math.max(4, text.length / 6);
};

export const tokensIn = (name: string): string[] => {
  const tokens: string[] = [];
  const take = (token: string): string => {
    tokens.push(token);
    return ' ';
  };
  const rest = name.replace(JWT, take).replace(UUID, take).replace(DJANGO_PREFIX, ' ');
  const candidates = (rest.match(RUN) ?? [])
    // A slash separates the parts of a path, unless the text is in Base64.
    .flatMap((run) => (/[+=]/.test(run) ? run : run.split('/')))
    .map((run) => run.replace(PLAIN_ENDS, ''));
  return [...tokens, ...candidates.filter(looksRandom)].filter(
    ({ length }) => length >= SHORTEST_TOKEN,
  );
};

/** A stretch of text in which a token may stand, with the sign of a cut. */
const STRETCH = /[\w+/%=.-]{16,}…?|[\w+/%=.-]{8,}…/g;

export class KeyTokens {
  readonly #numbers = new Map<string, number>();
  /** The lengths of the tokens that begin alike, with the longest first. */
  readonly #lengths = new Map<string, number[]>();

  get isEmpty(): boolean {
    return this.#numbers.size === 0;
  }

  learn(key: string, isPublic: (token: string) => boolean): void {
    for (const token of tokensIn(key.replace(ETCD_LEASE, ''))) {
      if (this.#numbers.has(token) || isPublic(token)) continue;
      this.#numbers.set(token, this.#numbers.size + 1);
      const start = token.slice(0, START);
      const lengths = [...new Set(this.#lengths.get(start)).add(token.length)];
      this.#lengths.set(
        start,
        lengths.sort((one, other) => other - one),
      );
    }
  }

  hide(text: string): string {
    if (this.isEmpty) return text;
    return text.replace(STRETCH, (stretch) => {
      let hidden = '';
      let done = 0;
      for (let at = 0; at + START <= stretch.length; at = Math.max(at + 1, done)) {
        const found = this.#tokenAt(stretch, at);
        if (!found) continue;
        hidden += stretch.slice(done, at) + found.label;
        done = at + found.length;
      }
      return hidden + stretch.slice(done);
    });
  }

  #tokenAt(stretch: string, at: number): { label: string; length: number } | undefined {
    const lengths = this.#lengths.get(stretch.slice(at, at + START));
    if (!lengths) return undefined;
    for (const length of lengths) {
      const token = stretch.slice(at, at + length);
      const number = this.#numbers.get(token);
      if (number) return { label: tokenLabel(number), length: token.length };
    }
    // Several tokens may begin alike, as JWTs do, so one that was cut gets no number.
    return stretch.endsWith('…')
      ? { label: CUT_TOKEN, length: stretch.length - 1 - at }
      : undefined;
  }
}
