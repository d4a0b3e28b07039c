import { expect, it } from 'vitest';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

/** Takes its lock again and again, so that its instances are never all at rest. */
const WORKER = `note() { echo "{\\"who\\":\\"$CONTENDER/main\\",\\"type\\":\\"$1\\",\\"key\\":\\"order\\"}" >>"$REDLOCK_CHAOS_EVENTS"; }
redis() { redis-cli -u "$REDIS_URL" "$@"; }
release='if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0'
turn=0
while turn=$((turn + 1)); do
  until [ "$(redis set lock:order "$$-$turn" NX PX 5000)" = OK ]; do sleep 0.05; done
  note enter
  redis incr sold >/dev/null
  sleep 0.2
  note exit
  redis eval "$release" 1 lock:order "$$-$turn" >/dev/null
  sleep 0.05
done
`;
/** It is false for as long as any instance works. */
const STANDS_STILL = `sold() { redis-cli -u "$REDIS_URL" get sold; }; before=$(sold); sleep 1.5; [ "$before" = "$(sold)" ]`;

it('reports an invariant that is false while the instances work, and does not count it', async () => {
  const options = '--on single --infra local --retries 0 --settle 1ms --json'.split(' ');
  using command = new RunningCommand(
    ['run', 'baseline', ...options, '--verify', STANDS_STILL, '--', 'sh', 'worker.sh'],
    {},
    { 'worker.sh': WORKER },
  );
  const { runs } = JSON.parse((await command.finished).stdout);
  expectRuns(runs, [{ verdict: 'holds' }]);
  expect(runs[0].outcome).toContainEqual(
    expect.stringMatching(/was false .* did not come to rest/),
  );
});
