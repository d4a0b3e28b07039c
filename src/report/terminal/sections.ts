/** What the answers of `test` have in common. */

import { headlineInWords } from '../scorecard/headline.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

export const headlineLinesOf = ({ headline }: TestVerdict, style: Style): string[] =>
  wrap(style.text(`${headlineInWords(headline)}.`), style.width, ' ').map((line) =>
    style.bold(style[headline.colour](line)),
  );

/** Puts an empty line between the sections of a report, and leaves out those without lines. */
export const joinedSections = (sections: readonly (readonly string[])[]): string =>
  `\n${sections.flatMap((section) => (section.length > 0 ? section.join('\n') : [])).join('\n\n')}\n`;
