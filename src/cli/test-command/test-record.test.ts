import { expect, it } from 'vitest';
import { InterruptedError } from '../../model/errors.ts';
import { breachedRun, FOREIGN_DELETE } from '../../report/breach.fixture.ts';
import { runWith } from '../../report/failover.fixture.ts';
import { result } from '../../report/result.fixture.ts';
import { FIRST_ACQUIRE } from '../../testbed/drivers/connect.ts';
import { CommandGuard } from '../../testbed/guard/command-guard.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { TestRecord } from './test-record.ts';

useWorkingFolder();

it('puts a find under the question of its trial, even if it showed only in the next one', () => {
  const context = {
    record: { runs: { runs: [], skipped: [] } },
    clock: { now: () => 0 },
    commandGuard: new CommandGuard(),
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
  expect(record.needsProof(FOREIGN_DELETE.name, 'slow-request')).toBe(false);
  expect(record.needsProof(FOREIGN_DELETE.name, 'holder-paused')).toBe(true);
});

it('leaves out a run that hung in its warm-up only once the lock is known to hang', () => {
  const hung = result({
    verdict: 'unknown',
    exitCode: 4,
    failure: `instance c1: c1 ${FIRST_ACQUIRE}: no answer within 50000 ms`,
  });
  const context = {
    record: { runs: { runs: [hung], skipped: [] } },
    commandGuard: new CommandGuard(),
  };
  const record = new TestRecord(
    ...([{}, context] as unknown as ConstructorParameters<typeof TestRecord>),
  );
  record.failingBugs.add('release:foreign-delete');
  expect(record.conclude(false).runs).toEqual([hung]);
  record.failingBugs.add('liveness:lost-wake-up');
  expect(record.conclude(false).runs).toEqual([]);
});

it.each([
  ['--for', undefined, 1],
  ['Ctrl-C', new InterruptedError('SIGINT'), 0],
])(
  'keeps a failover that %s has cut short only if it has had its time',
  async (_, reason, count) => {
    const context = {
      record: { runs: { runs: [], skipped: [] } },
      signal: { reason },
      commandGuard: new CommandGuard(),
    };
    const record = new TestRecord(
      ...([{}, context] as unknown as ConstructorParameters<typeof TestRecord>),
    );
    const cutShort = { ...(await runWith('old', 'READONLY', true)), folder: '.' };
    expect(JSON.stringify(cutShort)).not.toContain('--for');
    record.addRecovery('killed', cutShort, true);
    expect(record.conclude(false).runs).toHaveLength(count);
    record.leaveOutFailover({ failover: 'frozen', why: 'raise --for', reason: 'out-of-time' });
    expect(record.conclude(false).test.recovery?.untried).toHaveLength(count);
  },
);
