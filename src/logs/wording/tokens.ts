/** Splits a log message into tokens (words, quoted names and punctuation), in linear time. */
import type { Span } from './statement.ts';

export interface Token extends Span {
  /** Without quotes, and without punctuation at its end. */
  readonly text: string;
  /**
   * The text in lower case. It is empty for a quoted name, so that a name never matches our
   * vocabulary.
   */
  readonly word: string;
  readonly isQuoted: boolean;
  /** It ends in one of `:.!?`, is one of `,;)`, or is in square brackets like `[INFO]`. */
  readonly endsClause: boolean;
  /** It ends in one of `.!?`. */
  readonly endsSentence: boolean;
}

/** A name in quotes or brackets, or a word, or one punctuation mark. */
const TOKEN =
  /"[^"]{1,300}"|'[^']{1,300}'|`[^`]{1,300}`|\[[^[\]]{1,300}\]|<[^<>]{1,300}>|[^\s"'`[\]<>(),;=][^\s"`[\]<>(),;=]*|[(),;=]/g;
const QUOTES = '"\'`[<';
const TRAILING_PUNCTUATION = ':.!?';

/**
 * The characters that are replaced by spaces, so that `lock.acquired` and `[LOCK] acquired` read as
 * `lock acquired`. The offsets of all words stay the same.
 */
const PUNCTUATION_AROUND_LOCK =
  /(?<=(?:^|\s)lock)[._:-](?=(?:acquired|released)(?:\s|$))|\[(?=lock\] )|(?<=\[lock)\](?= )/gi;

export const tokensOf = (text: string): Token[] => {
  // The first test is only a shortcut, which spares most lines the slower replacement.
  const message = /lock[\]._:-]/i.test(text) ? text.replace(PUNCTUATION_AROUND_LOCK, ' ') : text;
  const tokens: Token[] = [];
  TOKEN.lastIndex = 0;
  for (let match = TOKEN.exec(message); match; match = TOKEN.exec(message)) {
    const raw = match[0];
    const isQuoted = QUOTES.includes(raw.charAt(0));
    let end = raw.length;
    while (!isQuoted && end > 1 && TRAILING_PUNCTUATION.includes(raw.charAt(end - 1))) end -= 1;
    const bare = isQuoted ? raw.slice(1, -1) : raw.slice(0, end);
    const endsInPunctuation = end < raw.length;
    tokens.push({
      text: bare,
      word: isQuoted ? '' : bare.toLowerCase(),
      isQuoted,
      endsClause:
        endsInPunctuation || raw === ',' || raw === ';' || raw === ')' || raw.charAt(0) === '[',
      endsSentence: endsInPunctuation && !raw.endsWith(':'),
      from: match.index,
      to: match.index + raw.length,
    });
  }
  return tokens;
};

export const wordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/**
 * Splits a value into lower-case words. `lock.acquired`, `LockAcquired`, `LOCK_ACQUIRED` and
 * `Lock acquired` all give the same two.
 */
export const wordsIn = (value: string): string[] =>
  value
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z]+/)
    .filter((word) => word !== '');
