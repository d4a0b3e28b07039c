/** A second asker of a process has its own lines, can be cancelled, and dies with its process. */
// @module-tag prepared
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { starterFile } from '../../servers/runtime/package-root.ts';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { ownLock } from '../own-locks.fixture.ts';

const SCENARIO = `name: askers
stories:
  single:
    workload: { contenders: 2, ttl: 4000, roles: { c1: { askers: 2 } }, waiting: [c1, c1/2] }
    steps:
      - when: { on: event, type: enter, by: c2 }
        detain: { gate: exit, until: exit of c1/2, atMost: 1500 }
        let: [c1/2]
      - inject: { kind: cancel, contender: c1/2, operation: acquire }
      - keep: [c2]
      - when: { on: event, type: enter, by: c1/2 }
        detain: { gate: exit, until: done, atMost: 3000 }
        inject: { kind: cancel, contender: c1/2, operation: release }
      - when: { on: event, type: ok, f: release, by: c1/2 }
        inject: { kind: kill-contender, contender: c1 }
    coverage: { faultsMeetLiveLock: false }
    expect: holds
`;

const { isBuilt, env } = ownLock('python');

it.runIf(isBuilt)("Python's starter for asyncio", async () => {
  const options = ['--on', 'single', '--infra', 'local', '--retries', '0', '--json'];
  const program = ['python3', starterFile('python', 'async_worker.py')];
  using command = new RunningCommand(['run', './askers.yaml', ...options, '--', ...program], env, {
    'askers.yaml': SCENARIO,
  });
  const { runs } = JSON.parse((await command.finished).stdout);
  expectRuns(runs, [{ verdict: 'holds' }]);
  const lines = readFileSync(join(runs[0].folder, 'history.jsonl'), 'utf8').trimEnd().split('\n');
  const events = lines
    .map((line) => JSON.parse(line))
    .filter(({ type }) => type === 'cancel' || type === 'death');
  expect(events).toMatchObject([
    { type: 'cancel', writer: 'c1/2', f: 'acquire' },
    { type: 'cancel', writer: 'c1/2', f: 'release' },
    { type: 'death', contender: 'c1' },
    { type: 'death', contender: 'c1/2' },
  ]);
});
