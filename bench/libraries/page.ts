/** Renders the results in `docs/libraries.md`. Every statement about a library comes from a stored result, and every bug was also examined. */
import { BREACHES, type BreachName, PRECAUTIONS, type PrecautionName } from '../../src/model/failures.ts';
import { grouped } from '../../src/model/grouped.ts';
import { plural } from '../../src/model/phrases.ts';
import { code, methodsOf, table } from '../harness/markdown.ts';
import type { Find } from '../harness/observation.ts';
import type { Result } from '../harness/results.ts';
import { type ExaminedFind, type Findings, SCENARIOS_FOR } from './findings.ts';
import type { Row } from './libraries.ts';

/** Only an application can lack the other precautions. */
const COLUMNS: Readonly<Partial<Record<PrecautionName, string>>> = {
  'no-renewal': 'renews its lease',
  'no-validity-check': 'refuses a late grant',
  'no-lost-signal': 'signals a loss',
  'no-server-clock': "uses the server's clock",
};
const precautionOf = (name: string): string => COLUMNS[name as PrecautionName] ?? name;

const INTRODUCTION = `Each library ran in a small worker (\`bench/workers/\`), written as its README shows it, and again with the setting that adds a precaution.
These are observations of one version with a lease of a few seconds. The maintainers have not confirmed them, and a row without a bug is no proof that there is none.
Each scenario ran once, and a race can decide it: rueidislock and Redisson have refused a late grant in one measurement, and taken it in another.
The page names a bug only after it was traced to the library's source. [Bugs found](#bugs-found) has the evidence for each.`;

const LEGEND = `A *bug* is a [broken duty](verdicts.md#bugs-precautions-and-limits). No duty is judged on Kubernetes. A missing *precaution* is no bug: many libraries leave it to their caller. A dash means that its scenario does not fit the library or its servers.
*Faults* are those of the hunt's sweep. The last column refers to the [methods](#methods).`;

const EACH_LIBRARY = `Run the commands in a clone, after \`npm install\`.
*Not decided* says nothing about the library. Such a run was inconclusive, or it failed for a reason that is not proved or not examined. The machine was busy, which alone can cause that.`;

const REPEAT = `\`npm run bench:libraries\` builds the workers, runs the scorecard and a hunt on each, and writes the results above. A new find appears once its row in \`bench/libraries/libraries.yaml\` lists it under \`examined\`. The command has the [needs and options](real-bugs.md#run-it) of the other benchmark.
To compare your own candidates in one table: \`run --lock ./a.mjs,./b.mjs\`.`;

const titleOf = ({ library }: Row): string => `${library.title} ${library.version}`;
const showCommand = (row: Row, scenario: string): string => `\`npm run bench:libraries -- ${row.name} --show ${scenario}\``;
const isMeasured = ({ results }: Findings): boolean => results.some(({ error }) => error === undefined);

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

const effortOf = (results: readonly Result[]): string => {
  const scenarios = sum(results.map((result) => result.scenarios?.length ?? 0));
  const sweeps = results.flatMap(({ sweep }) => sweep ?? []);
  const [tried, trials] = [sum(sweeps.map((sweep) => sweep.tried)), sum(sweeps.map((sweep) => sweep.trials))];
  return [
    ...(scenarios > 0 ? [plural(scenarios, 'scenario')] : []),
    ...(trials > 0 ? [tried === trials ? plural(tried, 'fault') : `${tried} of ${trials} faults`] : []),
    ...results.flatMap(({ command, error }) => (error === undefined ? [] : `\`${command}\` ended with an error`)),
  ].join(', ');
};

/** `yes`: as its README shows it. Otherwise the variant that adds the precaution, if there is one. */
const precautionCell = (rows: readonly Findings[], name: string): string => {
  const taking = rows.filter(({ takes }) => takes.includes(name));
  const lacking = rows.filter(({ lacks }) => lacks.some(({ cause }) => cause === name));
  const isPlain = ({ row }: Findings): boolean => row.group === 'readme';
  if (taking.some(isPlain)) return lacking.some(isPlain) ? `on ${code(taking.filter(isPlain).map(({ row }) => row.on))}` : 'yes';
  if (taking[0]) return `with *${taking[0].row.variant}*`;
  if (lacking.length > 0) return 'no';
  if (rows.every(({ row }) => row.hasLease === false)) return '–';
  const tests = SCENARIOS_FOR[name as PrecautionName];
  const runs = rows
    .flatMap(({ results }) => results.flatMap(({ scenarios = [] }) => scenarios))
    .filter((run) => tests.includes(run.scenario));
  return runs.length > 0 ? 'not decided' : '–';
};

const UNREAD_SERVERS = /^kubernetes/;

const bugsCell = (rows: readonly Findings[]): string => {
  const causes = code(rows.flatMap(({ bugs }) => bugs).map(({ cause }) => cause));
  if (causes !== '') return causes;
  if (!rows.some(isMeasured)) return '–';
  if (rows.every(({ row }) => UNREAD_SERVERS.test(row.on))) return 'not judged';
  return rows.some(({ unexamined }) => unexamined.length > 0) ? 'not decided' : 'none found';
};

const cellsOf = (rows: readonly [Findings, ...Findings[]]): string[] => {
  const [{ row }] = rows;
  return [
    titleOf(row),
    row.library.language,
    code(rows.map((one) => one.row.on)),
    bugsCell(rows),
    ...Object.keys(COLUMNS).map((name) => precautionCell(rows, name)),
    effortOf(rows.flatMap(({ results }) => results)),
  ];
};

/** Fewer bugs come first, then more precautions. */
const byMerit = (one: Findings, other: Findings): number =>
  one.bugs.length - other.bugs.length || other.takes.length - one.takes.length || one.lacks.length - other.lacks.length;

const candidateInWords = ({ row, bugs, unexamined, takes, lacks }: Findings): string =>
  [
    `- **${titleOf(row)}**: ${row.library.usage}${row.setting ? `, with ${row.setting}` : ''}.`,
    ...(bugs.length > 0 ? [`Bugs: ${code(bugs.map(({ cause }) => cause))}.`] : unexamined.length > 0 ? [] : ['No bug was found.']),
    ...(takes.length > 0 ? [`It ${takes.map(precautionOf).join(' and ')}.`] : []),
    ...lacks.map(({ cause }) => `${PRECAUTIONS[cause as PrecautionName].title}.`),
  ].join(' ');

const pythonOnSentinel = (all: readonly Findings[]): string[] => {
  const candidates = all.filter((one) => one.row.library.language === 'Python' && one.row.on === 'sentinel' && isMeasured(one));
  const bestOfEach = [...grouped(candidates.toSorted(byMerit), ({ row }) => row.library.name).values()].flatMap(([best]) => best ?? []);
  const [first] = bestOfEach;
  // Runs that decided nothing support no advice.
  if (!first || candidates.every(({ bugs, takes, lacks }) => bugs.length + takes.length + lacks.length === 0)) return [];
  const leaders = bestOfEach.filter((one) => byMerit(one, first) === 0).map(({ row }) => `**${row.library.title}**`);
  const lost = candidates.filter(({ limits }) => limits.includes('failover'));
  const caveat = `A failover lost the lock in ${lost.length} of these ${candidates.length} configurations. If two holders can damage your data, [do not lock on Sentinel](which-lock.md#not-sentinel).`;
  return [
    '## Python on Sentinel',
    `Take ${leaders.join(' or ')}, set up as below. The list has each library's best setting, sorted by bugs and then by precautions.`,
    bestOfEach.map(candidateInWords).join('\n'),
    ...(lost.length > 0 ? [caveat] : []),
  ];
};

const linked = (text: string, { section }: ExaminedFind): string => `[${text}](#${section})`;

const rowInWords = (findings: Findings): string => {
  const { row, bugs, statedLimits, lacks, limits, undecided } = findings;
  const shown = (text: string, { scenario }: Find) => `${text}: ${showCommand(row, scenario)}`;
  const listed = (title: string, names: readonly string[]) => (names.length > 0 ? [`${title}: ${code(names)}.`] : []);
  const rest = [...listed('Limits of every lock there', limits), ...listed('Not decided', undecided)];
  const lines = [
    ...bugs.map((find) => shown(`**${linked('Bug', find)}.** ${BREACHES[find.cause as BreachName]?.title ?? code([find.cause])}`, find)),
    ...statedLimits.map((find) => shown(`${linked('A limit', find)} that its documentation states`, find)),
    ...lacks.map((find) => shown(PRECAUTIONS[find.cause as PrecautionName].title, find)),
    ...(rest.length > 0 ? [rest.join(' ')] : []),
  ];
  const head = `- On \`${row.on}\`${row.setting ? `, *${row.variant}*: with ${row.setting}` : ''}.`;
  if (lines.length === 0) return `${head} ${isMeasured(findings) ? 'Nothing failed.' : 'No command gave a result.'}`;
  return [head, ...lines.map((line) => `  - ${line}`)].join('\n');
};

const libraryInWords = (rows: readonly [Findings, ...Findings[]]): string[] => {
  const [{ row }] = rows;
  const { usage, note } = row.library;
  return [`### ${titleOf(row)}`, `The worker uses ${usage}.${note ? ` ${note}` : ''}`, rows.map(rowInWords).join('\n')];
};

const END_OF_RESULTS = '<!-- end of results -->';

/** Replaces the generated part of the page, and keeps the sections below it. */
export const withResults = (page: string, findings: readonly Findings[]): string => {
  const end = page.indexOf(END_OF_RESULTS);
  if (end < 0) throw new Error(`docs/libraries.md lacks the line ${END_OF_RESULTS}`);
  return `${renderPage(findings)}\n${page.slice(end)}`;
};

export const renderPage = (findings: readonly Findings[]): string => {
  const all = findings.filter(({ results }) => results.length > 0);
  const methods = methodsOf(all.flatMap(({ results }) => results));
  const libraries = [...grouped(all, ({ row }) => row.library.name).values()];
  const sections = [
    '# Lock libraries',
    INTRODUCTION,
    ...pythonOnSentinel(all),
    '## Results',
    table(
      ['library', 'language', 'servers', 'bugs', ...Object.values(COLUMNS), 'tried', 'method'],
      libraries.map((rows) => [...cellsOf(rows), methods.numbersOf(rows.flatMap(({ results }) => results))]),
    ),
    LEGEND,
    '## Each library',
    EACH_LIBRARY,
    ...libraries.flatMap(libraryInWords),
    '## Methods',
    methods.list,
    REPEAT,
  ];
  return `${sections.join('\n\n')}\n`;
};
