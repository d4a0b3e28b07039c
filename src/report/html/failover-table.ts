/** Renders the table of all failovers, and a box for each problem, without scripts. */

import type { TestFacts } from '../../model/test-facts.ts';
import { ADVICE_TITLE } from '../outcome/client-advice-in-words.ts';
import {
  type Cell,
  type FailoverTable,
  failoverTableOf,
  TABLE_TITLE,
} from '../problems/failover-table.ts';
import type { Explanation, Problem } from '../problems/problem.ts';
import { CHECK_IN_WORDS, checksOf, sightingsInWords } from '../problems/problem-in-words.ts';
import { problemsOf } from '../problems/problems.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import { icon } from './icons.ts';
import { adviceBlocksOf, drawingIdOf } from './recovery.ts';
import { sequenceDiagram } from './sequence-diagram.ts';
import { html, prose } from './text.ts';

const ICONS = {
  pass: icon('passed', 'green'),
  failure: icon('failed', 'red'),
  warning: icon('warning', 'yellow'),
  unsure: icon('error', 'yellow'),
  untested: icon('skipped', 'grey'),
  note: icon('skipped', 'grey'),
} as const;

const cellOf = ({ mark, text, problems, run }: Cell, span = 1): string => {
  const words = text === '' ? '<span class="unseen">not played</span>' : html(text);
  const target =
    run && (run.result.recovery?.activity ? drawingIdOf(run.index) : `run-${run.index}`);
  const numbers = problems.map(
    (number) =>
      `<a class="number" href="#problem-${number}" title="Problem ${number}">${number}</a>`,
  );
  const content = target ? `<a href="#${target}">${words}</a>` : `<span>${words}</span>`;
  return `<td${span > 1 ? ` colspan="${span}"` : ''}><div>${ICONS[mark]}${content}${numbers.join('')}</div></td>`;
};

const tableOf = ({ servers, kinds, topics }: FailoverTable): string => {
  const headings = [TABLE_TITLE, ...servers].map((text) => `<th scope="col">${html(text)}</th>`);
  const rows = [
    ...kinds.map(
      ({ name, meaning, cells }) =>
        `<th scope="row">${html(name)} <small>${html(meaning)}</small></th>${cells.map((cell) => cellOf(cell)).join('')}`,
    ),
    ...topics.map(
      ({ name, cell }) => `<th scope="row">${name}</th>${cellOf(cell, servers.length)}`,
    ),
  ];
  return `<div class="card failover-table"><table><thead><tr>${headings.join('')}</tr></thead><tbody>\n${rows.map((row) => `<tr>${row}</tr>\n`).join('')}</tbody></table></div>\n`;
};

const explanationOf = (details: Explanation): string => {
  const { proof, advice } = details;
  const commands = checksOf(details).map(html);
  return [
    ...sightingsInWords(details).map((text) => `<p>${prose(text)}</p>`),
    proof ? sequenceDiagram(proof) : '',
    advice.length > 0 ? `<h4>${ADVICE_TITLE}</h4>${adviceBlocksOf(advice)}` : '',
    commands.length > 0
      ? `<p>${CHECK_IN_WORDS}</p><pre class="command">${commands.join('\n')}</pre>`
      : '',
  ].join('');
};

/** A finding and the mistake of a scenario have boxes of their own further down. */
const detailsOf = ({ details }: Problem): string => {
  if (details.kind === 'explanation') return explanationOf(details);
  const target = details.kind === 'finding' ? details.finding.id : details.group.name;
  return `<p><a href="#${html(target)}">The proof and the fix</a></p>`;
};

const problemOf = (problem: Problem): string => {
  const { level, number, title, effects } = problem;
  const summary = `${ICONS[level]}<span><b>${number}. ${html(title)}</b>${effects.map((text) => `<br>${prose(text)}`).join('')}</span>`;
  const details = detailsOf(problem);
  return details === ''
    ? `<div id="problem-${number}" class="problem"><div class="problem-title">${summary}</div></div>\n`
    : `<details id="problem-${number}" class="problem"><summary class="problem-title">${summary}</summary><div class="client-advice">${details}</div></details>\n`;
};

/** Empty unless the command was a test with failovers. */
export const failoversOf = (card: Scorecard, facts: TestFacts | undefined): string => {
  const problems = facts ? problemsOf(card, facts) : [];
  const table = facts && failoverTableOf(card, facts, problems);
  if (!table) return '';
  const list =
    problems.length > 0 ? `<div class="card">${problems.map(problemOf).join('')}</div>` : '';
  return `<section id="failovers" aria-label="The failovers">${tableOf(table)}${list}</section>\n`;
};
