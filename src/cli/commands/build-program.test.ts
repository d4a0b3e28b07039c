import { expect, it } from 'vitest';
import { EXIT } from '../../model/errors.ts';
import { buildProgram } from './build-program.ts';

it('ends the command as a mistake of the user if the build fails', () => {
  expect(() => buildProgram({ build: 'exit 3' })).toThrow(
    expect.objectContaining({
      message: 'the command of --build has failed with exit code 3',
      exitCode: EXIT.usage,
    }),
  );
});
