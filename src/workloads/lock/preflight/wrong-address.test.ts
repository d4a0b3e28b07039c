import { expect, it } from 'vitest';
import { CrashError } from '../../../model/errors.ts';
import { withAddressHint } from './wrong-address.ts';

it.each([
  [
    'its last line: Error 111 connecting to localhost:6379. Connection refused.',
    [],
    'single',
    'REDIS_URL',
  ],
  [
    'its last line: Node.js v20',
    ['Error: connect ECONNREFUSED 127.0.0.1:5432', 'Node.js v20'],
    'postgresql-single',
    'DATABASE_URL',
  ],
] as const)('names the variable after "%s"', (message, lines, on, variable) => {
  expect(withAddressHint(new CrashError(message, lines), on)).toMatchObject({
    message,
    choices: lines,
    hint: expect.stringContaining(variable),
  });
});

it('does not blame the address for another crash', () => {
  const error = new CrashError("its last line: No module named 'redis'", []);
  expect(withAddressHint(error, 'single')).toBe(error);
});
