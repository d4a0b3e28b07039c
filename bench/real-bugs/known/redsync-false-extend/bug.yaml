library: redsync
report: https://github.com/go-redsync/redsync/pull/61
bug: "`Extend` returns true although the server has refused."
causes: [continuity:ignored-refusal]
on: single
buggy: "v4.0.3"
fixed: "v4.0.4"
variants: [renewing]
worker:
  sources: [redsync.go, pool-go-redis.go]
  package: github.com/go-redsync/redsync/v4
  with:
    github.com/go-redis/redis/v8: "v8.11.5"
