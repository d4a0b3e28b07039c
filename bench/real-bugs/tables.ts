/** Renders the results for `docs/real-bugs.md`. */
import { plural } from '../../src/model/phrases.ts';
import { code, methodsOf, table } from '../harness/markdown.ts';
import type { FindResult } from '../harness/results.ts';
import { type Bug, counts, GROUPS } from './bugs.ts';
import { type Outcome, outcomeOf } from './outcome.ts';

const MARKED = /(?<=<!-- results -->\n).*(?=<!-- end of results -->)/s;

const TITLES = { known: 'Known bugs', unseen: 'Unseen bugs, the oldest set', 'unseen-2': 'Unseen bugs, the newest set' } as const;

const inWords = ({ status, results, find }: Outcome): string => {
  const [buggy, control] = results;
  if (find && buggy) {
    const seconds = Math.ceil((find.after ?? buggy.took) / 1000);
    const how = buggy.command !== 'run' ? `\`${buggy.command}\`, after ${seconds} s` : `\`run\`, in \`${find.scenario}\``;
    const { tried = 0, trials = 0 } = control?.sweep ?? {};
    const share = trials === 0 ? 'no sweep' : `${tried} of ${trials} faults`;
    const gap = control?.sweep && (tried < trials || trials === 0) ? `; its control got ${share}` : '';
    return status === 'found' ? `**found** by ${how}${gap}` : `seen by ${how}; ${status}`;
  }
  const others = results.flatMap(({ finds }) => finds.map(({ cause }) => cause));
  const sweep = results.find(({ sweep }) => sweep)?.sweep;
  return [
    status === 'missed' ? `missed by ${code(results.map(({ command }) => command))}` : status,
    ...(sweep ? [`${sweep.tried} of ${sweep.trials} faults tried`] : []),
    ...(others.length > 0 ? [`it reported ${code(others)}`] : []),
  ].join('; ');
};

const tallyOf = (outcomes: readonly Outcome[]): string => {
  const count = (wanted: Outcome['status']) => outcomes.filter(({ status }) => status === wanted).length;
  return [
    `${count('found')} of ${outcomes.length - count('not run')} found`,
    ...(count('no control') > 0 ? [`${count('no control')} more without a control`] : []),
    ...(count('not run') > 0 ? [`${count('not run')} not run`] : []),
  ].join(', ');
};

/** A paragraph, if `test` has named a true cause that no control contradicts. */
const speedOf = (outcomes: readonly Outcome[]): string[] => {
  const times = outcomes
    .filter(({ status }) => status !== 'also in the fixed version')
    .flatMap(({ find, results: [buggy] }) => (find && buggy?.command === 'test' ? (find.after ?? buggy.took) : []))
    .sort((one, other) => one - other);
  const [lower, upper] = [Math.floor, Math.ceil].map((round) => times[round((times.length - 1) / 2)]);
  if (lower === undefined || upper === undefined) return [];
  return [
    `\`test\` first reported the true cause after a median of ${Math.ceil((lower + upper) / 2000)} s (${plural(times.length, 'bug')}).`,
  ];
};

export const renderResults = (bugs: readonly Bug[], stored: FindResult): string => {
  const rows = bugs.map((bug) => ({ bug, outcome: outcomeOf(bug, stored) }));
  const methods = methodsOf(rows.flatMap(({ outcome }) => outcome.results));
  const sections = GROUPS.flatMap((group) => {
    const members = rows.filter(({ bug }) => bug.group === group);
    // An unseen bug stays out of the page until it has been run.
    if (members.every(({ outcome }) => outcome.status === 'not run')) return [];
    const counted = members.filter(({ bug }) => counts(bug)).map(({ outcome }) => outcome);
    const cells = members.map(({ bug, outcome }) => [
      `\`${bug.name}\``,
      `${bug.library} ${bug.buggy} → ${bug.fixed ?? 'no fix'}`,
      `${bug.bug}${bug.report ? ` ([report](${bug.report}))` : ''}`,
      `${code(bug.causes)}${counts(bug) ? '' : ' (a precaution; does not count)'}`,
      inWords(outcome),
      methods.numbersOf(outcome.results),
    ]);
    return [
      `## ${TITLES[group]}: ${tallyOf(counted)}`,
      ...speedOf(counted),
      table(['name', 'library', 'bug', 'true cause', 'result', 'method'], cells),
    ];
  });
  return sections.length === 0 ? 'No results are stored.' : [...sections, '## Methods', methods.list].join('\n\n');
};

export const withResults = (page: string, results: string): string => {
  if (!MARKED.test(page)) throw new Error('docs/real-bugs.md lacks the markers around its results');
  return page.replace(MARKED, () => `${results}\n`);
};
