/**
 * Reads the only sentences that decide by themselves: `acquired lock X` and `lock X acquired`, with
 * nothing that could turn them round.
 */
import type { LoggedChange, Statement } from './statement.ts';
import { type Token, tokensOf, wordSet } from './tokens.ts';
import {
  AUXILIARIES,
  BASE_VERBS,
  CONNECTORS,
  DENIALS,
  LEADING,
  NO_NAMES,
  NOUNS,
  OTHER_LOCKS,
  OTHER_THINGS,
  QUALIFIERS,
  REVERSALS,
  SUCCESS,
  VERBS,
  WEAK_VERBS,
} from './vocabulary.ts';

type Tokens = readonly Token[];

/** A statement whose ends and names are places among the tokens. */
interface Phrase extends Pick<Statement, 'isVague' | 'isKind' | 'isLeading' | 'isIfHeld'> {
  readonly change: LoggedChange;
  readonly first: number;
  readonly last: number;
  readonly names: readonly number[];
}

const wordAt = (tokens: Tokens, at: number): string => tokens[at]?.word ?? '';

const skip = (tokens: Tokens, from: number, words: ReadonlySet<string>): number => {
  let at = from;
  while (at < from + 6 && words.has(wordAt(tokens, at))) at += 1;
  return at;
};

const isNoun = (tokens: Tokens, at: number): boolean =>
  NOUNS.has(wordAt(tokens, at)) &&
  (wordAt(tokens, at) !== 'section' || wordAt(tokens, at - 1) === 'critical');

const DURATION = /^[\d.]+(?:[nµum]?s|sec\w*|min\w*)$/;
const UNITS = wordSet(
  'ms s sec secs seconds millis milliseconds minutes time times attempt attempts tries retries',
);

const isName = (tokens: Tokens, at: number): boolean => {
  const token = tokens[at];
  if (!token || token.isQuoted) return token !== undefined;
  const { word } = token;
  if (
    NO_NAMES.has(word) ||
    VERBS.has(word) ||
    SUCCESS.has(word) ||
    wordAt(tokens, at + 1) === '='
  ) {
    return false;
  }
  return (
    /^[\p{L}\d/_$#@*.]|^\{\S+\}/u.test(word) &&
    word !== '.' &&
    !DURATION.test(word) &&
    !UNITS.has(wordAt(tokens, at + 1))
  );
};

/**
 * The place of the name after a noun or verb: `lock for orders`, `Lock('orders')`,
 * `lock acquired (orders)`.
 */
const nameAfter = (tokens: Tokens, before: number): number[] => {
  if (tokens[before]?.endsSentence) return [];
  const at = skip(tokens, before + 1, CONNECTORS);
  if (wordAt(tokens, at) === '(') {
    return isName(tokens, at + 1) && wordAt(tokens, at + 2) === ')' ? [at + 1] : [];
  }
  return isName(tokens, at) ? [at] : [];
};

const endOf = (tokens: Tokens, name: number | undefined, otherwise: number): number =>
  name === undefined ? otherwise : name + Number(wordAt(tokens, name - 1) === '(');

/** A leader that has lost its leadership stops. A worker that has lost a lock may work on. */
const changeOf = (verb: string, noun: string): LoggedChange | undefined =>
  verb === 'lost' && noun === 'leadership' ? 'exit' : VERBS.get(verb);

/** `acquired the lock on orders`, `released shipping lock`, `acquire lock orders succeeded` */
const verbFirst = (tokens: Tokens, first: number): Phrase | undefined => {
  const verb = wordAt(tokens, first);
  if ((!VERBS.has(verb) && !BASE_VERBS.has(verb)) || tokens[first]?.endsClause) return undefined;
  const next = skip(tokens, first + 1, QUALIFIERS);
  const hasKind =
    !isNoun(tokens, next) &&
    !WEAK_VERBS.has(verb) &&
    isName(tokens, next) &&
    !tokens[next]?.endsClause;
  const noun = hasKind ? skip(tokens, next + 1, QUALIFIERS) : next;
  if (!isNoun(tokens, noun)) return undefined;
  const [name] = nameAfter(tokens, noun);
  const last = endOf(tokens, name, noun);
  const change =
    changeOf(verb, wordAt(tokens, noun)) ??
    (SUCCESS.has(wordAt(tokens, last + 1)) ? BASE_VERBS.get(verb) : undefined);
  if (
    !change ||
    (hasKind && [OTHER_LOCKS, DENIALS].some((words) => words.has(wordAt(tokens, next))))
  ) {
    return undefined;
  }
  return name === undefined && hasKind
    ? { change, first, last, names: [next], isKind: true }
    : { change, first, last, names: name === undefined ? [] : [name] };
};

/** `lock orders: acquired`, `lock 'orders' has been released`, `lock acquired for orders` */
const nounFirst = (tokens: Tokens, first: number): Phrase | undefined => {
  if (!isNoun(tokens, first)) return undefined;
  const names = nameAfter(tokens, first);
  const verb = skip(tokens, endOf(tokens, names[0], first) + 1, AUXILIARIES);
  const change = changeOf(wordAt(tokens, verb), wordAt(tokens, first));
  // `lock is locked` describes the lock, and `lock took 3 ms` the wait.
  if (
    !change ||
    wordAt(tokens, verb) === 'took' ||
    (wordAt(tokens, verb) === 'locked' && wordAt(tokens, verb - 1) === 'is')
  ) {
    return undefined;
  }
  // A bare number after the verb is as likely a thread or a token.
  const after = nameAfter(tokens, verb).filter(
    (at) => at > verb + 1 || !/^\d+$/.test(wordAt(tokens, at)),
  );
  return { change, first, last: endOf(tokens, after[0], verb), names: [...names, ...after] };
};

const LOCKING = wordSet('locked unlocked unlocking');
const STATES = wordSet("is are was still currently it's account user");
const NAMED_AS_LOCK = /(?:^|[^a-z])(?:lock|mutex|lease)s?(?:[^a-z]|$)/i;

/** `Locked 'orders'` and `acquired lock:orders` are explicit. `acquired orders` is vague. */
const verbAlone = (tokens: Tokens, first: number): Phrase | undefined => {
  const verb = wordAt(tokens, first);
  const change = VERBS.get(verb);
  const [name] = change && change !== 'inside' ? nameAfter(tokens, first) : [];
  if (!change || name === undefined) return undefined;
  const isExplicit = LOCKING.has(verb)
    ? !STATES.has(wordAt(tokens, first - 1))
    : !WEAK_VERBS.has(verb) && NAMED_AS_LOCK.test(tokens[name]?.text ?? '');
  return { change, first, last: name, names: [name], ...(!isExplicit && { isVague: true }) };
};

const FAILURES = wordSet("not cannot can't couldn't failed failure unable error");
const RELEASES = wordSet('release releasing free unlock unlocking');

/** `could not release lock orders`: the work is over, so it lasted until here. */
const failedRelease = (tokens: Tokens, first: number): Phrase | undefined => {
  if (!FAILURES.has(wordAt(tokens, first))) return undefined;
  const verb = first + (['to', 'while'].includes(wordAt(tokens, first + 1)) ? 2 : 1);
  // `Not releasing` is a decision, and `ERROR Releasing` a level.
  const isOtherUse =
    wordAt(tokens, verb).endsWith('ing') &&
    (wordAt(tokens, first) === 'not' || tokens[first]?.text === 'ERROR');
  if (!RELEASES.has(wordAt(tokens, verb)) || isOtherUse) return undefined;
  const noun = skip(tokens, verb + 1, QUALIFIERS);
  if (!isNoun(tokens, noun) && !wordAt(tokens, verb).startsWith('unlock')) return undefined;
  const before = isNoun(tokens, noun) ? noun : verb;
  const names = nameAfter(tokens, before);
  return { change: 'exit', first, last: names[0] ?? before, names, isIfHeld: true };
};

const leading = (tokens: Tokens, first: number): Phrase | undefined => {
  const [words, change] =
    LEADING.find(([all]) => all.every((word, at) => wordAt(tokens, first + at) === word)) ?? [];
  if (!words || !change) return undefined;
  return { change, first, last: first + words.length - 1, names: [], isLeading: true };
};

const FORMS = [failedRelease, nounFirst, verbFirst, verbAlone, leading];
const JOINS = wordSet('and then but so');
const ANSWERS = wordSet('false failed no 0');

/** The `May` of a date is no verb. */
const isMonth = (tokens: Tokens, at: number): boolean =>
  wordAt(tokens, at) === 'may' && /^\d/.test(wordAt(tokens, at + 1));

const isTurnedRound = (
  tokens: Tokens,
  { change, first, last, names, isIfHeld }: Phrase,
  message: string,
): boolean => {
  if (OTHER_LOCKS.has(wordAt(tokens, first - 1))) return true;
  if (isIfHeld) return false;
  for (
    let at = first - 1;
    at >= 0 && !tokens[at]?.endsClause && !JOINS.has(wordAt(tokens, at));
    at -= 1
  ) {
    if (DENIALS.has(wordAt(tokens, at)) && !isMonth(tokens, at)) return true;
  }
  if (
    names.some((at) =>
      [REVERSALS, OTHER_THINGS, DENIALS].some((words) => words.has(wordAt(tokens, at))),
    )
  ) {
    return true;
  }
  const answer = wordAt(tokens, last + (['=', ':'].includes(wordAt(tokens, last + 1)) ? 2 : 1));
  const isOtherThing =
    names.length === 0 &&
    OTHER_THINGS.has(wordAt(tokens, last + 1)) &&
    WEAK_VERBS.has(wordAt(tokens, first));
  if (isOtherThing || ANSWERS.has(answer) || message.charAt((tokens[last]?.to ?? 0) - 1) === '?') {
    return true;
  }
  return change !== 'exit' && tokens.some((_, at) => at > last && isReversal(tokens, at));
};

/** Neither `after waiting 2 s` nor `error=null` is one. `in 0/3 instances` is. */
const isReversal = (tokens: Tokens, at: number): boolean =>
  wordAt(tokens, at).startsWith('0/') ||
  (REVERSALS.has(wordAt(tokens, at)) &&
    wordAt(tokens, at + 1) !== '=' &&
    wordAt(tokens, at - 1) !== '=' &&
    wordAt(tokens, at - 1) !== 'after' &&
    wordAt(tokens, at - 2) !== 'after');

/** The memory address of an object, as Python's filelock writes it. */
const ADDRESS = /^(?:\d{9,}|0x[\da-f]+)$/i;
const MOST_WORDS = 4;

const wordsAfter = (tokens: Tokens, last: number): string[] => {
  const words: string[] = [];
  if (tokens[last]?.endsSentence) return words;
  for (
    let at = last + 1;
    words.length < MOST_WORDS && (isName(tokens, at) || ['(', ':'].includes(wordAt(tokens, at)));
    at += 1
  ) {
    if (isName(tokens, at)) words.push(tokens[at]?.text.replace(/^#/, '') ?? '');
  }
  return words;
};

const statementOf = (tokens: Tokens, { first, last, names, ...rest }: Phrase): Statement => {
  const texts = names.map((at) => tokens[at]?.text ?? '');
  const [key, otherKey] = texts.length > 1 && ADDRESS.test(texts[0] ?? '') ? texts.slice(1) : texts;
  const more = key !== undefined && otherKey === undefined ? wordsAfter(tokens, last) : [];
  return {
    ...rest,
    from: tokens[first]?.from ?? 0,
    to: tokens[last]?.to ?? 0,
    ...(key !== undefined && { key }),
    ...(otherKey !== undefined && { otherKey }),
    ...(more.length > 0 && { wholeKey: [key, ...more].join(' ') }),
  };
};

const STARTS = new Set([
  ...NOUNS,
  ...VERBS.keys(),
  ...BASE_VERBS.keys(),
  ...FAILURES,
  ...LEADING.map(([[word]]) => word),
]);

const read = (message: string): Statement | undefined => {
  const tokens = tokensOf(message);
  let vague: Phrase | undefined;
  for (let at = 0; at < tokens.length; at += 1) {
    if (!STARTS.has(wordAt(tokens, at))) continue;
    for (const form of FORMS) {
      const phrase = form(tokens, at);
      if (phrase?.isVague) {
        vague ??= phrase;
      } else if (phrase) {
        return isTurnedRound(tokens, phrase, message) ? undefined : statementOf(tokens, phrase);
      }
    }
  }
  return (
    inQuotes(tokens) ??
    (vague && !isTurnedRound(tokens, vague, message) ? statementOf(tokens, vague) : undefined)
  );
};

/** Some loggers put the whole message in quotes or brackets. */
const inQuotes = (tokens: Tokens): Statement | undefined => {
  for (const { isQuoted, text, from } of tokens) {
    const inner = isQuoted && text.includes(' ') ? read(text) : undefined;
    if (inner && !inner.isVague) {
      return { ...inner, from: from + 1 + inner.from, to: from + 1 + inner.to };
    }
  }
  return undefined;
};

let latest: { readonly message: string; readonly statement: Statement | undefined } | undefined;

/**
 * A message is asked for twice in a row, as a sentence and as the value of its field, and read
 * once.
 */
export const plainStatementIn = (message: string): Statement | undefined => {
  if (latest?.message !== message) latest = { message, statement: read(message) };
  return latest.statement;
};
