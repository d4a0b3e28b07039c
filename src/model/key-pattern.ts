/**
 * Tells the words in the name of a Redis key from its ids, by their look alone. For example,
 * `user_7_cart` has the pattern `user_{id}_cart`. The keys with one pattern are a *family*.
 */

export const ID_PLACEHOLDER = '{id}';
export const PLACEHOLDERS = /\{(?:id|uuid|hex)\}/g;

export interface KeyPattern {
  /** Such as `user_{id}_cart`. */
  readonly text: string;
  readonly words: readonly string[];
  /** What its placeholders stand for in this key. */
  readonly ids: readonly string[];
}

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i;
const MAIL_DOMAIN = /@[\w-]+(?:\.[\w-]+)+/;
/** Commas, stars and spaces are no separators, since a value of `--ignore` could not keep them. */
const NO_SEPARATOR = /[^:_.|/{}#=@?&()[\]<>;~^!$\\-]/;
const PIECE = new RegExp(`(?:${UUID.source}|${MAIL_DOMAIN.source}|${NO_SEPARATOR.source})+`, 'gi');
/** These separators are also characters of Base64, so they can lie inside an id. */
const IN_BASE64 = /^[/=_-]+$/;

/** Such as `cart`, `GET`, `CTFd` or `getHTTPResponse`. Random letters change their case more often. */
const WORD = /^\p{Lu}*[\p{Ll}\p{Lo}\p{Lm}\p{M}]*(?:\p{Lu}\p{Ll}+|\p{Lu}{2,}\p{Ll}{3,})*\p{Lu}*$/u;
const TOO_LONG_FOR_WORD = /^[a-f]{8,}$|^[A-F]{8,}$|[a-z]{24}|[A-Z]{24}/;
/** A word that a piece of Base64 seldom is by chance, as it is `x` or `Qa`. */
const CLEAR_WORD =
  /^(?=.*[aeiouyAEIOUY])(?:[a-z]{3,}(?:[A-Z][a-z]{2,})*|[A-Z][a-z]{3,}|[A-Z]{4,})$/;
/** The start of a key may also have abbreviations, as `app_rl_` has for a rate limit. */
const PREFIX = /^(?:[a-z]{2,}[_-])+/;
/** The word in `cart7` or `cart 7`. The start of a short hash, as in `fade12`, is none. */
const WORD_BEFORE_ID = /^(?![a-f]+\d)(?:[A-Z]?[a-z]{3,}|[A-Z]{3,})(?=\d+$|[ ,*'"])/;

/** Random letters can pass for camel case, but they have fewer vowels than a long name. */
const isJumble = (piece: string): boolean => {
  const countOf = (letters: RegExp): number => piece.match(letters)?.length ?? 0;
  return (
    piece.length >= 12 && countOf(/[A-Z]+/g) >= 3 && countOf(/[aeiouy]/gi) < 0.3 * piece.length
  );
};

const isWord = (piece: string): boolean =>
  WORD.test(piece) && !TOO_LONG_FOR_WORD.test(piece) && !isJumble(piece);

const isBase64 = (piece: string): boolean =>
  !isWord(piece) && /[a-z]/.test(piece) && /[A-Z]/.test(piece);

interface Piece {
  readonly text: string;
  readonly at: number;
}

/** Groups the pieces that may be one text in Base64, such as the three of `x/9fQk2Lp-Ab`. */
const stretchesIn = (key: string): Piece[][] => {
  const prefixLength = PREFIX.exec(key)?.[0].length ?? 0;
  const isClearWord = ({ text, at }: Piece): boolean => at < prefixLength || CLEAR_WORD.test(text);
  const stretches: Piece[][] = [];
  for (const { 0: text, index: at } of key.matchAll(PIECE)) {
    const piece = { text, at };
    const last = stretches.at(-1)?.at(-1);
    const continues =
      last !== undefined &&
      IN_BASE64.test(key.slice(last.at + last.text.length, at)) &&
      ![last, piece].some(isClearWord);
    if (continues) stretches.at(-1)?.push(piece);
    else stretches.push([piece]);
  }
  return stretches;
};

const wordsIn = (stretches: readonly Piece[][]): Piece[] => {
  const words = stretches
    .filter((stretch) => !stretch.some(({ text }) => isBase64(text)))
    .flat()
    .filter(({ text }) => isWord(text));
  // Only the start of a key is taken apart like this, since `user:ann17` has the id `ann17`.
  const first = stretches[0]?.[0];
  const start = first && !isWord(first.text) && WORD_BEFORE_ID.exec(first.text)?.[0];
  return start ? [{ text: start, at: first.at }, ...words] : words;
};

/**
 * A letter for each character of a key: `w` in a word, `i` in an id, `b` for a separator that
 * Base64 has too, and `s` for any other but the colon. `user_7.x` gives `wwwwbisw`.
 */
const outlineOf = (key: string, pieces: readonly Piece[], words: readonly Piece[]): string => {
  const outline = key.split('').map((character): string => {
    if (character === ':') return ':';
    return IN_BASE64.test(character) ? 'b' : 's';
  });
  for (const { text, at } of pieces) outline.fill('i', at, at + text.length);
  for (const { text, at } of words) outline.fill('w', at, at + text.length);
  return outline.join('');
};

/**
 * Neighbouring ids are one id. It may begin or end with a separator, as Base64 does by chance, but
 * it leaves a word the separator next to it.
 */
const ID_IN_OUTLINE = /(?:(?<!w)b)*i(?:[bs]*i)*(?:b(?!w))*/g;

/** In a key without any word, only the form of its ids can tell its family. */
const formOf = (id: string): string => {
  if (UUID.exec(id)?.[0] === id) return '{uuid}';
  return /^[\da-f]{32,}$/i.test(id) ? '{hex}' : ID_PLACEHOLDER;
};

/** @param isFixed false for a word that is known to be an id, whatever it looks like */
export const patternOfKey = (
  key: string,
  isFixed: (word: string) => boolean = () => true,
): KeyPattern => {
  const stretches = stretchesIn(key);
  const words = wordsIn(stretches).filter(({ text }) => isFixed(text));
  const ids: string[] = [];
  let text = '';
  let end = 0;
  for (const match of outlineOf(key, stretches.flat(), words).matchAll(ID_IN_OUTLINE)) {
    const id = key.slice(match.index, match.index + match[0].length);
    text += key.slice(end, match.index) + (words.length > 0 ? ID_PLACEHOLDER : formOf(id));
    end = match.index + id.length;
    ids.push(id);
  }
  return { text: text + key.slice(end), words: words.map((word) => word.text), ids };
};
