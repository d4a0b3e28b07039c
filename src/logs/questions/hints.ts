/**
 * Guesses from its words what an unrecognised log message means: whether work or a lock begins
 * (`enter`), ends (`exit`) or continues (`holds`), and what it is about. For example,
 * `Job import started` suggests `enter`, with the topic `work`.
 *
 * These hints order the list of messages that the user is shown, and fill in a proposed command.
 * They never decide a verdict.
 */
import { wordsIn as latinWordsIn, wordSet } from '../wording/tokens.ts';

const ENTER = wordSet(`
  acquired obtained got took taken granted gained locked claimed won elected became become becoming promoted assuming entering entered enter
  started start starting begin begins began beginning running processing executing performing firing fired picked launching sending triggered received
  execute launched enqueuing`);
const EXIT = wordSet(`
  released releasing release unlocked unlocking unlock freed finished finish finishing done completed complete processed executed performed
  succeeded end ends ended ending stopped stopping stop lost losing demoted demoting resigned resigning revoked stepping stepped exiting exited
  exit gave leaving left longer relinquished relinquishing`);
const HOLDS = wordSet('still renewed renewing extended refreshed heartbeat holding holds remains');
const HOLDER_ROLES = wordSet('leader leading master primary active');
const NON_HOLDER_ROLES = wordSet('follower standby backup secondary passive slave replica');
/** Words which say that the action failed, was skipped or is only being tried. */
const NOT_DONE = wordSet(`
  not no cannot could couldn unable failed failure error trying try attempting attempt waiting wait acquiring skipping skipped skip already
  timeout timed retrying retry false`);
/** Words that suggest that nothing has happened, or that it has happened to another worker. */
const NO_CHANGE = new Set([
  ...NOT_DONE,
  ...wordSet('another other new current will election candidate'),
]);
const LOCKS = wordSet(
  'lock locks locked unlocked mutex lease semaphore critical leader leading leadership master primary active elected election follower',
);
const WORK = wordSet(
  'job jobs task tasks work cron scheduled run migration batch message processing',
);
/**
 * Things that every instance of a program starts at the same time, so that their overlap means
 * nothing.
 */
const SERVICES = wordSet(
  'server application app service listening connection shutdown request scheduler controller manager consumer pool http',
);

/**
 * Chinese words, with an English word of the same hint. Many users of Redisson and Curator log in
 * Chinese.
 */
const CHINESE: readonly (readonly [RegExp, string])[] = [
  [/失败|尝试|等待|没有|未/g, ' not '],
  [/释放|解(?=锁)|结束|完成|完毕/g, ' finished '],
  [/获取|获得|拿到|得到|抢到|加(?=锁)|开始/g, ' started '],
  [/锁/g, ' lock '],
];

/** The words of a text in lower case, with Chinese ones translated. */
const wordsIn = (text: string): string[] =>
  latinWordsIn(CHINESE.reduce((all, [words, english]) => all.replaceAll(words, english), text));

const HINT_WORDS = new Set([
  ...ENTER,
  ...EXIT,
  ...HOLDS,
  ...HOLDER_ROLES,
  ...NON_HOLDER_ROLES,
  ...NO_CHANGE,
  'lock',
  'acquire',
  'true',
]);

/**
 * Whether a word says something about what happened, and so is not a variable part of its message.
 */
export const isHint = (word: string): boolean =>
  wordsIn(word).length > 0 && wordsIn(word).every((part) => HINT_WORDS.has(part));

export interface Hints {
  readonly meaning?: 'enter' | 'exit' | 'holds';
  readonly topic?: 'lock' | 'work' | 'service';
  readonly words: readonly string[];
}

export const isNotDone = ({ words }: Hints): boolean => words.some((word) => NOT_DONE.has(word));

const hasAny = (words: readonly string[], set: ReadonlySet<string>): boolean =>
  words.some((word) => set.has(word));

const hasMatch = (words: readonly string[], pattern: RegExp): boolean =>
  words.some((word) => pattern.test(word));

/** The meaning of `no longer …`, and of a change of state such as `from follower to leader`. */
const transitionIn = (words: readonly string[]): Hints['meaning'] => {
  const [from = '', to = ''] = ['from', 'to'].map((word) =>
    words.includes(word) ? words[words.indexOf(word) + 1] : undefined,
  );
  if (words.includes('longer') || (HOLDER_ROLES.has(from) && NON_HOLDER_ROLES.has(to)))
    return 'exit';
  return HOLDER_ROLES.has(to) && (NON_HOLDER_ROLES.has(from) || from === 'candidate')
    ? 'enter'
    : undefined;
};

/** `became follower`, `entering standby` */
const becomesNonHolder = (words: readonly string[]): boolean =>
  hasAny(words, NON_HOLDER_ROLES) &&
  !hasAny(words, HOLDER_ROLES) &&
  !hasAny(words, WORK) &&
  hasMatch(words, /^(?:bec[ao]m|enter|now|switch|transit)/);

/** `now master`, `have the lock` */
const becomesHolder = (words: readonly string[]): boolean =>
  (hasAny(words, HOLDER_ROLES) && hasMatch(words, /^(?:now|switch|transit)/)) ||
  (words.includes('lock') && hasMatch(words, /^(?:has|have|success(?:ful(?:ly)?)?)$/));

/**
 * The first rule that applies decides. A change of state comes first, since `no longer` and
 * `from candidate` have words of `NO_CHANGE`.
 */
const meaningOf = (words: readonly string[]): Hints['meaning'] => {
  const transition = transitionIn(words);
  if (transition) return transition;
  if (hasAny(words, NO_CHANGE)) return undefined;
  const verb = words.find((word) => ENTER.has(word) || EXIT.has(word) || HOLDS.has(word)) ?? '';
  if (EXIT.has(verb) || becomesNonHolder(words)) return 'exit';
  // If a message has words for both states, it is unclear which one this worker is in.
  if (hasAny(words, NON_HOLDER_ROLES) && hasAny(words, HOLDER_ROLES)) return undefined;
  if (HOLDS.has(verb)) return hasAny(words, LOCKS) ? 'holds' : undefined;
  if (ENTER.has(verb) || becomesHolder(words)) return 'enter';
  // `I am the leader`
  return hasAny(words, HOLDER_ROLES) && words.includes('am') ? 'holds' : undefined;
};

const topicOf = (words: readonly string[], meaning: Hints['meaning']): Hints['topic'] => {
  if (hasAny(words, LOCKS) || (hasAny(words, NON_HOLDER_ROLES) && meaning === 'exit'))
    return 'lock';
  if (hasAny(words, WORK)) return 'work';
  return hasAny(words, SERVICES) ? 'service' : undefined;
};

export const hintsIn = (text: string): Hints => {
  // A remark in brackets is cut off, since `(attempt 2)` would suggest that nothing has happened.
  const words = wordsIn(text.replace(/(?<=\w \w+) \(.*/, ''));
  const meaning = meaningOf(words);
  const topic = topicOf(words, meaning);
  return { words, ...(meaning && { meaning }), ...(topic && { topic }) };
};
