library: rueidislock
# No report was found.
bug: One slow reply leaves `WithContext` waiting for a free lock.
causes: [liveness:lost-wake-up]
on: single
buggy: "v1.0.69"
worker:
  sources: [rueidislock.go]
  package: github.com/redis/rueidis
