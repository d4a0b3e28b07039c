import { expect, it } from 'vitest';
import { breachedRun, FOREIGN_DELETE } from '../../report/breach.fixture.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { TestRecord } from './test-record.ts';

useWorkingFolder();

it('puts a find under the question of its trial, even if it showed only in the next one', () => {
  const context = {
    record: { runs: { runs: [], skipped: [] } },
    clock: { now: () => 0 },
    say: () => {},
  };
  const record = new TestRecord(
    ...([{}, context] as unknown as ConstructorParameters<typeof TestRecord>),
  );
  const story = {
    steps: [
      { name: 'late', trial: { phase: 'waiting', fault: 'late-request' } },
      { name: 'next', trial: { phase: 'holding', probe: 'takeover' } },
    ],
  };
  record.addFind({
    story,
    result: { ...breachedRun('sweep', FOREIGN_DELETE), folder: '.' },
    isShrunk: false,
    blamed: 'late',
  } as unknown as Find);
  expect(record.conclude(false).runs).toMatchObject([
    { scenario: 'sweep/late', asked: { question: 'slow-request' } },
  ]);
});
