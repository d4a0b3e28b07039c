import { expect, it } from 'vitest';
import { type Cell, cellOf } from './measure.ts';
import { cellText } from './page.ts';
import { kindOf } from './remedies.ts';

const quick: Cell = { outcome: 'recovered', afterMillis: 1_200, text: '' };
const CELLS = {
  quick,
  slow: { ...quick, afterMillis: 45_000, isSlow: true },
  crashed: { ...quick, hasCrashed: true },
  miscounted: { ...quick, miscount: 'repeated' },
  stuck: { outcome: 'stuck', text: '' },
  unprepared: { outcome: 'unprepared', text: '' },
  open: { outcome: 'open', text: '' },
  missing: undefined,
} as const;

it.each([
  ['quick', 'stuck', 'defaults-recover'],
  ['unprepared', 'quick', 'settings'],
  ['slow', 'quick', 'settings'],
  ['crashed', 'quick', 'settings'],
  ['stuck', 'slow', 'settings'],
  ['stuck', 'miscounted', 'none-helps'],
  ['slow', 'slow', 'none-helps'],
  ['stuck', 'crashed', 'none-helps'],
  ['unprepared', 'unprepared', 'none-helps'],
  ['open', 'quick', 'unmeasured'],
  ['missing', 'quick', 'unmeasured'],
  ['stuck', 'open', 'unmeasured'],
  ['stuck', 'missing', 'unmeasured'],
] as const)(
  '%s with the defaults and %s with the settings gives %s',
  (defaults, settings, kind) => {
    expect(kindOf(CELLS[defaults], CELLS[settings])).toBe(kind);
  },
);

it.each([
  ['recovered', { afterMillis: 2_100, crashes: 0 }, '3 s'],
  ['recovered', { afterMillis: 100, crashes: 1 }, '**crash, 1 s**'],
  ['unprepared', { crashes: 0 }, '**stuck**'],
  ['open', { crashes: 0 }, 'no answer'],
] as const)('a cell shows the worse instance: %s, %o', (outcome, second, text) => {
  const instances = [
    { name: 'c1', afterMillis: 300, crashes: 0 },
    { name: 'c2', ...second },
  ];
  expect(cellText(cellOf({ failover: 'killed', outcome, instances, text: '' }))).toBe(text);
});

it('does not credit the settings with a crash that they have had in another failover', () => {
  const crashed = { ...CELLS.crashed, errors: ['AttributeError'] };
  expect(kindOf(crashed, quick, ['AttributeError'])).toBe('none-helps');
  expect(kindOf(crashed, quick, ['ReadOnlyError'])).toBe('settings');
});
