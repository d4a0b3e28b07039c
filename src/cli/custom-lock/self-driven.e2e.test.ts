/**
 * A program that chooses its own keys passes only if its instances competed for a key, and if each
 * job kept its lock.
 */
// @module-tag nightly
// @sample passes a service whose instances wait
import { expect, it } from 'vitest';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

/** Each job locks one of `KEYS` keys for `LEASE` milliseconds, and works for `WORK` seconds. */
const SERVICE = `note() { echo "{\\"who\\":\\"$CONTENDER/main\\",\\"type\\":\\"$1\\",\\"key\\":\\"$key\\"$MORE}" >>"$REDLOCK_CHAOS_EVENTS"; }
release='if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0'
turn=0
while turn=$((turn + 1)); do
  key=order-$(( ($$ * 100 + turn) % KEYS ))
  until [ "$(redis-cli -u "$REDIS_URL" set "lock:$key" "$$-$turn" NX PX "$LEASE")" = OK ]; do sleep 0.05; done
  note enter
  sleep "$WORK"
  note exit
  redis-cli -u "$REDIS_URL" eval "$release" 1 "lock:$key" "$$-$turn" >/dev/null
  sleep 0.1
done
`;

const baseline = (env: Readonly<Record<string, string>>): RunningCommand => {
  const variables = Object.entries({
    KEYS: '1000000000',
    LEASE: '20000',
    WORK: '0.6',
    ...env,
  }).flatMap(([name, value]) => ['--env', `${name}=${value}`]);
  const words = [
    'run',
    'baseline',
    '--on',
    'single',
    '--infra',
    'local',
    '--retries',
    '0',
    '--json',
    ...variables,
    '--',
    'sh',
    'service.sh',
  ];
  return new RunningCommand(words, {}, { 'service.sh': SERVICE });
};

it('passes a service whose instances wait for the same key', async () => {
  using command = baseline({ KEYS: '1' });
  expectRuns(JSON.parse((await command.finished).stdout).runs, [{ verdict: 'holds' }]);
});

it('does not pass a service whose jobs outlast their lease, though no instance met another', async () => {
  using command = baseline({ LEASE: '1500', WORK: '3' });
  const { runs } = JSON.parse((await command.finished).stdout);
  expectRuns(runs, [{ verdict: 'inconclusive' }]);
  expect(runs[0].doubts).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/lost the lock of order-\d+ while it worked/),
      expect.stringContaining('No two instances ever wanted the same key'),
    ]),
  );
});

it('fails a service that states three permits, and refuses a second holder', async () => {
  using command = baseline({ KEYS: '1', LEASE: '5000', MORE: ',"permits":3' });
  const { runs } = JSON.parse((await command.finished).stdout);
  expectRuns(runs, [{ verdict: 'unavailable' }]);
  expect(runs[0].outcome).toContainEqual(expect.stringContaining('is short of 2 permits'));
});
