/** A run that loses the lock without an overlap is repeated, and the finding stays. */
import { expect, it } from 'vitest';
import { leftBehind, RunningCommand, redlockChaos } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

/**
 * Unanswered queries are sent again after the restart, and their replies are ignored. That leaves
 * an orphaned key.
 */
const WORKER = `
late=
while :; do
  echo "try orders"; read -r _ || exit
  said=$(redis-cli -u "$REDIS_URL" set orders "$$ $((n += 1))" NX PX 20000 2>&1)
  case "$said$late" in
    OK) echo "enter orders"; read -r _; redis-cli -u "$REDIS_URL" del orders >&2 ;;
    OKlate) late=; echo "refused orders no answer" ;;
    '' | late) echo "refused orders taken" ;;
    *) late=late; echo "refused orders no answer" ;;
  esac
done`;

/**
 * The hold must outlast the restart on a busy machine too. Otherwise both instances leave an
 * orphaned key, and the lock really is unavailable.
 */
const SCENARIO = `
name: late-request
sentence: The only Redis restarts without its keys, and a late request comes before the others.
story: Nobody meets the holder, though its key is gone.
sources: []
locks: [single]
stories:
  single:
    workload: { contenders: 2, ttl: 20000, hold: [10, 20], think: [10, 20], retry: [100, 200] }
    steps:
      - name: crash
        when: { on: event, type: enter }
        detain: { gate: exit, until: another-exit, atMost: 6000 }
        inject: { kind: kill, nodes: redis-1 }
      - { name: back, when: { on: event, type: fail, count: 3 }, heal: [crash] }
    expect: holds
`;

it('is one run of three tries, which ends with 3, and keeps the servers of the last', async () => {
  const words = [
    'run',
    './late-request.yaml',
    '--on',
    'single',
    '--infra',
    'local',
    '--json',
    '--keep',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(
    words,
    {},
    { 'worker.sh': WORKER, 'late-request.yaml': SCENARIO },
  );
  const { code, stdout, stderr } = await command.finished;
  const { runs } = JSON.parse(stdout);
  expectRuns(runs, [{ verdict: 'inconclusive', exitCode: 3 }]);
  expect(runs[0].tries.map(({ verdict }: { verdict: string }) => verdict)).toEqual([
    'inconclusive',
    'inconclusive',
    'inconclusive',
  ]);
  expect(runs[0].doubts[0]).toContain('lost orders while its lease ran');
  expect(code).toBe(3);
  const projects = [...stderr.matchAll(/redlock-chaos down (\S+)/g)].map(
    ([, project = '']) => project,
  );
  expect(projects).toHaveLength(1);
  expect((await redlockChaos('down', ...projects)).code).toBe(0);
  // Beside this command, others may be at work.
  expect((await leftBehind()).filter((one) => one.includes(`-${command.child.pid}-`))).toEqual([]);
});
