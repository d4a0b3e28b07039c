/** Renders the results for `bench/applications.md`. */
import { PRECAUTIONS } from '../../src/model/failures.ts';
import { QUESTION_IDS } from '../../src/model/question.ts';
import { code, methodOf, paragraphs, table } from '../harness/markdown.ts';
import { newestWholeSeries, type Result } from '../harness/results.ts';
import type { Application } from './applications.ts';

/** An eviction is played only on request. */
const SITUATIONS = QUESTION_IDS.filter((id) => id !== 'eviction');

const bugsCell = ({ fix = 'not examined' }: Application, { finds, error }: Result): string => {
  if (error !== undefined) return 'no answer';
  const bugs = code(finds.map(({ cause }) => cause).filter((cause) => !(cause in PRECAUTIONS)));
  return bugs === '' ? 'none found' : `${bugs} (${fix})`;
};

const cellsOf = (application: Application, result: Result): string[] => [
  application.title,
  application.kind,
  bugsCell(application, result),
  ...SITUATIONS.map((question) => result.answers?.[question]?.replace('-', ' ') ?? 'no answer'),
  String(result.exitCode),
  String(Math.round(result.took / 1_000)),
];

/** The page has each application as it is, and none with its planted mistake. */
export const renderResults = (
  applications: readonly Application[],
  results: readonly Result[],
): string => {
  const stored = newestWholeSeries(
    results,
    applications.map(({ name }) => name),
  );
  const rows = applications.flatMap((application) => {
    const result = stored(application.name);
    return result ? { cells: cellsOf(application, result), result } : [];
  });
  return paragraphs(
    table(
      ['application', 'kind', 'bugs', ...SITUATIONS, 'exit code', 'seconds'],
      rows.map(({ cells }) => cells),
    ),
    methodOf(rows.map(({ result }) => result)),
  );
};
