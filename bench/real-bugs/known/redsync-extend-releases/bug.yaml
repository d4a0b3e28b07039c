library: redsync
report: https://github.com/go-redsync/redsync/pull/151
bug: One server's error in `Extend` deletes the key on all servers.
causes: [continuity:early-release]
on: independent
buggy: "v4.12.0"
fixed: "v4.12.1"
variants: [renewing]
worker:
  sources: [redsync.go, pool-go-redis.go]
  package: github.com/go-redsync/redsync/v4
  with:
    github.com/go-redis/redis/v8: "v8.11.5"
