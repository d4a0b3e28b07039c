/** Says where the time of `--for` went, and how much the test needs at its measured pace. */

import { duration, list } from '../../model/phrases.ts';
import type { TestFacts, TimeNeeded, TimeSpent } from '../../model/stored/test-facts.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { PHASES, type Phase } from '../../model/test-facts.ts';
import type { Millis } from '../../model/time.ts';

const MINUTE: Millis = 60_000;
/**
 * The default of `--for`. While some faults are not planned, the estimate is only a lower bound, so
 * the advice never goes below this.
 */
const DEFAULT_LIMIT_MINUTES = 10;
/** The next test may be a little slower, and a limit that is too long costs nothing. */
const MARGIN = 1.2;

const PHASE_WORDS: Readonly<Record<Phase, string>> = {
  firstRun: 'the first run',
  start: 'start and setup',
  learning: 'learning the requests',
  lostWrites: 'the trials of lost writes',
  races: 'races',
  faults: 'faults',
};

/** As the user would write it after `--for`. */
const timeLimitInWords = (limit: Millis): string =>
  limit % MINUTE === 0 ? `${limit / MINUTE}m` : `${limit / 1_000}s`;

const lengthInWords = (time: Millis): string =>
  time < 3 * MINUTE ? duration(time) : `${Math.round(time / MINUTE)} min`;

const timeSpentInWords = (timeSpent: TimeSpent): string => {
  const phases = PHASES.flatMap((phase) => {
    const time = timeSpent[phase];
    return time === undefined ? [] : `${PHASE_WORDS[phase]} (${lengthInWords(time)})`;
  });
  return `It went to ${list(phases)}.`;
};

const adviceOnTime = (timeNeeded: TimeNeeded | undefined): string => {
  if (!timeNeeded) return 'To finish the test, run it again with a longer --for.';
  const time = lengthInWords(timeNeeded.millis);
  const minutes = Math.ceil((MARGIN * timeNeeded.millis) / MINUTE);
  return timeNeeded.isAtLeast
    ? `At this pace the test needs at least ${time}, since it has not planned all faults yet. Run it again with --for ${Math.max(DEFAULT_LIMIT_MINUTES, minutes)}m or more.`
    : `At this pace the test needs about ${time}. To finish it, run it again with --for ${minutes}m.`;
};

export const outOfTimeInWords = (
  { timeLimit, timeSpent, timeNeeded, seenAtEnd = [] }: TestFacts,
  { hasLock }: SubjectWords,
) => {
  // Only the trials with a fault wait for the end of a lease, so a shorter lease would not have
  // sped up the races.
  const hasEndedInRaces = timeSpent?.races !== undefined && timeSpent.faults === undefined;
  return {
    title: `The time ran out${timeLimit === undefined ? '' : ` (--for ${timeLimitInWords(timeLimit)})`}`,
    advice: adviceOnTime(timeNeeded),
    details: [
      ...seenAtEnd,
      ...(timeSpent ? [timeSpentInWords(timeSpent)] : []),
      ...(hasLock && !hasEndedInRaces
        ? ['A shorter lease also saves time, since the test often waits for its end.']
        : []),
    ],
  };
};
