/** Judged runs of the situation `recovery`, and a test that has made them. */

import { FailoverHistory, SERVICE } from '../judge/recovery/failover-history.fixture.ts';
import type { RecoveryResult } from '../model/stored/recovery-result.ts';
import type { TestFacts } from '../model/stored/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';

/** A run whose instances get this reply from this node after the failover. */
export const runWith = async (
  node: string,
  reply: string,
  isCutShort = false,
): Promise<RunResult> => {
  const history = new FailoverHistory(SERVICE);
  const serve = (server: string, text: string) => (instance: string) =>
    history.request(instance, text === 'OK' ? 201 : 500, () =>
      history.command(instance, server, { reply: text }),
    );
  history.during(3, serve('old', 'OK'));
  history.failOver('planned-failover');
  history.during(40, serve(node, reply));
  if (reply !== 'OK' && !isCutShort) history.step('overdue');
  return {
    ...(await history.judge({ isCutShort })),
    ...{ scenario: 'recovery/killed', lock: 'node app.js', topology: 'managed', infra: 'local' },
    ...{ seed: '1', phases: [], versions: {}, images: {}, folder: 'run' },
    ...(isCutShort && { exitCode: 4, failure: 'the run did not end within 1 min' }),
  };
};

export const changed = (run: RunResult, changes: Partial<RecoveryResult>): RunResult => ({
  ...run,
  recovery: { ...(run.recovery as RecoveryResult), ...changes },
});

export const testWith = (runs: readonly RunResult[], facts: Partial<TestFacts> = {}) => ({
  runs,
  skipped: [],
  answerId: 'a1b2c3',
  test: {
    ...{ required: [], ignored: [], unfinished: [], isOutOfTime: false },
    sweep: { requests: 0, trials: 0, tried: 0, skipped: 'it has no lock' },
    recovery: { planned: runs.flatMap(({ recovery }) => recovery?.failover ?? []), untried: [] },
    ...facts,
  },
});
