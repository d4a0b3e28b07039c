/**
 * The scorecard as one page that works offline. Each run is a row that opens to its story, timeline
 * and checks. Only the timelines and the search need scripts, because many CI servers block them.
 */
import { readFileSync } from 'node:fs';
import { hasFailed } from '../../judge/verdict/failure-class.ts';
import { duration, plural } from '../../model/phrases.ts';
import { reportPagePath } from '../../servers/runtime/package-root.ts';
import { durationOf } from '../outcome/trials.ts';
import type { Reported } from '../report.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { type Group, nameOn, type Scorecard, scorecardOf } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { icon } from './icons.ts';
import { mistakeOf } from './mistake.ts';
import { headerOf, questionsOf, ratesOf, skippedOf } from './overview.ts';
import { runDetails } from './run-details.ts';
import { html } from './text.ts';

/** The page loads nothing from the network. */
const POLICY = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'";

const adviceOf = ({ meaning, advice }: Group): string => {
  const text = [meaning ?? [], advice ?? []].flat().join(' ');
  return text === '' ? '' : `<p class="advice">${html(text)}</p>\n`;
};

/**
 * The sign has the colour of the group, as in the bar above: only a bug or an unexplained failure
 * is a red cross. A harmless run is green throughout.
 */
const summaryOf = (
  card: Scorecard,
  group: Group,
  { result, status, label, colour, why }: ScoredRun,
): string =>
  `<summary class="row">${icon((status === 'failed' || hasFailed(result)) && group.colour !== 'red' ? 'warning' : status, group.colour)}<b class="name">${html(nameOn(card, result))}</b> <span class="word ${group.colour === 'green' ? 'green' : colour}">${label}</span> <span class="why">${html(why)}</span> <span class="time">${duration(durationOf(result))}</span></summary>`;

async function* groupOf(card: Scorecard, group: Group, reported: Reported): AsyncGenerator<string> {
  const { name, title, entries, runs } = group;
  yield `<section id="${name}" class="group"><h2>${html(title)} <span class="count">${plural(runs.length, 'run')}</span></h2>\n`;
  yield adviceOf(group);
  for (const { mistake, runs: members } of entries) {
    const elsewhere = mistake?.shownBy.filter((run) => !members.includes(run));
    yield `<div class="card">\n${mistake ? mistakeOf(mistake, elsewhere) : ''}`;
    for (const run of members) {
      const details = await runDetails(run.result, reported, mistake !== undefined);
      yield `<details id="run-${run.index}" class="run">${summaryOf(card, group, run)}\n<div class="details">${details}</div></details>\n`;
    }
    yield '</div>\n';
  }
  yield '</section>\n';
}

/** A page of one run needs no list: it shows the details at once. */
const onlyRunOf = async (group: Group, reported: Reported): Promise<string> => {
  const [run] = group.runs;
  const mistakes = group.entries.flatMap(({ mistake }) => mistake ?? []);
  if (!run) return '';
  const advice = adviceOf(group);
  const heading = mistakes.length > 0 || advice !== '' ? `<h2>${html(group.title)}</h2>\n` : '';
  const details = await runDetails(run.result, reported, mistakes.length > 0);
  return `<section>${heading}${advice}<div class="card">${mistakes.map((mistake) => mistakeOf(mistake)).join('')}
<article id="run-${run.index}" class="run"><div class="details">${details}</div></article></div></section>\n`;
};

export async function* renderHtml(reported: Reported): AsyncGenerator<string> {
  const { version, runs, skipped } = reported;
  const card = scorecardOf(reported);
  const only = runs.length + skipped.length === 1 ? runs[0] : undefined;
  yield `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<title>${html(headlineInWords(card.headline))} · redlock-chaos</title>
<style>${readFileSync(reportPagePath('css'), 'utf8')}</style></head><body>
<div class="top"><p class="brand"><b>redlock-chaos</b> ${html(version)}</p></div>
${headerOf(card, runs, only)}<main${card.lock ? '' : ' class="several-locks"'}>\n${ratesOf(card, runs)}`;
  const urgent = card.groups.filter(({ needsAction }) => needsAction);
  const others = card.groups.filter(({ needsAction }) => !needsAction);
  for (const part of [...urgent, questionsOf(card), ...others]) {
    if (typeof part === 'string') yield part;
    else if (only) yield await onlyRunOf(part, reported);
    else yield* groupOf(card, part, reported);
  }
  yield `${skippedOf(card)}</main>
<script>${readFileSync(reportPagePath('js'), 'utf8')}</script></body></html>
`;
}
