/** A minute of the soak, with a fixed seed. `npm run soak` runs the whole soak with a new seed. */
// @module-tag nightly
// @module-tag long
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

it('finds nothing in its short form', { timeout: 600_000 }, () => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['tests/soak/main.ts', '--short', '--seed', 'ae60'],
    {
      encoding: 'utf8',
    },
  );
  expect(`${stdout}${stderr}`).not.toContain('FAILED');
  expect(status).toBe(0);
});
