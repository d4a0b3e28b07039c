/** Renders the findings of `test` for the HTML report: their list, and then each with its proof. */

import {
  acceptanceInWords,
  cellsOfFinding,
  commandsOfFinding,
  introductionOf,
  LEVELS,
} from '../scorecard/finding-in-words.ts';
import { isOpen, type TestFinding } from '../scorecard/findings.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import { differenceHtml } from './difference.ts';
import { iconOfColour } from './icons.ts';
import { sequenceDiagram } from './sequence-diagram.ts';
import { html, prose } from './text.ts';

const rowOf = (finding: TestFinding): string => {
  const { id, title, level } = finding;
  const [place, pairs] = cellsOfFinding(finding);
  const sign = iconOfColour(isOpen(finding) ? LEVELS[level].colour : 'grey');
  const kind = isOpen(finding) ? LEVELS[level].noun : 'accepted';
  return `<li><a href="#${html(id)}">${sign}<b>${html(title)}</b> <code>${html(place)}</code> <span>${kind}, ${pairs}</span> <code>${html(id)}</code></a></li>`;
};

export const findingListOf = ({ findings, counts }: TestVerdict): string =>
  `<h2>${counts}</h2>\n<ul class="card finding-list">\n${findings.map(rowOf).join('\n')}\n</ul>\n`;

/**
 * @param proof the proof as rendered from the finding's run, which also marks the delayed query.
 * Only a bug has its run in the report. For other findings, the proof is drawn without that mark.
 */
export const findingBoxOf = (finding: TestFinding, proof: string | undefined): string => {
  const { id, title, level, breach } = finding;
  const sentences = [...introductionOf(finding, Number.POSITIVE_INFINITY), breach.summary ?? ''];
  const body = [
    ...sentences.map((text) => `<p>${html(text)}</p>`),
    proof ?? (breach.difference ? differenceHtml(breach.difference) : '') + sequenceDiagram(breach),
    breach.advice && `<p class="change"><b>To fix:</b> ${prose(breach.advice)}</p>`,
    ...commandsOfFinding(finding).map(
      ([purpose, command]) => `<p>${purpose} <code>${html(command)}</code></p>`,
    ),
  ].join('');
  // Every finding but an open bug borrows the style of a missing precaution.
  const cssClass = level === 'bug' && isOpen(finding) ? 'bug' : 'precaution';
  const content = isOpen(finding)
    ? body
    : `<details><summary>${html(acceptanceInWords(finding))}</summary>${body}</details>`;
  return `<div id="${html(id)}" class="mistake ${cssClass}"><h3>${html(title)} <small>${html(id)}</small></h3>${content}</div>\n`;
};
