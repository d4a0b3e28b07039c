library: rueidislock
report: https://github.com/redis/rueidis/pull/924
bug: Each slow renewal shortens the lease for good, until the holder loses its key.
causes: [continuity:early-release, continuity:stopped-renewing, continuity:shrinking-lease]
on: single
buggy: "v1.0.69"
fixed: "v1.0.70"
worker:
  sources: [rueidislock.go]
  package: github.com/redis/rueidis
