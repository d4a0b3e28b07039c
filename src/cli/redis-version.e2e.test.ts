// @module-tag nightly
// @sample gives a lock with WAITAOF
import { realpathSync } from 'node:fs';
import { delimiter, dirname } from 'node:path';
import { expect, it } from 'vitest';
import { lookForProgram } from '../servers/runtime/programs.ts';
import { RunningCommand, redlockChaos } from './command.fixture.ts';

const REDIS_8 = lookForProgram('redis-server-8');
const SERVERS = ['--on', 'single', '--infra', 'local', '--retries', '0'];

const lockWith = (confirm: string, release: string) => ({
  'lock.sh': `r() { redis-cli -u "$REDIS_URL" "$@" 2>/dev/null; }
    while echo "try $LOCK_KEY" && read -r _; do
      token=$$-$((n = n + 1))
      until [ "$(r set "$LOCK_KEY" $token nx px "$LOCK_TTL_MS")" = OK ]; do sleep 0.05; done
      if ${confirm}; then echo "enter $LOCK_KEY"; read -r _; fi
      r ${release} "$LOCK_KEY" ifeq $token >/dev/null
    done`,
});

it('names a refused release whose error the lock swallows', async () => {
  using command = new RunningCommand(
    ['run', 'baseline', ...SERVERS, '--', 'sh', 'lock.sh'],
    {},
    lockWith('true', 'delnext'),
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(/\d refused the command DELNEXT as unknown.*--redis-version/);
  expect(stderr).not.toContain('--leader');
  expect(code).toBe(64);
});

it('names a refused command of a service', async () => {
  const load = 'redis-cli -u "$REDIS_URL" incrnext sold';
  const { code, stderr } = await redlockChaos(
    'test',
    ...SERVERS,
    '--load',
    load,
    '--verify',
    'true',
    '--',
    'sleep',
    '600',
  );
  expect(stderr).toContain('refused the command INCRNEXT');
  expect(code).toBe(64);
});

it.skipIf(!REDIS_8)('gives a lock with WAITAOF an append-only file on Redis 8', async () => {
  using command = new RunningCommand(
    [
      'run',
      'crash-restart',
      ...SERVERS,
      '--ttl',
      '6000',
      '--redis-version',
      '8',
      '--',
      'sh',
      'lock.sh',
    ],
    { PATH: [process.env['PATH'], dirname(realpathSync(REDIS_8 ?? ''))].join(delimiter) },
    lockWith('[ "$(r waitaof 1 0 2000 | head -1)" = 1 ]', 'delex'),
  );
  const { code, stdout } = await command.finished;
  expect(stdout).toContain('an append-only file');
  expect(stdout).toMatch(/SAFE +\(as expected/);
  expect(code).toBe(0);
});

it.skipIf(!REDIS_8)('sees that the lock of a job survives the restart', async () => {
  const job = `r() { redis-cli -u "$REDIS_URL" "$@" 2>/dev/null; }
    while sleep 0.1; do
      token=$$-$((n = n + 1))
      [ "$(r set lock:a $token nx px "$LOCK_TTL_MS")" = OK ] || continue
      [ "$(r waitaof 1 0 2000 | head -1)" = 1 ] && curl -s "$WORK_URL/a"
      r delex lock:a ifeq $token >/dev/null
    done`;
  using command = new RunningCommand(
    ['run', 'crash-restart', ...SERVERS, '--redis-version', '8', '--', 'sh', 'job.sh'],
    { PATH: [process.env['PATH'], dirname(realpathSync(REDIS_8 ?? ''))].join(delimiter) },
    { 'job.sh': job },
  );
  expect((await command.finished).stdout).toMatch(/SAFE +\(as expected/);
});
