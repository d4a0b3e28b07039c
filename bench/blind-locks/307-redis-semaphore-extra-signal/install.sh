#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) fix=no ;;
  control) fix=yes ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
python3 -m venv .venv
.venv/bin/python -m pip install -q redis-semaphore==0.2.2 redis
if [ "$fix" = yes ]; then
  # No release has the fix: give a token back only if it is marked as taken.
  cat >> "$(echo .venv/lib/python*/site-packages/redis_semaphore)/__init__.py" <<'END'


def _signal(self, token):
    script = "return redis.call('hdel', KEYS[1], ARGV[1]) == 1 and redis.call('lpush', KEYS[2], ARGV[1])"
    if token is not None and self.client.eval(script, 2, self.grabbed_key, self.available_key, token):
        return token


Semaphore.signal = _signal
END
fi
