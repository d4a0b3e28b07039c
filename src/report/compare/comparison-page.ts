/** Draws a comparison as a page, on which each figure has a bar. */

import { list } from '../../model/phrases.ts';
import { MARKS } from '../html/icons.ts';
import { pageStart } from '../html/page-start.ts';
import { html, prose } from '../html/text.ts';
import { bugListOf, choicesOf } from './choices.ts';
import type { Comparison } from './figures.ts';
import { type Cell, notesOf, type Section, sectionsOf } from './table.ts';

const cellHtml = ({ text, mark, size }: Cell, largest: number): string => {
  const bar =
    size === undefined
      ? ''
      : `<p class="track"><i style="width:${((100 * size) / (largest || 1)).toFixed(1)}%"></i></p>`;
  return `<td><div>${mark ? MARKS[mark] : ''}${html(text)}</div>${bar}</td>`;
};

const sectionHtml = ({ title, rows }: Section, columns: number): string => {
  const largest = Math.max(...rows.flatMap(({ cells }) => cells.map(({ size = 0 }) => size)));
  const lines = rows.map(
    ({ name, cells }) =>
      `<tr><th scope="row">${html(name)}</th>${cells.map((cell) => cellHtml(cell, largest)).join('')}</tr>`,
  );
  return `<tbody><tr><th scope="rowgroup" colspan="${columns}">${html(title)}</th></tr>\n${lines.join('\n')}</tbody>`;
};

export const comparisonPage = (comparison: Comparison, version: string): string => {
  const { locks } = comparison;
  const title = `What ${list(locks.map(({ name }) => name))} cost and survive`;
  const headings = locks.map(
    ({ name, servers }) => `<th scope="col">${html(name)}<br><small>${html(servers)}</small></th>`,
  );
  const sections = sectionsOf(comparison).map((section) => sectionHtml(section, locks.length + 1));
  const notes = notesOf(comparison).map((note) => `<p class="about">${prose(note)}</p>`);
  const choices = [...bugListOf(comparison), ...choicesOf(comparison)].map(
    ({ lead, locks: fitting }) => {
      const items = fitting.map((lock) => `<li>${prose(lock)}</li>`);
      return `<p class="remark">${html(lead)}</p><ul>${items.join('')}</ul>`;
    },
  );
  return `${pageStart(title, version)}<header><h1>${html(title)}</h1></header>
<main><section><div class="card table comparison"><table><thead><tr><td></td>${headings.join('')}</tr></thead>
${sections.join('\n')}</table></div>
${notes.join('\n')}</section>
<section><h2>Which to choose</h2>
${choices.join('\n')}</section></main></body></html>
`;
};
