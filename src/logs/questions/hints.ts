/**
 * Words that suggest what a message means. They order the list and fill in a proposed command. They
 * never decide a verdict.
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
/** The role of the worker that has the lock, and of the others. */
const HOLDER = wordSet('leader leading master primary active');
const OTHER = wordSet('follower standby backup secondary passive slave replica');
const NOT_DONE = wordSet(`
  not no cannot could couldn unable failed failure error trying try attempting attempt waiting wait acquiring skipping skipped skip already
  timeout timed retrying retry false`);
/** Nothing has happened, or it has happened to another worker. */
const UNDONE = new Set([
  ...NOT_DONE,
  ...wordSet('another other new current will election candidate'),
]);
const LOCKS = wordSet(
  'lock locks locked unlocked mutex lease semaphore critical leader leading leadership master primary active elected election follower',
);
const WORK = wordSet(
  'job jobs task tasks work cron scheduled run migration batch message processing',
);
/** Every copy of a program starts these at the same time. */
const SERVICES = wordSet(
  'server application app service listening connection shutdown request scheduler controller manager consumer pool http',
);

/** Many users of Redisson and Curator log in Chinese. */
const CHINESE: readonly (readonly [RegExp, string])[] = [
  [/失败|尝试|等待|没有|未/g, ' not '],
  [/释放|解(?=锁)|结束|完成|完毕/g, ' finished '],
  [/获取|获得|拿到|得到|抢到|加(?=锁)|开始/g, ' started '],
  [/锁/g, ' lock '],
];

const wordsIn = (text: string): string[] =>
  latinWordsIn(CHINESE.reduce((all, [words, english]) => all.replaceAll(words, english), text));

const ALL = new Set([
  ...ENTER,
  ...EXIT,
  ...HOLDS,
  ...HOLDER,
  ...OTHER,
  ...UNDONE,
  'lock',
  'acquire',
  'true',
]);

export const isHint = (word: string): boolean =>
  wordsIn(word).length > 0 && wordsIn(word).every((one) => ALL.has(one));

export interface Hints {
  readonly meaning?: 'enter' | 'exit' | 'holds';
  readonly topic?: 'lock' | 'work' | 'service';
  readonly words: readonly string[];
}

export const isNotDone = ({ words }: Hints): boolean => words.some((word) => NOT_DONE.has(word));

const meaningOf = (words: readonly string[]): Hints['meaning'] => {
  const has = (set: ReadonlySet<string>): boolean => words.some((word) => set.has(word));
  const [from = '', to = ''] = ['from', 'to'].map((word) =>
    words.includes(word) ? words[words.indexOf(word) + 1] : undefined,
  );
  if (words.includes('longer') || (HOLDER.has(from) && OTHER.has(to))) return 'exit';
  if (HOLDER.has(to) && (OTHER.has(from) || from === 'candidate')) return 'enter';
  if (has(UNDONE)) return undefined;
  const first = words.find((word) => ENTER.has(word) || EXIT.has(word) || HOLDS.has(word)) ?? '';
  if (
    EXIT.has(first) ||
    (has(OTHER) &&
      !has(HOLDER) &&
      !has(WORK) &&
      words.some((word) => /^(?:bec[ao]m|enter|now|switch|transit)/.test(word)))
  ) {
    return 'exit';
  }
  if (has(OTHER) && has(HOLDER)) return undefined;
  if (HOLDS.has(first)) return has(LOCKS) ? 'holds' : undefined;
  if (
    ENTER.has(first) ||
    (has(HOLDER) && words.some((word) => /^(?:now|switch|transit)/.test(word)))
  ) {
    return 'enter';
  }
  if (
    words.includes('lock') &&
    words.some((word) => /^(?:has|have|success(?:ful(?:ly)?)?)$/.test(word))
  ) {
    return 'enter';
  }
  return has(HOLDER) && words.includes('am') ? 'holds' : undefined;
};

export const hintsIn = (text: string): Hints => {
  // A remark in brackets, such as `(attempt 2)`, does not change what happened.
  const words = wordsIn(text.replace(/(?<=\w \w+) \(.*/, ''));
  const has = (set: ReadonlySet<string>): boolean => words.some((word) => set.has(word));
  const meaning = meaningOf(words);
  const topic =
    has(LOCKS) || (has(OTHER) && meaning === 'exit')
      ? 'lock'
      : has(WORK)
        ? 'work'
        : has(SERVICES)
          ? 'service'
          : undefined;
  return { words, ...(meaning && { meaning }), ...(topic && { topic }) };
};
