/** FastAPI with threads and redis-py, judged from its log. */
// @module-tag prepared
// @module-tag nightly
// @sample has a bug if it deletes
import { describe, expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { isPrepared, MISTAKE, pathOf, pythonOf, runService, SHIP } from '../service.fixture.ts';

const SHOP = [
  ...pythonOf('fastapi'),
  '-m',
  'uvicorn',
  '--app-dir',
  pathOf('fastapi'),
  'shop:app',
  '--port',
  '{listen}',
];

describe.skipIf(!isPrepared('fastapi/lib'))('a FastAPI shop', () => {
  it('has its lock found beside its cache, and survives a delayed release', async () => {
    const { runs, said } = await runService('delayed-release', '--on', 'single', ...SHIP, ...SHOP);
    expect(said).toMatch(
      /takes order:\* with SET NX: lease 3\.0 s, .* Its log shows who holds the lock/,
    );
    expect(said).not.toContain('It also takes');
    expectRuns(runs, [{ verdict: 'holds' }]);
  });

  it("has a bug if it deletes another holder's key", async () => {
    const { runs } = await runService(
      'delayed-release',
      '--on',
      'single',
      ...MISTAKE,
      ...SHIP,
      ...SHOP,
    );
    expectRuns(runs, [
      { verdict: 'violated', mistakes: expect.arrayContaining(['release:foreign-delete']) },
    ]);
  });
});
