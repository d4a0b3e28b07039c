/**
 * Recognises log messages that say plainly what happened to a lock, such as `acquired lock orders`
 * or `lock orders released`. Only such messages decide a verdict without options from the user.
 *
 * The message is split into tokens, and each of `FORMS` is tried at each token. A match is dropped
 * if the words around it may negate it, as in `has not acquired lock orders`.
 */
import type { LoggedChange, Statement } from './statement.ts';
import { type Token, tokensOf, wordSet } from './tokens.ts';
import {
  AUXILIARIES, // is, has, been
  BASE_VERBS, // acquire, release
  CONNECTORS, // for, on, named
  DENIALS, // not, cannot, waiting
  LEADING, // became leader, stopped leading
  NO_NAMES, // in, after, by
  NOUNS, // lock, mutex, lease
  OTHER_LOCKS, // shared, stale
  OTHER_THINGS, // request, status
  QUALIFIERS, // the, distributed, exclusive
  REVERSALS, // failed, denied, busy
  SUCCESS, // succeeded, ok
  VERBS, // acquired, released, renewed
  WEAK_VERBS, // got, took, left
} from './vocabulary.ts';

type Tokens = readonly Token[];

/**
 * A statement that is still described by indexes of tokens: its first and last token, and those
 * that name the lock.
 */
interface Phrase extends Pick<Statement, 'isVague' | 'isKind' | 'isLeading' | 'isIfHeld'> {
  readonly change: LoggedChange;
  readonly first: number;
  readonly last: number;
  readonly names: readonly number[];
}

const wordAt = (tokens: Tokens, at: number): string => tokens[at]?.word ?? '';

/**
 * The index of the first token from `from` on that is none of these words. At most six are skipped.
 */
const skipWords = (tokens: Tokens, from: number, words: ReadonlySet<string>): number => {
  let at = from;
  while (at < from + 6 && words.has(wordAt(tokens, at))) at += 1;
  return at;
};

/**
 * Whether this token is a word for a lock, such as `mutex` or the `section` of `critical section`.
 */
const isNoun = (tokens: Tokens, at: number): boolean =>
  NOUNS.has(wordAt(tokens, at)) &&
  (wordAt(tokens, at) !== 'section' || wordAt(tokens, at - 1) === 'critical');

const DURATION = /^[\d.]+(?:[nµum]?s|sec\w*|min\w*)$/;
const UNITS = wordSet(
  'ms s sec secs seconds millis milliseconds minutes time times attempt attempts tries retries',
);

/**
 * Whether this token can be the name of a lock. Anything in quotes can, and a duration or a count
 * cannot.
 */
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
 * The index of the name after the noun or verb at `before`, or an empty list if there is none:
 * `lock for orders`, `Lock('orders')`, `lock acquired (orders)`.
 */
const nameAfter = (tokens: Tokens, before: number): number[] => {
  if (tokens[before]?.endsSentence) return [];
  const at = skipWords(tokens, before + 1, CONNECTORS);
  if (wordAt(tokens, at) === '(') {
    return isName(tokens, at + 1) && wordAt(tokens, at + 2) === ')' ? [at + 1] : [];
  }
  return isName(tokens, at) ? [at] : [];
};

/** The last token of a name, including its closing bracket. Without a name, it is `otherwise`. */
const endOf = (tokens: Tokens, name: number | undefined, otherwise: number): number =>
  name === undefined ? otherwise : name + Number(wordAt(tokens, name - 1) === '(');

/** A leader that has lost its leadership stops. A worker that has lost a lock may work on. */
const changeOf = (verb: string, noun: string): LoggedChange | undefined =>
  verb === 'lost' && noun === 'leadership' ? 'exit' : VERBS.get(verb);

/** `acquired the lock on orders`, `released shipping lock`, `acquire lock orders succeeded` */
const verbFirst = (tokens: Tokens, first: number): Phrase | undefined => {
  const verb = wordAt(tokens, first);
  if ((!VERBS.has(verb) && !BASE_VERBS.has(verb)) || tokens[first]?.endsClause) return undefined;
  const next = skipWords(tokens, first + 1, QUALIFIERS);
  // A word between the verb and the noun says what kind of lock it is: `released shipping lock`.
  const hasKind =
    !isNoun(tokens, next) &&
    !WEAK_VERBS.has(verb) &&
    isName(tokens, next) &&
    !tokens[next]?.endsClause;
  const noun = hasKind ? skipWords(tokens, next + 1, QUALIFIERS) : next;
  if (!isNoun(tokens, noun)) return undefined;
  const [name] = nameAfter(tokens, noun);
  const last = endOf(tokens, name, noun);
  // A base form such as `acquire` counts only if a word such as `succeeded` follows.
  const change =
    changeOf(verb, wordAt(tokens, noun)) ??
    (SUCCESS.has(wordAt(tokens, last + 1)) ? BASE_VERBS.get(verb) : undefined);
  if (!change) return undefined;
  // `acquired shared lock` and `acquired no lock` do not make the worker the only holder.
  if (hasKind && [OTHER_LOCKS, DENIALS].some((words) => words.has(wordAt(tokens, next)))) {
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
  const verb = skipWords(tokens, endOf(tokens, names[0], first) + 1, AUXILIARIES);
  const change = changeOf(wordAt(tokens, verb), wordAt(tokens, first));
  // Neither `lock is locked` nor `lock took 3 ms` says that this worker got the lock.
  if (
    !change ||
    wordAt(tokens, verb) === 'took' ||
    (wordAt(tokens, verb) === 'locked' && wordAt(tokens, verb - 1) === 'is')
  ) {
    return undefined;
  }
  // A bare number right after the verb is not taken for a name, since it may as well be a thread or
  // a fencing token.
  const after = nameAfter(tokens, verb).filter(
    (at) => at > verb + 1 || !/^\d+$/.test(wordAt(tokens, at)),
  );
  return { change, first, last: endOf(tokens, after[0], verb), names: [...names, ...after] };
};

const LOCKING_VERBS = wordSet('locked unlocked unlocking');
/** Before `locked`, these words show that it describes a state, or something other than a lock. */
const NO_EVENT_BEFORE_LOCKED = wordSet("is are was still currently it's account user");
const NAMED_AS_LOCK = /(?:^|[^a-z])(?:lock|mutex|lease)s?(?:[^a-z]|$)/i;

/**
 * A verb and a name, without a noun. `Locked 'orders'` and `acquired lock:orders` are explicit.
 * `acquired orders` is vague.
 */
const verbAlone = (tokens: Tokens, first: number): Phrase | undefined => {
  const verb = wordAt(tokens, first);
  const change = VERBS.get(verb);
  const [name] = change && change !== 'inside' ? nameAfter(tokens, first) : [];
  if (!change || name === undefined) return undefined;
  const isExplicit = LOCKING_VERBS.has(verb)
    ? !NO_EVENT_BEFORE_LOCKED.has(wordAt(tokens, first - 1))
    : !WEAK_VERBS.has(verb) && NAMED_AS_LOCK.test(tokens[name]?.text ?? '');
  return { change, first, last: name, names: [name], ...(!isExplicit && { isVague: true }) };
};

const FAILURES = wordSet("not cannot can't couldn't failed failure unable error");
const RELEASES = wordSet('release releasing free unlock unlocking');

/**
 * `could not release lock orders`. The worker has finished its work, so its hold ends even though
 * the release failed.
 */
const failedRelease = (tokens: Tokens, first: number): Phrase | undefined => {
  if (!FAILURES.has(wordAt(tokens, first))) return undefined;
  const verb = first + (['to', 'while'].includes(wordAt(tokens, first + 1)) ? 2 : 1);
  // Neither of these is a failure: `Not releasing` is a decision, and the `ERROR` of
  // `ERROR Releasing` is a log level.
  const isOtherUse =
    wordAt(tokens, verb).endsWith('ing') &&
    (wordAt(tokens, first) === 'not' || tokens[first]?.text === 'ERROR');
  if (!RELEASES.has(wordAt(tokens, verb)) || isOtherUse) return undefined;
  const noun = skipWords(tokens, verb + 1, QUALIFIERS);
  if (!isNoun(tokens, noun) && !wordAt(tokens, verb).startsWith('unlock')) return undefined;
  const before = isNoun(tokens, noun) ? noun : verb;
  const names = nameAfter(tokens, before);
  return { change: 'exit', first, last: names[0] ?? before, names, isIfHeld: true };
};

/** `became the leader`, `stopped leading` */
const leadership = (tokens: Tokens, first: number): Phrase | undefined => {
  const [words, change] =
    LEADING.find(([phraseWords]) =>
      phraseWords.every((word, at) => wordAt(tokens, first + at) === word),
    ) ?? [];
  if (!words || !change) return undefined;
  return { change, first, last: first + words.length - 1, names: [], isLeading: true };
};

/**
 * The forms of a statement, in the order in which they are tried. Each returns undefined if it does
 * not begin at the given token.
 */
const FORMS = [failedRelease, nounFirst, verbFirst, verbAlone, leadership];
const CONJUNCTIONS = wordSet('and then but so');
const NEGATIVE_ANSWERS = wordSet('false failed no 0');

/** The `May` of a date is no verb. */
const isMonth = (tokens: Tokens, at: number): boolean =>
  wordAt(tokens, at) === 'may' && /^\d/.test(wordAt(tokens, at + 1));

/**
 * Whether a word such as `not` or `waiting` stands before the token `first`, in the same clause.
 */
const hasDenialBefore = (tokens: Tokens, first: number): boolean => {
  for (let at = first - 1; at >= 0; at -= 1) {
    if (tokens[at]?.endsClause || CONJUNCTIONS.has(wordAt(tokens, at))) return false;
    if (DENIALS.has(wordAt(tokens, at)) && !isMonth(tokens, at)) return true;
  }
  return false;
};

/** Whether the words around a phrase may negate it, or show that it is about something else. */
const isNegated = (
  tokens: Tokens,
  { change, first, last, names, isIfHeld }: Phrase,
  message: string,
): boolean => {
  // `read lock acquired`
  if (OTHER_LOCKS.has(wordAt(tokens, first - 1))) return true;
  // `isIfHeld` marks a failed release, such as `could not release lock`, which ends the hold
  // despite its `not`.
  if (isIfHeld) return false;
  if (hasDenialBefore(tokens, first)) return true;
  // `acquired lock failed`, `got lock request`
  const hasFalseName = names.some((at) =>
    [REVERSALS, OTHER_THINGS, DENIALS].some((words) => words.has(wordAt(tokens, at))),
  );
  if (hasFalseName) return true;
  // `lock acquired = false`
  const answer = wordAt(tokens, last + (['=', ':'].includes(wordAt(tokens, last + 1)) ? 2 : 1));
  // `got lock timeout`
  const isOtherThing =
    names.length === 0 &&
    OTHER_THINGS.has(wordAt(tokens, last + 1)) &&
    WEAK_VERBS.has(wordAt(tokens, first));
  const isQuestion = message.charAt((tokens[last]?.to ?? 0) - 1) === '?';
  if (isOtherThing || NEGATIVE_ANSWERS.has(answer) || isQuestion) return true;
  // A later word such as `failed` undoes an acquire, but the work is over even if its release
  // fails.
  return change !== 'exit' && tokens.some((_, at) => at > last && isReversal(tokens, at));
};

/**
 * Whether this token says that an acquire failed. `in 0/3 instances` does, but `after waiting 2 s`
 * and `error=null` do not.
 */
const isReversal = (tokens: Tokens, at: number): boolean =>
  wordAt(tokens, at).startsWith('0/') ||
  (REVERSALS.has(wordAt(tokens, at)) &&
    wordAt(tokens, at + 1) !== '=' &&
    wordAt(tokens, at - 1) !== '=' &&
    wordAt(tokens, at - 1) !== 'after' &&
    wordAt(tokens, at - 2) !== 'after');

/** The memory address of an object, as Python's filelock writes it. */
const ADDRESS = /^(?:\d{9,}|0x[\da-f]+)$/i;
const MOST_WORDS_AFTER_NAME = 4;

/**
 * The words after a statement that may continue the lock's name, such as `4711` in
 * `lock for order 4711`.
 */
const wordsAfter = (tokens: Tokens, last: number): string[] => {
  const words: string[] = [];
  if (tokens[last]?.endsSentence) return words;
  for (
    let at = last + 1;
    words.length < MOST_WORDS_AFTER_NAME &&
    (isName(tokens, at) || ['(', ':'].includes(wordAt(tokens, at)));
    at += 1
  ) {
    if (isName(tokens, at)) words.push(tokens[at]?.text.replace(/^#/, '') ?? '');
  }
  return words;
};

const statementOf = (tokens: Tokens, { first, last, names, ...rest }: Phrase): Statement => {
  const texts = names.map((at) => tokens[at]?.text ?? '');
  // In `Lock 0x7f3a acquired on orders.lock`, the first of two names may only be an address.
  const [key, otherKey] = texts.length > 1 && ADDRESS.test(texts[0] ?? '') ? texts.slice(1) : texts;
  const restOfName = key !== undefined && otherKey === undefined ? wordsAfter(tokens, last) : [];
  return {
    ...rest,
    from: tokens[first]?.from ?? 0,
    to: tokens[last]?.to ?? 0,
    ...(key !== undefined && { key }),
    ...(otherKey !== undefined && { otherKey }),
    ...(restOfName.length > 0 && { wholeKey: [key, ...restOfName].join(' ') }),
  };
};

/** The words with which one of the forms can begin. */
const FIRST_WORDS = new Set([
  ...NOUNS,
  ...VERBS.keys(),
  ...BASE_VERBS.keys(),
  ...FAILURES,
  ...LEADING.map(([[word]]) => word),
]);

/** The first explicit phrase that begins at this token, or else the first vague one. */
const phraseAt = (tokens: Tokens, at: number): Phrase | undefined => {
  let vague: Phrase | undefined;
  for (const form of FORMS) {
    const phrase = form(tokens, at);
    if (phrase && !phrase.isVague) return phrase;
    vague ??= phrase;
  }
  return vague;
};

/**
 * The first explicit phrase decides. A vague one, which has no word for a lock, is the last resort.
 */
const readStatement = (message: string): Statement | undefined => {
  const tokens = tokensOf(message);
  let vague: Phrase | undefined;
  for (let at = 0; at < tokens.length; at += 1) {
    const phrase = FIRST_WORDS.has(wordAt(tokens, at)) ? phraseAt(tokens, at) : undefined;
    if (phrase && !phrase.isVague) return unlessNegated(tokens, phrase, message);
    vague ??= phrase;
  }
  return statementInQuotes(tokens) ?? (vague && unlessNegated(tokens, vague, message));
};

const unlessNegated = (tokens: Tokens, phrase: Phrase, message: string): Statement | undefined =>
  isNegated(tokens, phrase, message) ? undefined : statementOf(tokens, phrase);

/** Some loggers put the whole message in quotes or brackets. */
const statementInQuotes = (tokens: Tokens): Statement | undefined => {
  for (const { isQuoted, text, from } of tokens) {
    const inner = isQuoted && text.includes(' ') ? readStatement(text) : undefined;
    if (inner && !inner.isVague) {
      // The offsets of `inner` count from after the opening quote.
      return { ...inner, from: from + 1 + inner.from, to: from + 1 + inner.to };
    }
  }
  return undefined;
};

let lastResult: { readonly message: string; readonly statement: Statement | undefined } | undefined;

/**
 * What a message says plainly about a lock, or undefined if nothing. The last result is cached,
 * since each message is looked at twice in a row: as a sentence, and as the value of its field.
 */
export const plainStatementIn = (message: string): Statement | undefined => {
  if (lastResult?.message !== message) lastResult = { message, statement: readStatement(message) };
  return lastResult.statement;
};
