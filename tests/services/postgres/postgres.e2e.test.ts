/** Flask with PostgreSQL's advisory locks, judged from its log. */
// @module-tag prepared
// @module-tag nightly
import { describe, expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { isPrepared, MISTAKE, pathOf, pythonOf, runService, SHIP } from '../service.fixture.ts';

const FLASK = ['-m', 'flask', '--app', pathOf('postgres/shop.py'), 'run', '--port', '{listen}'];
const SHOP = ['--on', 'postgresql', ...SHIP, ...pythonOf('postgres'), ...FLASK];

describe.skipIf(!isPrepared('postgres/lib'))('a Flask shop on PostgreSQL', () => {
  it('passes', async () => {
    const { runs, said } = await runService('baseline', ...SHOP);
    expect(said).toContain('logs its holds of order:7');
    expectRuns(runs, [{ verdict: 'holds' }]);
  });

  it('fails if each process locks another number', async () => {
    expectRuns((await runService('baseline', ...MISTAKE, ...SHOP)).runs, [{ verdict: 'violated' }]);
  });
});
