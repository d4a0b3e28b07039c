/**
 * A Celery worker with work of its own. No option says that it is a service, and its broker is the
 * same Redis.
 */
// @module-tag prepared
// @module-tag nightly
// @sample has its lock found
import { describe, expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { isPrepared, MISTAKE, pathOf, pythonOf, runService } from '../service.fixture.ts';

const CELERY = [
  '-m',
  'celery',
  '--workdir',
  pathOf('celery'),
  '-A',
  'tasks',
  'worker',
  '--beat',
  '--pool',
  'solo',
];
/** This scheduler keeps no file, which the copies would share. */
const WORKER = [
  '--on',
  'single',
  '--contenders',
  '2',
  ...pythonOf('celery'),
  ...CELERY,
  '--scheduler',
  'celery.beat.Scheduler',
];

describe.skipIf(!isPrepared('celery/lib'))('a Celery worker', () => {
  it("has its lock found among its broker's keys, and passes", async () => {
    const { runs, said } = await runService('baseline', ...WORKER);
    expect(said).toMatch(
      /takes import-lock:news with SET NX: .* Its requests show who holds the lock/,
    );
    expectRuns(runs, [{ verdict: 'holds' }]);
  });

  it('fails if its lease is shorter than a task', async () => {
    expectRuns((await runService('baseline', ...MISTAKE, ...WORKER)).runs, [
      { verdict: 'violated' },
    ]);
  });
});
