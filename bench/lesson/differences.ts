/** Compares the result of a cell with its true answer. */
import type { Result } from '../harness/results.ts';
import { SITUATION_IDS, type Situation, type TrueAnswer } from './cells.ts';

/** An outcome of the JSON report, such as `bug`, `survives` or `not-tested`. */
export const outcomeOf = ({ races, answers }: Result, situation: Situation): string =>
  (situation === 'race' ? races : answers?.[situation]) ?? 'not-tested';

const trueOutcomeOf = ({ broke, survived }: TrueAnswer, situation: Situation): string => {
  if (broke.includes(situation)) return 'bug';
  return survived.includes(situation) ? 'survives' : 'not-tested';
};

export const differencesOf = (result: Result, truth: TrueAnswer): string[] => {
  if (result.error !== undefined) return [`no answer: ${result.error}`];
  const comparisons = [
    ['exit code', result.exitCode, truth.exitCode],
    ...SITUATION_IDS.map((id) => [id, outcomeOf(result, id), trueOutcomeOf(truth, id)]),
  ];
  return comparisons
    .filter(([, measured, expected]) => measured !== expected)
    .map(([subject, measured, expected]) => `${subject}: ${measured}, expected ${expected}`);
};
