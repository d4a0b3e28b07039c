/**
 * The parts of the HTML report that cover all runs: the header with the headline and the counts,
 * the failure rates of repeated runs, and the skipped scenarios.
 */

import { list, plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import { asTrials } from '../outcome/trials.ts';
import { verdictInWords } from '../outcome/verdict-in-words.ts';
import { rateInWords } from '../outcome/violation-rate.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { nameOn, type Scorecard } from '../scorecard/scorecard.ts';
import { objectionInWords } from '../scorecard/test-objections.ts';
import { PIN_IN_WORDS } from '../scorecard/test-verdict.ts';
import { icon, iconOfColour } from './icons.ts';
import { html, prose } from './text.ts';

const ABOUT_LOGS =
  'redlock-chaos read the logs and looked for two holders of one lock at once. It injected no faults.';

/** An introduction for readers who do not know redlock-chaos. */
const aboutOf = ({ lock, subject, answers }: Scorecard, runs: readonly RunResult[]): string => {
  // A check of logs has no scenario.
  if (runs.every(({ scenario }) => scenario === '')) return ABOUT_LOGS;
  if (!lock?.isCustom) {
    return 'Several processes (c1, c2, …) competed for a lock on real servers while faults were injected. The lock must never admit two of them at once.';
  }
  // The names of instances with roles, such as `worker-1`, need no explanation.
  const names = answers.some(({ ofRoles }) => ofRoles) ? '' : ' They are called c1, c2 and so on.';
  const holder = subject.hasLock ? ' The holder is the instance that has the lock.' : '';
  return `The test ran several instances of your program against real servers.${names}${holder}`;
};

const FILES_SHOWN = 5;

/**
 * Says what was tested. If other programs' logs were judged, there is no lock or server, so it
 * names the log files.
 */
const subjectOf = ({ lock, servers, subject }: Scorecard, runs: readonly RunResult[]): string => {
  if (lock) {
    return `${lock.isCustom ? `Your ${subject.noun}` : 'The built-in lock'} <code title="${html(lock.name)}">${html(lock.shortName)}</code> on ${html(servers)}`;
  }
  // Findings in logs quote their lines, and so name the files.
  const quotes = runs.flatMap(({ checks }) =>
    checks.flatMap(({ findings }) => findings.flatMap(({ quotes = [] }) => quotes)),
  );
  const files = [...new Set(quotes.map(({ file }) => file))];
  // The name of the lock is empty in a check of logs.
  const locks = new Set(runs.flatMap((run) => run.lock || []));
  if (locks.size > 0) return `${plural(locks.size, 'lock')} on ${html(servers)}`;
  const hiddenCount = files.length - FILES_SHOWN;
  return list([
    ...files.slice(0, FILES_SHOWN).map((file) => `<code>${html(file)}</code>`),
    ...(hiddenCount > 0 ? [`${hiddenCount} more`] : []),
  ]);
};

/** A paragraph on whether the verdict of a single run was expected. */
const remarkOn = (run: RunResult): string => {
  const remark =
    run.accepted === undefined
      ? verdictInWords(run).remark.replace(/^\((.*)\)$/, '$1')
      : `accepted: ${run.accepted}`;
  return remark === ''
    ? ''
    : `<p class="remark">${html(remark.charAt(0).toUpperCase() + remark.slice(1))}.</p>\n`;
};

/** A bar of all runs, and a link to each group. */
const countsOf = ({ groups, skipped }: Scorecard): string => {
  const bar = groups.map(
    ({ colour, runs }) => `<i class="${colour}" style="flex:${runs.length}"></i>`,
  );
  const link = (id: string, colour: string, count: number, label: string): string =>
    `<a href="#${id}"><i class="${colour}"></i><b>${count}</b> ${label}</a>`;
  const links = [
    ...groups.map(({ name, colour, runs, label }) => link(name, colour, runs.length, label)),
    ...(skipped.length > 0 ? [link('skipped', 'grey', skipped.length, 'skipped')] : []),
  ];
  return `<div class="bar" aria-hidden="true">${bar.join('')}</div>\n<nav class="counts" aria-label="Groups of runs">${links.join('')}</nav>\n`;
};

/**
 * @param onlyRun is given if the page shows just that run
 * @param failovers the HTML of their table, which stands right below the headline
 */
export const headerOf = (
  card: Scorecard,
  runs: readonly RunResult[],
  onlyRun: RunResult | undefined,
  failovers: string,
): string => {
  const { headline, scope, failure } = card;
  const subject = subjectOf(card, runs);
  // The header of a `test` shows only its objections and its advice. Its other notes follow the
  // findings, in `coverageOf`.
  const notes = card.test
    ? [...card.test.objections.map(objectionInWords), ...card.test.remedies]
    : [...scope.witness, ...scope.questions];
  return [
    `<header>\n<h1>${iconOfColour(headline.colour)}<span>${html(headlineInWords(headline))}</span></h1>\n`,
    subject === '' ? '' : `<p class="subject">${subject}</p>\n`,
    failovers,
    onlyRun ? remarkOn(onlyRun) : '',
    ...notes.map((text) => `<p class="remark">${prose(text)}</p>\n`),
    runs.length === 0 ? '' : `<p class="about">${aboutOf(card, runs)}</p>\n`,
    failure === undefined
      ? ''
      : `<p class="alert">Not all runs could be made: ${html(failure)}</p>\n`,
    // The headline of `test` counts situations, and counts of runs would seem to contradict it.
    onlyRun || card.test ? '' : countsOf(card),
    '</header>\n',
  ].join('');
};

/** What `test` has tried, and what it has left out. Empty for other commands. */
export const coverageOf = ({ test, scope }: Scorecard): string => {
  if (!test) return '';
  const isInHeader = (note: string): boolean =>
    test.objections.map(objectionInWords).includes(note);
  const notes = [...scope.questions, ...scope.witness].filter((note) => !isInHeader(note));
  const paragraphs = [
    ...notes.map(prose),
    ...(test.pin ? [`${PIN_IN_WORDS} <code>${html(test.pin)}</code>`] : []),
  ].map((content) => `<p class="remark">${content}</p>\n`);
  return paragraphs.length === 0
    ? ''
    : `<section><h2>What the test covered</h2>\n${paragraphs.join('')}</section>\n`;
};

/** How often each scenario failed. Empty unless one was repeated with `--trials`. */
export const ratesOf = (card: Scorecard, runs: readonly RunResult[]): string => {
  const rows = asTrials(runs)
    .filter(({ count }) => count > 1)
    .map(
      (trials) =>
        `<dt>${html(nameOn(card, trials))}</dt><dd>${trials.asExpected} of ${trials.count} as expected; ${rateInWords(trials.rate)}</dd>`,
    );
  return rows.length === 0
    ? ''
    : `<section><h2>Trials</h2><dl class="card">${rows.join('\n')}</dl></section>\n`;
};

/** The skipped scenarios as one line, which opens to the reasons. */
export const skippedOf = (card: Scorecard): string => {
  const { skipped } = card;
  if (skipped.length === 0) return '';
  const names = [...new Set(skipped.map(({ scenario }) => scenario))].join(', ');
  const reasons = skipped.map(
    (run) => `<dt>${html(nameOn(card, run))}</dt><dd>${html(run.reason)}</dd>`,
  );
  return `<details id="skipped" class="card skipped"><summary class="row">${icon('skipped', 'grey')}<b>${skipped.length} skipped</b> <span class="names">${html(names)}</span></summary>
<dl>${reasons.join('\n')}</dl></details>\n`;
};
