/**
 * One page that works offline: a table of the runs, then the story, checks and timeline of each. Only the timelines need scripts, because many
 * CI servers block them.
 */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { reportPagePath } from '../../infra/package-root.ts';
import type { CheckName } from '../../model/expectation.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { adviceFor, commonFailuresInWords, failsForEveryLockOfItsKind } from '../outcome/own-mistakes.ts';
import { addedToReplay, titleOf, triesOf } from '../outcome/run-in-words.ts';
import { testStatusOf } from '../outcome/test-status.ts';
import { totalsOf } from '../outcome/totals.ts';
import { durationOf } from '../outcome/trials.ts';
import { colonBefore, VERDICT_COLOURS, verdictInWords, verdictWord } from '../outcome/verdict-in-words.ts';
import type { Reported } from '../report.ts';
import { timelineOf } from '../timeline/excerpt.ts';
import { pictureOf } from './picture.ts';
import { dataIn, html } from './text.ts';

/** What each check requires, for readers who do not know its name. */
const CHECK_IN_WORDS: Readonly<Record<CheckName, string>> = {
  'mutual-exclusion': 'never two inside at once',
  'once-per': 'work is done once in each period',
  ledger: 'no update is lost',
  fencing: 'fencing tokens grow',
  grant: 'the lease has not ended when the lock is granted',
  continuity: 'nobody extends a lock that was lost',
  release: "nobody removes another's key",
  residue: 'no key stays behind',
  liveness: 'the lock works again after a fault',
  thresholds: 'no limit is exceeded',
  'lost-signal': 'a holder learns that it lost the lock',
  coverage: 'faults came while the lock was held and wanted',
};

/** The longest history that is drawn. The page then opens in a second or two. */
const MOST_LINES = 150_000;

const SIGNS = { passed: '✓', failed: '✗', error: '?' } as const;

/** The page loads nothing from the network. */
const POLICY = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'";

const inWords = (run: RunResult): string => {
  const { word, remark } = verdictInWords(run);
  return `${word}${colonBefore(remark)} ${remark}`.trim();
};

/** The class gives the verdict its colour, and the tick of a run that came out as expected. */
const classOf = (run: RunResult): string => VERDICT_COLOURS[verdictWord(run)];

/** A history from another tool has neither scenario nor lock. */
const nameOf = (run: RunResult, cwd: string): string => (run.scenario === '' ? relative(cwd, run.folder) || '.' : titleOf(run));

/** The verdict of a single run, or how many runs were as expected. */
const headline = (reported: Reported): string => {
  const [only, another] = reported.runs;
  if (only && !another && reported.skipped.length === 0) return `${nameOf(only, reported.display.cwd)}: ${verdictWord(only)}`;
  const { runs, asExpected, judged, skipped } = totalsOf(reported);
  const rest = [
    ...(judged < runs ? [`${plural(runs - judged, 'run')} proved nothing`] : []),
    ...(skipped > 0 ? [`${skipped} skipped`] : []),
  ];
  return [`${asExpected} of ${plural(runs, 'run')} as expected`, ...rest].join(', ');
};

/** The worst first. */
const ORDER = ['failed', 'error', 'passed'] as const;

const tableOf = ({ runs, skipped, display }: Reported): string => {
  if (runs.length + skipped.length < 2) return '';
  const all = runs.map((run, index) => ({ run, index, status: testStatusOf(run) }));
  const isCommon = ({ run, status }: (typeof all)[number]): boolean => status !== 'passed' && failsForEveryLockOfItsKind(run);
  const rowsOf = (some: typeof all): string[] =>
    some
      .toSorted((one, other) => ORDER.indexOf(one.status) - ORDER.indexOf(other.status))
      .map(
        ({ run, index, status }) =>
          `<tr class="${status}"><td${status === 'passed' ? ` class="${classOf(run)}"` : ''}>${SIGNS[status]}</td><td><a href="#run-${index}">${html(nameOf(run, display.cwd))}</a></td><td class="${classOf(run)}">${html(inWords(run))}</td><td>${duration(durationOf(run))}</td></tr>`,
      );
  const skippedRows = skipped.map(
    ({ scenario, lock, reason }) =>
      `<tr class="skipped"><td>–</td><td>${html(`${scenario} on ${lock}`)}</td><td>skipped: ${html(reason)}</td><td></td></tr>`,
  );
  const table = (id: string, rows: readonly string[]): string =>
    `<table${id}><thead><tr><th>as expected</th><th>run</th><th>verdict</th><th>time</th></tr></thead><tbody>\n${rows.join('\n')}\n</tbody></table>\n`;
  const common = all.filter(isCommon);
  const folded =
    common.length === 0
      ? ''
      : `<details class="common"><summary>${html(commonFailuresInWords(common.map(({ run }) => run)))}: ${plural(common.length, 'run')}</summary>\n${table('', rowsOf(common))}</details>\n`;
  return table(' id="runs"', [...rowsOf(all.filter((one) => !isCommon(one))), ...skippedRows]) + folded;
};

/** `zero`: the start of the workload. */
const findingOf = ({ text, from, to, lines, quotes, counts, why }: Finding, zero: number | undefined): string => {
  const [first, last] = [from, to ?? from].map((at) => (at === undefined || zero === undefined ? undefined : (at - zero) / 1e6));
  const show = first === undefined ? '' : ` <button hidden data-from="${first}" data-to="${last}">show</button>`;
  const where = quotes
    ? `<pre>${quotes.map((quote) => html(`${quote.file}:${quote.line}  ${quote.text}`)).join('\n')}</pre>`
    : lines.length === 0
      ? ''
      : ` <small>history, line ${lines.join(', ')}</small>`;
  return `<li>${html(text)}${counts ? '' : ` It does not count${why === undefined ? '' : `: ${html(why)}`}.`}${where}${show}</li>`;
};

const CHECKS = { pass: '✓', fail: '✗', inconclusive: '?', unknown: '?', info: '–' } as const;

const checkOf = ({ name, verdict, measured, findings }: CheckResult, zero: number | undefined): string => {
  const found = findings.length === 0 ? '' : `<ul>${findings.map((finding) => findingOf(finding, zero)).join('')}</ul>`;
  return `<tr class="${verdict}"><td>${CHECKS[verdict]}</td><td>${name}<br><small>${html(CHECK_IN_WORDS[name])}</small></td><td>${html(`${measured.what}: ${measured.value}`)}${found}</td></tr>`;
};

const paragraphs = (lines: readonly string[]): string => lines.map((line) => `<p>${html(line)}</p>`).join('\n');

const runOf = async (run: RunResult, index: number, { historyOf, display, runs }: Reported): Promise<string> => {
  const timeline = await timelineOf(run, historyOf(run), MOST_LINES);
  const status = testStatusOf(run);
  const folder = relative(display.cwd, run.folder) || '.';
  const again = ` Seed ${html(run.seed)}, ${html(run.infra)}. Again: <code>redlock-chaos run --replay ${html(folder + addedToReplay(run))}</code>`;
  const open = runs.length === 1 || (status !== 'passed' && !failsForEveryLockOfItsKind(run)) ? ' open' : '';
  const change = adviceFor(run)?.change;
  const picture =
    timeline && timeline.keys.length > 0
      ? `<figure class="picture"><script type="application/json">${dataIn(pictureOf(timeline))}</script></figure>`
      : '<p>There is no timeline: the history was removed, is too long, or no contender started.</p>';
  return `<details id="run-${index}" class="run ${status}"${open}>
<summary><h2>${html(nameOf(run, display.cwd))}</h2> <strong class="${classOf(run)}">${html(inWords(run))}</strong></summary>
${paragraphs([...(run.failure === undefined ? [] : [`Failed: ${run.failure}`]), ...run.outcome, ...(change === undefined ? [] : [change]), ...run.doubts, ...triesOf(run, display.cwd)])}
${picture}
<table class="checks"><tbody>
${run.checks.map((check) => checkOf(check, timeline?.zero)).join('\n')}
</tbody></table>
${run.scenario === '' ? '' : `<p><small>History: ${html(folder)}/history.jsonl, ${plural(run.events, 'event')}.${again}</small></p>\n`}</details>
`;
};

/** For readers who do not know redlock-chaos. A log from another tool has no faults. */
const introduction = ({ runs }: Reported): string =>
  runs.some(({ scenario }) => scenario !== '')
    ? '<p>Processes (c1, c2, …) competed for a lock on real servers, while redlock-chaos injected faults. The lock must never let two of them in at once.</p>\n'
    : '';

export async function* renderHtml(reported: Reported): AsyncGenerator<string> {
  const { version, runs, failure } = reported;
  const title = html(headline(reported));
  yield `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<title>redlock-chaos: ${title}</title>
<style>${readFileSync(reportPagePath('css'), 'utf8')}</style></head><body>
<h1>${title}</h1>
${introduction(reported)}${failure === undefined ? '' : `<p class="failed">Not all runs could be made: ${html(failure)}</p>\n`}${tableOf(reported)}`;
  for (const [index, run] of runs.entries()) yield await runOf(run, index, reported);
  yield `<footer><small>redlock-chaos ${html(version)}</small></footer>
<script>${readFileSync(reportPagePath('js'), 'utf8')}</script></body></html>
`;
}
