/** The result of a custom lock: its own mistakes with what to change, and then what happens to every lock of its kind. */

import { isReplicatedQuorum } from '../../history/quorum.ts';
import { list, plural } from '../../model/phrases.ts';
import { topologyInWords } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { decisiveOverlap } from '../../verdict/why.ts';
import { adviceFor, commonFailuresInWords, failsForEveryLockOfItsKind } from '../outcome/own-mistakes.ts';
import { type VerdictWord, verdictWord } from '../outcome/verdict-in-words.ts';
import type { SkippedRun } from '../report.ts';
import { padTo, widthOf } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { paintVerdict } from './footer.ts';

/** Where a run stands on the scorecard. */
type Section = 'failed' | 'unproved' | 'known' | 'accepted' | 'safe';

interface ScoredRun {
  readonly result: RunResult;
  readonly word: VerdictWord;
  readonly section: Section;
  /** Our own lock of this kind fails there too. */
  readonly ofItsKind: boolean;
  readonly why: string;
  readonly change: string | undefined;
}

export interface ScorecardOptions {
  /** Explains every run, not only the failures of this lock. */
  readonly verbose?: boolean | undefined;
  /** `--folders failed`: the folders of runs that passed are about to be removed. */
  readonly keepsOnlyFailed?: boolean;
}

const isSafe = (result: RunResult, word: VerdictWord): boolean =>
  word === 'DATA SAFE' ||
  (result.verdict === 'holds' && result.failure === undefined) ||
  (result.verdict === 'unavailable' && result.expected === 'unavailable');

const sectionOf = (result: RunResult, word: VerdictWord): Section => {
  if (word === 'ACCEPTED') return 'accepted';
  if (word === 'KNOWN UNSAFE') return 'known';
  if (isSafe(result, word)) return 'safe';
  return result.verdict === 'violated' || result.verdict === 'unavailable' ? 'failed' : 'unproved';
};

const whyOf = (result: RunResult, word: VerdictWord): string => {
  const { verdict, checks, outcome, inShort, doubts, failure } = result;
  if (failure !== undefined && verdict !== 'violated') return failure;
  if (word === 'DATA SAFE') return 'Two were inside, and no update was lost.';
  if (verdict === 'violated') return inShort ?? outcome[0] ?? '';
  if (verdict === 'unavailable')
    return result.expected === 'unavailable' ? 'No lock can work in this scenario, and this one stayed safe.' : (outcome[0] ?? '');
  if (verdict !== 'holds') return doubts[0] ?? outcome[0] ?? '';
  const { grants = 0, attempts, contended = 0 } = checks.find(({ name }) => name === 'coverage')?.values ?? {};
  // A program with work of its own does not log when it asks for the lock.
  if (attempts === null) return `${plural(Number(grants), 'hold')}; during ${contended} of them another copy was at work.`;
  return `${plural(Number(grants), 'hold')}; it was wanted ${plural(Number(contended), 'time')} while another was inside.`;
};

const scoredRun = (result: RunResult): ScoredRun => {
  const word = verdictWord(result);
  const section = sectionOf(result, word);
  const mistake = section === 'failed' && word !== 'TOO SLOW' ? adviceFor(result) : undefined;
  return {
    result,
    word,
    section,
    ofItsKind: failsForEveryLockOfItsKind(result),
    why: result.accepted !== undefined ? `${result.accepted}. ${whyOf(result, word)}` : (mistake?.text ?? whyOf(result, word)),
    change: mistake?.change,
  };
};

export const renderScorecard = (
  results: readonly RunResult[],
  skipped: readonly SkippedRun[],
  { verbose = false, keepsOnlyFailed = false }: ScorecardOptions,
  options: TerminalOptions,
): string => {
  const style = styleOf(options);
  const runs = results.map(scoredRun);
  const [{ lock } = { lock: '' }] = results;
  const servers = list([...new Set(results.map((result) => topologyInWords(result.topology)))]);
  const inSection = (section: Section): ScoredRun[] => runs.filter((run) => run.section === section);
  const failed = inSection('failed').toSorted(worstFirst);
  const mistakes = withoutRepeatedAdvice(failed.filter(({ ofItsKind }) => !ofItsKind));
  const common = failed.filter(({ ofItsKind }) => ofItsKind);
  const unproved = inSection('unproved');
  const table = (rows: readonly ScoredRun[]): string[] => {
    const scenario = Math.max(...rows.map(({ result }) => widthOf(result.scenario)));
    const word = Math.max(...rows.map((run) => run.word.length));
    return rows.flatMap((run) => runInWords(run, { scenario, word }, style));
  };
  /** The names of the runs, or with `--verbose` a table of them. */
  const folded = (title: string, rows: readonly ScoredRun[], paint: (text: string) => string): string[] => {
    if (rows.length === 0) return [];
    const names = rows.map(({ result: { scenario, accepted } }) => (accepted === undefined ? scenario : `${scenario} (${accepted})`));
    return verbose ? [` ${paint(title)}`, ...table(rows), ''] : titledList(title, names, paint, style);
  };
  const known = inSection('known');
  const skippedNames = skipped.map(({ scenario }) => scenario);
  const [first] = [...mistakes, ...unproved, ...common, ...(keepsOnlyFailed ? [] : runs)];
  const isAllShown = verbose || mistakes.length + unproved.length === runs.length + skipped.length;
  return [
    '',
    ` ${style.bold(`Your lock: ${style.text(lock)}`)}   ${style.dim(`on ${servers}, wanted by processes c1, c2, ...`)}`,
    '',
    ` ${style.bold(headline({ mistakes, known, unproved }, style))}`,
    ...table(mistakes),
    ...(unproved.length > 0 ? ['', ` ${style.bold('Nothing was proved here')}`, ...table(unproved)] : []),
    '',
    ...folded(commonFailuresInWords(results), common, style.yellow),
    ...folded('Known unsafe', known, style.yellow),
    ...folded('Accepted', inSection('accepted'), style.green),
    ...folded('Safe', inSection('safe'), style.green),
    ...(verbose
      ? skipped.flatMap((run) => skippedInWords(run, style).map(style.dim))
      : titledList('Skipped', skippedNames, style.dim, style)),
    ...(isAllShown ? [] : [` ${style.dim('--verbose explains these too.')}`, '']),
    ...helpFor({ failed: failed.filter(({ word, change }) => word !== 'TOO SLOW' && change === undefined), unproved }, style).flatMap(
      (text) => wrap(text, style.width, ' '),
    ),
    ...(first
      ? [
          ` ${style.dim('The whole report of the first:')}`,
          ` ${style.dim(style.text(`npx redlock-chaos check .redlock-chaos/${first.result.folder.split('/').at(-1)}`))}`,
        ]
      : []),
    '',
    '',
  ].join('\n');
};

const headline = (
  { mistakes, known, unproved }: Readonly<Record<'mistakes' | 'known' | 'unproved', readonly ScoredRun[]>>,
  style: Style,
): string => {
  if (mistakes.length > 0) return style.red('What is wrong with yours');
  if (known.length > 0) return style.yellow('Your lock is not safe everywhere, and that was expected');
  if (unproved.length > 0) return style.green('No mistake of yours was found, but not every run proved something');
  return style.green('Nothing is wrong with your lock itself');
};

/** One mistake shows in several scenarios: the advice is printed once. */
const withoutRepeatedAdvice = (runs: readonly ScoredRun[]): ScoredRun[] =>
  runs.map((run, at) =>
    run.change !== undefined && runs.slice(0, at).some(({ change }) => change === run.change)
      ? { ...run, change: 'To change: the same.' }
      : run,
  );

const WORST_FIRST: readonly VerdictWord[] = ['NOT SAFE', 'UNAVAILABLE', 'TOO SLOW'];

const worstFirst = (one: ScoredRun, other: ScoredRun): number => WORST_FIRST.indexOf(one.word) - WORST_FIRST.indexOf(other.word);

const titledList = (title: string, names: readonly string[], paint: (text: string) => string, style: Style): string[] => {
  if (names.length === 0) return [];
  const [head = '', ...more] = wrap(style.text(`${title}: ${names.join(', ')}`), style.width, '   ');
  return [` ${paint(head.slice(3, 3 + title.length))}${head.slice(3 + title.length)}`, ...more];
};

/** `etcd-single` is one server of a consensus system. */
const isConsensus = ({ result: { topology } }: ScoredRun): boolean => isReplicatedQuorum({ topology: topology.replace('-single', '') });

/** No server can keep a holder from outstaying its lease. */
const isOverrun = ({ result }: ScoredRun): boolean => decisiveOverlap(result.checks)?.class === 'overrun';

interface Unsolved {
  /** Failures for which there is no advice on what to change. */
  readonly failed: readonly ScoredRun[];
  readonly unproved: readonly ScoredRun[];
}

/** A fencing token helps against two holders, and not where nobody gets the lock. */
const fencingAdvice = (unsafe: readonly ScoredRun[]): string[] =>
  unsafe.length === 0
    ? []
    : [
        `Where no lock of this kind is safe, use a fencing token that the resource checks${unsafe.some(isConsensus) || unsafe.every(isOverrun) ? '' : ', or a lock on a consensus system'}.`,
      ];

const helpFor = ({ failed, unproved }: Unsolved, style: Style): string[] => [
  ...fencingAdvice(failed.filter(({ word }) => word === 'NOT SAFE')),
  ...(failed.length > 0
    ? [
        `Which lock to use: ${style.page('which-lock.md')}`,
        `How to accept known failures, so that the exit code is 0: ${style.page('ci.md')}`,
      ]
    : []),
  ...(unproved.length > 0 ? [`What to do where nothing was proved: ${style.page('inconclusive.md')}`] : []),
];

/** Most reasons begin with the scenario's name. */
const skippedInWords = ({ scenario, reason }: SkippedRun, style: Style): string[] =>
  wrap(style.text(`Skipped: ${reason.startsWith(scenario) ? '' : `${scenario}, `}${reason}.`), style.width, '   ');

const SIGNS = { failed: 'fail', unproved: 'unsure', known: 'pass', accepted: 'pass', safe: 'pass' } as const satisfies Readonly<
  Record<Section, keyof Style>
>;

const runInWords = (
  { result: { scenario }, word, section, why, change = '' }: ScoredRun,
  widths: { readonly scenario: number; readonly word: number },
  style: Style,
): string[] => {
  const paint = (text: string): string => paintVerdict(word, style, text);
  const margin = ' '.repeat(3 + widths.scenario + 2 + widths.word + 2);
  const [first = '', ...more] = [why, change].flatMap((text) => wrap(style.text(text), style.width, margin));
  return [
    `${` ${paint(style[SIGNS[section]])} ${padTo(style.text(scenario), widths.scenario)}  ${paint(padTo(word, widths.word))}  `}${first.trimStart()}`,
    ...more,
  ];
};
