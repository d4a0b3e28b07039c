/** Renders a mistake for the HTML report, with its title, its proof and its advice. */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import type { RunResult } from '../../model/verdict.ts';
import { IGNORE_OFFER, ignoreOptionOf } from '../outcome/difference-in-words.ts';
import { remedyLabelOf } from '../outcome/mistake-in-words.ts';
import { runNameOf } from '../outcome/run-in-words.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { findingBehind, type Proofs } from './proofs.ts';
import { html, prose } from './text.ts';

interface ShownMistake extends Pick<Mistake, 'kind' | 'title' | 'breach' | 'evidence'> {
  readonly advice: readonly string[];
}

/**
 * @param run the run that has the proof
 * @param elsewhere the runs that show this mistake too, but are listed under another bug
 */
export const mistakeOf = async (
  mistake: ShownMistake,
  run: RunResult | undefined,
  proofs: Proofs,
  elsewhere: readonly ScoredRun[] = [],
): Promise<string> => {
  const { kind, title, breach, advice } = mistake;
  const links = elsewhere.map(
    ({ index, result }) => `<a href="#run-${index}">${html(runNameOf(result))}</a>`,
  );
  const finding = run && findingBehind(run, mistake);
  const ignoreOption = ignoreOptionOf(breach?.difference);
  return [
    `<div class="mistake ${kind}"><h3>${html(title)}</h3>`,
    // Only the text of a finding with a breach describes the mistake. Other findings state a
    // symptom, which would not fit the title.
    finding?.breach ? `<p>${html(finding.text)}</p>` : '',
    run ? await proofs.html(run, finding) : '',
    ...advice.map(
      (text) => `<p class="change"><b>${remedyLabelOf({ kind })}:</b> ${prose(text)}</p>`,
    ),
    ignoreOption === undefined ? '' : `<p>${IGNORE_OFFER} <code>${html(ignoreOption)}</code></p>`,
    links.length === 0
      ? ''
      : `<p><small>This also showed, together with another bug, in ${links.join(', ')}.</small></p>`,
    '</div>\n',
  ].join('');
};
