/** Renders the table that compares requests at once with the same requests one after the other. */

import type { Difference } from '../../model/stored/difference.ts';
import { headingsOf, orderInWords } from '../outcome/difference-in-words.ts';
import { html } from './text.ts';

export const differenceHtml = (difference: Difference): string => {
  const titles = headingsOf(difference);
  const headings = [titles.inTurn, titles.atOnce].map(
    (heading) => `<th scope="col">${heading}</th>`,
  );
  const rows = difference.rows.map(
    ({ what, inTurn, atOnce }) =>
      `<tr${inTurn === atOnce ? '' : ' class="differs"'}><th scope="row">${html(what)}</th><td>${html(inTurn)}</td><td>${html(atOnce)}</td></tr>`,
  );
  return [
    `<table class="difference"><thead><tr><td></td>${headings.join('')}</tr></thead>`,
    `<tbody>${rows.join('')}</tbody></table>`,
    ...orderInWords(difference).map((sentence) => `<p><small>${html(sentence)}</small></p>`),
  ].join('');
};
