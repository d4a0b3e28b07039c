/**
 * Says why `redlock-chaos test` did not finish, what it has not tried because of that, and what the
 * user can do. Work that is left keeps the test from passing.
 */

import { CALLS_IN_TURN } from '../../model/data.ts';
import { plural } from '../../model/phrases.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { ALL_SCENARIOS, type TestFacts } from '../../model/test-facts.ts';
import type { Answer } from './answer.ts';
import { dataTrialsLeft, racesLeft } from './data-answers.ts';
import { adviceOnTime, outOfTimeInWords } from './out-of-time.ts';
import { situationsInWords, unfinishedRaces } from './test-gaps.ts';

const scenariosLeft = ({ unfinished, endedBy, isRacesOnly }: TestFacts): string[] => {
  // This placeholder means that the test ended before it had chosen its scenarios.
  if (unfinished.includes(ALL_SCENARIOS)) return [isRacesOnly ? 'all races' : 'all faults'];
  // The run whose failure has ended the test does not count as left.
  const count = unfinished.filter((name) => name !== endedBy).length;
  return count > 0 ? [plural(count, 'scenario')] : [];
};

/** If the sweep knows no queries, it has not begun. */
const sweepTrialsLeft = ({ sweep }: TestFacts): string[] => {
  const { requests: queries, trials, tried, skipped } = sweep;
  if (skipped !== undefined) return [];
  if (queries === 0) return ['the trials that each delay or fail one query'];
  if (tried >= trials) return [];
  const share = tried === 0 ? 'all' : `${trials - tried} of the`;
  return [`${share} ${trials} trials that each delay or fail one query`];
};

export interface WorkLeft {
  /** Why the test did not finish, and what to do about that. */
  readonly reason: string;
  readonly inShort?: string;
  /** What has no result because of that, such as `what happens if the holder dies`. */
  readonly unfinished: readonly string[];
}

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
  const races = unfinishedRaces(data);
  const trialCount = dataTrialsLeft(facts) - racesLeft(data);
  const trials = trialCount > 0 ? [`${plural(trialCount, 'trial')} of the data`] : [];
  const trialsAndScenarios = [...trials, ...scenariosLeft(facts)];
  if (races.length + trialsAndScenarios.length + sweepTrialsLeft(facts).length === 0)
    return undefined;
  if (endedBy === CALLS_IN_TURN) {
    return {
      reason: 'Nothing else was tested, since the data goes wrong even with one request at a time.',
      unfinished: [],
    };
  }
  // Leave out the row of the races, since `races` lists them already.
  const situations = cutOff.filter(({ question }) => question !== subject.race);
  const left = [
    ...races,
    ...(situations.length > 0
      ? situations.map((row) => situationsInWords([row]))
      : trialsAndScenarios),
    // Until the scenarios are chosen, it is not known whether the sweep applies.
    ...(unfinished.includes(ALL_SCENARIOS) ? [] : sweepTrialsLeft(facts)),
  ];
  if (endedBy !== undefined) {
    return {
      reason: `Your ${subject.judged} fails even without a fault, so the test ended early. Fix that first.`,
      unfinished: left,
    };
  }
  if (isOutOfTime) {
    const inShort = adviceOnTime(facts.timeNeeded);
    return { reason: outOfTimeInWords(facts, subject), inShort, unfinished: left };
  }
  const doubt = (dataTrialsLeft(facts) > 0 ? data?.doubt : sweep.doubt) ?? '';
  return { reason: `A part of the test got no result. ${doubt}`.trim(), unfinished: left };
};
