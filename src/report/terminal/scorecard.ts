/** The scorecard of a custom lock in the terminal: the answer, its bugs with what to change, and the table of questions. */
import { basename } from 'node:path';
import type { TestStatus } from '../outcome/test-status.ts';
import type { SkippedRun } from '../report.ts';
import { type Entry, scenariosOf } from '../scorecard/entries.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import type { Group, Scorecard } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { PIN_IN_WORDS, type TestVerdict } from '../scorecard/test-verdict.ts';
import { padTo, widthOf } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAnswers } from './answers.ts';
import { drawMistake } from './mistake.ts';

export interface ScorecardOptions {
  /** Also explains the runs that need no action. */
  readonly verbose?: boolean | undefined;
  /** `--folders failed`: the folders of runs that passed are about to be removed. */
  readonly keepsOnlyFailed?: boolean;
  /** `--update-baseline`: this command has just accepted the failures. */
  readonly hasAccepted?: boolean | undefined;
  /** The command ran only some of the scenarios that fit the lock. */
  readonly isPartial?: boolean | undefined;
  /** The scenarios that a correct lock of this kind fails only in some runs. */
  readonly occasional?: ReadonlySet<string>;
}

export const renderScorecard = (
  card: Scorecard,
  { verbose = false, keepsOnlyFailed = false, hasAccepted = false, isPartial = false, occasional = new Set() }: ScorecardOptions,
  options: TerminalOptions,
): string => {
  const { groups, skipped, test } = card;
  const style = styleOf(options);
  const isExplained = ({ needsAction }: Group): boolean => verbose || needsAction;
  const first = groups.flatMap(({ runs }) => runs).find(({ status }) => !keepsOnlyFailed || status !== 'passed');
  const sections = [
    card.lock ? subjectLines(card, style) : [],
    test ? [] : headlineLines(card, style),
    ...groups.filter(isExplained).map((group) => explainedGroup(group, { occasional, verbose }, style)),
    [
      ...drawAnswers(card, style, (run) => (isByChance(run, occasional) ? ' (varies between runs)' : '')),
      ...(verbose ? [] : footnotes(card).flatMap((text) => wrap(text, style.width, '   ').map(style.dim))),
    ],
    verbose ? skipped.flatMap((run) => skippedInWords(run, style).map(style.dim)) : [],
    hasAccepted || test ? [] : nextStep(groups, isPartial, style),
    [
      ...helpFor(groups, !hasAccepted && !isPartial && !test, style).flatMap((text) => wrap(text, style.width, ' ')),
      ...(first
        ? [
            ` ${style.dim(style.text(`The full report of ${first.result.scenario}:`))}`,
            ` ${style.dim(style.text(`npx redlock-chaos check .redlock-chaos/${basename(first.result.folder)}`))}`,
            ` ${style.dim('All runs on one page: npx redlock-chaos report --open')}`,
          ]
        : []),
    ],
    ...(test ? answerOfTest(card, test, style) : []),
  ];
  return `\n${sections.flatMap((lines) => (lines.length > 0 ? [lines.join('\n')] : [])).join('\n\n')}\n\n`;
};

/** It stands last, where the terminal still shows it. Options are never wrapped, so that they can be copied. */
const answerOfTest = (card: Scorecard, { pin, replay }: TestVerdict, style: Style): string[][] => {
  const bugs = card.groups.find(({ name }) => name === 'bugs')?.runs ?? [];
  const names = new Set(bugs.flatMap(({ mistakes }) => mistakes.map(({ name }) => name)));
  const offer = (text: string, option: string): string[] => [...wrap(text, style.width, ' '), `   ${style.bold(style.text(option))}`];
  // No other answer can follow this one.
  names.delete('data:in-turn');
  const hasNewBug = names.size > 0 && bugs.some(({ status }) => status !== 'passed');
  return [
    pin === undefined ? [] : offer(PIN_IN_WORDS, pin),
    replay === undefined ? [] : offer('To repeat only this trial, as after a fix:', replay),
    hasNewBug ? offer('If you cannot fix a bug yet, this lets the test pass:', `--ignore ${[...names].join(',')}`) : [],
    [...headlineLines(card, style), ...card.scope.questions.flatMap((text) => wrap(style.text(text), style.width, ' '))],
  ];
};

const subjectLines = ({ lock, servers }: Scorecard, style: Style): string[] => {
  const [name, where] = [`Your lock: ${style.text(lock?.shortName ?? '')}`, `on ${servers}, wanted by processes c1, c2, ...`];
  const fits = widthOf(` ${name}   ${where}`) <= style.width;
  return fits ? [` ${style.bold(name)}   ${style.dim(where)}`] : [` ${style.bold(name)}`, ` ${style.dim(where)}`];
};

export const headlineLines = ({ headline, scope }: Scorecard, style: Style): string[] => [
  ...wrap(style.text(headlineInWords(headline)), style.width - 1, '').map((line) => ` ${style.bold(style[headline.colour](line))}`),
  ...scope.witness.flatMap((text) => wrap(text, style.width, ' ')),
];

/** A mistake of the lock itself is not down to chance, and a run without an answer shows nothing. */
const isByChance = ({ result: { scenario, verdict, mistakes = [] } }: ScoredRun, occasional: ReadonlySet<string>): boolean =>
  occasional.has(scenario) && mistakes.length === 0 && (verdict === 'holds' || verdict === 'violated');

const footnotes = ({ groups, skipped }: Scorecard): string[] => [
  ...(groups.some(({ runs }) => runs.some(({ failureClass }) => failureClass === 'limit'))
    ? ['A limit is no sign of a bug in your code: even a correct lock of this kind can fail there.']
    : []),
  ...(skipped.length > 0 || groups.some(({ needsAction }) => !needsAction) ? ['--verbose explains each run and each skip.'] : []),
];

const meaningLines = ({ meaning }: Group, style: Style): string[] =>
  meaning === undefined ? [] : wrap(meaning, style.width, '   ').map(style.dim);

const SIGNS = { failed: 'fail', error: 'unsure', passed: 'pass' } as const satisfies Readonly<Record<TestStatus, keyof Style>>;

const explainedGroup = (
  group: Group,
  { occasional, verbose }: { occasional: ReadonlySet<string>; verbose: boolean },
  style: Style,
): string[] => {
  const { title, entries, runs } = group;
  const widest = (text: (run: ScoredRun) => string): number => runs.reduce((width, run) => Math.max(width, widthOf(text(run))), 0);
  const [scenarioWidth, wordWidth] = [widest(({ result }) => style.text(result.scenario)), widest(({ word }) => word)];
  const row = (run: ScoredRun, sign: string): string[] => {
    const { result, word, colour } = run;
    const why = isByChance(run, occasional) ? `${run.why} A lock of this kind fails here only in some runs.` : run.why;
    const [first = '', ...more] = wrap(style.text(why), style.width, ' '.repeat(3 + scenarioWidth + 2 + wordWidth + 2));
    const columns = `${padTo(style.text(result.scenario), scenarioWidth)}  ${style[colour](padTo(word, wordWidth))}`;
    return [` ${sign} ${columns}  ${first.trimStart()}`, ...more];
  };
  const entryLines = ({ mistake, runs: members }: Entry): string[] => {
    if (!mistake) return members.flatMap((run) => row(run, style[run.colour](style[SIGNS[run.status]])));
    // A proof or a precaution says what happened. Otherwise each run does.
    const isNamed = mistake.breach !== undefined || mistake.kind === 'precaution';
    const seen = verbose || !isNamed ? members.flatMap((run) => row(run, ' ')) : [];
    return drawMistake({ ...mistake, seen, ...(isNamed && { scenarios: scenariosOf(mistake.shownBy) }) }, style);
  };
  return [
    ` ${style.bold(style.text(title))}`,
    ...meaningLines(group, style),
    ...entries.flatMap((entry, index) => [...(index > 0 ? [''] : []), ...entryLines(entry)]),
  ];
};

/** A baseline would accept the lock's own failures too, so it is offered only when none is left. */
const hasOnlyLimits = (groups: readonly Group[]): boolean =>
  groups.some(({ name }) => name === 'limits') &&
  !groups.some(({ name }) => ['bugs', 'cause-unknown', 'precautions', 'slow'].includes(name));

const RUN_ALL_FIRST = 'Next, run all scenarios: only some were run here, and others may fail too. Accept the limits after that full run.';

/** A baseline from a partial run would fail the next full run. The options are never wrapped, so that they can be copied. */
const nextStep = (groups: readonly Group[], isPartial: boolean, style: Style): string[] => {
  if (!hasOnlyLimits(groups)) return [];
  if (isPartial) return wrap(RUN_ALL_FIRST, style.width, ' ');
  return [
    ...wrap('`test` passes these limits. `run` fails until you accept them. Add this once, right after `run`:', style.width, ' '),
    `   ${style.bold("--baseline accepted.yaml --update-baseline --reason 'YOUR REASON'")}`,
    ...wrap('From then on, pass only --baseline accepted.yaml.', style.width, ' '),
  ];
};

const helpFor = (groups: readonly Group[], offersBaseline: boolean, style: Style): string[] => {
  const has = (name: Group['name']): boolean => groups.some((group) => group.name === name);
  const hasUnexplainedBug = groups.some(({ name, entries }) => name === 'bugs' && entries.some(({ mistake }) => !mistake?.advice.length));
  const hasNoRemedy = has('limits') || hasUnexplainedBug;
  return [
    ...groups.flatMap(({ advice }) => advice ?? []),
    ...(hasNoRemedy ? [`Which lock to use: ${style.page('which-lock.md')}`] : []),
    ...(offersBaseline && (hasNoRemedy || has('precautions') || has('cause-unknown')) && !hasOnlyLimits(groups)
      ? ["To accept a failure that a fault causes, add --accept 'SCENARIO: YOUR REASON'."]
      : []),
  ];
};

/** Most reasons begin with the scenario's name. */
const skippedInWords = ({ scenario, reason }: SkippedRun, style: Style): string[] =>
  wrap(style.text(`Skipped: ${reason.startsWith(scenario) ? '' : `${scenario}, `}${reason}.`), style.width, '   ');
