import { expect, it } from 'vitest';
import { isOlder } from './versions.ts';

it.each([
  ['7.0.0-rc1', '7.0.1', true],
  ['7.0.0-rc1', '7.0', false],
  ['v9.1.0', '9.10', true],
  ['7.9.0.RELEASE', '7.10', true],
  ['2024.01.5', '2024.2', true],
  ['4', '5', true],
  ['4', '4.1.0', false],
  ['4.1.0', '4.1', false],
  ['unknown', '1', false],
])('says whether %s is older than %s', (version, other, expected) => {
  expect(isOlder(version, other)).toBe(expected);
});
