/** Splits a message into words, quoted names and punctuation, in linear time. */
import type { Span } from './statement.ts';

export interface Token extends Span {
  /** Without quotes, and without punctuation at its end. */
  readonly text: string;
  /** The same in lower case. Empty for a quoted name, which is never one of our words. */
  readonly word: string;
  readonly isQuoted: boolean;
  readonly endsClause: boolean;
  readonly endsSentence: boolean;
}

const TOKEN =
  /"[^"]{1,300}"|'[^']{1,300}'|`[^`]{1,300}`|\[[^[\]]{1,300}\]|<[^<>]{1,300}>|[^\s"'`[\]<>(),;=][^\s"`[\]<>(),;=]*|[(),;=]/g;
const QUOTES = '"\'`[<';
const STOPS = ':.!?';

/** `lock.acquired` and `[LOCK] acquired` are `lock acquired`. Every word keeps its place. */
const JOINED =
  /(?<=(?:^|\s)lock)[._:-](?=(?:acquired|released)(?:\s|$))|\[(?=lock\] )|(?<=\[lock)\](?= )/gi;

export const tokensOf = (text: string): Token[] => {
  const message = /lock[\]._:-]/i.test(text) ? text.replace(JOINED, ' ') : text;
  const tokens: Token[] = [];
  TOKEN.lastIndex = 0;
  for (let match = TOKEN.exec(message); match; match = TOKEN.exec(message)) {
    const raw = match[0];
    const isQuoted = QUOTES.includes(raw.charAt(0));
    let end = raw.length;
    while (!isQuoted && end > 1 && STOPS.includes(raw.charAt(end - 1))) end -= 1;
    const bare = isQuoted ? raw.slice(1, -1) : raw.slice(0, end);
    tokens.push({
      text: bare,
      word: isQuoted ? '' : bare.toLowerCase(),
      isQuoted,
      endsClause:
        end < raw.length || raw === ',' || raw === ';' || raw === ')' || raw.charAt(0) === '[',
      endsSentence: end < raw.length && !raw.endsWith(':'),
      from: match.index,
      to: match.index + raw.length,
    });
  }
  return tokens;
};

export const wordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/** `lock.acquired`, `LockAcquired`, `LOCK_ACQUIRED` and `Lock acquired` are the same words. */
export const wordsIn = (value: string): string[] =>
  value
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z]+/)
    .filter((word) => word !== '');
