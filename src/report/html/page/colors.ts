/**
 * Browser code of the HTML report: the colours of the timeline, and what they mean. They are read
 * from the page's CSS variables, so they follow the reader's light or dark theme.
 */
import type { BarKind } from '../picture.ts';

export const colorOf = (name: string): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/**
 * The CSS variable for each mark on the row of faults: a fault that lasts (`span`), or a moment at
 * which something was killed, came `back`, or was promoted to primary. Other bars use the variable
 * of their own name.
 */
const FAULT_MARK_COLORS: Readonly<Record<string, string>> = {
  span: 'fault',
  kill: 'moment',
  back: 'moment',
  promoted: 'moment',
};

export const colorOfBar = (kind: BarKind): string => colorOf(FAULT_MARK_COLORS[kind] ?? kind);

/** The legend, in order. "Inside" means in the critical section. */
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
