/** Writes `docs/applications.md` from the stored results. */
import { grouped } from '../../src/model/grouped.ts';
import { list } from '../../src/model/phrases.ts';
import { QUESTION_IDS, type QuestionId } from '../../src/model/question.ts';
import { table } from '../harness/markdown.ts';
import type { Application } from './applications.ts';
import type { Result } from './results.ts';

/** An application's latest results stand on the page. */
const MOST_RESULTS = 5;

/** Each answer that came, with its count if the scorecards disagree. */
export const answerInWords = (results: readonly Result[], question: QuestionId): string => {
  const answers = [...grouped(results, ({ answers }) => answers[question]?.replace('-', ' ') ?? 'no scorecard')];
  return answers.map(([answer, { length }]) => (answers.length === 1 ? answer : `${answer} (${length})`)).join(', ');
};

const rangeOf = (numbers: readonly number[]): string =>
  [...new Set([Math.min(...numbers), Math.max(...numbers)].map(Math.round))].join(' to ');

export const renderPage = (applications: readonly Application[], stored: readonly Result[]): string => {
  const rowsOf = (hasMistake: boolean) =>
    applications.flatMap((application) => {
      const results = stored.filter((one) => one.application === application.name && one.hasMistake === hasMistake).slice(-MOST_RESULTS);
      return results.length === 0 ? [] : [{ ...application, results }];
    });
  const [correct, mistaken] = [rowsOf(false), rowsOf(true)];
  const shown = [...correct, ...mistaken].flatMap(({ results }) => results);
  const all = (part: (result: Result) => string): string => list([...new Set(shown.map(part))]);
  const answers = correct.map(({ title, kind, results }) => [
    title,
    kind,
    ...QUESTION_IDS.map((question) => answerInWords(results, question)),
    String(results.length),
    rangeOf(results.map(({ took }) => took / 1_000)),
  ]);
  const mistakes = mistaken.flatMap(({ name, title, mistake, results }) => {
    if (!mistake) return [];
    const without = correct.find((row) => row.name === name)?.results ?? [];
    return [[title, mistake.what, mistake.question, answerInWords(without, mistake.question), answerInWords(results, mistake.question)]];
  });
  return `# Applications

Each application is set up as its documentation shows, with short timeouts, and with at most one line in its job that calls [the work address](test-your-service.md).
Its folder in \`bench/applications\` has the sources, and the command in \`application.yaml\`. The answers hold for that version and configuration. [Reports](reports.md#the-questions) explains them.

## What each survives

${table(['application', 'kind', ...QUESTION_IDS, 'scorecards', 'seconds'], answers)}

## With a planted mistake

${table(['application', 'mistake', 'question', 'without it', 'with it'], mistakes)}

## Method

\`npm run bench:applications\` installs the applications from their registries, runs them with \`--infra local\`, and writes this page. Where scorecards disagree, a cell counts each answer.
A lock that renews can survive a clock jump by chance. Asynq has no row: it hands out a lost job only after two minutes, and its scorecard was not waited for.
Measured at ${all(({ build }) => build)}, on ${all(({ date }) => date.slice(0, 10))}, with ${all(({ cores }) => String(cores))} cores, ${rangeOf(shown.map(({ parallel }) => parallel))} at a time, and at a load of ${rangeOf(shown.map(({ load }) => load))}.
`;
};
