/**
 * Reads fields such as `event` or `msg`, whose value is the name of an event or a short message.
 */
import { plainStatementIn } from './plain-wording.ts';
import type { LoggedChange } from './statement.ts';
import { wordSet, wordsIn } from './tokens.ts';
import {
  BASE_VERBS,
  DENIALS,
  NOUNS,
  OTHER_LOCKS,
  OTHER_THINGS,
  QUALIFIERS,
  REVERSALS,
  SUCCESS,
  VERBS,
} from './vocabulary.ts';

/** With one of these in the name of an event, nothing has changed yet, or never will. */
const UNDONE = new Set([
  ...DENIALS,
  ...REVERSALS,
  ...OTHER_LOCKS,
  ...OTHER_THINGS,
  ...wordSet(
    'fails unable wait try trying tried attempt attempting timed acquiring start started requested skip retry pending contended',
  ),
]);

/** Longer values are sentences. */
const MOST_WORDS = 4;
const LONGEST = 60;
/** A message that is longer is read only this far. */
export const LONGEST_MESSAGE = 8_192;

/** `lock.acquired`, `ACQUIRE` and `got request` all name a change. */
export const changeInField = (value: string): LoggedChange | undefined => {
  const words = value.length > LONGEST ? [] : wordsIn(value);
  if (words.length > MOST_WORDS || words.some((word) => UNDONE.has(word)) || value.includes('0/')) {
    return undefined;
  }
  const changes = words.map((word) => VERBS.get(word) ?? BASE_VERBS.get(word));
  if (changes.includes('exit')) return 'exit';
  if (words.includes('lost')) return words.includes('leadership') ? 'exit' : 'inside';
  return changes.includes('enter') || words.join() === 'lock' ? 'enter' : undefined;
};

const explicitIn = (value: string): LoggedChange | undefined => {
  const statement =
    value.length > LONGEST_MESSAGE
      ? plainStatementIn(value.slice(0, LONGEST_MESSAGE))
      : plainStatementIn(value);
  return statement?.isVague || statement?.isIfHeld ? undefined : statement?.change;
};

/** The same in a field that may have a whole sentence. */
export const changeInMessage = (value: string): LoggedChange | undefined =>
  explicitIn(value) ?? changeInField(value);

/**
 * Whether a value with a verb may be about anything: `got request`, `connection released`. A verb
 * alone is not vague.
 */
export const isVague = (value: string): boolean => {
  const words = wordsIn(value.slice(0, LONGEST_MESSAGE)).filter(
    (word) => !SUCCESS.has(word) && !QUALIFIERS.has(word),
  );
  const isEventName =
    !value.trim().includes(' ') && words.some((word) => NOUNS.has(word) || word === 'resource');
  return words.length > 1 && !isEventName && explicitIn(value) === undefined;
};

/** `got 5 rows` and `3 rows left` are no lock events, even beside the name of a lock. */
export const isCount = (text: string): boolean =>
  /\b(?:got|took|returned|dropped) \d+ ?[a-z]*s\b|\b\d+ [a-z]+s (?:left|returned|dropped)\b/i.test(
    text,
  );

/** Whether the words of an exit announce the release, so that `released` may follow. */
export const announcesRelease = (text: string): boolean =>
  /releasing|unlocking/i.test(text) && !/released|unlocked/i.test(text);

/** Whether a text that cannot be read may have been a lock event. */
export const mentionsLock = (text: string): boolean =>
  /acqui|releas|(?<![bc])lock|mutex|\blease|semaphore|leader/i.test(text);
