/** Describes a mistake in plain lines of text: its title, its proof and the advice. */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import {
  differenceTable,
  IGNORE_OFFER,
  ignoreOptionOf,
  orderInWords,
} from './difference-in-words.ts';
import { proofInWords } from './proof-in-words.ts';

export const MISTAKE_LABELS = {
  bug: 'Bug',
  precaution: 'Missing precaution',
  'cause-unknown': 'Failed, cause unknown',
} as const;

export const remedyLabelOf = ({ kind }: Pick<Mistake, 'kind'>): string =>
  kind === 'precaution' ? 'To be safer' : 'To fix';

/** For formats without columns or colours, which escape the lines themselves. */
export const mistakeInWords = ({ kind, title, breach, evidence, advice }: Mistake): string[] => {
  const difference = breach?.difference;
  const proof = breach ?? evidence;
  const details = [
    ...(difference ? [...differenceTable(difference), ...orderInWords(difference)] : []),
    ...(proof ? proofInWords(proof) : []),
  ];
  const ignoreOption = ignoreOptionOf(difference);
  return [
    `${MISTAKE_LABELS[kind]}: ${title}`,
    ...details.map((line) => `  ${line}`),
    ...(advice === undefined ? [] : [`${remedyLabelOf({ kind })}: ${advice}`]),
    ...(ignoreOption === undefined ? [] : [`${IGNORE_OFFER} ${ignoreOption}`]),
  ];
};
