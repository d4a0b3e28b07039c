/** A mistake as plain lines. */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import { checkOf } from '../../model/failures.ts';
import { proofInWords } from './proof-in-words.ts';

const MISTAKE_LABELS = {
  bug: 'Bug in the lock',
  precaution: 'Missing precaution',
  'cause-unknown': 'Failed, cause unknown',
} as const;

export const remedyLabelOf = ({ kind }: Pick<Mistake, 'kind'>): string =>
  kind === 'precaution' ? 'To be safer' : 'To fix';

/** For formats without columns or colours, which escape the lines themselves. */
export const mistakeInWords = ({ kind, title, breach, advice }: Mistake): string[] => [
  `${breach && checkOf(breach.name) === 'data' ? 'Bug in the application' : MISTAKE_LABELS[kind]}: ${title}`,
  ...(breach ? proofInWords(breach).map((line) => `  ${line}`) : []),
  ...(advice === undefined ? [] : [`${remedyLabelOf({ kind })}: ${advice}`]),
];
