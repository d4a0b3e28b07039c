/**
 * The labels that stand for secrets and tokens in reports and stored files. They need no escaping
 * in JSON, XML or HTML. A numbered one has no colon, so `keyFamilyOf` takes it for an id, like
 * the text that it replaces.
 */

/**
 * Such as `[secret-API_KEY-1]`. The number says which part or spelling of the value it is. Two more
 * numbers are the range of a piece.
 */
export const SECRET_LABEL = /\[secret-(\w+)-(\d+)(?:-(\d+)-(\d+))?\]/g;

export const secretLabel = (name: string, numbers: readonly number[]): string =>
  `[secret-${name}-${numbers.join('-')}]`;

export const tokenLabel = (number: number): string => `[token-${number}]`;

export const CUT_TOKEN = '[token]';

/** Its group lets `split` keep the labels, at the odd indexes. */
export const ANY_LABEL = /(\[(?:secret-\w+|token)(?:-\d+)+\])/;
