/** Renders the results for `bench/real-bugs/README.md`. */
import { median } from '../../src/model/median.ts';
import { plural } from '../../src/model/phrases.ts';
import { code, methodOf, paragraphs, table } from '../harness/markdown.ts';
import { type FindResult, newestWholeSeries, type Result } from '../harness/results.ts';
import { type Bug, counts } from './bugs.ts';
import { controlOf, type Outcome, outcomeOf, subjectOf } from './outcome.ts';

/**
 * The rows of the page. They are chosen before a measurement, and a miss keeps its row. These are
 * the first known bug of every second library, in the order of the names.
 */
export const PAGE_ROWS = [
  'aioredlock-lost-script',
  'django-pglocks-never-released',
  'go-zero-inner-release',
  'kazoo-lost-watch',
  'node-consul-drops-lock',
  'python-etcd3-ignored-timeout',
  'redis-py-cancelled-release',
  'redisson-dead-watchdog',
  'rueidis-endless-wait',
  'sherlock-renew-releases',
];

interface Row {
  readonly bug: Bug;
  readonly outcome: Outcome;
}

const causesIn = ({ finds }: Result): string => code([...new Set(finds.map(({ cause }) => cause))]);

const faultsIn = ({ sweep }: Result): string[] =>
  sweep ? [`${sweep.tried} of ${sweep.trials} faults tried`] : [];

const secondsOf = ({ find, buggy }: Outcome): number => (find?.after ?? buggy.took) / 1000;

const resultCell = (outcome: Outcome): string => {
  const { find, buggy } = outcome;
  if (find) return `**named** after ${Math.ceil(secondsOf(outcome))} s`;
  if (buggy.error !== undefined) return 'no answer';
  const reported = buggy.finds.length > 0 ? [`it reported ${causesIn(buggy)}`] : [];
  return ['missed', ...faultsIn(buggy), ...reported].join('; ');
};

const controlCell = ({ bug, outcome: { control, status } }: Row): string => {
  if (!control) return 'no fix exists';
  const name = bug.fixed ?? 'a workaround';
  if (control.error !== undefined) return `${name}: no answer`;
  if (status === 'also in the control') return `${name}: **the same finding**`;
  return [`${name}: not this finding`, ...faultsIn(control)].join('; ');
};

const summaryOf = (outcomes: readonly Outcome[]): string => {
  if (outcomes.length === 0) return '';
  const found = outcomes.filter(({ status }) => status === 'found');
  const seconds = Math.ceil(median(found.map(secondsOf)));
  const time = found.length === 0 ? '' : `, after a median of ${seconds} s`;
  return `\`test\` named the cause of **${found.length} of ${plural(outcomes.length, 'bug')}**${time}. A bug with a control counts only if that control was tested, and did not get the same finding.`;
};

/** A bug that was not measured gets no row. */
export const renderResults = (bugs: readonly Bug[], stored: FindResult): string => {
  const rows = bugs.flatMap((bug): Row[] => {
    const outcome = outcomeOf(bug, stored);
    return outcome ? [{ bug, outcome }] : [];
  });
  const cells = rows.map(({ bug, outcome }) => [
    `\`${bug.name}\``,
    `${bug.library} ${bug.buggy}`,
    `${bug.bug}${bug.report ? ` ([report](${bug.report}))` : ''}`,
    `${code(bug.causes)}${counts(bug) ? '' : ' (a precaution; does not count)'}`,
    resultCell(outcome),
    controlCell({ bug, outcome }),
  ]);
  return paragraphs(
    summaryOf(rows.filter(({ bug }) => counts(bug)).map(({ outcome }) => outcome)),
    table(['name', 'library', 'bug', 'true cause', 'result', 'control'], cells),
    methodOf(rows.flatMap(({ outcome: { buggy, control } }) => [buggy, control ?? buggy])),
  );
};

export const renderPage = (bugs: readonly Bug[], results: readonly Result[]): string => {
  const shown = bugs.filter(({ name }) => PAGE_ROWS.includes(name));
  const subjects = shown.flatMap((bug) => [subjectOf(bug, bug.buggy), controlOf(bug) ?? []].flat());
  return renderResults(shown, newestWholeSeries(results, subjects));
};
