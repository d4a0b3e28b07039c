/**
 * The `html` report: one self-contained page that works offline. Each run is a row that opens to
 * its explanation, timeline and checks. Only the timelines and the search need JavaScript, because
 * many CI servers block scripts.
 */

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { hasFailed } from '../../judge/verdict/failure-class.ts';
import { duration, plural } from '../../model/phrases.ts';
import { reportPagePath } from '../../servers/runtime/package-root.ts';
import { durationOf } from '../outcome/trials.ts';
import type { Reported } from '../report.ts';
import { isProofOf } from '../scorecard/findings.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { type Group, nameOn, type Scorecard, scorecardOf } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { failoversOf } from './failover-table.ts';
import { findingBoxOf, findingListOf } from './findings.ts';
import { icon } from './icons.ts';
import { mistakeOf } from './mistake.ts';
import { coverageOf, headerOf, ratesOf, skippedOf } from './overview.ts';
import { findingBehind, Proofs } from './proofs.ts';
import { recoveryOf } from './recovery.ts';
import { runDetails } from './run-details.ts';
import { situationsOf } from './situations.ts';
import { html } from './text.ts';

/** The page loads nothing from the network. */
const CONTENT_SECURITY_POLICY =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'";

/** The paragraph below a group's title, which explains the title and says what to do. */
const adviceOf = ({ meaning, advice }: Group): string => {
  const text = [meaning ?? [], advice ?? []].flat().join(' ');
  return text === '' ? '' : `<p class="advice">${html(text)}</p>\n`;
};

/**
 * The row of a run. Its icon has the colour of its group, as in the bar at the top of the page, so
 * only a bug or an unexplained failure gets a red cross. In a green group, the label is green too.
 */
const rowOfRun = (
  card: Scorecard,
  group: Group,
  { result, status, label, colour, why }: ScoredRun,
): string => {
  // `status` is what CI sees. The command `test` lets some failures pass, such as a known limit,
  // and only `hasFailed` still shows those.
  const hasLockFailed = status === 'failed' || hasFailed(result);
  const isWarning = hasLockFailed && group.colour !== 'red';
  const sign = icon(isWarning ? 'warning' : status, group.colour);
  const labelColour = group.colour === 'green' ? 'green' : colour;
  return `<summary class="row">${sign}<b class="name">${html(nameOn(card, result))}</b> <span class="word ${labelColour}">${label}</span> <span class="why">${html(why)}</span> <span class="time">${duration(durationOf(result))}</span></summary>`;
};

const foldedRun = (card: Scorecard, group: Group, run: ScoredRun, details: string): string =>
  `<details id="run-${run.index}" class="run">${rowOfRun(card, group, run)}\n<div class="details">${details}</div></details>\n`;

/** The section of a group, with a box for each entry. */
async function* groupOf(
  card: Scorecard,
  group: Group,
  reported: Reported,
  proofs: Proofs,
): AsyncGenerator<string> {
  const { name, title, entries, runs } = group;
  yield `<section id="${name}" class="group"><h2>${html(title)} <span class="count">${plural(runs.length, 'run')}</span></h2>\n`;
  yield adviceOf(group);
  for (const { mistake, runs: members } of entries) {
    // A run with several bugs is listed only under its first. The boxes of its other bugs link to
    // it.
    const elsewhere = mistake?.shownBy.filter((run) => !members.includes(run));
    yield '<div class="card">\n';
    if (mistake) yield await mistakeOf(mistake, mistake.shownBy[0]?.result, proofs, elsewhere);
    for (const run of members) {
      const isAdviceShownAbove = mistake !== undefined;
      const details = await runDetails(run.result, reported, proofs, isAdviceShownAbove);
      yield foldedRun(card, group, run, details);
    }
    yield '</div>\n';
  }
  yield '</section>\n';
}

/** The list of the findings of `test`, and then a box for each, with the runs that prove it. */
async function* findingsOf(
  card: Scorecard,
  reported: Reported,
  proofs: Proofs,
): AsyncGenerator<string> {
  if (!card.test?.findings.length) return;
  yield `<section id="findings" class="group">${findingListOf(card.test)}`;
  const allRuns = card.groups.flatMap((group) => group.runs.map((run) => ({ group, run })));
  for (const finding of card.test.findings) {
    const provingRuns = allRuns.filter(({ run }) => isProofOf(finding, run.result));
    const runWithProof = provingRuns.find(
      ({ run }) => basename(run.result.folder) === finding.folder,
    )?.run.result;
    yield `<div class="card">${findingBoxOf(finding, runWithProof && (await proofs.html(runWithProof, findingBehind(runWithProof))))}`;
    const isAdviceShownAbove = true;
    for (const { group, run } of provingRuns) {
      const details = await runDetails(run.result, reported, proofs, isAdviceShownAbove);
      yield foldedRun(card, group, run, details);
    }
    yield '</div>\n';
  }
  yield '</section>\n';
}

/** A page of one run needs no list: it shows the details at once. */
const onlyRunOf = async (group: Group, reported: Reported, proofs: Proofs): Promise<string> => {
  const [run] = group.runs;
  const mistakes = group.entries.flatMap(({ mistake }) => mistake ?? []);
  if (!run) return '';
  const advice = adviceOf(group);
  const heading = mistakes.length > 0 || advice !== '' ? `<h2>${html(group.title)}</h2>\n` : '';
  const isAdviceShownAbove = mistakes.length > 0;
  const boxes = await Promise.all(
    mistakes.map((mistake) => mistakeOf(mistake, run.result, proofs)),
  );
  const details = await runDetails(run.result, reported, proofs, isAdviceShownAbove);
  return `<section>${heading}${advice}<div class="card">${boxes.join('')}
<article id="run-${run.index}" class="run"><div class="details">${details}</div></article></div></section>\n`;
};

export async function* renderHtml(reported: Reported): AsyncGenerator<string> {
  const { version, runs, skipped } = reported;
  const card = scorecardOf(reported);
  const proofs = new Proofs(reported);
  const mainClass = card.lock ? '' : ' class="several-locks"';
  const onlyRun = runs.length + skipped.length === 1 ? runs[0] : undefined;
  yield `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${CONTENT_SECURITY_POLICY}">
<title>${html(headlineInWords(card.headline))} · redlock-chaos</title>
<style>${readFileSync(reportPagePath('css'), 'utf8')}</style></head><body>
<div class="top"><p class="brand"><b>redlock-chaos</b> ${html(version)}</p></div>
${headerOf(card, runs, onlyRun, failoversOf(card, reported.test))}<main${mainClass}>\n${ratesOf(card, runs)}`;
  yield* findingsOf(card, reported, proofs);
  const urgentGroups = card.remainingGroups.filter(({ needsAction }) => needsAction);
  const otherGroups = card.remainingGroups.filter(({ needsAction }) => !needsAction);
  // The overview, which is already HTML, goes between the two kinds of group.
  const overview = (await situationsOf(card, proofs)) + recoveryOf(reported) + coverageOf(card);
  for (const section of [...urgentGroups, overview, ...otherGroups]) {
    if (typeof section === 'string') yield section;
    else if (onlyRun) yield await onlyRunOf(section, reported, proofs);
    else yield* groupOf(card, section, reported, proofs);
  }
  yield `${skippedOf(card)}</main>
<script>${readFileSync(reportPagePath('js'), 'utf8')}</script></body></html>
`;
}
