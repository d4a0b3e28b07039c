/** The page's colours, as its style has them: they follow the reader's choice of light or dark. */
import type { BarKind } from '../picture.ts';

export const colorOf = (name: string): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

const MARKS: Readonly<Record<string, string>> = {
  span: 'fault',
  kill: 'moment',
  back: 'moment',
  promoted: 'moment',
};

export const colorOfBar = (kind: BarKind): string => colorOf(MARKS[kind] ?? kind);

/** What the colours mean, in the order of the legend. */
export const MEANING: readonly (readonly [kind: BarKind | 'overlap', meaning: string])[] = [
  ['overlap', 'two inside at once'],
  ['waiting', 'waits for the lock'],
  ['holding', 'is inside'],
  ['past-lease', 'inside after its lease'],
  ['indeterminate', 'perhaps inside'],
  ['kept', 'kept inside by the test'],
  ['stopped', 'does not run'],
  ['key', 'the server has the key'],
  ['span', 'a fault lasts'],
];
