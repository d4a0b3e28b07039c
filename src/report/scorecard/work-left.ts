/**
 * Says why `redlock-chaos test` did not finish, what it has not tried because of that, and what the
 * user can do. Work that is left keeps the test from passing.
 */

import { CALLS_IN_TURN } from '../../model/data.ts';
import { plural } from '../../model/phrases.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { ALL_SCENARIOS, type TestFacts } from '../../model/test-facts.ts';
import type { Millis } from '../../model/time.ts';
import type { Answer } from './answers.ts';
import { dataTrialsLeft } from './data-answers.ts';
import { situationsInWords } from './test-gaps.ts';

const MINUTE: Millis = 60_000;
/** The least `--for` that is worth suggesting, which is also its default. */
const USUAL_MINUTES = 10;
/** Later parts of a test are planned only when earlier ones are done, so no estimate is better. */
const MORE_TIME_FACTOR = 3;

/** As the user would write it after `--for`. */
const timeLimitInWords = (limit: Millis): string =>
  limit % MINUTE === 0 ? `${limit / MINUTE}m` : `${limit / 1_000}s`;

const moreTimeInWords = ({ timeLimit }: TestFacts): string => {
  if (timeLimit === undefined) return 'a longer --for';
  return `--for ${Math.max(USUAL_MINUTES, Math.ceil((MORE_TIME_FACTOR * timeLimit) / MINUTE))}m`;
};

const scenariosLeft = ({ unfinished, endedBy, isRacesOnly }: TestFacts): string[] => {
  // This placeholder means that the test ended before it had chosen its scenarios.
  if (unfinished.includes(ALL_SCENARIOS)) return [isRacesOnly ? 'all races' : 'all faults'];
  const count = unfinished.filter((name) => name !== endedBy).length;
  return count > 0 ? [plural(count, 'scenario')] : [];
};

/** The trials that inject a fault at each query. If it knows no queries, none has begun. */
const queriesLeft = ({ sweep }: TestFacts): string[] => {
  const { requests, trials, tried, skipped } = sweep;
  if (skipped !== undefined) return [];
  if (requests === 0) return ['the trials that each delay or fail one query'];
  if (tried >= trials) return [];
  const share = tried === 0 ? 'all' : `${trials - tried} of the`;
  return [`${share} ${trials} trials that each delay or fail one query`];
};

export interface WorkLeft {
  /** Why the test did not finish, and what to do about that. */
  readonly reason: string;
  /** What has no result because of that, such as `what happens if the holder dies`. */
  readonly unfinished: readonly string[];
}

const outOfTimeInWords = (facts: TestFacts, { hasLock }: SubjectWords): string => {
  const { timeLimit } = facts;
  return [
    `The time ran out${timeLimit === undefined ? '' : ` (--for ${timeLimitInWords(timeLimit)})`}.`,
    `To finish the test, run it again with ${moreTimeInWords(facts)}.`,
    ...(hasLock
      ? ['A shorter lease also saves time, since the test often waits for its end.']
      : []),
  ].join(' ');
};

/**
 * Undefined if no work is left.
 * @param cutOff the situations that have no result because the test ended early
 */
export const workLeftOf = (
  facts: TestFacts,
  cutOff: readonly Answer[],
  subject: SubjectWords,
): WorkLeft | undefined => {
  const { isOutOfTime, endedBy, data, sweep, unfinished } = facts;
  const trialCount = dataTrialsLeft(data);
  const trials = trialCount > 0 ? [`${plural(trialCount, 'trial')} of the data`] : [];
  const counted = [...trials, ...scenariosLeft(facts)];
  if (counted.length + queriesLeft(facts).length === 0) return undefined;
  if (endedBy === CALLS_IN_TURN) {
    return {
      reason: 'Nothing else was tested, since the data goes wrong even with one request at a time.',
      unfinished: [],
    };
  }
  // Until the scenarios are chosen, it is not known whether the trials at each query apply.
  const left = [
    ...(cutOff.length > 0 ? cutOff.map((row) => situationsInWords([row])) : counted),
    ...(unfinished.includes(ALL_SCENARIOS) ? [] : queriesLeft(facts)),
  ];
  if (endedBy !== undefined) {
    return {
      reason: `Your ${subject.judged} fails even without a fault, so the test ended early. Fix that first.`,
      unfinished: left,
    };
  }
  if (isOutOfTime) return { reason: outOfTimeInWords(facts, subject), unfinished: left };
  const doubt = (trials.length > 0 ? data?.doubt : sweep.doubt) ?? '';
  return { reason: `A part of the test got no result. ${doubt}`.trim(), unfinished: left };
};
