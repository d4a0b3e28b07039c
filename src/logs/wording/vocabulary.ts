/**
 * The English words by which a log message is recognised as plain wording: a sentence such as
 * `acquired lock orders`, which needs no options from the user.
 *
 * Do not add the phrases of a product here: they belong in `sources/known-sources.ts`. A message
 * that is neither plain nor known is shown to the user, who can then say what it means.
 */
import type { LoggedChange } from './statement.ts';
import { wordSet } from './tokens.ts';

/** Words for a lock. `section` counts only after `critical`. */
export const NOUNS = wordSet(
  'lock locks redlock filelock mutex lease semaphore leadership section',
);

const verbs = (change: LoggedChange, words: string): [string, LoggedChange][] =>
  [...wordSet(words)].map((word) => [word, change]);

export const VERBS: ReadonlyMap<string, LoggedChange> = new Map([
  ...verbs(
    'enter',
    'acquired reacquired obtained granted gained regained secured locked entered got took',
  ),
  ...verbs(
    'exit',
    'released releasing unlocked unlocking relinquished freed exited left dropped returned',
  ),
  ...verbs('inside', 'lost renewed extended refreshed'),
]);

/** Everyday verbs. They count only right beside a word for a lock. */
export const WEAK_VERBS = wordSet('got took left dropped returned entered exited lost');

/**
 * Verbs such as `acquire`, which do not say that the change has happened. They count only as the
 * name of an event, or before a word such as `succeeded`.
 */
export const BASE_VERBS: ReadonlyMap<string, LoggedChange> = new Map([
  ...verbs('enter', 'acquire obtain enter grant taken'),
  ...verbs('exit', 'release unlock exit leave free'),
]);

export const SUCCESS = wordSet('successfully successful success succeeded ok true done again');
/** Words that may stand between a lock and its verb: `lock orders has been released`. */
export const AUXILIARIES = wordSet('is was has been successfully now : - ,');
/** Words that may stand between a verb and its noun: `acquired the distributed lock`. */
export const QUALIFIERS = wordSet(
  'the a an its my our write exclusive distributed redis global advisory named critical',
);
/** Words that may stand between a noun and the name of the lock: `lock for resource orders`. */
export const CONNECTORS = wordSet(
  'the a an for on of named called name key id resource distributed redis = :',
);

/**
 * Words that are never the name of a lock. They follow a lock that has no name, or end its name.
 */
export const NO_NAMES = wordSet(`
  in after by at within with from to and or as is was has will successfully again but because since until now ok for on of took token fencing
  ttl timeout expires pid thread session holder owner value attempt try lock locks mutex lease`);

/**
 * Before a verb in the same clause, these words mean that nothing has changed, or not for this
 * worker.
 */
export const DENIALS = wordSet(`
  not no never false cannot can can't could couldn't didn't isn't wasn't hasn't be being until if when whether unless before already waiting
  will would should may might another other someone somebody`);

/**
 * After an acquire, or in the place of a name, these words suggest that the line means the
 * opposite.
 */
export const REVERSALS = wordSet(`
  not false fail failed failure error exception null nil none undefined another other someone somebody elsewhere retrying skipped skipping
  waiting giving denied refused rejected busy`);

/**
 * In the place of a name, these words show that the line is about something else, as in
 * `got lock request`.
 */
export const OTHER_THINGS = wordSet(
  'no timeout request response reply status state info event result conflict contention notification',
);

/**
 * Kinds of lock that are not judged: any number of readers may be inside at once, and a stale lock
 * is another worker's.
 */
export const OTHER_LOCKS = wordSet('read shared reader stale expired orphaned');

/** Phrases about leadership, which name no lock. */
export const LEADING: readonly (readonly [words: readonly string[], change: LoggedChange])[] = [
  [['started', 'leading'], 'enter'],
  [['became', 'leader'], 'enter'],
  [['became', 'the', 'leader'], 'enter'],
  [['stopped', 'leading'], 'exit'],
  [['no', 'longer', 'leader'], 'exit'],
  [['no', 'longer', 'the', 'leader'], 'exit'],
  [['leader', 'election', 'lost'], 'exit'],
];

/** A cheap first test: a line that does not match has no plain wording. */
export const MAY_BE_PLAIN =
  /acqui|obtain|releas|lock|enter|exit|grant|left|leave|inside|\bgot\b|\btook\b|taken|free|lead|secured|gained|relinq|dropped|returned|lost|lease|mutex/i;

/**
 * A stricter first test, which also skips most vague lines such as `got request`. It needs a word
 * for a lock, or a verb alone in a field.
 */
export const MAY_BE_EXPLICIT =
  /lock|mutex|(?<!re)lease|semaphore|critical|lead(?:ing|er)|["=](?:acquire|release|enter|exit)e?d?\b/i;
