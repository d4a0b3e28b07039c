/**
 * Renders a mistake for the HTML report. A mistake is a bug in the user's lock, or a missing
 * precaution (an optional safeguard, such as renewal). It is shown with its title, a sequence
 * diagram of the requests that prove it, and advice.
 */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import type { Breach } from '../../model/duty.ts';
import { IGNORE_OFFER, ignoreOptionOf } from '../outcome/difference-in-words.ts';
import { remedyLabelOf } from '../outcome/mistake-in-words.ts';
import { runNameOf } from '../outcome/run-in-words.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { differenceHtml } from './difference.ts';
import { sequenceDiagram } from './sequence-diagram.ts';
import { html, prose } from './text.ts';

interface ShownMistake extends Pick<Mistake, 'kind' | 'title' | 'evidence'> {
  /** The broken rule with its proof, if there is one. */
  readonly breach?: Breach | undefined;
  readonly advice: readonly string[];
}

/**
 * The HTML of one mistake. Its `kind`, such as `bug` or `precaution`, is a CSS class, and decides
 * whether the advice is labelled "To fix" or "To be safer". `elsewhere` are the runs that show this
 * mistake too, but are listed under another bug.
 */
export const mistakeOf = (
  { kind, title, breach, evidence, advice }: ShownMistake,
  elsewhere: readonly ScoredRun[] = [],
): string => {
  const links = elsewhere.map(
    ({ index, result }) => `<a href="#run-${index}">${html(runNameOf(result))}</a>`,
  );
  const proof = breach ?? evidence;
  const ignoreOption = ignoreOptionOf(breach?.difference);
  return [
    `<div class="mistake ${kind}"><h3>${html(title)}</h3>`,
    breach?.difference ? differenceHtml(breach.difference) : '',
    proof ? sequenceDiagram(proof) : '',
    ...advice.map(
      (text) => `<p class="change"><b>${remedyLabelOf({ kind })}:</b> ${prose(text)}</p>`,
    ),
    ignoreOption === undefined ? '' : `<p>${IGNORE_OFFER} <code>${html(ignoreOption)}</code></p>`,
    links.length === 0
      ? ''
      : `<p><small>Seen beside another bug in ${links.join(', ')}.</small></p>`,
    '</div>\n',
  ].join('');
};
