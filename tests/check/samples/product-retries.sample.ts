import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';

it('passes with a run that the product repeated', () => {
  const folder = join(process.env['REDLOCK_CHAOS_TEST_RUNS'] ?? '', 'run');
  const tries = [{ verdict: 'inconclusive' }, { verdict: 'holds' }];
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'result.json'),
    JSON.stringify({ scenario: 'baseline', lock: 'single', tries }),
  );
});
