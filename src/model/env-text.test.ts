import { expect, it } from 'vitest';
import { variablesInEnvText } from './env-text.ts';

it.each(['\n', '\r\n', '\r', '\n  \n', '\n  # C=3\n\t'])('reads lines parted by %j', (between) => {
  expect(variablesInEnvText(`A=1${between}B="2 3"`)).toEqual({ A: '1', B: '2 3' });
});
