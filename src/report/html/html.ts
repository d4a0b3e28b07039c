/**
 * The `html` report: one self-contained page that works offline. Below the answer, each run is a
 * row that opens to its explanation, timeline and checks. Only the timelines and the search need
 * JavaScript, because many CI servers block scripts.
 */

import { readFileSync } from 'node:fs';
import { duration, plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import { reportPagePath } from '../../servers/runtime/package-root.ts';
import { type Answer, answerOf } from '../answer/answer.ts';
import { nameOn, runRowsOf } from '../answer/tables.ts';
import { durationOf } from '../outcome/trials.ts';
import { whyOf } from '../outcome/why-in-words.ts';
import type { Reported } from '../report.ts';
import { answerHtml } from './answer.ts';
import { MARKS } from './icons.ts';
import { headerOf, ratesOf, skippedOf } from './overview.ts';
import { pageStart } from './page-start.ts';
import { Proofs } from './proofs.ts';
import { drawingsOf } from './recovery.ts';
import { runDetails } from './run-details.ts';
import { html } from './text.ts';

const COLOURS = {
  fails: 'red',
  open: 'yellow',
  accepted: 'yellow',
  note: 'yellow',
  pass: 'green',
  untested: 'grey',
};

async function* runsOf(answer: Answer, reported: Reported, proofs: Proofs): AsyncGenerator<string> {
  const { runs } = reported;
  if (runs.length === 0) return;
  yield `<section id="runs" class="group"><h2>${plural(runs.length, 'run')}</h2>\n<div class="card">\n`;
  for (const { run, mark, label } of runRowsOf(answer)) {
    const row = `${MARKS[mark]}<b class="name">${html(nameOn(answer, run))}</b> <span class="word ${COLOURS[mark]}">${label}</span> <span class="why">${html(whyOf(run))}</span> <span class="time">${duration(durationOf(run))}</span>`;
    const details = await runDetails(run, reported, proofs);
    yield `<details id="run-${runs.indexOf(run)}" class="run"><summary class="row">${row}</summary>\n<div class="details">${details}</div></details>\n`;
  }
  yield '</div></section>\n';
}

/** A page of one run needs no list: it shows the details at once. */
const onlyRunOf = async (run: RunResult, reported: Reported, proofs: Proofs): Promise<string> =>
  `<section><div class="card"><article id="run-0" class="run"><div class="details">${await runDetails(run, reported, proofs)}</div></article></div></section>\n`;

export async function* renderHtml(reported: Reported): AsyncGenerator<string> {
  const { version, runs, skipped } = reported;
  const answer = answerOf(reported);
  const proofs = new Proofs(reported);
  const mainClass = answer.lock ? '' : ' class="several-locks"';
  const onlyRun = runs.length + skipped.length === 1 ? runs[0] : undefined;
  yield `${pageStart(answer.headline, version)}${headerOf(answer, onlyRun)}<main${mainClass}>\n${await answerHtml(answer, proofs)}${ratesOf(answer)}${drawingsOf(runs)}`;
  if (onlyRun) yield await onlyRunOf(onlyRun, reported, proofs);
  else yield* runsOf(answer, reported, proofs);
  yield `${skippedOf(answer)}</main>
<script>${readFileSync(reportPagePath('js'), 'utf8')}</script></body></html>
`;
}
