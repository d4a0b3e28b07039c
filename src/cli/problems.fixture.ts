/** Reads the problems of an answer, so that a test can state why its command has not passed. */
import type { JsonDocument } from '../report/formats/json.ts';

/** The sorted ids of the problems that keep the command from passing. */
export const failuresIn = ({ answer }: Pick<JsonDocument, 'answer'>): string[] =>
  answer.problems
    .filter(({ state }) => state === 'fails' || state === 'open')
    .map(({ id }) => id)
    .sort();

/** The remarks of a test on its data, and the notes of each finding that is only a warning. */
export const warningsIn = ({ test, findings = [] }: JsonDocument): string[] => [
  ...(test?.data?.warnings ?? []),
  ...findings.flatMap(({ level, notes }) => (level === 'warning' ? notes : [])),
];

/** The sorted titles of the bugs. A bug of the data has that of its proof, which names its requests. */
export const bugTitlesIn = ({ answer, findings = [] }: JsonDocument): string[] =>
  answer.problems
    .filter(({ cause }) => cause === 'bug')
    .map(({ id, title }) => findings.find((finding) => finding.id === id)?.breach.title ?? title)
    .sort();
