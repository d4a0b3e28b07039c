/** net/http with redsync, judged from its requests alone. */
// @module-tag nightly
// @module-tag prepared
import { describe, expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { isPrepared, MISTAKE, pathOf, runService, SHIP } from '../service.fixture.ts';

const SHOP = ['--on', 'single', '--env', 'PORT={listen}', ...SHIP, '--', pathOf('go/shop')];

describe.skipIf(!isPrepared('go/shop'))('a Go shop', () => {
  it('passes, and the report has its longest hold', async () => {
    const { runs } = await runService('baseline', ...SHOP);
    expectRuns(runs, [
      {
        verdict: 'holds',
        outcome: expect.arrayContaining([
          expect.stringMatching(/longest hold took .* lease of 3\.0 s/),
        ]),
      },
    ]);
  });

  it('fails if its lease is shorter than its work, and the report says what requests prove', async () => {
    const { runs } = await runService('baseline', ...MISTAKE, ...SHOP);
    const proof = expect.stringContaining('They do not show whether it was still at work');
    expectRuns(runs, [{ verdict: 'violated', outcome: expect.arrayContaining([proof]) }]);
  });
});
