/** Writes `docs/applications.md` from the stored results. */
import { grouped } from '../../src/model/grouped.ts';
import { list } from '../../src/model/phrases.ts';
import { QUESTION_IDS, type QuestionId } from '../../src/model/question.ts';
import { table } from '../harness/markdown.ts';
import type { Application } from './applications.ts';
import type { Result } from './results.ts';

/** An application's latest results stand on the page. */
/** The page answers the other two in its table of queues. */
const COLUMNS = QUESTION_IDS.filter((id) => id !== 'deploy' && id !== 'work-fails');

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
    ...COLUMNS.map((question) => answerInWords(results, question)),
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

${table(['application', 'kind', ...COLUMNS, 'scorecards', 'seconds'], answers)}

## With a planted mistake

${table(['application', 'mistake', 'question', 'without it', 'with it'], mistakes)}

## What happens to a job

These answers come from each project's source, with its default settings. [Test your own settings](deploys-and-jobs.md).

| queue | a deploy (SIGTERM) | a crash | failing work | source |
| --- | --- | --- | --- | --- |
| Agenda 5.0.0 | as a crash, unless your handler calls \`drain()\`, which finishes the job. \`stop()\` unlocks it while it may still run | runs again after \`lockLifetime\`, 10 min | is unlocked, and not retried | \`agenda/stop.js\`, \`job/run.js\`, its README |
| BullMQ 6.9.0 | as a crash, unless your handler calls \`worker.close()\`, which finishes the job | runs again once its lock of 30 s has expired; a second stall fails it | is retried only with \`attempts\` | \`worker.js\`, \`job.js\` |
| Celery 5.7.0 | is finished | is lost. With \`acks_late\` on Redis, it runs again after an hour | is retried only on request | \`apps/worker.py\`, \`app/defaults.py\`, kombu's \`redis.py\` |
| Huey 3.5.5 | is interrupted and lost, since its graceful signal is SIGINT | is lost | is retried only with \`retries\` | \`consumer.py\`, \`storage.py\`, \`api.py\` |
| pg-boss 10.3.3 | as a crash, unless your handler calls \`stop()\`, which waits 30 s and then fails the job | runs again after it expires, in 15 min | is retried twice | \`index.js\`, \`plans.js\` |
| Procrastinate 3.10.0 | is finished, but without heartbeats, so a task that retries stalled jobs can start it again meanwhile | stays stalled until a task of yours retries it | is retried only with \`retry\` | \`worker.py\`, \`manager.py\`, \`blueprints.py\` |
| saq 0.13.2 | is cancelled, and queued again | is swept each minute, and runs again if it has tries left | is retried only if \`retries\` is above 1 | \`worker.py\`, \`queue.py\`, \`job.py\` |
| Sidekiq 6.4.1 | gets 25 s to finish, and is then queued again | is lost | is retried 25 times, first after 15 s or more | \`manager.rb\`, \`fetch.rb\`, \`job_retry.rb\` |

## Method

\`npm run bench:applications\` installs the applications from their registries, runs them with \`--infra local\`, and writes this page. Where scorecards disagree, a cell counts each answer.
A lock that renews can survive a clock jump by chance. Asynq has no row: it hands out a lost job only after two minutes, and its scorecard was not waited for.
Measured at ${all(({ build }) => build)}, on ${all(({ date }) => date.slice(0, 10))}, with ${all(({ cores }) => String(cores))} cores, ${rangeOf(shown.map(({ parallel }) => parallel))} at a time, and at a load of ${rangeOf(shown.map(({ load }) => load))}.
`;
};
