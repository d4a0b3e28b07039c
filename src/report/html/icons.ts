/**
 * The status icons of the HTML report (tick, cross, question mark and so on). They are inline SVG,
 * so that they look the same with every font.
 */
import type { Mark } from '../answer/tables.ts';
import type { TestStatus } from '../outcome/test-status.ts';
import type { Colour } from '../outcome/verdict-in-words.ts';

const PATHS = {
  passed: 'M4.5 8.4l2.4 2.4 4.6-5.3',
  failed: 'M5.2 5.2l5.6 5.6M10.8 5.2l-5.6 5.6',
  error: 'M6 6.2a2 2 0 1 1 3 1.7c-.6.4-1 .7-1 1.4M8 11.8v.01',
  warning: 'M8 4.3v4.4M8 11.6v.01',
  skipped: 'M5 8h6',
} as const satisfies Readonly<Record<TestStatus | 'warning' | 'skipped', string>>;

/** The icon is hidden from screen readers, because the text beside it says the same. */
export const icon = (name: keyof typeof PATHS, colour: Colour | 'grey'): string =>
  `<svg class="icon ${colour}" width="16" height="16" viewBox="0 0 16 16" aria-hidden="true"><circle cx="8" cy="8" r="8"/><path d="${PATHS[name]}"/></svg>`;

export const MARKS: Readonly<Record<Mark, string>> = {
  pass: icon('passed', 'green'),
  fails: icon('failed', 'red'),
  open: icon('error', 'yellow'),
  accepted: icon('warning', 'yellow'),
  note: icon('warning', 'grey'),
  untested: icon('skipped', 'grey'),
};
