/**
 * The parts of the HTML report that cover all runs: the header with the headline and the counts,
 * the table of "what if" questions, the failure rates of repeated runs, and the skipped scenarios.
 * They render a `Scorecard`, the summary that all formats share. Its `test` is set only for the
 * command `test`.
 */

import { list, plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import { runNameOf } from '../outcome/run-in-words.ts';
import { asTrials } from '../outcome/trials.ts';
import { verdictInWords } from '../outcome/verdict-in-words.ts';
import { rateInWords } from '../outcome/violation-rate.ts';
import { type AnswerPart, partsInWords } from '../scorecard/answer-parts.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { nameOn, type Scorecard } from '../scorecard/scorecard.ts';
import { PIN_IN_WORDS } from '../scorecard/test-verdict.ts';
import { icon } from './icons.ts';
import { html, prose } from './text.ts';

const ICONS = { red: 'failed', yellow: 'warning', green: 'passed', grey: 'skipped' } as const;

/** Introductions for readers who do not know redlock-chaos, one for each kind of command. */
const ABOUT_RUNS =
  'Processes (c1, c2, …) competed for a lock on real servers while faults were injected. The lock must never admit two of them at once.';
const ABOUT_TEST =
  'Copies of your program (c1, c2, …) ran on real servers while faults were injected. The holder is the copy with the lock.';
const ABOUT_LOGS =
  'redlock-chaos read the logs and looked for two holders of one lock at once. It injected no faults.';

const FILES_SHOWN = 5;

/**
 * Says what was tested. If other programs' logs were judged, there is no lock or server, so it
 * names the log files.
 */
const subjectOf = ({ lock, servers }: Scorecard, runs: readonly RunResult[]): string => {
  // `lock` is set only if all runs tested the same one.
  if (lock) {
    return `${lock.isCustom ? 'Your lock' : 'The built-in lock'} <code title="${html(lock.name)}">${html(lock.shortName)}</code> on ${html(servers)}`;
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

/**
 * A paragraph on whether the verdict of a single run was expected. `accepted` is the user's reason
 * for tolerating its failure.
 */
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

/** The page's header. `onlyRun` is given if the page shows just that run. */
export const headerOf = (
  card: Scorecard,
  runs: readonly RunResult[],
  onlyRun: RunResult | undefined,
): string => {
  const { headline, scope, failure } = card;
  const subject = subjectOf(card, runs);
  // A check of logs has no scenario.
  const about = runs.some(({ scenario }) => scenario !== '') ? ABOUT_RUNS : ABOUT_LOGS;
  // Advice on failures that `test` lets pass, what could not be observed, and what was not tested.
  const notes = [...(card.test?.remedies ?? []), ...scope.witness, ...scope.questions];
  return [
    `<header>\n<h1>${icon(ICONS[headline.colour], headline.colour)}<span>${html(headlineInWords(headline))}</span></h1>\n`,
    subject === '' ? '' : `<p class="subject">${subject}</p>\n`,
    onlyRun ? remarkOn(onlyRun) : '',
    ...notes.map((text) => `<p class="remark">${prose(text)}</p>\n`),
    // `pin` is the `--require` option that demands everything that the lock survives today.
    card.test?.pin
      ? `<p class="remark">${PIN_IN_WORDS} <code>${html(card.test.pin)}</code></p>\n`
      : '',
    runs.length === 0 ? '' : `<p class="about">${card.test ? ABOUT_TEST : about}</p>\n`,
    failure === undefined
      ? ''
      : `<p class="alert">Not all runs could be made: ${html(failure)}</p>\n`,
    // The headline of `test` counts situations, and counts of runs would seem to contradict it.
    onlyRun || card.test ? '' : countsOf(card),
    '</header>\n',
  ].join('');
};

/** A fragment of an answer: plain text, or the name of a scenario, which links to its run. */
const partOf = (part: AnswerPart): string => {
  if (typeof part === 'string') return prose(part);
  return part.run
    ? `<a href="#run-${part.run.index}">${html(runNameOf(part.run.result))}</a>`
    : html(part.name);
};

/**
 * The short answer (the `effect` on the user's work), which opens to the evidence if that says
 * more.
 */
const foldedEvidence = (effect: string, parts: readonly AnswerPart[]): string =>
  partsInWords(parts) === effect
    ? prose(effect)
    : `<details><summary>${prose(effect)}</summary>${parts.map(partOf).join('')}</details>`;

/** The table of questions. Empty unless all runs tested the same lock of the user's own. */
export const questionsOf = ({ table, test }: Scorecard): string => {
  const rows = table.map(
    ({ colour, question, label, effect, parts }) =>
      `<li class="answer">${icon(ICONS[colour], colour)}<b>${question}</b> <span class="word ${colour}">${label}</span> <div class="why">${test ? foldedEvidence(effect, parts) : parts.map(partOf).join('')}</div></li>`,
  );
  return rows.length === 0
    ? ''
    : `<section id="questions"><h2>What if …</h2><ul class="card">\n${rows.join('\n')}\n</ul></section>\n`;
};

/** How often each scenario failed. Empty unless one was repeated with `--trials`. */
export const ratesOf = (card: Scorecard, runs: readonly RunResult[]): string => {
  // `asTrials` gives one summary for each scenario and lock, with the `count` of its runs.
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
