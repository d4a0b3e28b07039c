/** The scorecard in Markdown, for GitHub and GitLab: the answer, the groups that need action with the story of each run, and the others folded. */
import { duration, plural } from '../../model/phrases.ts';
import { proofInWords } from '../outcome/proof-in-words.ts';
import { storyOf, titleOf } from '../outcome/run-in-words.ts';
import { durationOf } from '../outcome/trials.ts';
import type { Reported } from '../report.ts';
import { type Entry, type SharedMistake, scenariosOf } from '../scorecard/entries.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { type Group, type Scorecard, scorecardOf } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { cutTo } from '../text/columns.ts';
import { escapeText } from '../text/escape.ts';

/** GitHub rejects summaries above 1 MiB. These limits keep below that, however long the names are. */
const ROWS = 300;
const STORIES = 20;
const LONGEST_STORY = 6_000;
const LONGEST_NAME = 80;

const SIGNS = { passed: '✅', failed: '❌', error: '⚠️' } as const;

/** As expected, though the lock did not hold. */
const EXPECTED_FAILURE = '🟡';

const signOf = ({ status, colour }: ScoredRun): string => (status === 'passed' && colour !== 'green' ? EXPECTED_FAILURE : SIGNS[status]);

/** A cross stands above every job that fails. */
const headlineSign = ({ headline, groups, failure }: Scorecard): string => {
  const hasPassed =
    groups.length > 0 && failure === undefined && groups.every(({ runs }) => runs.every(({ status }) => status === 'passed'));
  if (!hasPassed) return SIGNS.failed;
  return headline.colour === 'green' ? SIGNS.passed : EXPECTED_FAILURE;
};

/** Formats a name as code, so that `@name` mentions no user and `:key:` is no emoji. */
const code = (text: string): string => {
  const shown = cutTo(escapeText(text), LONGEST_NAME);
  if (/^[^`|\\]+$/.test(shown) && shown.trim() === shown) return `\`${shown}\``;
  return `<code>${shown.replace(/[^\w ]/gu, (character) => `&#${character.codePointAt(0)};`)}</code>`;
};

/** A code block. Its fence is longer than any fence in the text. */
const block = (lines: readonly string[]): string => {
  const text = lines.map(escapeText).join('\n').slice(0, LONGEST_STORY);
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}text\n${text}\n${fence}`;
};

const folded = (summary: string, content: readonly string[]): string[] => [
  `<details><summary>${summary}</summary>`,
  ...content,
  '</details>',
];

const rowOf = (run: ScoredRun): string => {
  const { scenario, lock, trial, expected, accepted } = run.result;
  const which = trial === undefined ? '' : ` (${trial})`;
  const verdict = `${run.word}${accepted === undefined ? '' : `: ${code(accepted)}`}`;
  const what = scenario === '' ? 'logs | ' : `${code(scenario)} | ${code(lock)}${which}`;
  return `| ${signOf(run)} | ${what} | ${verdict} | ${code(expected)} | ${duration(durationOf(run.result))} |`;
};

const tableOf = (runs: readonly ScoredRun[]): string[] =>
  runs.length === 0
    ? []
    : [['| | scenario | lock | verdict | expected | time |', '|---|---|---|---|---|---|', ...runs.map(rowOf)].join('\n')];

/** Advice may name the user's key. Its own code spans stay. */
const prose = (text: string): string =>
  escapeText(text).replace(/`[^`]+`|[\\`*_<>[\]&@~]/g, (found) => (found.length > 1 ? found : `&#${found.charCodeAt(0)};`));

const mistakeBlocks = ({ title, breach, advice, shownBy }: SharedMistake): string[] => [
  `#### ${prose(title)}`,
  ...(breach ? [`In ${scenariosOf(shownBy).slice(0, STORIES).map(code).join(', ')}:`, block(proofInWords(breach))] : []),
  ...advice.map((text) => `**To change:** ${prose(text)}`),
];

export const renderMarkdown = (reported: Reported): string => {
  const card = scorecardOf(reported);
  const { headline, groups, skipped, failure } = card;
  const runs = groups.flatMap((group) => group.runs);
  const failed = runs.filter(({ status }) => status !== 'passed');
  const [inTable, withStory] = [new Set(runs.slice(0, ROWS)), new Set(failed.slice(0, STORIES))];
  const entryBlocks = ({ mistake, runs: members }: Entry): string[] => [
    ...(mistake ? mistakeBlocks(mistake) : []),
    ...tableOf(members.filter((run) => inTable.has(run))),
    ...members.filter((run) => withStory.has(run)).map(({ result }) => block([titleOf(result), ...storyOf(result, reported.display.cwd)])),
  ];
  const groupBlocks = ({ title, meaning, advice, entries, needsAction, runs: members }: Group): string[] => {
    const content = [meaning ?? [], advice ?? [], entries.flatMap(entryBlocks)].flat();
    if (needsAction) return [`### ${title}`, ...content];
    return runs.length === 1 ? content : folded(`${title}: ${plural(members.length, 'run')}`, content);
  };
  const skippedLines = skipped.map(({ scenario, lock, reason }) => `${scenario} on ${lock}: ${reason}`);
  return `${[
    `## ${headlineSign(card)} redlock-chaos: ${headlineInWords(headline, code)}`,
    ...(failure === undefined ? [] : [block([`Not all runs could be made: ${failure}`])]),
    ...groups.flatMap(groupBlocks),
    ...(runs.length > ROWS ? [`${runs.length - ROWS} more runs are not in the tables.`] : []),
    ...(failed.length > STORIES ? [`${failed.length - STORIES} more runs were not as expected. Their stories are not shown here.`] : []),
    ...(skipped.length > 0 ? folded(`Skipped: ${plural(skipped.length, 'run')}`, [block(skippedLines)]) : []),
  ].join('\n\n')}\n\n`;
};
