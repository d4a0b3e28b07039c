/**
 * The parts of the HTML report that cover all runs: the header with the headline,
 * the failure rates of repeated runs, and the skipped scenarios.
 */

import { list, plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Answer } from '../answer/answer.ts';
import { markOfAnswer, nameOn } from '../answer/tables.ts';
import { asTrials } from '../outcome/trials.ts';
import { verdictInWords } from '../outcome/verdict-in-words.ts';
import { rateInWords } from '../outcome/violation-rate.ts';
import { whySkipped } from '../outcome/why-in-words.ts';
import { icon, MARKS } from './icons.ts';
import { html } from './text.ts';

const ABOUT_LOGS =
  'redlock-chaos read the logs and looked for two holders of one lock at once. It injected no faults.';

/** An introduction for readers who do not know redlock-chaos. */
const aboutOf = ({ lock, subject, situations }: Answer, runs: readonly RunResult[]): string => {
  // A check of logs has no scenario.
  if (runs.every(({ scenario }) => scenario === '')) return ABOUT_LOGS;
  if (!lock?.isCustom) {
    return 'Several processes (c1, c2, …) competed for a lock on real servers while faults were injected. The lock must never admit two of them at once.';
  }
  // The names of instances with roles, such as `worker-1`, need no explanation.
  const names = situations.rows.some(({ role }) => role)
    ? ''
    : ' They are called c1, c2 and so on.';
  const holder = subject.hasLock ? ' The holder is the instance that has the lock.' : '';
  return `The test ran several instances of your program against real servers.${names}${holder}`;
};

const FILES_SHOWN = 5;

/**
 * Says what was tested. If other programs' logs were judged, there is no lock or server, so it
 * names the log files.
 */
const subjectOf = ({ lock, servers, subject }: Answer, runs: readonly RunResult[]): string => {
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

/** @param onlyRun is given if the page shows just that run */
export const headerOf = (answer: Answer, onlyRun: RunResult | undefined): string => {
  const { runs } = answer.results;
  const subject = subjectOf(answer, runs);
  return [
    `<header data-exit-code="${answer.exitCode}">\n<h1>${MARKS[markOfAnswer(answer)]}<span>${html(answer.headline)}</span></h1>\n`,
    subject === '' ? '' : `<p class="subject">${subject}</p>\n`,
    onlyRun && !answer.lock?.isCustom ? remarkOn(onlyRun) : '',
    runs.length === 0 ? '' : `<p class="about">${aboutOf(answer, runs)}</p>\n`,
    '</header>\n',
  ].join('');
};

/** How often each scenario failed. Empty unless one was repeated with `--trials`. */
export const ratesOf = (answer: Answer): string => {
  const rows = asTrials(answer.results.runs)
    .filter(({ count }) => count > 1)
    .map(
      (trials) =>
        `<dt>${html(nameOn(answer, trials))}</dt><dd>${trials.asExpected} of ${trials.count} as expected; ${rateInWords(trials.rate)}</dd>`,
    );
  return rows.length === 0
    ? ''
    : `<section><h2>Repetitions</h2><dl class="card">${rows.join('\n')}</dl></section>\n`;
};

/** The skipped scenarios as one line, which opens to the reasons. */
export const skippedOf = (answer: Answer): string => {
  const { skipped } = answer.results;
  if (skipped.length === 0) return '';
  const names = [...new Set(skipped.map(({ scenario }) => scenario))].join(', ');
  const reasons = skipped.map(
    (run) => `<dt>${html(nameOn(answer, run))}</dt><dd>${html(whySkipped(run))}</dd>`,
  );
  return `<details id="skipped" class="card skipped"><summary class="row">${icon('skipped', 'grey')}<b>${skipped.length} skipped</b> <span class="names">${html(names)}</span></summary>
<dl>${reasons.join('\n')}</dl></details>\n`;
};
