/**
 * Renders the "What if" table of the HTML report. Each row is a situation with its result, and
 * opens to the proof of each finding in that situation.
 */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import { grouped } from '../../model/grouped.ts';
import { caveatsIn, type Finding } from '../../model/verdict.ts';
import { runNameOf } from '../outcome/run-in-words.ts';
import type { Answer } from '../scorecard/answer.ts';
import { type AnswerPart, partsInWords } from '../scorecard/answer-parts.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { iconOfColour } from './icons.ts';
import { findingBehind, type Proofs } from './proofs.ts';
import { html, prose } from './text.ts';

interface RowFinding {
  readonly run: ScoredRun;
  /** Absent for a limit, which is nobody's mistake, and for a caveat of a run that passed. */
  readonly mistake?: Mistake;
  readonly finding: Finding | undefined;
}

const findingsOfRun = (run: ScoredRun): RowFinding[] => {
  const { result, mistakes, failureClass } = run;
  if (mistakes.length > 0) {
    return mistakes.map((mistake) => ({ run, mistake, finding: findingBehind(result, mistake) }));
  }
  if (failureClass) return [{ run, finding: findingBehind(result) }];
  return caveatsIn(result.checks).map((finding) => ({ run, finding }));
};

/** Several runs may show the same thing, and one proof of it is enough. */
const distinct = (findings: readonly RowFinding[]): RowFinding[] => {
  const alike = grouped(
    findings,
    ({ run, mistake, finding }) =>
      mistake?.breach?.label?.id ?? mistake?.title ?? run.failureClass ?? finding?.caveat,
  );
  return [...alike.values()].map(([first]) => first);
};

const elsewhereInWords = (count: number): string =>
  `The test found ${count === 1 ? 'this bug' : 'these bugs'} here too. It keeps one proof for each bug, and recorded ${count === 1 ? 'this one' : 'these'} in another situation.`;

const linkTo = ({ index, result }: ScoredRun): string =>
  `<a href="#run-${index}">${html(runNameOf(result))}</a>`;

const findingHtml = async ({ run, mistake, finding }: RowFinding, proofs: Proofs) => {
  const sentences = finding && !finding.quotes ? [finding.text] : run.result.outcome;
  return [
    '<div class="finding">',
    mistake ? `<h3 class="${mistake.kind}">${html(mistake.title)}</h3>` : '',
    ...sentences.map((sentence) => `<p>${html(sentence)}</p>`),
    await proofs.html(run.result, finding),
    `<p><small>For the timeline, and the command that repeats this, see ${linkTo(run)}.</small></p>`,
    '</div>',
  ].join('');
};

const partOf = (part: AnswerPart): string => {
  if (typeof part === 'string') return prose(part);
  return part.run ? linkTo(part.run) : html(part.name);
};

const rowHtml = async (row: Answer, card: Scorecard, proofs: Proofs): Promise<string> => {
  const { colour, question, label, effect, parts, outcome, runs, bugRuns = [] } = row;
  const provedHere = outcome === 'survives' ? [] : distinct(runs.flatMap(findingsOfRun));
  // Each bug of the data is proved once, so its run may belong to another situation.
  const provedElsewhere = distinct(
    bugRuns.filter((run) => !runs.includes(run)).flatMap(findingsOfRun),
  );
  // The evidence names the scenarios. The command `run` shows it in the row. `test` shows the
  // effect on the user's work there, and the evidence only when the row is opened.
  const evidence = parts.map(partOf).join('');
  const body = [
    provedElsewhere.length > 0
      ? `<p class="why">${elsewhereInWords(provedElsewhere.length)}</p>`
      : '',
  ];
  for (const finding of [...provedElsewhere, ...provedHere])
    body.push(await findingHtml(finding, proofs));
  if (card.test && partsInWords(parts) !== effect) body.push(`<p class="why">${evidence}</p>`);
  const content = body.join('');
  const cells = `${iconOfColour(colour)}<b>${html(question)}</b> <span class="word ${colour}">${html(label)}</span> <span class="why">${card.test ? prose(effect) : evidence}</span>`;
  return content === ''
    ? `<li><div class="answer">${cells}</div></li>`
    : `<li><details><summary class="answer">${cells}</summary><div class="details">${content}</div></details></li>`;
};

/** Empty unless all runs tested the same lock or application of the user's own. */
export const situationsOf = async (card: Scorecard, proofs: Proofs): Promise<string> => {
  const rows: string[] = [];
  // One after the other, since each may read a whole history.
  for (const row of card.table) rows.push(await rowHtml(row, card, proofs));
  return rows.length === 0
    ? ''
    : `<section id="questions"><h2>What if …</h2><ul class="card situations">\n${rows.join('\n')}\n</ul></section>\n`;
};
