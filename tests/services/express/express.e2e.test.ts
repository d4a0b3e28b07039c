/** Express with redis-semaphore, judged from messages that the options name. */
// @module-tag prepared
// @module-tag nightly
// @sample an Express shop > passes
import { describe, expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { isPrepared, MISTAKE, pathOf, runService, SHIP } from '../service.fixture.ts';

const MESSAGES = ['--enter', 'BEGIN shipping {key}', '--exit', 'END shipping {key}'];
const SHOP = [
  '--on',
  'single',
  '--env',
  'PORT={listen}',
  ...SHIP,
  ...MESSAGES,
  '--',
  'node',
  pathOf('express/shop.mjs'),
];

describe.skipIf(!isPrepared('express/node_modules'))('an Express shop', () => {
  it('passes', async () => {
    const { runs, said } = await runService('baseline', ...SHOP);
    expect(said).toMatch(/takes mutex:order:\* .* Its log shows who holds the lock/);
    expectRuns(runs, [{ verdict: 'holds' }]);
  });

  it('fails if its work outlasts the release', async () => {
    expectRuns((await runService('baseline', ...MISTAKE, ...SHOP)).runs, [{ verdict: 'violated' }]);
  });
});
