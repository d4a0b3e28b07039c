/**
 * The `markdown` report, for job summaries and comments on GitHub and GitLab. From top to bottom it
 * has the headline, the table of the failovers, the groups that need action (with the details of each failed run), the table of
 * "what if" questions, and the remaining groups folded away.
 */

import { EXIT } from '../../model/errors.ts';
import { failoverInWords } from '../../model/failovers.ts';
import { duration, plural } from '../../model/phrases.ts';
import { ADVICE_TITLE, adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import {
  differenceTable,
  IGNORE_OFFER,
  ignoreOptionOf,
  orderInWords,
} from '../outcome/difference-in-words.ts';
import { remedyLabelOf } from '../outcome/mistake-in-words.ts';
import { proofInWords } from '../outcome/proof-in-words.ts';
import { recoveriesIn, timeToRecover } from '../outcome/recovery-in-words.ts';
import { narrativeOf, runNameOf, shortTitleOf } from '../outcome/run-in-words.ts';
import { durationOf } from '../outcome/trials.ts';
import { expectedInWords } from '../outcome/verdict-in-words.ts';
import type { Reported } from '../report.ts';
import type { Answer } from '../scorecard/answer.ts';
import type { ScorecardEntry, SharedMistake } from '../scorecard/entries.ts';
import {
  acceptanceInWords,
  cellsOfFinding,
  commandsOfFinding,
  evidenceInWords,
  introductionOf,
  LEVELS,
} from '../scorecard/finding-in-words.ts';
import { isOpen, type TestFinding } from '../scorecard/findings.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { type Group, type Scorecard, scorecardOf } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { PIN_IN_WORDS } from '../scorecard/test-verdict.ts';
import { failoverBlocks } from './markdown-failovers.ts';
import {
  adviceBlocks,
  cellText,
  code,
  codeBlock,
  folded,
  MAX_ANSWER_PARTS,
  MAX_DETAILED_RUNS,
  MAX_ROWS,
  prose,
} from './markdown-text.ts';

const SIGNS = { passed: '✅', failed: '❌', error: '⚠️' } as const;

const EXPECTED_FAILURE_SIGN = '🟡';

/**
 * A limit or a missing precaution may fail the CI job too, but must not look like a bug. So it gets
 * the warning sign, `SIGNS.error`.
 */
const isLimitOrPrecaution = ({ failureClass }: ScoredRun): boolean =>
  failureClass === 'limit' || failureClass === 'precaution';

const signOf = (run: ScoredRun): string => {
  // A run passes if it came out as expected. If it passed and is not green, its failure was
  // expected.
  if (run.status === 'passed') return run.colour === 'green' ? SIGNS.passed : EXPECTED_FAILURE_SIGN;
  return isLimitOrPrecaution(run) ? SIGNS.error : SIGNS[run.status];
};

/** The sign before the headline. A CI job that fails always gets a cross or a warning. */
const headlineSign = ({ headline, groups, failure, test }: Scorecard): string => {
  if (test?.exitCode === EXIT.asExpected) return SIGNS.passed;
  if (test) return headline.colour === 'red' ? SIGNS.failed : SIGNS.error;
  const failed = groups.flatMap(({ runs }) => runs).filter(({ status }) => status !== 'passed');
  const hasNoRuns = groups.length === 0;
  const hasEndedEarly = failure !== undefined;
  if (hasNoRuns || hasEndedEarly || !failed.every(isLimitOrPrecaution)) return SIGNS.failed;
  if (failed.length > 0) return SIGNS.error;
  return headline.colour === 'green' ? SIGNS.passed : EXPECTED_FAILURE_SIGN;
};

/**
 * A scenario's name is shown as code. A generated scenario gets a description in plain words
 * instead.
 */
const nameOf = ({ result }: ScoredRun): string => {
  const name = runNameOf(result);
  return name === result.scenario ? code(name) : name;
};

/**
 * The table of runs. For a custom lock it omits the columns `lock` and `expected`, because the lock
 * is always the same and is always expected to hold.
 */
const tableOf = ({ lock }: Scorecard, runs: readonly ScoredRun[]): string[] => {
  const isCustomLock = lock?.isCustom === true;
  const rowOf = (run: ScoredRun): string[] => {
    const { result } = run;
    const trialSuffix = result.trial === undefined ? '' : ` (${result.trial})`;
    const verdict = `${run.label}${result.accepted === undefined ? '' : `: ${code(result.accepted)}`}`;
    const isCheckOfLogs = result.scenario === '';
    const nameCells = isCheckOfLogs
      ? ['logs', '']
      : [code(result.scenario), `${code(result.lock)}${trialSuffix}`];
    const cells = isCustomLock
      ? [`${nameOf(run)}${trialSuffix}`, verdict]
      : [...nameCells, verdict, code(expectedInWords(result))];
    return [signOf(run), ...cells, duration(durationOf(result))];
  };
  return table(
    isCustomLock
      ? ['scenario', 'verdict', 'time']
      : ['scenario', 'lock', 'verdict', 'expected', 'time'],
    runs.map(rowOf),
  );
};

/**
 * A Markdown table whose first column, for the signs, has no heading. Empty if there are no rows.
 */
const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string[] => {
  const head = [`| | ${headings.join(' | ')} |`, `|${'---|'.repeat(headings.length + 1)}`];
  return rows.length === 0
    ? []
    : [[...head, ...rows.map((cells) => `| ${cells.join(' | ')} |`)].join('\n')];
};

const ANSWER_SIGNS = {
  red: SIGNS.failed,
  yellow: EXPECTED_FAILURE_SIGN,
  green: SIGNS.passed,
  grey: '➖',
} as const;

/**
 * A row of the "what if" table. Each part of the answer is plain text, or the name of a scenario.
 */
const answerRow = ({ colour, question, label, parts }: Answer): string[] => {
  const shown = parts
    .slice(0, MAX_ANSWER_PARTS)
    .map((part) => (typeof part === 'string' ? cellText(part) : code(part.name)));
  return [ANSWER_SIGNS[colour], question, `**${label}**: ${shown.join('')}`];
};

const mistakeBlocks = ({
  kind,
  title,
  breach,
  evidence,
  advice,
  shownBy,
}: SharedMistake): string[] => {
  const proof = breach ?? evidence;
  const difference = breach?.difference;
  const ignoreOption = ignoreOptionOf(difference);
  return [
    `#### ${prose(title)}`,
    ...(difference
      ? [codeBlock(differenceTable(difference)), ...orderInWords(difference).map(prose)]
      : []),
    ...(proof
      ? [
          `In ${[...new Set(shownBy.map(nameOf))].slice(0, MAX_DETAILED_RUNS).join(', ')}:`,
          codeBlock(proofInWords(proof)),
        ]
      : []),
    ...advice.map((text) => `**${remedyLabelOf({ kind })}:** ${prose(text)}`),
    ...(ignoreOption === undefined ? [] : [`${IGNORE_OFFER}:`, codeBlock([ignoreOption])]),
  ];
};

const findingRow = (finding: TestFinding): string[] => {
  const [place, pairs] = cellsOfFinding(finding);
  const title = isOpen(finding) ? finding.title : `${finding.title}. ${acceptanceInWords(finding)}`;
  const sign = ANSWER_SIGNS[isOpen(finding) ? LEVELS[finding.level].colour : 'grey'];
  const text = cellText(title);
  return [sign, text, place && code(place), pairs, code(finding.id)];
};

const findingBlocks = ({ test }: Scorecard): string[] => {
  if (!test?.findings.length) return [];
  return [
    `### ${test.counts}`,
    ...table(
      ['finding', 'code', 'shown by', 'id'],
      test.findings.slice(0, MAX_ROWS).map(findingRow),
    ),
    ...test.findings
      .filter(isOpen)
      .slice(0, MAX_DETAILED_RUNS)
      .flatMap((finding) => [
        `#### ${prose(finding.title)} (${code(finding.id)})`,
        ...introductionOf(finding).map(prose),
        codeBlock(evidenceInWords(finding)),
        ...(finding.breach.advice ? [`**To fix:** ${prose(finding.breach.advice)}`] : []),
        ...commandsOfFinding(finding).map(([purpose, command]) => `${purpose} ${code(command)}`),
      ]),
  ];
};

const recoveryBlocks = ({ runs, test }: Reported): string[] => {
  const rows = recoveriesIn(runs).flatMap((recovery) =>
    recovery.instances.map((instance) => [
      `If ${cellText(failoverInWords(recovery))}`,
      code(instance.name),
      prose(timeToRecover(instance)),
      String(instance.failedRequests ?? ''),
      String(instance.crashes),
    ]),
  );
  // In a test, each problem has its own advice.
  const advice = test ? [] : adviceBlocks(adviceParagraphsOf(runs));
  const headings = ['instance', 'time to recover', 'failed requests', 'crashes'];
  return [
    ...(advice.length > 0 ? [`### ${ADVICE_TITLE}`, ...advice] : []),
    ...(rows.length > 0 ? ['### The recovery of each instance'] : []),
    ...table(headings, rows.slice(0, MAX_ROWS)),
  ];
};

export const renderMarkdown = (reported: Reported): string => {
  const card = scorecardOf(reported);
  const {
    headline,
    subject,
    lock,
    servers,
    scope,
    remainingGroups: groups,
    skipped,
    failure,
  } = card;
  const runs = groups.flatMap((group) => group.runs);
  const failed = runs.filter(({ status }) => status !== 'passed');
  const inTable = new Set(runs.slice(0, MAX_ROWS));
  const withDetails = new Set(failed.slice(0, MAX_DETAILED_RUNS));
  const entryBlocks = ({ mistake, runs: members }: ScorecardEntry): string[] => [
    ...(mistake ? mistakeBlocks(mistake) : []),
    ...tableOf(
      card,
      members.filter((run) => inTable.has(run)),
    ),
    ...members
      .filter((run) => withDetails.has(run))
      .map(({ result, label }) =>
        codeBlock([
          shortTitleOf(result),
          ...narrativeOf(result, reported.display.cwd, card.test && { label, test: reported.test }),
        ]),
      ),
  ];
  const groupBlocks = ({
    title,
    meaning,
    advice,
    entries,
    needsAction,
    runs: members,
  }: Group): string[] => {
    const content = [meaning ?? [], advice ?? [], entries.flatMap(entryBlocks)].flat();
    if (needsAction) return [`### ${prose(title)}`, ...content];
    // A report of a single run has nothing to fold away.
    return reported.runs.length === 1
      ? content
      : folded(`${prose(title)}: ${plural(members.length, 'run')}`, content);
  };
  const skippedLines = skipped.map(
    ({ scenario, lock, reason }) => `${shortTitleOf({ scenario, lock })}: ${reason}`,
  );
  return `${[
    `## ${headlineSign(card)} redlock-chaos: ${card.test ? prose(headlineInWords(headline)) : headlineInWords(headline, code)}`,
    ...(failure === undefined ? [] : [codeBlock([`Not all runs could be made: ${failure}`])]),
    ...(lock?.isCustom
      ? [`Your ${subject.noun}: ${code(lock.shortName)} on ${prose(servers)}.`]
      : []),
    ...failoverBlocks(card, reported.test),
    ...findingBlocks(card),
    ...(card.test?.remedies ?? []).map(prose),
    ...scope.witness,
    ...scope.questions.map(prose),
    ...groups.filter(({ needsAction }) => needsAction).flatMap(groupBlocks),
    ...(card.table.length > 0
      ? [
          '### What if …',
          ...table(
            ['situation', 'answer'],
            // `test` shows only the effect on the user's work, and not the evidence.
            card.table.map((row) => answerRow(card.test ? { ...row, parts: [row.effect] } : row)),
          ),
        ]
      : []),
    ...recoveryBlocks(reported),
    ...(card.test?.pin ? [PIN_IN_WORDS, codeBlock([card.test.pin])] : []),
    ...groups.filter(({ needsAction }) => !needsAction).flatMap(groupBlocks),
    ...(runs.length > MAX_ROWS
      ? [`${runs.length - MAX_ROWS} more runs are not in the tables.`]
      : []),
    ...(failed.length > MAX_DETAILED_RUNS
      ? [
          `${failed.length - MAX_DETAILED_RUNS} more runs were not as expected. Their details are not shown here.`,
        ]
      : []),
    ...(skipped.length > 0
      ? folded(`Skipped: ${plural(skipped.length, 'run')}`, [codeBlock(skippedLines)])
      : []),
  ].join('\n\n')}\n\n`;
};
