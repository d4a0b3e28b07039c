import { expect, it } from 'vitest';
import { withDefaults } from '../run-flags.ts';
import { checkOnly } from './only.ts';

it.each([
  [{ only: ['deploy'], racesOnly: true }, '--races-only tries none'],
  [{ only: ['failover', 'recovery'], on: 'single' }, 'a failover needs a replica'],
  [{ only: [] }, 'names no scenario'],
] as const)('refuses %j', (flags, message) => {
  expect(() => checkOnly(withDefaults(flags))).toThrow(message);
});

it.each([
  { only: ['failover', 'recovery'], require: ['recovery'], on: 'managed' },
  { only: ['deploy', 'recovery'], on: 'single' },
  { only: ['failover'], on: 'single', data: 'mysql' },
] as const)('accepts %j', (flags) => {
  expect(() => checkOnly(withDefaults(flags))).not.toThrow();
});
