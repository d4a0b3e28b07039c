/**
 * Reads the value of a log field such as `event` or `msg`, which is the name of an event or a short
 * message, and says what change it states. `lock.acquired` states `enter`, `RELEASE` states `exit`,
 * and `lock lost` states `inside`, which means that the worker is still at work.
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
const NO_CHANGE_WORDS = new Set([
  ...DENIALS, // not, cannot, waiting
  ...REVERSALS, // failed, denied, busy
  ...OTHER_LOCKS, // shared, stale
  ...OTHER_THINGS, // request, status
  ...wordSet(
    'fails unable wait try trying tried attempt attempting timed acquiring start started requested skip retry pending contended',
  ),
]);

/** A value with more words or characters is a sentence, and not the name of an event. */
const MOST_WORDS = 4;
const LONGEST_EVENT_NAME = 60;
/** A message that is longer is read only this far. */
export const LONGEST_MESSAGE = 8_192;

/**
 * The change that the name of an event states, as `lock.acquired`, `ACQUIRE` and `got ticket` all
 * do. Undefined if it states none.
 */
export const changeInField = (value: string): LoggedChange | undefined => {
  const words = value.length > LONGEST_EVENT_NAME ? [] : wordsIn(value);
  // `0/` is part of a failure such as `acquired 0/3`.
  if (
    words.length > MOST_WORDS ||
    words.some((word) => NO_CHANGE_WORDS.has(word)) ||
    value.includes('0/')
  ) {
    return undefined;
  }
  const changes = words.map((word) => VERBS.get(word) ?? BASE_VERBS.get(word));
  if (changes.includes('exit')) return 'exit';
  // A leader that has lost its leadership stops. A worker that has lost a lock may work on.
  if (words.includes('lost')) return words.includes('leadership') ? 'exit' : 'inside';
  const isJustLock = words.join() === 'lock';
  return changes.includes('enter') || isJustLock ? 'enter' : undefined;
};

/** The change that a sentence such as `acquired lock orders` states beyond doubt. */
const explicitChangeIn = (value: string): LoggedChange | undefined => {
  const statement =
    value.length > LONGEST_MESSAGE
      ? plainStatementIn(value.slice(0, LONGEST_MESSAGE))
      : plainStatementIn(value);
  // `isIfHeld` marks a failed release, which a worker that never had the lock may log too.
  return statement?.isVague || statement?.isIfHeld ? undefined : statement?.change;
};

/** The change that a value states, whether it is a whole sentence or the name of an event. */
export const changeInMessage = (value: string): LoggedChange | undefined =>
  explicitChangeIn(value) ?? changeInField(value);

/**
 * Whether a value with a verb may be about anything: `got ticket`, `connection released`. A verb
 * alone is not vague.
 */
export const isVague = (value: string): boolean => {
  // Words such as `successfully` and `the` do not say what the value is about.
  const words = wordsIn(value.slice(0, LONGEST_MESSAGE)).filter(
    (word) => !SUCCESS.has(word) && !QUALIFIERS.has(word),
  );
  // A name without spaces that has a word for a lock, such as `lock.acquired` or `mutex_released`.
  const isLockEventName =
    !value.trim().includes(' ') && words.some((word) => NOUNS.has(word) || word === 'resource');
  return words.length > 1 && !isLockEventName && explicitChangeIn(value) === undefined;
};

/**
 * Whether a text counts things. `got 5 rows` and `3 rows left` are no lock events, even beside the
 * name of a lock.
 */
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
