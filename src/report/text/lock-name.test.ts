import { expect, it } from 'vitest';
import { shortLockName } from './lock-name.ts';

it.each([
  ['python worker.py', 'python worker.py'],
  [
    'packages/billing/src/infrastructure/locks/redis.mjs',
    'packages/billing/src/infrastructure/locks/redis.mjs',
  ],
  ['/home/anna/projects/shop/.venv/bin/python worker.py', 'python worker.py'],
  ['sh -c ./app migrate --all --verbose; exec ./app serve', './app serve'],
  ['bash -ec cd api && PORT=80 node server.mjs; sleep 1', 'node server.mjs'],
  [
    'sh -c while :; do timeout 8 celery --app tasks beat --loglevel info --max-interval 1; done',
    'timeout 8 celery --app tasks beat ...',
  ],
])('%s is shown as %s', (lock, name) => {
  expect(shortLockName(lock)).toBe(name);
});
