import { expect, it } from 'vitest';
import { lateWriteWarning, withLateWritesJoined } from './late-writes.ts';

it('warns once of all tables and keys that were written late', () => {
  const warnings = [lateWriteWarning('audit'), 'Another warning.', lateWriteWarning('seen:*')];
  expect(withLateWritesJoined(warnings)).toEqual([
    'Another warning.',
    lateWriteWarning('audit and seen:*'),
  ]);
});

it('adds no warning if nothing was written late', () => {
  expect(withLateWritesJoined(['Another warning.'])).toEqual(['Another warning.']);
});
