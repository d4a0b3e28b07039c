import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'vitest';
import { makeShortPath } from '../../../src/servers/runtime/short-path.ts';
import { happen, waitFor } from './moment.ts';

it('runs until the other sample has seen it', { timeout: 60_000 }, async () => {
  happen('other linked', makeShortPath(join(tmpdir(), 'run')));
  happen('other began');
  await waitFor('other seen');
  happen('other ended');
});

it.skip('is skipped', () => {});
