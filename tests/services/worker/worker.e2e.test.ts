/** A worker whose only witness is the work address. */
// @module-tag long
// @module-tag nightly
import { expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { MISTAKE, pathOf, runService } from '../service.fixture.ts';

const WORKER = ['--on', 'single', '--', process.execPath, pathOf('worker/worker.mjs')];

it('loses its lock during long work, and survives the death of its holder', {
  tags: ['quick'],
}, async () => {
  const { runs, said } = await runService('long-work,kill-holder', ...WORKER);
  expect(said).toMatch(/Another instance takes over .* A working holder loses its lock after/);
  expectRuns(runs, [{ verdict: 'violated', precaution: 'no-renewal' }, { verdict: 'holds' }]);
});

it.each([
  ['holds', []],
  ['violated', MISTAKE],
] as const)('has the verdict %s after a delayed release, with %j', async (verdict, words) => {
  expectRuns((await runService('delayed-release', ...words, ...WORKER)).runs, [{ verdict }]);
});
