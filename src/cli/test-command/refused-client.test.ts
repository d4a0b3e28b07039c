import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withDefaults } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { testAll } from './test-all.ts';

useWorkingFolder();

it('refuses a client with a fixed address before anything starts', async () => {
  writeFileSync('a.hurl', 'POST http://localhost:3000/orders');
  const flags = withDefaults({ client: 'hurl a.hurl', on: 'single' });
  const outputOf = () => Promise.reject(new Error('the test has begun'));
  await expect(testAll(flags, [], ['node'], { outputOf, isRemembered: false })).rejects.toThrow(
    'none to the test',
  );
});
